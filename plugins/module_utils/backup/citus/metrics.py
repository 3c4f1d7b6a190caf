"""Prometheus metrics of a Citus node's backups and of the results of its last jobs."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import replace

from ...host import fs
from .. import shrink
from ..errors import BackupFailed
from ..metrics import compute_longest_schedule_interval, format_prometheus_metrics, log_write_errors
from ..pgbackrest import Stanza
from .job import Job, JobState
from .listing import list_restore_points
from .spec import CitusJobConfig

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
    "restore_point_timestamp_seconds": "Unix time of the cluster's newest usable restore point; 0 if none.",
    "restore_point_run_timestamp_seconds": "Unix time of the last attempt to create a restore point.",
    "restore_point_success": "Whether the last attempt to create a restore point succeeded.",
    "restore_point_shrunk_ratio": "Fraction of the data left in the newest restore point after a sharp shrink; "
    "otherwise 1.",
    "restore_point_period_seconds": "Scheduled interval between restore points.",
}


def record_result(job: Job, change: Callable[[JobState], JobState]) -> JobState:
    """Save a job's result and the repository's current backups, write the metrics file, and return the new state."""
    state, config = job.update_state(change), job.config
    if state.reachable:
        state = job.update_state(_read_repository(job))
    if config.metrics:
        values = {**compute_metric_values(state, config.coordinates), **_compute_periods(config)}
        with log_write_errors(config.metrics):
            fs.write_text(config.metrics, format_prometheus_metrics(PREFIX, METRICS, CLUSTER, values), 0o644)
    return state


def _read_repository(job: Job) -> Callable[[JobState], JobState]:
    """Query the repository, and return the function that adds the answer to the state."""
    config = job.config
    try:
        stanzas = job.read_repository()
    except BackupFailed:
        return lambda state: replace(state, reachable=False)
    backups = [replace(backup, annotations={}) for backup in stanzas.get(config.stanza, Stanza()).backups]
    # Another member may have created the newest restore point.
    points = list_restore_points(stanzas) if config.ha and config.coordinates else []
    newest = max((point.at for point in points if point.cluster == config.stanza), default=0)
    return lambda state: replace(
        state, backups=backups, point_created_at=max(state.point_created_at, 0 if state.has_gap else newest)
    )


def _compute_periods(config: CitusJobConfig) -> dict[str, float | None]:
    periods = map(compute_longest_schedule_interval, (config.full, config.differential))
    return {
        "period_seconds": min(filter(None, periods), default=None),
        "verify_period_seconds": compute_longest_schedule_interval(config.verify) if config.verify else None,
        "restore_point_period_seconds": (
            compute_longest_schedule_interval(config.restore_point) if config.coordinates else None
        ),
    }


def compute_metric_values(state: JobState, coordinates: bool) -> dict[str, float | None]:
    """Compute the metrics that follow from the saved job results. Unknown values are None. Does no I/O."""
    previous, newest = [None, None, *state.backups][-2:]
    of_points: dict[str, float | None] = {
        "restore_point_timestamp_seconds": state.point_created_at,
        "restore_point_run_timestamp_seconds": state.point.at,
        "restore_point_success": int(state.point.ok),
        "restore_point_shrunk_ratio": shrink.compute_remaining_data_ratio(state.drop),
    }
    return {
        "timestamp_seconds": newest.at if newest else None,
        "bytes": newest.bytes if newest else None,
        "previous_bytes": previous.bytes if previous else None,
        "backups": len(state.backups),
        "run_timestamp_seconds": state.backup.at,
        "run_success": int(state.backup.ok),
        "duration_seconds": state.backup_seconds,
        "check_timestamp_seconds": state.check.at,
        "check_success": int(state.check.ok),
        "repository_reachable": int(state.reachable),
        "verify_run_timestamp_seconds": state.verify.at,
        "verify_success": int(state.verify.ok),
        "verified_timestamp_seconds": state.verified_at,
        **(of_points if coordinates else dict.fromkeys(of_points)),
    }
