"""Select the base backup from which a node can be recovered to a restore point. Does no I/O."""

from .. import shrink

# Tolerated clock skew between nodes.
CLOCK_SKEW_SECONDS = 600


def parse_lsn(lsn):
    """Return an LSN, such as 0/4028170, as a number."""
    high, low = lsn.split("/")
    return (int(high, 16) << 32) + int(low, 16)


def find_base_backup(node, backups, at):
    """Return the newest backup from which WAL replay can reach a restore point, or None.

    `node` is the restore point's WAL position on this node: [stanza, timeline, LSN, timeline history]. LSNs start again
    when a node is reinstalled, so backups are also compared by time: apart from clock skew, they must precede `at`, the
    Unix time of the restore point.
    """
    _stanza, timeline, lsn, history = node
    last_positions = {**{each: parse_lsn(switch_lsn) for each, switch_lsn in history}, timeline: parse_lsn(lsn)}
    before = [each for each in backups if each["at"] <= at + CLOCK_SKEW_SECONDS and each["timeline"] in last_positions]
    candidates = [each for each in before if parse_lsn(each["lsn"]) <= last_positions[each["timeline"]]]
    # Use a backup with checksum errors only if there is no other.
    return max(candidates, key=lambda each: (not each.get("error"), each["at"]), default=None)


def find_restore_points_after_size_drop(points):
    """Find the restore points at which the database was much smaller than before, which suggests data loss.

    `points` are one cluster's restore points, newest first. Return (drops, names). `drops` maps each such restore point
    to the database size before and after the loss, as {measure, before, after, from}. `names` are the restore points to
    keep so that the data can be recovered.
    """
    return shrink.find_backups_after_size_drop(
        points,
        lambda old, new: shrink.find_size_drop(_get_restore_point_sizes(old), _get_restore_point_sizes(new)),
        "name",
    )


def _get_restore_point_sizes(point):
    """Return the database size at a restore point, in total and per node, as {label: bytes}.

    Data loss is detected by comparing sizes that have the same label. A rebalance must not look like a loss, so each
    node's label includes its shard count.
    """
    sizes = point.get("sizes", {})
    by_node = {f"bytes in the {shards} shards of {stanza}": size for stanza, (size, shards) in sizes.items()}
    return {"bytes": sum(by_node.values()), **by_node} if sizes else {}
