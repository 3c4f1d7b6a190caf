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
    """Find the backups taken after a sharp drop in data size, and the backups that must not be expired.

    Return ({backup name: drop}, names to keep). `backups` are dicts, newest first, with the name under `key` and the
    time under "at". `compare(older, newer)` returns a drop as find_size_drop() does. Each drop in the result also has
    "from", the last backup before it. A drop is reported until the data has grown back to half or the operator has
    accepted it. Three backups are kept: the last one before the drop, the first one after it (its log covers the time
    of the loss), and the last one that is still too small (the grace period counts from it).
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
