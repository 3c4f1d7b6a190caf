"""Detect an installed firewall or exporters whose opt-in variable is unset, so that they are not removed silently."""

from __future__ import annotations

from collections.abc import Sequence

from ...module_utils.host import facts
from ...module_utils.host.facts import Facts
from ...module_utils.host.findings import Finding
from ..common.hostvars import Inventory
from ..common.results import Register

# Opt-in variable: the files that show that the feature is installed.
FEATURES = {"cistern_firewall": {facts.FIREWALL}, "cistern_monitoring": {facts.EXPORTERS, facts.CERTIFICATE_METRICS}}


def find_installed_service_paths(inventory: Inventory, host: str, registers: Sequence[Register]) -> list[str] | None:
    """Return the paths of Cistern's service files on a host, or None if the host has not been inspected."""
    found = inventory.results.get_first(registers, Facts, host, "facts")
    return found.programs if found else None


def find_services_installed_without_opt_in(
    inventory: Inventory, hosts: Sequence[str], registers: Sequence[Register]
) -> list[Finding]:
    """Return errors for hosts on which Cistern's firewall or exporters are installed but not enabled or disabled.

    If the firewall is installed, cistern_firewall must be set to true or false. If the exporters are installed, the
    same applies to cistern_monitoring.
    """
    programs = {host: find_installed_service_paths(inventory, host, registers) or [] for host in hosts}
    firewall, exporters = (
        [host for host in hosts if paths & {*programs[host]} and inventory[host].get_optional_boolean(variable) is None]
        for variable, paths in FEATURES.items()
    )
    if firewall:
        # The inventory hosts of a machine share one table, and only some of them may want rules.
        decided = (
            name for name in inventory.servers if inventory[name].get_optional_boolean("cistern_firewall") is not None
        )
        machines = set(map(inventory.get_ssh_address_and_port, decided))
        firewall = [host for host in firewall if inventory.get_ssh_address_and_port(host) not in machines]
    errors = []
    if firewall:
        errors.append(
            Finding(
                "FIREWALL_OPT_IN_MISSING",
                "is not set, but Cistern's firewall is installed",
                "Set it to true to keep the rules, or to false to remove them and open the ports "
                f"[{', '.join(firewall)}]",
                subject="cistern_firewall",
            )
        )
    if exporters:
        errors.append(
            Finding(
                "MONITORING_OPT_IN_MISSING",
                "is not set, but Cistern's exporters are installed. In group_vars/all, set it to true to keep them, "
                "or to false to stop managing them and delete their Redis and PostgreSQL users "
                f"[{', '.join(exporters)}]",
                subject="cistern_monitoring",
            )
        )
    return errors
