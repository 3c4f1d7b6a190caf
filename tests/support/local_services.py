"""A service manager for integration tests: it implements `systemctl` with child processes.

Unit files are not read, and a process that dies is not restarted. Tests of either need a Molecule scenario.
"""

import contextlib
import os
import re
import shutil
import signal
import socket
import subprocess
import time
import uuid
from pathlib import Path

import conda
import debian_servers

LAB_PROGRAMS = Path(__file__).resolve().parents[2] / "lab/.state/bin"
# A directory with another release of Patroni or etcd. Patroni runs with the `python3` in its directory.
OTHER_PROGRAMS = os.environ.get("CITUS_TEST_PROGRAMS", "")
# "redis" or "valkey": run that server's newest release instead of the distribution's Redis, with the paths of Redis.
NEWEST = os.environ.get("REDIS_TEST_NEWEST")
# A key of RELEASES, which takes precedence.
RELEASE = os.environ.get("REDIS_TEST_RELEASE")
# {name: a function that installs the release and returns the directory of its programs}
RELEASES = {
    "redis_6_0": lambda: debian_servers.install("redis", "bullseye"),
    "redis_6_2": lambda: conda.install("redis-server", "6.2"),
    "redis_8_0": lambda: debian_servers.install("redis", "trixie"),
    "redis_newest": lambda: conda.install("redis-server"),
    "valkey_8_1": lambda: debian_servers.install("valkey", "trixie"),
    "valkey_newest": lambda: conda.install("valkey-server"),
}
# Longer than the 60 seconds that a backup job waits for a failover.
TIMEOUT_SECONDS = 180


def find_program(name):
    """Return the path of a program, preferring the one that set-up installed. Fail the test if there is none."""
    release = RELEASE or (NEWEST and f"{NEWEST}_newest")
    if release and name.startswith("redis-"):
        return str(RELEASES[release]() / name.replace("redis", release.partition("_")[0]))
    path = shutil.which(name, path=OTHER_PROGRAMS) or shutil.which(name, path=LAB_PROGRAMS) or shutil.which(name)
    assert path, f"{name} is not installed; run lab/bootstrap"
    return path


class Service:
    """A process that can be started repeatedly. Its output is appended to the file `journal`.

    `kind` is systemd's Type: start() waits for sd_notify ("notify"), for the exit ("oneshot") or not at all ("simple").
    Other keyword arguments, such as `user`, go to subprocess.Popen.
    """

    def __init__(self, command, journal, kind="notify", stop_signal=signal.SIGTERM, env=None, **popen_options):
        self.command, self.journal, self.kind, self.stop_signal = list(map(str, command)), journal, kind, stop_signal
        self.env, self.popen_options = env or {}, {"cwd": journal.parent, **popen_options}
        self.process, self.started_at, self.enabled = None, 0, False
        # The last process, if `systemctl reset-failed` was called after it exited.
        self.reset_process = None
        # Whether the process has yet to send READY=1, and its last STATUS.
        self.is_activating, self.status = False, ""
        # hook(directive, environment) stands in for ExecStartPre, ExecStartPost and ExecStopPost.
        self.hook = lambda _directive, _environment: None

    @property
    def pid(self):
        """The process ID, or 0 if the service is not running."""
        return self.process.pid if self.process and self.process.poll() is None else 0

    def start(self, watch=None):
        """Start the service unless it is running. Raise RuntimeError if it fails. `watch()` may end the wait."""
        if self.pid:
            return
        self.hook("ExecStartPre", {})
        name = f"cistern-test-{uuid.uuid4().hex}"
        with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as notifications, self.journal.open("ab") as output:
            notifications.bind(f"\0{name}")
            env = {**os.environ, **self.env, **({"NOTIFY_SOCKET": f"@{name}"} if self.kind == "notify" else {})}
            self.started_at = time.monotonic()
            self.process = subprocess.Popen(
                self.command, stdin=subprocess.DEVNULL, stdout=output, stderr=output, env=env, **self.popen_options
            )
            if not self._wait_until_started(notifications, watch):
                raise RuntimeError(f"{self.command} failed (status {self.process.poll()}): {self.read_journal()}")
        self.hook("ExecStartPost", {"MAINPID": str(self.process.pid)})

    def _wait_until_started(self, notifications, watch):
        if self.kind != "notify":
            return self.kind == "simple" or self.process.wait(TIMEOUT_SECONDS) == 0
        if Path(self.command[0]).resolve().is_relative_to(conda.DIRECTORY.resolve()):
            return _wait_for_ready_in_log(self)
        notifications.settimeout(0.02)
        self.is_activating, self.status = True, ""
        while self.pid and time.monotonic() < self.started_at + TIMEOUT_SECONDS:
            try:
                fields = dict(re.findall(r"(\w+)=(.*)", notifications.recv(4096).decode()))
            except TimeoutError:
                if watch:
                    watch()
                continue
            self.status = fields.get("STATUS", self.status)
            if "READY" in fields:
                self.is_activating = False
                return True
        return False

    def stop(self):
        """Shut the service down cleanly."""
        if self.pid:
            self.process.send_signal(self.stop_signal)
            self.thaw()
            self.process.wait(TIMEOUT_SECONDS)
            self.hook("ExecStopPost", {"EXIT_STATUS": str(self.process.returncode)})

    def restart(self, watch=None):
        self.stop()
        self.start(watch)

    def kill(self, power_loss=False):
        """Simulate a crash: kill the process and its children, such as a background save.

        After a power loss, ExecStopPost does not run.
        """
        if pid := self.pid:
            self.freeze()
            for children in Path(f"/proc/{pid}/task").glob("*/children"):
                with contextlib.suppress(OSError):
                    for child in children.read_text().split():
                        os.kill(int(child), signal.SIGKILL)
            self.process.kill()
            self.process.wait()
            if not power_loss:
                self.hook("ExecStopPost", {"EXIT_STATUS": "KILL"})

    def freeze(self):
        """Make the process unresponsive while its ports stay open."""
        self.process.send_signal(signal.SIGSTOP)

    def thaw(self):
        self.process.send_signal(signal.SIGCONT)

    @contextlib.contextmanager
    def frozen(self):
        self.freeze()
        try:
            yield
        finally:
            self.thaw()

    def read_journal(self):
        """Return the last lines of output."""
        return "\n".join(self.journal.read_text(errors="replace").splitlines()[-15:]) if self.process else ""

    def show(self):
        """Return the output of `systemctl show`."""
        failed = self.process is not self.reset_process and self.process.poll() not in (None, 0, -self.stop_signal)
        running = ("activating", "start") if self.is_activating else ("active", "running")
        active, detail = running if self.pid else ("failed", "failed") if failed else ("inactive", "dead")
        properties = {
            "LoadState": "loaded",
            "ActiveState": active,
            "SubState": detail,
            "StatusText": self.status,
            "UnitFileState": "enabled" if self.enabled else "disabled",
            "MainPID": self.pid,
            "ExecMainStartTimestampMonotonic": int(self.started_at * 1e6),
            "ActiveEnterTimestampMonotonic": int(self.started_at * 1e6),
        }
        return "\n".join(f"{name}={value}" for name, value in properties.items())


