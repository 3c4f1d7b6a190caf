"""Run the module of the same name, once cloud-init has configured the host's APT sources."""

from ..plugin_utils.ansible_compat import TaskData, Variables
from ..plugin_utils.common import packages
from ..plugin_utils.common.action import Action


class ActionModule(Action):
    def execute(self, args: TaskData, task_vars: Variables) -> TaskData:
        packages.wait_for_cloud_init(self, task_vars)
        return super().execute(args, task_vars)
