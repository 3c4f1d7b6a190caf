"""Detect a sharp drop in data size between backups, so that the last backup before a data loss is not expired."""

# Smaller amounts halve too often by chance.
SIGNIFICANT = {"keys": 100, "bytes": 1 << 20}
# Protection continues this long after the last shrunk backup, because new data can mask a loss.
GRACE_SECONDS = 7 * 86400


def find_size_drop(before, after):
    """Compare two backups' key counts and sizes, and return the first value that fell by more than half, or None.

    Both arguments are {measure: amount}, such as {"keys": 900, "keys in database 0": 500}, and the result is {measure,
    before, after}. Measures that only one backup has are ignored. Amounts that were small to begin with are ignored
    too, unless they are a total, such as "keys", and fell by at least 90%.
    """
    for measure, old in before.items():
        new = after.get(measure, old)
        is_emptied = measure in SIGNIFICANT and new * 10 <= old
        if new * 2 < old and (old >= SIGNIFICANT[measure.split()[0]] or is_emptied):
            return {"measure": measure, "before": old, "after": new}
    return None


def find_backups_after_size_drop(backups, compare, key="id"):
    """Detect backups that are much smaller than an earlier one, and choose the backups to keep for recovery.

    `backups` are dicts, newest first, with the name under `key` and the time under "at". `compare(older, newer)`
    returns the sizes of both backups if the newer one is much smaller, otherwise None.

    Return ({name of a small backup: result of `compare`, with the older backup's name as "from"}, names to keep). The
    last large backup and the first and last small ones are kept until a week after the last small one. Once the
    operator accepts a small backup as intended, later backups are no longer compared with the ones before it.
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
    """Describe how much a backup shrank, for example "0 keys, down from 5000 in 3810fb4c" (the earlier backup's ID)."""
    return f"{drop['after']} {drop['measure']}, down from {drop['before']} in {drop['from']}"


def compute_remaining_data_ratio(drop):
    """Return the size of a shrunken backup as a fraction of the earlier backup's size, or 1 if it did not shrink."""
    return drop["after"] / drop["before"] if drop else 1
