"""Plan the changes that make a Redis Cluster match the inventory. Does no I/O.

The inventory declares the members, the replica count and the failure domains. The servers decide the current roles.
Steps refer to nodes by endpoint. A run may be interrupted after any step, and the next run completes it.
"""

from __future__ import annotations

import collections

from ...host.errors import Refused
from ...host.findings import Finding
from . import forget, functions, moves, open_slots, placement, spread
from . import slots as redis_slots
from .cluster_state import Topology, build_topology, select_reachable_nodes
from .contract import Have, Member, NodeView, Step, Want


class NodesUnreachable(Refused):
    """A change requires all nodes, but some are unreachable."""


def plan_cluster_changes(want: Want, have: Have) -> list[Step]:
    """Return the ordered steps that make the cluster match the inventory, or [] if it does. Raises Refused."""
    lost = forget.plan_forgetting_lost_shards(want, build_topology(want, have, check_joining=False))
    if lost:
        _require_all_nodes_reachable(want, have, "changed")
        have = forget.predict_state_after_forget(have, [step["id"] for step in lost])
    return lost + functions.add_library_copy_steps(_plan_topology(want, have), have)


def _plan_topology(want: Want, have: Have) -> list[Step]:
    now = build_topology(want, have)
    if not now.list_primaries():
        _require_all_nodes_reachable(want, have, "created")
    try:
        forget.refuse_if_lost_primary_awaits_failover(want, now)
    except Refused:
        _require_all_nodes_reachable(want, have, "changed")
        known = [each for each in now.apart if len(have["nodes"][each]["knows"]) > 1]
        if known:
            # Rejoin forgotten nodes first: the failover may need them as voters or candidates.
            return _plan_cluster_meet(have, now)
        raise
    # Ignore nodes that have left the cluster but are still running.
    have = {"nodes": {each: view for each, view in have["nodes"].items() if not _has_left_cluster(now, each, view)}}
    nodes = _list_managed_nodes(want, now)
    chosen = _select_primaries(want, have, now, nodes)
    steps = _plan_slot_assignment(have, now, chosen)
    steps += _plan_cluster_meet(have, now)
    closing = open_slots.plan_open_slot_repairs(want, have, now, chosen)
    settled = {slot for step in closing if step["do"] == "move" for slot in redis_slots.expand_ranges(step["slots"])}
    steps += closing
    steps += _plan_promotions(have, now, chosen)
    steps += _plan_replica_assignment(want, now, nodes, chosen)
    steps += moves.plan_slot_migrations(want, have, now, chosen, settled)
    steps += _plan_replica_assignment(want, now, nodes, chosen)
    steps += forget.plan_forgetting_removed_nodes(want, now)
    steps += spread.plan_failovers_to_spread_primaries(have, now, nodes, chosen)
    if steps:
        _require_all_nodes_reachable(want, have, "changed")
    return steps


def _has_left_cluster(now: Topology, endpoint: str, view: NodeView) -> bool:
    return view["answers"] and (now.ids.get(endpoint) != view["id"] or view["id"] in now.unreachable)


def _require_all_nodes_reachable(want: Want, have: Have, action):
    unreachable = [
        f"{each['host']} is unreachable ({view['why']})"
        for each in want["nodes"]
        if not (view := have["nodes"].get(each["endpoint"], {"answers": False, "why": "not queried"}))["answers"]
    ]
    if unreachable:
        raise NodesUnreachable(
            Finding(
                "CLUSTER_NODE_UNREACHABLE",
                f"{want['name']} can only be {action} while all of its nodes are reachable: {'; '.join(unreachable)}",
            )
        )


def _list_managed_nodes(want: Want, now: Topology) -> list[Member]:
    """Return the cluster nodes in the inventory, excluding those that replicate a primary outside the inventory."""
    serving = {*now.owner}
    unmanaged = {name for name, of in now.of.items() if of in now.unknown_nodes and of in serving}
    return [
        each for each in want["nodes"] if each["endpoint"] in now.ids and now.ids[each["endpoint"]] not in unmanaged
    ]


def _select_primaries(want: Want, have: Have, now: Topology, nodes: list[Member]) -> list[str]:
    """Return the IDs of the nodes that should serve slots, preferring the current primaries."""
    declared_ids = [now.ids[each["endpoint"]] for each in nodes]
    counts = collections.Counter(now.owner)
    serving = {name: counts[name] for name in now.list_primaries() if name in now.endpoints}
    keep = sorted((name for name in serving if name in declared_ids), key=lambda name: -serving[name])
    # A leaving primary is replaced by one of its remaining replicas, if it has one.
    keep += [
        successor
        for name in serving
        if name not in declared_ids and (successor := _find_best_replica_to_promote(have, now, name, declared_ids))
    ]
    wanted = max(1, placement.compute_primary_count(len(nodes), want["replicas"]))
    empty = [name for name in declared_ids if name not in keep and not now.of.get(name)]
    if not want["rebalance"]:
        # Do not drain a primary or detach a replica.
        wanted = max(len(keep), min(wanted, len(keep) + len(empty)))
    # Prefer empty nodes, then surplus replicas, then any replica.
    replicas = [name for name in declared_ids if name not in keep and now.of.get(name)]
    spare = [name for name in replicas if len(now.list_replicas(now.of[name])) > want["replicas"]]
    candidates = keep[:wanted]
    for group in (empty, spare, replicas):
        if len(candidates) < wanted:
            candidates = [*candidates, *(name for name in group if name not in candidates)]
    members = [each for each in nodes if now.ids[each["endpoint"]] in candidates]
    present = [now.endpoints[name] for name in keep[:wanted]]
    return [now.ids[each] for each in placement.select_primaries(members, wanted, present)]


