"""`verify`: restore this node to the newest restore point, beside its data, count what is there, and throw it away."""

import os
import shutil
import time

from ..errors import BackupFailed, NotReachable
from . import listing, metrics, nodes
from .fetch import restored
from .reach import backup_for

# What must stay free beside a copy, in bytes.
SPARE = 1 << 30


def main(job):
    at, folder = time.time(), f"{job.data_dir.rstrip('/')}.verify"
    if not os.access(os.path.dirname(folder), os.W_OK):
        folder = job.path("verify")
    with job.locked("restore.lock"):
        try:
            with nodes.alone(job):
                text = _verified(job, folder)
        except (BackupFailed, OSError) as error:
            reached = not isinstance(error, NotReachable)
            metrics.report(job, verify={"at": at, **({"ok": False} if reached else {}), "reachable": reached})
            raise
        finally:
            for path in (folder, f"{folder}.tablespaces"):
                shutil.rmtree(path, ignore_errors=True)
        metrics.report(job, verify={"ok": True, "at": at, "verified": at, "reachable": True})
    return {"text": f"{text}, in {time.time() - at:.1f} s"}


def _verified(job, folder):
    found = job.pgbackrest.info()
    backups = listing.backups(found).get(job.stanza, [])
    if not backups:
        raise BackupFailed("[BACKUP_REPOSITORY_EMPTY] there is no backup of this node yet")
    for point in listing.points(found):
        for node in point["nodes"].values():
            backup = backup_for(node, backups, point["at"]) if node[0] == job.stanza else None
            if backup:
                return _restored(job, folder, backup, {"point": point["name"], "timeline": node[1]})
    # a folder of each machine by itself has no points on a worker
    return _restored(job, folder, backups[-1], {"point": ""})


def _restored(job, folder, backup, target):
    beside = os.path.dirname(folder)
    free = shutil.disk_usage(beside).free
    if free < backup["bytes"] + SPARE:
        raise BackupFailed(
            f"[BACKUP_NO_SPACE] {beside} has {free >> 20} MiB free, "
            f"and the restored node takes {backup['bytes'] >> 20} MiB: make room,"
            " or write verify: '' into citus_backup, and try it elsewhere"
        )
    shutil.rmtree(folder, ignore_errors=True)
    for path in (folder, f"{folder}.tablespaces"):
        os.makedirs(path, mode=0o700, exist_ok=True)
    request = {"folder": folder, "tablespaces": f"{folder}.tablespaces", "label": backup["label"], **target}
    tables = restored(job, job.pgbackrest, request)["tables"]
    until = f" to {target['point']}" if target["point"] else ""
    return f"[BACKUP_VERIFY] {backup['label']} is restored{until}: {len(tables)} tables, {sum(tables.values())} rows"
