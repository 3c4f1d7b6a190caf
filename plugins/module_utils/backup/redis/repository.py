"""`init`: make the repository of a deployment, once. One that was there and is gone is never made anew."""

import os
import time

from ..errors import BackupFailed

# How long a host waits for each machine before its own: two must not make one repository at the same time.
EACH_SECONDS = 20
# How long one that makes none waits for the first machine to have made it.
FIRST_SECONDS = 180
LOOK_AGAIN_SECONDS = 20


def main(job):
    with job.locked():
        text = f"[BACKUP_REPOSITORY_EXISTS] the repository {job.shown} is there"
        known = job.remembered().get("repository") == job.shown
        if not known and not _made_by_another(job) and job.restic.make():
            text = f"[BACKUP_CREATE_REPOSITORY] the repository {job.shown} is made"
        elif not job.restic.is_there():
            raise BackupFailed(
                f"[BACKUP_REPOSITORY_LOST] the repository {job.shown} was there and is gone, "
                "with its backups. Bring it back; to begin anew, "
                f"remove {job.path('facts.json')} on each host of the deployment, and run playbooks/redis_backup.yml"
            )
        job.remember(repository=job.shown)
    return {"text": text}


def _made_by_another(job):
    """Wait for one of the hosts before this one to make the repository; False where this one has to."""
    # a run starts those of one machine one after the other: who waited for another of them would keep it from its start
    machines = {node["host"]: node["address"] for node in job.nodes}
    before = list(dict.fromkeys(machines.values())).index(machines[job.host])
    # a folder may be each machine's own, or a mount of all; on the file system of its root it is its own
    own = job.shown.startswith("/")
    if own and _device(job.shown) == _device("/"):
        return False
    until = time.monotonic() + (EACH_SECONDS * before if own else FIRST_SECONDS)
    while before and time.monotonic() < until:
        time.sleep(2)
        if job.restic.is_there(LOOK_AGAIN_SECONDS):
            return True
    if before and not own:
        first = job.nodes[0]["host"]
        raise BackupFailed(
            f"[BACKUP_REPOSITORY_NOT_INITIALIZED] there is no repository {job.shown}, which {first} makes; "
            "run playbooks/redis_backup.yml there"
        )
    return False


def _device(path):
    """Return the file system that a path lies on, or will lie on once it is made."""
    while not os.path.exists(path):
        path = os.path.dirname(path)
    return os.stat(path).st_dev
