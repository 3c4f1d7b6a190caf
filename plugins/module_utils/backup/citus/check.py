"""`check`: does the WAL of this node arrive in the repository, and is there a backup? The first one is taken here."""

import time

from ..errors import BackupFailed, NotReachable
from . import metrics, nodes
from .take import take


def main(job):
    at = time.time()
    try:
        job.pgbackrest.call("check")
        has = _has_backup(job)
    except (BackupFailed, OSError) as error:
        metrics.report(job, check={"ok": False, "at": at, "reachable": not isinstance(error, NotReachable)})
        raise
    metrics.report(job, check={"ok": True, "at": at, "reachable": True})
    if not has:
        with job.locked(seconds=nodes.ALONE_SECONDS):
            # another run may have taken it meanwhile
            if not _has_backup(job):
                return take(job)
    return {"text": f"[BACKUP_WAL_ARCHIVING_OK] the WAL of {job.stanza} arrives in {job.shown}"}


def _has_backup(job):
    return bool(job.pgbackrest.info().get(job.stanza, {}).get("backup"))
