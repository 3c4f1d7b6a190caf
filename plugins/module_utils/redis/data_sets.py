"""Determine which of two Redis instances, running or stopped, has the newer data. Does no I/O.

Replication IDs and offsets give an exact answer. They are missing from AOF files, a server remembers only one previous
ID, and before Redis 7.0 a restarted primary remembers none. In those cases the comparison uses ages and key counts.
All times are durations measured on one host, so clock differences between hosts do not matter.
"""

from __future__ import annotations

import enum
import typing
from dataclasses import dataclass

from ..host.formatting import format_size
from ..host.safety import Risk
from .data_files import LOAD_LIMIT_BYTES, DataFiles
from .topology import NodeState

# A primary without replicas discards its replication ID after this time (the default of repl-backlog-ttl).
BACKLOG_TTL_SECONDS = 3600
# A smaller difference casts no doubt on an AOF that is known to be complete: a queue may simply have been drained.
SIGNIFICANT_KEYS = 100
# The fewest bytes that a key occupies in the replication stream: one RESP bulk string, as in DEL with many keys.
MIN_BYTES_PER_KEY = 7
RESYNC_REMEDY = "Stop that replica, move its RDB and AOF files away and start it, so that it copies the data again."


Origin = typing.Literal["complete", "replaced", "unknown"]


class KeyCount(typing.Protocol):
    """The number of keys that a server has at a replication offset."""

    @property
    def keys(self) -> int: ...

    @property
    def offset(self) -> int: ...


@dataclass(frozen=True)
class DataSet:
    keys: int = 0
    has_data: bool = False
    # whether `keys` is a count rather than an estimate; an estimate of 0 means unknown
    exact: bool = True
    # keys that expired or were evicted since the data was loaded
    expired: int = 0
    replication_id: str | None = None
    offset: int = 0
    # the ID before the last promotion or restart, and the first offset that does not belong to it
    previous_id: str | None = None
    fork_offset: int = -1
    # seconds since the files were written or the replica lost its link; None if it has not had a link since it started
    age: int | None = None
    # for files; see start_guard/state.py
    origin: Origin = "unknown"
    is_aof: bool = False
    # for running servers
    uptime: int = 0
    restores_id: bool = False
    # the bytes that the server uses, or used when it wrote the files; 0 if unknown
    memory: int = 0

    @property
    def is_uncounted(self) -> bool:
        """Whether the files may have any number of keys, as after an unknown record or without an RDB header."""
        return not self.exact and not self.keys

    def __str__(self) -> str:
        if self.exact:
            return f"{self.keys} keys"
        size = f" in {format_size(self.memory)} of memory" if self.memory > LOAD_LIMIT_BYTES else ""
        return (f"about {self.keys} keys" if self.keys else "an unknown number of keys") + size


class Newest(enum.Enum):
    PRIMARY = enum.auto()
    REPLICA = enum.auto()
    # The order is unknown, and the key counts differ or the primary's files were replaced.
    UNCLEAR = enum.auto()


def build_from_server_state(state: NodeState) -> DataSet:
    """Return a DataSet (key count and replication position) for the observed state of a running server."""
    is_reading_files = state.is_loading and not state.is_syncing
    return DataSet(
        keys=0 if is_reading_files else state.keys,
        has_data=bool(state.keys) or is_reading_files,
        exact=not is_reading_files,
        expired=state.expired,
        replication_id=state.replication_id,
        offset=state.offset,
        previous_id=state.previous_id,
        fork_offset=state.fork_offset,
        age=state.age,
        uptime=state.uptime,
        restores_id=state.restores_id,
        memory=0 if is_reading_files else state.memory,
    )


def build_from_data_files(files: DataFiles, origin: Origin) -> DataSet:
    """Return a DataSet (key count and replication position) for the files that a stopped server would load."""
    return DataSet(
        keys=files.keys,
        has_data=files.has_data,
        exact=files.exact,
        expired=files.expired,
        replication_id=files.replication_id,
        offset=files.offset,
        age=files.age_seconds,
        origin=origin,
        is_aof=files.loads == "aof",
        memory=files.memory_bytes,
    )


def source_has_all_writes_of_copy(source: DataSet, copy: DataSet) -> bool:
    """Whether replication IDs and offsets show that the data set `source` has every write in the data set `copy`."""
    ids = {copy.replication_id, copy.previous_id if copy.offset < copy.fork_offset else None} - {None}
    return (
        not copy.has_data
        or (source.replication_id in ids and copy.offset <= source.offset)
        or (source.previous_id in ids and copy.offset <= source.fork_offset)
    )


def has_diverged(primary: DataSet, copy: DataSet) -> bool:
    """Whether replication IDs and offsets show that `copy` has writes that the running primary never received."""
    if not copy.replication_id or source_has_all_writes_of_copy(primary, copy):
        return False
    if copy.replication_id in (primary.replication_id, primary.previous_id):
        return True
    would_remember = primary.restores_id or not has_restarted_since_copy_was_made(primary, copy)
    return primary.fork_offset < 0 and would_remember and copy.age is not None and copy.age < BACKLOG_TTL_SECONDS


def has_restarted_since_copy_was_made(server: DataSet, copy: DataSet) -> bool:
    return copy.age is None or server.uptime <= copy.age + 1


