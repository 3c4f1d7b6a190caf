"""What to do so that a Redis Cluster is what the inventory declares: pure, so that each decision is a test case.

Who is primary and who copies whom is the servers' business; the inventory says who is a member, how many copies there
are, and where they must not stand. A step names nodes by their endpoints. The steps are in order, and each may be the
last one: a run that is killed is finished by the next.
"""

from __future__ import annotations

import collections

from ansible_collections.cistern.core.plugins.module_utils.host.errors import Refused
from ansible_collections.cistern.core.plugins.module_utils.redis.cluster import (
    forget,
    functions,
    open_slots,
    placement,
    spread,
)
from ansible_collections.cistern.core.plugins.module_utils.redis.cluster import moves as redis_moves
from ansible_collections.cistern.core.plugins.module_utils.redis.cluster import slots as redis_slots
from ansible_collections.cistern.core.plugins.module_utils.redis.cluster.contract import (
    Have,
    Member,
    NodeView,
    Step,
    Want,
)
from ansible_collections.cistern.core.plugins.module_utils.redis.cluster.shape import Shape, answering, shape


class Silent(Refused):
    """Nodes that do not answer, where all of them are needed."""


def plan(want: Want, have: Have) -> list[Step]:
    """Return the steps, in order. Empty means that all is as it should be. Raises Refused."""
    lost = forget.lost_shard_steps(want, shape(want, have, check_joining=False))
    if lost:
        _refuse_silent(want, have, "changed")
        have = forget.without_nodes(have, [step["id"] for step in lost])
    return lost + functions.add_copy_steps(_plan_topology(want, have), have)


def _plan_topology(want: Want, have: Have) -> list[Step]:
    now = shape(want, have)
    if not now.primaries():
        _refuse_silent(want, have, "made")
    try:
        forget.refuse(want, now)
    except Refused:
        _refuse_silent(want, have, "changed")
        known = [each for each in now.apart if len(have["nodes"][each]["knows"]) > 1]
        if known:
            # without those that were forgotten there may be nobody to vote, or to be voted for
            return _meet(have, now)
        raise
    # one that has left and still runs is not there any more
    have = {"nodes": {each: view for each, view in have["nodes"].items() if not _has_left(now, each, view)}}
    nodes = _ours(want, now)
    chosen = _primaries(want, have, now, nodes)
    steps = _make(have, now, chosen)
    steps += _meet(have, now)
    closing = open_slots.steps(want, have, now, chosen)
    settled = {slot for step in closing if step["do"] == "move" for slot in redis_slots.expanded(step["slots"])}
    steps += closing
    steps += _hand_over(have, now, chosen)
    steps += _replicate(want, now, nodes, chosen)
    steps += redis_moves.steps(want, have, now, chosen, settled)
    steps += _replicate(want, now, nodes, chosen)
    steps += forget.steps(want, now)
    steps += spread.steps(have, now, nodes, chosen)
    if steps:
        _refuse_silent(want, have, "changed")
    return steps


def _has_left(now: Shape, endpoint: str, view: NodeView) -> bool:
    return view["answers"] and (now.ids.get(endpoint) != view["id"] or view["id"] in now.silent)


def _refuse_silent(want: Want, have: Have, what):
    silent = [
        f"{each['host']} does not answer ({view['why']})"
        for each in want["nodes"]
        if not (view := have["nodes"].get(each["endpoint"], {"answers": False, "why": "it was not asked"}))["answers"]
    ]
    if silent:
        raise Silent(
            f"[CLUSTER_NODE_UNREACHABLE] {want['name']} is {what} only when all of its nodes answer: "
            f"{'; '.join(silent)}"
        )


def _ours(want: Want, now: Shape) -> list[Member]:
    """Return the declared nodes, without the replicas of a primary that nobody declared: its copies are left alone."""
    serving = {*now.owner}
    theirs = {name for name, of in now.of.items() if of in now.strangers and of in serving}
    return [each for each in want["nodes"] if each["endpoint"] in now.ids and now.ids[each["endpoint"]] not in theirs]


def _primaries(want: Want, have: Have, now: Shape, nodes: list[Member]) -> list[str]:
    """Return the ids of those that are to serve slots: who does already, as far as there are to be so many."""
    here = [now.ids[each["endpoint"]] for each in nodes]
    counts = collections.Counter(now.owner)
    serving = {name: counts[name] for name in now.primaries() if name in now.endpoints}
    keep = sorted((name for name in serving if name in here), key=lambda name: -serving[name])
    # one that leaves hands its slots to a replica of it, where there is one that stays
    keep += [heir for name in serving if name not in here and (heir := _heir(have, now, name, here))]
    wanted = max(1, placement.count(len(nodes), want["replicas"]))
    blank = [name for name in here if name not in keep and not now.of.get(name)]
    if not want["rebalance"]:
        # neither does one give its slots up, nor a replica its copy
        wanted = max(len(keep), min(wanted, len(keep) + len(blank)))
    # a replica would have to give up its copy: only where there is no blank node, and first where there are more copies
    copies = [name for name in here if name not in keep and now.of.get(name)]
    spare = [name for name in copies if len(now.replicas(now.of[name])) > want["replicas"]]
    enough = keep[:wanted]
    for more in (blank, spare, copies):
        if len(enough) < wanted:
            enough = [*enough, *(name for name in more if name not in enough)]
    members = [each for each in nodes if now.ids[each["endpoint"]] in enough]
    present = [now.endpoints[name] for name in keep[:wanted]]
    return [now.ids[each] for each in placement.primaries(members, wanted, present)]


