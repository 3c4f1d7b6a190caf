"""The steps that change auxiliary services and generated files. They never touch a database server or its data."""

from __future__ import annotations

import contextlib
import subprocess
import time
from dataclasses import dataclass

from ..host import fs, systemd, wait
from ..host.findings import Finding
from ..host.interruption import require_active_run
from ..host.safety import HARMLESS, Step
from .observe import request_url
from .spec import COMMAND_TIMEOUT_SECONDS

READY_SECONDS = 60
# A cleanup may wait for a repository that no longer responds.
CLEANUP_SECONDS = 60
# Seconds that a unit must stay up; a program that cannot bind its port exits much sooner. The socket's owner is not
# checked, because root cannot see it in every container.
STABLE_SECONDS = 0.5

UnitsStep = Step[object, object, object]


@dataclass(frozen=True)
class BackUpFile(UnitsStep):
    code, hazard = "FILE_RENAME", HARMLESS
    path: str
    backup_path: str

    def describe(self) -> str:
        return f"rename {self.path}, which Cistern did not write, to {self.backup_path}"

    def apply(self, target: object) -> None:
        fs.rename(self.path, self.backup_path)


@dataclass(frozen=True)
class RemoveUnlistedFile(UnitsStep):
    code, hazard = "FILE_REMOVE", HARMLESS
    path: str

    def describe(self) -> str:
        return f"remove {self.path}"

    def apply(self, target: object) -> None:
        fs.unlink(self.path)


@dataclass(frozen=True)
class CreateUsers(UnitsStep):
    code, hazard = "UNIT_CREATE_USERS", HARMLESS

    def describe(self) -> str:
        return "create the service users"

    def apply(self, target: object) -> None:
        try:
            command = ["systemd-sysusers"]
            subprocess.run(command, check=True, capture_output=True, text=True, timeout=COMMAND_TIMEOUT_SECONDS)
        except subprocess.SubprocessError as error:
            raise RuntimeError(getattr(error, "stderr", "") or str(error)) from error


@dataclass(frozen=True)
class StopUnit(UnitsStep):
    code, hazard = "UNIT_STOP", HARMLESS
    unit: str

    def describe(self) -> str:
        return f"stop and disable {self.unit}"

    def apply(self, target: object) -> None:
        systemd.run_systemctl("disable", "--now", self.unit)
        # systemd would list a failed or interrupted job as failed even after its unit file is removed.
        systemd.clear_failure(self.unit)


@dataclass(frozen=True)
class RunCleanup(UnitsStep):
    """Run a oneshot unit, or wait for it if it is running. A failure must not prevent the removal of its jobs."""

    code, hazard = "UNIT_CLEAN_UP", HARMLESS
    unit: str

    def describe(self) -> str:
        return f"clean up after any interrupted job with {self.unit}"

    def apply(self, target: object) -> None:
        with contextlib.suppress(RuntimeError):
            systemd.run_systemctl("start", self.unit, seconds=CLEANUP_SECONDS)
        systemd.run_systemctl("stop", self.unit)
        systemd.clear_failure(self.unit)


@dataclass(frozen=True)
class StartUnit(UnitsStep):
    code, hazard = "UNIT_START", HARMLESS
    unit: str

    def describe(self) -> str:
        return f"start {self.unit}"

    def apply(self, target: object) -> None:
        systemd.run_systemctl("start", self.unit)


@dataclass(frozen=True)
class RestartUnit(UnitsStep):
    code, hazard = "UNIT_RESTART", HARMLESS
    unit: str

    def describe(self) -> str:
        return f"restart {self.unit}"

    def apply(self, target: object) -> None:
        # The next run finds that the unit's files are newer than its process.
        require_active_run()
        systemd.run_systemctl("restart", self.unit)


@dataclass(frozen=True)
class ReloadUnit(UnitsStep):
    code, hazard = "UNIT_RELOAD", HARMLESS
    unit: str

    def describe(self) -> str:
        return f"reload {self.unit}"

    def apply(self, target: object) -> None:
        began = time.time()
        systemd.run_systemctl("reload", self.unit)
        systemd.record_reload_time(self.unit, began)


@dataclass(frozen=True)
class WaitUntilReady(UnitsStep):
    """Waits until a unit responds over HTTP, and verifies that the response is not from another program."""

    code, hazard = "UNIT_WAIT_READY", HARMLESS
    unit: str
    url: str

    def describe(self) -> str:
        return f"wait until {self.unit} responds"

    def apply(self, target: object) -> None:
        for _elapsed in wait.poll(READY_SECONDS):
            if error := request_url(self.url):
                cause = Finding("UNIT_NOT_READY", f"the request to {self.url} failed: {error}")
            elif self._stays_running():
                return
            else:
                cause = Finding(
                    "UNIT_PORT_CONFLICT",
                    f"the service does not stay running, and another program responds at its address {self.url}",
                )
            if systemd.read_unit_state(self.unit).active == "failed":
                break
        raise RuntimeError(Finding(cause.code, f"{cause.problem}\n{systemd.read_journal_tail(self.unit)}"))

    def _stays_running(self) -> bool:
        before = systemd.read_unit_state(self.unit)
        time.sleep(STABLE_SECONDS)
        now = systemd.read_unit_state(self.unit)
        return now.active == "active" and now.pid == before.pid
