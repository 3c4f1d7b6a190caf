"""Render the files of all components of a host, then inspect the host with one module call."""

from __future__ import annotations

import dataclasses
from collections.abc import Iterable

from ..module_utils.host import apt_sources, facts, records
from ..module_utils.host.files import File, differs_from_fingerprint
from ..module_utils.redis.connection import explain_uninspected
from ..module_utils.units.drift import HostObservation
from ..module_utils.units.spec import HostRequest
from ..plugin_utils import ansible_compat
from ..plugin_utils.ansible_compat import TaskData, Variables
from ..plugin_utils.common import packages
from ..plugin_utils.common.action import ReportingAction
from ..plugin_utils.common.rendering import render_file_templates
from ..plugin_utils.common.results import Register
from ..plugin_utils.redis import observation as redis

# {option of the module observe: the role that has its templates}
UNITS = {
    "cache": "cache",
    "backup": "redis",
    "node_backup": "citus",
    "pgbouncer": "citus",
    "exporters": "monitoring",
    "firewall": "firewall",
    "bus": "redis",
}
# {request for the module backup_probe: the component that installs the settings}
PROBES = {"backup_probe": "backup", "node_backup_probe": "node"}
# Only a request with one of these parts imports the Citus code, which Ansible would compile for nothing in other runs.
CITUS_PARTS = {"node", "etcd", "cluster", "tables", "catalog", "citus_health"}


def decide_changes(result: Variables, due: Variables) -> dict[str, bool]:
    """Return whether each component needs changes. `due` is {component: what the decision requires}."""
    decided = redis.decide_changes(result, due)
    if due.keys() & CITUS_PARTS:
        from ..plugin_utils.citus import observation as citus

        decided |= citus.decide_changes(result, due)
    observed = records.load(HostObservation, result, ignore_unknown=True)
    return {name: decided[name] if name in decided else _needs_unit_changes(name, due[name], observed) for name in due}


def _needs_unit_changes(name: str, requirements: Variables, observed: HostObservation) -> bool:
    if name == "backup_left":  # Backup jobs that are installed but no longer declared.
        return any(requirements["unit"] + "@" in path for path in observed.facts.programs)
    if name == "firewall_left":
        return facts.FIREWALL in observed.facts.programs
    if name == "cache_files":  # Only the cache role compares the data files of cache warming.
        return True
    drift = {
        "cache": observed.cache,
        "backup": observed.backup,
        "exporters": observed.exporters,
        "firewall": observed.firewall,
        "bus": observed.bus,
    }[name]
    return bool(drift and drift.differs)


def _format_apt_sources(file: Variables, host_facts: facts.Facts) -> Variables:
    """Add the content to a file that lists a repository. Return any other file unchanged."""
    if "repository" not in file.get("vars", {}):
        return file
    source = records.load(apt_sources.Source, file["vars"]["repository"])
    source = dataclasses.replace(source, suite=source.suite or host_facts.release)
    return {**file, "content": apt_sources.format_file([source], file["path"], host_facts.apt_entries)}


