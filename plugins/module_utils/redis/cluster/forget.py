"""Members that are gone for good: who is forgotten, and what has to be first. Pure.

One that is declared comes back, and one that nobody declared may: an operator is told of it, and it is left alone.
"""

from __future__ import annotations

from ansible_collections.cistern.core.plugins.module_utils.host.errors import LosesData, Refused
from ansible_collections.cistern.core.plugins.module_utils.redis.cluster import slots as redis_slots
from ansible_collections.cistern.core.plugins.module_utils.redis.cluster.contract import Step, Want
from ansible_collections.cistern.core.plugins.module_utils.redis.cluster.shape import Shape, is_addressless


def refuse(want: Want, now: Shape) -> None:
    """Raise Refused where one that is gone serves slots."""
    hosts = {each["endpoint"]: each["host"] for each in [*want["nodes"], *want["leaving"]]}
    declared = {now.ids.get(each["endpoint"]) for each in want["nodes"]}
    departing = _departing(want, now)
    for name in now.primaries():
        if name in declared or name not in now.silent:
            continue
        endpoint = now.endpoints.get(name) or now.strangers[name]
        host = hosts[endpoint] if name in now.endpoints else f"a node that was at {_shown(endpoint)}"
        slots = redis_slots.shown(redis_slots.ranges(now.served(name)))
        heirs = [each for each, of in now.of.items() if of == name and (each in declared or each not in now.silent)]
        if not heirs:
            raise LosesData(
                f"[CLUSTER_SHARD_LOST] {slots} of {want['name']} were served by {host}, which is gone, and no replica "
                "has them. Bring it back with its disk, or accept the loss: docs/redis-cluster.md says how"
            )
        if name in departing:
            heir = now.endpoints.get(heirs[0]) or now.strangers[heirs[0]]
            raise Refused(
                f"[CLUSTER_FAILOVER_PENDING] {host} is gone and still counts as the one that serves {slots} of "
                f"{want['name']}. Its replica {hosts.get(heir, _shown(heir))} takes over after cluster-node-timeout: "
                "run again then"
            )


def steps(want: Want, now: Shape) -> list[Step]:
    """Return the steps that let all forget who is gone for good."""
    followed = {now.of[name] for name in now.ids.values() if name not in now.silent and now.of.get(name)}
    return [
        {"do": "forget", "id": name, "at": "one without an address" if is_addressless(endpoint) else endpoint}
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
