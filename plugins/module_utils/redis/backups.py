"""A Redis backup, and the requests and results that modules exchange with the jobs in module_utils/backup/redis."""

from __future__ import annotations

from dataclasses import dataclass, field
from typing import Annotated

from ..host.programs import BackupResult, JobResult, SizeDrop
from ..host.records import NOT_SECRET

# An exported backup consists of this file on one line, followed by the RDB file.
MANIFEST = "manifest.json"
MAX_MANIFEST_BYTES = 64 << 20


@dataclass(frozen=True)
class Baseline:
    """The newest backup before a recovery time or a promotion that shows no sign of data loss."""

    id: str
    keys: Annotated[int, NOT_SECRET]


@dataclass(frozen=True)
class Backup:
    """One restic snapshot, or the snapshots of all shards of a cluster. Times are Unix times.

    The statistics come from snapshot tags, and are None if a tag is missing.
    """

    # restic's present ID, which every new tag changes. Only restic needs it.
    id: str
    # The ID that the backup was created with. Messages, requests and journals use it.
    original_id: str
    at: float
    # When it was last verified, or 0.
    verified: float = 0
    # Whether it was taken before a restore, so that it never expires.
    kept: bool = False
    # Whether the operator has confirmed that this backup's smaller size is intended.
    accepted: bool = False
    # The server's version, and the inventory host that was copied.
    redis: str = ""
    host: str = ""
    keys: int | None = None
    databases: dict[int, int] | None = None
    # The size and the format version of the RDB file.
    bytes: int | None = None
    rdb: int | None = None
    # The range of point-in-time recovery, and the size of the AOF.
    aof_since: int | None = None
    aof_until: int | None = None
    aof_bytes: int | None = None
    # The time in milliseconds. It identifies a snapshot even after a new tag has changed the ID.
    taken: int | None = None
    # Set if it is much smaller than an earlier backup.
    shrunk: SizeDrop | None = None
    # The host that has it, if each member has its own repository.
    stored_on: str = ""

    # A shard's snapshot has the time that identifies its cluster backup, and slot ranges.
    set: int | None = None
    slots: list[str] = field(default_factory=list)
    # A cluster backup has the snapshots to restore, the slot ranges that none of them covers, the IDs of all its
    # snapshots including superseded ones, and the seconds between the first and the last shard.
    parts: list[Backup] = field(default_factory=list)
    missing_slots: list[str] = field(default_factory=list)
    copies: list[str] = field(default_factory=list)
    spread: float = 0

    # A backup that was selected for point-in-time recovery has the time at which to cut the AOF.
    moment: int | None = None
    baseline: Baseline | None = None


@dataclass(frozen=True, repr=False)
class Source:
    """Another deployment's repository. `password` and `ssh_key` are the contents of files."""

    repository: str
    password: str
    environment: dict[str, str] = field(default_factory=dict)
    known_hosts: str = ""
    ssh_key: str = ""


@dataclass(frozen=True)
class TakeRequest:
    # The Unix time that groups the shards of a cluster into one backup.
    set: int | None = None
    confirm: list[str] = field(default_factory=list)


@dataclass(frozen=True)
class TakeResult(BackupResult):
    """The result of taking or verifying a backup."""

    # Whether this instance was the one to do so.
    took: bool
    # The newest backup in the repository.
    snapshot: Backup | None


@dataclass(frozen=True)
class ListRequest:
    # "latest", an ID prefix or a timestamp.
    backup: str = ""
    # None for the deployment's own repository.
    source: Source | None = None
    # The host name under which restic stored the snapshots of `source`.
    series: str = ""


@dataclass(frozen=True)
class ListResult(JobResult):
    # Newest first.
    snapshots: list[Backup]
    # The backup that the request selects.
    snapshot: Backup | None


@dataclass(frozen=True)
class FetchRequest(ListRequest):
    # The Unix time at which to cut the AOF.
    moment: int | None = None
    # The original ID of one shard's snapshot.
    part: str | None = None
    # The backup, if its files are already in the download directory.
    present: Backup | None = None
    # Regular expressions of the keys to keep and to delete.
    include_patterns: list[str] = field(default_factory=list)
    exclude_patterns: list[str] = field(default_factory=list)
    # Whether the caller can free memory and repeat the request.
    may_defer: bool = False


@dataclass(frozen=True)
class FetchResult(JobResult):
    snapshot: Backup
    # The numbers of the databases that have keys.
    databases: list[int]
    keys: int
    redis: str
    # The bytes of memory that the data needs.
    memory: int
    # The types of the state that Redis modules have saved outside the keys.
    module_state: list[str]
    # The number of keys with a TTL.
    expires: int = 0
    # Whether the recovery time and the patterns are not applied yet, because a temporary server did not fit.
    is_deferred: bool = False
    # The number of keys that the patterns have removed.
    excluded_keys: int = 0


@dataclass(frozen=True)
class SaveResult(JobResult):
    """The result of backing up the current data before a restore."""

    id: str
