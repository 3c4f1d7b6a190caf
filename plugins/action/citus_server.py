"""Render the files of a Citus node and hand them to the module of the same name."""

from ansible_collections.cistern.core.plugins.plugin_utils.citus import module_args
from ansible_collections.cistern.core.plugins.plugin_utils.common.action import ReportingAction


class ActionModule(ReportingAction):
    """Takes the module's options, those of the node in a mapping `node`; its files have `template` or `content`."""

    def execute(self, args, task_vars):
        args.update(module_args.node(self, task_vars, args.pop("node")))
        return self._execute_module(module_args=args, task_vars=task_vars)
