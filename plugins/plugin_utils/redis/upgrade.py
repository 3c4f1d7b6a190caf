"""Check a Redis upgrade before any package is installed, and describe whether it can be rolled back.

A deployment is being upgraded while one of its servers runs a version that redis_version does not match. The role's
ordinary tasks install the packages and perform the rolling restart. `observed` is {host: result of the observe module}.

Each release series (7.0, 7.2, ...) is assumed to write RDB files that older series cannot read (RDB_VERSION in
src/rdb.h). A full synchronization sends such a file, so a replica must not be older than its primary.
"""

from ...module_utils.host.codes import add_context_to_message
from ...module_utils.redis import modes
from ...module_utils.redis.runtime import parse_major_minor_version
from . import directives, packages, schema
from .deployments import group_by_deployment
from .variables import MANAGED_DIRECTIVES, get_pinned_version, qualify_version


def validate_upgrade_request(instances, target):
    """Yield the errors that would make playbooks/redis_upgrade.yml leave the deployment `target` as it is."""
    members = group_by_deployment(instances).get(str(target), [])
    if unpinned := [each.name for each in members if not each.values.get("redis_version")]:
        yield f'[VAR_MISSING] redis_version: set the version to upgrade to, such as "8.0" [{", ".join(unpinned)}]'
    if any(each.values.get("redis_restart_policy") == "report" for each in members):
        yield (
            f"[REDIS_UPGRADE_NEEDS_RESTART] redis_restart_policy: is report, but an upgrade must restart {target}. "
            "Rerun with -e redis_restart_policy=rolling"
        )


def plan_upgrades(instances, deployments, observed):
    """Return (upgrades, errors, warnings) for the deployments that this run upgrades.

    `upgrades` is {deployment: {version, changes_format, needs_backup}}. `version` is redis_version. `changes_format` is
    whether the release series changes. `needs_backup` is true if backups are configured and packages will be installed.
    """
    upgrades, errors, warnings = {}, [], []
    for name, members in group_by_deployment(instances).items():
        outdated = [each for each in members if _is_outdated(each, observed)]
        if not outdated:
            continue
        version = get_pinned_version(outdated[0])
        upgrades[name] = upgrade = {
            "version": version,
            "changes_format": any(_changes_series(each, observed) for each in outdated),
            "needs_backup": any(_needs_backup(each, observed) for each in outdated),
        }
        problems = [text for each in outdated for text in _get_state(each.name, observed)["restart_risks"]]
        if modes.get_deployment_mode(deployments[name]).linked:
            problems += _find_members_left_behind(members, outdated, observed)
        notices = [
            f"[REDIS_UPGRADE_PENDING] Redis will be upgraded to {version}. "
            + describe_progress_and_rollback(upgrade, [each.name for each in members], observed),
            *dict.fromkeys(text for each in outdated for text in _find_changed_defaults(each, observed)),
        ]
        errors += [add_context_to_message(f"deployment {name}", text) for text in problems]
        warnings += [add_context_to_message(f"deployment {name}", text) for text in notices]
    return upgrades, errors, warnings


def describe_progress_and_rollback(upgrade, hosts, observed):
    """Return a message with the version that each of `hosts` runs, and whether the upgrade can be rolled back."""
    versions = {host: _get_state(host, observed).get("version") for host in hosts}
    upgraded_primaries = [
        host
        for host, version in versions.items()
        if version and _is_primary(host, observed) and not _is_older_series(version, upgrade["version"])
    ]
    if not upgrade["changes_format"]:
        rollback = "The data format does not change, so you can roll back by reinstalling the previous packages"
    elif upgraded_primaries:
        rollback = (
            f"A primary ({', '.join(upgraded_primaries)}) already writes the new data format, so you can roll back "
            "only by restoring a backup"
        )
    else:
        rollback = (
            "Until a primary runs the new version, you can roll back by reinstalling the previous packages and "
            "resynchronizing the upgraded replicas. After that, you can roll back only by restoring a backup"
        )
    running = ", ".join(f"{host} {version or 'unknown'}" for host, version in versions.items())
    return f"Running versions: {running}. {rollback}. See docs/redis-upgrade.md."


def _get_state(host, observed):
    return (observed.get(host) or {}).get("instance", {})


def _is_primary(host, observed):
    return _get_state(host, observed).get("role", "primary") == "primary"


def _is_outdated(instance, observed):
    """Whether the server runs an older version than redis_version. A series such as 7.0 matches all of its releases."""
    running, pinned = _get_state(instance.name, observed).get("version"), get_pinned_version(instance)
    return bool(running and pinned) and [*map(int, running.split("."))] < [*map(int, pinned.split("."))]


def _is_older_series(version, other):
    return parse_major_minor_version(version) < parse_major_minor_version(other)


def _changes_series(instance, observed):
    return _is_older_series(_get_state(instance.name, observed)["version"], get_pinned_version(instance))


def _needs_backup(instance, observed):
    installed = observed[instance.name]["facts"]["packages"]
    missing = packages.list_packages_to_install([instance.flavor.server], installed, get_pinned_version(instance))
    return bool(missing and instance.values.get("redis_backup"))


def _find_members_left_behind(members, outdated, observed):
    """Yield an error if a primary moves to a series that another member may not run after this run."""
    primaries = [each for each in outdated if _is_primary(each.name, observed) and _changes_series(each, observed)]
    if not primaries:
        return
    version = max((get_pinned_version(each) for each in primaries), key=parse_major_minor_version)

    def is_left_behind(member):
        state = _get_state(member.name, observed)
        final = get_pinned_version(member) or state.get("version")
        return not state or not final or _is_older_series(final, version)

    if behind := [each.name for each in members if is_left_behind(each)]:
        yield (
            f"[REDIS_UPGRADE_PARTIAL] this run would upgrade the primary {primaries[0].name} to {version}, but not "
            f"{', '.join(behind)}. An older replica cannot load the data of a newer primary. Give all members the same "
            "redis_version, and make sure that they are reachable and not excluded by --limit."
        )


def _find_changed_defaults(instance, observed):
    """Yield a warning for each directive that the inventory leaves unset and whose default the upgrade changes."""
    known = schema.load_directives()
    numbers = _get_state(instance.name, observed)["version"], get_pinned_version(instance)
    versions = [qualify_version(instance, number) for number in numbers]
    explicit = {
        directives.get_canonical_name(name, known)
        for name, value in instance.get_merged_directives().items()
        if value is not None
    }
    for name in sorted(
        {directives.get_canonical_name(each, known) for each in known} - {*explicit, *MANAGED_DIRECTIVES}
    ):
        old, new = (directives.get_default(name, known, version) for version in versions)
        if old != new and all(directives.is_supported_by_version(name, known, version) for version in versions):
            yield (
                f"[REDIS_DEFAULT_CHANGED] the default of {name} changes from '{old}' to '{new}' in Redis "
                f"{versions[1]}. To keep the previous value, set it in redis_config."
            )
