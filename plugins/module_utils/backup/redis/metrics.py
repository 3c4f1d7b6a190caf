"""What is reported of the backups of a deployment, as the textfile collector of the node exporter reads it.

Each instance reports what the repository has, whoever put it there, so that a host that is gone takes no figure along.
"""

from ...host import atomic
from .. import shrink
from ..errors import BackupFailed
from ..metrics import exposition, log_write_errors, period
from .listing import listed, usable

PREFIX = "cistern_redis_backup_"
METRICS = {
    "timestamp_seconds": "When the newest backup of the deployment was taken.",
    "keys": "Keys of the newest backup.",
    "previous_keys": "Keys of the backup before it.",
    "shrunk_ratio": "Fraction of the data left in the newest backup after a sharp shrink; otherwise 1.",
    "bytes": "Size of the newest backup, as the server wrote it.",
    "snapshots": "Backups that the repository has.",
    "verified_timestamp_seconds": "When a backup of the deployment was last verified; 0 is never.",
    "period_seconds": "How long it is from one backup to the next by its schedule.",
    "verify_period_seconds": "How long it is from one verification to the next by its schedule.",
    "run_timestamp_seconds": "When the last run on this host began.",
    "run_success": "Whether the last run on this host did what it should.",
    "duration_seconds": "How long the last backup took that this host made.",
    "latency_seconds": "The slowest answer of the server while this host copied it last.",
    "verify_run_timestamp_seconds": "When the last verification on this host began that came to a verdict.",
    "verify_success": "Whether the last verification on this host found the backup whole.",
    "repository_reachable": "Whether the last run on this host reached the repository.",
}


def report(job, run=None, verify=None):
    """Remember what came of a run, write the metrics, and return the newest snapshot, None where nobody can tell."""
    known = job.remembered()
    facts = {"run": {**known.get("run", {}), **(run or {})}, "verify": verify or known.get("verify", {})}
    if facts["run"].get("reachable", True):
        try:
            facts["snapshots"] = usable(listed(job.restic.snapshots(job.series)))
        except BackupFailed:
            facts["run"]["reachable"] = False
    facts = {**known, **facts}
    job.remember(**facts)
    if job.metrics:
        periods = {"period_seconds": period(job.schedule), "verify_period_seconds": period(job.verify)}
        with log_write_errors(job.metrics):
            atomic.write(job.metrics, text(job.deployment, facts, periods), 0o644)
    return (facts.get("snapshots") or [None])[0]


def text(deployment, facts, periods):
    """Return the file. Pure."""
    run, verify, snapshots = facts.get("run", {}), facts.get("verify", {}), facts.get("snapshots", [])
    newest, previous = [*snapshots[:2], {}, {}][:2]
    # of a cluster a host verifies one shard
    own = [verify.get("at", 0)] if verify.get("ok") and "parts" not in newest else []
    values = {
        "timestamp_seconds": newest.get("at"),
        "keys": newest.get("keys"),
        "previous_keys": previous.get("keys"),
        "shrunk_ratio": shrink.ratio(newest.get("shrunk")) if newest else None,
        "bytes": newest.get("bytes"),
        "snapshots": len(snapshots),
        "verified_timestamp_seconds": max([0, *own, *(each.get("verified", 0) for each in snapshots)]),
        **periods,
        "run_timestamp_seconds": run.get("at"),
        "run_success": int(run.get("ok", True)),
        "duration_seconds": run.get("seconds") if run.get("took") else None,
        "latency_seconds": run.get("worst"),
        "verify_run_timestamp_seconds": verify.get("at"),
        "verify_success": int(verify.get("ok", True)),
        "repository_reachable": int(run.get("reachable", True)),
    }
    return exposition(PREFIX, METRICS, deployment, values)
