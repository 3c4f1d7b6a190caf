"""Plan the restore of a backup into a running deployment. Does no I/O.

The primary temporarily replicates from a source that sends it the RDB file. Its replicas resynchronize and its AOF is
rewritten automatically. Writes are blocked with min-replicas-to-write, and failover with down-after-milliseconds. Both
are raised by a large offset, so that a later run can recognize them and recover the original values.

State after SIGKILL:

before SaveCurrentData    writes are blocked and failover is suspended; the data is unchanged
from SaveCurrentData on   the previous data is in the repository, and the journal on the primary's host has its ID
during LoadBackup         the primary has the backup's data, or has its own and waits for the terminated server
after LoadBackup          the data is restored; writes are still blocked

The next run completes the restore. The journal prevents it from using partially restored data as the rollback backup.
It is valid only while writes stay blocked; see observe.is_restore_pending().
"""

from __future__ import annotations

from ...host import safety
from ...host.errors import Refused
from ...host.findings import Finding
from .. import replica_sync, write_block
from ..topology import Deployment
from ..write_block import Block
from .observe import REPLICAS, Journal, RestoreState
from .run import DOWN_AFTER_OFFSET_MS
from .spec import RestoreSpec
from .steps import (
    AllowWrites,
    BlockWrites,
    CompareData,
    FetchBackup,
    LoadBackup,
    LoadSelectedKeys,
    RestoreStep,
    ResumeFailover,
    SaveCurrentData,
    SuspendFailover,
    WaitForDisk,
    WaitForReplicas,
)


def resolve_selector(selector: str, journal: Journal | None) -> str:
    """An interrupted restore of "latest" resumes with the same backup, which may no longer be the latest."""
    return journal.snapshot if selector == "latest" and journal and journal.snapshot else selector


def explain_why_host_skips_restore(deployment: Deployment, state: RestoreState) -> Finding | None:
    """Return None if the local instance gets the backup: it is the primary, or its restore was interrupted."""
    primary = state.decision.primary
    if state.journal is not None or primary == deployment.me:
        return None
    if not primary:
        return state.decision.finding
    host = deployment.hosts.get(primary, primary)
    return Finding.step("RESTORE_ON_OTHER_HOST", f"skipped on this host: the restore runs on the primary, {host}")


def plan_restore(spec: RestoreSpec, state: RestoreState) -> list[RestoreStep]:
    """Return the steps that restore a backup into the local instance, or [] if it is not primary. Raises Refused."""
    if explain_why_host_skips_restore(spec.deployment, state):
        return []
    _require_usable_target(spec, state)
    host, backup = spec.host, spec.backup
    replicas = [name for each, name in state.select_reachable(spec.deployment.hosts).items() if each != spec.me]
    timeouts = {each: value for each in spec.deployment.sentinels if (value := state.down_after.get(each.endpoint))}
    min_replicas = int(state.settings[REPLICAS])
    steps: list[RestoreStep] = [FetchBackup(backup, host)]
    steps += [SuspendFailover(each, value) for each, value in timeouts.items() if value < DOWN_AFTER_OFFSET_MS]
    if write_block.identify(min_replicas) is not Block.RESTORE:
        steps.append(BlockWrites(host, min_replicas))
    # A restart ends the write block of an interrupted restore, so the server may have new data.
    if write_block.identify(min_replicas) is not Block.RESTORE or not (state.journal and state.journal.snapshot):
        steps.append(SaveCurrentData(host))
    steps += [
        LoadSelectedKeys(backup, host) if spec.is_filtered else LoadBackup(backup, host),
        WaitForReplicas(replicas) if replicas else WaitForDisk(host),
        CompareData([host, *replicas]),
        AllowWrites(host, write_block.remove(min_replicas)),
    ]
    steps += [ResumeFailover(each, value % DOWN_AFTER_OFFSET_MS) for each, value in timeouts.items()]
    safety.refuse_unconfirmed_risks(steps, spec, state, spec.confirm)
    return steps


def list_skipped_members(deployment: Deployment, state: RestoreState) -> list[Finding]:
    """Return a warning for each replica and Sentinel that a resumed restore cannot reach."""
    replicas = [
        Finding(
            "RESTORE_REPLICA_SKIPPED",
            f"{each.host} is unreachable, and keeps its previous data until it has synchronized with the primary",
            "Start it only while the primary is running, or replace it (docs/recovery/replace-machine.md)",
        )
        for each in deployment.nodes
        if not state.view.nodes[each.endpoint].is_reachable
    ]
    return replicas + [
        Finding(
            "RESTORE_SENTINEL_SKIPPED",
            f"failover may stay suspended in the Sentinel on {each.host}, which is unavailable",
            "Run cistern.core.redis when it returns, to reset its down-after-milliseconds",
        )
        for each in deployment.sentinels
        if state.down_after.get(each.endpoint) is None
    ]


def _require_usable_target(spec: RestoreSpec, state: RestoreState) -> None:
    if spec.backup.parts:
        problem = f"backup {spec.backup.original_id} is a cluster backup, but {spec.deployment.name} is not a cluster"
        raise Refused(Finding("RESTORE_REQUIRES_CLUSTER", problem, "Set cistern_target to a Redis Cluster deployment"))
    if not state.settings:
        problem = f"the instance on this host is unreachable ({state.view.nodes[spec.me].error}); start it first"
        raise Refused(Finding("RESTORE_INSTANCE_UNREACHABLE", problem))
    if (own := state.view.nodes[spec.me]).is_loading and not own.is_syncing:
        problem = "the instance on this host is loading its data, which cannot be saved for a rollback yet"
        raise Refused(Finding("RESTORE_INSTANCE_LOADING", problem, "Rerun when it has finished"))
    if state.journal is None:
        _require_healthy_deployment(spec.deployment, state)


def _require_healthy_deployment(deployment: Deployment, state: RestoreState) -> None:
    if not state.decision.settled:
        raise Refused(state.decision.finding)
    if problems := replica_sync.find_replication_problems(deployment, state.view, deployment.me):
        raise Refused(*problems)
    hosts = {each.endpoint: each.host for each in deployment.sentinels}
    for endpoint, sentinel in state.view.sentinels.items():
        if not sentinel.is_reachable:
            raise Refused(
                Finding(
                    "RESTORE_SENTINEL_UNREACHABLE",
                    f"the Sentinel on {hosts[endpoint]} is unreachable ({sentinel.error}) and could start a failover "
                    "during the restore",
                    "Start that Sentinel or replace its machine (docs/recovery/replace-machine.md), then retry",
                )
            )
        if state.down_after.get(endpoint) is None:
            problem = f"the Sentinel on {hosts[endpoint]} does not monitor {deployment.name}"
            raise Refused(Finding("RESTORE_SENTINEL_NOT_MONITORING", problem, "Run cistern.core.redis, then retry"))
