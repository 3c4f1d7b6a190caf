"""Inspect a service: systemd unit, logs, package, sockets, configuration file and certificates. Read-only."""

from __future__ import annotations

import calendar
import collections
import re
import time
from dataclasses import dataclass, field, replace
from typing import Literal, TypeVar

from ..host import fs, logs, packages, systemd
from ..host.findings import Finding
from ..redis import flavors

# "not needed" means that the server has no password, "full" that it has reached maxclients, "unknown" that its reply
# allows no conclusion, and "" that no login was attempted.
Login = Literal["", "accepted", "refused", "not needed", "protected", "loading", "busy", "full", "unknown"]
TIMED_OUT = "timed out"


@dataclass(frozen=True)
class Unit(systemd.UnitState):
    # systemd's SubState and Result.
    sub: str = ""
    result: str = ""
    # The last lines of each, if the unit is not active or was restarted.
    journal: list[str] = field(default_factory=list)
    log: list[str] = field(default_factory=list)

    @property
    def is_active(self) -> bool:
        return self.active == "active"


@dataclass(frozen=True)
class Socket:
    address: str
    port: int
    # 0 and "" if the process is unknown.
    pid: int = 0
    program: str = ""


@dataclass(frozen=True)
class ConfigFile:
    exists: bool = False
    mode: str = ""
    # The reason why it cannot be read.
    error: str = ""
    # The reason why the server would reject it, or why it could not be checked.
    problem: Finding | None = None
    # Whether it contains the inventory's password. None if unknown.
    has_password: bool | None = None


@dataclass(frozen=True)
class CertificateFile:
    exists: bool = True
    # Unix time. None if the file is not a certificate.
    expires: float | None = None


@dataclass(frozen=True)
class Attempt:
    """The result of connecting and logging in to one endpoint."""

    connects: bool
    login: Login = ""
    # The server's error reply to the login, and the network error.
    reply: str = ""
    error: str = ""


@dataclass(frozen=True)
class FileLimit:
    """RLIMIT_NOFILE of a process."""

    soft: int
    hard: int


@dataclass(frozen=True)
class ServiceState:
    unit: Unit
    sockets: list[Socket] = field(default_factory=list)
    # By "address port", for the addresses in the inventory.
    endpoints: dict[str, Attempt] = field(default_factory=dict)
    updates: dict[str, packages.Update] = field(default_factory=dict)
    # The newer series that are not among the updates.
    series: dict[str, packages.Update] = field(default_factory=dict)
    # By path.
    certificates: dict[str, CertificateFile] = field(default_factory=dict)


@dataclass(frozen=True)
class ServerState(ServiceState):
    """The state that Redis and Sentinel have in common."""

    file: ConfigFile = field(default_factory=ConfigFile)
    # The versions of the program on disk and of the running server, or "".
    installed: str = ""
    version: str = ""
    # The first result of any login with the inventory's password, and the first network error.
    login: Login = ""
    reply: str = ""
    error: str = ""
    responds: bool = False
    # Of a running server that does not respond: its state as in ps(1).
    process: str = ""
    # Of such a server, if it has no free file descriptor.
    reached_limit: FileLimit | None = None
    # {client address: connections}, if the server may be rejecting some.
    clients: dict[str, int] = field(default_factory=dict)


S = TypeVar("S", bound=ServerState)


def collect_unit_state_and_logs(unit: str, log: str = "") -> Unit:
    try:
        state = systemd.read_unit_state(unit)
    except OSError:  # systemd is not available.
        return Unit(load="unknown", active="unknown")
    output = logs.read_command_output("systemctl", "show", unit, "--property", "SubState,Result")
    properties = {key: text for key, _sep, text in (line.partition("=") for line in output.splitlines())}
    journal = tail = ""
    if state.active != "active" or state.restarts:
        journal = logs.read_journal(unit, logs.LINES)
        tail = logs.read_file_tail(log)
    return Unit(
        **vars(state),
        sub=properties.get("SubState", ""),
        result=properties.get("Result", ""),
        journal=logs.extract_last_lines(journal),
        log=logs.extract_last_lines(tail),
    )


def query_redis_updates() -> dict[str, packages.Update]:
    """Return the pending updates of this machine's Redis or Valkey packages."""
    flavor = flavors.LOCAL
    return packages.query_package_updates([flavor.server, flavor.sentinel, f"{flavor.name}-tools"])


def query_redis_series() -> dict[str, packages.Update]:
    return packages.query_newer_series([flavors.LOCAL.server])


def list_listening_sockets() -> list[Socket]:
    output = logs.read_command_output("ss", "--no-header", "--listening", "--tcp", "--numeric", "--processes")
    sockets = []
    for line in output.splitlines():
        columns = line.split()
        if len(columns) < 4:
            continue
        address, _sep, port = columns[3].rpartition(":")
        process = re.search(r'\("([^"]+)",pid=(\d+)', line)
        pid, program = (int(process[2]), process[1]) if process else (0, "")
        if port.isdigit():
            sockets.append(Socket(address.strip("[]").partition("%")[0], int(port), pid, program))
    return sockets


def count_clients(port: int) -> dict[str, int]:
    """Return {address: connections} for a local port, in descending order. This needs no connection to the server."""
    output = logs.read_command_output("ss", "-Htn", "state", "established", f"sport = :{port}")
    peers = (line.split()[-1].rpartition(":")[0].strip("[]") for line in output.splitlines() if line.strip())
    return dict(collections.Counter(peers).most_common())


def add_process_state(state: S, port: int) -> S:
    """Return `state` with what the kernel reports about a running server that does not respond."""
    if state.responds or not state.unit.pid:
        return state
    found = re.search(r"^State:\s+(\w)", fs.read_text_or_empty(f"/proc/{state.unit.pid}/status"), re.MULTILINE)
    limit = find_reached_file_limit(state.unit.pid)
    return replace(state, process=found[1] if found else "", reached_limit=limit, clients=count_clients(port))


def find_reached_file_limit(pid: int) -> FileLimit | None:
    """Return the limit of a process that uses every descriptor number below it."""
    found = re.search(r"^Max open files +(\d+) +(\d+)", fs.read_text_or_empty(f"/proc/{pid}/limits"), re.MULTILINE)
    if not found:
        return None
    limit = FileLimit(soft=int(found[1]), hard=int(found[2]))
    try:
        used = sum(int(name) < limit.soft for name in fs.listdir(f"/proc/{pid}/fd"))
    except OSError:
        return None
    return limit if used >= limit.soft else None


def select_sockets(sockets: list[Socket], port: int, unit: Unit) -> list[Socket]:
    """Return the sockets on a server's port, and those of its process on other ports."""
    return [each for each in sockets if each.port == port or each.pid == unit.pid > 0]


def read_config_file(path: str) -> tuple[ConfigFile, str]:
    """Return the state of a configuration file and its text, which must not leave the host."""
    try:
        state = fs.stat(path)
        with fs.open(path, encoding="utf-8", errors="surrogateescape") as file:
            return ConfigFile(exists=True, mode=f"{state.st_mode & 0o7777:04o}"), file.read()
    except OSError as error:
        return ConfigFile(error=error.strerror or ""), ""


def read_certificate_file(path: str) -> CertificateFile:
    if not fs.exists(path):
        return CertificateFile(exists=False)
    output = logs.read_command_output("openssl", "x509", "-noout", "-enddate", text=fs.read_text_or_empty(path))
    try:
        date = time.strptime(output.strip().partition("=")[2], "%b %d %H:%M:%S %Y GMT")
    except ValueError:
        return CertificateFile()
    return CertificateFile(expires=calendar.timegm(date))
