"""The `full` and `differential` backup operations of a Citus node. Only one node is backed up at a time."""

import time

from ...host.findings import Finding
from ..errors import BackupFailed, Damaged, NotReachable
from . import metrics, nodes, point, retention
from .standby import skip_unless_primary

KINDS = {"full": "full", "differential": "diff", "check": "full"}


@skip_unless_primary
def main(job):
    with job.locked(seconds=nodes.BACKUP_LOCK_TIMEOUT_SECONDS):
        return take_backup(job)


def take_backup(job, kind=""):
    """Take a backup, apply retention and update the metrics. The caller holds the node's lock."""
    job_start = time.time()
    try:
        with nodes.hold_cluster_backup_lock(job) as note:
            backup_start = time.time()
            # pgBackRest turns a differential backup into a full one if there is no full backup yet.
            job.pgbackrest.call("backup", f"--type={kind or KINDS[job.operation]}", "--no-expire-auto")
        if job.coordinates:
            with job.locked("point.lock"):
                point.record_restore_points_in_repository(job)
        deferred = retention.expire_old_backups(job)
    except (BackupFailed, OSError) as error:
        metrics.record_job_results(
            job, run={"ok": False, "at": job_start, "reachable": not isinstance(error, NotReachable)}
        )
        raise
    newest = metrics.record_job_results(
        job, run={"ok": True, "at": job_start, "seconds": time.time() - backup_start, "reachable": True}
    )
    size = f"{newest['info']['size'] / (1 << 20):.0f} MiB as {newest['label']}" if newest else "unknown"
    if newest and newest.get("error"):
        metrics.record_job_results(job, run={"ok": False, "at": job_start})
        raise Damaged(
            Finding(
                "BACKUP_PAGE_CHECKSUM_ERRORS",
                f"backup {newest['label']} completed, but has pages with invalid checksums; check this node's disk",
            )
        )
    text = f"[BACKUP_CREATE] backed up {job.stanza}, {size}, in {time.time() - backup_start:.1f} s"
    return {"text": "; ".join(filter(None, (text, note, deferred))), "label": newest["label"] if newest else ""}
