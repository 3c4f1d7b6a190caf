"""The programs of backups that a module has work for it: they alone have the secrets of the repository."""

import contextlib
import json
import os
import shutil
import time
import uuid

from ansible_collections.cistern.core.plugins.module_utils.host import atomic, systemd
from ansible_collections.cistern.core.plugins.module_utils.host.errors import Refused

# What must stay free beside a copy, in bytes.
SPARE = 256 << 20
# As long as systemd gives a unit to end.
ENDS_SECONDS = 100


class Programs:
    """The units of the backups of a server: `unit` is their name without the verb, `state` their folder.

    `playbook` is the one that installs them.
    """

    def __init__(self, unit, state, playbook="redis_backup.yml"):
        self._unit, self.state, self._playbook = unit, state, playbook

    def run(self, verb, request=None):
        """Run a verb and return its result; raises Refused with its sentence where it fails."""
        if not os.path.isdir(self.state):
            raise Refused(f"[BACKUP_NOT_INSTALLED] there is no {self.state}; run playbooks/{self._playbook} first")
        while True:
            mine, found = self._once(verb, request)
            if mine:
                return found

    def _once(self, verb, request):
        """Return (whether this was answered, the result): a unit may still run for a module that was killed."""
        self._remove(f"{verb}.json")  # that of an earlier run
        number = uuid.uuid4().hex
        self.lay("request.json", json.dumps({**request, "id": number} if request else {}).encode())
        unit, why = f"{self._unit}@{verb}.service", ""
        self._wait_ended(unit)
        try:
            systemd.do("start", unit, seconds=None)
        except RuntimeError as error:
            why = str(error)
        finally:
            # it may have secrets, and a program that did not begin has left it
            self._remove("request.json")
        found = self._result(verb)
        answers = found.get("asked", number) if found and request else number
        # one that failed before it read the request has told nobody's number
        if answers != number and (answers or found["ok"]):
            return False, found
        if found and not found["ok"]:
            raise Refused(found["text"])
        if why or not found:
            raise Refused(why or f"[BACKUP_JOB_NO_RESULT] {unit} left no result; see journalctl -u {unit}")
        return True, found

    def _wait_ended(self, unit):
        """Wait until a unit that was killed has ended: it could not be started meanwhile."""
        until = time.monotonic() + ENDS_SECONDS
        while systemd.observe(unit)["active"] == "deactivating" and time.monotonic() < until:
            time.sleep(0.2)

    def _result(self, verb):
        path = os.path.join(self.state, f"{verb}.json")
        if not os.path.exists(path):
            return None
        with open(path, encoding="utf-8") as file:
            return json.load(file)

    def _remove(self, name):
        with contextlib.suppress(FileNotFoundError):
            os.unlink(os.path.join(self.state, name))

    def lay(self, name, content):
        """Leave a text for a program, readable by it alone."""
        with self._written(name) as file:
            file.write(content)

    def copy(self, path, name):
        """Leave a copy of a file for a program; raises Refused where it would not fit."""
        if shutil.disk_usage(self.state).free < os.path.getsize(path) + SPARE:
            raise Refused(f"[BACKUP_NO_SPACE] {self.state} has no room for a copy of {path}")
        with open(path, "rb") as source, self._written(name) as file:
            shutil.copyfileobj(source, file)

    def _written(self, name):
        path, owner = os.path.join(self.state, name), os.stat(self.state)
        if not os.path.isdir(os.path.dirname(path)):
            os.makedirs(os.path.dirname(path), mode=0o700)
            os.chown(os.path.dirname(path), owner.st_uid, owner.st_gid)
        return atomic.replacing(path, 0o600, owner=(owner.st_uid, owner.st_gid))
