"""Validate the doctor's variables, before any host is contacted."""

from __future__ import annotations

from collections.abc import Iterator

from ..module_utils.host.findings import Finding
from ..plugin_utils.common.check import InventoryCheck
from ..plugin_utils.doctor import variables
from ..plugin_utils.model import doctor  # noqa: F401 - compiled before forking


class ActionModule(InventoryCheck):
    """Validates the doctor_* variables of the play's hosts."""

    ROLE = "doctor"

    def validate(self) -> Iterator[Finding]:
        for name in self.vars["ansible_play_hosts_all"]:
            yield from variables.validate(self.inventory.read(name, "doctor", ("doctor_",), ("doctor_thresholds",)))
