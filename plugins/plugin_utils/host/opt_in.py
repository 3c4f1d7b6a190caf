"""Detect an installed firewall or exporters whose opt-in variable is unset, so that they are not removed silently."""

from ...module_utils.host import facts

# Opt-in variable: the file that shows that the feature is installed.
FEATURES = {"cistern_firewall": facts.FIREWALL, "cistern_monitoring": facts.EXPORTERS}


def find_installed_service_paths(inventory, host, registers):
    """Return the paths of the Cistern service files (firewall, exporters) found on a host, or None if unknown.

    `registers` names the registered variables that may contain the host's inspection result.
    """
    for register in registers:
        result = inventory.get_registered_result(host, register)
        found = result.get("facts") or (result.get("node") or {}).get("facts") or {}
        if "programs" in found:
            return found["programs"]
    return None


def find_services_installed_without_opt_in(inventory, hosts, registers):
    """Return errors for hosts on which Cistern's firewall or exporters are installed but not enabled or disabled.

    If the firewall is installed, cistern_firewall must be set to true or false. If the exporters are installed, the
    same applies to cistern_monitoring.
    """
    programs = {host: find_installed_service_paths(inventory, host, registers) or [] for host in hosts}
    firewall, exporters = (
        [host for host in hosts if path in programs[host] and inventory[host].get_optional_boolean(variable) is None]
        for variable, path in FEATURES.items()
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
            "[FIREWALL_OPT_IN_MISSING] cistern_firewall: is not set, but Cistern's firewall is installed. Set it to "
            "true to keep the rules, or to false to remove them and open the ports. cistern_firewall replaces the "
            f"variable firewall_enabled [{', '.join(firewall)}]"
        )
    if exporters:
        errors.append(
            "[MONITORING_OPT_IN_MISSING] cistern_monitoring: is not set, but Cistern's exporters are installed. In "
            "group_vars/all, set it to true to keep them, or to false to stop managing them and delete their Redis "
            f"and PostgreSQL users [{', '.join(exporters)}]"
        )
    return errors
