"""Validate the Redis variables of all hosts on the controller, before any host is changed."""

from __future__ import annotations

import dataclasses
from collections.abc import Iterator

from ansible.module_utils.common.validation import check_type_list

from ..module_utils.host import records
from ..module_utils.host.findings import Finding
from ..plugin_utils.common.check import (
    InventoryCheck,
    find_hosts_that_skipped_role,
    list_excluded_hosts,
    require_removal_confirmation,
)
from ..plugin_utils.model import redis  # noqa: F401 - compiled before forking
from ..plugin_utils.redis.check import TAGS, Check, Request
from ..plugin_utils.redis.deployments import select_linked
from ..plugin_utils.redis.instance_checks import validate_variables
from ..plugin_utils.redis.result import CheckResult
from ..plugin_utils.redis.spec import Host


class ActionModule(InventoryCheck):
    """Validates the Redis inventory and returns the topology of all deployments."""

    ROLE = "redis"

    def validate(self) -> Iterator[Finding]:
        if self.operation == "redis_image":  # An image has no password and belongs to no deployment.
            for name in self.vars["ansible_play_hosts"]:
                yield from validate_variables(Host(self.inventory[name]))
            return
        request = dataclasses.replace(
            records.load(Request, self._task.args),
            operation=self.operation,
            target=str(self.target),
            is_own_play=self.is_own_play,
            excluded=list_excluded_hosts(self.vars),
            applies_changes=self.will_apply_tagged_tasks(("redis", "redis_configure", "redis_sentinel")),
            tags=self.select_tags(TAGS),
            includes_backups=bool(self.select_tags(["redis_backup"])),
            confirmed=[*map(str, check_type_list(self.vars.get("cistern_confirm") or []))],
        )
        self._check = Check(self.inventory, request)
        yield from self._check.find_problems()
        for name in sorted(self._check.removal.leaving.deployments):
            yield from require_removal_confirmation(self.vars, name, "redis_remove_data")
        if request.machines:
            members = [host for each in select_linked(self._check.deployments).values() for host in each.instance_hosts]
            yield from find_hosts_that_skipped_role(self.vars, members, request.observed)

    def build_result(self) -> CheckResult:
        return CheckResult() if self.operation == "redis_image" else self._check.build_result()
