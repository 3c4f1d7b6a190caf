"""Run cache warming in a detached process, which short module calls poll for progress."""

from __future__ import annotations

import contextlib
import os
import signal
import sys
import time
import uuid
from collections.abc import Iterable
from dataclasses import dataclass, field

from ...host import fs, wait
from ...host.findings import Finding
from ...redis.connection import ErrorReply
from . import checkpoint
from . import job as warm_job
from .spec import Job, JobResult

# Seconds to keep the result of a finished job.
RESULT_RETENTION_SECONDS = 3600


class JobLost(Exception):
    """A background cache warming job is unknown, or was killed before it wrote its result."""


@dataclass(frozen=True)
class JobState:
    """The file through which a background job reports its progress."""

    # 0 until the process has started.
    pid: int = 0
    ended: bool = False
    result: JobResult = field(default_factory=JobResult)
    # Why the whole job failed.
    error: Finding | None = None


def get_state_path(directory: str, name: str) -> str:
    return os.path.join(directory, f"job-{name}.json")


def start_background_job(job: Job, directory: str, seconds: float = 0) -> str:
    """Start cache warming in a background process and return the job ID.

    Raises Busy if another background job is still running after `seconds`.
    """
    name = uuid.uuid4().hex
    deadline = time.monotonic() + seconds
    with warm_job.hold_warming_lock(os.path.join(directory, "lock"), lambda: time.monotonic() < deadline):
        # Remove old results that were never collected.
        for each in fs.listdir(directory):
            path = os.path.join(directory, each)
            if each.startswith("job-") and time.time() - fs.stat(path).st_mtime > RESULT_RETENTION_SECONDS:
                fs.unlink(path)
        checkpoint.write_record(get_state_path(directory, name), JobState())
        child = os.fork()
        if child:
            os.waitpid(child, 0)
            return name
        # Double fork into a new session. The grandchild inherits the lock.
        os.setsid()
        if os.fork():
            os._exit(0)
        code = 1
        try:
            _detach_standard_streams()
            _run_job_and_record_state(job, directory, get_state_path(directory, name))
            code = 0
        finally:
            os._exit(code)


def _detach_standard_streams() -> None:
    devnull = fs.open_descriptor(os.devnull, os.O_RDWR)
    for number in range(3):
        os.dup2(devnull, number)
    sys.stdin, sys.stdout, sys.stderr = os.fdopen(0), os.fdopen(1, "w"), os.fdopen(2, "w")


def _run_job_and_record_state(job: Job, directory: str, path: str) -> None:
    stops = []
    signal.signal(signal.SIGTERM, lambda *_: stops.append(True))
    signal.signal(signal.SIGHUP, signal.SIG_IGN)

    def write_state(result: JobResult, ended: bool = False, error: Finding | None = None) -> None:
        checkpoint.write_record(path, JobState(os.getpid(), ended, result, error))

    try:
        write_state(JobResult())
        write_state(warm_job.warm_all_key_families(job, directory, write_state, lambda: bool(stops)), ended=True)
    except (OSError, ErrorReply) as error:
        write_state(JobResult(), ended=True, error=Finding.from_error("CACHE_WARM_FAILED", error))
    except Exception as error:  # The output of a detached process is discarded.
        write_state(JobResult(), ended=True, error=warm_job.describe_unexpected_error("cache warming failed", error))
        raise


def poll_job_state(directory: str, name: str, seconds: float) -> JobState:
    """Wait up to `seconds` for a warming job to end, and return the job's state.

    Raises JobLost if the job is unknown or was killed. The final state is deleted when it is returned.
    """
    path = get_state_path(directory, name)
    state = wait.until(lambda: _read_live_state(path), seconds, accept=lambda state: state.ended)
    if state.ended:
        fs.unlink(path)
    return state


def _read_live_state(path: str) -> JobState:
    state = checkpoint.read_record(path, JobState)
    if not state:
        raise JobLost(
            Finding(
                "CACHE_WARM_JOB_UNKNOWN", "the cache warming job does not exist", "Run cistern.core.cache_warm again"
            )
        )
    if state.ended or not state.pid or _is_running(state.pid):
        return state
    # The job may have ended since the file was read.
    state = checkpoint.read_record(path, JobState)
    if state and state.ended:
        return state
    fs.unlink(path)
    raise JobLost(Finding("CACHE_WARM_KILLED", "cache warming was killed; rerun to resume"))


def request_job_stop(directory: str, name: str) -> None:
    """Signal a background cache warming job to stop after its current batch of keys."""
    state = checkpoint.read_record(get_state_path(directory, name), JobState)
    # The service user can write the state, so it could name any process.
    if state and state.pid and _has_lock_open(state.pid, directory):
        with contextlib.suppress(ProcessLookupError):
            os.kill(state.pid, signal.SIGTERM)


def _has_lock_open(pid: int, directory: str) -> bool:
    lock = os.path.join(fs.realpath(directory), "lock")
    for path in fs.glob(f"/proc/{pid}/fd/*"):
        with contextlib.suppress(OSError):
            if os.readlink(path) == lock:
                return True
    return False


def stop_and_wait(directory: str, names: Iterable[str]) -> None:
    """Stop background cache warming jobs, and wait up to ten seconds for each to exit."""
    for name in names:
        request_job_stop(directory, name)
        poll_job_state(directory, name, 10)


def list_running_jobs(directory: str) -> list[str]:
    """Return the IDs of the background cache warming jobs that are still running."""
    if not fs.isdir(directory):
        return []
    found = [name[4:-5] for name in fs.listdir(directory) if name.startswith("job-")]
    states = {name: checkpoint.read_record(get_state_path(directory, name), JobState) for name in found}
    return [name for name, each in states.items() if each and each.pid and not each.ended and _is_running(each.pid)]


def _is_running(pid: int) -> bool:
    try:
        os.kill(pid, 0)
    except ProcessLookupError:
        return False
    return True


def create_state_directory(directory: str) -> None:
    """Create the directory for an instance's cache warming state, with the same owner as its parent directory.

    Other users cannot read either directory, because the saved progress contains Redis key names.
    """
    if not fs.isdir(directory):
        fs.makedirs(os.path.dirname(directory), 0o700)
        parent = fs.stat(os.path.dirname(directory))
        fs.makedirs(directory, 0o700, (parent.st_uid, parent.st_gid))
