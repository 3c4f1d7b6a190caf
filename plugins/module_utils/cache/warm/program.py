"""The cache warming services: `warm` runs on a timer, and `warm-watch` warms after a Redis restart or failover.

The job and its passwords are systemd credentials. Each family's result is logged to the journal.
"""

from __future__ import annotations

import dataclasses
import os
import signal
from collections.abc import Sequence

from ...host import fs
from ...host.findings import Finding
from ...redis.connection import ErrorReply
from .. import credentials
from ..policy import Trigger
from . import job as warm_job
from . import watch
from .describe import describe_evictions, describe_result
from .spec import Job

# Syslog level prefixes for the journal.
INFO, WARNING, ERROR = "<6>", "<4>", "<3>"


def log_message(level: str, message: str | Finding) -> None:
    print(f"{level if 'JOURNAL_STREAM' in os.environ else ''}{message}", flush=True)


def read_job_config(names: Sequence[str] = ()) -> tuple[Job, str]:
    """Load the warming job's configuration and passwords from systemd credentials.

    Return (job, state directory). If `names` is given, the job contains only those cache key families.
    """
    job = credentials.load_job(Job)
    if unknown := [name for name in names if name not in job.families]:
        raise SystemExit(
            Finding(
                "CACHE_FAMILY_NOT_WARMED",
                f"cache warming is not configured for the key families {', '.join(unknown)}",
                "Add `warm` to them in cache_families, then run cistern.core.cache",
            )
        )
    job = dataclasses.replace(
        job,
        families={name: job.families[name] for name in names or job.families},
        password=credentials.read("redis.password"),
        database=job.database and dataclasses.replace(job.database, password=credentials.read("database.password")),
        ca_file=job.ca_file and credentials.get_path(job.ca_file),
    )
    return job, os.environ["STATE_DIRECTORY"].split(":")[0] + f"/{job.name}"


class Signals:
    """Handles SIGTERM and SIGINT by setting the flag `stops`, so that warming can stop cleanly."""

    def __init__(self) -> None:
        self.stops = False
        for number in (signal.SIGTERM, signal.SIGINT):
            signal.signal(number, self._request_stop)

    def _request_stop(self, *_: object) -> None:
        self.stops = True


def warm_cache_and_log_result(job: Job, directory: str, signals: Signals, why: str = "") -> list[str]:
    """Warm the cache and log the result. Return the names of the families that failed or were interrupted."""
    if why:
        log_message(INFO, f"{job.deployment} {why}: warming the key families {', '.join(job.families)}")
    subject = f"{job.deployment} was not warmed"
    try:
        fs.makedirs(directory)
        result = warm_job.warm_all_key_families(job, directory, stops=lambda: signals.stops, probe=bool(why))
    except (ErrorReply, OSError) as error:
        log_message(ERROR, Finding.from_error("CACHE_WARM_FAILED", error).about(subject))
        return list(job.families)
    except Exception as error:  # noqa: BLE001 - a crash would put the watcher into a restart loop
        log_message(ERROR, warm_job.describe_unexpected_error(subject, error))
        return list(job.families)
    if not result.primary:
        log_message(INFO, f"[CACHE_WARM_REPLICA_SKIPPED] skipped warming {job.deployment}: this server is a replica")
        return []
    for report in result.reports:
        is_partial = report.failed or report.state == "full"
        log_message(ERROR if report.is_incomplete else WARNING if is_partial else INFO, describe_result(report))
    if result.evicted:
        log_message(WARNING, describe_evictions(result.evicted))
    return [report.family for report in result.reports if report.is_incomplete]


def warm_cache_once(names: Sequence[str]) -> bool:
    job, directory = read_job_config(names)
    signals = Signals()
    return not warm_cache_and_log_result(job, directory, signals) or signals.stops


def warm_cache_after_restart_or_failover() -> None:
    """Monitor Redis, and warm the cache again after each restart or failover.

    Only the key families that list the event in their `warm.after` setting are warmed.
    """
    job, directory = read_job_config()
    fs.makedirs(directory)
    signals = Signals()
    descriptions = {"restart": "has restarted", "failover": "has failed over to this instance"}

    def warm_cache_for_trigger(trigger: Trigger, names: list[str]) -> list[str]:
        wanted = dataclasses.replace(job, families={name: job.families[name] for name in names})
        return warm_cache_and_log_result(wanted, directory, signals, descriptions[trigger])

    watch.watch_for_restart_or_failover(job, directory, warm_cache_for_trigger, lambda: signals.stops)
