"""Run the module of the same name, print its steps, and check the host from which it asks to copy a backup."""

from ..module_utils.host.findings import Finding
from ..plugin_utils.ansible_compat import TaskData, Variables
from ..plugin_utils.redis.progress import RedisProgressAction


class ActionModule(RedisProgressAction):
    def execute(self, args: TaskData, task_vars: Variables) -> TaskData:
        # Without a local host, all instances are queried at the addresses in `deployment`, as the restore does.
        self._login = {"host": "", "addresses": [], "port": 0}
        self._login |= {name: args[name] for name in ("deployment", "password", "sentinel_passwords") if name in args}
        result = super().execute(args, task_vars)
        transfer = result.get("transfer")
        # The role connects to this host, and sends its backup to the current one.
        if transfer is not None and transfer["host"] not in (args.get("listings") or {}):
            problem = (
                f"{task_vars['inventory_hostname']} requested a backup from {transfer['host']!r}, which is not a "
                "member of its deployment. The host may be compromised. Nothing was copied."
            )
            return {"failed": True, "msg": str(Finding("HOST_RESULT_INVALID", problem))}
        return result
