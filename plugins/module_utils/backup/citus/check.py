"""The `check` operation: test WAL archiving, and take the node's first backup if it has none."""

import time

from ...citus import client
from ..errors import BackupFailed, NotReachable
from . import listing, metrics, nodes
from .standby import skip_unless_primary
from .take import take_backup

WAL_FILE_QUERY = "SELECT pg_catalog.pg_walfile_name(pg_catalog.pg_current_wal_lsn())"


@skip_unless_primary
def main(job):
    at = time.time()
    try:
        if job.has_ha and job.stanza not in job.pgbackrest.info():
            # This node was a standby when its stanza service ran.
            job.pgbackrest.call("stanza-create")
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
                return take_backup(job, "diff" if job.has_ha else "full")
    return {"text": f"[BACKUP_WAL_ARCHIVING_OK] WAL archiving of {job.stanza} to {job.shown} works"}


def _has_backup(job):
    if job.has_ha:
        # WAL that a failed primary had not archived leaves a gap, so each timeline needs a backup of its own.
        with job.database() as connection:
            timeline = int(client.fetch_value(connection, WAL_FILE_QUERY)[:8], 16)
        backups = listing.list_backups(job.pgbackrest.info()).get(job.stanza, [])
        return any(each["timeline"] == timeline for each in backups)
    return bool(job.pgbackrest.info().get(job.stanza, {}).get("backup"))
