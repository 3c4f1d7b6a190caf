"""The desired state of the nftables rules on one machine."""

from __future__ import annotations

import hashlib
import json
from collections.abc import Callable
from dataclasses import dataclass

from ...module_utils.host import records
from ...module_utils.host.facts import FIREWALL
from ...module_utils.host.findings import format_all
from ...module_utils.host.quoting import escape_unprintable
from ...module_utils.units.drift import Drift
from ...module_utils.units.spec import Check, Removal, Unit, UnitsSpec
from ..common.hostvars import HostVariables
from ..common.results import Register
from ..firewall.spec import CITUS, MONITORING, SENTINEL, FirewallCheck, format_redis_section, read_settings
from ..host import opt_in
from ..redis.result import read_scope
from .base import Model, build_file_spec
from .nftables import describe_reload_hook

PROGRAM = "/usr/local/lib/cistern/firewall.py"
RULES = "/etc/cistern/firewall.nft"
CONFIRMED_RULES = "/var/lib/cistern/firewall.nft"
UNIT = "cistern-firewall.service"
HOOK = describe_reload_hook(UNIT)
REMOVAL = Removal([UNIT], [PROGRAM, RULES, CONFIRMED_RULES, HOOK.path, FIREWALL])
# Any of these registers may contain the facts of the machine.
OBSERVATIONS = (Register.FIREWALL_OBSERVED, Register.OBSERVED, Register.REDIS_OBSERVED, Register.CITUS_OBSERVED)


@dataclass(frozen=True)
class Conditions:
    """Decides which firewall tasks run on a host."""

    is_needed: bool
    needs_inspection: bool
    has_rules: bool
    # False if the role's own inspection found no drift.
    may_differ: bool
    program: str = PROGRAM


@dataclass(frozen=True)
class Election:
    # A hash of the machine and its rules.
    ticket: str
    # Whether this host applies the rules.
    is_winner: bool


