"""The Redis part of the action observe: the options of the module redis_observe, and which components need changes."""

from __future__ import annotations

from ansible.plugins.action import ActionBase

from ...module_utils.host import records
from ...module_utils.redis.inspection.spec import RedisObservation
from ..ansible_compat import TaskData, Variables
from . import module_args, packages
from .packages import PackageRequirements


def build_options(action: ActionBase, task_vars: Variables, args: Variables) -> TaskData:
    """Return the rendered Redis options, or {} if `args` has no Redis component."""
    options: TaskData = {}
    if "instance" in args:
        options["instance"] = module_args.build_instance_args(action, task_vars, args["instance"])
        # One host of each deployment checks all of its servers, even those that --limit excludes.
        host, deployment = task_vars["inventory_hostname"], args["instance"]["deployment"]
        members = [node["host"] for node in deployment["nodes"]] if deployment else []
        options["probe"] = host == next((name for name in members if name in task_vars["ansible_play_batch"]), host)
    if "sentinel" in args:
        options["sentinel"] = module_args.build_sentinel_args(action, task_vars, args["sentinel"])
    return options


def decide_changes(result: Variables, due: Variables) -> dict[str, bool]:
    """Return whether each Redis component in `due`, which is {component: PackageRequirements}, needs changes."""
    rules = {"packages": needs_package_changes, "instance": needs_instance_changes, "sentinel": needs_sentinel_changes}
    if rules.keys().isdisjoint(due):
        return {}
    observed = records.load(RedisObservation, result, ignore_unknown=True)
    return {
        name: rule(observed, records.load(PackageRequirements, due[name]))
        for name, rule in rules.items()
        if name in due
    }


def needs_package_changes(observed: RedisObservation, required: PackageRequirements) -> bool:
    """Whether the Redis packages, their APT hold, or the APT source, key or version pin need changes."""
    installed = observed.facts.packages
    return bool(
        packages.list_packages_to_install(required.packages, installed, required.version)
        or packages.find_apt_hold_mismatches(installed, required.hold)
        or observed.differing_files
    )


def needs_instance_changes(observed: RedisObservation, required: PackageRequirements) -> bool:
    """Whether a Redis instance is unavailable, or its configuration or packages need changes."""
    report = observed.instance
    return not report or report.differs or bool(report.unavailable) or needs_package_changes(observed, required)


def needs_sentinel_changes(observed: RedisObservation, required: PackageRequirements) -> bool:
    """Whether a Sentinel's configuration or packages need changes. An instance manages the APT settings of its host."""
    if not observed.instance and needs_package_changes(observed, required):
        return True
    missing = packages.list_packages_to_install(required.packages, observed.facts.packages, required.version)
    return not observed.sentinel or observed.sentinel.differs or bool(missing)
