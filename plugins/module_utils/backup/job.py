"""What a unit of a backup is told, what it remembers, and how its run begins and ends.

The job and the secrets are credentials of the unit; what it remembers lies in its state folder, which it
and root can read.
"""

import contextlib
import fcntl
import json
import os
import re
import sys
import time

from ..host import atomic
from ..host.codes import with_context, with_default
from .errors import BackupFailed, NotReachable

# A run waits for another of the same instance, such as a verification that has begun.
LOCK_SECONDS = 3600
LAST_SECONDS = 10


class Job:
    """The job of a server: its keys are attributes. That of each kind of server adds the carrier of its backups."""

    def __init__(self, declared, credentials, state):
        self.declared, self.state = declared, state
        self._credentials = credentials
        # of the request that was read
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

    def remember(self, **facts):
        """Lay facts over what is remembered; they outlive a loss of power, and another run that does the same."""
        with open(self.path("facts.lock"), "w", encoding="utf-8") as file:
            fcntl.flock(file, fcntl.LOCK_EX)
            atomic.write(self.path("facts.json"), json.dumps({**self.remembered(), **facts}), 0o600, durable=True)

    def remembered(self):
        try:
            return json.loads(read_text(self.path("facts.json")))
        except (OSError, ValueError):
            return {}

    def request(self):
        """Return what root has left to be done, {} for nothing. It may hold secrets, and is gone once it was read."""
        try:
            found = json.loads(read_text(self.path("request.json")))
        except FileNotFoundError:
            return {}
        os.unlink(self.path("request.json"))
        self.request_id = found.pop("id", "")
        return found

    def result(self, verb, **found):
        """Leave what came of a verb for the module that asked for it."""
        found = {
            "invocation": os.environ.get("INVOCATION_ID", ""),
            "at": time.time(),
            "asked": self.request_id,
            **found,
        }
        atomic.write(self.path(f"{verb}.json"), json.dumps(found), 0o600)

    @contextlib.contextmanager
    def locked(self, name="lock", seconds=None):
        """Hold a lock of the server, which the kernel takes back from a run that is killed."""
        with open(self.path(name), "w", encoding="utf-8") as file:
            until = time.monotonic() + (LOCK_SECONDS if seconds is None else seconds)
            while True:
                try:
                    fcntl.flock(file, fcntl.LOCK_EX | fcntl.LOCK_NB)
                    break
                except BlockingIOError as error:
                    if time.monotonic() > until:
                        raise BackupFailed("[BACKUP_LOCK_TIMEOUT] another run of this backup does not end") from error
                    time.sleep(0.5)
            yield


def read(kind):
    """Return the job, of the class of its kind of server, of the unit that this runs in."""
    credentials = os.environ["CREDENTIALS_DIRECTORY"]
    lines = read_text(os.path.join(credentials, "job.json")).splitlines()
    declared = json.loads("\n".join(line for line in lines if not line.startswith("#")))
    return kind(declared, credentials, os.environ["STATE_DIRECTORY"])


def read_text(path):
    with open(path, encoding="utf-8") as file:
        return file.read()


def run(verb, main, kind):
    """Run a verb, leave its result, and end with 1 and one sentence where it fails."""
    job = read(kind)
    job.verb = verb
    try:
        found = main(job)
    except (BackupFailed, OSError) as error:
        text = with_default("[BACKUP_FAILED]", error)
        job.result(verb, ok=False, text=text, unreachable=isinstance(error, NotReachable))
        sys.exit(with_context(f"{job.deployment}: {verb}", text))
    finally:
        _wait_alone()
    job.result(verb, ok=True, **found)
    print(with_context(job.deployment, found["text"]), flush=True)
    if found.get("warning"):
        print(found["warning"], flush=True)


def _wait_alone():
    """Wait until nobody else is left in the unit: the ssh of a repository outlives restic by a moment.

    systemd, which waits for the last of them, does not always hear of its end where the first one has ended before.
    """
    until = time.monotonic() + LAST_SECONDS
    with contextlib.suppress(OSError, IndexError):
        groups = read_text("/proc/self/cgroup")
        # where there is a hierarchy of systemd's own, its units are there, and not in the unified one
        own = [f"/systemd{path}" for path in re.findall(r"^\d+:name=systemd:(/.*)$", groups, re.MULTILINE)]
        path = [*own, *re.findall(r"^0::(/.*)$", groups, re.MULTILINE)][0]
        while len(read_text(f"/sys/fs/cgroup{path}/cgroup.procs").split()) > 1 and time.monotonic() < until:
            time.sleep(0.02)