class Firewall(Model):
    def __init__(self, variables: HostVariables) -> None:
        super().__init__(variables)
        self.machines = self.results.require(Register.FIREWALL_CHECK, FirewallCheck).machines
        self.ports = self.machines[self.host].protected_ports if self.host in self.machines else []

    def compute_task_conditions(self) -> Conditions:
        programs = opt_in.find_installed_service_paths(self.inventory, self.host, OBSERVATIONS)
        is_undecided = self.variables.get_optional_boolean("cistern_firewall") is None
        may_have_leftovers = programs is None and (is_undecided or not self.inventory.is_monitored)
        has_work = bool(self.ports) or programs is None or FIREWALL in programs
        return Conditions(
            is_needed=self.host in self.machines and has_work,
            needs_inspection=may_have_leftovers or self._checks_rules_first,
            has_rules=bool(self.ports),
            may_differ=self._drift is None or self._drift.differs,
        )

    @property
    def _checks_rules_first(self) -> bool:
        """Whether this host checks its new rules before any machine loads them. site.yml has already done so."""
        is_owner = bool(self.ports) and self.machines[self.host].is_owner
        return is_owner and "__cistern_in_site" not in self.variables and not self["ansible_check_mode"]

    @property
    def _drift(self) -> Drift | None:
        return self.results.get(Register.FIREWALL_OBSERVED, Drift, self.host, "firewall")

    def build_inspection_options(self) -> dict[str, object]:
        """Return the role's own request for the action observe."""
        return {"firewall": self.describe_systemd_units()} if self._checks_rules_first else {}

    def format_refusal(self) -> str:
        """Return the errors about undeclared services and about the new rules, or ""."""
        errors = opt_in.find_services_installed_without_opt_in(self.inventory, [self.host], OBSERVATIONS)
        return "\n".join(format_all([*errors, *map(escape_unprintable, self._drift.refusals if self._drift else [])]))

    def elect_host_to_apply_rules(self) -> Election:
        """Choose which inventory host applies the firewall rules when several hosts share a machine.

        The role stores the result as a fact, and then calls this again. The first host that has stored the same ticket
        is chosen.
        """
        machine = self.inventory.get_ssh_address_and_port(self.host)
        ticket = hashlib.sha256(json.dumps(records.dump([machine, self.ports])).encode()).hexdigest()
        stored = ((name, self.results.get(Register.FIREWALL_TICKET, Election, name)) for name in self.machines)
        holders = (name for name, election in stored if election and election.ticket == ticket)
        return Election(ticket, is_winner=next(holders, None) == self.host)

    def describe_systemd_units(self) -> UnitsSpec:
        """Return the systemd_units module's options that install or remove the firewall service and its rules.

        With these options, the module installs nothing until the nftables package is present.
        """
        # Never restart the unit: all ports would be open between its stop and its start.
        unit = Unit(
            UNIT,
            reloads=[RULES, PROGRAM, FIREWALL],
            check_command=["python3", PROGRAM, "intact"],
            absent=not self.ports,
        )
        if not self.ports:
            files = [build_file_spec(path, absent=True) for path in REMOVAL.paths]
            return UnitsSpec(files, units=[unit], requires_packages=True)
        files = [
            *(build_file_spec(path, "0755") for path in ("/etc/cistern", "/usr/local/lib/cistern")),
            *(build_file_spec(path, source=path[1:]) for path in (PROGRAM, FIREWALL)),
            HOOK,
            build_file_spec(RULES, template=f"{RULES[1:]}.j2", vars={"ports": self.ports}),
        ]
        # Checks the syntax of the new rules, and that they admit the connected clients.
        on_blocked_clients = read_settings(self.variables).on_blocked_clients
        check = Check(["python3", "{root}" + PROGRAM, "check", on_blocked_clients, "{root}" + RULES], [RULES, PROGRAM])
        return UnitsSpec(
            files,
            units=[unit],
            checks=[check],
            packages=["nftables", "iproute2"],
            requires_packages=True,
            only_sections=self._select_sections(),
        )

    def _select_sections(self) -> dict[str, list[str]]:
        """Return the option of systemd_units that confines an operation to the rules of its target."""
        operation = self.variables.get("__cistern_operation", "")
        if operation.startswith("citus_"):
            return {RULES: [CITUS]}
        if not (scope := read_scope(self.variables)):
            return {}
        sections = [*map(format_redis_section, scope.deployments)]
        machines = map(self.inventory.get_ssh_address_and_port, scope.sentinels)
        sections += [SENTINEL] if self.inventory.get_ssh_address_and_port(self.host) in machines else []
        # Uninstalling a deployment may remove exporters.
        return {RULES: [*sections, MONITORING] if operation == "redis_remove" else sections}


def _build_host_inspection_options(variables: HostVariables) -> dict[str, object]:
    """Return a request for the action observe, which is empty if the firewall was not validated."""
    check = variables.inventory.results.get(Register.FIREWALL_CHECK, FirewallCheck)
    machine = check.machines.get(variables.name) if check else None
    if machine and not machine.protected_ports:
        return {"needs_changes": {"firewall_left": {}}}
    if machine and machine.is_owner:
        return {"firewall": Firewall(variables).describe_systemd_units(), "needs_changes": {"firewall": {}}}
    return {}


def is_firewall_variable_set(variables: HostVariables) -> bool:
    """Whether any server sets cistern_firewall, to true or false.

    Call it with run_once, because it may evaluate the variables of all servers.
    """
    inventory = variables.inventory
    hosts = inventory.firewall_hosts
    return any(inventory[name].get_optional_boolean("cistern_firewall") is not None for name in hosts)


SPECS: dict[str, Callable[[HostVariables], object]] = {
    "is_enabled": is_firewall_variable_set,
    "state": lambda variables: Firewall(variables).compute_task_conditions(),
    "refusal": lambda variables: Firewall(variables).format_refusal(),
    "inspection": lambda variables: Firewall(variables).build_inspection_options(),
    "election": lambda variables: Firewall(variables).elect_host_to_apply_rules(),
    "units": lambda variables: Firewall(variables).describe_systemd_units(),
    "observation": _build_host_inspection_options,
}
