"""Plan the changes that make a Redis Cluster match the inventory. Does no I/O.

The inventory declares the members, the replica count and the failure domains. The servers decide the current roles.
Steps refer to nodes by endpoint. A run may be interrupted after any step, and the next run completes it.
"""

from __future__ import annotations

import collections
from collections.abc import Iterable, Sequence
from dataclasses import replace

from ...host import safety
from ...host.errors import Refused
from ...host.findings import Finding
from . import forget, functions, moves, open_slots, placement, risks
from .slots import COUNT, convert_to_ranges, expand_ranges
from .spec import ClusterSpec, Member, NodeRef
from .state import ClusterState, NodeView
from .steps import AssignSlots, ClusterStep, DetachReplica, FailOver, Meet, MoveSlots, Replicate, SetEpochs
from .topology import Topology, build_topology


class NodesUnreachable(Refused):
    """A change requires all nodes, but some are unreachable."""


def plan_cluster_changes(spec: ClusterSpec, state: ClusterState) -> list[ClusterStep]:
    """Return the ordered steps that make the cluster match the inventory, or [] if it does. Raises Refused."""
    lost = forget.plan_forgetting_lost_shards(spec, build_topology(spec, state, check_joining=False))
    if lost:
        _require_all_nodes_reachable(spec, state, "changed")
        state = forget.predict_state_after_forget(state, [step.node_id for step in lost])
    return [*lost, *functions.add_library_copy_steps(_plan_topology(spec, state), state, spec.hosts)]


def refuse_unconfirmed_risks(
    steps: Sequence[ClusterStep], spec: ClusterSpec, state: ClusterState, confirmed: Iterable[str] = ()
) -> list[safety.Risk]:
    """Refuse planned cluster changes that could lose data unless the operator confirmed them. Return those risks.

    The slot migrations are assessed together, because their memory use adds up on the receiving node.
    """
    migrations = [step for step in steps if isinstance(step, MoveSlots)]
    assessed = [replace(step, planned=migrations) if isinstance(step, MoveSlots) else step for step in steps]
    return safety.refuse_unconfirmed_risks(assessed, spec, state, confirmed)


def _plan_topology(spec: ClusterSpec, state: ClusterState) -> list[ClusterStep]:
    now = build_topology(spec, state)
    if not now.list_primaries():
        _require_all_nodes_reachable(spec, state, "created")
    try:
        forget.refuse_if_lost_primary_awaits_failover(spec, now)
    except Refused:
        _require_all_nodes_reachable(spec, state, "changed")
        known = [each for each in now.apart if len(state.nodes[each].entries) > 1]
        if known:
            # Rejoin forgotten nodes first: the failover may need them as voters or candidates.
            return _plan_cluster_meet(state, now)
        raise
    # Ignore nodes that have left the cluster but are still running.
    state = ClusterState({each: view for each, view in state.nodes.items() if not _has_left_cluster(now, each, view)})
    nodes = _list_managed_nodes(spec, now)
    chosen = _select_primaries(spec, state, now, nodes)
    steps = _plan_slot_assignment(state, now, chosen)
    steps += _plan_cluster_meet(state, now)
    closing = open_slots.plan_open_slot_repairs(spec, state, now, chosen)
    settled = {slot for step in closing if isinstance(step, MoveSlots) for slot in expand_ranges(step.slots)}
    steps += closing
    steps += _plan_promotions(state, now, chosen)
    steps += _plan_replica_assignment(spec, now, nodes, chosen)
    steps += moves.plan_slot_migrations(spec, state, now, chosen, settled)
    steps += _plan_replica_assignment(spec, now, nodes, chosen)
    steps += forget.plan_forgetting_removed_nodes(spec, now)
    steps += _plan_failovers_to_spread_primaries(state, now, nodes, chosen)
    if steps:
        _require_all_nodes_reachable(spec, state, "changed")
    return steps


def _has_left_cluster(now: Topology, endpoint: str, view: NodeView) -> bool:
    return view.reachable and (now.ids.get(endpoint) != view.id or view.id in now.unreachable)


def _require_all_nodes_reachable(spec: ClusterSpec, state: ClusterState, action: str) -> None:
    unreachable = [
        f"{each.host} is unreachable ({view.error})"
        for each in spec.nodes
        if not (view := state.nodes.get(each.endpoint, NodeView(False, "not queried"))).reachable
    ]
    if unreachable:
        raise NodesUnreachable(
            Finding(
                "CLUSTER_NODE_UNREACHABLE",
                f"{spec.name} can only be {action} while all of its nodes are reachable: {'; '.join(unreachable)}",
            )
        )


def _list_managed_nodes(spec: ClusterSpec, now: Topology) -> list[Member]:
    """Return the cluster nodes in the inventory, excluding those that replicate a primary outside the inventory."""
    serving = {*now.owner}
    unmanaged = {name for name, of in now.primary_of.items() if of in now.unknown_nodes and of in serving}
    return [each for each in spec.nodes if each.endpoint in now.ids and now.ids[each.endpoint] not in unmanaged]


