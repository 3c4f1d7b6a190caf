"""List the Redis backups in a restic repository, and select one by ID or time."""

import re
from datetime import datetime

from ...host.findings import Finding
from .. import shrink
from ..errors import BackupFailed
from ..timestamps import format_timestamp, parse_timestamp
from . import sets

KEPT, VERIFIED, ACCEPTED = "kept", "verified", "accepted"
# "taken" is the time in milliseconds. It identifies a snapshot even after a new tag has changed the ID.
NUMBERS = ("keys", "bytes", "rdb", "aof_since", "aof_until", "aof_bytes", "taken")


def main(job):
    """List the Redis backups in the repository, newest first, under the key `snapshots`.

    If the request names a backup to restore, also return that backup under the key `snapshot`.
    """
    with job.locked():
        request = job.request()
        restic, series = job.open_source_repository(request)
        found = list_backups(restic.snapshots(series))
        wanted = select_backup(found, request["from"]) if request.get("from") else None
    return {
        "text": f"[BACKUP_LIST] the repository contains {len(found)} backups",
        "snapshots": found,
        "snapshot": wanted,
    }


def select_backup(found, wanted):
    """Return the backup that `wanted` selects: "latest", an ID prefix or a timestamp. Raises BackupFailed.

    For a timestamp, prefer a backup whose AOF covers that time, and add the time to the result as `moment`. Otherwise,
    return the newest backup taken up to that time.
    """
    until = None if wanted == "latest" else parse_timestamp(wanted)
    named = [each for each in found if wanted and (each["id"].startswith(wanted) or each["was"].startswith(wanted))]
    if len(named) == 1 and until is None:
        return named[0]
    regular = filter_usable_backups(found)
    if not regular:
        raise BackupFailed(Finding("BACKUP_REPOSITORY_EMPTY", "the repository contains no backup of this deployment"))
    if wanted == "latest":
        return regular[0]
    if until is None:
        newest = f"{regular[0]['id']} from {format_timestamp(regular[0]['at'])}"
        raise BackupFailed(Finding("BACKUP_NOT_FOUND", f"backup {wanted} does not exist; the newest is {newest}"))
    # Of the backups whose AOF covers the time, use the oldest.
    covering = [each for each in regular if each.get("aof_since", until + 1) <= until <= each.get("aof_until", 0)]
    before = [each for each in regular if each["at"] <= until]
    if covering:
        return {
            **covering[-1],
            "moment": int(until),
            "shrunk": None,
            "baseline": _find_last_backup_before_data_shrank(before),
        }
    if not before:
        raise BackupFailed(
            Finding(
                "RESTORE_TIME_TOO_EARLY",
                f"no backup was taken at or before {wanted}; the oldest is from {format_timestamp(regular[-1]['at'])}",
            )
        )
    return before[0]


def _find_last_backup_before_data_shrank(earlier):
    """Return the ID and key count of the newest backup that shows no sign of data loss, or None.

    A backup shows such a sign if it is much smaller than an earlier one.
    """
    good = [each for each in earlier if not each.get("shrunk") and "keys" in each]
    return {"id": good[0]["id"], "keys": good[0]["keys"]} if good else None


def list_backups(snapshots):
    """Convert restic snapshots into a list of Redis backups, newest first.

    Each backup has its ID, time and statistics. `was` is its snapshot ID before restic changed it for a new tag. `kept`
    marks a safety backup taken before a restore. `shrunk` is set if the backup is much smaller than an earlier one. The
    shard snapshots of a Redis Cluster are combined into one backup.
    """
    return _sort_backups_and_flag_shrunken_ones(sets.merge_shard_snapshots(list(map(_parse_snapshot, snapshots))))


def merge_backup_listings(listings, preferred=None):
    """Merge the backup lists of several hosts into one, and add `stored_on`, the host that stores each backup.

    `listings` is {host: result of list_backups()}. Hosts that mount the same directory list the same backup. It then
    appears once, with the host `preferred` if that is one of them.
    """
    hosts = sorted(listings, key=lambda host: host == preferred)
    unique = {each["was"]: {**each, "stored_on": host} for host in hosts for each in listings[host]}
    return _sort_backups_and_flag_shrunken_ones(unique.values())


def _sort_backups_and_flag_shrunken_ones(backups):
    found = sorted(backups, key=lambda each: (each["at"], each.get("taken", 0)), reverse=True)
    shrunk = find_backups_with_size_drop(found)[0]
    return [{**each, "shrunk": shrunk.get(each["id"])} for each in found]


def find_backups_with_size_drop(found):
    """Detect Redis backups that are much smaller than an earlier one, which suggests data loss.

    Return ({backup ID: its size and the earlier backup's size}, IDs of the backups to keep for recovery).
    """
    return shrink.find_backups_after_size_drop(filter_usable_backups(found), _compare_backup_sizes)


def _compare_backup_sizes(older, newer):
    # INFO omits empty databases.
    emptied = dict.fromkeys(older.get("databases", ()), 0) if "databases" in newer else {}
    return shrink.find_size_drop(
        _get_backup_size_and_key_counts(older, {}), _get_backup_size_and_key_counts(newer, emptied)
    )


def _get_backup_size_and_key_counts(backup, emptied):
    """Return a backup's size and its key counts (total, per database and per shard), as {label: amount}.

    Data loss is detected by comparing amounts that have the same label. A rebalance must not look like a loss, so each
    shard's label includes its hash slots.
    """
    databases = {**emptied, **backup.get("databases", {})}
    shards = [part for part in backup.get("parts", ()) if "keys" in part]
    return {
        **{name: backup[name] for name in ("keys", "bytes") if name in backup},
        **{f"keys in database {number}": keys for number, keys in databases.items()},
        **{f"keys in slots {','.join(part[sets.SLOTS])}": part["keys"] for part in shards},
    }


def filter_usable_backups(found):
    """Return the complete backups, excluding safety backups taken before a restore."""
    return [each for each in found if not each["kept"] and not each.get("lacks")]


def _parse_snapshot(snapshot):
    tags = dict(tag.split("=", 1) for tag in snapshot.get("tags") or [] if "=" in tag)
    return {
        "id": snapshot["short_id"],
        # Adding a tag changes a snapshot's ID.
        "was": snapshot.get("original", snapshot["short_id"])[:8],
        "at": parse_restic_time(snapshot["time"]),
        "verified": float(tags.get(VERIFIED, 0)),
        "kept": KEPT in (snapshot.get("tags") or []),
        ACCEPTED: ACCEPTED in (snapshot.get("tags") or []),
        **({"databases": _parse_key_counts_tag(tags["databases"])} if "databases" in tags else {}),
        **{name: int(tags[name]) for name in NUMBERS if name in tags},
        **{name: tags[name] for name in ("redis", "host", "set", sets.SLOTS) if name in tags},
    }


def _parse_key_counts_tag(tag):
    """Parse a snapshot tag such as "0:5000+3:20" into key counts by database number (a string)."""
    return {number: int(keys) for number, keys in re.findall(r"(\d+):(\d+)", tag)}


def parse_restic_time(text):
    """Parse a restic timestamp, such as 2026-11-28T20:00:00.123456789+01:00, into Unix time."""
    [(whole, zone)] = re.findall(r"^(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d)(?:\.\d+)?(Z|[+-]\d\d:\d\d)$", text)
    return datetime.fromisoformat(whole + zone.replace("Z", "+00:00")).timestamp()
