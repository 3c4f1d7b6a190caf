"""Run the module of the same name, print its steps, and check the host from which it asks to copy a backup."""

from ..plugin_utils.common.action import ReportingAction


class ActionModule(ReportingAction):
    def execute(self, args, task_vars):
        result = super().execute(args, task_vars)
        # The role connects to this host, and sends its backup to the current one.
        if "transfer" in result and result["transfer"]["host"] not in (args.get("listings") or {}):
            return {
                "failed": True,
                "msg": f"[HOST_RESULT_INVALID] {task_vars['inventory_hostname']} requested a backup from "
                f"{result['transfer']['host']!r}, which is not a member of its deployment. The host may be "
                "compromised. Nothing was copied.",
            }
        return result
