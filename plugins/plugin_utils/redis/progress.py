"""Query the progress of Redis saves, transfers and loads while another module waits for them."""

from __future__ import annotations

import contextlib

from ansible.errors import AnsibleError

from ...module_utils.host import records
from ...module_utils.redis.availability.health import HealthResult
from ..ansible_compat import TaskData, Variables
from ..common.action import ReportingAction


class RedisProgressAction(ReportingAction):
    """Prints the work of a deployment's instances. execute() sets `_login` to the options of redis_health."""

    _login: TaskData | None = None

    def describe_progress(self, task_vars: Variables) -> str:
        with contextlib.suppress(AnsibleError, records.InvalidRecord):
            if self._login:
                reply = self._execute_module(
                    "cistern.core.redis_health", self._login | {"timeout": 0}, task_vars=task_vars
                )
                members = records.load(HealthResult, reply, ignore_unknown=True).members
                if phrases := [f"{host} is {each.work.describe()}" for host, each in members.items() if each.work]:
                    return ", ".join(phrases)
        return super().describe_progress(task_vars)
