"""Build the DATABASE_URL that points an application to the Citus coordinator."""

from __future__ import annotations

from urllib.parse import quote

from ...module_utils.host.endpoint import Endpoint
from ...module_utils.host.findings import Finding
from ..citus.result import CitusCheck
from ..citus.spec import Member, read_node
from ..common.hostvars import HostVariables
from .spec import OPTIONS, InvalidVariables, Settings, locate, require_writable

# libpq tries the members in order. The TCP settings close a connection to an unresponsive machine after about 5 s.
FAILOVER_OPTIONS = (
    "&target_session_attrs=read-write&connect_timeout=2"
    "&keepalives_idle=2&keepalives_interval=1&keepalives_count=3&tcp_user_timeout=5000"
)


def list_coordinators(cluster: CitusCheck) -> list[Member]:
    """Return the nodes that an application may connect to as the Citus coordinator.

    With high availability, these are the coordinator's primary and standbys, except those being removed.
    """
    members = cluster.nodes if cluster.ha else []
    return [node for node in members if node.is_coordinator and node.is_present] or [cluster.coordinator]


def get_ca_path(settings: Settings) -> str:
    """Return the path for the Citus CA certificate, or "" if the application does not verify the database server."""
    return f"{settings.directory}/citus-ca.crt" if settings.database_sslmode.startswith("verify") else ""


def build_database_url(variables: HostVariables, settings: Settings, cluster: CitusCheck, role: str) -> str:
    """Raises InvalidVariables."""
    mode, choices, inventory = (
        settings.database_sslmode,
        OPTIONS["app_env_database_sslmode"]["choices"],
        variables.inventory,
    )
    if mode not in choices:
        problem = f"must be {' or '.join(choices)}, not {mode!r}"
        raise InvalidVariables(Finding("VAR_INVALID_CHOICE", problem, subject=locate("app_env_database_sslmode", mode)))
    for node in cluster.nodes:
        if inventory.get_ssh_address_and_port(variables.name) == inventory.get_ssh_address_and_port(node.host):
            raise InvalidVariables(
                Finding(
                    "APP_ON_DATABASE_HOST",
                    f"puts this application on the same machine as the Citus node {node.host}. PostgreSQL accepts "
                    "connections from that machine only with the client certificate of a Citus node",
                    "Move the application to another machine",
                    f"ansible_host of {variables.name}",
                )
            )
    coordinator = read_node(inventory[cluster.coordinator.host])
    label = f"{coordinator.declared.locate('citus_password')} of {coordinator.host}"
    credentials = ":".join(quote(text, safe="") for text in (role, require_writable(coordinator.password, label)))
    ca = get_ca_path(settings)
    options = (
        f"?sslmode={mode}" + (f"&sslrootcert={quote(ca)}" if ca else "") + (FAILOVER_OPTIONS if cluster.ha else "")
    )
    endpoints = ",".join(
        str(Endpoint(node.address, cluster.pgbouncer_ports.get(node.host, node.port)))
        for node in list_coordinators(cluster)
    )
    return f"postgresql://{credentials}@{endpoints}/{cluster.database}{options}"
