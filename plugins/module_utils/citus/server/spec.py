"""The desired state of a Citus node's PostgreSQL server."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, field
from typing import Annotated, Literal

from ...host.certificate import Certificate
from ...host.files import Diff, File
from ...host.records import OPAQUE, FilePath, Secret
from ..patroni.spec import PatroniSpec

CONFIG_ROOT = "/etc/postgresql"
# The locale of the database cluster, and by default of the application's database. It is part of the C library.
BASE_LOCALE = "C.UTF-8"


@dataclass(frozen=True)
class Database:
    """The application's database and its two login roles, the owner first."""

    name: str
    roles: list[str]
    locale: str = BASE_LOCALE
    # {role that Cistern manages: the roles of which it may be a member}
    memberships: dict[str, list[str]] = field(default_factory=dict)
    # citus_disposable_tables
    disposable_tables: list[str] = field(default_factory=list)


@dataclass(frozen=True)
class ServerSpec:
    """The options that describe a node. The module citus_server documents them."""

    host: str
    version: str
    cluster: str
    data_dir: FilePath
    port: int
    address: str
    addresses: list[str]
    nodes: int
    clients: int
    conf: File
    tls: Annotated[Certificate, OPAQUE]
    database: Annotated[Database, OPAQUE]
    password: Secret
    confirm: list[str] = field(default_factory=list)
    layers: list[dict[str, object]] = field(default_factory=list)
    files: Sequence[File] = field(default_factory=list)
    archive_command: str = ""
    repository_dir: str = ""
    # The APT packages with the extensions and the locale. The role installs them after the first inspection.
    packages: list[str] = field(default_factory=list)
    # None without high availability.
    patroni: Annotated[PatroniSpec, OPAQUE] | None = None
    # The paths that the sandbox lets the server write. None if the sandbox is not managed.
    writable_paths: list[str] | None = None
    # Whether the nodes that are already installed preload pg_stat_statements. None if no such node is known.
    peers_preload_statistics: bool | None = None
    # Their time zone, or "" if they are stopped. None if no such node is known.
    peers_time_zone: str | None = None
    # {inspected member of the node's group: size of its volume in MB}
    group_volumes: dict[str, int] = field(default_factory=dict)

    @property
    def name(self) -> str:
        """The database cluster's name in messages."""
        return f"{self.version}/{self.cluster}"

    @property
    def unit(self) -> str:
        return format_unit_name(self.version, self.cluster)

    @property
    def config_dir(self) -> str:
        return format_config_dir(self.version, self.cluster)

    @property
    def log_path(self) -> str:
        return format_log_path(self.version, self.cluster)


@dataclass(frozen=True)
class Upgrade:
    """The versions of a package that APT is about to install or upgrade. `installed` is "" for a new package."""

    installed: str
    candidate: str


@dataclass(frozen=True)
class ServerRequest(ServerSpec):
    """The options of the module citus_server."""

    phase: Literal["trust", "change", "restart", "revert"] = "change"
    upgrades: dict[str, Upgrade] = field(default_factory=dict)
    # Whether to restart even if no change requires it.
    force: bool = False


@dataclass(frozen=True)
class DesiredServer(ServerRequest):
    """A request with the parts that depend on the host: the settings in `conf`, and the sandbox in `files`."""

    settings: dict[str, object] = field(default_factory=dict)


@dataclass(frozen=True)
class ServerResult:
    """The result of the module citus_server, which documents it."""

    changed: bool = False
    steps: list[str] = field(default_factory=list)
    pending: list[str] = field(default_factory=list)
    lowers_limits: bool = False
    notes: list[str] = field(default_factory=list)
    diff: list[Diff] = field(default_factory=list)


def format_unit_name(version: str, cluster: str) -> str:
    return f"postgresql@{version}-{cluster}.service"


def format_config_dir(version: str, cluster: str) -> str:
    return f"{CONFIG_ROOT}/{version}/{cluster}"


def format_log_path(version: str, cluster: str) -> str:
    return f"/var/log/postgresql/postgresql-{version}-{cluster}.log"
