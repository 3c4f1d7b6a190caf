"""Inspect the machine: memory, disks, kernel settings, clock, OOM kills and firewall. Read-only."""

from __future__ import annotations

import contextlib
import ctypes
import os
import pwd
import re
import stat
import time
from collections.abc import Iterable, Sequence
from dataclasses import dataclass, field

from ..host import exporters, facts, fs, kernel, logrotate, memory, packages, systemd
from ..host.logs import read_command_output

KERNEL_SETTINGS = ("vm.overcommit_memory", "transparent_hugepage", "net.core.somaxconn")
NTP_SERVICES = ("chrony", "chronyd", "systemd-timesyncd", "ntpsec", "ntp")
FIREWALLS = ("ufw", "firewalld", "nftables", "cistern-firewall")
# The jobs and exporters. The doctor inspects the servers separately.
AUXILIARY_UNITS = ("cistern-cache-*", "cistern-*-backup*", "cistern-certificates.*", *exporters.UNITS)
# The control group of a server or proxy. Redis and Sentinel have their own checks for a frozen process.
SERVER_CGROUP = r"/((?:patroni@|postgresql@|cistern-pgbouncer-|cistern-etcd|cistern-\w+-proxy)[\w.-]*\.service)$"
# Services without an inspection of their own.
PROXIES_AND_ETCD = ("cistern-*-proxy.service", "cistern-pgbouncer-*.service", "cistern-etcd.service")
# {package: a unit file that exists if Cistern uses the package on this machine}, apart from the servers' packages.
PROGRAM_UNITS = {
    "patroni": "patroni@*.service.d/cistern.conf",
    "etcd-server": "cistern-etcd.service",
    "pgbouncer": "cistern-pgbouncer-*",
    "pgbackrest": "cistern-citus-backup-*",
    "restic": "cistern-redis-backup-*",
    "haproxy": "cistern-*-proxy.service",
    **{
        unit.removesuffix(".service"): f"{unit}.d/cistern.conf"
        for unit in (*exporters.UNITS, "prometheus.service", "prometheus-alertmanager.service")
    },
}
# From <sys/timex.h>: the clock is not synchronized.
STA_UNSYNC = 0x40
OOM_KILL_PATTERN = r"oom-kill|Out of memory: Killed|killed by the OOM killer"


@dataclass(frozen=True)
class Memory:
    """Sizes are in bytes."""

    total: int
    available: int


@dataclass(frozen=True)
class Clock:
    # None if unknown.
    synchronized: bool | None
    # The active NTP services.
    service: str
    now: float


@dataclass(frozen=True)
class Disk:
    """The file system of a directory, or of its nearest existing parent. Sizes are in bytes."""

    exists: bool
    total: int
    free: int
    # Inodes.
    files: int
    files_free: int
    read_only: bool


@dataclass(frozen=True)
class MachineState:
    container: bool
    memory: Memory
    clock: Clock
    # The values of KERNEL_SETTINGS that the kernel has.
    kernel: dict[str, str] = field(default_factory=dict)
    oom_kills: list[str] = field(default_factory=list)
    # By directory.
    disks: dict[str, Disk] = field(default_factory=dict)
    # Those of FIREWALLS that are active.
    firewalls: list[str] = field(default_factory=list)
    # The ports that Cistern's loaded nftables rules restrict to the allowed peers.
    firewalled_ports: list[int] = field(default_factory=list)
    # {unit: port} of the exporters that systemd's IP filter does not protect.
    unfiltered: dict[str, int] = field(default_factory=dict)
    # {unit: its last journal lines}
    failed_units: dict[str, str] = field(default_factory=dict)
    # {log file: the reason why it is not rotated}
    unrotated: dict[str, str] = field(default_factory=dict)
    # {unit: the IDs of its processes that a signal has stopped}
    frozen: dict[str, list[int]] = field(default_factory=dict)
    # {unit: the file that an upgrade has replaced since it started}, for PROXIES_AND_ETCD.
    replaced: dict[str, str] = field(default_factory=dict)
    # Of the packages in PROGRAM_UNITS.
    updates: dict[str, packages.Update] = field(default_factory=dict)


def collect_machine_state(directories: Iterable[str], logs: Iterable[str] = ()) -> MachineState:
    running = systemd.read_unit_states(systemd.list_units("running", *PROXIES_AND_ETCD))
    return MachineState(
        container=kernel.is_container(),
        memory=read_memory(),
        # The kernel is queried directly, because timedatectl would start a service to do the same.
        clock=Clock(_is_clock_synchronized(), ", ".join(_select_active_services(NTP_SERVICES)), time.time()),
        kernel={name: text for name, text in kernel.read_kernel_settings(KERNEL_SETTINGS).items() if text is not None},
        oom_kills=list_oom_kills(),
        disks={directory: read_disk_usage(directory) for directory in directories},
        firewalls=list_active_firewalls(),
        firewalled_ports=list_firewalled_ports(),
        unfiltered={each.unit: each.port for each in exporters.find_unfiltered()},
        failed_units=systemd.read_failures(*AUXILIARY_UNITS),
        unrotated=logrotate.explain_unrotated(filter(fs.lexists, logs)),
        frozen=find_frozen_processes(),
        replaced={unit: state.replaced for unit, state in running.items() if state.replaced},
        updates=packages.query_package_updates(list_used_programs()),
    )


