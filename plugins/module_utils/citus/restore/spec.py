"""The restore plan of one Citus node, and what the node reports about a restore."""

from __future__ import annotations

from dataclasses import dataclass, field
from typing import Annotated, Literal

from ...host.files import File
from ...host.findings import Finding
from ...host.records import NO_LOG, OPAQUE, FilePath, Secret
from .journal import Journal
from .points import BaseBackup, RestorePoint

# The point in plans and journals for citus_restore_to=previous, the data from before the last restore.
FORMER = "former"


@dataclass(frozen=True)
class RestoreNode:
    version: str
    cluster: str
    data_dir: str
    port: int
    database: str
    # The application's login roles.
    roles: list[str]
    # The locale that the restored database must have. "" accepts any.
    locale: str = ""
    # Whether citus_backup is set.
    is_backed_up: bool = True
    # The directory of a citus_restore_backup of type posix.
    source_dir: str = ""
    # citus_restore_replaces_source
    replaces_source: bool = False


@dataclass(frozen=True)
class RestorePlan:
    """The restore plan of one Citus node. The backup fields are empty if the node already has the restored data."""

    # Name of the restore point.
    point: str = ""
    # The base backup, its size, and the restore point's timeline.
    label: str = ""
    bytes: int = 0
    timeline: int = 0
    # Whether that backup has pages with invalid checksums.
    has_damaged_pages: bool = False
    # This node's group, and {group: (address, port)} of all nodes after the restore.
    group: int | None = None
    addresses: dict[str, tuple[str, int]] = field(default_factory=dict)
    # The stanza to restore from.
    stanza: str = ""
    # Whether the node belongs to a group with standbys.
    has_ha: bool = False
    # Whether this run resumes a restore that is unfinished on some node.
    is_resumed: bool = False
    # Whether any node already admits clients, which rules out a rollback.
    admits_clients: bool = False
    # The role that the application used before the restore, if known.
    role: str = ""
    # Whether citus_restore_to=previous can undo this restore.
    is_reversible: bool = True
    # The identity of this restore, and the number of nodes that it restores. A later restore has a higher ID.
    id: int = 0
    node_count: int = 0
    # For an undo, the ID of the restore to undo.
    undoes: int = 0


@dataclass(frozen=True)
class HbaFiles:
    """Two versions of pg_hba.conf: `open` admits clients, and `closed` admits only other nodes."""

    open: File
    closed: File


@dataclass(frozen=True)
class RestoreSpec:
    """The options of the module citus_restore, which documents them."""

    phase: Literal["observe", "fetch", "point", "close", "replace", "verify", "finish", "end"]
    node: Annotated[RestoreNode, OPAQUE]
    unit: str
    state: FilePath
    hba: Annotated[HbaFiles, OPAQUE]
    password: Secret = ""
    # None in the phase observe.
    plan: Annotated[RestorePlan, OPAQUE] | None = None
    source: Annotated[dict[str, str], NO_LOG] = field(default_factory=dict)
    problems: list[str] = field(default_factory=list)
    repairs: list[str] = field(default_factory=list)


@dataclass(frozen=True)
class Disk:
    """The file system to which a backup is restored."""

    data_dir: str
    # Whether the data directory is a mount point.
    is_mount: bool
    # Bytes, including the copy left by an interrupted restore.
    free: int
    # Whether the node has the data that it served as a primary before the last restore in its journal.
    has_previous: bool = False


@dataclass(frozen=True)
class RestoreResult:
    """The result of the module citus_restore, which documents it."""

    changed: bool = False
    steps: list[str] = field(default_factory=list)
    notes: list[str] = field(default_factory=list)
    problems: list[Finding] = field(default_factory=list)
    journal: Journal = field(default_factory=Journal)
    # Only the phase observe sets these.
    points: list[RestorePoint] = field(default_factory=list)
    backups: dict[str, list[BaseBackup]] = field(default_factory=dict)
    disk: Disk | None = None
    repository_error: Finding | None = None
    # The node's Unix time, and its next transaction ID if it has previous data and is running.
    observed_at: int = 0
    next_xid: int = 0
