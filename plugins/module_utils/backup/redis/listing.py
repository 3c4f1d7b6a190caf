"""What the repository has of a deployment, as its snapshots tell in their tags; and which one is meant."""

import re
from datetime import datetime

from .. import shrink
from ..errors import BackupFailed
from ..moments import clock, moment
from . import sets

KEPT, VERIFIED, ACCEPTED = "kept", "verified", "accepted"
# "taken" is the time in milliseconds. It identifies a snapshot even after a new tag has changed the ID.
NUMBERS = ("keys", "bytes", "rdb", "aof_since", "aof_until", "aof_bytes", "taken")


def main(job):
    """`list`: the backups, the newest first, and which of them a restore means."""
    with job.locked():
        request = job.request()
        restic, series = job.source(request)
        found = listed(restic.snapshots(series))
        wanted = chosen(found, request["from"]) if request.get("from") else None
    return {"text": f"[BACKUP_LIST] {len(found)} backups", "snapshots": found, "snapshot": wanted}


def chosen(found, wanted):
    """Return the backup that is meant: `latest`, the beginning of an id, or a time: that moment where an append-only
    file has it, then it has `moment`, else the newest one up to it.

    A time is seconds since the epoch, or 2026-11-28 20:15[:30] with Z, +01:00 or, as in UTC, nothing behind it.
    """
    until = None if wanted == "latest" else moment(wanted)
    named = [each for each in found if wanted and (each["id"].startswith(wanted) or each["was"].startswith(wanted))]
    if len(named) == 1 and until is None:
        return named[0]
    taken = usable(found)
    if not taken:
        raise BackupFailed("[BACKUP_REPOSITORY_EMPTY] the repository has no backup of this deployment")
    if wanted == "latest":
        return taken[0]
    if until is None:
        newest = f"{taken[0]['id']} of {clock(taken[0]['at'])}"
        raise BackupFailed(f"[BACKUP_NOT_FOUND] there is no backup {wanted}; the newest one is {newest}")
    # the first that was taken after it, of those whose append-only file reaches back so far
    reaches = [each for each in taken if each.get("aof_since", until + 1) <= until <= each.get("aof_until", 0)]
    before = [each for each in taken if each["at"] <= until]
    if reaches:
        return {**reaches[-1], "moment": int(until), "shrunk": None, "baseline": _find_baseline(before)}
    if not before:
        raise BackupFailed(
            f"[RESTORE_TIME_TOO_EARLY] no backup is as old as {wanted}; the oldest one is of {clock(taken[-1]['at'])}"
        )
    return before[0]


def _find_baseline(earlier):
    """Return {id, keys} of the newest backup that has not shrunk. The key count at a moment is compared with it."""
    good = [each for each in earlier if not each.get("shrunk") and "keys" in each]
    return {"id": good[0]["id"], "keys": good[0]["keys"]} if good else None


def listed(snapshots):
    """Return {id, was, at, verified, kept, host, redis} and NUMBERS of each, as far as they are known; newest first.

    One that is `kept` is the way back from a restore: it is meant by its id alone. The copies of a cluster's shards are
    one, see sets.merged(). A backup that follows a sharp drop has `shrunk`, see shrink.find_shrunk().
    """
    return _sort_and_mark(sets.merged(list(map(_of, snapshots))))


def merge(listings, preferred=None):
    """Combine {host: result of listed()} into one listing, and add the host that has each backup as `stored_on`.

    Hosts that mount the same directory report the same backups. Those count as stored on `preferred`.
    """
    hosts = sorted(listings, key=lambda host: host == preferred)
    unique = {each["was"]: {**each, "stored_on": host} for host in hosts for each in listings[host]}
    return _sort_and_mark(unique.values())


def _sort_and_mark(backups):
    found = sorted(backups, key=lambda each: (each["at"], each.get("taken", 0)), reverse=True)
    shrunk = find_shrunk(found)[0]
    return [{**each, "shrunk": shrunk.get(each["id"])} for each in found]


def find_shrunk(found):
    """Apply shrink.find_shrunk() to the complete backups of a listing."""
    return shrink.find_shrunk(usable(found), _compare)


def _compare(older, newer):
    # INFO omits empty databases.
    emptied = dict.fromkeys(older.get("databases", ()), 0) if "databases" in newer else {}
    return shrink.find_drop(_amounts(older, {}), _amounts(newer, emptied))


def _amounts(backup, emptied):
    """A shard is compared only while its slots are unchanged, so that a rebalance is not taken for a loss."""
    databases = {**emptied, **backup.get("databases", {})}
    shards = [part for part in backup.get("parts", ()) if "keys" in part]
    return {
        **{name: backup[name] for name in ("keys", "bytes") if name in backup},
        **{f"keys in database {number}": keys for number, keys in databases.items()},
        **{f"keys in slots {','.join(part[sets.SLOTS])}": part["keys"] for part in shards},
    }


def usable(found):
    """Return the backups that have all of a deployment, without the ways back from restores."""
    return [each for each in found if not each["kept"] and not each.get("lacks")]


def _of(snapshot):
    tags = dict(tag.split("=", 1) for tag in snapshot.get("tags") or [] if "=" in tag)
    return {
        "id": snapshot["short_id"],
        # a tag that is added later makes another id of it
        "was": snapshot.get("original", snapshot["short_id"])[:8],
        "at": seconds(snapshot["time"]),
        "verified": float(tags.get(VERIFIED, 0)),
        "kept": KEPT in (snapshot.get("tags") or []),
        ACCEPTED: ACCEPTED in (snapshot.get("tags") or []),
        **({"databases": _parse_databases(tags["databases"])} if "databases" in tags else {}),
        **{name: int(tags[name]) for name in NUMBERS if name in tags},
        **{name: tags[name] for name in ("redis", "host", "set", sets.SLOTS) if name in tags},
    }


def _parse_databases(tag):
    """Return {database number as a string: keys} for a tag value such as "0:5000+3:20"."""
    return {number: int(keys) for number, keys in re.findall(r"(\d+):(\d+)", tag)}


def seconds(text):
    """Return a time of restic in seconds since the epoch: 2026-11-28T20:00:00.123456789+01:00, or with Z."""
    [(whole, zone)] = re.findall(r"^(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d)(?:\.\d+)?(Z|[+-]\d\d:\d\d)$", text)
    return datetime.fromisoformat(whole + zone.replace("Z", "+00:00")).timestamp()