def list_used_programs(directory: str = "/etc/systemd/system") -> list[str]:
    return [name for name, pattern in PROGRAM_UNITS.items() if fs.glob(f"{directory}/{pattern}")]


def find_frozen_processes(proc: str = "/proc") -> dict[str, list[int]]:
    """Return MachineState.frozen. systemd considers these units active, and their ports accept connections."""
    found: dict[str, list[int]] = {}
    for pid in sorted(int(name) for name in fs.listdir(proc) if name.isdigit()):
        with contextlib.suppress(OSError, UnicodeError):
            # The state follows the program's name, which can contain any character.
            if fs.read_text_or_empty(f"{proc}/{pid}/stat").rpartition(") ")[2].startswith("T"):
                cgroups = fs.read_text_or_empty(f"{proc}/{pid}/cgroup")
                if match := re.search(SERVER_CGROUP, cgroups, re.MULTILINE):
                    found.setdefault(match[1], []).append(pid)
    return found


def read_memory() -> Memory:
    return Memory(facts.read_memory_mb() << 20, memory.read_available_bytes())


def list_oom_kills() -> list[str]:
    """Return the last five journal entries about OOM kills in the past 24 hours."""
    output = read_command_output(
        "journalctl", "--no-pager", "--output=short-iso", "--since=-24h", "--lines=5", f"--grep={OOM_KILL_PATTERN}"
    )
    return [line[:200] for line in output.splitlines() if not line.startswith("-- ")]


def _select_active_services(names: Sequence[str]) -> list[str]:
    states = read_command_output("systemctl", "is-active", *names).split()
    return [name for name, state in zip(names, states) if state == "active"]


def list_active_firewalls() -> list[str]:
    # ufw.service is active even while ufw is disabled.
    has_ufw = re.search(r"^ENABLED=yes", fs.read_text_or_empty("/etc/ufw/ufw.conf"), re.MULTILINE)
    return [name for name in _select_active_services(FIREWALLS) if name != "ufw" or has_ufw]


def _is_clock_synchronized() -> bool | None:
    try:
        # struct timex starts with modes, offset, freq, maxerror, esterror, status. With modes = 0, the call only reads.
        timex = (ctypes.c_long * 64)()
        if ctypes.CDLL(None, use_errno=True).adjtimex(ctypes.byref(timex)) < 0:
            return None
    except (OSError, AttributeError):
        return None
    return not ctypes.c_int.from_buffer(timex, 5 * ctypes.sizeof(ctypes.c_long)).value & STA_UNSYNC


def list_firewalled_ports() -> list[int]:
    """Return the ports that the firewall role's table, or the table of a Cluster bus, restricts."""
    tables = re.findall(
        r"^table inet (cistern(?:_bus_\S+)?)$", read_command_output("nft", "list", "tables"), re.MULTILINE
    )
    rules = "\n".join(read_command_output("nft", "--stateless", "list", "table", "inet", name) for name in tables)
    return [int(port) for port in re.findall(r"tcp dport (\d+) counter reject", rules)]


def read_disk_usage(directory: str) -> Disk:
    state = fs.statvfs(directory)
    return Disk(
        exists=fs.exists(directory),
        total=state.f_blocks * state.f_frsize,
        # Blocks reserved for root are not available to the servers.
        free=state.f_bavail * state.f_frsize,
        files=state.f_files,
        files_free=state.f_favail,
        read_only=bool(state.f_flag & os.ST_RDONLY),
    )


def read_swap_usage(pid: int) -> int:
    """Return the swap usage of a process in bytes, or 0 if unknown."""
    try:
        with fs.open(f"/proc/{pid}/status", encoding="utf-8") as file:
            match = re.search(r"^VmSwap:\s+(\d+)", file.read(), re.MULTILINE)
    except OSError:
        return 0
    return int(match.group(1)) * 1024 if match else 0


def is_writable_by(directory: str, user: str) -> bool | None:
    """Whether file permissions allow a user to create files in a directory; None if user or directory is missing."""
    try:
        state, account = fs.stat(directory), pwd.getpwnam(user)
    except (OSError, KeyError):
        return None
    return all(fs.has_permission(state, account.pw_uid, bit) for bit in (stat.S_IWUSR, stat.S_IXUSR))