def _select_primaries(spec: ClusterSpec, state: ClusterState, now: Topology, nodes: list[Member]) -> list[str]:
    """Return the IDs of the nodes that should serve slots, preferring the current primaries."""
    declared_ids = [now.ids[each.endpoint] for each in nodes]
    counts = collections.Counter(now.owner)
    serving = {name: counts[name] for name in now.list_primaries() if name in now.endpoints}
    keep = sorted((name for name in serving if name in declared_ids), key=lambda name: -serving[name])
    # A leaving primary is replaced by one of its remaining replicas, if it has one.
    keep += [
        successor
        for name in serving
        if name not in declared_ids and (successor := _find_best_replica_to_promote(state, now, name, declared_ids))
    ]
    wanted = max(1, placement.compute_primary_count(len(nodes), spec.replicas))
    empty = [name for name in declared_ids if name not in keep and not now.primary_of.get(name)]
    if not spec.rebalance:
        # Do not drain a primary or detach a replica.
        wanted = max(len(keep), min(wanted, len(keep) + len(empty)))
    # Prefer empty nodes, then surplus replicas, then any replica. A replica that cannot save its data comes last.
    replicas = [name for name in declared_ids if name not in keep and now.primary_of.get(name)]
    spare = [name for name in replicas if len(now.list_replicas(now.primary_of[name])) > spec.replicas]
    candidates = keep[:wanted]
    failing = {view.id for view in state.reachable.values() if view.limits.disk_error}
    sound = [[name for name in group if name not in failing] for group in (spare, replicas)]
    for group in (empty, *sound, replicas):
        if len(candidates) < wanted:
            candidates = [*candidates, *(name for name in group if name not in candidates)]
    members = [each for each in nodes if now.ids[each.endpoint] in candidates]
    present = [now.endpoints[name] for name in keep[:wanted]]
    return [now.ids[each] for each in placement.select_primaries(members, wanted, present)]


def _find_best_replica_to_promote(state: ClusterState, now: Topology, name: str, among: list[str]) -> str | None:
    """Return the ID of the most up-to-date connected replica of the primary `name`, chosen from `among`, or None.

    If all of them have an obstacle, the guard refuses the failover to the result.
    """
    views = {view.id: view for view in state.reachable.values()}
    candidates = [each for each in now.list_replicas(name) if each in among and each in views and views[each].link_up]
    return max(candidates, key=lambda each: (_may_take_over(state, now, each, name), views[each].offset), default=None)


def _may_take_over(state: ClusterState, now: Topology, replica: str, primary: str) -> bool:
    return not risks.find_obstacles_to_promotion(now.refer_to(replica), now.refer_to(primary), state)


def _plan_slot_assignment(state: ClusterState, now: Topology, chosen: list[str]) -> list[ClusterStep]:
    """Return the steps that assign the hash slots which have no owner.

    A slot goes to a node that already has keys in it. The other slots are used to balance the primaries' slot counts.
    """
    missing = [slot for slot, owner in enumerate(now.owner) if owner is None]
    if not missing:
        return []
    steps: list[ClusterStep] = []
    views = {view.id: view for view in state.reachable.values() if not now.primary_of.get(view.id)}
    if len(missing) == COUNT:
        # Distinct initial epochs avoid epoch collisions.
        empty = [now.refer_to(name) for name, view in views.items() if len(view.entries) == 1 and not view.epoch]
        steps += [SetEpochs(empty)] if len(empty) == len(now.ids) else []
    shares = moves.divide_slots_by_weight(dict.fromkeys(chosen, 1))
    targets = [name for name in chosen if name in views] or [name for name in views if name in now.endpoints]
    served = collections.Counter(now.owner)
    key_holders = _find_nodes_with_most_keys(views)
    assigned: dict[str, list[int]] = {name: [] for name in views}
    for slot in set(missing) & set(key_holders):
        assigned[key_holders[slot]].append(slot)
    remaining = [slot for slot in missing if slot not in key_holders]
    for name in targets:
        lacking = max(0, shares.get(name, 0) - served[name] - len(assigned[name]))
        assigned[name] += remaining[:lacking]
        del remaining[:lacking]
    assigned[targets[0]] += remaining
    for name, slots in assigned.items():
        for slot in slots:
            now.owner[slot] = name
    return steps + [
        AssignSlots(now.refer_to(name), convert_to_ranges(slots)) for name, slots in assigned.items() if slots
    ]


def _find_nodes_with_most_keys(views: dict[str, NodeView]) -> dict[int, str]:
    """Return {slot: ID of the node with the most keys in it} for the open and unassigned slots that have keys."""
    found: dict[int, str] = {}
    for name, view in sorted(views.items()):
        for slot, count in (view.open_slot_keys or {}).items():
            if slot not in found or count > views[found[slot]].count_keys_in_open_slot(slot):
                found[slot] = name
    return found


