"""Compare the installed Redis packages with the inventory."""

import re

from ...module_utils.redis.flavors import PACKAGE_PREFIXES


def matches_pin(version: str, pin: str) -> bool:
    """Whether a package version, such as 5:7.0.15-1, belongs to a series or release. An empty pin matches all."""
    return not pin or bool(re.match(rf"(\d+:)?{re.escape(pin)}(\D|$)", version))


def list_packages_to_install(names, installed, version):
    """Return the packages to install: missing ones, and Redis packages that differ from the pinned version."""
    return [
        name
        for name in names
        if name not in installed
        or (name.startswith(PACKAGE_PREFIXES) and not matches_pin(installed[name]["version"], version))
    ]


def find_apt_hold_mismatches(installed, hold):
    """Return the Redis packages whose apt hold state differs from `hold`."""
    return [name for name, each in installed.items() if name.startswith(PACKAGE_PREFIXES) and each["hold"] != hold]


def needs_package_changes(observed, args):
    """Whether the Redis packages, their APT hold, or the APT source, key or version pin need changes.

    `observed` is the host's result of the observe module. `args` is the desired state:
    {packages: package names, apt: {version: the pinned version, hold: a boolean}}.
    """
    installed, apt = observed["facts"]["packages"], args["apt"]
    return bool(
        list_packages_to_install(args["packages"], installed, apt["version"])
        or find_apt_hold_mismatches(installed, apt["hold"])
        or observed["facts"]["differing_files"]
    )


def needs_instance_changes(observed, args):
    """Whether a Redis instance is unavailable, or its configuration or packages need changes.

    `observed` is the host's result of the observe module. `args` is the desired state of the packages:
    {packages, apt: {version, hold}}.
    """
    return (
        observed["instance"]["differs"]
        or bool(observed["instance"].get("unavailable"))
        or needs_package_changes(observed, args)
    )


def needs_sentinel_changes(observed, args):
    """Whether a Sentinel's configuration needs changes, or its packages need to be installed.

    `observed` is the host's result of the observe module. `args` is the desired state of the packages:
    {packages, apt: {version}}.
    """
    missing = list_packages_to_install(args["packages"], observed["facts"]["packages"], args["apt"]["version"])
    return observed["sentinel"]["differs"] or bool(missing)
