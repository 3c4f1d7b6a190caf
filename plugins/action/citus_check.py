"""Validate the Citus variables on the controller, before any host is changed.

The model is imported here so that Ansible compiles it once, before it forks the workers.
"""

from __future__ import annotations

from ansible.module_utils.common.validation import check_type_list

from ..module_utils.host.findings import Finding
from ..plugin_utils.citus import check
from ..plugin_utils.citus.result import CitusCheck
from ..plugin_utils.common.check import InventoryCheck
from ..plugin_utils.common.results import Register
from ..plugin_utils.model import citus  # noqa: F401 - compiled before forking

TAGS = ("citus", "citus_topology", "citus_tables", "citus_configure")


class ActionModule(InventoryCheck):
    """Validates the Citus inventory, and returns the cluster as a CitusCheck.

    With `machines`, it also validates the inventory against the hosts' observations in the register `observed`.
    With `replaces_data`, it ignores the problems that a restore resolves.
    """

    ROLE = "citus"

    def validate(self) -> list[Finding]:
        args = self._task.args
        request = check.Request(
            operation=self.operation,
            target=str(self.target),
            confirmed=[str(name).strip() for name in check_type_list(self.vars.get("cistern_confirm") or [])],
            observed=Register(args.get("observed", Register.CITUS_OBSERVED)) if args.get("machines") else None,
            replaces_data=bool(args.get("replaces_data")),
            is_diagnosing=bool(args.get("diagnosing")),
            is_own_play=self.is_own_play,
            applies_tasks=self.will_apply_tagged_tasks(TAGS),
            tags=self.select_tags(check.TAGS),
        )
        findings, self._result = check.validate(self.vars, request)
        return findings

    def build_result(self) -> CitusCheck | None:
        return self._result
