"""Render the files of a Citus node and run the module of the same name."""

from ..plugin_utils.ansible_compat import TaskData, Variables
from ..plugin_utils.citus import module_args
from ..plugin_utils.citus.progress import CitusProgressAction


class ActionModule(CitusProgressAction):
    """Renders a Citus node's configuration files and runs the citus_server module.

    The module's options that describe the node are nested in the dictionary `node`.
    """

    def execute(self, args: TaskData, task_vars: Variables) -> TaskData:
        args.update(module_args.build_citus_server_args(self, task_vars, args.pop("node")))
        self._data_dir = args["data_dir"]
        return self._execute_module(module_args=args, task_vars=task_vars)
