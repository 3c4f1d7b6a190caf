"""Observe systemd units, their files and their users."""

from __future__ import annotations

import dataclasses
import http.client
import os
import pwd
import subprocess
import urllib.request
from collections.abc import Iterable, Iterator
from dataclasses import dataclass, field

from ..host import exporters, files, fs, systemd
from ..host.claims.conflicts import find_conflicts
from ..host.claims.observe import observe_usage
from ..host.claims.spec import Claims
from ..host.claims.units import HEAD
from ..host.files import BACKUP_SUFFIX, FileState
from ..host.findings import Finding, Severity
from ..host.safety import Risk
from ..host.systemd import UnitState
from . import retention
from .spec import COMMAND_TIMEOUT_SECONDS, Unit, UnitsSpec

UNITS = "/etc/systemd/system/"
SUFFIXES = (".service", ".timer")


@dataclass(frozen=True)
class UnitsState:
    files: dict[str, FileState | None]
    users: list[str]
    units: dict[str, UnitState]
    # The Unix time at which Cistern last reloaded each unit.
    reload_times: dict[str, float] = field(default_factory=dict)
    # Units that do not respond, although systemd reports them as active between crashes.
    crash_looping: list[str] = field(default_factory=list)
    # Units whose `check_command` fails.
    failing_check: list[str] = field(default_factory=list)
    # The existing paths that match `remove_unlisted`.
    removable: list[str] = field(default_factory=list)
    # {path: backup path} for the files that Cistern did not write.
    backup_paths: dict[str, str] = field(default_factory=dict)
    # The failed units among those that this run removes, or that an earlier run has removed.
    failed_leftovers: list[str] = field(default_factory=list)
    # The running services whose unit file this run removes. They could recreate other removed files.
    running_leftovers: list[str] = field(default_factory=list)


def resolve_removals(spec: UnitsSpec) -> UnitsSpec:
    """Return `spec` with the units and paths of those of its `removals` that are installed."""
    installed = [each for each in spec.removals if fs.exists(each.paths[-1])]
    return dataclasses.replace(
        spec,
        units=[*spec.units, *(Unit(name, absent=True) for each in installed for name in each.units)],
        remove_unlisted=[*spec.remove_unlisted, *(path for each in installed for path in each.paths)],
        removals=[],
    )


def list_unit_names(paths: Iterable[str]) -> list[str]:
    """Return the names of the unit files among `paths`. Elsewhere, a service user may have chosen a file's name."""
    return [os.path.basename(path) for path in paths if path.startswith(UNITS)]


def observe_units(spec: UnitsSpec) -> UnitsState:
    removable = [path for pattern in spec.remove_unlisted for path in fs.glob(pattern) if BACKUP_SUFFIX not in path]
    paths = [file.path for file in spec.files]
    named = [path for unit in spec.units for path in unit.files + unit.reloads]
    paths += [path for each in named for path in (fs.glob(each) if "*" in each else [each])]
    is_ours = not spec.ownership_marker or fs.exists(spec.ownership_marker)
    # Read removable files only if they may be unmanaged. Cache warming files are large.
    shared = [
        path for path in removable if not is_ours or any(fs.matches_glob(path, each) for each in spec.keep_foreign)
    ]
    found = files.read_file_states(dict.fromkeys(paths + shared))
    units = systemd.read_unit_states([unit.name for unit in spec.units] + list_unit_names(removable))
    unmanaged = [] if is_ours else [path for path, file in found.items() if _is_custom_file(path, file)]
    unmanaged += [file.path for file in spec.files if files.replaces_foreign_file(file, found[file.path])]
    unlisted = sorted({*shared} - {file.path for file in spec.files})
    unmanaged += [path for path in unlisted if files.is_foreign(path, found[path])]
    return UnitsState(
        files=found,
        users=[user for user in spec.users if _has_user(user)],
        units=units,
        reload_times={name: systemd.read_reload_time(name) for name in units},
        crash_looping=[
            unit.name for unit in spec.units if units[unit.name].restarts and unit.ready and request_url(unit.ready)
        ],
        failing_check=[unit.name for unit in spec.units if not _passes_integrity_check(unit)],
        removable=removable,
        backup_paths={path: files.choose_backup_path(path) for path in unmanaged},
        failed_leftovers=_find_failed_leftovers(spec, found),
        running_leftovers=_find_running_leftovers(spec, found, removable),
    )


