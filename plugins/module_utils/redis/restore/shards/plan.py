"""Plan the restore of a backup into a running cluster. Does no I/O.

A cluster primary cannot replicate from another server, so each key is sent to the owner of its slot. The cluster's
topology may therefore differ from the backup's. The first reachable host coordinates the restore. Clients can still
read, but writes are blocked through ACL changes that are not saved to any file.

State after SIGKILL:

before `save`      writes are blocked; the data is unchanged
from `save` on     the previous data is in the repository, and its backup ID is in the coordinating host's journal
from `empty` on    the data is partially restored; writes are still blocked

The next run completes the restore.
"""

from __future__ import annotations

import typing

from ....host.errors import Refused
from ....host.findings import Finding
from ....host.safety import HARMLESS, Effect, Hazard, Risk, refuse_unconfirmed_risks
from ...cluster import cluster_state, gate
from ...cluster import slots as redis_slots
from .. import hazards
from .contract import Have, Step, Want

ALL_SLOTS = [f"0-{redis_slots.COUNT - 1}"]


def _find_risks_of_flushing_cluster(_step, want, have):
    snapshot = want["snapshot"]
    yield from hazards.find_risk_of_restoring_much_smaller_backup(want["name"], snapshot, have["journal"])
    if snapshot.get("module_state") and (have["journal"] or {}).get("snapshot") != snapshot["id"]:
        yield Risk(
            f"[RESTORE_MODULE_STATE_LOST] Backup {snapshot['id']} contains state that Redis modules keep outside the "
            f"keys, such as Search indexes ({', '.join(snapshot['module_state'])}). A restore into a cluster copies "
            "only the keys.",
            "Be prepared to create that state again afterwards, for example with FT.CREATE.",
            want["name"],
        )


STEP_HAZARDS = {
    "fetch": HARMLESS,
    "close": Hazard(Effect.BLOCKS_WRITES, safeguard=hazards.UNBLOCKED),
    "save": HARMLESS,
    "empty": Hazard(Effect.DESTROYS_DATA, _find_risks_of_flushing_cluster, hazards.SAVED_FIRST),
    "send": Hazard(Effect.DESTROYS_DATA, safeguard=hazards.SAVED_FIRST),
    "compare": HARMLESS,
    "open": HARMLESS,
}


def explain_why_host_skips_restore(me: str, have: Have, hosts: typing.Mapping[str, str]) -> str:
    """Return why this host skips the cluster restore, or "" if it is the one host that runs it."""
    if have["journal"] is not None:
        return ""
    first = next(iter(cluster_state.select_reachable_nodes(have)), "")
    if first != me:
        return (
            f"[RESTORE_ON_OTHER_HOST] skipped on this host: {hosts.get(first, 'no host')} performs the restore for "
            "the whole cluster"
        )
    if have["closed"]:
        return (
            "[RESTORE_UNFINISHED_ON_OTHER_HOST] another host has an unfinished restore; if that host is lost, run "
            "playbooks/redis_restart.yml to allow writes again"
        )
    return ""


def list_shard_backups(snapshot: dict[str, typing.Any]) -> list[dict]:
    """Return the per-shard parts of a backup, each with the slots to restore from it."""
    return snapshot.get("parts") or [{**snapshot, "slots": ALL_SLOTS}]


def plan_cluster_restore(want: Want, have: Have) -> list[Step]:
    """Return the steps that restore a backup into a cluster, to run on the coordinating host. Raises Refused."""
    missing_slots = want["snapshot"].get("lacks")
    if missing_slots:
        raise Refused(
            Finding(
                "RESTORE_BACKUP_INCOMPLETE",
                f"backup {want['snapshot']['id']} lacks "
                f"{redis_slots.format_ranges(missing_slots)}; "
                "select another backup",
            )
        )
    # An interrupted restore is completed even if the cluster is degraded.
    problems = gate.find_health_problems(have, want["hosts"]) if have["journal"] is None else []
    if problems:
        raise Refused("; ".join(problems))
    steps: list[Step] = [{"do": "fetch"}, {"do": "close"}]
    # Restarts end the write block of an interrupted restore, so the nodes may have new data.
    if not have["closed"] or not (have["journal"] or {}).get("snapshot"):
        steps.append({"do": "save"})
    steps.append({"do": "empty"})
    steps += [{"do": "send", "part": number} for number in range(len(list_shard_backups(want["snapshot"])))]
    steps += [{"do": "compare"}, {"do": "open"}]
    refuse_unconfirmed_risks(steps, STEP_HAZARDS, want, have)
    return steps


def validate_backup_fits_maxmemory(want: Want, have: Have, memory: list[int]) -> None:
    """Raise Refused if the restored keys would exceed a node's maxmemory.

    `memory` has the size in bytes of each shard's part of the backup.

    The estimate assumes that keys are spread evenly over the slots of a part.
    """
    views = cluster_state.select_reachable_nodes(have)
    serving = cluster_state.compute_slot_owners(views.values())
    for endpoint, view in views.items():
        own = {slot for slot, owner in enumerate(serving) if owner == view["id"]}
        needed = 0.0
        for part, size in zip(list_shard_backups(want["snapshot"]), memory):
            slots = set(redis_slots.expand_ranges(part["slots"]))
            needed += size * len(slots & own) / len(slots)
        limit = view.get("maxmemory", 0)
        if limit and needed > limit:
            host = want["hosts"][endpoint]
            raise Refused(
                Finding(
                    "RESTORE_EXCEEDS_MAXMEMORY",
                    f"the keys for {host} need about {int(needed) >> 20} MiB of memory, but maxmemory is "
                    f"{limit >> 20} MiB, so some keys would be evicted or rejected; raise maxmemory first, or restore "
                    "fewer keys",
                )
            )


def describe_step(step: Step, want: Want) -> str:
    """Return the operator message for a step of a cluster restore."""
    snapshot, hosts = want["snapshot"], want["hosts"]
    me = hosts[want["me"]]
    count = len(list_shard_backups(snapshot))
    part = f"part {step.get('part', 0) + 1} of {count} of the backup" if count > 1 else "the backup"
    filter_note = " that matches the filters" if want["include_patterns"] or want["exclude_patterns"] else ""
    return {
        "fetch": (
            f"[RESTORE_FETCH] fetch backup {snapshot['id']} ({snapshot.get('keys', '?')} keys) to {me} and verify it"
        ),
        "close": f"[RESTORE_BLOCK_WRITES] block writes for all users on all {len(hosts)} nodes of {want['name']}",
        "save": "[RESTORE_SAVE_CURRENT_DATA] back up the current data of each shard for rollback",
        "empty": "[RESTORE_FLUSH] delete the current data",
        "send": (
            f"[RESTORE_SEND_KEYS] load {part} into a temporary server on {me} and send each key{filter_note} to the "
            "primary that owns its slot"
        ),
        "compare": "[RESTORE_VERIFY] count the keys of the cluster, and wait until all nodes have saved them",
        "open": "[RESTORE_ALLOW_WRITES] allow writes again",
    }[step["do"]]
