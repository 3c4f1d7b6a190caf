"""Inspect the machine: memory, disks, kernel settings, clock, OOM kills and firewall. Read-only."""

import ctypes
import os
import pwd
import re
import stat
import time

from ..host import exporters, facts, fs, kernel
from ..host.logs import read_command_output

KERNEL_SETTINGS = ("vm.overcommit_memory", "transparent_hugepage", "net.core.somaxconn")
NTP_SERVICES = ("chrony", "chronyd", "systemd-timesyncd", "ntpsec", "ntp")
# From <sys/timex.h>: the clock is not synchronized.
STA_UNSYNC = 0x40
OOM_KILL_PATTERN = r"oom-kill|Out of memory: Killed|killed by the OOM killer"


def collect_machine_state(directories):
    """Return the machine's state, including the file system usage of each directory in `directories`."""
    return {
        "container": kernel.is_container(),
        "cores": len(os.sched_getaffinity(0)),
        "load": round(os.getloadavg()[0], 2),
        "memory": read_memory_and_swap(),
        "kernel": kernel.read_kernel_settings(KERNEL_SETTINGS),
        "killed": list_oom_kills(),
        "clock": read_clock_sync_status(),
        "guarded": list_firewalled_ports(),
        "unfiltered": {each.unit: each.port for each in exporters.find_unfiltered()},
        "disks": {directory: read_disk_usage(directory) for directory in directories},
    }


def read_memory_and_swap():
    """Return total and available memory, and swap, in bytes."""
    with fs.open("/proc/meminfo", encoding="utf-8") as file:
        meminfo = {name: int(size) * 1024 for name, size in re.findall(r"^(\w+):\s+(\d+)", file.read(), re.MULTILINE)}
    return {
        "total": facts.read_memory_mb() << 20,
        "available": meminfo.get("MemAvailable", 0),
        "swap_total": meminfo.get("SwapTotal", 0),
        "swap_free": meminfo.get("SwapFree", 0),
    }


def list_oom_kills():
    """Return the last five journal entries about OOM kills in the past 24 hours."""
    output = read_command_output(
        "journalctl", "--no-pager", "--output=short-iso", "--since=-24h", "--lines=5", f"--grep={OOM_KILL_PATTERN}"
    )
    return [line[:200] for line in output.splitlines() if not line.startswith("-- ")]


def read_clock_sync_status():
    """Return the system time, whether the clock is synchronized, and the active NTP services.

    The result is {synchronized, service, now}. `synchronized` is None if unknown.

    This queries the kernel directly, because timedatectl would start a service to do the same.
    """
    services = [
        each for each in NTP_SERVICES if read_command_output("systemctl", "is-active", each).strip() == "active"
    ]
    return {"synchronized": _is_clock_synchronized(), "service": ", ".join(services), "now": time.time()}


def _is_clock_synchronized():
    try:
        # struct timex starts with modes, offset, freq, maxerror, esterror, status. With modes = 0, the call only reads.
        timex = (ctypes.c_long * 64)()
        if ctypes.CDLL(None, use_errno=True).adjtimex(ctypes.byref(timex)) < 0:
            return None
    except (OSError, AttributeError):
        return None
    return not ctypes.cast(timex, ctypes.POINTER(ctypes.c_int))[5 * ctypes.sizeof(ctypes.c_long) // 4] & STA_UNSYNC


def list_firewalled_ports():
    """Return the ports that Cistern's loaded nftables rules restrict to the allowed peers."""
    rules = read_command_output("nft", "--stateless", "list", "table", "inet", "cistern")
    return [int(port) for port in re.findall(r"tcp dport (\d+) counter reject", rules)]


def read_disk_usage(directory):
    """Return the byte and inode usage of the file system of a directory, or of its nearest existing parent."""
    state = fs.statvfs(directory)
    return {
        "exists": fs.exists(directory),
        "total": state.f_blocks * state.f_frsize,
        # Blocks reserved for root are not available to the servers.
        "free": state.f_bavail * state.f_frsize,
        "files": state.f_files,
        "files_free": state.f_favail,
        "read_only": bool(state.f_flag & os.ST_RDONLY),
    }


def read_swap_usage(pid):
    """Return the swap usage of a process in bytes, or 0 if unknown."""
    try:
        with fs.open(f"/proc/{pid}/status", encoding="utf-8") as file:
            match = re.search(r"^VmSwap:\s+(\d+)", file.read(), re.MULTILINE)
    except OSError:
        return 0
    return int(match.group(1)) * 1024 if match else 0


def is_writable_by(directory, user):
    """Whether file permissions allow a user to create files in a directory; None if user or directory is missing."""
    try:
        state, account = fs.stat(directory), pwd.getpwnam(user)
    except (OSError, KeyError):
        return None
    return all(fs.has_permission(state, account.pw_uid, bit) for bit in (stat.S_IWUSR, stat.S_IXUSR))
