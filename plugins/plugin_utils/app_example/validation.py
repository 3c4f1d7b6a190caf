"""What keeps hosts from running the example application; the role app_env judges the rest of their variables."""

from ansible_collections.cistern.core.plugins.plugin_utils.app_env.inputs import (
    Wrong,
    find_unknown,
    label_of,
    read,
    read_own,
    read_settings,
)
from ansible_collections.cistern.core.plugins.plugin_utils.common import validation
from ansible_collections.cistern.core.plugins.plugin_utils.common.paths import normal

KEY = 16  # letters, as examples/chat/app/settings.py has it
# What its unit does not see of the host: ProtectHome and PrivateTmp in templates/sandbox.j2.
HIDDEN = ("/home/", "/root/", "/run/user/", "/tmp/", "/var/tmp/")


def errors(hosts, inventory):
    """Return the errors of the hosts that run the example. Identical errors are merged."""
    found: dict = {}
    for group, what in (("redis", "its cache"), ("citus_coordinator", "its database")):
        if not inventory.groups[group]:
            found[f"[APP_GROUP_EMPTY] the group {group} has no host, and the example needs {what}"] = []
    for host in hosts:
        try:
            sentences = list(_of(host, inventory))
        except Wrong as wrong:
            sentences = [*wrong.args]
        for text in sentences:
            found.setdefault(text, []).append(host)
    machines = [inventory.machine(host) for host in hosts]
    if len(machines) > len(set(machines)):
        twice = [host for host, at in zip(hosts, machines, strict=True) if machines.count(at) > 1]
        text = (
            "[APP_EXAMPLE_SHARED_MACHINE] app_example: these are one machine, which runs the example once; "
            "write it for one of them"
        )
        found[text] = twice
    return [f"{text} [{', '.join(names)}]" if names else text for text, names in found.items()]


def _of(host, inventory):
    own = read_own(inventory, host)
    if own["app_env_owner"] in ("root", 0):
        where = label_of("app_env_owner", own["app_env_owner"])
        yield (
            f"[APP_EXAMPLE_ROOT_OWNER] {where}: write a user of its own, such as chat; it does not run as root, "
            "and makes the user"
        )
    if not str(own["app_env_path"]).endswith("/.env"):
        where = label_of("app_env_path", own["app_env_path"])
        yield f"[APP_EXAMPLE_ENV_MISNAMED] {where}: must end with /.env, which the example looks for"
    if normal(str(own["app_env_path"])).startswith(HIDDEN):
        where = label_of("app_env_path", own["app_env_path"])
        yield (
            f"[APP_EXAMPLE_ENV_OUTSIDE_SANDBOX] {where}: the unit of the example sees neither homes nor /tmp; "
            "write another, such as /srv/app/.env"
        )
    settings, broken = read_settings(inventory, host)
    settings = settings if isinstance(settings, dict) else {}
    if "SESSION_KEY" not in broken and len(str(settings.get("SESSION_KEY") or "")) < KEY:
        where = label_of("SESSION_KEY in app_env", settings.get("SESSION_KEY"))
        yield (
            f"[APP_SESSION_KEY_TOO_SHORT] {where}: write {KEY} letters or more, in a vault; "
            "tokens are signed with it, on each host with the same"
        )
    yield from find_unknown(inventory[host], "app_example")
    port = read(inventory, host, "app_example_port")
    if validation.integer(port, 0) not in range(1, 65536):
        yield f"[VAR_OUT_OF_RANGE] {label_of('app_example_port', port)}: must be a port from 1 to 65535, not {port!r}"
