"""Validate the firewall variables on the controller, before any host is changed."""

from __future__ import annotations

from ..module_utils.host import records
from ..module_utils.host.findings import Finding
from ..plugin_utils.ansible_compat import TaskData, Variables
from ..plugin_utils.common import hostvars
from ..plugin_utils.common.check import InventoryCheck
from ..plugin_utils.firewall import port_rules, spec
from ..plugin_utils.model import firewall
from ..plugin_utils.redis.result import read_scope


class ActionModule(InventoryCheck):
    """Validates the firewall variables and returns the ports to protect on each machine, regardless of --limit."""

    ROLE = "firewall"

    def execute(self, args: TaskData, task_vars: Variables) -> TaskData:
        if args.get("optional"):
            variables = hostvars.resolve_host_variables(self._templar, task_vars, self.ROLE)
            if "__cistern_in_site" in variables or not firewall.is_firewall_variable_set(variables):
                return {"changed": False, **records.dump(spec.FirewallCheck(machines={}))}
        return super().execute(args, task_vars)

    def validate(self) -> list[Finding]:
        self._hosts = spec.read_hosts(self.inventory)
        return port_rules.validate_firewall_variables(self._hosts)

    def build_result(self) -> spec.FirewallCheck:
        # Application hosts are only clients: the role does not contact them.
        servers = self.inventory.firewall_hosts
        playing, scope = servers.keys() & self.vars["ansible_play_hosts"], read_scope(self.vars)
        machines = port_rules.build_port_rules(self._hosts, playing & {*scope.hosts} if scope else playing)
        return spec.FirewallCheck({name: rules for name, rules in machines.items() if name in servers})
