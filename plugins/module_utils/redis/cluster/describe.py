"""Messages for the steps of a Redis Cluster plan."""

from __future__ import annotations

import typing

from . import slots
from .contract import Step

MESSAGES = {
    "number": "[CLUSTER_SET_EPOCHS] assign distinct config epochs to {nodes}",
    "assign": "[CLUSTER_ASSIGN_SLOTS] assign {slots} to {at}",
    "meet": "[CLUSTER_MEET] join {nodes} to the cluster through {at}",
    "replicate": "[CLUSTER_REPLICATE] make {at} a replica of {of}",
    "fail over": "[CLUSTER_FAILOVER] fail over from {of} to its replica {at}",
    "detach": "[CLUSTER_DETACH_REPLICA] detach the replica {at} from {of} and make it an empty primary",
    "copy functions": "[CLUSTER_COPY_FUNCTIONS] copy the function libraries {libraries} from {at} to {to}",
    "move": "[CLUSTER_MIGRATE_SLOTS] move {slots} from {at} to {to}",
    "take back": "[CLUSTER_RETURN_KEYS] move the stray keys in {slots} from {at} back to the slot owner {to}",
    "close": "[CLUSTER_CLOSE_SLOTS] clear the migration state of {slots} on {at}",
    "forget": "[CLUSTER_FORGET_NODE] remove {at} ({id}) from the cluster",
}


def describe_step(step: Step, hosts: typing.Mapping[str, str]) -> str:
    """Return the operator message that describes a planned cluster change. `hosts` is {endpoint: inventory host}."""
    words: dict = {name: hosts.get(str(step.get(name)), step.get(name)) for name in ("at", "to", "of")}
    words["nodes"] = ", ".join(hosts.get(each, each) for each in step.get("nodes", []))
    words["libraries"] = ", ".join(step.get("libraries", []))
    words["slots"] = slots.format_ranges(step.get("slots", []))
    return MESSAGES[step["do"]].format(**words, id=step.get("id", "")[:8])
