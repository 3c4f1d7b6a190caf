"""Plan the restore of a backup into a running deployment. Does no I/O.

The primary temporarily replicates from a server that has loaded the backup. Its replicas resynchronize and its AOF is
rewritten automatically. Writes are blocked with min-replicas-to-write, and failover with down-after-milliseconds. Both
are raised by a large offset, so that a later run can recognize them and recover the original values.

State after SIGKILL:

before `save`      writes are blocked and failover is suspended; the data is unchanged
from `save` on     the previous data is in the repository, and its backup ID is in the journal on the primary's host
during `load`      the primary has either its previous data, and waits for the terminated server, or the backup's data
after `load`       the data is restored; writes are still blocked

The next run completes the restore. The journal prevents it from using partially restored data as the rollback backup.
"""

import time

from ...host import safety
from ...host.errors import Refused
from ...host.findings import Finding
from .. import topology
from .contract import Have, Step, Want
from .hazards import STEP_HAZARDS

REPLICAS, LAG = "min-replicas-to-write", "min-replicas-max-lag"
# Offsets for min-replicas-to-write and down-after-milliseconds, larger than any real value.
MIN_REPLICAS_OFFSET = 1_000_000
DOWN_AFTER_OFFSET_MS = 1_000_000_000


def plan_restore(want: Want, have: Have) -> list[Step]:
    """Return the steps that restore a backup into the local instance, or [] if it is not primary. Raises Refused."""
    me = want["deployment"]["me"] or ""
    if not is_restore_target(me, have):
        return []
    if not have["settings"]:
        raise Refused(
            Finding(
                "RESTORE_INSTANCE_UNREACHABLE",
                f"the instance on this host is unreachable ({have['nodes'][me].get('why', '')}); start it first",
            )
        )
    if have["journal"] is None:
        _require_healthy_deployment(want, have, me)
    steps: list[Step] = [{"do": "fetch"}]
    steps += [
        {"do": "hold", "endpoint": each}
        for each, value in have["timeout"].items()
        if value and value < DOWN_AFTER_OFFSET_MS
    ]
    min_replicas = int(have["settings"][REPLICAS])
    if min_replicas < MIN_REPLICAS_OFFSET:
        steps.append({"do": "close", "to": min_replicas + MIN_REPLICAS_OFFSET})
    # A restart ends the write block of an interrupted restore, so the server may have new data.
    if min_replicas < MIN_REPLICAS_OFFSET or not (have["journal"] or {}).get("snapshot"):
        steps.append({"do": "save"})
    steps += [
        {"do": "load"},
        {"do": "follow"},
        {"do": "compare"},
        {"do": "open", "to": min_replicas % MIN_REPLICAS_OFFSET},
    ]
    steps += [
        {"do": "release", "endpoint": each, "to": value % DOWN_AFTER_OFFSET_MS}
        for each, value in have["timeout"].items()
        if value
    ]
    safety.refuse_unconfirmed_risks(steps, STEP_HAZARDS, want, have)
    return steps


def is_restore_target(me, have: Have) -> bool:
    """Whether the backup must be restored on the local instance: it is the primary, or its restore was interrupted."""
    return have["journal"] is not None or have["primary"] == me


def _require_healthy_deployment(want: Want, have: Have, me):
    deployment = want["deployment"]
    if not have["settled"]:
        raise Refused(have["why"])
    problems = topology.find_replication_problems(deployment, have, me)
    if problems:
        raise Refused("; ".join(problems))
    for endpoint, state in have["sentinels"].items():
        host = next(each["host"] for each in deployment["sentinels"] if topology.get_endpoint(each) == endpoint)
        if not state["answers"]:
            raise Refused(
                Finding(
                    "RESTORE_SENTINEL_UNREACHABLE",
                    f"the Sentinel on {host} is unreachable ({state['why']}) and could "
                    "start a failover during the restore",
                )
            )
        if have["timeout"].get(endpoint) is None:
            raise Refused(
                Finding(
                    "RESTORE_SENTINEL_NOT_MONITORING", f"the Sentinel on {host} does not monitor {deployment['name']}"
                )
            )


def validate_backup_fits_server(have: Have, found) -> None:
    """Raise Refused if the backup needs more memory or databases than the server has.

    `found` is {memory: bytes, databases: count}.
    """
    limit = int(have["settings"].get("maxmemory", 0))
    if limit and found["memory"] > limit:
        raise Refused(
            Finding(
                "RESTORE_EXCEEDS_MAXMEMORY",
                f"the backup needs {found['memory'] >> 20} MiB of memory, but maxmemory is {limit >> 20} MiB, so keys "
                "would be evicted or writes rejected; raise maxmemory first, or restore fewer keys",
            )
        )
    databases = int(have["settings"].get("databases", 16))
    if found["databases"] > databases:
        raise Refused(
            Finding(
                "RESTORE_TOO_FEW_DATABASES",
                f"the backup has keys in database {found['databases'] - 1}, but the server has only {databases} "
                "databases and would exit while loading the backup; raise the setting `databases` first",
            )
        )


def describe_step(step: Step, want: Want, hosts, sentinels) -> str:
    """Return the operator message for a restore step. `hosts` and `sentinels` are {endpoint: inventory host}."""
    deployment, snapshot = want["deployment"], want["snapshot"]
    host = hosts.get(deployment["me"], deployment["me"])
    replicas = [name for endpoint, name in hosts.items() if endpoint != deployment["me"]]
    backup = f"backup {snapshot['id']} ({snapshot.get('keys', '?')} keys)"
    if snapshot.get("moment"):
        backup += time.strftime(" as of %Y-%m-%d %H:%M:%S UTC", time.gmtime(snapshot["moment"]))
    sentinel = sentinels.get(step.get("endpoint"), "")
    return {
        "fetch": (f"[RESTORE_FETCH] fetch {backup} to {host} and verify it in a temporary server"),
        "hold": f"[RESTORE_SUSPEND_FAILOVER] suspend failover in the Sentinel on {sentinel}",
        "close": f"[RESTORE_BLOCK_WRITES] block writes on {host}",
        "save": f"[RESTORE_SAVE_CURRENT_DATA] back up the current data of {host} for rollback",
        "load": f"[RESTORE_LOAD_FILTERED] load the selected keys of {backup} into {host}"
        if want["include_patterns"] or want["exclude_patterns"]
        else f"[RESTORE_LOAD] load {backup} into {host}",
        "follow": (
            f"[RESTORE_WAIT_FOR_REPLICAS] wait until {', '.join(replicas)} {'have' if len(replicas) > 1 else 'has'} "
            "synchronized"
        )
        if replicas
        else f"[RESTORE_WAIT_FOR_DISK] wait until {host} has saved the data to disk",
        "compare": f"[RESTORE_VERIFY] compare the keys of {', '.join([host, *replicas])} with those of the backup",
        "open": f"[RESTORE_ALLOW_WRITES] allow writes on {host} again",
        "release": f"[RESTORE_RESUME_FAILOVER] resume failover in the Sentinel on {sentinel}",
    }[step["do"]]
