"""The `check` operation: test WAL archiving, and take the node's first backup if it has none."""

import time

from ..errors import BackupFailed, NotReachable
from . import metrics, nodes
from .take import take_backup


def main(job):
    at = time.time()
    try:
        job.pgbackrest.call("check")
        has_backup = _has_backup(job)
    except (BackupFailed, OSError) as error:
        metrics.record_job_results(job, check={"ok": False, "at": at, "reachable": not isinstance(error, NotReachable)})
        raise
    metrics.record_job_results(job, check={"ok": True, "at": at, "reachable": True})
    if not has_backup:
        with job.locked(seconds=nodes.BACKUP_LOCK_TIMEOUT_SECONDS):
            # Another job may have taken the backup while this one waited for the lock.
            if not _has_backup(job):
                return take_backup(job)
    return {"text": f"[BACKUP_WAL_ARCHIVING_OK] WAL archiving of {job.stanza} to {job.shown} works"}


def _has_backup(job):
    return bool(job.pgbackrest.info().get(job.stanza, {}).get("backup"))
