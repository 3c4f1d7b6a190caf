"""The paths that a systemd unit requires, and those that its sandbox protects. The source is systemd.exec(5)."""

from __future__ import annotations

import contextlib
import os
import re
import shlex
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field

COMMANDS = ("ExecCondition", "ExecStartPre", "ExecStart", "ExecStartPost")
MOUNTS = ("ReadWritePaths", "ReadOnlyPaths", "InaccessiblePaths")
BINDS = ("BindPaths", "BindReadOnlyPaths")
# systemd creates these directories at each start, and makes them writable.
CREATED = {
    "RuntimeDirectory": "/run",
    "StateDirectory": "/var/lib",
    "CacheDirectory": "/var/cache",
    "LogsDirectory": "/var/log",
}
PROPERTIES = (
    *(*COMMANDS, *MOUNTS, *BINDS, *CREATED, "EnvironmentFiles", "WorkingDirectory"),
    *("ProtectSystem", "ProtectHome", "PrivateTmp", "RootDirectory", "RootImage"),
)
HOMES = ["/home", "/root", "/run/user"]
PROTECTED = {"yes": ["/usr", "/boot"], "full": ["/usr", "/boot", "/etc"], "strict": ["/"]}


@dataclass(frozen=True)
class UnitPaths:
    # {path: the setting that names it}. The start fails if one is missing. Programs may lack a directory.
    required: dict[str, str] = field(default_factory=dict)
    writable: list[str] = field(default_factory=list)
    read_only: list[str] = field(default_factory=list)
    hidden: list[str] = field(default_factory=list)
    # Directories that are empty and writable for the service.
    private: list[str] = field(default_factory=list)
    # Directories that have other contents for the service, so nothing can be predicted.
    bound: list[str] = field(default_factory=list)


def split_paths(text: str) -> list[str]:
    """Return the entries of a list such as ReadWritePaths, without the prefix +. An optional entry starts with -."""
    with contextlib.suppress(ValueError):
        return [re.sub(r"^(-?)\+", r"\1", word) for word in shlex.split(text)]
    return []


def is_within(path: str, directories: Iterable[str]) -> bool:
    return any(f"{path}/".startswith(f"{directory.rstrip('/')}/") for directory in directories)


def parse(properties: Mapping[str, str]) -> UnitPaths:
    """Parse PROPERTIES from `systemctl show`. The values of a repeated property are on separate lines."""
    values = {name: properties.get(name, "") for name in PROPERTIES}
    if values["RootDirectory"] or values["RootImage"]:
        return UnitPaths()
    entries = {name: split_paths(values[name]) for name in (*MOUNTS, *BINDS, *CREATED)}
    created = [os.path.join(base, each.partition(":")[0]) for name, base in CREATED.items() for each in entries[name]]
    bound = [each.split(":")[1] for name in BINDS for each in entries[name] if ":" in each]
    required = {each.partition(":")[0]: name for name in BINDS for each in entries[name]}
    required |= {each: name for name in MOUNTS for each in entries[name]}
    required[values["WorkingDirectory"]] = "WorkingDirectory"
    required = {path: name for path, name in required.items() if path.startswith("/")}
    for path in re.findall(r"(?m)^(.*) \(ignore_errors=no\)$", values["EnvironmentFiles"]):
        required[path] = "EnvironmentFile"
    for name in COMMANDS:
        required |= dict.fromkeys(re.findall(r"(?m)^\{ path=(.*?) ; .* ; ignore_errors=no ;", values[name]), name)
    writable, read_only, hidden = ([each.lstrip("-") for each in entries[name]] for name in MOUNTS)
    home = values["ProtectHome"]
    # ProtectSystem=strict leaves the home directories to ProtectHome.
    writable += HOMES if home == "no" and values["ProtectSystem"] == "strict" else []
    return UnitPaths(
        required={path: name for path, name in required.items() if not is_within(path, created + bound)},
        writable=[*writable, *created, "/dev", "/proc", "/sys"],
        read_only=[*read_only, *PROTECTED.get(values["ProtectSystem"], []), *(HOMES if home == "read-only" else [])],
        hidden=hidden + (HOMES if home in ("yes", "tmpfs") else []),
        private=[] if values["PrivateTmp"] in ("", "no") else ["/tmp", "/var/tmp"],
        bound=bound,
    )
