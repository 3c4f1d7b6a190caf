"""Render the files of systemd units on the controller and run the module of the same name."""

from ansible_collections.cistern.core.plugins.plugin_utils.common.action import ReportingAction
from ansible_collections.cistern.core.plugins.plugin_utils.common.rendering import render_files


class ActionModule(ReportingAction):
    """Takes the module's options, also in the dictionary `service`."""

    def execute(self, args, task_vars):
        args = {**args.pop("service", {}), **args}
        return super().execute({**args, "files": render_files(self, task_vars, args["files"])}, task_vars)
