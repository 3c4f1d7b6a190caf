"""Query dpkg and apt, and check that the module's interpreter can import the required libraries."""

from __future__ import annotations

import importlib.util
import os
import re
import subprocess
import sys
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass

from . import fs
from .findings import Finding


@dataclass(frozen=True)
class Package:
    version: str
    hold: bool = False


@dataclass(frozen=True)
class Update:
    version: str
    hold: bool
    # apt's candidate, which follows pins but ignores holds.
    offered: str
    # Whether the update includes a version from a suite named *-security.
    security: bool


def query_installed_packages(names: Iterable[str]) -> dict[str, Package]:
    """Return those of the packages that are installed."""
    output = subprocess.run(
        [
            "dpkg-query",
            "--show",
            "--showformat",
            r"${Package}\t${Version}\t${db:Status-Want}\t${db:Status-Status}\n",
            *names,
        ],
        capture_output=True,
        text=True,
        check=False,
    ).stdout
    rows = [line.split("\t") for line in output.splitlines()]
    return {name: Package(version, wanted == "hold") for name, version, wanted, status in rows if status == "installed"}


def find_missing_packages(names: Sequence[str]) -> list[str]:
    """Return the packages that are not installed."""
    installed = query_installed_packages(names) if names else {}
    return [name for name in names if name not in installed]


def explain_unknown_package_versions(names: Sequence[str]) -> str:
    """Return the reason why check mode cannot determine the versions of these packages, or "".

    A new machine may have no package lists, and Ansible's apt module cannot run in check mode without python3-apt.
    """
    return query_first_candidate(names)[1]


def query_package_updates(names: Sequence[str]) -> dict[str, Update]:
    """Return the installed packages whose apt candidate is newer, according to the current package lists."""
    policies = dict(re.findall(r"^(\S+):\n((?: .*\n)+)", _run_apt_policy(names), re.MULTILINE))
    updates = {}
    for name, installed in query_installed_packages(names).items():
        summary, _sep, table = policies.get(name, "").partition("Version table:")
        offered = "".join(re.findall(r"Candidate: (\S+)", summary))
        # apt lists the versions newest first, each followed by its sources, and marks the installed one with ***.
        _excluded, is_newer, sources = table.partition("\n *** ")[0].partition(f"\n     {offered} ")
        if offered and is_newer:
            is_security = bool(re.search(r"^ +-?\d+ \S+ \S+-security/", sources, re.MULTILINE))
            updates[name] = Update(installed.version, installed.hold, offered, is_security)
    return updates


def query_first_candidate(names: Sequence[str]) -> tuple[str, str]:
    """Return (the version that apt would install for the first of these missing packages, or "",
    the result of explain_unknown_package_versions()).
    """
    if not names:
        return "", ""
    found = dict(re.findall(r"^(\S+):\n.*\n +Candidate: (\d\S*)", _run_apt_policy(names), re.MULTILINE))
    unlisted = [name for name in names if name not in found]
    reason = ""
    if unlisted:
        reason = f"the package lists do not contain {', '.join(unlisted)}; a normal run updates them"
    elif not fs.exists(f"{PACKAGED}/apt"):
        reason = "python3-apt is missing; a normal run installs it"
    return found.get(names[0], ""), reason


def _run_apt_policy(names: Sequence[str]) -> str:
    command = ["apt-cache", "policy", *names]
    environment = {**os.environ, "LC_ALL": "C"}
    return subprocess.run(command, capture_output=True, text=True, check=False, env=environment).stdout


# -- Check that the module's Python interpreter can import the required libraries.

# The directory of apt's python3-* packages, and the interpreter that they are built for.
PACKAGED, SYSTEM = "/usr/lib/python3/dist-packages", "/usr/bin/python3"


def check_python_libraries(names: Iterable[str], packages: Iterable[str]) -> list[Finding]:
    """Check that Ansible's Python interpreter can import the libraries in `names`. Return [error] or [].

    The system Python always passes, because the playbook can install missing libraries for it with apt.
    """
    if _is_system_python():
        return []
    missing = [name for name in names if importlib.util.find_spec(name) is None]
    if not missing:
        return []
    problem = (
        f"{sys.executable} cannot import {' and '.join(missing)} and does not use the apt packages "
        f"({', '.join(packages)}); set it to {SYSTEM}, or install {' and '.join(missing)} for that interpreter"
    )
    return [Finding("HOST_PYTHON_LIBRARY_MISSING", problem, subject="ansible_python_interpreter")]


def _is_system_python() -> bool:
    """Return whether this interpreter has the system Python's version and imports libraries installed by apt."""
    own = f"python{sys.version_info[0]}.{sys.version_info[1]}"
    return PACKAGED in sys.path and os.path.basename(fs.realpath(SYSTEM)) == own


def find_missing_library_packages(packages: Mapping[str, str]) -> list[str]:
    """Return the apt packages that provide the Python libraries which this interpreter cannot import.

    `packages` is {import name: apt package}. Return [] if the interpreter does not use libraries from apt, as in a
    virtual environment.
    """
    if not _is_system_python():
        return []
    return [package for name, package in packages.items() if importlib.util.find_spec(name) is None]