def _find_running_leftovers(spec: UnitsSpec, found: dict[str, FileState | None], removable: list[str]) -> list[str]:
    removed = {*removable, *(file.path for file in spec.files if found[file.path])}
    removed -= {file.path for file in spec.files if not file.absent}
    services = [name for name in list_unit_names(sorted(removed)) if name.endswith(".service")]
    return systemd.list_units("active,activating", *_build_patterns(services))


def _find_failed_leftovers(spec: UnitsSpec, found: dict[str, FileState | None]) -> list[str]:
    # Without a timer, an operator can still start its job. That failure must stay visible.
    absent = [file.path for file in spec.files if file.absent and (found[file.path] or ".timer" not in file.path)]
    # The other paths are drop-ins.
    patterns = [name for name in _add_jobs(list_unit_names(absent + spec.remove_unlisted)) if name.endswith(SUFFIXES)]
    patterns += [unit.name for unit in spec.units if unit.absent]
    kept = list_unit_names(file.path for file in spec.files if not file.absent)
    kept += [unit.name for unit in spec.units if not unit.absent]
    return sorted({*systemd.list_failed_units(*_build_patterns(patterns))} - {*_add_jobs(kept)})


def _build_patterns(names: list[str]) -> list[str]:
    """Return globs for the units of these unit files. A template such as a@.service has the instances a@*.service."""
    return list(dict.fromkeys(name.replace("@.", "@*.") for name in names))


def _add_jobs(names: list[str]) -> list[str]:
    """Return the units, followed by the services that the timers among them start."""
    return names + [name.removesuffix(".timer") + ".service" for name in names if name.endswith(".timer")]


def find_claim_conflicts(spec: UnitsSpec) -> list[Finding]:
    if not (claims := spec.claims):
        return []
    return [*find_takeovers(claims), *retention.find_reductions(claims), *find_conflicts(claims, observe_usage(claims))]


def find_takeovers(claims: Claims) -> Iterator[Finding]:
    """Yield an error for each service that the operator has set up, and that Cistern would reconfigure."""
    for each in claims.takeovers:
        if fs.exists(each.marker):
            continue
        paths = [path for pattern in each.files for path in fs.glob(pattern) if BACKUP_SUFFIX not in path]
        custom = [
            path
            for path, file in files.read_file_states(paths).items()
            # An interrupted run may have written a file before the marker.
            if _is_custom_file(path, file) and not fs.read_text_or_empty(path).startswith(HEAD)
        ]
        if custom:
            loss = (
                f"{each.unit} on {claims.host} would stop using {', '.join(custom)}, which Cistern did not write. "
                f"A replaced file is kept as <file>{BACKUP_SUFFIX}."
            )
        elif each.protects_running and systemd.read_unit_states([each.unit])[each.unit].active == "active":
            loss = (
                f"{each.unit} already runs on {claims.host}. Cistern would replace its options and limit its clients."
            )
        else:
            continue
        yield Risk("MONITORING_SERVICE_UNMANAGED", loss, each.alternative, target=claims.host).finding


def find_failed_units(spec: UnitsSpec) -> list[Finding]:
    """Return a warning with the last journal lines for each failed unit, including the services that timers start."""
    names = _add_jobs([unit.name for unit in spec.units if not unit.absent])
    return [
        Finding("UNIT_FAILED", f"{name} has failed; journal: {text}", severity=Severity.WARNING, values={"unit": name})
        for name, text in systemd.read_failures(*names).items()
    ]


def find_exposed_exporters(spec: UnitsSpec) -> list[Finding]:
    return exporters.describe_unfiltered() if spec.checks_exporters else []


def request_url(url: str) -> Exception | None:
    """Send an HTTP request, ignoring any proxy in the environment. Return the error, or None if it succeeds."""
    try:
        with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(url, timeout=5) as response:
            response.read()
    except (OSError, http.client.HTTPException) as error:
        return error
    return None


def _passes_integrity_check(unit: Unit) -> bool:
    if unit.absent or not unit.check_command:
        return True
    try:
        subprocess.run(unit.check_command, capture_output=True, check=True, timeout=COMMAND_TIMEOUT_SECONDS)
    except subprocess.SubprocessError:
        return False
    return True


def _is_custom_file(path: str, file: FileState | None) -> bool:
    return file is not None and file.text is not None and not files.is_unmodified_package_conffile(path, file.text)


def _has_user(user: str) -> bool:
    try:
        return bool(pwd.getpwnam(user))
    except KeyError:
        return False
