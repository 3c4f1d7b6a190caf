"""Run the redis_inspect module, and encrypt its result so that the registered variable contains no secret."""

import base64

from ..module_utils.host import records
from ..module_utils.host.findings import Finding
from ..plugin_utils.ansible_compat import TaskData, Variables, get_vault
from ..plugin_utils.common.action import Action


class ActionModule(Action):
    def execute(self, args: TaskData, task_vars: Variables) -> TaskData:
        result = self._execute_module(task_vars=task_vars)
        if result.get("failed"):
            error = result.get("error") or records.dump(Finding("ADOPT_INSPECTION_FAILED", str(result.get("msg"))))
            return {"changed": False, "error": error}
        return {"changed": False, "state": get_vault(self._loader).encrypt(base64.b64decode(result["state"])).decode()}
