"""The `init` operation: create a deployment's repository once. A lost repository is never recreated automatically."""

import os
import time

from ...host import fs
from ...host.findings import Finding
from ..errors import BackupFailed

# The delay for each preceding host, so that two hosts do not create one repository concurrently.
DELAY_PER_HOST_SECONDS = 20
# How long the other hosts wait for the first host to create a remote repository.
CREATION_TIMEOUT_SECONDS = 180
PROBE_TIMEOUT_SECONDS = 20


def main(job):
    with job.locked():
        text = f"[BACKUP_REPOSITORY_EXISTS] repository {job.shown} exists"
        known = job.load_state().get("repository") == job.shown
        if not known and not _wait_for_repository_creation(job) and job.restic.create_repository():
            text = f"[BACKUP_CREATE_REPOSITORY] created repository {job.shown}"
        elif not job.restic.repository_exists():
            raise BackupFailed(
                Finding(
                    "BACKUP_REPOSITORY_LOST",
                    f"repository {job.shown} and its backups have disappeared. Recover the repository",
                    f"To start with an empty repository instead, delete {job.path('facts.json')} on each host of the "
                    "deployment and run playbooks/redis_backup.yml",
                )
            )
        job.update_state(repository=job.shown)
    return {"text": text}


def _wait_for_repository_creation(job):
    """Wait for a host listed earlier in the inventory to create the restic repository.

    Return True if the repository then exists, and False if this host must create it.
    """
    # Count machines: the jobs of one machine start sequentially, so waiting for another instance would block it.
    machines = {node["host"]: node["address"] for node in job.nodes}
    position = list(dict.fromkeys(machines.values())).index(machines[job.host])
    # A directory may be local or a shared mount. On the root file system, it is local.
    is_directory = job.shown.startswith("/")
    if is_directory and _get_filesystem_device_id(job.shown) == _get_filesystem_device_id("/"):
        return False
    until = time.monotonic() + (DELAY_PER_HOST_SECONDS * position if is_directory else CREATION_TIMEOUT_SECONDS)
    while position and time.monotonic() < until:
        time.sleep(2)
        if job.restic.repository_exists(PROBE_TIMEOUT_SECONDS):
            return True
    if position and not is_directory:
        first = job.nodes[0]["host"]
        raise BackupFailed(
            Finding(
                "BACKUP_REPOSITORY_NOT_INITIALIZED",
                f"repository {job.shown} does not exist; run playbooks/redis_backup.yml on {first} to create it",
            )
        )
    return False


def _get_filesystem_device_id(path):
    """Return the device ID of a path, or of its nearest existing parent."""
    while not fs.exists(path):
        path = os.path.dirname(path)
    return fs.stat(path).st_dev
