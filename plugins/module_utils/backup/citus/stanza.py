"""`stanza`: make the place of this node in the repository, and see that its WAL arrives there."""

import time

from ..errors import BackupFailed, NotReachable, OtherCluster
from ..pgbackrest import LOCKED, Failure
from . import metrics

# archive_mode waits for a restart (error.yaml of pgBackRest)
NO_ARCHIVE = 87


def main(job):
    at, request = time.time(), job.request()
    try:
        text = _made(job, request.get("upgrade"))
    except (BackupFailed, OSError) as error:
        metrics.report(job, check={"ok": False, "at": at, "reachable": not isinstance(error, NotReachable)})
        raise
    return {"text": text}


def _made(job, upgrade):
    try:
        job.pgbackrest.call("stanza-create")
    except OtherCluster as error:
        if not upgrade:
            config, stanza = job.config, job.stanza
            raise BackupFailed(
                "[BACKUP_STANZA_MISMATCH] the repository has backups of another database cluster as "
                f"{stanza}: bring them back with"
                " playbooks/citus_restore.yml, or begin anew beside them: sudo -u postgres pgbackrest"
                f" --config={config} --stanza={stanza} stanza-upgrade"
            ) from error
        job.pgbackrest.call("stanza-upgrade")
    except Failure as error:
        if error.code != LOCKED:  # a backup is being taken, so it is there
            raise
    try:
        job.pgbackrest.call("check")
    except Failure as error:
        if error.code != NO_ARCHIVE:
            raise
        return (
            f"[BACKUP_ARCHIVING_NEEDS_RESTART] {job.shown} takes the WAL of {job.stanza} when its server has restarted"
        )
    return f"[BACKUP_WAL_ARCHIVING_OK] {job.shown} takes the WAL of {job.stanza}"
