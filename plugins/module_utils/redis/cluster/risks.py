"""Assess what promoting a replica or migrating slots would do to the data of a Redis Cluster. Does no I/O."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import replace
from typing import NamedTuple

from ...host.formatting import format_size
from ...host.safety import Risk
from .. import successor
from .spec import ClusterSpec, NodeRef
from .state import ClusterState, NodeView

# Slot counts of balanced shards differ slightly, so their memory limits per slot do too.
CAPACITY_TOLERANCE = 0.05
RAISE_MAXMEMORY = "Raise maxmemory with cistern.core.redis"
EMPTY_DATABASES = (
    "On each primary, move the keys to database 0 with MOVE, or delete them with FLUSHDB; see docs/redis/valkey.md."
)


class Transfer(NamedTuple):
    """The slots that a node receives from the shard whose primary has the view `source`."""

    source: NodeView
    slots: list[int]

    def estimate_bytes(self) -> float:
        """Estimate the size from the key count or, if that is unknown, the slot count."""
        source = self.source
        if source.slot_keys is not None:
            share = sum(source.slot_keys.get(slot, 0) for slot in self.slots) / max(1, source.keys)
        else:
            share = len(self.slots) / max(1, len(source.list_own_slots())) if source.keys else 0
        return source.memory * min(1, share)


def find_obstacles_to_promotion(replica: NodeRef, primary: NodeRef, state: ClusterState) -> list[Risk]:
    """Apply successor.find_obstacles() to a reachable node. `primary` may be down, or not yet be its primary."""
    own, old = state.nodes[replica.endpoint], state.reachable.get(primary.endpoint)
    # A reinstalled node has the endpoint of the lost primary, but another ID.
    if old and not old.myself.slots and own.myself.primary_id not in {each.id for each in state.reachable.values()}:
        old = None
    primary_id = old.id if old else own.myself.primary_id

    def describe(host: str, view: NodeView) -> successor.Server:
        # The view has the maxmemory that a run is about to apply.
        limits = replace(view.limits, memory=view.memory + view.overhead, maxmemory=view.maxmemory)
        return successor.Server(host, view, limits, view.link_up and view.myself.primary_id == primary_id)

    others = [
        describe(endpoint, view)
        for endpoint, view in state.reachable.items()
        if endpoint != replica.endpoint and view.myself.primary_id == primary_id
    ]
    return successor.find_obstacles(describe(replica.host, own), describe(primary.host, old) if old else None, others)


def find_risk_of_exceeding_maxmemory(
    source: NodeView, target: NodeRef, incoming: Sequence[Transfer], spec: ClusterSpec, state: ClusterState
) -> Iterator[Risk]:
    """Assess a migration from `source`. `incoming` are all planned transfers to `target`, including that one."""
    view, shard = state.nodes[target.endpoint], state.get_view_of_primary(target.endpoint)
    added, received = sum(each.estimate_bytes() for each in incoming), sum(len(each.slots) for each in incoming)
    # A replica keeps its keys only if it takes over from a primary that leaves. Otherwise it is reset first.
    keeps_keys = shard is view or any(state.nodes.get(each.endpoint) is shard for each in spec.leaving)
    memory, slots = (view.memory, len(shard.list_own_slots())) if keeps_keys else (0, 0)
    needed = memory + view.overhead + added + min(added, view.backlog_room)
    if not added or not 0 < view.maxmemory < needed:
        return
    # A cache that already evicts keys loses nothing if the slots have as much memory after the move as before.
    before = source.maxmemory / max(1, len(source.list_own_slots()))
    if source.evicted and 0 < before * (1 - CAPACITY_TOLERANCE) <= view.maxmemory / (slots + received):
        return
    yield Risk(
        "CLUSTER_INSUFFICIENT_MEMORY",
        f"{target} would need about {format_size(needed)} after receiving {received} slots, but its maxmemory is "
        f"{format_size(view.maxmemory)}. It would evict keys or reject writes.",
        f"{RAISE_MAXMEMORY}, or use more shards. Only a backup can restore evicted keys.",
        target.host,
    )


def find_risk_of_other_databases(host: str, view: NodeView) -> Iterator[Risk]:
    """Yield a risk if a node has, or may receive, keys outside database 0. Valkey 9 allows them.

    CLUSTER COUNTKEYSINSLOT and GETKEYSINSLOT cover one database, but a node that loses a slot deletes its keys in all.
    """
    loss = "Cistern moves and restores only database 0 of a Cluster, so keys in the others would be lost."
    if highest := max(view.databases, default=0):
        yield Risk("CLUSTER_MULTIPLE_DATABASES", f"{host} has keys in database {highest}. {loss}", EMPTY_DATABASES)
    elif view.database_count > 1:
        yield Risk(
            "CLUSTER_MULTIPLE_DATABASES",
            f"{host} runs with cluster-databases {view.database_count}. {loss}",
            "Remove that setting, and let cistern.core.redis restart the nodes first.",
        )


def find_risks_to_clients_of_moved_slots(
    source: NodeRef, target: NodeRef, cluster: str, state: ClusterState
) -> Iterator[Risk]:
    """Yield the function libraries and ACL users that clients would miss on the new owner of their slots."""
    view, target_users = state.get_view_of_primary(source.endpoint), state.nodes[target.endpoint].users
    if view.libraries is None:
        yield Risk(
            "CLUSTER_FUNCTIONS_UNREADABLE",
            f"FUNCTION LIST fails on {source}, so its function libraries cannot be copied to {target}.",
            "Wait until the server has loaded its data, and do not rename or deny the FUNCTION command.",
            cluster,
        )
    if target_users is not None and (missing := sorted({*(view.users or ())} - {*target_users})):
        yield Risk(
            "CLUSTER_USERS_MISSING",
            f"{target} lacks the ACL users {', '.join(missing)}. Clients that log in as these users would lose access "
            "to the slots that move to this node.",
            f"Declare them in redis_users, or create them on {target} and its replicas.",
            cluster,
        )
