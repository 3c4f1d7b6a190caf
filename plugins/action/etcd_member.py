"""Render the files of an etcd member and run the module of the same name."""

from ..plugin_utils.ansible_compat import TaskData, Variables
from ..plugin_utils.common.action import ReportingAction
from ..plugin_utils.common.rendering import render_file_templates


class ActionModule(ReportingAction):
    """Renders an etcd member's files and runs the etcd_member module."""

    def execute(self, args: TaskData, task_vars: Variables) -> TaskData:
        files = render_file_templates(self, task_vars, args["member"]["files"], "etcd")
        return super().execute({**args, "member": {**args["member"], "files": files}}, task_vars)
