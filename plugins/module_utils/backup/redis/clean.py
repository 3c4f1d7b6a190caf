"""The `clean` operation: remove the files and locks of a killed job. It runs when a backup unit fails."""

from __future__ import annotations

from ...host.findings import Finding
from ...host.programs import JobResult
from ..errors import BackupFailed
from .job import Job


def main(job: Job) -> JobResult:
    with job.locked():
        try:
            job.clean()
        except BackupFailed as error:
            problem = f"cannot unlock the repository; the next job will retry: {error}"
            return JobResult(Finding("BACKUP_UNLOCK_FAILED", problem))
    return JobResult(Finding.step("BACKUP_CLEAN_UP", "cleaned up after the failed job"))
