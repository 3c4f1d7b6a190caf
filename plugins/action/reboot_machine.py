"""Run the module of the same name once per machine, for all servers that the inventory assigns to that machine."""

from ..module_utils.host import records
from ..plugin_utils.ansible_compat import TaskData, Variables
from ..plugin_utils.common import hostvars
from ..plugin_utils.common.action import ReportingAction
from ..plugin_utils.model.reboot import RebootModel


class ActionModule(ReportingAction):
    def execute(self, args: TaskData, task_vars: Variables) -> TaskData:
        model = RebootModel(hostvars.resolve_host_variables(self._templar, task_vars, "reboot"))
        if model.host not in model.machines:
            return {"changed": False}
        return self._execute_module(module_args=records.dump(model.build_spec(args["phase"])), task_vars=task_vars)
