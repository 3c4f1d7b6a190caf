"""The desired state of the nftables rules on one machine."""

import hashlib
import json

from ...module_utils.host.facts import FIREWALL
from ..host import opt_in
from .base import Model, build_file_spec

PROGRAM = "/usr/local/lib/cistern/firewall.py"
RULES = "/etc/cistern/firewall.nft"
CONFIRMED_RULES = "/var/lib/cistern/firewall.nft"
# Any of these registers may contain the facts of the machine.
OBSERVATIONS = ("__firewall_observed", "__observed", "__redis_observed", "__citus_observed")


class Firewall(Model):
    def __init__(self, variables):
        super().__init__(variables)
        self.machines = self.require_registered_result("__firewall_check")["machines"]
        # One entry per protected port of the machine.
        self.ports = self.machines.get(self.host, {}).get("protected_ports", [])

    def compute_task_conditions(self):
        """Return the flags, such as is_needed and has_rules, that decide which firewall tasks run on this host."""
        programs = opt_in.find_installed_service_paths(self.inventory, self.host, OBSERVATIONS)
        is_undecided = any(self.variables.get_optional_boolean(name) is None for name in opt_in.FEATURES)
        has_work = bool(self.ports) or programs is None or FIREWALL in programs
        return {
            "is_needed": self.host in self.machines and has_work,
            "needs_inspection": programs is None and is_undecided,
            "has_rules": bool(self.ports),
            "program": PROGRAM,
        }

    def find_missing_opt_in_error(self):
        """Return an error if Cistern's firewall or exporters are installed but not enabled or disabled, or "".

        The firewall's setting is cistern_firewall, and the exporters' setting is cistern_monitoring.
        """
        return "\n".join(opt_in.find_services_installed_without_opt_in(self.inventory, [self.host], OBSERVATIONS))

    def elect_host_to_apply_rules(self):
        """Choose which inventory host applies the firewall rules when several hosts share a machine.

        Return {ticket, is_winner}. `is_winner` is true if this host applies the rules. `ticket` is a hash of the
        machine and its rules, which the caller must store in the fact __firewall_ticket. The first host that has stored
        the same hash is chosen.
        """
        ticket = hashlib.sha256(
            json.dumps([self.inventory.get_ssh_address_and_port(self.host), self.ports]).encode()
        ).hexdigest()
        holders = (name for name in self.machines if self.get_registered_result("__firewall_ticket", name) == ticket)
        return {"ticket": ticket, "is_winner": next(holders, None) == self.host}

    def describe_systemd_units(self):
        """Return the systemd_units module's options that install or remove the firewall service and its rules.

        With these options, the module installs nothing until the nftables package is present.
        """
        unit = {
            "name": "cistern-firewall.service",
            # Never restart the unit: all ports would be open between its stop and its start.
            "files": [],
            "reloads": [RULES, PROGRAM, FIREWALL],
            "check_command": ["python3", PROGRAM, "intact"],
            "absent": not self.ports,
        }
        if not self.ports:
            files = [build_file_spec(path, absent=True) for path in (PROGRAM, FIREWALL, RULES, CONFIRMED_RULES)]
            return {"files": files, "units": [unit], "checks": [], "packages": [], "requires_packages": True}
        files = [
            *(build_file_spec(path, "0755") for path in ("/etc/cistern", "/usr/local/lib/cistern")),
            *(build_file_spec(path, source=path[1:]) for path in (PROGRAM, FIREWALL)),
            build_file_spec(RULES, template=f"{RULES[1:]}.j2", vars={"ports": self.ports}),
        ]
        # Checks the syntax of the new rules, and that they admit the connected clients.
        command = ["python3", "{root}" + PROGRAM, "check", self["firewall_on_blocked_clients"], "{root}" + RULES]
        checks = [{"command": command, "files": [RULES, PROGRAM]}]
        return {"files": files, "units": [unit], "checks": checks, "packages": ["nftables"], "requires_packages": True}


def _build_host_inspection_options(variables):
    """Return the observe action's options for inspecting the firewall, or {} if the firewall was not validated."""
    machine = Model(variables).get_registered_result("__firewall_check").get("machines", {}).get(variables.name)
    if machine and not machine["protected_ports"]:
        return {"needs_changes": {"firewall_left": {}}}
    if machine and machine["is_owner"]:
        return {"firewall": Firewall(variables).describe_systemd_units(), "needs_changes": {"firewall": {}}}
    return {}


def _is_firewall_variable_set(variables):
    """Whether any server sets cistern_firewall, to true or false.

    Call it with run_once, because it may evaluate the variables of all servers.
    """
    inventory = variables.inventory
    hosts = inventory.firewall_hosts
    return any(inventory[name].get_optional_boolean("cistern_firewall") is not None for name in hosts)


SPECS = {
    "is_enabled": _is_firewall_variable_set,
    "state": lambda variables: Firewall(variables).compute_task_conditions(),
    "refusal": lambda variables: Firewall(variables).find_missing_opt_in_error(),
    "election": lambda variables: Firewall(variables).elect_host_to_apply_rules(),
    "units": lambda variables: Firewall(variables).describe_systemd_units(),
    "observation": _build_host_inspection_options,
}
