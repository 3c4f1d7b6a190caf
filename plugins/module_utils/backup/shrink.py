"""Detect a sharp drop in data size between backups, so that the last backup before a data loss is not expired."""

# Smaller amounts halve too often by chance.
SIGNIFICANT = {"keys": 100, "bytes": 1 << 20}
# Protection continues this long after the last shrunk backup, because new data can mask a loss.
GRACE_SECONDS = 7 * 86400


def find_size_drop(before, after):
    """Compare two backups' key counts and sizes, and return the first value that fell by more than half, or None.

    Both arguments are {measure: amount}, such as {"keys": 900, "keys in database 0": 500}, and the result is {measure,
    before, after}. Measures that only one backup has are ignored. Small amounts are ignored unless a total, such as
    "keys", fell by 90%.
    """
    for measure, old in before.items():
        new = after.get(measure, old)
        is_emptied = measure in SIGNIFICANT and new * 10 <= old
        if new * 2 < old and (old >= SIGNIFICANT[measure.split()[0]] or is_emptied):
            return {"measure": measure, "before": old, "after": new}
    return None


def find_backups_after_size_drop(backups, compare, key="id"):
    """Detect backups that are much smaller than an earlier one, and choose the backups to keep for recovery.

    Return ({backup name: drop in size}, names to keep). `backups` are dicts, newest first, with the name under `key`
    and the time under "at". `compare(older, newer)` returns the drop in size or None; the older backup's name is added
    to it as "from".

    For each drop, keep the last large backup and the first and last small ones, until a week after the last small one.
    A backup that the operator has accepted becomes the new reference size.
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


def compute_remaining_data_ratio(drop):
    """Return the fraction of the data that remains after a drop in size, or 1 if there was no drop."""
    return drop["after"] / drop["before"] if drop else 1
