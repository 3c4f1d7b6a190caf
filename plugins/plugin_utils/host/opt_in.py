"""Detect an installed firewall or exporters that the inventory no longer declares, so that none is orphaned."""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from ...module_utils.host import facts
from ...module_utils.host.facts import Facts
from ...module_utils.host.findings import Finding
from ..common.hostvars import Inventory
from ..common.results import Register

# Opt-in variable: the files that show that the feature is installed.
FEATURES = {"cistern_firewall": {facts.FIREWALL}, "cistern_monitoring": {facts.EXPORTERS, facts.CERTIFICATE_METRICS}}
REMOVAL = (
    "To remove monitoring, run cistern.core.monitoring_remove -e cistern_target=all -e cistern_monitoring=true while "
    "the group monitoring still has its hosts, and then repeat this run"
)


def find_installed_service_paths(inventory: Inventory, host: str, registers: Sequence[Register]) -> list[str] | None:
    """Return the paths of Cistern's service files on a host, or None if the host has not been inspected."""
    found = inventory.results.get_first(registers, Facts, host, "facts")
    return found.programs if found else None


def find_services_installed_without_opt_in(
    inventory: Inventory, hosts: Sequence[str], registers: Sequence[Register]
) -> list[Finding]:
    """Return errors for hosts on which Cistern's firewall or exporters are installed but not declared.

    If the firewall is installed, cistern_firewall must be set to true or false. If the exporters are installed,
    monitoring must be enabled: otherwise a run would delete their users and firewall rules, and Prometheus would alert.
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
                "is not set, but Cistern's exporters are installed",
                f"In group_vars/all, set it to true to keep them. {REMOVAL} [{', '.join(exporters)}]",
                subject="cistern_monitoring",
            )
        )
    return errors + _find_disabled_exporters(inventory, programs)


def _find_disabled_exporters(inventory: Inventory, programs: Mapping[str, list[str]]) -> list[Finding]:
    """`programs` is {host: the paths of Cistern's service files}."""
    name, errors = "cistern_monitoring", []
    values = {
        host: inventory[host].get_optional_boolean(name) for host in programs if FEATURES[name] & {*programs[host]}
    }
    if hosts := ", ".join(host for host, value in values.items() if value is False):
        problem = "is false, but Cistern's exporters are installed"
        errors.append(
            Finding("MONITORING_STILL_INSTALLED", problem, f"Set it to true to keep them. {REMOVAL} [{hosts}]", name)
        )
    # is_monitored is false also if only the current host lacks the opt-in.
    current = inventory[inventory.source.current["inventory_hostname"]]
    hosts = ", ".join(host for host, value in values.items() if value)
    if hosts and current.get_optional_boolean(name) and not inventory.is_monitored:
        errors.append(
            Finding(
                "MONITORING_STILL_INSTALLED",
                "is true and Cistern's exporters are installed, but the inventory no longer has a Prometheus",
                f"Add a host to the group monitoring, or set monitoring_external_addresses. {REMOVAL} [{hosts}]",
                name,
            )
        )
    return errors
