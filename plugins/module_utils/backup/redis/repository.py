"""The `init` operation: create a deployment's repository once. A lost repository is never recreated automatically."""

from __future__ import annotations

import os
from dataclasses import replace

from ...host import fs, wait
from ...host.backup_repository import describe_lost_repository
from ...host.findings import Finding
from ...host.programs import JobResult
from ..errors import BackupFailed
from .job import Job

# The delay for each preceding host, so that two hosts do not create one repository concurrently.
DELAY_PER_HOST_SECONDS = 20
# How long the other hosts wait for the first host to create a remote repository.
CREATION_TIMEOUT_SECONDS = 180
PROBE_TIMEOUT_SECONDS = 20


def main(job: Job) -> JobResult:
    repository = job.config.repository
    with job.locked():
        message = Finding.step("BACKUP_REPOSITORY_EXISTS", f"repository {repository} exists")
        known = job.load_state().repository == repository
        if not known and not _wait_for_repository_creation(job) and job.restic.create_repository():
            message = Finding.step("BACKUP_CREATE_REPOSITORY", f"created repository {repository}")
        elif not job.restic.repository_exists():
            raise BackupFailed(describe_lost_repository(repository, job.config.deployment, "redis"))
        job.update_state(lambda state: replace(state, repository=repository))
    return JobResult(message)


def _wait_for_repository_creation(job: Job) -> bool:
    """Wait for a host listed earlier in the inventory to create the restic repository.

    Return True if the repository then exists, and False if this host must create it.
    """
    repository = job.config.repository
    # Count machines: the jobs of one machine start sequentially, so waiting for another instance would block it.
    machines = {node.host: node.address for node in job.config.nodes}
    position = list(dict.fromkeys(machines.values())).index(machines[job.config.host])
    # A directory may be local or a shared mount. On the root file system, it is local.
    is_directory = repository.startswith("/")
    if is_directory and _get_filesystem_device_id(repository) == _get_filesystem_device_id("/"):
        return False
    seconds = DELAY_PER_HOST_SECONDS * position if is_directory else CREATION_TIMEOUT_SECONDS
    if position and wait.until(lambda: job.restic.repository_exists(PROBE_TIMEOUT_SECONDS), seconds, 2):
        return True
    if position and not is_directory:
        first = job.config.nodes[0].host
        raise BackupFailed(
            Finding(
                "BACKUP_REPOSITORY_NOT_INITIALIZED",
                f"repository {repository} does not exist; run cistern.core.redis on {first} to create it",
            )
        )
    return False


def _get_filesystem_device_id(path: str) -> int:
    """Return the device ID of a path, or of its nearest existing parent."""
    while not fs.exists(path):
        path = os.path.dirname(path)
    return fs.stat(path).st_dev
