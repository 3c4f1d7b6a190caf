"""Validate the monitoring variables on the controller, before any host is changed."""

from __future__ import annotations

import dataclasses

from ansible.module_utils.parsing.convert_bool import boolean

from ..module_utils.host.findings import Finding
from ..plugin_utils.common.check import InventoryCheck
from ..plugin_utils.model import monitoring  # noqa: F401 - compiled before forking
from ..plugin_utils.monitoring import services, spec, validation


class ActionModule(InventoryCheck):
    """Validates the monitoring variables, and returns the exporters, scrape targets and data for the alert rules."""

    ROLE = "monitoring"

    def validate(self) -> list[Finding]:
        self._is_removing = boolean(self._task.args.get("removing", False))
        if error := validation.check_monitoring_is_enabled(self.vars, self._is_removing):
            return [error]
        self._spec, self._playing = spec.read_spec(self.inventory), set(self.vars["ansible_play_hosts_all"])
        if self._is_removing:
            # The removal uses none of the settings, which may already have been deleted.
            return validation.list_warnings(self._spec.hosts, self._playing)
        hosts = self._spec.hosts
        findings = [*validation.validate_monitoring_variables(hosts), *validation.list_warnings(hosts, self._playing)]
        if any(host.settings.external_addresses or host.settings.external_dir for host in hosts):
            from ..plugin_utils.monitoring import external

            findings += external.validate_settings(self.vars, self._spec)
        return findings

    def build_result(self) -> services.PrometheusCheck:
        check = services.build_check(self._spec, self._playing)
        if self._is_removing or not spec.read_settings(self.vars).external_dir:
            return check
        from ..plugin_utils.model.monitoring_files import find_changes

        changes = find_changes(self, self.inventory.source.current, self.vars, check)
        return dataclasses.replace(check, has_outdated_files=bool(changes))
