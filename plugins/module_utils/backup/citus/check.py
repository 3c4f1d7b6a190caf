"""The `check` operation: test WAL archiving, and take a backup if the node has none or its archive has a gap."""

from __future__ import annotations

import time
from dataclasses import replace

from ..errors import BackupFailed
from . import metrics, nodes, point, wal_gap
from .job import Job, Outcome
from .spec import CitusBackupResult
from .standby import skip_unless_primary
from .stanza import describe_working_archive, record_failed_check
from .take import take_backup


@skip_unless_primary
def main(job: Job) -> CitusBackupResult:
    at = time.time()
    try:
        # This node may have been a standby when its stanza service ran.
        recreated = job.call_with_stanza("check")
        has_backup = _has_backup(job)
    except (BackupFailed, OSError) as error:
        record_failed_check(job, at, error)
        raise
    metrics.record_result(job, lambda state: replace(state, check=Outcome(True, at), reachable=True))
    if not has_backup:
        with job.locked(seconds=nodes.BACKUP_LOCK_TIMEOUT_SECONDS):
            # Another job may have taken the backup while this one waited for the lock.
            if not _has_backup(job):
                result = take_backup(job, "diff")
                return replace(result, warning=result.warning or recreated)
    return CitusBackupResult(describe_working_archive(job), recreated)


def _has_backup(job: Job) -> bool:
    """Whether a backup and the archived WAL reach the node's current position."""
    position = point.read_local_position(job)
    # After a failover, a backup of the new timeline also makes this node report the backup metrics.
    if job.config.ha and all(backup.timeline != position.timeline for backup in job.read_stanza().backups):
        return False
    return not wal_gap.find_own_gap(job, position, time.time())
