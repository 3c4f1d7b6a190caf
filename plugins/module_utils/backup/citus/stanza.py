"""The `stanza` operation: create this node's pgBackRest stanza and test WAL archiving."""

from __future__ import annotations

import time
from dataclasses import replace

from ...citus.coverage import request_backup
from ...citus.restore.points import StanzaRequest
from ...host.findings import Finding, Severity
from ..errors import BackupFailed, NotReachable, OtherCluster
from ..pgbackrest import LOCKED, Failure
from . import metrics
from .job import Job, Outcome
from .spec import CitusBackupResult
from .standby import skip_unless_primary

# pgBackRest's exit code while archive_mode is off, pending a restart (its error.yaml).
NO_ARCHIVE = 87


@skip_unless_primary
def main(job: Job) -> CitusBackupResult:
    at, request = time.time(), job.request(StanzaRequest) or StanzaRequest()
    try:
        job.refuse_lost_repository()
        _ensure_stanza(job, request.upgrade)
        # This records the new repository.
        job.read_repository()
        return CitusBackupResult(_check_archiving(job), None)
    except (BackupFailed, OSError) as error:
        record_failed_check(job, at, error)
        raise


def record_failed_check(job: Job, at: float, error: Exception) -> None:
    reachable = not isinstance(error, NotReachable)
    metrics.record_result(job, lambda state: replace(state, check=Outcome(False, at), reachable=reachable))


def _ensure_stanza(job: Job, upgrade: bool) -> None:
    try:
        job.pgbackrest.call("stanza-create")
    except OtherCluster as error:
        if not upgrade:
            config, stanza = job.config.config, job.config.stanza
            raise BackupFailed(
                Finding(
                    "BACKUP_STANZA_MISMATCH",
                    f"the pgBackRest stanza {stanza} contains backups of a different database cluster",
                    "Restore them (docs/recovery/citus-restore.md), or keep them and start new backups with: sudo -u "
                    f"postgres pgbackrest --config={config} --stanza={stanza} stanza-upgrade",
                )
            ) from error
        request_backup(job.state_dir)
        job.pgbackrest.call("stanza-upgrade")
    except Failure as error:
        if error.code != LOCKED:  # A running backup holds the lock, so the stanza exists.
            raise


def _check_archiving(job: Job) -> Finding:
    try:
        job.pgbackrest.call("check")
    except Failure as error:
        if error.code != NO_ARCHIVE:
            raise
        text = f"WAL archiving of {job.config.stanza} to {job.config.shown} starts after the server restarts"
        return Finding("BACKUP_ARCHIVING_NEEDS_RESTART", text, severity=Severity.NOTE)
    return describe_working_archive(job)


def describe_working_archive(job: Job) -> Finding:
    text = f"WAL archiving of {job.config.stanza} to {job.config.shown} works"
    return Finding.step("BACKUP_WAL_ARCHIVING_OK", text)
