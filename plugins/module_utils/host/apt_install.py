"""Install packages with apt-get.

Ansible's apt module first loads all package lists into Python, which can take as long as the installation.
"""

from __future__ import annotations

import contextlib
import re
import time
from collections.abc import Callable
from dataclasses import dataclass, field
from typing import Literal

from . import apt_commands, fs, packages
from .errors import Failed
from .findings import Finding

# APT replaces a list only if it has changed. Ubuntu also records each successful update in the first file.
UPDATE_TIMES = ("/var/lib/apt/periodic/update-success-stamp", "/var/lib/apt/lists")
_APT_GET = ("apt-get", "--yes", "--quiet", "--option=Acquire::Retries=3")
_UNAVAILABLE = re.compile(
    r"E: (Unable to locate package \S+|Package \S+ has no installation candidate|Version \S+ for \S+ was not found)"
)
_CHANGE = re.compile(r"^(?:Inst|Remv) .*\n", re.MULTILINE)


@dataclass(frozen=True)
class Installation:
    """The options of the module apt."""

    name: list[str]
    state: Literal["present", "latest"] = "present"
    update_cache: bool = False
    cache_valid_time: int = 0
    allow_change_held_packages: bool = False
    allow_downgrade: bool = False
    dpkg_options: list[str] = field(default_factory=list)


@dataclass(frozen=True)
class Installed:
    changed: bool
    # {"prepared": one line for each package that is installed or removed}
    diff: dict[str, str]


def install(request: Installation, check_mode: bool, begin_changes: Callable[[], None]) -> Installed:
    """Raises Failed. Check mode uses the package lists as they are."""
    before = packages.query_installed_packages([])
    present = {*before, *(f"{name}={each.version}" for name, each in before.items())}
    may_install = request.state == "latest" or not present.issuperset(request.name)
    if may_install and request.update_cache and not check_mode:
        _update_lists(request.cache_valid_time)
    outdated = packages.query_package_updates(request.name) if request.state == "latest" else {}
    kept = [name for name in request.name if name in present and name not in outdated]
    due = [name for name in request.name if name not in kept]
    if check_mode:
        changes = _CHANGE.findall(_run_installation(request, "--simulate", *due)) if due else []
        return Installed(changed=bool(changes), diff={"prepared": "".join(changes)})
    if due:
        begin_changes()
        _run_installation(request, *due)
    if kept:
        # `apt autoremove` would remove a package that was installed as a dependency.
        apt_commands.run("apt-mark", "manual", *(name.partition("=")[0] for name in kept))
    changes = _list_changes(before, packages.query_installed_packages([]))
    return Installed(changed=bool(changes), diff={"prepared": "".join(changes)})


def _update_lists(valid_seconds: int) -> None:
    if _measure_age_of_lists() >= valid_seconds:
        remedy = "Run `apt-get update` on the host, and correct or remove the source that it rejects"
        # By default, APT would only warn of an unreachable source, and keep its old list.
        apt_commands.require("APT_UPDATE_FAILED", remedy, *_APT_GET, "--quiet", "--error-on=any", "update")


def _measure_age_of_lists() -> float:
    """Return the seconds since the last update of the package lists."""
    for path in UPDATE_TIMES:
        with contextlib.suppress(FileNotFoundError):
            return abs(time.time() - fs.stat(path).st_mtime)
    return time.time()


def _run_installation(request: Installation, *arguments: str) -> str:
    options = [f"--option=Dpkg::Options::={each}" for each in (*apt_commands.KEEP_CONFIGURATION, *request.dpkg_options)]
    options += ["--allow-change-held-packages"] if request.allow_change_held_packages else []
    options += ["--allow-downgrades"] if request.allow_downgrade else []
    command = [*_APT_GET, *options, "--no-install-recommends", "install", *arguments]
    try:
        return apt_commands.require("APT_INSTALL_FAILED", "Correct that on the host, and rerun", *command)
    except Failed as error:
        if not (reasons := _UNAVAILABLE.findall(error.args[0].problem)):
            raise
        raise Failed(_explain_unavailable(reasons)) from error


def _explain_unavailable(reasons: list[str]) -> Finding:
    for name in re.findall(r"Package '(\S+)' has no", " ".join(reasons)):
        rows = (line.split("|") for line in apt_commands.run("apt-cache", "madison", name).stdout.splitlines())
        if offered := dict.fromkeys(row[1].strip() for row in rows if row[0].strip() == name):
            return Finding(
                "APT_VERSION_UNAVAILABLE",
                f"a pin in /etc/apt/preferences.d excludes all available versions of {name}: {', '.join(offered)}",
                "Choose one of them in redis_version, or correct your own pin, and rerun",
            )
    remedy = (
        "Check the package's name and the host's APT sources. On Ubuntu, most of Cistern's packages need the "
        "component universe: add-apt-repository universe"
    )
    return Finding("APT_PACKAGE_UNAVAILABLE", "; ".join(reasons), remedy)


def _list_changes(before: dict[str, packages.Package], after: dict[str, packages.Package]) -> list[str]:
    """Return lines like those of a simulation."""
    old = {name: each.version for name, each in before.items()}
    installed = [f"Inst {name} ({each.version})\n" for name, each in after.items() if old.get(name) != each.version]
    return [*(f"Remv {name} [{old[name]}]\n" for name in old if name not in after), *installed]
