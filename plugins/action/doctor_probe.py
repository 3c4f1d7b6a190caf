"""Probe the services that the inventory assigns to a host, with the module of the same name."""

from __future__ import annotations

import dataclasses
import time

from ansible.errors import AnsibleError

from ..module_utils.host import records
from ..plugin_utils.ansible_compat import TaskData, Variables
from ..plugin_utils.common import hostvars
from ..plugin_utils.common.action import Action
from ..plugin_utils.model.doctor import Doctor


class ActionModule(Action):
    """Takes only `clients_only`. The results of redis_check and citus_check provide the topology."""

    def execute(self, args: TaskData, task_vars: Variables) -> TaskData:
        doctor = Doctor(hostvars.resolve_host_variables(self._templar, task_vars, "doctor"))
        try:
            spec = dataclasses.replace(doctor.describe_probe(), clients_only=bool(args.get("clients_only")))
        except AnsibleError as error:
            return {"changed": False, "msg": str(hostvars.describe_template_error(error).about("a variable"))}
        sent = time.time()
        result = self._execute_module(module_args=records.dump(spec), task_vars=task_vars)
        if result.get("failed"):
            # Report this as a finding, not as a failure. Ansible discards the reason if failed_when overrides a
            # failure.
            crashed = getattr(getattr(result.get("exception"), "event", None), "msg", "")
            return {"changed": False, "msg": str(result.get("msg") or crashed)}
        # The host read its clock between these two times.
        return {**result, "sent": sent, "received": time.time()}
