"""`clean`: what is left of a run that was killed. Called where a unit has failed."""

from ..errors import BackupFailed


def main(job):
    with job.locked():
        try:
            job.clean()
        except BackupFailed as error:
            return {
                "text": (
                    "[BACKUP_UNLOCK_FAILED] a lock may be left in the repository, which the next run takes away: "
                    f"{error}"
                )
            }
    return {"text": "[BACKUP_CLEAN_UP] nothing is left of the run that failed"}
