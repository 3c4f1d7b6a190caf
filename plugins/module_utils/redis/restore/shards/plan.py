"""Plan the restore of a backup into a running cluster. Does no I/O.

A cluster primary cannot replicate from another server, so each key is sent to the owner of its slot. The cluster's
topology may therefore differ from the backup's. The first reachable host coordinates the restore. Clients can still
read, but writes are blocked through ACL changes that are not saved to any file.

State after SIGKILL:

before SaveCurrentData    writes are blocked; the data is unchanged
from SaveCurrentData on   the previous data is in the repository, and the coordinating host's journal has its ID
from FlushCluster on      the data is partially restored; writes are still blocked

The next run completes the restore.
"""

from __future__ import annotations

from dataclasses import replace

from ....host.errors import Refused
from ....host.findings import Finding
from ....host.safety import refuse_unconfirmed_risks
from ...backups import Backup
from ...cluster import gate, slots
from ...topology import Deployment
from ...write_block import format_reopen_command
from ..spec import RestoreSpec
from .observe import ClusterRestoreState
from .steps import (
    AllowWrites,
    BlockWrites,
    ClusterRestoreStep,
    CompareData,
    ExtractKeys,
    FetchBackup,
    FlushCluster,
    SaveCurrentData,
    SendKeys,
    require_only_database_0,
)

ALL_SLOTS = [f"0-{slots.COUNT - 1}"]


def explain_why_host_skips_restore(deployment: Deployment, state: ClusterRestoreState) -> Finding | None:
    """Return None if this is the one host that runs the restore."""
    if state.journal is not None:
        return None
    first = next(iter(state.cluster.reachable), "")
    if first != deployment.me:
        host = deployment.hosts.get(first, "no host")
        return Finding.step(
            "RESTORE_ON_OTHER_HOST", f"skipped on this host: {host} performs the restore for the whole cluster"
        )
    if state.is_write_blocked:
        return Finding(
            "RESTORE_UNFINISHED_ON_OTHER_HOST",
            "another host has an unfinished restore; if that host is lost, run "
            f"{format_reopen_command(deployment.name)} to allow writes again",
        )
    return None


def list_shard_backups(backup: Backup) -> list[Backup]:
    """Return the per-shard parts of a backup, each with the slots to restore from it."""
    return backup.parts or [replace(backup, slots=ALL_SLOTS)]


def plan_cluster_restore(spec: RestoreSpec, state: ClusterRestoreState) -> list[ClusterRestoreStep]:
    """Return the steps that restore a backup into a cluster, to run on the coordinating host. Raises Refused."""
    backup, deployment = spec.backup, spec.deployment
    if backup.missing_slots:
        problem = f"backup {backup.id} lacks {slots.format_ranges(backup.missing_slots)}; select another backup"
        raise Refused(Finding("RESTORE_BACKUP_INCOMPLETE", problem))
    # An interrupted restore is completed even if the cluster is degraded.
    if state.journal is None and (problems := gate.find_health_problems(state.cluster, deployment.hosts)):
        raise Refused(*problems)
    parts = list_shard_backups(backup)
    steps: list[ClusterRestoreStep] = [
        FetchBackup(backup, parts, spec.host),
        BlockWrites(deployment.name, len(deployment.nodes)),
    ]
    # Restarts end the write block of an interrupted restore, so the nodes may have new data.
    if not state.is_write_blocked or not (state.journal and state.journal.snapshot):
        steps.append(SaveCurrentData())
    steps.append(FlushCluster())
    steps.append(ExtractKeys(parts, spec.host, spec.is_filtered))
    steps += [SendKeys(number, len(parts), spec.host) for number in range(len(parts))]
    steps += [CompareData(), AllowWrites()]
    refuse_unconfirmed_risks(steps, spec, state, spec.confirm)
    if not backup.moment:
        require_only_database_0(number for part in parts for number in part.databases or ())
    return steps
