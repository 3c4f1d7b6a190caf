"""What the repository has of a deployment, as its snapshots tell in their tags; and which one is meant."""

import re
from datetime import datetime

from ..errors import BackupFailed
from ..moments import clock, moment
from . import sets

KEPT, VERIFIED = "kept", "verified"
NUMBERS = ("keys", "bytes", "rdb", "aof_since", "aof_until", "aof_bytes")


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
    if reaches:
        return {**reaches[-1], "moment": int(until)}
    before = [each for each in taken if each["at"] <= until]
    if not before:
        raise BackupFailed(
            f"[RESTORE_TIME_TOO_EARLY] no backup is as old as {wanted}; the oldest one is of {clock(taken[-1]['at'])}"
        )
    return before[0]


def listed(snapshots):
    """Return {id, was, at, verified, kept, host, redis} and NUMBERS of each, as far as they are known; newest first.

    One that is `kept` is the way back from a restore: it is meant by its id alone. The copies of a cluster's shards are
    one, see sets.merged().
    """
    # by the moment: hosts may have times of several zones, and a zone two in a year
    return sorted(sets.merged(list(map(_of, snapshots))), key=lambda each: each["at"], reverse=True)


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
        **{name: int(tags[name]) for name in NUMBERS if name in tags},
        **{name: tags[name] for name in ("redis", "host", "set", sets.SLOTS) if name in tags},
    }


def seconds(text):
    """Return a time of restic in seconds since the epoch: 2026-11-28T20:00:00.123456789+01:00, or with Z."""
    [(whole, zone)] = re.findall(r"^(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d)(?:\.\d+)?(Z|[+-]\d\d:\d\d)$", text)
    return datetime.fromisoformat(whole + zone.replace("Z", "+00:00")).timestamp()
