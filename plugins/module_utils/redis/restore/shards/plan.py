"""How a backup is restored into a cluster that runs: the steps, or why not. Pure.

A primary of a cluster can be nobody's replica, so that each key is sent to the node that serves its slot: the cluster
may have another shape than the one that the backup is of. One host does it, the first one that answers. Clients may
read meanwhile, and are refused what they write, by the rights of their users: in the servers, not in their files.

Killed at any point (SIGKILL), this is left:

before `save`      users may not write; the data is what it was
from `save` on     the way back is in the repository, its id in the journal on the host that began
from `empty` on    some of the data of the backup; users may not write

The next run of the same does what is left.
"""

from __future__ import annotations

import typing

from ansible_collections.cistern.core.plugins.module_utils.host.errors import Refused
from ansible_collections.cistern.core.plugins.module_utils.host.safety import HARMLESS, Effect, Hazard, guard
from ansible_collections.cistern.core.plugins.module_utils.redis.cluster import gate, shape
from ansible_collections.cistern.core.plugins.module_utils.redis.cluster import slots as redis_slots
from ansible_collections.cistern.core.plugins.module_utils.redis.restore import hazards
from ansible_collections.cistern.core.plugins.module_utils.redis.restore.shards.contract import Have, Step, Want

EVERY = [f"0-{redis_slots.COUNT - 1}"]


def _assess_empty(_step, want, have):
    return hazards.assess_replacement(want["name"], want["snapshot"], have["journal"])


STEP_HAZARDS = {
    "fetch": HARMLESS,
    "close": Hazard(Effect.BLOCKS_WRITES, safeguard=hazards.UNBLOCKED),
    "save": HARMLESS,
    "empty": Hazard(Effect.DESTROYS_DATA, _assess_empty, hazards.SAVED_FIRST),
    "send": Hazard(Effect.DESTROYS_DATA, safeguard=hazards.SAVED_FIRST),
    "compare": HARMLESS,
    "open": HARMLESS,
}


def idle(me: str, have: Have, hosts: typing.Mapping[str, str]) -> str:
    """Return why another host does it, '' where this one does."""
    if have["journal"] is not None:
        return ""
    first = next(iter(shape.answering(have)), "")
    if first != me:
        return f"[RESTORE_ON_OTHER_HOST] {hosts.get(first, 'nobody')} does it"
    if have["closed"]:
        return (
            "[RESTORE_UNFINISHED_ON_OTHER_HOST] a restore that another host has begun is not finished; where that "
            "host is gone, playbooks/redis_restart.yml lets users write again"
        )
    return ""


def parts(snapshot: dict[str, typing.Any]) -> list[dict]:
    """Return the copies that a backup consists of, each with the slots that are restored from it."""
    return snapshot.get("parts") or [{**snapshot, "slots": EVERY}]


def plan(want: Want, have: Have) -> list[Step]:
    """Return the steps of the host that does it. Raises Refused."""
    lacks = want["snapshot"].get("lacks")
    if lacks:
        raise Refused(
            f"[RESTORE_BACKUP_INCOMPLETE] backup {want['snapshot']['id']} lacks {redis_slots.shown(lacks)}; write "
            "another one"
        )
    # one that has begun is finished where slots are served, whoever has failed since
    problems = gate.problems(have, want["hosts"]) if have["journal"] is None else []
    if problems:
        raise Refused("; ".join(problems))
    steps: list[Step] = [{"do": "fetch"}, {"do": "close"}]
    # Restarts end the write block of an interrupted restore, so the nodes may have new data.
    if not have["closed"] or not (have["journal"] or {}).get("snapshot"):
        steps.append({"do": "save"})
    steps.append({"do": "empty"})
    steps += [{"do": "send", "part": number} for number in range(len(parts(want["snapshot"])))]
    steps += [{"do": "compare"}, {"do": "open"}]
    guard(steps, STEP_HAZARDS, want, have)
    return steps


def fits(want: Want, have: Have, memory: list[int]) -> None:
    """Raise Refused where a node would not take its keys: `memory` is what the data of each part took, in bytes.

    Keys are taken to be spread evenly over the slots of a part.
    """
    views = shape.answering(have)
    serving = shape.owners(views.values())
    for endpoint, view in views.items():
        own = {slot for slot, owner in enumerate(serving) if owner == view["id"]}
        size_here = 0.0
        for part, size in zip(parts(want["snapshot"]), memory):
            slots = set(redis_slots.expanded(part["slots"]))
            size_here += size * len(slots & own) / len(slots)
        limit = view.get("maxmemory", 0)
        if limit and size_here > limit:
            host = want["hosts"][endpoint]
            raise Refused(
                f"[RESTORE_EXCEEDS_MAXMEMORY] the keys for {host} take about {int(size_here) >> 20} MiB in memory, and "
                f"maxmemory is {limit >> 20} MiB: some would be evicted or refused; raise maxmemory first, or restore "
                "less"
            )


def describe(step: Step, want: Want) -> str:
    """Return a step as a sentence."""
    snapshot, hosts = want["snapshot"], want["hosts"]
    me = hosts[want["me"]]
    count = len(parts(snapshot))
    which = f"part {step.get('part', 0) + 1} of {count} of the backup" if count > 1 else "the backup"
    less = " without what is left out" if want["only"] or want["without"] else ""
    return {
        "fetch": (
            f"[RESTORE_FETCH] fetch backup {snapshot['id']} ({snapshot.get('keys', '?')} keys) to {me}, and prove it "
            "there"
        ),
        "close": f"[RESTORE_BLOCK_WRITES] refuse writes of all users at all {len(hosts)} nodes of {want['name']}",
        "save": "[RESTORE_SAVE_CURRENT_DATA] save the present data of each shard into the repository: the way back",
        "empty": "[RESTORE_FLUSH] remove the present data",
        "send": f"[RESTORE_SEND_KEYS] load {which} on {me} and send each key{less} to the node of its slot",
        "compare": "[RESTORE_VERIFY] count the keys of the cluster, and wait until all nodes have saved them",
        "open": "[RESTORE_ALLOW_WRITES] let users write again",
    }[step["do"]]
