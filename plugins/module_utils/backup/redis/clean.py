"""The `clean` operation: remove the files and locks of a killed job. It runs when a backup unit fails."""

from ..errors import BackupFailed


def main(job):
    with job.locked():
        try:
            job.clean()
        except BackupFailed as error:
            return {"text": (f"[BACKUP_UNLOCK_FAILED] cannot unlock the repository; the next job will retry: {error}")}
    return {"text": "[BACKUP_CLEAN_UP] cleaned up after the failed job"}