def _find_best_replica_to_promote(have: Have, now: Topology, name: str, among: list[str]) -> str | None:
    """Return the ID of the most up-to-date connected replica of the primary `name`, chosen from `among`, or None."""
    views = {view["id"]: view for view in select_reachable_nodes(have).values()}
    candidates = [each for each in now.list_replicas(name) if each in among and each in views and views[each]["linked"]]
    return max(candidates, key=lambda each: views[each].get("offset", 0), default=None)


def _plan_slot_assignment(have: Have, now: Topology, chosen: list[str]) -> list[Step]:
    """Return the steps that assign the hash slots which have no owner.

    A slot goes to a node that already has keys in it. The other slots are used to balance the primaries' slot counts.
    """
    missing = [slot for slot, owner in enumerate(now.owner) if owner is None]
    if not missing:
        return []
    steps: list[Step] = []
    views = {view["id"]: view for view in select_reachable_nodes(have).values() if not now.of.get(view["id"])}
    if len(missing) == redis_slots.COUNT:
        # Distinct initial epochs avoid epoch collisions.
        empty = [now.endpoints[name] for name, view in views.items() if len(view["knows"]) == 1 and not view["epoch"]]
        steps += [{"do": "number", "nodes": empty}] if len(empty) == len(now.ids) else []
    shares = moves.divide_slots_by_weight(dict.fromkeys(chosen, 1))
    targets = [name for name in chosen if name in views] or [name for name in views if name in now.endpoints]
    served = collections.Counter(now.owner)
    key_holders: dict[int, str] = {}
    for name, view in sorted(views.items()):
        for slot, count in view.get("held", {}).items():
            if slot not in key_holders or count > views[key_holders[slot]]["held"][slot]:
                key_holders[slot] = name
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
        {"do": "assign", "at": now.endpoints[name], "slots": redis_slots.convert_to_ranges(slots)}
        for name, slots in assigned.items()
        if slots
    ]


def _plan_cluster_meet(have: Have, now: Topology) -> list[Step]:
    """Return the CLUSTER MEET step for the nodes that have not joined the cluster yet, or []."""
    if not now.apart:
        return []
    seeds = [endpoint for endpoint in select_reachable_nodes(have) if endpoint not in now.apart] or now.apart[:1]
    for endpoint in now.apart:
        now.of.setdefault(now.ids[endpoint], "")
    return [{"do": "meet", "at": seeds[0], "nodes": [each for each in now.apart if each != seeds[0]]}]


def _plan_promotions(have: Have, now: Topology, chosen: list[str]) -> list[Step]:
    """Return the steps that promote the replicas which were selected (`chosen`) to be primaries.

    The replica of a leaving primary takes over by failover. Any other replica is reset and rejoins as an empty primary.
    """
    steps: list[Step] = []
    for name in now.list_primaries():
        successor = (
            _find_best_replica_to_promote(have, now, name, chosen)
            if name in now.endpoints and name not in chosen
            else None
        )
        if not successor:
            continue
        steps.append({"do": "fail over", "at": now.endpoints[successor], "of": now.endpoints[name]})
        now.simulate_failover(successor, name)
    for name in chosen:
        if now.of.get(name):
            steps.append({"do": "detach", "at": now.endpoints[name], "of": now.endpoints.get(now.of[name], "")})
            now.of[name] = ""
    return steps


def _plan_replica_assignment(want: Want, now: Topology, nodes: list[Member], chosen: list[str]) -> list[Step]:
    """Return the steps that attach replicas to each primary, if possible from other machines than the primary's."""
    # A primary that is being drained keeps its replicas until it has no slots.
    draining = {name for name in now.list_primaries() if name not in chosen}
    free = [each for each in nodes if not {(name := now.ids[each["endpoint"]]), now.of.get(name)} & draining]
    primaries = [now.endpoints[name] for name in chosen]
    present = {
        each["endpoint"]: now.endpoints.get(now.of.get(now.ids[each["endpoint"]], ""), "")
        for each in free
        if each["endpoint"] not in primaries
    }
    if _is_replica_placement_valid(want, free, primaries, present):
        return []
    wanted = placement.assign_replicas(free, primaries, want["replicas"], present)
    changes = {endpoint: of for endpoint, of in wanted.items() if present[endpoint] != of}
    steps: list[Step] = []
    # Attach unassigned nodes first, so that no primary is temporarily without a replica.
    for endpoint in sorted(changes, key=lambda each: bool(present[each])):
        steps.append({"do": "replicate", "at": endpoint, "of": changes[endpoint]})
        now.of[now.ids[endpoint]] = now.ids[changes[endpoint]]
    return steps


def _is_replica_placement_valid(want: Want, nodes, primaries: list[str], present: dict[str, str]) -> bool:
    """Whether each primary already has enough replicas, and no replica shares a machine or zone with its primary."""
    replica_counts = [sum(of == primary for of in present.values()) for primary in primaries]
    return (
        all(of in primaries for of in present.values())
        and min(replica_counts, default=0) >= min(want["replicas"], len(present) // max(1, len(primaries)))
        and not placement.find_replicas_in_failure_domain_of_primary(nodes, present, "machine")
        and not placement.find_replicas_in_failure_domain_of_primary(nodes, present, "zone")
    )
