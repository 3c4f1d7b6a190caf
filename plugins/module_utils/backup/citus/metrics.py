"""Prometheus metrics of a Citus node's backups and of the results of its last jobs."""

from ...host import fs
from .. import shrink
from ..errors import BackupFailed
from ..metrics import compute_longest_schedule_interval, format_prometheus_metrics, log_write_errors
from .listing import list_restore_points

PREFIX = "cistern_citus_backup_"
# The deployment label, which must match the label of the server metrics.
CLUSTER = "citus"
METRICS = {
    "timestamp_seconds": "Unix time of the node's newest backup.",
    "bytes": "Size of the database cluster in the newest backup.",
    "previous_bytes": "Size of the database cluster in the previous backup.",
    "backups": "Number of backups of the node in the repository.",
    "period_seconds": "Scheduled interval between backups.",
    "run_timestamp_seconds": "Unix time at which the last backup job on this node started.",
    "run_success": "Whether the last backup job on this node succeeded.",
    "duration_seconds": "Duration of the last backup of this node.",
    "check_timestamp_seconds": "Unix time of the last WAL archiving check.",
    "check_success": "Whether the last WAL archiving check on this node succeeded.",
    "repository_reachable": "Whether the last job on this node reached the repository.",
    "verify_run_timestamp_seconds": "Unix time at which the last verification on this node started.",
    "verify_success": "Whether the last verification on this node could restore a backup.",
    "verified_timestamp_seconds": "Unix time of the last successful test restore of this node; 0 if never.",
    "verify_period_seconds": "Scheduled interval between verifications.",
    "restore_point_timestamp_seconds": "Unix time of the cluster's newest restore point; 0 if there is none.",
    "restore_point_run_timestamp_seconds": "Unix time of the last attempt to create a restore point.",
    "restore_point_success": "Whether the last attempt to create a restore point succeeded.",
    "restore_point_shrunk_ratio": "Fraction of the data left in the newest restore point after a sharp shrink; "
    "otherwise 1.",
    "restore_point_period_seconds": "Scheduled interval between restore points.",
}


def record_job_results(job, **runs):
    """Save the results of backup jobs in the state file, and write the Prometheus metrics file.

    The keyword arguments are the results of a backup (`run`), a repository check (`check`), a test restore (`verify`)
    and a restore point (`point`). Return the newest backup, or None if there is none or the repository is unreachable.
    """
    known = job.load_state()
    facts: dict = {name: {**known.get(name, {}), **each} for name, each in runs.items()}
    facts["reachable"] = next(
        (each["reachable"] for each in runs.values() if "reachable" in each), known.get("reachable", True)
    )
    if facts["reachable"]:
        try:
            stanzas = job.pgbackrest.info()
            found = stanzas.get(job.stanza, {}).get("backup", [])
            if job.has_ha and job.coordinates:
                # Another member may have created the newest restore point.
                point = facts.get("point", known.get("point", {}))
                times = [each["at"] for each in list_restore_points(stanzas) if each["of"] == job.stanza]
                facts["point"] = {**point, "made": max([point.get("made", 0), *times])}
            # Old pgBackRest versions omit "error".
            facts["backups"] = [
                {key: each.get(key) for key in ("label", "type", "timestamp", "info", "error")} for each in found
            ]
        except BackupFailed:
            facts["reachable"] = False
    job.update_state(**facts)
    facts = {**known, **facts}
    if job.metrics:
        periods = {
            "period_seconds": min(
                filter(
                    None,
                    (compute_longest_schedule_interval(job.full), compute_longest_schedule_interval(job.differential)),
                ),
                default=None,
            ),
            "verify_period_seconds": compute_longest_schedule_interval(job.verify) if job.verify else None,
            "restore_point_period_seconds": compute_longest_schedule_interval(job.restore_point)
            if job.coordinates
            else None,
        }
        with log_write_errors(job.metrics):
            text = format_prometheus_metrics(
                PREFIX, METRICS, CLUSTER, compute_metric_values(facts, periods, job.coordinates)
            )
            fs.write_text(job.metrics, text, 0o644)
    return (facts.get("backups") or [None])[-1] if facts["reachable"] else None


def compute_metric_values(facts, periods, coordinates):
    """Compute each backup metric's value from the saved job results. Unknown values are None. Does no I/O."""
    run, check, verify, point = (facts.get(name, {}) for name in ("run", "check", "verify", "point"))
    previous, newest = [*[{}, {}], *facts.get("backups", [])][-2:]
    return {
        "timestamp_seconds": newest.get("timestamp", {}).get("stop"),
        "bytes": newest.get("info", {}).get("size"),
        "previous_bytes": previous.get("info", {}).get("size"),
        "backups": len(facts.get("backups", [])),
        "run_timestamp_seconds": run.get("at"),
        "run_success": int(run.get("ok", True)),
        "duration_seconds": run.get("seconds"),
        "check_timestamp_seconds": check.get("at"),
        "check_success": int(check.get("ok", True)),
        "repository_reachable": int(facts.get("reachable", True)),
        "verify_run_timestamp_seconds": verify.get("at"),
        "verify_success": int(verify.get("ok", True)),
        "verified_timestamp_seconds": verify.get("verified", 0),
        "restore_point_timestamp_seconds": point.get("made", 0) if coordinates else None,
        "restore_point_run_timestamp_seconds": point.get("at") if coordinates else None,
        "restore_point_success": int(point.get("ok", True)) if coordinates else None,
        "restore_point_shrunk_ratio": shrink.compute_remaining_data_ratio(point.get("drop")) if coordinates else None,
        **periods,
    }
