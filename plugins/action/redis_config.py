"""Render the files of a Redis instance and run the module of the same name."""

from __future__ import annotations

import contextlib

from ansible.errors import AnsibleError

from ..module_utils.host import records
from ..module_utils.redis.availability.health import HealthResult
from ..plugin_utils.ansible_compat import TaskData, Variables
from ..plugin_utils.common.action import ReportingAction
from ..plugin_utils.redis import module_args


class ActionModule(ReportingAction):
    """Renders a Redis instance's configuration files and runs the redis_config module.

    The module's options that describe the instance are nested in the dictionary `instance`.
    """

    _login: TaskData | None = None

    def execute(self, args: TaskData, task_vars: Variables) -> TaskData:
        instance = module_args.build_instance_args(self, task_vars, args.pop("instance"))
        self._login = {name: instance[name] for name in ("host", "addresses", "port", "password")}
        self._login |= {name: instance[name] for name in ("deployment", "sentinel_passwords") if instance.get(name)}
        if args.get("phase") == "restart" and not self._task.check_mode:
            self.announce(task_vars, f"restarting {instance['unit']}, which is ready once it has loaded its data")
        return super().execute(instance | args, task_vars)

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
