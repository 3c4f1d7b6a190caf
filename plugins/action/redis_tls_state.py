"""Run the module redis_tls_state on the hosts whose instance may be migrating to or from TLS."""

from __future__ import annotations

from ..plugin_utils.ansible_compat import TaskData, Variables
from ..plugin_utils.common import hostvars
from ..plugin_utils.common.action import Action
from ..plugin_utils.common.certificates import read_signing_ca
from ..plugin_utils.redis.spec import OFF, Instance


class ActionModule(Action):
    """Takes no options. It precedes the validation, which reports invalid variables."""

    def execute(self, args: TaskData, task_vars: Variables) -> TaskData:
        variables = hostvars.resolve_host_variables(self._templar, task_vars, task_vars.get("role_name", "redis"))
        instance = Instance(variables)
        # The runs that disable TLS still need the CA.
        if variables.name in variables.inventory.groups["redis"] and (
            instance.tls != OFF or read_signing_ca(instance.ca_dir, instance.ca_certificate)
        ):
            return self._execute_module(module_args={"conf": instance.conf_path}, task_vars=task_vars)
        return {"changed": False}
