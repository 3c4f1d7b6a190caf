"""Write the files for an existing Prometheus and Grafana."""

from __future__ import annotations

from ..module_utils.host.findings import Finding
from ..module_utils.host.steps import WriteFile
from ..plugin_utils.ansible_compat import TaskData, Variables
from ..plugin_utils.common.action import ReportingAction, write_report
from ..plugin_utils.common.hostvars import resolve_host_variables
from ..plugin_utils.common.results import Register
from ..plugin_utils.monitoring.services import PrometheusCheck


class ActionModule(ReportingAction):
    """Writes the files in Ansible's own process, so `become` and connection variables do not apply."""

    _requires_connection = False

    def execute(self, args: TaskData, task_vars: Variables) -> TaskData:
        # Import lazily: Ansible also loads the action of a task that it skips.
        from ..plugin_utils.model.monitoring_files import find_changes
        from ..plugin_utils.monitoring.external import read_file

        variables = resolve_host_variables(self._templar, task_vars, "monitoring")
        check = variables.inventory.results.require(Register.MONITORING_CHECK, PrometheusCheck)
        changes = find_changes(self, task_vars, variables, check)
        diff = [
            {"before_header": str(path), "after_header": str(path), "before": read_file(path), "after": text}
            for path, text in changes.items()
            if self._task.diff
        ]
        try:
            for path, text in () if self._task.check_mode else changes.items():
                path.parent.mkdir(parents=True, exist_ok=True)
                write_report(str(path), text, 0o644)
        except OSError as error:
            remedy = "Make the directory writable, or choose another one"
            finding = Finding("MONITORING_DIRECTORY_UNUSABLE", str(error), remedy, "monitoring_external_dir")
            return {"failed": True, "msg": str(finding)}
        steps = [f"[{WriteFile.code}] write {path} on the controller" for path in changes]
        return {"changed": bool(changes), "steps": steps, "diff": diff}
