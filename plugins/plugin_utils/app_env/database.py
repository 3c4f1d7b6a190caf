"""Build the URLs, such as DATABASE_URL, that point an application to the Citus coordinator."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass, field, replace
from urllib.parse import quote, urlencode

from ...module_utils.citus.access import DATA_ROLES
from ...module_utils.citus.password.spec import derive_data_password, select_data_role
from ...module_utils.host.endpoint import Endpoint
from ...module_utils.host.findings import Finding
from ..citus import proxies
from ..citus.result import CitusCheck
from ..citus.spec import SOCKET_DIR, Member, Node, read_node
from ..common import external_certificates
from ..common.hostvars import HostVariables
from .spec import OPTIONS, InvalidVariables, Settings, locate, require_writable

# libpq tries the members in order. The keepalives close a connection to a dead machine after 20 s. There is no
# tcp_user_timeout, because it also closes a connection whose server waits for a lock and reads nothing.
FAILOVER_OPTIONS = {
    "connect_timeout": "2",
    "keepalives_idle": "10",
    "keepalives_interval": "2",
    "keepalives_count": "5",
}


@dataclass(frozen=True)
class Connection:
    """The parts of a database URL, in any format."""

    # "user:password", percent-encoded.
    login: str = field(repr=False)
    endpoints: list[Endpoint]
    database: str
    sslmode: str
    # The path of the CA certificate, or "".
    ca: str
    # Whether the client must find the primary among the endpoints.
    has_failover: bool
    # Whether the client uses the Unix socket of the only endpoint.
    is_local: bool = False

    @property
    def tls_options(self) -> dict[str, str]:
        return {"sslmode": self.sslmode, **({"sslrootcert": self.ca} if self.ca else {})}

    def format_url(self, scheme: str, options: dict[str, str], hosts: list[str] | None = None) -> str:
        """`hosts` replaces the addresses in a URL with failover."""
        if self.is_local:
            options = {"host": SOCKET_DIR, "port": str(self.endpoints[0].port)}
        elif self.has_failover:
            # General URL parsers, such as SQLAlchemy's and Django's, reject several hosts before the path.
            options = options | {
                "host": ",".join(hosts or [each.address for each in self.endpoints]),
                "port": ",".join(str(each.port) for each in self.endpoints),
                "target_session_attrs": "read-write",
            }
        address = "" if self.has_failover or self.is_local else self.endpoints[0]
        return f"{scheme}://{self.login}@{address}/{self.database}?{_encode(options)}"


def _encode(options: dict[str, str]) -> str:
    return urlencode(options, safe="/,", quote_via=quote)


def _format_libpq_url(connection: Connection) -> str:
    url = connection.format_url("postgresql", connection.tls_options)
    return f"{url}&{_encode(FAILOVER_OPTIONS)}" if connection.has_failover else url


def _format_asyncpg_url(connection: Connection) -> str:
    """asyncpg sends unknown options, such as connect_timeout, to the server, and needs IPv6 addresses in brackets."""
    hosts = [str(each).rpartition(":")[0] for each in connection.endpoints]
    return connection.format_url("postgresql", connection.tls_options, hosts)


def _format_sqlalchemy_asyncpg_url(connection: Connection) -> str:
    """SQLAlchemy passes each option as a keyword to asyncpg.connect(), which takes a CA's path only within `dsn`.

    PGSSLMODE and PGSSLROOTCERT are no alternative: an application that reads .env without exporting it, as
    pydantic-settings does, would connect without verification.
    """
    ca = {"dsn": f"postgresql://?{_encode({'sslrootcert': connection.ca})}"} if connection.ca else {}
    return connection.format_url("postgresql+asyncpg", {"ssl": connection.sslmode, **ca})


# The values of app_env_database_urls.
URL_FORMATS: dict[str, Callable[[Connection], str]] = {
    "libpq": _format_libpq_url,
    "asyncpg": _format_asyncpg_url,
    "sqlalchemy_asyncpg": _format_sqlalchemy_asyncpg_url,
}


def list_coordinators(cluster: CitusCheck) -> list[Member]:
    """Return the nodes that an application may connect to as the Citus coordinator.

    With high availability, these are the coordinator's primary and standbys, except those being removed.
    """
    members = cluster.nodes if cluster.ha else []
    return [node for node in members if node.is_coordinator and node.is_present] or [cluster.coordinator]


def get_ca_path(settings: Settings) -> str:
    """Return the path for the Citus CA certificate, or "" if the application does not verify the database server."""
    return f"{settings.directory}/citus-ca.crt" if settings.database_sslmode.startswith("verify") else ""


@dataclass(frozen=True)
class Connections:
    application: Connection
    # As the owner, and never through PgBouncer, because migration tools rely on their session.
    migration: Connection


def describe_connections(variables: HostVariables, settings: Settings, cluster: CitusCheck, role: str) -> Connections:
    """`role` is the owner's role that is in use. Raises InvalidVariables."""
    mode, choices = settings.database_sslmode, OPTIONS["app_env_database_sslmode"]["choices"]
    if mode not in choices:
        problem = f"must be {' or '.join(choices)}, not {mode!r}"
        raise InvalidVariables(Finding("VAR_INVALID_CHOICE", problem, subject=locate("app_env_database_sslmode", mode)))
    coordinator, members = read_node(variables.inventory[cluster.coordinator.host]), list_coordinators(cluster)
    ca = get_ca_path(settings)
    migration = Connection(
        login=_format_login(cluster, coordinator, cluster.role, role),
        endpoints=[Endpoint(node.address, node.port) for node in members],
        database=cluster.database,
        sslmode=mode,
        ca=ca and f"{settings.migration_directory}/citus-ca.crt",
        has_failover=cluster.ha,
        is_local=_is_on_coordinator(variables, cluster),
    )
    application = replace(migration, login=_format_login(cluster, coordinator, settings.database_user, role), ca=ca)
    if proxy_port := proxies.read_proxy(variables).port if cluster.ha else 0:
        _require_loopback_certificates(coordinator.authority.dir, members, mode)
        proxy = [Endpoint(proxies.ADDRESS, proxy_port)]
        application = replace(application, endpoints=proxy, has_failover=False)
        migration = migration if cluster.pgbouncer_ports else replace(migration, endpoints=proxy, has_failover=False)
    elif cluster.pgbouncer_ports:
        poolers = [Endpoint(node.address, cluster.pgbouncer_ports.get(node.host, node.port)) for node in members]
        application = replace(application, endpoints=poolers, is_local=False)
    return Connections(application, migration)


