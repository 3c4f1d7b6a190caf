"""`full`, `differential`: a backup of this node, when the coordinator has no other one at it."""

import time

from ..errors import BackupFailed, Damaged, NotReachable
from . import metrics, nodes, point, retention

KINDS = {"full": "full", "differential": "diff", "check": "full"}


def main(job):
    with job.locked(seconds=nodes.ALONE_SECONDS):
        return take(job)


def take(job):
    """Take one; the lock of the node is held."""
    begun = time.time()
    try:
        with nodes.alone(job) as note:
            began = time.time()
            # without a full one before it, a differential one is full
            job.pgbackrest.call("backup", f"--type={KINDS[job.verb]}", "--no-expire-auto")
        if job.coordinates:
            with job.locked("point.lock"):
                point.annotate(job)
        deferred = retention.expire(job)
    except (BackupFailed, OSError) as error:
        metrics.report(job, run={"ok": False, "at": begun, "reachable": not isinstance(error, NotReachable)})
        raise
    newest = metrics.report(job, run={"ok": True, "at": begun, "seconds": time.time() - began, "reachable": True})
    size = f"{newest['info']['size'] / (1 << 20):.0f} MiB as {newest['label']}" if newest else "unknown"
    if newest and newest.get("error"):
        metrics.report(job, run={"ok": False, "at": begun})
        raise Damaged(
            f"[BACKUP_PAGE_CHECKSUM_ERRORS] {newest['label']} is taken, "
            "and has pages whose checksum is wrong: look at the disk of this node"
        )
    text = f"[BACKUP_CREATE] {job.stanza} is backed up, {size}, in {time.time() - began:.1f} s"
    return {"text": "; ".join(filter(None, (text, note, deferred))), "label": newest["label"] if newest else ""}
