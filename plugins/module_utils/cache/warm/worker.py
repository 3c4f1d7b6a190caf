"""Run cache warming in a detached process, which short module calls poll for progress."""

import contextlib
import os
import signal
import sys
import time
import uuid

from ...host import fs
from ...host.codes import add_default_error_code
from ...host.findings import Finding
from ...redis import connection
from . import checkpoint
from . import job as warm_job

# Seconds to keep the result of a finished job.
RESULT_RETENTION_SECONDS = 3600


class JobLost(Exception):
    """A background cache warming job is unknown, or was killed before it wrote its result."""


def get_state_path(directory, name):
    return os.path.join(directory, f"job-{name}.json")


def start_background_job(job, directory):
    """Start cache warming in a background process and return the job ID. Raises Busy if a job is already running."""
    name = uuid.uuid4().hex
    with warm_job.hold_warming_lock(directory):
        # Remove old results that were never collected.
        for each in fs.listdir(directory):
            path = os.path.join(directory, each)
            if each.startswith("job-") and time.time() - fs.stat(path).st_mtime > RESULT_RETENTION_SECONDS:
                fs.unlink(path)
        state = {"pid": 0, "ended": False, "reports": [], "evicted": 0, "primary": True}
        checkpoint.write_json_file(get_state_path(directory, name), state)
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


def _detach_standard_streams():
    devnull = fs.open_descriptor(os.devnull, os.O_RDWR)
    for number in range(3):
        os.dup2(devnull, number)
    sys.stdin, sys.stdout, sys.stderr = os.fdopen(0), os.fdopen(1, "w"), os.fdopen(2, "w")


def _run_job_and_record_state(job, directory, path):
    stops = []
    signal.signal(signal.SIGTERM, lambda *_: stops.append(True))
    signal.signal(signal.SIGHUP, signal.SIG_IGN)

    def write_state(result, **more):
        checkpoint.write_json_file(path, {"pid": os.getpid(), "ended": False, "why": "", **result, **more})

    try:
        write_state({"reports": [], "evicted": 0, "primary": True})
        write_state(warm_job.warm_all_key_families(job, directory, write_state, lambda: bool(stops)), ended=True)
    except (OSError, connection.ErrorReply) as error:
        why = add_default_error_code("[CACHE_WARM_FAILED]", error)
        write_state({"reports": [], "evicted": 0, "primary": True}, ended=True, why=why)
    except Exception as error:  # noqa: BLE001 - the output of a detached process is discarded
        why = (
            f"[CACHE_WARM_INTERNAL_ERROR] cache warming failed because of a bug in Cistern: {type(error).__name__}: "
            f"{error}"
        )
        write_state({"reports": [], "evicted": 0, "primary": True}, ended=True, why=why)
        raise


def poll_job_state(directory, name, until):
    """Wait until a warming job ends or the monotonic time `until` is reached, and return the job's state.

    Raises JobLost if the job is unknown or was killed.
    The final state is deleted when it is returned.
    """
    path = get_state_path(directory, name)
    while True:
        state = checkpoint.read_json_file(path)
        if state.get("ended"):
            fs.unlink(path)
            return state
        if not state:
            raise JobLost(Finding("CACHE_WARM_JOB_UNKNOWN", "the cache warming job does not exist"))
        if state["pid"] and not _is_running(state["pid"]) and not checkpoint.read_json_file(path).get("ended"):
            fs.unlink(path)
            raise JobLost(Finding("CACHE_WARM_KILLED", "cache warming was killed; rerun to resume"))
        if time.monotonic() >= until:
            return state
        time.sleep(0.1)


def request_job_stop(directory, name):
    """Signal a background cache warming job to stop after its current batch of keys."""
    state = checkpoint.read_json_file(get_state_path(directory, name))
    # The service user can write the state, so it could name any process.
    if state.get("pid") and _has_lock_open(int(state["pid"]), directory):
        with contextlib.suppress(ProcessLookupError):
            os.kill(state["pid"], signal.SIGTERM)


def _has_lock_open(pid: int, directory: str) -> bool:
    lock = os.path.join(fs.realpath(directory), "lock")
    for path in fs.glob(f"/proc/{pid}/fd/*"):
        with contextlib.suppress(OSError):
            if os.readlink(path) == lock:
                return True
    return False


def stop_and_wait(directory, names):
    """Stop background cache warming jobs, and wait up to ten seconds for each to exit."""
    for name in names:
        request_job_stop(directory, name)
        poll_job_state(directory, name, time.monotonic() + 10)


def list_running_jobs(directory):
    """Return the IDs of the background cache warming jobs that are still running."""
    if not fs.isdir(directory):
        return []
    found = [name[4:-5] for name in fs.listdir(directory) if name.startswith("job-")]
    state = {name: checkpoint.read_json_file(get_state_path(directory, name)) for name in found}
    return [name for name, each in state.items() if each.get("pid") and not each["ended"] and _is_running(each["pid"])]


def _is_running(pid):
    try:
        os.kill(pid, 0)
    except ProcessLookupError:
        return False
    return True
