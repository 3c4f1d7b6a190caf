"""Which backup of a node leads to a restore point. Pure."""

from .. import shrink

# The clocks of two nodes may differ by this.
CLOCK_SECONDS = 600


def position(lsn):
    """Return an LSN, such as 0/4028170, as a number."""
    high, low = lsn.split("/")
    return (int(high, 16) << 32) + int(low, 16)


def backup_for(node, backups, at):
    """Return the newest backup that a node's WAL leads from to the point of this time, None where there is none.

    `node` is [stanza, timeline, LSN, [[timeline, LSN at which it was left], ...]]. A backup has to be consistent before
    the point, on the point's own timeline or on one that this came from, before it was left. A node that was set up
    anew counts from the beginning, so one that was taken later does not lead there, whatever its LSN.
    """
    _stanza, timeline, lsn, history = node
    until = {**{each: position(left) for each, left in history}, timeline: position(lsn)}
    before = [each for each in backups if each["at"] <= at + CLOCK_SECONDS and each["timeline"] in until]
    reach = [each for each in before if position(each["lsn"]) <= until[each["timeline"]]]
    # one with damaged pages is better than none
    return max(reach, key=lambda each: (not each.get("error"), each["at"]), default=None)


def find_shrunk_points(points):
    """Apply shrink.find_shrunk() to the restore points of one cluster, newest first."""
    return shrink.find_shrunk(points, lambda old, new: shrink.find_drop(_amounts(old), _amounts(new)), "name")


def _amounts(point):
    """A node is compared only while its shard count is unchanged, so that a rebalance is not taken for a loss."""
    sizes = point.get("sizes", {})
    by_node = {f"bytes in the {shards} shards of {stanza}": size for stanza, (size, shards) in sizes.items()}
    return {"bytes": sum(by_node.values()), **by_node} if sizes else {}
