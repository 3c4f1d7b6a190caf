"""The systemd sandbox of a PostgreSQL server, and the paths that the server may write in it."""

from __future__ import annotations

import os
import re
from collections.abc import Iterable

from ..host import fs
from ..host.files import File
from ..host.unit_paths import is_within

UNIT_DIR = "/etc/systemd/system"
# Settings for systemd.exec(5). Those that are missing would break something:
# * MemoryDenyWriteExecute: JIT compilation.
# * PrivateUsers: peer authentication of other users.
# * PrivateIPC, RemoveIPC: the shared memory of a server that outlives its Patroni.
# * ProcSubset: the huge page size, which PostgreSQL reads from /proc/meminfo.
RESTRICTIONS = (
    # pg_ctlcluster would otherwise run as root, with a configuration that postgres can write.
    "User=postgres",
    "Group=postgres",
    "CapabilityBoundingSet=",
    "LockPersonality=true",
    "NoNewPrivileges=true",
    "PrivateTmp=true",
    "ProtectClock=true",
    "ProtectControlGroups=true",
    "ProtectHostname=true",
    "ProtectKernelLogs=true",
    "ProtectKernelModules=true",
    "ProtectKernelTunables=true",
    "ProtectProc=invisible",
    "ProtectSystem=strict",
    # samehost and samenet in pg_hba.conf list the interfaces through netlink.
    "RestrictAddressFamilies=AF_INET AF_INET6 AF_NETLINK AF_UNIX",
    "RestrictNamespaces=true",
    "RestrictRealtime=true",
    "RestrictSUIDSGID=true",
    "SystemCallArchitectures=native",
    "SystemCallFilter=@system-service",
    # If capset is allowed, systemd 257 keeps CAP_SYS_ADMIN to load the filter, which fails in a container without it.
    "SystemCallFilter=~capset",
    # The default, SIGSYS, would make the postmaster end all sessions.
    "SystemCallErrorNumber=EPERM",
)
# Patroni opens /dev/watchdog if it may, and runs without it otherwise.
WATCHDOG_ONLY = ("DevicePolicy=closed", "DeviceAllow=/dev/watchdog rw", "DeviceAllow=char-watchdog rw")
# ReadWritePaths cannot reveal a path that ProtectHome=true hides.
VISIBLE_HOME = ("ProtectHome=read-only", "InaccessiblePaths=-/root -/run/user")
HEADER = """\
# Written by Cistern (citus_data_dir, citus_writable_paths, citus_backup). Applies at the next start.
# To relax the sandbox, add a drop-in whose name sorts after this one.
[Service]
"""


def list_properties(writable: Iterable[str], has_watchdog: bool = False) -> list[str]:
    """Return the sandbox as "Name=value" strings, for a unit file or `systemd-run --property`.

    `writable` has absolute paths without symbolic links. systemd ignores those that do not exist when the unit starts.
    A unit file also needs each % doubled.
    """
    paths = list(writable)
    home = VISIBLE_HOME if uses_home(paths) else ("ProtectHome=true",)
    escaped = (re.sub(r'(["\\])', r"\\\1", path) for path in paths)
    return [
        *RESTRICTIONS,
        *home,
        *(WATCHDOG_ONLY if has_watchdog else ["PrivateDevices=true"]),
        *(f'ReadWritePaths="-{path}"' for path in escaped),
    ]


def format_drop_in_path(unit: str) -> str:
    return f"{UNIT_DIR}/{unit}.d/cistern-sandbox.conf"


def describe_drop_in(unit: str, properties: Iterable[str]) -> File:
    """Return the drop-in that gives a unit these properties."""
    content = HEADER + "".join(f"{line}\n" for line in properties).replace("%", "%%")
    return File(format_drop_in_path(unit), "root", "root", "0644", content)


def uses_home(paths: Iterable[str]) -> bool:
    return any(is_within(path, ["/home"]) for path in paths)


def resolve_writable_paths(data_dir: str, others: Iterable[str]) -> list[str]:
    """Return the sorted paths that a server must write, without symbolic links.

    They include the data directory's parent, where Patroni renames that directory and a restore puts the tablespaces.
    No path lies within another one: the server could replace it with a link, which systemd would follow.
    """
    parent = os.path.dirname(data_dir.rstrip("/"))
    paths = {fs.realpath(path) for path in (parent, data_dir, *others)} - {"/", "/home"}
    return sorted(path for path in paths if not is_within(path, paths - {path}))


def find_data_outside(data_dir: str, writable: list[str], user: str | None = None) -> list[str]:
    """Return the tablespace and WAL directories that a data directory links to, and that are not writable.

    The server's `user` controls these links, so they must never extend the sandbox.
    """
    with fs.as_user(user):
        try:
            names = [f"pg_tblspc/{name}" for name in fs.listdir(f"{data_dir}/pg_tblspc")]
        except OSError:
            return []
        targets = {fs.realpath(f"{data_dir}/{name}") for name in ("pg_wal", *names)}
    return sorted(path for path in targets if not is_within(path, writable))


def find_blocked_paths(pid: int, paths: Iterable[str]) -> list[str]:
    """Return the paths that are read-only for a process because of its sandbox, which only a restart changes."""
    theirs, ours = (fs.read_text_or_empty(f"/proc/{each}/mountinfo") for each in (pid, "self"))
    return [path for path in paths if is_read_only(path, theirs) and not is_read_only(path, ours)]


def is_read_only(path: str, mountinfo: str) -> bool:
    """Whether the innermost mount that contains `path` is read-only. See proc_pid_mountinfo(5) for the format."""
    options = {}
    for fields in (line.split(" ") for line in mountinfo.split("\n") if line):
        point = re.sub(r"\\([0-7]{3})", lambda found: chr(int(found[1], 8)), fields[4])
        if is_within(path, [point]):
            options[point] = fields[5].split(",")
    return bool(options) and "ro" in options[max(options, key=len)]