def _format_login(cluster: CitusCheck, node: Node, user: str, role: str) -> str:
    """Return "user:password", percent-encoded, for a value of app_env_database_user. Raises InvalidVariables."""
    passwords = {each.name: each.password for each in node.present_users}
    if user in ("", DATA_ROLES[0]):
        name, password = select_data_role(cluster.roles, role), derive_data_password(cluster.role, node.password)
    elif user == cluster.role:
        label = f"{node.declared.locate('citus_password')} of {node.host}"
        name, password = role, require_writable(node.password, label)
    elif user in passwords:
        name, password = user, require_writable(passwords[user], f"the password of {user} in citus_users")
    else:
        problem = f"must be {' or '.join([DATA_ROLES[0], cluster.role, *passwords])}, not {user!r}"
        raise InvalidVariables(Finding("VAR_INVALID_CHOICE", problem, subject=locate("app_env_database_user", user)))
    return ":".join(quote(text, safe="") for text in (name, password))


def _is_on_coordinator(variables: HostVariables, cluster: CitusCheck) -> bool:
    """Whether the application shares the only coordinator's machine. Raises InvalidVariables on another node's."""
    find_machine = variables.inventory.get_ssh_address_and_port
    hosts = [node.host for node in cluster.nodes if find_machine(node.host) == find_machine(variables.name)]
    if hosts and (cluster.ha or cluster.coordinator.host not in hosts):
        raise InvalidVariables(
            Finding(
                "APP_ON_DATABASE_HOST",
                f"puts this application on the same machine as the Citus node {hosts[0]}. Other nodes accept "
                "connections from that machine only with the client certificate of a Citus node",
                "Move the application to another machine. Without citus_ha, it can share the coordinator's",
                f"ansible_host of {variables.name}",
            )
        )
    return bool(hosts)


def _require_loopback_certificates(directory: str, members: list[Member], mode: str) -> None:
    """Raise InvalidVariables if clients of the proxy would reject the externally issued certificate of a member."""
    for member in members if mode == "verify-full" else ():
        text = external_certificates.read_certificate(directory, member.host)
        if text and not external_certificates.is_valid_for(text, proxies.ADDRESS):
            problem = f"clients of the proxy connect to {proxies.ADDRESS}, which the certificate of {member.host} lacks"
            remedy = (
                f"Reissue it with the names {' and '.join(proxies.CERTIFICATE_NAMES)}, or set "
                "app_env_database_sslmode: verify-ca"
            )
            raise InvalidVariables(Finding("TLS_CERT_NAME_MISMATCH", problem, remedy, "citus_proxy_port"))
