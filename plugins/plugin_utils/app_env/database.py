"""Build the URLs, such as DATABASE_URL, that point an application to the Citus coordinator."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass, field
from urllib.parse import quote, urlencode

from ...module_utils.host.endpoint import Endpoint
from ...module_utils.host.findings import Finding
from ..citus import proxies
from ..citus.result import CitusCheck
from ..citus.spec import Member, read_node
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

    @property
    def tls_options(self) -> dict[str, str]:
        return {"sslmode": self.sslmode, **({"sslrootcert": self.ca} if self.ca else {})}

    def format_url(self, scheme: str, options: dict[str, str], hosts: list[str] | None = None) -> str:
        """`hosts` replaces the addresses in a URL with failover."""
        if self.has_failover:
            # General URL parsers, such as SQLAlchemy's and Django's, reject several hosts before the path.
            options = options | {
                "host": ",".join(hosts or [each.address for each in self.endpoints]),
                "port": ",".join(str(each.port) for each in self.endpoints),
                "target_session_attrs": "read-write",
            }
        address = "" if self.has_failover else self.endpoints[0]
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


def describe_connection(variables: HostVariables, settings: Settings, cluster: CitusCheck, role: str) -> Connection:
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
    members = list_coordinators(cluster)
    endpoints = [Endpoint(node.address, cluster.pgbouncer_ports.get(node.host, node.port)) for node in members]
    proxy_port = proxies.read_proxy(variables).port if cluster.ha else 0
    if proxy_port:
        _require_loopback_certificates(coordinator.authority.dir, members, mode)
        endpoints = [Endpoint(proxies.ADDRESS, proxy_port)]
    return Connection(
        login=credentials,
        endpoints=endpoints,
        database=cluster.database,
        sslmode=mode,
        ca=get_ca_path(settings),
        has_failover=cluster.ha and not proxy_port,
    )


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
