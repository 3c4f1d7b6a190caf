"""The `verify` operation: test-restore this node to the newest restore point, count the rows and delete the copy."""

import os
import time

from ...host import fs
from ...host.findings import Finding
from ..errors import BackupFailed, NotReachable
from . import listing, metrics, nodes
from .base_backup import find_base_backup
from .fetch import restore_and_verify
from .standby import skip_unless_primary

# Bytes that must remain free after the test restore.
SPARE_BYTES = 1 << 30


@skip_unless_primary
def main(job):
    at, directory = time.time(), f"{job.data_dir.rstrip('/')}.verify"
    if not os.access(os.path.dirname(directory), os.W_OK):
        directory = job.path("verify")
    with job.locked("restore.lock"):
        try:
            with nodes.hold_cluster_backup_lock(job):
                text = _verify_newest_restore_point(job, directory)
        except (BackupFailed, OSError) as error:
            reached = not isinstance(error, NotReachable)
            metrics.record_job_results(
                job, verify={"at": at, **({"ok": False} if reached else {}), "reachable": reached}
            )
            raise
        finally:
            for path in (directory, f"{directory}.tablespaces"):
                fs.rmtree(path, ignore_errors=True)
        metrics.record_job_results(job, verify={"ok": True, "at": at, "verified": at, "reachable": True})
    return {"text": f"{text}, in {time.time() - at:.1f} s"}


def _verify_newest_restore_point(job, directory):
    found = job.pgbackrest.info()
    backups = listing.list_backups(found).get(job.stanza, [])
    if not backups:
        raise BackupFailed(Finding("BACKUP_REPOSITORY_EMPTY", "this node has no backup yet"))
    for point in listing.list_restore_points(found):
        for node in point["nodes"].values():
            backup = find_base_backup(node, backups, point["at"]) if node[0] == job.stanza else None
            if backup:
                return _run_test_restore(job, directory, backup, {"point": point["name"], "timeline": node[1]})
    # With a local repository on each host, workers do not have the list of restore points.
    return _run_test_restore(job, directory, backups[-1], {"point": ""})


def _run_test_restore(job, directory, backup, target):
    parent = os.path.dirname(directory)
    free = fs.read_free_bytes(parent)
    if free < backup["bytes"] + SPARE_BYTES:
        raise BackupFailed(
            Finding(
                "BACKUP_NO_SPACE",
                f"{parent} has {free >> 20} MiB free, but the test restore needs {backup['bytes'] >> 20} MiB",
                "Free disk space, or disable scheduled test restores (`verify: ''` in citus_backup) and test the "
                "backups on another host",
            )
        )
    fs.rmtree(directory, ignore_errors=True)
    for path in (directory, f"{directory}.tablespaces"):
        fs.makedirs(path, mode=0o700)
    request = {"folder": directory, "tablespaces": f"{directory}.tablespaces", "label": backup["label"], **target}
    tables = restore_and_verify(job, job.pgbackrest, request)["tables"]
    target_text = f" to {target['point']}" if target["point"] else ""
    return (
        f"[BACKUP_VERIFY] test restore of {backup['label']}{target_text} succeeded: {len(tables)} tables, "
        f"{sum(tables.values())} rows"
    )
