"""The `full` and `differential` backup operations of a Citus node. Only one node is backed up at a time."""

from __future__ import annotations

import time
from dataclasses import replace

from ...citus.coverage import BACKUP_DUE
from ...host import fs
from ...host.findings import Finding
from ..errors import BackupFailed, Damaged, NotReachable
from . import metrics, nodes, point, retention, wal_gap
from .job import Job, Outcome
from .spec import CitusBackupResult
from .standby import skip_unless_primary

# {operation: pgBackRest's backup type}
TYPES = {"full": "full", "differential": "diff"}


@skip_unless_primary
def main(job: Job) -> CitusBackupResult:
    with job.locked(seconds=nodes.BACKUP_LOCK_TIMEOUT_SECONDS):
        return take_backup(job, TYPES[job.operation])


def take_backup(job: Job, backup_type: str) -> CitusBackupResult:
    """Take a backup, apply retention and update the metrics. The caller holds the node's lock."""
    job_start = time.time()
    try:
        with nodes.hold_cluster_backup_lock(job) as unlocked:
            backup_start = time.time()
            gap = wal_gap.find_own_gap(job, point.read_local_position(job), backup_start)
            if gap:
                # A differential backup could expire first, and leave later restore points with a base before the gap.
                backup_type = "full"
            recreated = job.call_with_stanza("backup", f"--type={backup_type}", "--no-expire-auto")
        fs.unlink(job.path(BACKUP_DUE), missing_ok=True)
        if job.config.coordinates:
            with job.locked("point.lock"):
                point.record_restore_points_in_repository(job)
        deferred = retention.expire_old_backups(job)
    except (BackupFailed, OSError) as error:
        reachable = not isinstance(error, NotReachable)
        metrics.record_result(job, lambda state: replace(state, backup=Outcome(False, job_start), reachable=reachable))
        raise
    seconds = time.time() - backup_start
    saved = metrics.record_result(
        job, lambda state: replace(state, backup=Outcome(True, job_start), backup_seconds=seconds, reachable=True)
    )
    newest = saved.backups[-1] if saved.reachable and saved.backups else None
    if newest and newest.error:
        metrics.record_result(job, lambda state: replace(state, backup=Outcome(False, job_start)))
        raise Damaged(
            Finding(
                "BACKUP_PAGE_CHECKSUM_ERRORS",
                f"backup {newest.label} completed, but has pages with invalid checksums; check this node's disk",
            )
        )
    size = f"{newest.bytes / (1 << 20):.0f} MiB as {newest.label}" if newest else "unknown"
    parts = [f"backed up {job.config.stanza}, {size}, in {seconds:.1f} s", unlocked, deferred]
    if gap and gap.values["has_backup"]:
        parts.append(replace(gap, remedy="This is that backup").as_warning())
    message = Finding.step("BACKUP_CREATE", "; ".join(str(part) for part in parts if part))
    return CitusBackupResult(message, recreated, newest.label if newest else "")
