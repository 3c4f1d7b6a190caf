"""Types for the desired state, observed state and steps of a node's PostgreSQL server."""

from __future__ import annotations

import typing

from ...host.certificate import Certificate, CertificateState
from ...host.contract import FoundFile, UnitState, WantedFile
from ..contract import Metadata
from ..data_directory import DataDirectory
from ..patroni.contract import FoundPatroni, Patroni
from ..roles import State


class Database(typing.TypedDict, total=False):
    name: str
    roles: list[str]
    password: str


class Request(typing.TypedDict):
    """The arguments passed to the citus_server module, which describe the desired PostgreSQL server."""

    host: str
    confirm: list[str]
    version: str
    cluster: str
    data_dir: str
    port: int
    address: str
    addresses: list[str]
    nodes: int
    clients: int
    layers: list[dict]
    conf: WantedFile
    files: list[WantedFile]
    tls: Certificate
    database: Database
    archive_command: str
    password: str
    phase: str
    # Packages that APT is about to upgrade.
    upgrades: dict[str, dict]
    packages: list[str]
    other_files: list[str]
    claims: dict
    # None without high availability.
    patroni: Patroni | None
    # The paths that the sandbox lets the server write. None if the sandbox is not managed.
    writable_paths: list[str] | None


class Want(Request):
    """The desired state of a PostgreSQL server: the module's arguments plus the settings computed for this host."""

    settings: dict[str, typing.Any]
    restart: bool
    # Whether to restart even if no change requires it.
    force: bool


class Running(typing.TypedDict):
    # Rows of pg_settings, by name.
    settings: dict[str, dict]
    version: str
    standby: bool
    # Unix time of the last configuration load.
    loaded: float


class _FoundDatabase(typing.TypedDict):
    exists: bool
    owner: str | None
    role: State | None
    observers: list[str]


class FoundDatabase(_FoundDatabase, total=False):
    extensions: dict[str, dict]
    library: str


class Have(typing.TypedDict):
    facts: dict
    # (major, minor) of the installed server.
    version: tuple[int, int] | None
    # Whether the cluster has both a configuration and a data directory.
    exists: bool
    # The directories named by the inventory and by the server's configuration, if there is one.
    data: DataDirectory
    configured_data: DataDirectory | None
    # None if a stopped server has databases.
    metadata: Metadata | None
    files: dict[str, FoundFile | None]
    unit: UnitState
    patroni: FoundPatroni
    tls: CertificateState
    free_bytes: int
    # None if the server is not running.
    running: Running | None
    # Whether a file changed after the last reload, because a run was interrupted.
    unread: bool
    database: FoundDatabase | None
    # New values, as parsed by the installed server, of changed settings that need a restart.
    meant: dict[str, str]
    # {component: (running version, installed version)}
    versions: dict[str, tuple[str, str]]
    # Tablespace and WAL directories that are not in writable_paths.
    data_outside: list[str]
    # The writable_paths that are read-only for the running service.
    blocked_paths: list[str]


class _Do(typing.TypedDict):
    do: str


class Step(_Do, total=False):
    path: str
    why: str | list[str]
