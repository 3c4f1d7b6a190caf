"""Build the DATABASE_URL that points an application to the Citus coordinator."""

from urllib.parse import quote

from ansible_collections.cistern.core.plugins.plugin_utils.app_env.inputs import Wrong, endpoint, label_of, password
from ansible_collections.cistern.core.plugins.plugin_utils.common import role_files


def database(host, variables, inventory, cluster):
    """Return ({DATABASE_URL}, the path for the CA certificate or ""). Raises InvalidVariables for invalid variables."""
    mode = variables["app_env_database_sslmode"]
    choices = role_files.options("app_env")["app_env_database_sslmode"]["choices"]
    if mode not in choices:
        label = label_of("app_env_database_sslmode", mode)
        raise Wrong(f"[VAR_INVALID_CHOICE] {label}: must be {' or '.join(choices)}, not {mode!r}")
    for node in cluster["nodes"]:
        if inventory.machine(host) == inventory.machine(node["host"]):
            raise Wrong(
                f"[APP_ON_DATABASE_HOST] ansible_host of {host}: is the same machine as the Citus node {node['host']}. "
                "PostgreSQL requires a node certificate for connections from that machine. "
                "Move the application to another machine"
            )
    coordinator = cluster["coordinator"]
    secret = password(inventory, coordinator, "citus_password")
    credentials = ":".join(quote(text, safe="") for text in (cluster["role"], secret))
    ca = f"{str(variables['app_env_path']).rpartition('/')[0]}/citus-ca.crt" if mode.startswith("verify") else ""
    options = f"?sslmode={mode}" + (f"&sslrootcert={quote(ca)}" if ca else "")
    return {"DATABASE_URL": f"postgresql://{credentials}@{endpoint(coordinator)}/{cluster['database']}{options}"}, ca
