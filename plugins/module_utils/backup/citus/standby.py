"""Skip backup jobs on standbys. With high availability, all members of a group have the timers and share one stanza."""

from __future__ import annotations

import contextlib
import functools
import os
from collections.abc import Callable

from ...citus.restore.journal import CLOSED
from ...host import fs
from ...host.findings import Finding, Severity
from ..errors import BackupFailed
from .job import Job, JobState
from .retention import REQUIRED_POINTS
from .spec import CitusBackupResult

Operation = Callable[[Job], CitusBackupResult]


def skip_unless_primary(operation: Operation) -> Operation:
    """Decorate a backup job's main() so that, with high availability, it runs only on a running primary.

    On any other server, and during a restore, the job does nothing and reports success with `is_skipped`.
    """

    @functools.wraps(operation)
    def run(job: Job) -> CitusBackupResult:
        if message := _find_reason_to_skip(job):
            job.consume_request()  # The result must contain the request's ID.
            return CitusBackupResult(message, None, is_skipped=True)
        server = _read_server_state(job)
        try:
            return operation(job)
        except BackupFailed as error:
            # These timers fire so often that a restart, a switchover or a restore regularly interrupts their jobs.
            if job.operation not in ("check", "point") or job.request_id or _read_server_state(job) == server:
                raise
            problem = f"skipped, because the server stopped during the job: {error}"
            return CitusBackupResult(
                Finding("BACKUP_NOT_PRIMARY", problem, severity=Severity.NOTE), None, is_skipped=True
            )

    return run


def _read_server_state(job: Job) -> str:
    """The file has the server's PID, start time and status."""
    return fs.read_text_or_empty(os.path.join(job.config.data_dir, "postmaster.pid"))


def _find_reason_to_skip(job: Job) -> Finding | None:
    if fs.exists(job.path(CLOSED)):
        # Archiving may be suspended, and the node may have data that will be rolled back.
        return Finding("RESTORE_IN_PROGRESS", "skipped, because a restore is unfinished", severity=Severity.NOTE)
    if job.config.ha and (reason := _explain_why_not_primary(job)):
        return Finding("BACKUP_NOT_PRIMARY", f"skipped, because {reason}", severity=Severity.NOTE)
    return None


def _explain_why_not_primary(job: Job) -> str:
    if not fs.exists(os.path.join(job.config.data_dir, "standby.signal")):
        try:
            with job.database() as session:
                if not session.is_in_recovery():
                    return ""
        except BackupFailed as error:
            # The metrics remain, so that a primary that cannot be queried raises alerts about overdue backups.
            return f"this node's role is unknown: {error}"
    _delete_results_of_former_primary(job)
    if job.load_state().repository != job.config.shown:
        # This records the repository, so that the node does not replace a missing one after its promotion.
        with contextlib.suppress(BackupFailed):
            job.read_repository()
    return "this node is a standby"


def _delete_results_of_former_primary(job: Job) -> None:
    """Delete the backup metrics and job results that this standby recorded while it was the primary."""
    for path in filter(fs.exists, (job.config.metrics, os.path.join(job.config.data_dir, REQUIRED_POINTS))):
        fs.unlink(path)
    job.update_state(
        lambda state: JobState(
            repository=state.repository,
            unlisted_points=state.unlisted_points,
            reserved_names=state.reserved_names,
            was_standby=True,
        )
    )
