"""Run the redis_inspect module, and encrypt its result so that the registered variable contains no secret."""

import base64

from ansible_collections.cistern.core.plugins.module_utils.host.codes import add_default_error_code
from ansible_collections.cistern.core.plugins.plugin_utils.ansible_compat import get_vault
from ansible_collections.cistern.core.plugins.plugin_utils.common.action import Action


class ActionModule(Action):
    def execute(self, args, task_vars):
        result = self._execute_module(task_vars=task_vars)
        if result.get("failed"):
            return {"changed": False, "error": add_default_error_code("[ADOPT_INSPECTION_FAILED]", result.get("msg"))}
        return {"changed": False, "state": get_vault(self._loader).encrypt(base64.b64decode(result["state"])).decode()}
