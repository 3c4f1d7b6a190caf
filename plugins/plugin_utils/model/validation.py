"""The scope and the result of the playbook cistern.core.validate."""

from __future__ import annotations

from collections.abc import Iterator

from ...module_utils.host.findings import format_all
from ...module_utils.host.formatting import format_count
from ..app_env import env_file
from ..common.hostvars import HostVariables, Inventory
from .app_env import Application


def list_env_hosts(inventory: Inventory) -> list[str]:
    """Return the application hosts that set an app_env variable. The others may have only a proxy."""
    return [host for host in inventory.groups["app"] if inventory[host].select_user_defined_variables(("app_env",))]


def list_env_errors(variables: HostVariables) -> list[str]:
    inventory, services = variables.inventory, Application(variables).services
    return format_all(env_file.find_env_variable_errors(list_env_hosts(inventory), inventory, services))


def describe_scope(variables: HostVariables) -> Iterator[str]:
    """Yield one line for each part of the inventory that has passed validation."""
    model, inventory = Application(variables), variables.inventory
    for name, deployment in model.deployments.items():
        yield f"Redis deployment {name} ({deployment.traits.name}): {', '.join(dict.fromkeys(deployment.all_hosts))}"
        if policy := model.services.policies.get(name):
            yield f"Key families of {name}: {', '.join(policy.families) or 'none'}"
    if cluster := model.cluster:
        yield f"Citus database {cluster.database}: {', '.join(node.host for node in cluster.nodes)}"
    if inventory.is_monitored:
        yield f"Monitoring: {', '.join(inventory.groups['monitoring']) or 'existing Prometheus'}"
    if hosts := [host for host in inventory.firewall_hosts if inventory[host].get_optional_boolean("cistern_firewall")]:
        yield f"Firewall: {format_count(len(hosts), 'host')}"
    if hosts := list_env_hosts(inventory):
        yield f".env files: {', '.join(hosts)}"


SPECS = {
    "env_errors": list_env_errors,
    "summary": lambda variables: ["The inventory is valid. Checked:", *describe_scope(variables)],
}
