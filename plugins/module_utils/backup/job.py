"""Configuration, persistent state, locking and result handling of a backup job.

The configuration and secrets are systemd credentials. The state directory is readable only by the service and root.
"""

import contextlib
import fcntl
import json
import os
import re
import sys
import time

from ..host import fs
from ..host.codes import add_context_to_message, add_default_error_code
from ..host.findings import Finding
from .errors import BackupFailed, NotReachable

# How long to wait for another job of the same instance, such as a verification.
LOCK_SECONDS = 3600
CHILD_EXIT_TIMEOUT_SECONDS = 10


class Job:
    """Base class of the Redis and Citus backup jobs. Each key of the job's configuration becomes an attribute."""

    def __init__(self, declared, credentials, state):
        self.declared, self.state = declared, state
        self._credentials = credentials
        # Set by request(), and returned in the result.
        self.request_id = ""

    def __getattr__(self, name):
        try:
            return self.declared[name]
        except KeyError as error:
            raise AttributeError(name) from error

    def secret(self, name):
        return read_text(os.path.join(self._credentials, name))

    def path(self, *names):
        return os.path.join(self.state, *names)

    def update_state(self, **facts):
        """Merge the keyword arguments into the job's JSON state file, atomically and under a file lock."""
        with fs.open(self.path("facts.lock"), "w", encoding="utf-8") as file:
            fcntl.flock(file, fcntl.LOCK_EX)
            fs.write_text(self.path("facts.json"), json.dumps({**self.load_state(), **facts}), 0o600, durable=True)

    def load_state(self):
        try:
            return json.loads(read_text(self.path("facts.json")))
        except (OSError, ValueError):
            return {}

    def request(self):
        """Read and delete the JSON file with this run's parameters. Return {} if there is no such file.

        Root writes the file, which may contain secrets.
        """
        try:
            found = json.loads(read_text(self.path("request.json")))
        except FileNotFoundError:
            return {}
        fs.unlink(self.path("request.json"))
        self.request_id = found.pop("id", "")
        return found

    def result(self, operation, **found):
        """Write a backup operation's result to a file, for the Ansible module that started the operation."""
        found = {
            "invocation": os.environ.get("INVOCATION_ID", ""),
            "at": time.time(),
            "asked": self.request_id,
            **found,
        }
        fs.write_text(self.path(f"{operation}.json"), json.dumps(found), 0o600)

    @contextlib.contextmanager
    def locked(self, name="lock", seconds=None):
        """Hold a file lock so that only one backup job runs for this server. A killed job releases the lock."""
        with fs.open(self.path(name), "w", encoding="utf-8") as file:
            until = time.monotonic() + (LOCK_SECONDS if seconds is None else seconds)
            while True:
                try:
                    fcntl.flock(file, fcntl.LOCK_EX | fcntl.LOCK_NB)
                    break
                except BlockingIOError as error:
                    if time.monotonic() > until:
                        raise BackupFailed(
                            Finding("BACKUP_LOCK_TIMEOUT", "timed out waiting for another backup job")
                        ) from error
                    time.sleep(0.5)
            yield


def load_job(kind):
    """Read a backup job's configuration from systemd credentials, and return it as an instance of the class `kind`."""
    credentials = os.environ["CREDENTIALS_DIRECTORY"]
    lines = read_text(os.path.join(credentials, "job.json")).splitlines()
    declared = json.loads("\n".join(line for line in lines if not line.startswith("#")))
    return kind(declared, credentials, os.environ["STATE_DIRECTORY"])


def read_text(path):
    with fs.open(path, encoding="utf-8") as file:
        return file.read()


def run_operation_and_write_result(operation, main, kind):
    """Run a backup operation by calling `main(job)`, and write the result to a file for the Ansible module.

    `kind` is the job's class. On failure, exit with status 1 and a one-line message.
    """
    job = load_job(kind)
    job.operation = operation
    try:
        found = main(job)
    except (BackupFailed, OSError) as error:
        text = add_default_error_code("[BACKUP_FAILED]", error)
        job.result(operation, ok=False, text=text, unreachable=isinstance(error, NotReachable))
        sys.exit(add_context_to_message(f"{job.deployment}: {operation}", text))
    finally:
        _wait_for_child_processes()
    job.result(operation, ok=True, **found)
    print(add_context_to_message(job.deployment, found["text"]), flush=True)
    if found.get("warning"):
        print(found["warning"], flush=True)


def _wait_for_child_processes():
    """Wait until all child processes in this systemd unit's cgroup have exited.

    The ssh process that restic starts exits slightly after restic. If it outlives this process, systemd may not notice
    that the unit has finished.
    """
    until = time.monotonic() + CHILD_EXIT_TIMEOUT_SECONDS
    with contextlib.suppress(OSError, IndexError):
        groups = read_text("/proc/self/cgroup")
        # If systemd has a named cgroup v1 hierarchy, its units are there and not in the unified one.
        own = [f"/systemd{path}" for path in re.findall(r"^\d+:name=systemd:(/.*)$", groups, re.MULTILINE)]
        path = [*own, *re.findall(r"^0::(/.*)$", groups, re.MULTILINE)][0]
        while len(read_text(f"/sys/fs/cgroup{path}/cgroup.procs").split()) > 1 and time.monotonic() < until:
            time.sleep(0.02)
