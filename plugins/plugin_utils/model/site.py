"""The values that site.yml reads: what to inspect on each host, and which hosts each role must change."""

from __future__ import annotations

from dataclasses import dataclass

from ...module_utils.host.quoting import escape_unprintable
from ...module_utils.units.drift import Drift
from ..common.affected_hosts import select_affected_hosts
from ..common.check import are_tasks_selected
from ..common.hostvars import HostVariables, Inventory
from ..common.results import Register
from ..monitoring.services import PrometheusCheck
from ..redis.result import CheckResult
from . import cache, citus, firewall, monitoring, redis

MODELS = {"firewall": firewall, "redis": redis, "citus": citus, "cache": cache, "monitoring": monitoring}


@dataclass(frozen=True)
class Verdict:
    """The only parts of a host's observation that site.yml needs."""

    needs_changes: dict[str, bool]
    exporters: Drift | None = None
    firewall: Drift | None = None


def list_hosts_by_role(inventory: Inventory) -> dict[str, list[str]]:
    """Return {Ansible role: the hosts that the role manages}."""
    groups = inventory.groups
    of_redis = [*groups["redis"], *groups["redis_sentinel"]]
    machines = [*of_redis, *groups["citus"], *groups["monitoring"]]
    return {
        "firewall": [*machines, *groups["citus_etcd"]],
        "redis": of_redis,
        "citus": [*groups["citus"], *groups["citus_etcd"]],
        "cache": groups["redis"],
        "monitoring": machines if inventory.is_monitored else [],
    }


def build_inspection_options_by_role(variables: HostVariables) -> list[object]:
    """Return each role's options for inspecting this host, as the `requests` option of the observe action."""
    hosts = list_hosts_by_role(variables.inventory)
    return [model.SPECS["observation"](variables) for role, model in MODELS.items() if variables.name in hosts[role]]


def format_refusals(variables: HostVariables) -> str:
    """Return the errors with which hosts would refuse the changes to their firewall or monitoring services, or ""."""
    errors = [
        f"{escape_unprintable(text)} [{host}]"
        for host, verdict in variables.inventory.results.collect(Register.OBSERVED, Verdict).items()
        for tag, drift in (("firewall", verdict.firewall), ("monitoring", verdict.exporters))
        if drift and drift.refusals and are_tasks_selected(variables, [tag])
        for text in drift.refusals
    ]
    return "\n".join(["No host was touched.", *errors]) if errors else ""


def select_hosts_needing_changes(variables: HostVariables) -> dict[str, list[str]]:
    """Return {Ansible role: hosts} for the roles that may have changes to make.

    If a host needs changes, the other hosts of its machine, Redis deployment and Citus cluster are included. A host
    that could not be inspected is assumed to need changes.
    """
    inventory = variables.inventory
    results, managed = inventory.results, list_hosts_by_role(inventory)
    tried = [host for host in variables["ansible_play_hosts_all"] if results.get_status(Register.OBSERVED, host)]
    verdicts = results.collect(Register.OBSERVED, Verdict)
    needs = {host: each.needs_changes for host, each in verdicts.items()}
    shared: dict[str, set[object]] = {host: {inventory.get_ssh_address_and_port(host)} for host in tried}
    members = (results.get(Register.REDIS_CHECK, CheckResult) or CheckResult()).members
    groups = [[*each.instances, *each.sentinels] for each in members.values()] + [managed["citus"]]
    for number, hosts in enumerate(groups):
        for host in shared.keys() & hosts:
            shared[host].add(number)
    # No single host can detect that the topology of a Redis Cluster differs from the inventory.
    planned = {*(results.get(Register.SITE_REDIS_PLAN, CheckResult) or CheckResult()).selected.hosts}
    differing = [host for host in tried if host in planned or host not in needs or any(needs[host].values())]
    changing = select_affected_hosts(shared, differing)
    selected = {role: sorted({*changing} & {*hosts}) for role, hosts in managed.items()}
    selected["firewall"] = [
        host for host in changing if any(map(needs.get(host, {}).get, ("firewall", "firewall_left")))
    ]
    check = results.get(Register.MONITORING_CHECK, PrometheusCheck)
    if check and check.has_outdated_files and needs.keys().isdisjoint(selected["monitoring"]):
        # Any reachable host can update the files on the controller.
        selected["monitoring"] += [host for host in managed["monitoring"] if host in needs][:1]
    # A Citus cluster changes as a whole or not at all.
    if (shared.keys() - needs.keys()) & {*managed["citus"]}:
        selected["citus"] = []
    return {role: hosts for role, hosts in selected.items() if hosts}


SPECS = {
    "observations": build_inspection_options_by_role,
    "refusals": format_refusals,
    "changing_hosts": select_hosts_needing_changes,
}
