"""What an application's .env says of its database: the coordinator of a Citus cluster."""

from urllib.parse import quote

from ansible_collections.cistern.core.plugins.plugin_utils.app_env.inputs import Wrong, endpoint, label_of, password
from ansible_collections.cistern.core.plugins.plugin_utils.common import role_files


def database(host, own, inventory, cluster):
    """Return ({DATABASE_URL}, where the CA of the nodes has to lie) of the coordinator."""
    mode = own["app_env_database_sslmode"]
    choices = role_files.options("app_env")["app_env_database_sslmode"]["choices"]
    if mode not in choices:
        where = label_of("app_env_database_sslmode", mode)
        raise Wrong(f"[VAR_INVALID_CHOICE] {where}: must be {' or '.join(choices)}, not {mode!r}")
    for node in cluster["nodes"]:
        if inventory.machine(host) == inventory.machine(node["host"]):
            raise Wrong(
                f"[APP_ON_DATABASE_HOST] ansible_host of {host}: is the machine of {node['host']}; "
                "from there the database lets in its nodes alone, by certificate. "
                "Put the application on another machine"
            )
    coordinator = cluster["coordinator"]
    secret = password(inventory, coordinator, "citus_password")
    who = ":".join(quote(text, safe="") for text in (cluster["role"], secret))
    ca = f"{str(own['app_env_path']).rpartition('/')[0]}/citus-ca.crt" if mode.startswith("verify") else ""
    options = f"?sslmode={mode}" + (f"&sslrootcert={quote(ca)}" if ca else "")
    return {"DATABASE_URL": f"postgresql://{who}@{endpoint(coordinator)}/{cluster['database']}{options}"}, ca
