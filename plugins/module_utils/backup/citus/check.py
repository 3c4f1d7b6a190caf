"""The `check` operation: test WAL archiving, and take the node's first backup if it has none."""

from __future__ import annotations

import time
from dataclasses import replace

from ..errors import BackupFailed
from . import metrics, nodes
from .job import Job, Outcome
from .spec import CitusBackupResult
from .standby import skip_unless_primary
from .stanza import describe_working_archive, record_failed_check
from .take import take_backup

WAL_FILE_QUERY = "SELECT pg_catalog.pg_walfile_name(pg_catalog.pg_current_wal_lsn())"


@skip_unless_primary
def main(job: Job) -> CitusBackupResult:
    at = time.time()
    try:
        # The repository may have been emptied, or this node was a standby when its stanza service ran.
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
                result = take_backup(job, "diff" if job.config.ha else "full")
                return replace(result, warning=result.warning or recreated)
    return CitusBackupResult(describe_working_archive(job), recreated)


def _has_backup(job: Job) -> bool:
    if job.config.ha:
        # WAL that a failed primary had not archived leaves a gap, so each timeline needs a backup of its own.
        with job.database() as session:
            timeline = int(session.fetch_value(str, WAL_FILE_QUERY)[:8], 16)
        return any(backup.timeline == timeline for backup in job.read_stanza().backups)
    return bool(job.read_stanza().backups)