def _heir(have: Have, now: Shape, name: str, among: list[str]) -> str | None:
    """Return the replica of a primary that is to take over from it: of those in line the one that has most."""
    views = {view["id"]: view for view in answering(have).values()}
    heirs = [each for each in now.replicas(name) if each in among and each in views and views[each]["linked"]]
    return max(heirs, key=lambda each: views[each].get("offset", 0), default=None)


def _make(have: Have, now: Shape, chosen: list[str]) -> list[Step]:
    """Return the steps that give slots which nobody serves to who has keys of them, else to all in equal parts."""
    missing = [slot for slot, owner in enumerate(now.owner) if owner is None]
    if not missing:
        return []
    steps: list[Step] = []
    views = {view["id"]: view for view in answering(have).values() if not now.of.get(view["id"])}
    if len(missing) == redis_slots.COUNT:
        # epochs that differ from the start on need no election among equals
        blank = [now.endpoints[name] for name, view in views.items() if len(view["knows"]) == 1 and not view["epoch"]]
        steps += [{"do": "number", "nodes": blank}] if len(blank) == len(now.ids) else []
    shares = redis_moves.shares(dict.fromkeys(chosen, 1))
    takers = [name for name in chosen if name in views] or [name for name in views if name in now.endpoints]
    served = collections.Counter(now.owner)
    held: dict[int, str] = {}
    for name, view in sorted(views.items()):
        for slot, count in view.get("held", {}).items():
            if slot not in held or count > views[held[slot]]["held"][slot]:
                held[slot] = name
    given: dict[str, list[int]] = {name: [] for name in views}
    for slot in set(missing) & set(held):
        given[held[slot]].append(slot)
    left = [slot for slot in missing if slot not in held]
    for name in takers:
        lacking = max(0, shares.get(name, 0) - served[name] - len(given[name]))
        given[name] += left[:lacking]
        del left[:lacking]
    given[takers[0]] += left
    for name, slots in given.items():
        for slot in slots:
            now.owner[slot] = name
    return steps + [
        {"do": "assign", "at": now.endpoints[name], "slots": redis_slots.ranges(slots)}
        for name, slots in given.items()
        if slots
    ]


def _meet(have: Have, now: Shape) -> list[Step]:
    """Return the step that makes those known that the others do not know."""
    if not now.apart:
        return []
    seeds = [endpoint for endpoint in answering(have) if endpoint not in now.apart] or now.apart[:1]
    for endpoint in now.apart:
        now.of.setdefault(now.ids[endpoint], "")
    return [{"do": "meet", "at": seeds[0], "nodes": [each for each in now.apart if each != seeds[0]]}]


def _hand_over(have: Have, now: Shape, chosen: list[str]) -> list[Step]:
    """Return the steps after which who is to serve slots is a primary.

    One that leaves hands its slots to a replica, all at once. Another replica gives up its copy, and joins anew.
    """
    steps: list[Step] = []
    for name in now.primaries():
        heir = _heir(have, now, name, chosen) if name in now.endpoints and name not in chosen else None
        if not heir:
            continue
        steps.append({"do": "fail over", "at": now.endpoints[heir], "of": now.endpoints[name]})
        now.take_part(heir, name)
    for name in chosen:
        if now.of.get(name):
            steps.append({"do": "detach", "at": now.endpoints[name], "of": now.endpoints.get(now.of[name], "")})
            now.of[name] = ""
    return steps


def _replicate(want: Want, now: Shape, nodes: list[Member], chosen: list[str]) -> list[Step]:
    """Return the steps by which each primary has its replicas, none of them on its own machine."""
    # one that has still to give its slots away keeps its copies until then
    busy = {name for name in now.primaries() if name not in chosen}
    free = [each for each in nodes if not {(name := now.ids[each["endpoint"]]), now.of.get(name)} & busy]
    primaries = [now.endpoints[name] for name in chosen]
    present = {
        each["endpoint"]: now.endpoints.get(now.of.get(now.ids[each["endpoint"]], ""), "")
        for each in free
        if each["endpoint"] not in primaries
    }
    if _is_fine(want, free, primaries, present):
        return []
    wanted = placement.replicas(free, primaries, want["replicas"], present)
    changes = {endpoint: of for endpoint, of in wanted.items() if present[endpoint] != of}
    steps: list[Step] = []
    # who has no part yet goes first, so that no primary is without a copy while another one changes its own
    for endpoint in sorted(changes, key=lambda each: bool(present[each])):
        steps.append({"do": "replicate", "at": endpoint, "of": changes[endpoint]})
        now.of[now.ids[endpoint]] = now.ids[changes[endpoint]]
    return steps


def _is_fine(want: Want, nodes, primaries: list[str], present: dict[str, str]) -> bool:
    """Whether replicas are as the servers have arranged them, and nothing is wrong with that."""
    of_each = [sum(of == primary for of in present.values()) for primary in primaries]
    return (
        all(of in primaries for of in present.values())
        and min(of_each, default=0) >= min(want["replicas"], len(present) // max(1, len(primaries)))
        and not placement.beside(nodes, present, "machine")
        and not placement.beside(nodes, present, "zone")
    )
