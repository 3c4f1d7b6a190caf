"""Render the files of systemd units on the controller and run the module of the same name."""

from ..plugin_utils.ansible_compat import TaskData, Variables
from ..plugin_utils.common.action import ReportingAction
from ..plugin_utils.common.rendering import render_file_templates


class ActionModule(ReportingAction):
    """Renders the unit files and runs the systemd_units module. Options may also be nested in `service`.

    With `fail_if_refused`, a conflict with the option `claims` fails the task. With `compare_only`, for a task in
    check mode, the result has `differs` instead of the changes. `templates_from` names the role that has the
    templates, if that is not the task's role.
    """

    def execute(self, args: TaskData, task_vars: Variables) -> TaskData:
        args = {**args.pop("service", {}), **args}
        fails = args.pop("fail_if_refused", False)
        compares = args.pop("compare_only", False)
        files = render_file_templates(self, task_vars, args["files"], args.pop("templates_from", None))
        result = super().execute({**args, "files": files}, task_vars)
        if compares:
            return {**result, "differs": True} if result.get("failed") else {"differs": result["changed"]}
        return {"failed": True, "msg": "\n".join(result["refused"])} if fails and result.get("refused") else result
