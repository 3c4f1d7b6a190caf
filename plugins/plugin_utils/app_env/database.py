"""Build the DATABASE_URL that points an application to the Citus coordinator."""

from urllib.parse import quote

from ansible_collections.cistern.core.plugins.plugin_utils.app_env.inputs import (
    InvalidVariables,
    format_endpoint,
    format_variable_with_location,
    read_password,
)
from ansible_collections.cistern.core.plugins.plugin_utils.common import role_files


def build_database_url(host, variables, inventory, cluster):
    """Build an application's DATABASE_URL for the Citus coordinator.

    Return ({"DATABASE_URL": URL}, the path for the CA certificate or ""). Raises InvalidVariables.
    """
    mode = variables["app_env_database_sslmode"]
    choices = role_files.load_role_argument_spec("app_env")["app_env_database_sslmode"]["choices"]
    if mode not in choices:
        label = format_variable_with_location("app_env_database_sslmode", mode)
        raise InvalidVariables(f"[VAR_INVALID_CHOICE] {label}: must be {' or '.join(choices)}, not {mode!r}")
    for node in cluster["nodes"]:
        if inventory.get_ssh_address_and_port(host) == inventory.get_ssh_address_and_port(node["host"]):
            raise InvalidVariables(
                f"[APP_ON_DATABASE_HOST] ansible_host of {host}: is the same machine as the Citus node "
                f"{node['host']}. PostgreSQL accepts connections from that machine only with the client certificate "
                "of a Citus node. Move the application to another machine"
            )
    coordinator = cluster["coordinator"]
    secret = read_password(inventory, coordinator, "citus_password")
    credentials = ":".join(quote(text, safe="") for text in (cluster["role"], secret))
    ca = f"{str(variables['app_env_path']).rpartition('/')[0]}/citus-ca.crt" if mode.startswith("verify") else ""
    options = f"?sslmode={mode}" + (f"&sslrootcert={quote(ca)}" if ca else "")
    return {
        "DATABASE_URL": f"postgresql://{credentials}@{format_endpoint(coordinator)}/{cluster['database']}{options}"
    }, ca
