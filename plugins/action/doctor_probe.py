"""Derive a host's expected services from the inventory, and probe them with the module of the same name."""

import time

from ansible.errors import AnsibleError

from ..plugin_utils.common import hostvars
from ..plugin_utils.common.action import Action
from ..plugin_utils.doctor import expected
from ..plugin_utils.model.doctor import Doctor


class ActionModule(Action):
    """Runs the doctor_probe module against the services that the inventory assigns to the host.

    Takes no options. The registers __redis_check and __citus_check provide the topology.
    """

    def execute(self, args, task_vars):
        doctor = Doctor(hostvars.resolve_host_variables(self._templar, task_vars, "doctor"))
        host, topology = doctor.host, doctor.topology
        try:
            want = expected.build_probe_options(doctor.variables, topology)
        except AnsibleError as error:
            reason = str(error).splitlines()[0]
            return {"failed": True, "msg": f"[VAR_TEMPLATE_ERROR] a variable of {host} cannot be evaluated: {reason}"}
        sent = time.time()
        result = self._execute_module(module_args=want, task_vars=task_vars)
        if result.get("failed"):
            # Report this as a finding, not as a failure. Ansible discards the reason if failed_when overrides a
            # failure.
            crashed = getattr(getattr(result.get("exception"), "event", None), "msg", "")
            return {"changed": False, "msg": str(result.get("msg") or crashed)}
        # The host read its clock between these two times.
        return {**result, "sent": sent, "received": time.time()}
