"""Run a cache warming job: load each key family (keys that share a pattern) into one Redis instance in turn.

A job is {host, port, user, password, families, database, rate, memory, seconds}. `families` has the policy's format.
`database` includes the password and the statement timeout in `seconds`. The job's optional `seconds` limits the whole
run. The instance's state directory holds its lock and checkpoints.
"""

import contextlib
import fcntl
import os
import time
from time import monotonic as clock

from ...host import fs
from ...host.findings import Finding
from ...redis.connection import Connection, ErrorReply
from . import checkpoint, sources
from . import warmer as warm
from .commands import InvalidRow, Packer, count_missing_keys
from .slots import Slots

# Seconds that warming after a restart or failover waits for the lock.
LOCK_WAIT_SECONDS = 600


class Busy(Exception):
    """Another run is warming this instance."""


@contextlib.contextmanager
def hold_warming_lock(directory, seconds=0):
    """Hold the instance's cache warming lock and yield its file descriptor. Raises Busy after `seconds`."""
    descriptor = fs.open_descriptor(os.path.join(directory, "lock"), os.O_RDONLY | os.O_CREAT | os.O_NOFOLLOW, 0o644)
    if os.fstat(descriptor).st_uid == os.geteuid():
        # The service user must be able to open the lock, regardless of the creator's umask.
        os.fchmod(descriptor, 0o644)
    deadline = time.monotonic() + seconds
    try:
        while True:
            try:
                fcntl.flock(descriptor, fcntl.LOCK_EX | fcntl.LOCK_NB)
                break
            except BlockingIOError as error:
                if time.monotonic() >= deadline:
                    raise Busy(Finding("CACHE_WARM_LOCKED", "another run is warming this cache")) from error
                time.sleep(0.2)
        yield descriptor
    finally:
        os.close(descriptor)


def connect_to_instance(job, seconds=30):
    """Connect to the Redis instance. Raises OSError or redis_connection.ErrorReply with a coded message."""
    connection = None
    try:
        connection = Connection(job["host"], job["port"], job.get("user"), job["password"], seconds)
        connection.call("PING")
    except (OSError, ErrorReply) as error:
        if connection:
            connection.close()
        raise type(error)(
            Finding("CACHE_SERVER_UNAVAILABLE", f"cannot connect to {job['host']} port {job['port']}: {error}")
        ) from error
    return connection


def make_cancel_and_timeout_check(job, stops=None):
    """Return a function that returns the reason to stop (cancellation or timeout), or '' to continue."""
    seconds = job.get("seconds")
    deadline = float("inf") if seconds is None else clock() + seconds

    def get_stop_reason():
        if stops and stops():
            return "[CACHE_WARM_CANCELLED] the run was cancelled"
        if clock() >= deadline:
            return (
                f"[CACHE_WARM_TIMEOUT] cache warming timed out after {seconds} s (limited by cache_warm_timeout); "
                "rerun to resume"
            )
        return ""

    return get_stop_reason


def warm_all_key_families(job, directory, on_report=None, stops=None, probe=False):
    """Load all of a warming job's cache key families into Redis. Does nothing on a replica.

    Return {reports, evicted, primary}: one progress report per family, the number of keys that Redis evicted meanwhile,
    and whether the server is a primary. For a primary, `slots` has its hash slots.

    `on_report(result)` is called after each update. If `probe` is true, families that are already warm are skipped.
    """
    reports = [warm.create_progress_report(name) for name in job["families"]]
    result = {"reports": reports, "evicted": 0, "primary": True}
    get_stop_reason = make_cancel_and_timeout_check(job, stops)
    report_all = (lambda _report: on_report(result)) if on_report else None
    connection = connect_to_instance(job)
    try:
        result["primary"] = connection.is_primary()
        if not result["primary"]:
            return result
        result["slots"] = Slots(connection).format_ranges()
        before = int(connection.info("stats")["evicted_keys"])
        checkpoints = checkpoint.Checkpoint(
            os.path.join(directory, "checkpoint.json"), connection.info("server")["run_id"]
        )
        for report, family in zip(reports, job["families"].values()):
            try:
                source = sources.open_row_source(family, job["database"])
            except sources.Failed as error:
                report.update(state="failed", why=str(error))
                continue
            warmer = warm.FamilyWarmer(connection, report, family, job, checkpoints, report_all, get_stop_reason, probe)
            warmer.load_source_into_redis(source)
            if report["state"] in ("interrupted", "full"):
                for rest in reports[reports.index(report) + 1 :]:
                    rest.update(state=report["state"], why=report["why"])
                break
        # The eviction count is optional, and a restart resets the server's counter.
        with contextlib.suppress(OSError, ErrorReply, KeyError, ValueError):
            result["evicted"] = max(0, int(connection.info("stats")["evicted_keys"]) - before)
    finally:
        connection.close()
    return result


def preview_warming(job, samples):
    """Estimate what cache warming would load, for check mode. Return None on a replica.

    Otherwise return one dict per cache key family:

    * family: its name
    * rows: the number of rows in its data source
    * certain: whether that number is exact
    * probed: how many of its keys were looked up in Redis
    * missing: how many of those do not exist
    * why: an error message, or ""

    If a family's source file is not on this host, pass its row count and keys in `samples`, as {family: {rows, keys}}.
    """
    connection, found = connect_to_instance(job), []
    try:
        if not connection.is_primary():
            return None
        slots = Slots(connection)
        for name, family in job["families"].items():
            counts = {"family": name, "rows": 0, "certain": False, "probed": 0, "missing": 0, "why": ""}
            found.append(counts)
            try:
                if name in samples:
                    counts["rows"], counts["certain"] = samples[name]["rows"], True
                    keys = [key.encode() for key in samples[name]["keys"]]
                else:
                    source = sources.open_row_source(family, job["database"])
                    counts["rows"], counts["certain"] = source.count_rows()
                    keys = list(build_keys_for_first_rows(source, family))
                if connection.is_idle():
                    connection.reconnect_if_closed()
                keys = [key for key in keys if slots.owns_key(key)]
                counts.update(probed=len(keys), missing=count_missing_keys(connection, keys))
            except sources.Failed as error:
                counts["why"] = str(error)
    finally:
        connection.close()
    return found


def build_keys_for_first_rows(source, family, count=200):
    """Yield the Redis keys for the first `count` rows of a warming source."""
    packer = Packer(family)
    with contextlib.closing(source.iter_rows()) as rows:
        for number, (row, _position) in enumerate(rows):
            if number >= count:
                return
            if row.__class__ is dict and row.get("value") is not None:
                with contextlib.suppress(InvalidRow, UnicodeEncodeError):
                    yield packer.build_key_for_row(row)
