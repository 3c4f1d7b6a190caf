"""Plan a rebalance of a Citus cluster. Does no I/O."""

from __future__ import annotations

from collections.abc import Iterator, Mapping

from ...host.errors import Refused
from ...host.findings import Finding
from ...host.formatting import format_pg_size
from ..health import describe_unreachable_node
from ..membership import are_all_nodes_up_with_their_shards
from ..shard_moves import WaitForMoves, find_blockers
from ..state import ClusterState
from .spec import RebalanceSpec
from .steps import MoveShard, RebalanceStep, StartRebalance, StopRebalance


def plan_shard_rebalance(spec: RebalanceSpec, state: ClusterState) -> list[RebalanceStep]:
    """Return the ordered steps that start, wait for or cancel a shard rebalance. Raises Refused.

    If a job is running, the only step is to wait for it; the module then plans again.
    """
    if state.local.group != 0:
        problem = f"this server is a worker (group {state.local.group}); run the rebalance on the coordinator"
        raise Refused(Finding("CITUS_NOT_COORDINATOR", problem))
    if spec.stop:
        return [StopRebalance(state.job.id)] if state.job else []
    if state.job:
        return [WaitForMoves()]
    hosts = spec.hosts
    if down := {endpoint: probe for endpoint, probe in state.probes.items() if not probe.reachable}:
        raise Refused(*(describe_unreachable_node(hosts.get(each, each), probe) for each, probe in down.items()))
    # Citus cannot list the moves of a damaged cluster. That must reach the guard instead of passing as balanced.
    if not state.moves and are_all_nodes_up_with_their_shards(state):
        return []
    if problems := list(find_blockers(state, spec.shard_transfer_mode, hosts)):
        raise Refused(*problems)
    moves = [
        MoveShard(move, hosts.get(move.source, move.source), hosts.get(move.target, move.target))
        for move in state.moves
    ]
    return [StartRebalance(spec.strategy), *moves, WaitForMoves()]


def describe_shard_distribution(state: ClusterState, hosts: Mapping[str, str]) -> Iterator[str]:
    """Yield a note with the shard count and size of each node that holds or may hold shards."""
    for endpoint, shards in state.shards.items():
        if shards.count or state.nodes[endpoint].should_have_shards:
            size = "" if shards.bytes is None else f", {format_pg_size(shards.bytes)}"
            yield f"{hosts.get(endpoint, endpoint)} holds {shards.count} shards{size}"
