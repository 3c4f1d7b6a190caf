"""Prometheus metrics of a deployment's backups, for node_exporter's textfile collector.

Every instance reports all backups in the repository, so the metrics survive the loss of a host.
"""

from ...host import fs
from .. import shrink
from ..errors import BackupFailed
from ..metrics import compute_longest_schedule_interval, format_prometheus_metrics, log_write_errors
from .listing import filter_usable_backups, list_backups

PREFIX = "cistern_redis_backup_"
METRICS = {
    "timestamp_seconds": "Unix time of the deployment's newest backup.",
    "keys": "Number of keys in the newest backup.",
    "previous_keys": "Number of keys in the previous backup.",
    "shrunk_ratio": "Fraction of the data left in the newest backup after a sharp shrink; otherwise 1.",
    "bytes": "Size of the newest backup's RDB file.",
    "snapshots": "Number of backups in the repository.",
    "verified_timestamp_seconds": "Unix time of the last successful verification; 0 if never.",
    "period_seconds": "Scheduled interval between backups.",
    "verify_period_seconds": "Scheduled interval between verifications.",
    "run_timestamp_seconds": "Unix time at which the last backup job on this host started.",
    "run_success": "Whether the last backup job on this host succeeded.",
    "duration_seconds": "Duration of the last backup taken by this host.",
    "latency_seconds": "Highest PING latency during the last backup taken by this host.",
    "verify_run_timestamp_seconds": "Unix start time of the last completed verification on this host.",
    "verify_success": "Whether the last verification on this host found the backup intact.",
    "repository_reachable": "Whether the last job on this host reached the repository.",
}


def record_job_results(job, run=None, verify=None):
    """Save the results of backup jobs and write the Prometheus metrics file. Return the newest backup, or None."""
    known = job.load_state()
    facts = {"run": {**known.get("run", {}), **(run or {})}, "verify": verify or known.get("verify", {})}
    if facts["run"].get("reachable", True):
        try:
            facts["snapshots"] = filter_usable_backups(list_backups(job.restic.snapshots(job.series)))
        except BackupFailed:
            facts["run"]["reachable"] = False
    facts = {**known, **facts}
    job.update_state(**facts)
    if job.metrics:
        periods = {
            "period_seconds": compute_longest_schedule_interval(job.schedule),
            "verify_period_seconds": compute_longest_schedule_interval(job.verify),
        }
        with log_write_errors(job.metrics):
            fs.write_text(job.metrics, format_metrics(job.deployment, facts, periods), 0o644)
    return (facts.get("snapshots") or [None])[0]


def format_metrics(deployment, facts, periods):
    """Return the content of the metrics file. Does no I/O."""
    run, verify, snapshots = facts.get("run", {}), facts.get("verify", {}), facts.get("snapshots", [])
    newest, previous = [*snapshots[:2], {}, {}][:2]
    # In a cluster, each host verifies only its own shard.
    own = [verify.get("at", 0)] if verify.get("ok") and "parts" not in newest else []
    values = {
        "timestamp_seconds": newest.get("at"),
        "keys": newest.get("keys"),
        "previous_keys": previous.get("keys"),
        "shrunk_ratio": shrink.compute_remaining_data_ratio(newest.get("shrunk")) if newest else None,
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
    return format_prometheus_metrics(PREFIX, METRICS, deployment, values)
