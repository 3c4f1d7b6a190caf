"""The `stanza` operation: create this node's pgBackRest stanza and test WAL archiving."""

import time

from ...host.findings import Finding
from ..errors import BackupFailed, NotReachable, OtherCluster
from ..pgbackrest import LOCKED, Failure
from . import metrics
from .standby import skip_unless_primary

# pgBackRest's exit code while archive_mode is off, pending a restart (its error.yaml).
NO_ARCHIVE = 87


@skip_unless_primary
def main(job):
    at, request = time.time(), job.request()
    try:
        text = _ensure_stanza(job, request.get("upgrade"))
    except (BackupFailed, OSError) as error:
        metrics.record_job_results(job, check={"ok": False, "at": at, "reachable": not isinstance(error, NotReachable)})
        raise
    return {"text": text}


def _ensure_stanza(job, upgrade):
    try:
        job.pgbackrest.call("stanza-create")
    except OtherCluster as error:
        if not upgrade:
            config, stanza = job.config, job.stanza
            raise BackupFailed(
                Finding(
                    "BACKUP_STANZA_MISMATCH",
                    f"the pgBackRest stanza {stanza} contains backups of a different database cluster",
                    "Restore them with playbooks/citus_restore.yml, or keep them and start new backups with: sudo -u "
                    f"postgres pgbackrest --config={config} --stanza={stanza} stanza-upgrade",
                )
            ) from error
        job.pgbackrest.call("stanza-upgrade")
    except Failure as error:
        if error.code != LOCKED:  # A running backup holds the lock, so the stanza exists.
            raise
    try:
        job.pgbackrest.call("check")
    except Failure as error:
        if error.code != NO_ARCHIVE:
            raise
        return (
            f"[BACKUP_ARCHIVING_NEEDS_RESTART] WAL archiving of {job.stanza} to {job.shown} starts after the server "
            "restarts"
        )
    return f"[BACKUP_WAL_ARCHIVING_OK] WAL archiving of {job.stanza} to {job.shown} works"
