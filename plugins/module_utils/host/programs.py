"""Run backup jobs from an Ansible module by starting their systemd units. Only the units have the credentials."""

import json
import os
import shutil
import time
import uuid

from . import fs, systemd
from .errors import Refused
from .findings import Finding

# Bytes that must remain free after a copy.
MIN_FREE_BYTES = 256 << 20
# Covers systemd's timeout for stopping a unit.
STOP_TIMEOUT_SECONDS = 100


class BackupJobRunner:
    """Runs the backup operations of one Redis or PostgreSQL server by starting their systemd units.

    `unit` is the template unit's name before the @, `state` is the state directory, and `playbook` installs the jobs.
    """

    def __init__(self, unit, state, playbook="redis_backup.yml"):
        self._unit, self.state, self._playbook = unit, state, playbook
        # The job's user can write the results, so root takes no path from them.
        self.downloads = os.path.join(state, "restore")

    def run_backup_operation(self, operation, request=None):
        """Run a backup operation in its systemd unit and return the JSON result. Raises Refused if the job fails."""
        if not fs.isdir(self.state):
            raise Refused(
                Finding(
                    "BACKUP_NOT_INSTALLED",
                    f"the backup jobs are not installed: {self.state} does not exist; run "
                    f"playbooks/{self._playbook} first",
                )
            )
        while True:
            is_own_result, result = self._start_backup_unit_once(operation, request)
            if is_own_result:
                return result

    def _start_backup_unit_once(self, operation, request):
        """Start the backup unit once. Return (whether the result is for this request, the result).

        The unit may still be working on an earlier request from an Ansible module that was killed.
        """
        self._remove_state_file(f"{operation}.json")  # The previous result.
        request_id = uuid.uuid4().hex
        self.write_file("request.json", json.dumps({**request, "id": request_id} if request else {}).encode())
        unit, failure = f"{self._unit}@{operation}.service", ""
        self._wait_until_stopped(unit)
        try:
            systemd.run_systemctl("start", unit, seconds=None)
        except RuntimeError as error:
            failure = str(error)
        finally:
            # The request may contain secrets, and remains if the job did not start.
            self._remove_state_file("request.json")
        result = self._read_job_result_file(operation)
        result_id = result.get("asked", request_id) if result and request else request_id
        # A job that failed before it read the request reports no request ID.
        if result_id != request_id and (result_id or result["ok"]):
            return False, result
        if result and not result["ok"]:
            raise Refused(result["text"])
        if failure or not result:
            raise Refused(failure or f"[BACKUP_JOB_NO_RESULT] {unit} produced no result; see journalctl -u {unit}")
        return True, result

    def _wait_until_stopped(self, unit):
        """Wait while the unit is stopping, because it cannot be started until then."""
        deadline = time.monotonic() + STOP_TIMEOUT_SECONDS
        while systemd.read_unit_state(unit)["active"] == "deactivating" and time.monotonic() < deadline:
            time.sleep(0.2)

    def _read_job_result_file(self, operation):
        path = os.path.join(self.state, f"{operation}.json")
        if not fs.exists(path):
            return None
        with fs.open(path, encoding="utf-8") as file:
            return json.load(file)

    def _remove_state_file(self, name):
        fs.unlink(os.path.join(self.state, name), missing_ok=True)

    def write_file(self, name, content):
        """Write bytes to a file in the state directory that only the job's user can read."""
        with self._open_file_owned_by_job_user(name) as file:
            file.write(content)

    def copy_into_state_directory(self, source, name):
        """Copy an open file into the backup job's state directory. Raises Refused if there is not enough disk space."""
        if fs.read_free_bytes(self.state) < os.fstat(source.fileno()).st_size + MIN_FREE_BYTES:
            raise Refused(
                Finding("BACKUP_NO_SPACE", f"{self.state} does not have enough free space for a copy of {source.name}")
            )
        with self._open_file_owned_by_job_user(name) as file:
            shutil.copyfileobj(source, file)

    def _open_file_owned_by_job_user(self, name):
        path, owner = os.path.join(self.state, name), fs.stat(self.state)
        fs.makedirs(os.path.dirname(path), 0o700, (owner.st_uid, owner.st_gid))
        return fs.replacing(path, 0o600, owner=(owner.st_uid, owner.st_gid))
