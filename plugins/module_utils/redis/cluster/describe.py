"""The steps of a plan for a Redis Cluster as sentences."""

from __future__ import annotations

import typing

from ansible_collections.cistern.core.plugins.module_utils.redis.cluster import slots as redis_slots
from ansible_collections.cistern.core.plugins.module_utils.redis.cluster.contract import Step

SENTENCES = {
    "number": "[CLUSTER_SET_EPOCHS] give {nodes} an epoch each",
    "assign": "[CLUSTER_ASSIGN_SLOTS] let {at} serve {slots}",
    "meet": "[CLUSTER_MEET] make {nodes} known to {at}",
    "replicate": "[CLUSTER_REPLICATE] make {at} a replica of {of}",
    "fail over": "[CLUSTER_FAILOVER] hand the slots of {of} over to its replica {at}",
    "detach": "[CLUSTER_DETACH_REPLICA] make {at}, a replica of {of}, a primary without slots",
    "copy functions": "[CLUSTER_COPY_FUNCTIONS] copy the function libraries {libraries} from {at} to {to}",
    "move": "[CLUSTER_MIGRATE_SLOTS] move {slots} from {at} to {to}",
    "take back": "[CLUSTER_RETURN_KEYS] move the keys of {slots} that {at} has back to {to}",
    "close": "[CLUSTER_CLOSE_SLOTS] close {slots} at {at}",
    "forget": "[CLUSTER_FORGET_NODE] forget {at} ({id})",
}


def describe(step: Step, hosts: typing.Mapping[str, str]) -> str:
    """Return the step as one line for people; `hosts` are {endpoint: inventory host}."""
    words: dict = {name: hosts.get(str(step.get(name)), step.get(name)) for name in ("at", "to", "of")}
    words["nodes"] = ", ".join(hosts.get(each, each) for each in step.get("nodes", []))
    words["libraries"] = ", ".join(step.get("libraries", []))
    words["slots"] = redis_slots.shown(step.get("slots", []))
    return SENTENCES[step["do"]].format(**words, id=step.get("id", "")[:8])
