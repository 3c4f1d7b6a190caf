"""Run the redis_inspect module, and encrypt its result so that the registered variable contains no secret."""

import base64

from ..module_utils.host.codes import add_default_error_code
from ..plugin_utils.ansible_compat import get_vault
from ..plugin_utils.common.action import Action


class ActionModule(Action):
    def execute(self, args, task_vars):
        result = self._execute_module(task_vars=task_vars)
        if result.get("failed"):
            return {"changed": False, "error": add_default_error_code("[ADOPT_INSPECTION_FAILED]", result.get("msg"))}
        return {"changed": False, "state": get_vault(self._loader).encrypt(base64.b64decode(result["state"])).decode()}
