"""What is wanted of the PostgreSQL of a node, what there is, and what is done about it."""

from __future__ import annotations

import typing

from ansible_collections.cistern.core.plugins.module_utils.citus.contract import Metadata
from ansible_collections.cistern.core.plugins.module_utils.citus.data_directory import DataDirectory
from ansible_collections.cistern.core.plugins.module_utils.citus.roles import State
from ansible_collections.cistern.core.plugins.module_utils.host.certificate import Certificate, CertificateState
from ansible_collections.cistern.core.plugins.module_utils.host.contract import FoundFile, UnitState, WantedFile


class Database(typing.TypedDict, total=False):
    name: str
    roles: list[str]
    password: str


class Request(typing.TypedDict):
    """As a module is told it."""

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
    # packages that apt is about to replace
    upgrades: dict[str, dict]
    packages: list[str]
    other_files: list[str]
    claims: dict


class Want(Request):
    """With what this machine makes of it."""

    settings: dict[str, typing.Any]
    restart: bool


class Running(typing.TypedDict):
    # rows of pg_settings
    settings: dict[str, dict]
    version: str
    standby: bool
    # when it has last read its files, in seconds since the epoch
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
    # of the installed server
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
    tls: CertificateState
    free_bytes: int
    # None where the server does not answer
    running: Running | None
    # whether a file is newer than what that has read: a run was killed in between
    unread: bool
    database: FoundDatabase | None
    # what the installed server makes of settings that changed and that it takes at a start alone
    meant: dict[str, str]
    # what runs and what is installed
    versions: dict[str, tuple[str, str]]


class _Do(typing.TypedDict):
    do: str


class Step(_Do, total=False):
    path: str
    why: str | list[str]
