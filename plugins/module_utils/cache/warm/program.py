"""The cache warming services: `warm` runs on a timer, and `warm-watch` warms after a Redis restart or failover.

The job and its passwords are systemd credentials. Each family's result is logged to the journal.
"""

import json
import os
import signal
import sys

from ...host import fs
from ...host.codes import add_context_to_message, add_default_error_code
from ...host.findings import Finding
from ...redis import connection
from . import job as warm_job
from . import watch
from .describe import describe_result

# Syslog level prefixes for the journal.
INFO, WARNING, ERROR = "<6>", "<4>", "<3>"
LEVELS = {"full": WARNING, "interrupted": WARNING, "failed": ERROR}


def log_message(level, text):
    print(f"{level if 'JOURNAL_STREAM' in os.environ else ''}{text}", flush=True)


def read_job_config(names=()):
    """Load the warming job's configuration and passwords from systemd credentials.

    Return (job, state directory). If `names` is given, the job contains only those cache key families.
    """
    text = _read_credential("job.json")
    job = json.loads("\n".join(line for line in text.splitlines() if not line.startswith("#")))
    unknown = [name for name in names if name not in job["families"]]
    if unknown:
        raise SystemExit(
            Finding(
                "CACHE_FAMILY_NOT_WARMED", f"cache warming is not configured for the key families {', '.join(unknown)}"
            )
        )
    job["families"] = {name: job["families"][name] for name in names or job["families"]}
    job["password"] = _read_credential("redis.password")
    if job["database"]:
        job["database"]["password"] = _read_credential("database.password")
        if job["database"].pop("ca"):
            job["database"]["sslrootcert"] = os.path.join(os.environ["CREDENTIALS_DIRECTORY"], "database.crt")
    return job, os.environ["STATE_DIRECTORY"].split(":")[0] + f"/{job['name']}"


def _read_credential(name):
    with fs.open(os.path.join(os.environ["CREDENTIALS_DIRECTORY"], name), encoding="utf-8") as file:
        return file.read().rstrip("\n")


class Signals:
    """Handles SIGTERM and SIGINT by setting the flag `stops`, so that warming can stop cleanly."""

    def __init__(self):
        self.stops = False
        for number in (signal.SIGTERM, signal.SIGINT):
            signal.signal(number, self._request_stop)

    def _request_stop(self, *_):
        self.stops = True


def warm_cache_and_log_result(job, directory, signals, why="", wait=0):
    """Warm the cache and log the result. Return False if warming failed or was interrupted."""
    if why:
        log_message(
            INFO, f"[CACHE_WARM_START] {job['deployment']} {why}: warming the key families {', '.join(job['families'])}"
        )
    try:
        fs.makedirs(directory)
        with warm_job.hold_warming_lock(directory, min(wait, job.get("seconds", wait))):
            result = warm_job.warm_all_key_families(job, directory, stops=lambda: signals.stops, probe=bool(why))
    except (warm_job.Busy, connection.ErrorReply, OSError) as error:
        # Busy is not a failure, because the other run warms the cache.
        log_message(
            WARNING,
            add_context_to_message(
                f"{job['deployment']} was not warmed", add_default_error_code("[CACHE_WARM_FAILED]", error)
            ),
        )
        return isinstance(error, warm_job.Busy)
    except Exception as error:  # noqa: BLE001 - a crash would put the watcher into a restart loop
        log_message(
            ERROR,
            f"[CACHE_WARM_INTERNAL_ERROR] {job['deployment']} was not warmed because of a bug in Cistern: "
            f"{type(error).__name__}: {error}",
        )
        return False
    if not result["primary"]:
        log_message(INFO, f"[CACHE_WARM_REPLICA_SKIPPED] skipped warming {job['deployment']}: this server is a replica")
        return True
    for report in result["reports"]:
        log_message(LEVELS.get(report["state"], INFO), describe_result(report))
    if result["evicted"]:
        log_message(WARNING, f"[CACHE_WARM_KEYS_EVICTED] the server evicted {result['evicted']} keys during warming")
    return not any(report["state"] in ("failed", "interrupted") for report in result["reports"])


def warm_cache_once(*names):
    job, directory = read_job_config(names)
    signals = Signals()
    return warm_cache_and_log_result(job, directory, signals) or signals.stops


def warm_cache_after_restart_or_failover():
    """Monitor Redis, and warm the cache again after each restart or failover.

    Only the key families that list the event in their `warm.after` setting are warmed.
    """
    job, directory = read_job_config()
    fs.makedirs(directory)
    signals = Signals()
    descriptions = {"restart": "has restarted", "failover": "has failed over to this instance"}

    def warm_cache_for_trigger(trigger):
        names = [name for name, family in job["families"].items() if trigger in (family["warm"].get("after") or ())]
        wanted = {**job, "families": {name: job["families"][name] for name in names}}
        if not names:
            return True
        # A failure is logged but not retried on every poll. The timer retries it.
        warm_cache_and_log_result(wanted, directory, signals, descriptions[trigger], wait=warm_job.LOCK_WAIT_SECONDS)
        return not signals.stops

    watch.watch_for_restart_or_failover(job, directory, warm_cache_for_trigger, lambda: signals.stops)
    return True


def main(operation, arguments):
    operations = {"warm": warm_cache_once, "warm-watch": warm_cache_after_restart_or_failover}
    sys.exit(0 if operations[operation](*arguments) else 1)
