"""What is reported of the backups of a node: what its stanza has, and how the last runs ended."""

from ...host import atomic
from .. import shrink
from ..errors import BackupFailed
from ..metrics import exposition, log_write_errors, period

PREFIX = "cistern_citus_backup_"
# The deployment by its name in the metrics of the servers.
CLUSTER = "citus"
METRICS = {
    "timestamp_seconds": "When the newest backup of the node was taken.",
    "bytes": "Size of the database cluster in the newest backup.",
    "previous_bytes": "Size of the database cluster in the backup before it.",
    "backups": "Backups that the repository has of the node.",
    "period_seconds": "How long it is from one backup to the next by its schedules.",
    "run_timestamp_seconds": "When the last backup on this node began.",
    "run_success": "Whether the last backup on this node was taken.",
    "duration_seconds": "How long the last backup of this node took.",
    "check_timestamp_seconds": "When it was last tried whether WAL arrives in the repository.",
    "check_success": "Whether the WAL of this node arrived in the repository.",
    "repository_reachable": "Whether the last run on this node reached the repository.",
    "verify_run_timestamp_seconds": "When the last verification on this node began.",
    "verify_success": "Whether the last verification on this node could restore a backup.",
    "verified_timestamp_seconds": "When a backup of this node was last restored and found whole; 0 is never.",
    "verify_period_seconds": "How long it is from one verification to the next by its schedule.",
    "point_timestamp_seconds": "When the newest restore point of the cluster was made; 0 is never.",
    "point_run_timestamp_seconds": "When a restore point was last tried.",
    "point_success": "Whether the last restore point could be made.",
    "point_shrunk_ratio": "Fraction of the data left in the newest restore point after a sharp shrink; otherwise 1.",
    "point_period_seconds": "How long it is from one restore point to the next by its schedule.",
}


def report(job, **runs):
    """Remember how runs ended (run, check, verify, point), write the metrics, and return the newest backup.

    None is that there is none, or that the repository does not tell.
    """
    known = job.remembered()
    facts: dict = {name: {**known.get(name, {}), **each} for name, each in runs.items()}
    facts["reachable"] = next(
        (each["reachable"] for each in runs.values() if "reachable" in each), known.get("reachable", True)
    )
    if facts["reachable"]:
        try:
            found = job.pgbackrest.info().get(job.stanza, {}).get("backup", [])
            # one of an old pgBackRest has no word on errors
            facts["backups"] = [
                {key: each.get(key) for key in ("label", "type", "timestamp", "info", "error")} for each in found
            ]
        except BackupFailed:
            facts["reachable"] = False
    job.remember(**facts)
    facts = {**known, **facts}
    if job.metrics:
        periods = {
            "period_seconds": min(filter(None, (period(job.full), period(job.differential))), default=None),
            "verify_period_seconds": period(job.verify) if job.verify else None,
            "point_period_seconds": period(job.restore_point) if job.coordinates else None,
        }
        with log_write_errors(job.metrics):
            text = exposition(PREFIX, METRICS, CLUSTER, values(facts, periods, job.coordinates))
            atomic.write(job.metrics, text, 0o644)
    return (facts.get("backups") or [None])[-1] if facts["reachable"] else None


def values(facts, periods, coordinates):
    """Return {metric: value}; one that nobody knows is None. Pure."""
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
        "point_timestamp_seconds": point.get("made", 0) if coordinates else None,
        "point_run_timestamp_seconds": point.get("at") if coordinates else None,
        "point_success": int(point.get("ok", True)) if coordinates else None,
        "point_shrunk_ratio": shrink.ratio(point.get("drop")) if coordinates else None,
        **periods,
    }
