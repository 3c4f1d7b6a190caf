"""Run backup jobs from an Ansible module by starting their systemd units. Only the units have the credentials."""

from __future__ import annotations

import json
import math
import os
import shutil
import uuid
from contextlib import AbstractContextManager
from dataclasses import dataclass
from typing import IO, TypeVar

from . import activity, fs, lock, records, systemd, wait
from .errors import Refused
from .findings import Finding

# Bytes that must remain free after a copy.
MIN_FREE_BYTES = 256 << 20
# Covers systemd's timeout for stopping a unit.
STOP_TIMEOUT_SECONDS = 100


@dataclass(frozen=True)
class JobResult:
    """Base class of the results of backup operations. `message` is the summary, or the error of a failed job."""

    message: Finding


@dataclass(frozen=True)
class BackupResult(JobResult):
    """The result of an operation that may detect a loss of data."""

    warning: Finding | None


@dataclass(frozen=True)
class SizeDrop:
    """An amount that is much smaller in a backup than in an earlier one. See backup/shrink.py."""

    # For example "keys" or "keys in database 0".
    measure: str
    before: int
    after: int
    # The name of the backup that had the amount `before`.
    earlier: str = ""

    def __str__(self) -> str:
        return f"{self.after} {self.measure}, down from {self.before} in {self.earlier}"


@dataclass(frozen=True)
class JobStatus:
    """The fields that every result file contains besides those of its JobResult."""

    ok: bool
    # The ID of the request, or "" if the job read none.
    asked: str = ""
    # The formatted message, for people who read the file.
    text: str = ""
    # systemd's invocation ID and the Unix time distinguish the result from the previous one.
    invocation: str = ""
    at: float = 0
    # Whether the job failed because the repository was unreachable.
    unreachable: bool = False
    # Whether the job came as far as looking for a request.
    has_sought_request: bool = False


Result = TypeVar("Result", bound=JobResult)


class BackupJobRunner:
    """Runs the backup operations of one Redis or PostgreSQL server by starting their systemd units.

    `unit` is the template unit's name before the @, `state` is the state directory, and `playbook` installs the jobs.
    """

    def __init__(self, unit: str, state: str, playbook: str = "redis") -> None:
        self._unit, self.state, self._playbook = unit, state, playbook
        # The job's user can write the results, so root takes no path from them.
        self.downloads = os.path.join(state, "restore")

    def run_backup_operation(self, operation: str, result_type: type[Result], request: object = None) -> Result:
        """Run a backup operation in its systemd unit and return its result. Raises Refused if the job fails.

        `request` is the record with the operation's parameters, if it has any.
        """
        if not fs.isdir(self.state):
            raise Refused(
                Finding(
                    "BACKUP_NOT_INSTALLED",
                    f"the backup jobs are not installed: {self.state} does not exist; run "
                    f"cistern.core.{self._playbook} first",
                )
            )
        # All callers share the unit and its result file, and check mode takes no deployment lock.
        with lock.hold_machine_lock(f"{self._unit}@{operation}", math.inf, "another run's backup job"):
            while True:
                if (content := self._start_backup_unit_once(operation, request)) is not None:
                    return records.load(result_type, content, ignore_unknown=True)

    def _start_backup_unit_once(self, operation: str, request: object) -> object:
        """Start the backup unit once. Return the content of the result file, or None if it is for another request.

        A killed run may have started the unit, which then works on an earlier request, or has found none.
        """
        self._remove_state_file(f"{operation}.json")  # The previous result.
        request_id = uuid.uuid4().hex
        fields = {**records.dump(request), "id": request_id, "operation": operation} if request else {}
        request_text = json.dumps(fields)
        self.write_file("request.json", request_text.encode())
        unit, failure = f"{self._unit}@{operation}.service", None
        # A unit that is stopping cannot be started.
        wait.until(lambda: systemd.read_unit_state(unit).active != "deactivating", STOP_TIMEOUT_SECONDS, 0.2)
        try:
            with activity.phase(f"run {unit}", lambda: self._read_job_progress(operation)):
                systemd.run_systemctl("start", unit, seconds=None)
        except RuntimeError as error:
            failure = Finding.from_error("BACKUP_FAILED", error)
        finally:
            # The request may contain secrets, and remains if the job did not start. Another one belongs to a rerun.
            if fs.read_text_or_empty(os.path.join(self.state, "request.json")) == request_text:
                self._remove_state_file("request.json")
        content = read_result_file(os.path.join(self.state, f"{operation}.json"))
        if not content:
            raise Refused(
                failure or Finding("BACKUP_JOB_NO_RESULT", f"{unit} produced no result; see journalctl -u {unit}")
            )
        status = records.load(JobStatus, content, ignore_unknown=True)
        # A job that failed before it looked for a request would fail in the same way with this one.
        if request and status.asked != request_id and (status.asked or status.ok or status.has_sought_request):
            return None
        if not status.ok:
            raise Refused(records.load(JobResult, content, ignore_unknown=True).message)
        if failure:
            raise Refused(failure)
        return content

    def _read_job_progress(self, operation: str) -> activity.Samples:
        """The job's user writes this file, so its content is only text, and never a step."""
        with fs.open(activity.PATH.format(self.state, operation), "rb") as file:
            return {"": activity.Work(str(json.loads(file.read(activity.MAX_FILE_BYTES))[-1]))}

    def _remove_state_file(self, name: str) -> None:
        fs.unlink(os.path.join(self.state, name), missing_ok=True)

    def write_file(self, name: str, content: bytes) -> None:
        """Write bytes to a file in the state directory that only the job's user can read."""
        with self._open_file_owned_by_job_user(name) as file:
            file.write(content)

    def copy_into_state_directory(self, source: IO[bytes], name: str) -> None:
        """Copy an open file into the backup job's state directory. Raises Refused if there is not enough disk space."""
        if fs.read_free_bytes(self.state) < os.fstat(source.fileno()).st_size + MIN_FREE_BYTES:
            raise Refused(
                Finding("BACKUP_NO_SPACE", f"{self.state} does not have enough free space for a copy of {source.name}")
            )
        with self._open_file_owned_by_job_user(name) as file:
            shutil.copyfileobj(source, file)

    def _open_file_owned_by_job_user(self, name: str) -> AbstractContextManager[IO[bytes]]:
        path, owner = os.path.join(self.state, name), fs.stat(self.state)
        fs.makedirs(os.path.dirname(path), 0o700, (owner.st_uid, owner.st_gid))
        return fs.replacing(path, 0o600, owner=(owner.st_uid, owner.st_gid))


def read_result_file(path: str) -> object:
    """Return the parsed content of a job's result file, or None if there is no such file."""
    if not fs.exists(path):
        return None
    with fs.open(path, encoding="utf-8") as file:
        return json.load(file)
