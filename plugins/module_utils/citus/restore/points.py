"""The base backups of a Citus cluster's nodes, and the restore points to which all nodes can be recovered."""

from __future__ import annotations

import re
from dataclasses import dataclass, field

from ...host.findings import Finding
from ...host.programs import JobResult

# With a timestamp, the name of the restore point that a restore creates of the data that it replaces.
BEFORE_RESTORE = "before-restore-"


@dataclass(frozen=True)
class ArchivedWal:
    """The WAL that the repository has for a backup. A segment's number is its LSN divided by `segment_bytes`."""

    segment_bytes: int
    # The segment in which the backup starts.
    start: int
    # (timeline, first segment, last segment) of each series without a gap, in ascending order.
    runs: list[tuple[int, int, int]]
    # The timelines that have a history file.
    histories: list[int]


@dataclass(frozen=True)
class BaseBackup:
    label: str
    # full, diff or incr.
    type: str
    # The Unix time of its end.
    at: float
    # The WAL position at which the backup becomes consistent.
    timeline: int
    lsn: str
    bytes: int
    # Whether any page had an invalid checksum.
    error: bool = False
    annotations: dict[str, str] = field(default_factory=dict)
    # None if the archive has not been listed.
    wal: ArchivedWal | None = None


@dataclass(frozen=True)
class WalPosition:
    """A position in one node's WAL that precedes a restore point."""

    stanza: str
    timeline: int
    lsn: str
    # (earlier timeline, LSN of the switch to the next timeline)
    history: list[tuple[int, str]] = field(default_factory=list)
    # An LSN that follows the restore point, or "" if none is recorded.
    end: str = ""


@dataclass(frozen=True)
class NodeSize:
    bytes: int
    shards: int


@dataclass(frozen=True)
class RestorePoint:
    name: str
    # The Unix time by which all nodes had written it.
    at: float
    # The coordinator's stanza, which identifies the cluster.
    cluster: str
    # By node group.
    nodes: dict[str, WalPosition]
    # By stanza.
    sizes: dict[str, NodeSize] = field(default_factory=dict)
    # Whether the operator has confirmed that this backup's smaller size is intended.
    accepted: bool = False

    @property
    def is_automatic(self) -> bool:
        """Whether the point was created without a name."""
        return bool(re.fullmatch(r"cistern-\d{8}T\d{6}Z", self.name))

    @property
    def precedes_restore(self) -> bool:
        return bool(re.fullmatch(rf"{BEFORE_RESTORE}\d{{8}}T\d{{6}}Z", self.name))


@dataclass(frozen=True)
class NamedPointRequest:
    """The parameter that a restore passes to the backup operation `point`."""

    name: str


@dataclass(frozen=True)
class ListRequest:
    # The configuration files of another cluster's repository, as {file name: content}. They contain secrets.
    source: dict[str, str] = field(default_factory=dict, repr=False)


@dataclass(frozen=True)
class Listing(JobResult):
    """The result of the backup operation `list`."""

    # Newest first.
    points: list[RestorePoint]
    # By stanza, oldest first.
    backups: dict[str, list[BaseBackup]]


@dataclass(frozen=True)
class FetchRequest:
    """The parameters of the backup operation `fetch`."""

    directory: str
    tablespaces: str
    # The base backup.
    label: str
    # Without a restore point, recovery stops at the end of the backup.
    point: str = ""
    timeline: int = 0
    # The stanza to restore from, by default the node's own.
    stanza: str = ""
    # The expected node group, and {group: (address, port)} of all nodes. A test restore has neither.
    group: int | None = None
    addresses: dict[str, tuple[str, int]] = field(default_factory=dict)
    # The locale that the restored database must have. "" accepts any.
    locale: str = ""
    # The names that the application's login roles must have. A test restore renames nothing.
    roles: list[str] = field(default_factory=list)
    source: dict[str, str] = field(default_factory=dict, repr=False)
    # Whether another cluster's data keeps its jobs and its logins to other servers.
    replaces_source: bool = False


@dataclass(frozen=True)
class FetchResult(JobResult):
    # {table: row count}
    tables: dict[str, int]
    notes: list[Finding] = field(default_factory=list)


@dataclass(frozen=True)
class StanzaRequest:
    # Whether to let the stanza continue with a different database cluster.
    upgrade: bool = False
