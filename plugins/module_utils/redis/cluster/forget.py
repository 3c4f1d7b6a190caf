"""Members that are gone for good: who is forgotten, and what has to be first. Pure.

One that is declared comes back, and one that nobody declared may: an operator is told of it, and it is left alone.
"""

from __future__ import annotations

from ansible_collections.cistern.core.plugins.module_utils.host.errors import Refused
from ansible_collections.cistern.core.plugins.module_utils.redis.cluster import slots as redis_slots
from ansible_collections.cistern.core.plugins.module_utils.redis.cluster.contract import Have, Step, Want
from ansible_collections.cistern.core.plugins.module_utils.redis.cluster.shape import Shape, is_addressless


def _find_heirs(want: Want, now: Shape) -> dict[str, list[str]]:
    """Return {ID: IDs of its usable replicas} for primaries that are gone and still own slots."""
    declared = {now.ids.get(each["endpoint"]) for each in want["nodes"]}
    return {
        name: [each for each, of in now.of.items() if of == name and (each in declared or each not in now.silent)]
        for name in now.primaries()
        if name not in declared and name in now.silent
    }


def lost_shard_steps(want: Want, now: Shape) -> list[Step]:
    """Return the steps that forget primaries which are gone and have no replica. They require confirmation."""
    return [
        {**_step(name, now.endpoints.get(name) or now.strangers[name]), "slots": redis_slots.ranges(now.served(name))}
        for name, heirs in _find_heirs(want, now).items()
        if not heirs
    ]


def without_nodes(have: Have, ids: list[str]) -> Have:
    """Return the views as they will be after CLUSTER FORGET of these nodes."""
    views = {endpoint: view.copy() for endpoint, view in have["nodes"].items()}
    for view in views.values():
        if view["answers"]:
            view["knows"] = {
                name: each for name, each in view["knows"].items() if name not in ids or name == view["id"]
            }
    return {"nodes": views}


def refuse(want: Want, now: Shape) -> None:
    """Raise Refused while the replica of a departing primary has not taken over."""
    hosts = {each["endpoint"]: each["host"] for each in [*want["nodes"], *want["leaving"]]}
    departing = _departing(want, now)
    for name, heirs in _find_heirs(want, now).items():
        if heirs and name in departing:
            host = hosts[departing[name]] if name in now.endpoints else f"a node that was at {_shown(departing[name])}"
            slots = redis_slots.shown(redis_slots.ranges(now.served(name)))
            heir = now.endpoints.get(heirs[0]) or now.strangers[heirs[0]]
            raise Refused(
                f"[CLUSTER_FAILOVER_PENDING] {host} is gone and still owns {slots} of {want['name']}. Its replica "
                f"{hosts.get(heir, _shown(heir))} takes over after cluster-node-timeout; rerun then. If it does not, "
                "promote it with playbooks/redis_failover.yml"
            )


def _step(name: str, endpoint: str) -> Step:
    return {"do": "forget", "id": name, "at": "a node without an address" if is_addressless(endpoint) else endpoint}


def steps(want: Want, now: Shape) -> list[Step]:
    """Return the steps that let all forget who is gone for good."""
    followed = {now.of[name] for name in now.ids.values() if name not in now.silent and now.of.get(name)}
    return [
        _step(name, endpoint)
        for name, endpoint in _departing(want, now).items()
        # nobody forgets its own primary; the one that still has it is to leave, and goes first
        if name not in followed
    ]


def _departing(want: Want, now: Shape) -> dict[str, str]:
    """Return {id: endpoint}: what leaves and has stopped, and what a machine was before."""
    leaving = {now.ids[each["endpoint"]]: each["endpoint"] for each in want["leaving"] if each["endpoint"] in now.ids}
    return {
        **{name: endpoint for name, endpoint in leaving.items() if name in now.of and name in now.silent},
        **{
            name: endpoint
            for name, endpoint in now.strangers.items()
            if name in now.silent and (endpoint in now.ids or is_addressless(endpoint))
        },
    }


def _shown(endpoint: str) -> str:
    return "an address that is another's now" if is_addressless(endpoint) else endpoint.replace(" ", " port ")
