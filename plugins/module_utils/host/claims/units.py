"""Find custom unit files and overrides, and the Redis servers that systemd starts at boot.

Reads the files instead of querying systemd, because a drop-in may not be loaded yet or may predate the unit's package.
"""

from __future__ import annotations

import dataclasses
import os
import re
from collections.abc import Collection, Iterable, Sequence
from dataclasses import dataclass, field

from .. import fs

# Directories that take precedence over packaged units.
DIRECTORIES = ("/etc/systemd/system", "/run/systemd/system", "/usr/local/lib/systemd/system")
PACKAGED = ("/usr/lib/systemd/", "/lib/systemd/")
OURS, HEAD = "cistern", "# Written by Cistern"


@dataclass(frozen=True)
class Assignment:
    """A value in a unit file. Both fields are "" if it comes from the package or from Cistern."""

    path: str = ""
    value: str = ""


@dataclass(frozen=True)
class Overrides:
    """The customizations of one unit. A list has the values in effect, or is empty if none of them is custom."""

    # A custom file that replaces the packaged unit, and the program in its ExecStart.
    unit_file: Assignment | None = None
    exec_start: list[Assignment] = field(default_factory=list)
    user: list[Assignment] = field(default_factory=list)


@dataclass(frozen=True)
class EnabledServer:
    """A Redis server or Sentinel that starts at boot."""

    unit: str
    program: str
    conf: str
    port: int
    addresses: list[str]
    directory: str


def find_custom_unit_overrides(name: str, directories: Sequence[str] = DIRECTORIES) -> Overrides:
    """Find the custom unit files and drop-ins that override a systemd unit's ExecStart or User."""
    exec_start, user = (_find_values_in_effect(name, key, directories) for key in ("ExecStart", "User"))
    return Overrides(_find_custom_unit_file(name, directories), exec_start, user[-1:])


def _find_values_in_effect(unit: str, key: str, directories: Sequence[str]) -> list[Assignment]:
    found = [Assignment()]
    for path in _find_unit_file(unit, directories):
        found = _attach_source_path_to_values(path, _read_setting(path, key))
    for path in _find_drop_ins(unit, directories):
        values = _read_setting(path, key)
        resets = "" in values or (key == "User" and values != [])
        found = ([] if resets else found) + _attach_source_path_to_values(path, values)
    return found if any(each.path for each in found) else []


def _find_custom_unit_file(name: str, directories: Sequence[str]) -> Assignment | None:
    template = re.sub(r"@[^.]*\.", "@.", name)
    for path in [f"{directory}/{each}" for each in dict.fromkeys((name, template)) for directory in directories]:
        if fs.isfile(path) and not fs.realpath(path).startswith(PACKAGED) and not is_managed_file(path):
            started = re.findall(r"^ExecStart\s*=\s*[-@:+!|]*(\S+)", fs.read_text_or_empty(path), re.MULTILINE)
            return Assignment(path, started[-1] if started else "")
    return None


def is_managed_file(path: str) -> bool:
    return os.path.basename(path).startswith(OURS) or fs.read_text_or_empty(path).startswith(HEAD)


def _attach_source_path_to_values(path: str, values: list[str]) -> list[Assignment]:
    """Return the values that the unit file at `path` assigns to one systemd setting.

    An empty assignment, such as `ExecStart=`, resets the setting, so the values before it are dropped.
    """
    last = max((number for number, value in enumerate(values, 1) if not value), default=0)
    return [Assignment() if is_managed_file(path) else Assignment(path, value) for value in values[last:]]


def _list_drop_in_directory_names(unit: str) -> list[str]:
    """Return the names of the directories (without ".d") in which systemd looks for a unit's drop-ins.

    For redis-server@main.service, they are redis-server@main.service, redis-server@.service, redis-.service and
    service.
    """
    stem, _dot, kind = unit.rpartition(".")
    names = [unit] + ([f"{stem.split('@')[0]}@.{kind}"] if "@" in stem else [])
    prefix = stem.split("@")[0]
    while "-" in prefix:
        prefix = prefix.rpartition("-")[0]
        names.append(f"{prefix}-.{kind}")
    return [*names, kind]