class ActionModule(ReportingAction):
    """Inspects all components of a host, and reports which of them need changes.

    Takes `requests`, a list of dictionaries with the options of the modules observe, redis_observe and citus_observe,
    and merges them. It makes one module call, or two if the host has both Redis and Citus.

    Each component has the form that the action of its own module takes. A request may also have `needs_changes`, which
    is {component: what the decision requires}. The result's `needs_changes` is {component: whether it needs changes}.

    With `read_only`, it neither installs python3-redis nor tests changed backup settings, which writes a file.
    With `reuse`, it returns the inspection at the start of site.yml, unless a host has failed since that began.
    """

    def execute(self, args: TaskData, task_vars: Variables) -> TaskData:
        self._is_read_only = bool(args.get("read_only"))
        requests = args.get("requests", [{}])
        if not requests:  # no role manages this host
            return {"changed": False, "needs_changes": {}}
        # Another host takes over the health check of a failed host.
        is_complete = len(task_vars["ansible_play_hosts"]) == len(task_vars["ansible_play_hosts_all"])
        earlier = task_vars.get(Register.OBSERVED.value) if args.get("reuse") and is_complete else None
        args = {name: value for request in requests for name, value in request.items() if value}
        due = {name: value for request in requests for name, value in request.get("needs_changes", {}).items()}
        if earlier and due and due.keys() <= earlier["needs_changes"].keys():
            decided = {name: earlier["needs_changes"][name] for name in due}
            return {**earlier, "changed": False, "steps": [], "notes": [], "warnings": [], "needs_changes": decided}
        files = args.get("files", [])
        args["files"] = [file["path"] for file in files]
        for name in args.keys() & UNITS:
            args[name] = {
                **args[name],
                "files": render_file_templates(self, task_vars, args[name]["files"], UNITS[name]),
            }
        result = self._inspect(args, task_vars)
        if "facts" in result:
            host_facts = records.load(facts.Facts, result["facts"])
            result["differing_files"] = self._find_differing_apt_files(files, host_facts, task_vars)
            result["needs_changes"] = decide_changes(result, due)
            if not self._is_read_only:
                return self._probe_backup_settings(args, result, host_facts, task_vars)
        return result

    def _probe_backup_settings(
        self, args: TaskData, result: TaskData, host_facts: facts.Facts, task_vars: Variables
    ) -> TaskData:
        """Add the findings about changed backup settings to `result`. Only installed jobs with drift cost a call."""
        for name, component in PROBES.items():
            is_installed = name in args and any(f"{args[name]['unit']}@" in path for path in host_facts.programs)
            if is_installed and result[component]["differs"]:
                options = {"repository": args[name]}
                probed = self._execute_module("cistern.core.backup_probe", options, task_vars=task_vars)
                if probed.get("failed"):
                    return probed
                result[name] = probed["findings"]
        return result

    def _inspect(self, args: TaskData, task_vars: Variables) -> TaskData:
        shared = {each.name: args[each.name] for each in dataclasses.fields(HostRequest) if each.name in args}
        of_redis = redis.build_options(self, task_vars, args)
        of_citus = {}
        if args.keys() & CITUS_PARTS:
            from ..plugin_utils.citus import observation as citus

            of_citus = citus.build_options(self, task_vars, args)
        if not of_redis:
            module = "citus_observe" if of_citus else "observe"
            return self._execute_module(f"cistern.core.{module}", shared | of_citus, task_vars=task_vars)
        result = self._inspect_redis(shared | of_redis, task_vars)
        if result.get("needs_redis_py"):
            result = self._install_redis_py_and_inspect_host(shared | of_redis, task_vars)
        if not of_citus or result.get("failed"):
            return result
        other = self._execute_module("cistern.core.citus_observe", of_citus, task_vars=task_vars)
        if other.get("failed"):
            return other
        # Each product has its own packages, files and claims, so the facts are kept apart.
        return {**other, **result, "citus_facts": other["facts"], "notes": result["notes"] + other["notes"]}

    def _inspect_redis(self, args: TaskData, task_vars: Variables) -> TaskData:
        if "sentinel" in args:
            return self._execute_module("cistern.core.redis_observe", dict(args), task_vars=task_vars)
        # All hosts wait while Ansible packs a module. This one is smaller, and is then ready for the changes.
        request = {name: value for name, value in args.items() if name != "instance"}
        options = {**args["instance"], "inspect": request}
        return self._execute_module("cistern.core.redis_config", options, task_vars=task_vars)

    def _install_redis_py_and_inspect_host(self, args: TaskData, task_vars: Variables) -> TaskData:
        """Install python3-redis, inspect the host again, and return the result. Check mode installs nothing.

        Data-safety checks query Redis before the role installs its packages, so they need the library early.
        """
        # The observing tasks set `check_mode: false`, so the task's own mode is no indication.
        if self._is_read_only or task_vars["ansible_check_mode"] or ansible_compat.is_play_in_check_mode(self):
            return self._inspect_without_redis_py(args, task_vars)
        # The package lists are usually current enough, and an update fails if any repository is unavailable.
        for update_cache in (False, True):
            apt = packages.install(self, {"name": "python3-redis", "update_cache": update_cache}, task_vars)
            result = self._inspect_redis(args, task_vars)
            if not result.get("needs_redis_py"):
                return {**result, "changed": True, "steps": ["[REDIS_LIBRARY_INSTALL] install python3-redis"]}
        reason = f"The installation failed: {apt.get('msg')}" if apt.get("failed") else "The package is installed."
        return {**result, "msg": f"{result['msg']} {reason}"}

    def _inspect_without_redis_py(self, args: TaskData, task_vars: Variables) -> TaskData:
        """Fail, unless the host is new and needs the library only to query an external primary."""
        if source := args.get("instance", {}).get("source"):
            result = self._inspect_redis({**args, "instance": {**args["instance"], "source": None}}, task_vars)
            if not result.get("needs_redis_py"):
                note = explain_uninspected(f"the external primary {source['host']} or plan how to follow it")
                return {**result, "notes": [*result.get("notes", []), str(note)]}
        return {"failed": True, "msg": str(explain_uninspected(f"Redis on {task_vars['inventory_hostname']}"))}

    def _find_differing_apt_files(
        self, files: Iterable[Variables], host_facts: facts.Facts, task_vars: Variables
    ) -> list[str]:
        """Render the desired APT `files` for the host's OS release, and return the paths that differ on the host."""
        files = [_format_apt_sources(file, host_facts) for file in files]
        return [
            file["path"]
            for file in render_file_templates(self, task_vars, files, "redis")
            if differs_from_fingerprint(records.load(File, file), host_facts.files.get(file["path"]))
        ]
