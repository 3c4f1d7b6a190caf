"""Validate the cache variables on the controller, before any host is contacted."""

from __future__ import annotations

from collections.abc import Iterable

from ansible.module_utils.parsing.convert_bool import boolean

from ..module_utils.host.findings import Finding
from ..plugin_utils.cache import spec, validation
from ..plugin_utils.common.check import InventoryCheck
from ..plugin_utils.model import cache  # noqa: F401 - compiled before forking


class ActionModule(InventoryCheck):
    """Validates the cache variables and returns the cache configuration of all deployments, regardless of --limit."""

    ROLE = "cache"

    def validate(self) -> Iterable[Finding]:
        self._deployments, self._citus = spec.read_caches(self.inventory), spec.read_citus_database(self.inventory)
        if errors := validation.validate_caches(self._deployments, self._citus):
            return errors
        policies = [(each[0].policy, each[0].instance.mode) for each in self._deployments.values()]
        findings = [error for policy, _mode in policies for error in validation.find_missing_data_files(policy)]
        if boolean(self._task.args.get("hash_tags", False)):
            clusters = [policy for policy, mode in policies if mode.has_slots]
            findings += [each for policy in clusters for each in validation.warn_about_cross_slot_events(policy)]
        return findings

    def build_result(self) -> spec.CacheCheck:
        return spec.build_check(self._deployments, self._citus)
