"""Inspect a Redis Cluster node: its view of the cluster, and its keys in slots that it does not own."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from dataclasses import dataclass, field

from ..redis.cluster import nodes, slots
from ..redis.cluster.state import NodeView
from ..redis.connection import pack_command
from ..redis.info import Info
from .redis_queries import Connection

# Slots per pipeline. The server answers this many within a millisecond.
CHUNK = 1024


@dataclass(frozen=True)
class ClusterView(NodeView):
    # {node ID: seconds for which a ping on the cluster bus has gone unanswered}
    unanswered: dict[str, int] = field(default_factory=dict)
    # The slot ranges in which this node has keys although it does not own them.
    stray: list[str] = field(default_factory=list)


def collect_cluster_view(client: Connection) -> ClusterView | None:
    """Return the state of the Redis Cluster as one node reports it, or None if cluster mode is off."""
    text = client.call_or_none("CLUSTER", "NODES")
    if not text:
        return None
    lines = text.splitlines()
    table, info = nodes.parse_cluster_nodes(lines), Info.parse(client.call("CLUSTER", "INFO"))
    myself = table.entries[table.own_id]
    # Migrating and importing slots have their own finding.
    known = {*slots.expand_ranges(myself.slots), *(mark.slot for mark in table.open_slots)}
    foreign = set() if myself.primary_id else set(range(slots.COUNT)) - known
    return ClusterView(
        reachable=True,
        id=table.own_id,
        ok=info.get_text("cluster_state") == "ok",
        epoch=info.get_int("cluster_current_epoch"),
        entries=table.entries,
        open_slots=table.open_slots,
        keys=client.call("DBSIZE"),
        unanswered=_parse_unanswered_ping_ages(lines, int(client.call("TIME")[0])),
        stray=slots.convert_to_ranges(_find_slots_with_keys(client, foreign)),
    )


def _parse_unanswered_ping_ages(lines: Iterable[str], now: int) -> dict[str, int]:
    """Return {node ID: seconds} for pending pings. The fifth column of CLUSTER NODES is the send time in ms, or 0."""
    sent = {name: int(ping) for name, _where, _flags, _of, ping, *_more in map(str.split, lines)}
    return {name: now - ping // 1000 for name, ping in sent.items() if ping}


def _find_slots_with_keys(client: Connection, candidates: Iterable[int]) -> Iterator[int]:
    left = sorted(candidates)
    while left:
        chunk, left = left[:CHUNK], left[CHUNK:]
        client.send(b"".join(pack_command("CLUSTER", "COUNTKEYSINSLOT", slot) for slot in chunk))
        yield from (slot for slot, count in zip(chunk, client.read_replies(len(chunk))) if count != 0)
