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

    `at` is the time when the point was created. `node` is the point's WAL position on this node: [stanza, timeline,
    LSN, timeline history]. Later backups are ignored even if their LSN is lower, because LSNs start again on a
    reinstalled node.
    """
    _stanza, timeline, lsn, history = node
    last_positions = {**{each: parse_lsn(switch_lsn) for each, switch_lsn in history}, timeline: parse_lsn(lsn)}
    before = [each for each in backups if each["at"] <= at + CLOCK_SKEW_SECONDS and each["timeline"] in last_positions]
    candidates = [each for each in before if parse_lsn(each["lsn"]) <= last_positions[each["timeline"]]]
    # Use a backup with checksum errors only if there is no other.
    return max(candidates, key=lambda each: (not each.get("error"), each["at"]), default=None)


def find_restore_points_after_size_drop(points):
    """Detect sharp drops in database size, which suggest data loss, among one cluster's restore points.

    `points` are ordered newest first. Return ({point name: drop in size}, names of the points to keep for recovery).
    """
    return shrink.find_backups_after_size_drop(
        points,
        lambda old, new: shrink.find_size_drop(_get_restore_point_sizes(old), _get_restore_point_sizes(new)),
        "name",
    )


def _get_restore_point_sizes(point):
    """Return the database sizes (total and per node) recorded with a restore point, to detect data loss.

    A node is compared only while its shard count is unchanged, so that a rebalance is not taken for a loss.
    """
    sizes = point.get("sizes", {})
    by_node = {f"bytes in the {shards} shards of {stanza}": size for stanza, (size, shards) in sizes.items()}
    return {"bytes": sum(by_node.values()), **by_node} if sizes else {}
