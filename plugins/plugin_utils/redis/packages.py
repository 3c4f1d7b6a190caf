"""Compare the installed Redis packages with the inventory."""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping
from dataclasses import dataclass

from ...module_utils.host.packages import Package
from ...module_utils.redis.flavors import PACKAGE_PREFIXES


@dataclass(frozen=True)
class PackageRequirements:
    packages: list[str]
    # redis_version and redis_package_hold
    version: str
    hold: bool


def matches_pin(version: str, pin: str) -> bool:
    """Whether a package version, such as 5:7.0.15-1, belongs to a series or release. An empty pin matches all."""
    return not pin or bool(re.match(rf"(\d+:)?{re.escape(pin)}(\D|$)", version))


def list_packages_to_install(names: Iterable[str], installed: Mapping[str, Package], version: str) -> list[str]:
    """Return the packages to install: missing ones, and Redis packages that differ from the pinned version."""
    return [
        name
        for name in names
        if name not in installed
        or (name.startswith(PACKAGE_PREFIXES) and not matches_pin(installed[name].version, version))
    ]


def find_apt_hold_mismatches(installed: Mapping[str, Package], hold: bool) -> list[str]:
    """Return the Redis packages whose apt hold state differs from `hold`."""
    return [name for name, each in installed.items() if name.startswith(PACKAGE_PREFIXES) and each.hold != hold]