def _find_unit_file(unit: str, directories: Sequence[str]) -> list[str]:
    """Return a one-element list with the path of the custom unit file that overrides the packaged unit, or []."""
    names = [unit, *(name for name in _list_drop_in_directory_names(unit) if "@." in name)]
    found = [f"{directory}/{name}" for name in names for directory in directories if fs.isfile(f"{directory}/{name}")]
    return [path for path in found[:1] if not fs.realpath(path).startswith(PACKAGED)]


def _find_drop_ins(unit: str, directories: Sequence[str]) -> list[str]:
    """Return the drop-ins in the order in which they apply. For equal names, the first directory wins."""
    found: dict[str, str] = {}
    for directory in directories:
        for name in _list_drop_in_directory_names(unit):
            for path in fs.glob(f"{directory}/{name}.d/*.conf"):
                found.setdefault(os.path.basename(path), path)
    return [found[name] for name in sorted(found) if fs.isfile(found[name])]


def _read_setting(path: str, key: str) -> list[str]:
    """Return the values of a setting in the [Service] section of a unit file."""
    lines = fs.read_text_or_empty(path).replace("\\\n", " ").splitlines()
    section, found = "", []
    for line in map(str.strip, lines):
        section = line if line.startswith("[") else section
        name, sep, value = line.partition("=")
        if section == "[Service]" and sep and name.strip() == key:
            found.append(value.strip())
    return found


# -- Find the ports and data directories of Redis servers that systemd starts at boot.

SERVERS = re.compile(r"(redis|valkey|keydb)-(server|sentinel)$")
ENABLED = "/etc/systemd/system/*.wants/*.service"


def list_unmanaged_redis_units_enabled_at_boot(
    ours: Collection[str], directories: Iterable[str], pattern: str = ENABLED
) -> list[EnabledServer]:
    """List the Redis and Sentinel units that start at boot, unless their configuration file is unreadable.

    `ours` names Cistern's own units, which are omitted, and `directories` lists their data directories. If another unit
    reaches one of these through a symlink, the result shows Cistern's path, so that the conflict is visible.
    """
    found = {os.path.basename(path): path for path in fs.glob(pattern)}
    servers = [server for name, path in found.items() if name not in ours and (server := _parse_unit(name, path))]
    by_real_path = {fs.realpath(directory): directory for directory in directories}
    return [
        dataclasses.replace(each, directory=by_real_path.get(fs.realpath(each.directory), each.directory))
        # A relative path depends on the unit's working directory.
        if os.path.isabs(each.directory)
        else each
        for each in servers
    ]


def _parse_unit(name: str, path: str) -> EnabledServer | None:
    commands = re.findall(r"^ExecStart\s*=\s*[-@:+!|]*(\S.*)", fs.read_text_or_empty(path), re.MULTILINE)
    command = commands[-1] if commands else ""
    words = command.split()
    if not words or not SERVERS.search(words[0]):
        return None
    instance = name.partition("@")[2].rpartition(".")[0]
    conf = next((word for word in words[1:2] if not word.startswith("-")), "")
    # Expand template specifiers. %i and %I differ only in escapes, which Redis units do not use.
    conf = conf.replace("%i", instance).replace("%I", instance)
    text = fs.read_text_or_empty(conf)
    if not text:
        return None
    settings = {key: value.strip("\"'") for key, value in re.findall(r"^\s*(\w+)[ \t]+(.*?)\s*$", text, re.MULTILINE)}
    settings.update(re.findall(r"--(port|dir|bind)\s+(\S+)", command))
    is_sentinel = words[0].endswith("sentinel")
    port = settings.get("port", "26379" if is_sentinel else "6379")
    if not port.isdigit():
        return None
    addresses = [address.lstrip("-") for address in settings.get("bind", "*").split()]
    return EnabledServer(name, words[0], conf, int(port), addresses, "" if is_sentinel else settings.get("dir", ""))
