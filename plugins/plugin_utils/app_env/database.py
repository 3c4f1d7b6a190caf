"""Build the DATABASE_URL that points an application to the Citus coordinator."""

from urllib.parse import quote

from ...module_utils.host.findings import Finding
from ..common import role_files
from .inputs import InvalidVariables, format_endpoint, format_variable_with_location, read_password

# libpq tries the members in order. The TCP settings close a connection to an unresponsive machine after about 5 s.
FAILOVER_OPTIONS = (
    "&target_session_attrs=read-write&connect_timeout=2"
    "&keepalives_idle=2&keepalives_interval=1&keepalives_count=3&tcp_user_timeout=5000"
)


def list_coordinators(cluster):
    """Return the nodes that an application may connect to as the Citus coordinator.

    With high availability, these are the coordinator's primary and standbys, except those being removed.
    """
    members = cluster["nodes"] if cluster.get("ha") else []
    present = [node for node in members if node["is_coordinator"] and node["state"] == "present"]
    return present or [cluster["coordinator"]]


def build_database_url(host, variables, inventory, cluster):
    """Build an application's DATABASE_URL for the Citus coordinator.

    Return ({"DATABASE_URL": URL}, the path for the CA certificate or ""). Raises InvalidVariables.
    """
    mode = variables["app_env_database_sslmode"]
    choices = role_files.load_role_argument_spec("app_env")["app_env_database_sslmode"]["choices"]
    if mode not in choices:
        label = format_variable_with_location("app_env_database_sslmode", mode)
        raise InvalidVariables(
            Finding("VAR_INVALID_CHOICE", f"must be {' or '.join(choices)}, not {mode!r}", subject=label)
        )
    for node in cluster["nodes"]:
        if inventory.get_ssh_address_and_port(host) == inventory.get_ssh_address_and_port(node["host"]):
            raise InvalidVariables(
                Finding(
                    "APP_ON_DATABASE_HOST",
                    f"ansible_host of {host}: puts this application on the same machine as the Citus node "
                    f"{node['host']}. PostgreSQL accepts connections from that machine only with the client "
                    "certificate of a Citus node",
                    "Move the application to another machine",
                )
            )
    coordinator = cluster["coordinator"]
    secret = read_password(inventory, coordinator, "citus_password")
    credentials = ":".join(quote(text, safe="") for text in (cluster["role"], secret))
    ca = f"{str(variables['app_env_path']).rpartition('/')[0]}/citus-ca.crt" if mode.startswith("verify") else ""
    options = f"?sslmode={mode}" + (f"&sslrootcert={quote(ca)}" if ca else "")
    options += FAILOVER_OPTIONS if cluster.get("ha") else ""
    ports = cluster.get("pgbouncer_ports", {})
    endpoints = ",".join(
        format_endpoint({**node, "port": ports.get(node["host"], node["port"])}) for node in list_coordinators(cluster)
    )
    return {"DATABASE_URL": f"postgresql://{credentials}@{endpoints}/{cluster['database']}{options}"}, ca
