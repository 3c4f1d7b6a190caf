"""Find custom overrides of a unit's ExecStart and User settings.

Reads the files instead of querying systemd, because a drop-in may not be loaded yet or may predate the unit's package.
"""

import os

from .. import fs

# Directories that take precedence over packaged units.
DIRECTORIES = ("/etc/systemd/system", "/run/systemd/system", "/usr/local/lib/systemd/system")
PACKAGED = ("/usr/lib/systemd/", "/lib/systemd/")
OURS, HEAD = "cistern", "# Written by Cistern"
KEYS = ("ExecStart", "User")
KNOWN = {"path": "", "value": ""}


def find_custom_unit_overrides(name, directories=DIRECTORIES):
    """Find the custom unit files and drop-ins that override a systemd unit's ExecStart or User.

    Return {setting: [{path, value}]}: each value in effect and the file that sets it. Only overridden settings are
    included. ExecStart can have several values; any that come from the package or from Cistern appear as {path: "",
    value: ""}.
    """
    found = {key: [KNOWN] for key in KEYS}
    for path in _find_unit_file(name, directories):
        found = {key: _attach_source_path_to_values(path, _read_setting(path, key)) for key in KEYS}
    for path in _find_drop_ins(name, directories):
        for key in KEYS:
            values = _read_setting(path, key)
            resets = key == "User" and values or "" in values
            found[key] = ([] if resets else found[key]) + _attach_source_path_to_values(path, values)
    return {key: values[-1:] if key == "User" else values for key, values in found.items() if _has_custom_value(values)}


def is_managed_file(path):
    return os.path.basename(path).startswith(OURS) or fs.read_text_or_empty(path).startswith(HEAD)


def _has_custom_value(values):
    return any(each["path"] for each in values)


def _attach_source_path_to_values(path, values):
    """Return [{path, value}] for the values that the unit file at `path` assigns to one systemd setting.

    An empty assignment, such as `ExecStart=`, resets the setting, so the values before it are dropped.
    """
    last = max((number for number, value in enumerate(values, 1) if not value), default=0)
    return [KNOWN if is_managed_file(path) else {"path": path, "value": value} for value in values[last:]]


def _list_drop_in_directory_names(unit):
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


def _find_unit_file(unit, directories):
    """Return a one-element list with the path of the custom unit file that overrides the packaged unit, or []."""
    names = [unit, *(name for name in _list_drop_in_directory_names(unit) if "@." in name)]
    found = [f"{directory}/{name}" for name in names for directory in directories if fs.isfile(f"{directory}/{name}")]
    return [path for path in found[:1] if not fs.realpath(path).startswith(PACKAGED)]


def _find_drop_ins(unit, directories):
    """Return the drop-ins in the order in which they apply. For equal names, the first directory wins."""
    found: dict = {}
    for directory in directories:
        for name in _list_drop_in_directory_names(unit):
            for path in fs.glob(f"{directory}/{name}.d/*.conf"):
                found.setdefault(os.path.basename(path), path)
    return [found[name] for name in sorted(found) if fs.isfile(found[name])]


def _read_setting(path, key):
    """Return the values of a setting in the [Service] section of a unit file."""
    lines = fs.read_text_or_empty(path).replace("\\\n", " ").splitlines()
    section, found = "", []
    for line in map(str.strip, lines):
        section = line if line.startswith("[") else section
        name, sep, value = line.partition("=")
        if section == "[Service]" and sep and name.strip() == key:
            found.append(value.strip())
    return found
