"""Render the normal and the restore-time pg_hba.conf, and run one phase of the module of the same name."""

from ..plugin_utils.common.action import ReportingAction
from ..plugin_utils.common.rendering import render_file_templates


class ActionModule(ReportingAction):
    """Renders the normal and the restore-time pg_hba.conf, and runs one phase of the citus_restore module.

    The module's options that all phases share are nested in the dictionary `restore`.
    """

    def execute(self, args, task_vars):
        args = {**args.pop("restore"), **args}
        names = list(args.get("hba", {}))
        files = render_file_templates(self, task_vars, [args["hba"][name] for name in names], "citus") if names else []
        args["hba"] = dict(zip(names, files))
        return self._execute_module(module_args=args, task_vars=task_vars)
