"""Compare the installed Redis packages with the inventory."""

import re


def wanted(names, installed, version):
    """Return the packages to install: missing ones, and Redis packages that differ from the pinned version."""
    pinned = re.compile(rf"\d+:{re.escape(version)}(\D|$)" if version else "")
    return [
        name
        for name in names
        if name not in installed or (name.startswith("redis-") and not pinned.match(installed[name]["version"]))
    ]


def wrongly_held(installed, hold):
    """Return the Redis packages whose apt hold state differs from `hold`."""
    return [name for name, each in installed.items() if name.startswith("redis-") and each["hold"] != hold]


def are_due(observed, args):
    """Whether the packages, their hold state, the repository, its key or the version pin need changes.

    `args` is {packages, apt: {version, hold}}.
    """
    installed, apt = observed["facts"]["packages"], args["apt"]
    return bool(
        wanted(args["packages"], installed, apt["version"])
        or wrongly_held(installed, apt["hold"])
        or observed["facts"]["differing_files"]
    )


def instance_is_due(observed, args):
    """Whether an instance needs changes or is unavailable. `args` is as for needs_package_changes()."""
    return observed["instance"]["differs"] or bool(observed["instance"].get("unavailable")) or are_due(observed, args)


def sentinel_is_due(observed, args):
    """Whether a Sentinel needs changes or lacks packages. `args` is as for needs_package_changes()."""
    missing = wanted(args["packages"], observed["facts"]["packages"], args["apt"]["version"])
    return observed["sentinel"]["differs"] or bool(missing)
