"""Run a cache warming job: load each key family (keys that share a pattern) into one Redis instance in turn.

The instance's state directory has a lock, a checkpoint and digests for each family, so that jobs for different
families run at the same time.
"""

from __future__ import annotations

import contextlib
import dataclasses
import fcntl
import math
import os
from collections.abc import Callable, Iterator, Mapping
from time import monotonic as clock

from ...host import fs, wait
from ...host.findings import Finding
from ...redis.connection import Connection, ErrorReply
from ..policy import Family
from . import checkpoint, renewal, sources
from .commands import InvalidRow, Packer, count_missing_keys
from .slots import Slots
from .spec import Estimate, Job, JobResult, Report, Sample
from .warmer import NO_KEYS, FamilyWarmer

# Rows whose keys check mode looks up.
PROBED_ROWS = 200


class Busy(Exception):
    """Another run holds the lock."""


@contextlib.contextmanager
def hold_warming_lock(path: str, keeps_waiting: Callable[[], bool]) -> Iterator[None]:
    """Hold the lock on a file. Raises Busy if another run holds it and `keeps_waiting()` returns False."""
    descriptor = fs.open_descriptor(path, os.O_RDONLY | os.O_CREAT | os.O_NOFOLLOW, 0o644)
    if os.fstat(descriptor).st_uid == os.geteuid():
        # The service user must be able to open a lock that root has created. The directory keeps other users out.
        os.fchmod(descriptor, 0o644)
    try:
        for _elapsed in wait.poll(math.inf, 0.2):
            with contextlib.suppress(BlockingIOError):
                fcntl.flock(descriptor, fcntl.LOCK_EX | fcntl.LOCK_NB)
                break
            if not keeps_waiting():
                raise Busy
        yield
    finally:
        os.close(descriptor)


def connect_to_instance(job: Job, seconds: float = 30) -> Connection:
    """Connect to the Redis instance. Raises OSError or ErrorReply with a Finding."""
    connection = None
    try:
        connection = Connection(job.host, job.port, job.user, job.password, seconds)
        connection.call("PING")
    except (OSError, ErrorReply) as error:
        if connection:
            connection.close()
        raise type(error)(
            Finding("CACHE_SERVER_UNAVAILABLE", f"cannot connect to {job.host} port {job.port}: {error}")
        ) from error
    return connection


def make_cancel_and_timeout_check(job: Job, stops: Callable[[], bool] | None = None) -> Callable[[], Finding | None]:
    """Return a function that returns the reason to stop (cancellation or timeout), or None to continue."""
    deadline = clock() + job.timeout

    def get_stop_reason() -> Finding | None:
        if stops and stops():
            return Finding("CACHE_WARM_CANCELLED", "the run was cancelled")
        if clock() >= deadline:
            return Finding(
                "CACHE_WARM_TIMEOUT",
                f"cache warming timed out after {job.timeout} s (limited by cache_warm_timeout); rerun to resume",
            )
        return None

    return get_stop_reason


def warm_all_key_families(
    job: Job,
    directory: str,
    on_progress: Callable[[JobResult], None] | None = None,
    stops: Callable[[], bool] | None = None,
    probe: bool = False,
) -> JobResult:
    """Load all of a warming job's cache key families into Redis. Does nothing on a replica.

    `on_progress` is called after each update. If `probe` is true, families that are already warm are skipped.
    """
    reports = [Report(name) for name in job.families]
    get_stop_reason = make_cancel_and_timeout_check(job, stops)
    with connect_to_instance(job) as connection:
        if not connection.is_primary():
            return JobResult(reports, primary=False)
        result = JobResult(reports, slots=Slots(connection).format_ranges())
        report_progress = (lambda: on_progress(result)) if on_progress else None
        evicted_before = _count_evictions(connection)
        run_id = connection.info("server").get_text("run_id")
        for number, report in enumerate(reports):
            path = os.path.join(directory, f"family-{report.family}")
            checkpoints = checkpoint.Checkpoint(f"{path}.checkpoint", run_id)
            digests = renewal.Digests(f"{path}.digests") if job.families[report.family].is_scheduled else None
            try:
                with hold_warming_lock(f"{path}.lock", lambda: not get_stop_reason()):
                    source = sources.open_row_source(job, report.family)
                    FamilyWarmer(
                        connection, job, report, source, checkpoints, report_progress, get_stop_reason, probe, digests
                    ).run()
            except sources.Failed as error:
                report.state, report.reason = "failed", error.finding
            except Busy:
                problem = "another run was still warming the key family when this run timed out or was cancelled"
                report.state, report.reason = "failed", Finding("CACHE_WARM_LOCK_TIMEOUT", problem)
            if report.state == "interrupted":
                for rest in reports[number + 1 :]:
                    rest.state, rest.reason = report.state, report.reason
                break
        # The eviction count is optional, and a restart resets the server's counter.
        with contextlib.suppress(OSError, ErrorReply, KeyError, ValueError):
            return dataclasses.replace(result, evicted=max(0, _count_evictions(connection) - evicted_before))
        return result


def _count_evictions(connection: Connection) -> int:
    return connection.info("stats").get_int("evicted_keys")


def preview_warming(job: Job, samples: Mapping[str, Sample]) -> list[Estimate] | None:
    """Estimate what cache warming would load, for check mode. Return None on a replica.

    `samples` has the families whose source file is not on this host.
    """
    with connect_to_instance(job) as connection:
        if not connection.is_primary():
            return None
        slots = Slots(connection)
        return [_estimate_family(connection, slots, job, name, samples.get(name)) for name in job.families]


def _estimate_family(connection: Connection, slots: Slots, job: Job, name: str, sample: Sample | None) -> Estimate:
    if sample:
        rows, is_certain, keys = sample.rows, True, [key.encode() for key in sample.keys]
    else:
        try:
            source = sources.open_row_source(job, name)
            rows, is_certain = source.count_rows()
            keys = list(build_keys_for_first_rows(source, job.families[name]))
        except sources.Failed as error:
            return Estimate(name, error=error.finding)
    if not keys and rows <= PROBED_ROWS:
        return Estimate(name, error=NO_KEYS)
    if connection.is_idle():
        connection.reconnect_if_closed()
    keys = [key for key in keys if slots.owns_key(key)]
    return Estimate(name, rows, is_certain, probed=len(keys), missing=count_missing_keys(connection, keys))


def sample_data_files(families: Mapping[str, Family]) -> dict[str, Sample]:
    """Read the source files on the controller."""
    samples = {}
    for name, family in families.items():
        if family.warm and family.warm.file:
            source = sources.File(family.warm.file)
            keys = [key.decode() for key in build_keys_for_first_rows(source, family)]
            samples[name] = Sample(source.count_rows()[0], keys)
    return samples


def build_keys_for_first_rows(source: sources.Source, family: Family, count: int = PROBED_ROWS) -> Iterator[bytes]:
    """Yield the Redis keys for the first `count` rows of a warming source."""
    packer = Packer(family)
    with contextlib.closing(source.iter_rows()) as rows:
        for number, (row, _position) in enumerate(rows):
            if number >= count:
                return
            if not isinstance(row, Finding) and row.get("value") is not None:
                with contextlib.suppress(InvalidRow, UnicodeEncodeError):
                    yield packer.build_key_for_row(row)


def describe_unexpected_error(subject: str, error: Exception) -> Finding:
    return Finding(
        "CACHE_WARM_INTERNAL_ERROR", f"{subject} because of a bug in Cistern: {type(error).__name__}: {error}"
    )
