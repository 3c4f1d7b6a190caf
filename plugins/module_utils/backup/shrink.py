"""Detect backups that follow a sharp drop in the amount of data, and select the backups that retention must keep."""

# Smaller amounts halve too often by chance.
SIGNIFICANT = {"keys": 100, "bytes": 1 << 20}
# Protection continues this long after the last shrunk backup, because new data can mask a loss.
GRACE_SECONDS = 7 * 86400


def find_size_drop(before, after):
    """Compare two backups' key counts and sizes, and return the first one that fell by more than half, or None.

    The result is {measure, before, after}.
    The arguments are {measure: amount}. A measure starts with its unit, as in "keys in database 0". A bare unit is the
    total, for which a loss of 90% counts at any size. Measures that only one side has are ignored.
    """
    for measure, old in before.items():
        new = after.get(measure, old)
        is_emptied = measure in SIGNIFICANT and new * 10 <= old
        if new * 2 < old and (old >= SIGNIFICANT[measure.split()[0]] or is_emptied):
            return {"measure": measure, "before": old, "after": new}
    return None


def find_backups_after_size_drop(backups, compare, key="id"):
    """Find the backups that follow a sharp drop in the amount of data, and the backups that retention must keep.

    Return ({name of a shrunk backup: its drop}, names of the protected backups).
    `backups` are dicts with their name in `key` and their time in "at", newest first. `compare(older, newer)` returns
    a drop as find_size_drop() does; the result adds "from", the name of the last backup before the drop.

    Backups count as shrunk until the data has grown back to half or a backup is "accepted". The last backup before a
    drop is protected. So are the first one after it, whose log covers the time of the loss, and the last shrunk one,
    which dates the grace period.
    """
    shrunk: dict = {}
    candidates: list = []
    followers: dict = {}
    for backup in reversed(backups):
        larger = []
        for older in [] if backup.get("accepted") else candidates:
            drop = compare(older, backup)
            if drop:
                larger.append(older)
                shrunk[backup[key]] = {**drop, "from": older[key]}
                followers.setdefault(older[key], []).append(backup)
        candidates = [*larger, backup]
    protected = set()
    for name, later in followers.items():
        if backups[0]["at"] - later[-1]["at"] < GRACE_SECONDS:
            protected |= {name, later[0][key], later[-1][key]}
    return shrunk, protected


def describe_size_drop(drop):
    """Describe a drop in the amount of data, for example "0 keys, down from 5000 in 3810fb4c"."""
    return f"{drop['after']} {drop['measure']}, down from {drop['before']} in {drop['from']}"


def compute_remaining_ratio(drop):
    """Return the fraction of the data that remains after a drop in size, or 1 if there was no drop."""
    return drop["after"] / drop["before"] if drop else 1
