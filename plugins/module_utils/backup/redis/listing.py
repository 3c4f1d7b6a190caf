"""List the Redis backups in a restic repository, and select one by ID or time."""

from __future__ import annotations

import json
import re
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import replace
from datetime import datetime

from ...host import records
from ...host.errors import Refused
from ...host.findings import Finding
from ...host.programs import SizeDrop
from ...redis.backups import Backup, Baseline, ListRequest, ListResult
from .. import shrink
from ..errors import BackupFailed
from ..job import read_text
from ..restic import Snapshot
from ..timestamps import format_timestamp, parse_timestamp
from . import sets
from .job import Job, State

KEPT, VERIFIED, ACCEPTED = "kept", "verified", "accepted"


def main(job: Job) -> ListResult:
    """List the Redis backups in the repository, and select the one that the request names."""
    with job.locked():
        request = job.request(ListRequest) or ListRequest()
        restic, series = job.open_source_repository(request)
        found = list_backups(restic.snapshots(series))
        wanted = select_backup(found, request.backup, series) if request.backup else None
    return ListResult(Finding.step("BACKUP_LIST", f"the repository contains {len(found)} backups"), found, wanted)


def read_backups(job: Job) -> list[Backup]:
    """Return the backups of the job's deployment, newest first."""
    return list_backups(job.restic.snapshots(job.config.series))


def read_cached_backups(state_dir: str) -> list[Backup]:
    """Return the usable backups that the last job on this host found, or [] if no job has saved a valid list."""
    try:
        saved = json.loads(read_text(f"{state_dir}/facts.json"))
        return records.load(State, saved, ignore_unknown=True).snapshots
    except (OSError, ValueError):
        return []


def select_backup(found: Sequence[Backup], wanted: str, owner: str = "this deployment") -> Backup:
    """Return the backup that `wanted` selects: "latest", an ID prefix or a timestamp. Raises BackupFailed.

    For a timestamp, prefer a backup whose AOF covers that time, and add the time to the result as `moment`. Otherwise,
    return the newest backup taken up to that time. `owner` names the deployment in the error for an empty list.
    """
    until = None if wanted == "latest" else parse_timestamp(wanted)
    named = [each for each in found if wanted and (each.id.startswith(wanted) or each.original_id.startswith(wanted))]
    # An interrupted `restic tag` leaves two snapshots of one backup.
    if len({each.original_id for each in named}) == 1 and until is None:
        return named[0]
    regular = filter_usable_backups(found)
    if not regular:
        raise BackupFailed(Finding("BACKUP_REPOSITORY_EMPTY", f"the repository contains no backup of {owner}"))
    if wanted == "latest":
        return regular[0]
    if until is None:
        newest = f"{regular[0].original_id} from {format_timestamp(regular[0].at)}"
        raise BackupFailed(
            Finding(
                "BACKUP_NOT_FOUND",
                f"backup {wanted} does not exist; the newest is {newest}",
                "To list the backups, repeat the command without redis_restore_to",
            )
        )
    # Of the backups whose AOF covers the time, use the oldest.
    covering = [
        each for each in regular if each.aof_since is not None and each.aof_since <= until <= (each.aof_until or 0)
    ]
    before = [each for each in regular if each.at <= until]
    if covering:
        return replace(covering[-1], moment=int(until), shrunk=None, baseline=_find_baseline(before))
    if not before:
        raise BackupFailed(
            Finding(
                "RESTORE_TIME_TOO_EARLY",
                f"no backup was taken at or before {wanted}; the oldest is from {format_timestamp(regular[-1].at)}",
            )
        )
    return before[0]


def select_backup_of_any_member(
    listings: Mapping[str, list[Backup]], wanted: str, members: Iterable[str], me: str
) -> Backup:
    """Like select_backup(), if each of the hosts `members` has its own repository. `me` is the local host.

    Raises Refused if the selection depends on a repository that is not in `listings`.
    """
    missing = [host for host in members if host not in listings]
    if missing and (wanted == "latest" or parse_timestamp(wanted) is not None):
        raise Refused(
            Finding(
                "RESTORE_MEMBER_NOT_LISTED",
                f"this run did not read the backup repository on {', '.join(missing)}, which may contain a newer "
                "backup; include all hosts of the deployment in the run. If one is lost, replace it "
                "(docs/recovery/replace-machine.md)",
            )
        )
    return select_backup(merge_backup_listings(listings, me), wanted)


def _find_baseline(earlier: Iterable[Backup]) -> Baseline | None:
    """Return the newest backup that is not much smaller than an earlier one, which would be a sign of data loss."""
    intact = (Baseline(each.original_id, each.keys) for each in earlier if not each.shrunk and each.keys is not None)
    return next(intact, None)