def _wait_for_ready_in_log(service):
    """Return whether a server or Sentinel from conda-forge has started. Those builds cannot notify systemd."""
    config = Path(service.command[1])
    paths = re.findall(r'(?m)^logfile "?(/[^"\n]+)', config.read_text(errors="replace")) if config.is_file() else []
    log = Path(paths[-1]) if paths else service.journal
    ready = re.compile(rf"(?m)^{service.process.pid}:.*(Ready to accept connections|Sentinel ID is)")
    while service.pid and time.monotonic() < service.started_at + TIMEOUT_SECONDS:
        if log.exists() and ready.search(log.read_text(errors="replace")):
            return True
        time.sleep(0.02)
    return False


class ServiceManager(dict):
    """The services of one host, by unit name."""

    def __init__(self, journal_directory):
        super().__init__()
        self.journal_directory = journal_directory

    def define(self, unit, command, **options):
        """Add a stopped Service and return it."""
        assert unit not in self, f"{unit} is already defined"
        self[unit] = Service(command, self.journal_directory / f"{unit}.log", **options)
        return self[unit]

    def systemctl(self, operation, *arguments, seconds=None, watch=None):
        """Replace module_utils.host.systemd._call_systemctl."""
        if operation == "show":
            units = arguments[: arguments.index("--property")]
            output = "\n\n".join(self[unit].show() if unit in self else "LoadState=not-found" for unit in units)
            return subprocess.CompletedProcess(arguments, 0, output, "")
        try:
            for unit in arguments:
                if not unit.startswith("--"):
                    self._apply(operation, unit, "--now" in arguments, watch)
        except RuntimeError as error:
            if type(error) is not RuntimeError:  # From watch().
                raise
            return subprocess.CompletedProcess(arguments, 1, "", str(error))
        return subprocess.CompletedProcess(arguments, 0, "", "")

    def _apply(self, operation, unit, now, watch):
        if unit not in self:
            raise RuntimeError(f"Unit {unit} not found.")
        service = self[unit]
        if operation in ("enable", "disable"):
            service.enabled = operation == "enable"
            if now:
                (service.start if service.enabled else service.stop)()
        elif operation == "reload":
            service.process.send_signal(signal.SIGHUP)
        elif operation == "stop":
            service.stop()
        elif operation == "reset-failed":
            service.reset_process = None if service.pid else service.process
        else:
            {"start": service.start, "restart": service.restart}[operation](watch)

    def read_journal(self, unit):
        return self[unit].read_journal() if unit in self else ""
