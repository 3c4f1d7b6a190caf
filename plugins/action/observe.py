"""Render the files of all components of a host, then inspect the host with one module call."""

from ..module_utils.host import facts
from ..module_utils.host.files import differs_from_fingerprint
from ..module_utils.redis.connection import UNINSPECTED
from ..plugin_utils.citus import module_args as citus
from ..plugin_utils.citus import pending_changes
from ..plugin_utils.common.action import ReportingAction
from ..plugin_utils.common.rendering import render_file_templates
from ..plugin_utils.redis import module_args as redis
from ..plugin_utils.redis import packages


def _make_systemd_file_renderer(role):
    return lambda action, task_vars, args: {
        **args,
        "files": render_file_templates(action, task_vars, args["files"], role),
    }


def _return_args_unchanged(_action, _task_vars, args):
    return args


PARTS = {
    "instance": redis.build_instance_args,
    "sentinel": redis.build_sentinel_args,
    "node": citus.build_citus_server_args,
    "cluster": _return_args_unchanged,
    "tables": _return_args_unchanged,
    "catalog": _return_args_unchanged,
    "etcd": _make_systemd_file_renderer("etcd"),
    "cache": _make_systemd_file_renderer("cache"),
    "backup": _make_systemd_file_renderer("redis"),
    "node_backup": _make_systemd_file_renderer("citus"),
    "pgbouncer": _make_systemd_file_renderer("citus"),
    "exporters": _make_systemd_file_renderer("monitoring"),
    "firewall": _make_systemd_file_renderer("firewall"),
}


# {component: function(observation, requirements)}. Each function returns whether the component needs changes.
CHANGE_PREDICATES = {
    "packages": packages.needs_package_changes,
    "instance": packages.needs_instance_changes,
    "sentinel": packages.needs_sentinel_changes,
    "node": pending_changes.needs_changes,
    "etcd": lambda observed, _args: observed["etcd"]["differs"],
    "cache": lambda observed, args: args["has_files"] or observed["cache"]["differs"],
    "backup": lambda observed, _args: observed["backup"]["differs"],
    # Backup jobs that are installed but no longer declared.
    "backup_left": lambda observed, args: any(args["unit"] + "@" in path for path in observed["facts"]["programs"]),
    "exporters": lambda observed, _args: observed["exporters"]["differs"],
    "firewall": lambda observed, _args: observed["firewall"]["differs"],
    "firewall_left": lambda observed, _args: facts.FIREWALL in observed["facts"]["programs"],
}


def _select_health_checks(args, task_vars):
    """Return the observe module's health check options for this host.

    Only one host in each deployment runs the health check. That host checks every server of the deployment, even those
    excluded by --limit.
    """
    host, batch = task_vars["inventory_hostname"], task_vars["ansible_play_batch"]
    options: dict = {}
    if "instance" in args:
        members = [node["host"] for node in args["instance"]["deployment"].get("nodes", [])]
        options["probe"] = host == next((name for name in members if name in batch), host)
    if (
        "node" in args
        and "cluster" not in args
        and host == pending_changes.choose_health_check_host(task_vars["__citus_check"]["nodes"], batch)
    ):
        options["citus_health"] = {"database": args["node"]["database"]["name"], "port": args["node"]["port"]}
    return options


class ActionModule(ReportingAction):
    """Inspects all components of a host in one module call, and reports which of them need changes.

    Takes `requests`, a list of dictionaries with the module's options, and merges them.

    Each component has the form that the action of its own module takes. A request may also have `needs_changes`, which
    is {component: the requirements for its function in CHANGE_PREDICATES}.
    The result's `needs_changes` is {component: whether it needs changes}.
    """

    def execute(self, args, task_vars):
        requests = args.get("requests", [{}])
        if not requests:  # no role manages this host
            return {"changed": False, "needs_changes": {}}
        args = {name: value for request in requests for name, value in request.items() if name != "needs_changes"}
        due = {name: value for request in requests for name, value in request.get("needs_changes", {}).items()}
        files = args.get("files", [])
        args |= {name: PARTS[name](self, task_vars, args[name]) for name in args.keys() & PARTS.keys()}
        args |= {"files": [file["path"] for file in files], **_select_health_checks(args, task_vars)}
        result = super().execute(dict(args), task_vars)
        if result.get("needs_redis_py"):
            result = self._install_redis_py_and_inspect_host(args, task_vars)
        if "facts" in result:
            result["facts"]["differing_files"] = self._find_differing_apt_files(files, result["facts"], task_vars)
            result["needs_changes"] = {name: bool(CHANGE_PREDICATES[name](result, each)) for name, each in due.items()}
        return result

    def _install_redis_py_and_inspect_host(self, args, task_vars):
        """Install python3-redis, inspect the host again, and return the result. Fails in check mode.

        Data-safety checks query Redis before the role installs its packages, so they need the library early.
        """
        # The observing tasks set `check_mode: false`, so the task's own mode is no indication.
        if task_vars["ansible_check_mode"] or self._task.get_play().check_mode:
            return {"failed": True, "msg": UNINSPECTED.format(f"Redis on {task_vars['inventory_hostname']}")}
        environment = self._task.environment or []
        # Otherwise Ubuntu's needrestart could restart a server whose libraries were upgraded earlier.
        self._task.environment = [
            *(environment if isinstance(environment, list) else [environment]),
            {"NEEDRESTART_SUSPEND": "1"},
        ]
        # The package lists are usually current enough, and an update fails if any repository is unavailable.
        for update_cache in (False, True):
            options = {"install_recommends": False, "update_cache": update_cache, "lock_timeout": 600}
            apt = self._execute_module("ansible.legacy.apt", {"name": "python3-redis", **options}, task_vars=task_vars)
            result = super().execute(dict(args), task_vars)
            if not result.get("needs_redis_py"):
                return {**result, "changed": True, "steps": ["[REDIS_LIBRARY_INSTALL] install python3-redis"]}
        reason = f"The installation failed: {apt.get('msg')}" if apt.get("failed") else "The package is installed."
        return {**result, "msg": f"{result['msg']} {reason}"}

    def _find_differing_apt_files(self, files, host_facts, task_vars):
        """Render the desired APT `files` for the host's OS release, and return the paths that differ on the host."""
        files = [{**file, "vars": {**file.get("vars", {}), "release": host_facts["release"]}} for file in files]
        return [
            file["path"]
            for file in render_file_templates(self, task_vars, files, "redis")
            if differs_from_fingerprint(file, host_facts["files"].get(file["path"]))
        ]
