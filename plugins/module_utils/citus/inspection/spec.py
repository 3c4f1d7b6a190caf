"""The options and the result of the module citus_observe, which documents them."""

from __future__ import annotations

from dataclasses import dataclass, field
from typing import Literal

from ...etcd.spec import EtcdSpec
from ...etcd.state import Member
from ...host.access import Connection as ClientConnection
from ...host.access import Revocation
from ...host.certificate import CertificateState
from ...host.findings import Finding
from ...units.drift import Drift, HostObservation
from ...units.spec import HostRequest
from ..catalog import CatalogChanges, CatalogSpec
from ..coverage import CoverageSpec
from ..nodes.spec import NodesSpec
from ..server.identity import InstalledCluster
from ..server.spec import ServerSpec
from ..server.state import DatabaseState
from ..spec import Connection
from ..state import Metadata
from ..tables.spec import TablesSpec
from ..upgrade.spec import Journal

SOURCES_FILE = "/etc/apt/sources.list.d/cistern-citus.sources"


@dataclass(frozen=True)
class CitusRequest(HostRequest):
    node: ServerSpec | None = None
    cluster: NodesSpec | None = None
    tables: TablesSpec | None = None
    catalog: CatalogSpec | None = None
    etcd: EtcdSpec | None = None
    citus_health: Connection | None = None
    coverage: CoverageSpec | None = None


@dataclass(frozen=True)
class GroupMember:
    """A node's role and data, from which the controller determines the primary of its Patroni group."""

    # None if the server is not running.
    role: Literal["primary", "standby"] | None = None
    # Whether Patroni runs the server.
    is_managed: bool = False
    has_standby_signal: bool = False
    is_moving_shards: bool = False
    # None without an initialized data directory.
    system_id: str | None = None
    has_files: bool = False
    has_databases: bool = False


@dataclass(frozen=True)
class NodeDrift(Drift):
    """A node's PostgreSQL server. With high availability, a primary reports its group's warnings in `health`."""

    # The reasons why the changes cannot be made.
    refused: list[Finding] = field(default_factory=list)
    # The problems with the data directory's parents and with Python's libraries.
    errors: list[Finding] = field(default_factory=list)
    # None without high availability.
    member: GroupMember | None = None
    # None if a stopped server has databases.
    metadata: Metadata | None = None
    # Whether a run would create an empty database cluster in place of a lost one.
    replaces_data: bool = False
    # (major, minor) of the installed server.
    version: tuple[int, int] | None = None
    tls: CertificateState = field(default_factory=CertificateState)
    database: DatabaseState = field(default_factory=DatabaseState)
    free_bytes: int = 0
    # Whether the data directory itself is a mount point.
    is_mount_point: bool = False
    # Whether a `posix` backup repository is on a network file system, where the nodes need the same UID.
    has_network_repository: bool = False
    postgres_uid: int | None = None
    # Whether WAL archiving is configured in the inventory, and starts only when the running server restarts.
    awaits_archiving: bool = False
    # Whether the installed settings preload pg_stat_statements. None if there are none.
    preloads_statistics: bool | None = None
    # Empty unless the server is running.
    time_zone: str = ""
    # {member of the group: size of its volume in MB}, as far as this node has a record of the others.
    volumes: dict[str, int] = field(default_factory=dict)
    # Whether Patroni's installed configuration is open to the proxies.
    admits_proxies: bool = False
    # The port of the installed PgBouncer service.
    pgbouncer_port: int | None = None
    # The connections to PostgreSQL and PgBouncer, and the clients that the new pg_hba.conf rejects.
    connections: list[ClientConnection] = field(default_factory=list)
    revocations: list[Revocation] = field(default_factory=list)
    # The addresses that query Patroni's API, if the run closes it to the proxies.
    api_clients: list[str] = field(default_factory=list)
    # The URIs in SOURCES_FILE.
    package_sources: list[str] = field(default_factory=list)
    # The machine's other nodes, if this one is not installed.
    other_clusters: list[InstalledCluster] = field(default_factory=list)
    # The journal of an unfinished major upgrade.
    upgrade: Journal | None = None


@dataclass(frozen=True)
class ClusterDrift(Drift):
    """The coordinator's list of nodes."""

    # The reasons why the changes would lose data.
    refused: list[Finding] = field(default_factory=list)


@dataclass(frozen=True)
class TablesDrift(Drift):
    # The reasons why the tables cannot be distributed as declared.
    refused: list[Finding] = field(default_factory=list)


@dataclass(frozen=True)
class CatalogDrift(Drift):
    changes: CatalogChanges = field(default_factory=CatalogChanges)
    errors: list[Finding] = field(default_factory=list)
    # The libraries that the running server has preloaded. None if the database cannot be read.
    libraries: list[str] | None = None
    revocations: list[Revocation] = field(default_factory=list)


@dataclass(frozen=True)
class EtcdDrift(Drift):
    """An etcd member. `health` is the cluster as this member sees it, or None if it has not joined yet."""

    # The reason to replace the certificate.
    renewal: Finding | None = None
    has_data: bool = False
    is_running: bool = False
    # Empty without a quorum.
    members: list[Member] = field(default_factory=list)
    # The installed package's version, or "".
    version: str = ""
    # Each port on which the member could not listen, with the reason.
    listen_errors: list[str] = field(default_factory=list)
    # The changes of its address and ports, which a member with data cannot make.
    refused: list[Finding] = field(default_factory=list)


@dataclass(frozen=True)
class CitusObservation(HostObservation):
    """A standby omits `cluster`, `tables`, `catalog` and `coverage`."""

    node: NodeDrift | None = None
    cluster: ClusterDrift | None = None
    tables: TablesDrift | None = None
    catalog: CatalogDrift | None = None
    etcd: EtcdDrift | None = None
    citus_health: Drift | None = None
    # It differs if the cluster needs a backup and a restore point.
    coverage: Drift | None = None
