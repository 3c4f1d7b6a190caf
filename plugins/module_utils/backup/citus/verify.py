"""The `verify` operation: test-restore this node to the newest usable restore point, and count the rows."""

from __future__ import annotations

import os
import time
from dataclasses import replace

from ...citus.restore.points import BaseBackup, FetchRequest
from ...host import fs
from ...host.findings import Finding
from ..errors import BackupFailed, NotReachable
from ..pgbackrest import Stanza
from . import archive, listing, metrics, nodes
from .base_backup import find_base_backup
from .fetch import restore_and_verify
from .job import Job, Outcome
from .spec import CitusBackupResult
from .standby import skip_unless_primary

# Bytes that must remain free after the test restore.
SPARE_BYTES = 1 << 30


@skip_unless_primary
def main(job: Job) -> CitusBackupResult:
    at, directory = time.time(), f"{job.config.data_dir.rstrip('/')}.verify"
    if not os.access(os.path.dirname(directory), os.W_OK):
        directory = job.path("verify")
    with job.locked("restore.lock"):
        try:
            with nodes.hold_cluster_backup_lock(job):
                summary = _verify_newest_restore_point(job, directory)
        except NotReachable:
            # This shows nothing about the backups.
            metrics.record_result(
                job, lambda state: replace(state, verify=Outcome(state.verify.ok, at), reachable=False)
            )
            raise
        except (BackupFailed, OSError):
            metrics.record_result(job, lambda state: replace(state, verify=Outcome(False, at), reachable=True))
            raise
        finally:
            for path in (directory, f"{directory}.tablespaces"):
                fs.rmtree(path, ignore_errors=True)
        metrics.record_result(
            job, lambda state: replace(state, verify=Outcome(True, at), verified_at=at, reachable=True)
        )
    message = Finding.step("BACKUP_VERIFY", f"{summary}, in {time.time() - at:.1f} s")
    return CitusBackupResult(message, None)


def _verify_newest_restore_point(job: Job, directory: str) -> str:
    stanzas, own = job.read_repository(), job.config.stanza
    backups = archive.inspect_backups(job.pgbackrest, own, stanzas.get(own, Stanza()))
    if not backups:
        raise BackupFailed(
            Finding(
                "BACKUP_REPOSITORY_EMPTY",
                "this node has no backup yet",
                "Take one with cistern.core.citus_backup -e cistern_target=<database>",
            )
        )
    for point in listing.list_restore_points(stanzas):
        for position in point.nodes.values():
            if position.stanza == own and (backup := find_base_backup(position, backups, point.at)):
                return _run_test_restore(job, directory, backup, point.name, position.timeline)
    # With a local repository on each host, workers do not have the list of restore points.
    return _run_test_restore(job, directory, backups[-1])


def _run_test_restore(job: Job, directory: str, backup: BaseBackup, point: str = "", timeline: int = 0) -> str:
    parent = os.path.dirname(directory)
    free = fs.read_free_bytes(parent)
    if free < backup.bytes + SPARE_BYTES:
        raise BackupFailed(
            Finding(
                "BACKUP_NO_SPACE",
                f"{parent} has {free >> 20} MiB free, but the test restore needs {backup.bytes >> 20} MiB",
                "Free disk space, or disable scheduled test restores (`verify: ''` in citus_backup) and test the "
                "backups on another host",
            )
        )
    request = FetchRequest(directory, f"{directory}.tablespaces", backup.label, point, timeline)
    fs.rmtree(directory, ignore_errors=True)
    for path in (request.directory, request.tablespaces):
        fs.makedirs(path, mode=0o700)
    tables = restore_and_verify(job, job.pgbackrest, request).tables
    target = f" to {point}" if point else ""
    return f"test restore of {backup.label}{target} succeeded: {len(tables)} tables, {sum(tables.values())} rows"
