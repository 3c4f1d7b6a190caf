"""Inspect a Redis Cluster node: its view of the cluster, and its keys in slots that it does not own."""

from ..redis.cluster import nodes, slots
from ..redis.connection import pack_command
from . import redis_queries

# Slots per pipeline. The server answers this many within a millisecond.
CHUNK = 1024


def collect_cluster_node_state(connection: redis_queries.Connection):
    """Return the state of the Redis Cluster as one node reports it, or {} if cluster mode is off.

    In the result, `unanswered` is {node ID: seconds that a cluster bus ping has gone unanswered}. `stray` lists the
    slot ranges in which this node has keys although it does not own them.
    """
    text = connection.call_or_none("CLUSTER", "NODES")
    if not text:
        return {}
    lines = text.splitlines()
    knows, own, marks = nodes.parse_cluster_nodes(lines)
    state = redis_queries.parse_info(connection.call("CLUSTER", "INFO"))
    view = {
        "id": own,
        "ok": state["cluster_state"] == "ok",
        "epoch": int(state["cluster_current_epoch"]),
        "knows": knows,
        "unanswered": _parse_unanswered_ping_ages(lines, int(connection.call("TIME")[0])),
        "open": marks,
        "keys": connection.call("DBSIZE"),
        "stray": [],
    }
    if not knows[own]["of"]:
        # Migrating and importing slots have their own finding.
        known = {*slots.expand_ranges(knows[own]["slots"]), *(mark["slot"] for mark in marks)}
        view["stray"] = slots.convert_to_ranges(_find_slots_with_keys(connection, set(range(slots.COUNT)) - known))
    return view


def _parse_unanswered_ping_ages(lines, now):
    """Return {node ID: seconds} for pending pings. The fifth column of CLUSTER NODES is the send time in ms, or 0."""
    sent = {name: int(ping) for name, _where, _flags, _of, ping, *_more in map(str.split, lines)}
    return {name: now - ping // 1000 for name, ping in sent.items() if ping}


def _find_slots_with_keys(connection: redis_queries.Connection, slots):
    """Yield the slots that contain keys."""
    left = sorted(slots)
    while left:
        chunk, left = left[:CHUNK], left[CHUNK:]
        connection.send(b"".join(pack_command("CLUSTER", "COUNTKEYSINSLOT", slot) for slot in chunk))
        yield from (slot for slot, count in zip(chunk, connection.read_replies(len(chunk))) if count != 0)