def find_key_count_drop(backup: Backup, keys: int) -> SizeDrop | None:
    """Compare the number of keys after a point-in-time recovery with that of the last good backup before that time."""
    if not backup.baseline:
        return None
    drop = shrink.find_size_drop({"keys": backup.baseline.keys}, {"keys": keys})
    return replace(drop, earlier=backup.baseline.id) if drop else None


def list_backups(snapshots: Iterable[Snapshot]) -> list[Backup]:
    """Convert restic snapshots into backups, newest first. The shard snapshots of a cluster become one backup."""
    return _sort_backups_and_flag_shrunken_ones(sets.merge_shard_snapshots(map(_parse_snapshot, snapshots)))


def merge_backup_listings(listings: Mapping[str, list[Backup]], preferred: str | None = None) -> list[Backup]:
    """Merge the backup lists of several hosts into one, and add `stored_on`, the host that stores each backup.

    Hosts that mount the same directory list the same backup. It then appears once, with the host `preferred` if that is
    one of them.
    """
    hosts = sorted(listings, key=lambda host: host == preferred)
    unique = {each.original_id: replace(each, stored_on=host) for host in hosts for each in listings[host]}
    return _sort_backups_and_flag_shrunken_ones(unique.values())


def _sort_backups_and_flag_shrunken_ones(backups: Iterable[Backup]) -> list[Backup]:
    found = sorted(backups, key=lambda each: (each.at, each.taken or 0), reverse=True)
    shrunk = find_backups_with_size_drop(found)[0]
    return [replace(each, shrunk=shrunk.get(each.original_id)) for each in found]


def find_backups_with_size_drop(found: Iterable[Backup]) -> tuple[dict[str, SizeDrop], set[str]]:
    """Detect Redis backups that are much smaller than an earlier one, which suggests data loss.

    Return ({original ID: its drop}, original IDs of the backups to keep for recovery).
    """
    return shrink.find_backups_after_size_drop(
        filter_usable_backups(found), _compare_sizes, lambda each: each.original_id
    )


def _compare_sizes(older: Backup, newer: Backup) -> SizeDrop | None:
    # INFO omits empty databases.
    emptied = dict.fromkeys(older.databases or (), 0) if newer.databases is not None else {}
    return shrink.find_size_drop(_measure(older, {}), _measure(newer, emptied))


def _measure(backup: Backup, emptied: Mapping[int, int]) -> dict[str, int]:
    """Return a backup's size and its key counts (total, per database and per shard), as {label: amount}.

    Data loss is detected by comparing amounts that have the same label. A rebalance must not look like a loss, so each
    shard's label includes its hash slots.
    """
    amounts = {
        "keys": backup.keys,
        "bytes": backup.bytes,
        **{f"keys in database {number}": keys for number, keys in {**emptied, **(backup.databases or {})}.items()},
        **{f"keys in slots {','.join(part.slots)}": part.keys for part in backup.parts},
    }
    return {label: amount for label, amount in amounts.items() if amount is not None}


def filter_usable_backups(found: Iterable[Backup]) -> list[Backup]:
    """Return the complete backups, excluding safety backups taken before a restore."""
    return [each for each in found if not each.kept and not each.missing_slots]


def _parse_snapshot(snapshot: Snapshot) -> Backup:
    tags = dict(tag.split("=", 1) for tag in snapshot.tags if "=" in tag)

    def get_number(name: str) -> int | None:
        return int(tags[name]) if name in tags else None

    return Backup(
        id=snapshot.short_id,
        original_id=(snapshot.original or snapshot.short_id)[:8],
        at=parse_restic_time(snapshot.time),
        verified=float(tags.get(VERIFIED, 0)),
        kept=KEPT in snapshot.tags,
        accepted=ACCEPTED in snapshot.tags,
        redis=tags.get("redis", ""),
        host=tags.get("host", ""),
        keys=get_number("keys"),
        databases=_parse_key_counts_tag(tags["databases"]) if "databases" in tags else None,
        bytes=get_number("bytes"),
        rdb=get_number("rdb"),
        aof_since=get_number("aof_since"),
        aof_until=get_number("aof_until"),
        aof_bytes=get_number("aof_bytes"),
        taken=get_number("taken"),
        set=get_number("set"),
        slots=sets.parse_slot_ranges_from_restic_tag(tags.get("slots", "")),
    )


def _parse_key_counts_tag(tag: str) -> dict[int, int]:
    """Parse a snapshot tag such as "0:5000+3:20" into key counts by database number."""
    return {int(number): int(keys) for number, keys in re.findall(r"(\d+):(\d+)", tag)}


def parse_restic_time(text: str) -> float:
    """Parse a restic timestamp, such as 2026-11-28T20:00:00.123456789+01:00, into Unix time."""
    [(whole, zone)] = re.findall(r"^(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d)(?:\.\d+)?(Z|[+-]\d\d:\d\d)$", text)
    return datetime.fromisoformat(whole + zone.replace("Z", "+00:00")).timestamp()