def has_less_than_half_the_keys(source: DataSet, copy: DataSet) -> bool:
    """Whether a primary's data (`source`) has fewer than half as many keys as a replica's data (`copy`).

    Expiry and eviction are not data loss, so the primary's expired and evicted keys are added to its count.
    """
    return not source.is_uncounted and copy.has_data and 2 * (source.keys + source.expired) < max(copy.keys, 1)


def may_lack_most_keys(source: DataSet, copy: DataSet) -> bool:
    """Like has_less_than_half_the_keys(), but also true if the copy's files are not known to be small enough.

    An estimate covers only the first database, so large files are also compared by memory.
    """
    if has_less_than_half_the_keys(source, copy):
        return True
    if copy.exact or copy.memory <= LOAD_LIMIT_BYTES:
        return copy.is_uncounted
    has_mostly_expired = not copy.is_uncounted and source.expired >= max(source.keys, SIGNIFICANT_KEYS)
    return 2 * source.memory < copy.memory and not has_mostly_expired


def lacks_most_keys_of(server: KeyCount, peer: KeyCount) -> bool:
    """Whether a server has under half the keys of its primary or replica `peer`, and lag cannot explain that.

    Writes to a replica, such as FLUSHALL, change neither its replication ID nor its offset, so the replica appears to
    be in sync.
    """
    lag_bytes = abs(peer.offset - server.offset)
    return peer.keys - server.keys > max(peer.keys // 2, lag_bytes // MIN_BYTES_PER_KEY)


def build_missing_keys_risk(host: str, replica: KeyCount, primary: KeyCount, target: str | None = None) -> Risk:
    """Return the Risk of promoting the replica `host`, which has less than half of the primary's keys."""
    return Risk(
        "REDIS_REPLICA_LACKS_KEYS",
        f"{host} reports that it is in sync, but it has {replica.keys} keys and its primary has {primary.keys}. "
        "Promoting it would lose the other keys.",
        RESYNC_REMEDY,
        target,
    )


def has_fewer_keys(source: DataSet, copy: DataSet) -> bool:
    return (
        source.keys + source.expired < copy.keys
        if source.exact and copy.exact
        else has_less_than_half_the_keys(source, copy)
    )


def determine_which_has_newer_data(primary: DataSet, replica: DataSet) -> Newest:
    """Compare a stopped primary's data files with a replica's data, and return which is newer.

    The result is Newest.PRIMARY, Newest.REPLICA or Newest.UNCLEAR. For a stopped replica, `replica.age` must be None.
    """
    if source_has_all_writes_of_copy(primary, replica):
        return Newest.PRIMARY
    if source_has_all_writes_of_copy(replica, primary):
        return Newest.REPLICA
    if replica.age is None:
        # After deletions or expiry, older files can have more keys.
        if primary.origin == "replaced":
            return Newest.REPLICA if has_fewer_keys(primary, replica) else Newest.UNCLEAR
        # A restarted replica forgets its previous ID, but from Redis 7.0 offsets continue across all changes of the ID.
        if primary.origin == "unknown" and replica.restores_id and replica.offset > primary.offset > 1:
            return Newest.REPLICA
        # Without a stop record, a power failure looks the same as a disk that was restored from a snapshot.
        may_be_restored = primary.origin == "unknown" and has_fewer_keys(replica, primary)
        may_be_smaller = primary.origin != "complete" if primary.is_uncounted else may_lack_most_keys(primary, replica)
        is_unclear = may_be_restored or may_be_smaller or has_fewer_keys(primary, replica)
        return Newest.UNCLEAR if is_unclear else Newest.PRIMARY
    was_linked_at_last_write = replica.age <= (primary.age or 0) + 1
    # After a process crash, the AOF also contains the acknowledged writes that had not reached the replica.
    has_shrunk = has_less_than_half_the_keys(primary, replica) and replica.keys >= SIGNIFICANT_KEYS
    is_trusted = primary.is_aof and primary.origin == "complete" and not has_shrunk
    if primary.origin == "replaced" or (was_linked_at_last_write and not is_trusted):
        return Newest.REPLICA
    return Newest.UNCLEAR if has_shrunk else Newest.PRIMARY


def select_replicas_by_data_recency(
    primary: DataSet, replicas: typing.Mapping[str, DataSet], verdict: Newest
) -> dict[str, DataSet]:
    """Compare each replica's data with the primary's, and return one group of replicas as {name: DataSet}.

    `verdict` selects the group:

    * Newest.REPLICA: the replica's data is newer.
    * Newest.PRIMARY: the primary's data is at least as new.
    * Newest.UNCLEAR: it is unknown which is newer.
    """
    return {name: data for name, data in replicas.items() if determine_which_has_newer_data(primary, data) is verdict}


def select_replica_with_newest_data(replicas: typing.Mapping[str, DataSet]) -> str | None:
    """Return the name of the replica with the most recent data, or None if none has any."""

    def rank_by_data_recency(name: str) -> tuple[int, ...]:
        data = replicas[name]
        is_superseded = any(
            source_has_all_writes_of_copy(other, data) and not source_has_all_writes_of_copy(data, other)
            for other in replicas.values()
        )
        return not is_superseded, data.age is not None, -(data.age or 0), data.offset, data.keys

    return max((name for name in replicas if replicas[name].has_data), key=rank_by_data_recency, default=None)
