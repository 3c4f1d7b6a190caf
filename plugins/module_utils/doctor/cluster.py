"""A node of a Redis Cluster as the doctor sees it: what it says of all of them, and its keys that nobody finds."""

from ansible_collections.cistern.core.plugins.module_utils.doctor import resp as doctor_resp
from ansible_collections.cistern.core.plugins.module_utils.redis.cluster import nodes as redis_nodes
from ansible_collections.cistern.core.plugins.module_utils.redis.cluster import slots as redis_slots
from ansible_collections.cistern.core.plugins.module_utils.redis.connection import packed

# Slots that are asked for at once: the server answers so many within a millisecond.
CHUNK = 1024


def observe(connection: doctor_resp.Connection):
    """Return what a node says, in the words of a NodeView (redis/cluster/contract.py); {} of a server that is none.

    `unanswered` is for how many seconds it has waited for the answers of others on the bus, by their ids. `stray` are
    the slots that have keys here and are served by another node, as texts.
    """
    text = connection.query("CLUSTER", "NODES")
    if not text:
        return {}
    lines = text.splitlines()
    knows, own, marks = redis_nodes.parsed(lines)
    state = doctor_resp.info(connection.call("CLUSTER", "INFO"))
    found = {
        "id": own,
        "ok": state["cluster_state"] == "ok",
        "epoch": int(state["cluster_current_epoch"]),
        "knows": knows,
        "unanswered": _unanswered(lines, int(connection.call("TIME")[0])),
        "open": marks,
        "keys": connection.call("DBSIZE"),
        "stray": [],
    }
    if not knows[own]["of"]:
        # an open slot is a finding of its own
        known = {*redis_slots.expanded(knows[own]["slots"]), *(mark["slot"] for mark in marks)}
        found["stray"] = redis_slots.ranges(_with_keys(connection, set(range(redis_slots.COUNT)) - known))
    return found


def _unanswered(lines, now):
    """Return {id: seconds} of the pings that wait for an answer: their time in ms is in the fifth column, else 0."""
    sent = {name: int(ping) for name, _where, _flags, _of, ping, *_more in map(str.split, lines)}
    return {name: now - ping // 1000 for name, ping in sent.items() if ping}


def _with_keys(connection: doctor_resp.Connection, slots):
    """Yield those of the slots that have keys."""
    left = sorted(slots)
    while left:
        chunk, left = left[:CHUNK], left[CHUNK:]
        connection.send(b"".join(packed("CLUSTER", "COUNTKEYSINSLOT", slot) for slot in chunk))
        yield from (slot for slot, count in zip(chunk, connection.read_replies(len(chunk))) if count != 0)
