"""Report the health verdict and a summary of each deployment at the end of a run. Contacts no host."""

from ansible.module_utils.parsing.convert_bool import boolean

from ..plugin_utils.common import health, hostvars
from ..plugin_utils.common.action import ReportingAction
from ..plugin_utils.model import site, summary  # noqa: F401 - compiled once, before Ansible forks


class ActionModule(ReportingAction):
    """Reports the health of all deployments. Fails on critical problems, and also on warnings if `strict` is set."""

    _requires_connection = False

    def execute(self, args, task_vars):
        inventory = hostvars.resolve_host_variables(self._templar, task_vars).inventory
        hosts = {
            name: dict(inventory.source.get_registered_variables(name)) for name in task_vars["ansible_play_hosts_all"]
        }
        for deployment, members in task_vars.get("__redis_check", {}).get("members", {}).items():
            for name in hosts.keys() & members["instances"]:
                hosts[name]["redis_deployment"] = deployment
        result = {"changed": False, **health.build_health_check_result(hosts, boolean(args.get("strict", False)))}
        return (
            result
            if result.get("failed")
            else {**result, "report": summary.format_run_summary(inventory, result["health"])}
        )
