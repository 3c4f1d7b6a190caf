"""The values that site.yml reads: what to inspect on each host, and which hosts each role must change."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass

from ..common.affected_hosts import select_affected_hosts
from ..common.hostvars import HostVariables
from ..common.results import Register
from ..redis.result import CheckResult
from . import cache, citus, firewall, monitoring, redis

MODELS = {"firewall": firewall, "redis": redis, "citus": citus, "cache": cache, "monitoring": monitoring}


@dataclass(frozen=True)
class _Verdict:
    """The only part of a host's observation that site.yml needs."""

    needs_changes: dict[str, bool]


def list_hosts_by_role(groups: Mapping[str, list[str]]) -> dict[str, list[str]]:
    """Return {Ansible role: the hosts that the role manages}."""
    of_redis = [*groups["redis"], *groups["redis_sentinel"]]
    machines = [*of_redis, *groups["citus"], *groups["monitoring"]]
    return {
        "firewall": [*machines, *groups["citus_etcd"]],
        "redis": of_redis,
        "citus": [*groups["citus"], *groups["citus_etcd"]],
        "cache": groups["redis"],
        "monitoring": machines if groups["monitoring"] else [],
    }


def build_inspection_options_by_role(variables: HostVariables) -> list[object]:
    """Return each role's options for inspecting this host, as the `requests` option of the observe action."""
    hosts = list_hosts_by_role(variables.inventory.groups)
    return [model.SPECS["observation"](variables) for role, model in MODELS.items() if variables.name in hosts[role]]


def select_hosts_needing_changes(variables: HostVariables) -> dict[str, list[str]]:
    """Return {Ansible role: hosts} for the roles that may have changes to make.

    If a host needs changes, the other hosts of its machine, Redis deployment and Citus cluster are included. A host
    that could not be inspected is assumed to need changes.
    """
    inventory = variables.inventory
    results, managed = inventory.results, list_hosts_by_role(inventory.groups)
    tried = [host for host in variables["ansible_play_hosts_all"] if results.get_status(Register.OBSERVED, host)]
    needs = {host: each.needs_changes for host, each in results.collect(Register.OBSERVED, _Verdict).items()}
    shared: dict[str, set[object]] = {host: {inventory.get_ssh_address_and_port(host)} for host in tried}
    members = (results.get(Register.REDIS_CHECK, CheckResult) or CheckResult()).members
    groups = [[*each.instances, *each.sentinels] for each in members.values()] + [managed["citus"]]
    for number, hosts in enumerate(groups):
        for host in shared.keys() & hosts:
            shared[host].add(number)
    changing = select_affected_hosts(shared, [host for host in tried if host not in needs or any(needs[host].values())])
    selected = {role: sorted({*changing} & {*hosts}) for role, hosts in managed.items()}
    selected["firewall"] = [
        host for host in changing if any(map(needs.get(host, {}).get, ("firewall", "firewall_left")))
    ]
    # A Citus cluster changes as a whole or not at all.
    if (shared.keys() - needs.keys()) & {*managed["citus"]}:
        selected["citus"] = []
    return {role: hosts for role, hosts in selected.items() if hosts}


SPECS = {"observations": build_inspection_options_by_role, "changing_hosts": select_hosts_needing_changes}