def _plan_cluster_meet(state: ClusterState, now: Topology) -> list[ClusterStep]:
    """Return the CLUSTER MEET step for the nodes that have not joined the cluster yet, or []."""
    if not now.apart:
        return []
    seeds = [endpoint for endpoint in state.reachable if endpoint not in now.apart] or now.apart[:1]
    for endpoint in now.apart:
        now.primary_of.setdefault(now.ids[endpoint], "")
    joining = [NodeRef.find(each, now.hosts) for each in now.apart if each != seeds[0]]
    return [Meet(NodeRef.find(seeds[0], now.hosts), joining)]


def _plan_promotions(state: ClusterState, now: Topology, chosen: list[str]) -> list[ClusterStep]:
    """Return the steps that promote the replicas which were selected (`chosen`) to be primaries.

    The replica of a leaving primary takes over by failover. Any other replica is reset and rejoins as an empty primary.
    """
    steps: list[ClusterStep] = []
    for name in now.list_primaries():
        successor = (
            _find_best_replica_to_promote(state, now, name, chosen)
            if name in now.endpoints and name not in chosen
            else None
        )
        if not successor:
            continue
        steps.append(FailOver(now.refer_to(successor), now.refer_to(name)))
        now.simulate_failover(successor, name)
    for name in chosen:
        if now.primary_of.get(name):
            steps.append(DetachReplica(now.refer_to(name), now.refer_to(now.primary_of[name])))
            now.primary_of[name] = ""
    return steps


def _plan_replica_assignment(
    spec: ClusterSpec, now: Topology, nodes: list[Member], chosen: list[str]
) -> list[ClusterStep]:
    """Return the steps that attach replicas to each primary, if possible from other machines than the primary's."""
    # A primary that is being drained keeps its replicas until it has no slots.
    draining = {name for name in now.list_primaries() if name not in chosen}
    free = [each for each in nodes if not {(name := now.ids[each.endpoint]), now.primary_of.get(name)} & draining]
    primaries = [now.endpoints[name] for name in chosen]
    present = {
        each.endpoint: now.endpoints.get(now.primary_of.get(now.ids[each.endpoint], ""), "")
        for each in free
        if each.endpoint not in primaries
    }
    if _is_replica_placement_valid(spec, free, primaries, present):
        return []
    wanted = placement.assign_replicas(free, primaries, spec.replicas, present)
    changes = {endpoint: of for endpoint, of in wanted.items() if present[endpoint] != of}
    steps: list[ClusterStep] = []
    # Attach unassigned nodes first, so that no primary is temporarily without a replica.
    for endpoint in sorted(changes, key=lambda each: bool(present[each])):
        steps.append(Replicate(NodeRef.find(endpoint, now.hosts), NodeRef.find(changes[endpoint], now.hosts)))
        now.primary_of[now.ids[endpoint]] = now.ids[changes[endpoint]]
    return steps


def _is_replica_placement_valid(
    spec: ClusterSpec, nodes: list[Member], primaries: list[str], present: dict[str, str]
) -> bool:
    """Whether each primary already has enough replicas, and no replica shares a machine or zone with its primary."""
    replica_counts = [sum(of == primary for of in present.values()) for primary in primaries]
    return (
        all(of in primaries for of in present.values())
        and min(replica_counts, default=0) >= min(spec.replicas, len(present) // max(1, len(primaries)))
        and not placement.find_replicas_in_failure_domain_of_primary(nodes, present, "machine")
        and not placement.find_replicas_in_failure_domain_of_primary(nodes, present, "zone")
    )


def _plan_failovers_to_spread_primaries(
    state: ClusterState, now: Topology, nodes: list[Member], chosen: list[str]
) -> list[ClusterStep]:
    """Return the failovers that leave every machine with fewer than half of the cluster's primaries.

    Redis Cluster cannot fail over if half of the primaries fail at once. If there are no suitable
    replicas on other machines, the goal may not be reached.
    """
    machines = {now.ids[each.endpoint]: each.machine for each in nodes}
    linked = {view.id for view in state.reachable.values() if view.link_up}
    primaries = [name for name in chosen if name in machines]
    are_all_linked = machines.keys() <= {*linked, *primaries}
    found: list[ClusterStep] = []
    while crowded := placement.find_crowded_machine([machines[name] for name in primaries]):
        possible = [
            (successor, name)
            for name in primaries
            for successor in now.list_replicas(name)
            if successor in linked and successor in machines and _may_take_over(state, now, successor, name)
        ]
        chain = placement.find_failover_chain(crowded, machines, primaries, possible)
        # A replica that is down or still synchronizing may soon allow a single failover instead.
        if not chain or (len(chain) > 1 and not are_all_linked):
            break
        for successor, name in chain:
            found.append(FailOver(now.refer_to(successor), now.refer_to(name)))
            now.simulate_failover(successor, name)
            primaries[primaries.index(name)] = successor
    return found
