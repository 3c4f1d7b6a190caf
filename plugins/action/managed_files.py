"""Render files on the controller and write all of them in one run of the module of the same name."""

from ..plugin_utils.ansible_compat import TaskData, Variables
from ..plugin_utils.common.action import ReportingAction
from ..plugin_utils.common.rendering import render_file_templates


class ActionModule(ReportingAction):
    def execute(self, args: TaskData, task_vars: Variables) -> TaskData:
        return super().execute({**args, "files": render_file_templates(self, task_vars, args["files"])}, task_vars)
