"""Render the files of all that runs on a machine, and observe it once: whether they are there and in effect."""

from ansible_collections.cistern.core.plugins.module_utils.host import facts
from ansible_collections.cistern.core.plugins.module_utils.host.files import differs_by_marks
from ansible_collections.cistern.core.plugins.plugin_utils.citus import due as citus_due
from ansible_collections.cistern.core.plugins.plugin_utils.citus import module_args as citus
from ansible_collections.cistern.core.plugins.plugin_utils.common.action import ReportingAction
from ansible_collections.cistern.core.plugins.plugin_utils.common.rendering import rendered
from ansible_collections.cistern.core.plugins.plugin_utils.redis import module_args as redis
from ansible_collections.cistern.core.plugins.plugin_utils.redis import packages


def _units_of(role):
    return lambda action, task_vars, args: {**args, "files": rendered(action, task_vars, args["files"], role)}


def _as_it_is(_action, _task_vars, args):
    return args


PARTS = {
    "instance": redis.instance,
    "sentinel": redis.sentinel,
    "node": citus.node,
    "cluster": _as_it_is,
    "tables": _as_it_is,
    "cache": _units_of("cache"),
    "backup": _units_of("redis"),
    "node_backup": _units_of("citus"),
    "exporters": _units_of("monitoring"),
    "firewall": _units_of("firewall"),
}


# By what a host has reported, and what a role passes beside it: whether a run has something to do there.
DUE = {
    "packages": packages.are_due,
    "instance": packages.instance_is_due,
    "sentinel": packages.sentinel_is_due,
    "node": citus_due.is_due,
    "cache": lambda observed, args: args["has_files"] or observed["cache"]["differs"],
    "backup": lambda observed, _args: observed["backup"]["differs"],
    # where none is declared any more
    "backup_left": lambda observed, args: any(args["unit"] + "@" in path for path in observed["facts"]["programs"]),
    "exporters": lambda observed, _args: observed["exporters"]["differs"],
    "firewall": lambda observed, _args: observed["firewall"]["differs"],
    "firewall_left": lambda observed, _args: facts.FIREWALL in observed["facts"]["programs"],
}


def _health_options(args, task_vars):
    """Return options that make one host of each deployment check all of it, including hosts excluded by --limit."""
    host, batch = task_vars["inventory_hostname"], task_vars["ansible_play_batch"]
    options: dict = {}
    if "instance" in args:
        members = [node["host"] for node in args["instance"]["deployment"].get("nodes", [])]
        options["probe"] = host == next((name for name in members if name in batch), host)
    if (
        "node" in args
        and "cluster" not in args
        and host == citus_due.first_node(task_vars["__citus_check"]["nodes"], batch)
    ):
        options["citus_health"] = {"database": args["node"]["database"]["name"], "port": args["node"]["port"]}
    return options


class ActionModule(ReportingAction):
    """Takes `requests`, a list of dictionaries with the module's options, and merges them.

    Each part has the form that the action of its own module takes. A request may also have `due`, which is {part: the
    second argument of its function in DUE}. The result's `due` is {part: whether the host needs changes}.
    """

    def execute(self, args, task_vars):
        requests = args.get("requests", [{}])
        if not requests:  # no role manages this host
            return {"changed": False, "due": {}}
        args = {name: value for request in requests for name, value in request.items() if name != "due"}
        due = {name: value for request in requests for name, value in request.get("due", {}).items()}
        files = args.get("files", [])
        args |= {name: PARTS[name](self, task_vars, args[name]) for name in args.keys() & PARTS.keys()}
        args |= {"files": [file["path"] for file in files], **_health_options(args, task_vars)}
        result = super().execute(args, task_vars)
        if "facts" in result:
            result["facts"]["differing_files"] = self._find_differing(files, result["facts"], task_vars)
            result["due"] = {name: bool(DUE[name](result, each)) for name, each in due.items()}
        return result

    def _find_differing(self, files, host_facts, task_vars):
        """Return the paths of the apt files that differ. A source may depend on the release, which is now known."""
        files = [{**file, "vars": {**file.get("vars", {}), "release": host_facts["release"]}} for file in files]
        return [
            file["path"]
            for file in rendered(self, task_vars, files, "redis")
            if differs_by_marks(file, host_facts["files"].get(file["path"]))
        ]
