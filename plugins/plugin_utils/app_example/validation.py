"""Validate the hosts that run the example application. The app_env role validates their other variables."""

from ..app_env.inputs import (
    InvalidVariables,
    find_unknown_variables,
    format_variable_with_location,
    read_app_env_settings,
    read_host_variable,
    read_role_variables,
)
from ..common import validation
from ..common.paths import normalize_path

MIN_KEY_LENGTH = 16  # As required by examples/chat/app/settings.py.
# ProtectHome and PrivateTmp in templates/sandbox.j2 hide these directories from the service.
HIDDEN_DIRECTORIES = ("/home/", "/root/", "/run/user/", "/tmp/", "/var/tmp/")


def find_errors(hosts, inventory):
    """Validate the hosts that run the example application, and return the errors without duplicates."""
    hosts_by_error: dict = {}
    for group, purpose in (("redis", "its cache"), ("citus_coordinator", "its database")):
        if not inventory.groups[group]:
            hosts_by_error[
                f"[APP_GROUP_EMPTY] the group {group} has no hosts, but the example needs it for {purpose}"
            ] = []
    for name in inventory.groups["citus_coordinator"]:
        node = inventory[name]
        if node.get_optional_boolean("citus_pgbouncer") and node.get("citus_pgbouncer_pool_mode") == "transaction":
            text = "[APP_EXAMPLE_POOL_MODE] citus_pgbouncer_pool_mode: must be session, because the example uses LISTEN"
            hosts_by_error.setdefault(text, []).append(name)
    for host in hosts:
        try:
            messages = list(_validate_host(host, inventory))
        except InvalidVariables as error:
            messages = [*error.args]
        for text in messages:
            hosts_by_error.setdefault(text, []).append(host)
    machines = [inventory.get_ssh_address_and_port(host) for host in hosts]
    if len(machines) > len(set(machines)):
        duplicates = [host for host, machine in zip(hosts, machines, strict=True) if machines.count(machine) > 1]
        text = (
            "[APP_EXAMPLE_SHARED_MACHINE] app_example: these hosts share a machine, which can run the example "
            "only once; enable it for one of them"
        )
        hosts_by_error[text] = duplicates
    return [f"{text} [{', '.join(names)}]" if names else text for text, names in hosts_by_error.items()]


def _validate_host(host, inventory):
    variables = read_role_variables(inventory, host)
    if variables["app_env_owner"] in ("root", 0):
        label = format_variable_with_location("app_env_owner", variables["app_env_owner"])
        yield (
            f"[APP_EXAMPLE_ROOT_OWNER] {label}: the example must not run as root; set a dedicated user such as chat, "
            "which the role creates"
        )
    if not str(variables["app_env_path"]).endswith("/.env"):
        label = format_variable_with_location("app_env_path", variables["app_env_path"])
        yield f"[APP_EXAMPLE_ENV_MISNAMED] {label}: must end with /.env, because the example reads only that file name"
    if normalize_path(str(variables["app_env_path"])).startswith(HIDDEN_DIRECTORIES):
        label = format_variable_with_location("app_env_path", variables["app_env_path"])
        yield (
            f"[APP_EXAMPLE_ENV_OUTSIDE_SANDBOX] {label}: the example's service cannot read home or temporary "
            "directories; use a path such as /srv/app/.env"
        )
    settings, template_errors = read_app_env_settings(inventory, host)
    settings = settings if isinstance(settings, dict) else {}
    if "SESSION_KEY" not in template_errors and len(str(settings.get("SESSION_KEY") or "")) < MIN_KEY_LENGTH:
        label = format_variable_with_location("SESSION_KEY in app_env", settings.get("SESSION_KEY"))
        yield (
            f"[APP_SESSION_KEY_TOO_SHORT] {label}: must have at least {MIN_KEY_LENGTH} characters. "
            "It signs session tokens, so use the same value on all hosts and store it in Ansible Vault"
        )
    yield from find_unknown_variables(inventory[host], "app_example")
    port = read_host_variable(inventory, host, "app_example_port")
    if validation.parse_integer_or_default(port, 0) not in range(1, 65536):
        yield (
            f"[VAR_OUT_OF_RANGE] {format_variable_with_location('app_example_port', port)}: "
            f"must be a port from 1 to 65535, not {port!r}"
        )
