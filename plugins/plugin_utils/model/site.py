"""The values that site.yml reads: what to inspect on each host, and which hosts each role must change."""

from ..common.affected_hosts import select_affected_hosts
from . import cache, citus, firewall, monitoring, redis
from .base import Model

MODELS = {"firewall": firewall, "redis": redis, "citus": citus, "cache": cache, "monitoring": monitoring}


def list_hosts_by_role(groups):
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


def build_inspection_options_by_role(variables):
    """Return each role's options for inspecting this host, as the `requests` option of the observe action."""
    hosts = list_hosts_by_role(variables["groups"])
    return [
        model.SPECS["observation"](variables)
        for role, model in MODELS.items()
        if variables["inventory_hostname"] in hosts[role]
    ]


def select_hosts_needing_changes(variables):
    """Return {Ansible role: hosts} for the roles that may have changes to make.

    If a host needs changes, the other hosts of its machine, Redis deployment and Citus cluster are included. A host
    that could not be inspected is assumed to need changes.
    """
    site, managed = Model(variables), list_hosts_by_role(variables["groups"])
    observed, cluster = site.collect_registered_results("__observed"), managed["citus"]
    shared = {host: {("machine", site.inventory.get_ssh_address_and_port(host))} for host in observed}
    members = site.get_registered_result("__redis_check").get("members", {})
    groups = {("redis", name): [*each["instances"], *each["sentinels"]] for name, each in members.items()}
    for key, hosts in {**groups, ("citus", ""): cluster}.items():
        for host in shared.keys() & hosts:
            shared[host].add(key)
    changing = select_affected_hosts(
        {
            host: {
                "needs_changes": any(result.get("needs_changes", {"unknown": True}).values()),
                "shares": shared[host],
            }
            for host, result in observed.items()
        }
    )
    selected = {role: sorted({*changing} & {*hosts}) for role, hosts in managed.items()}
    parts = {"firewall", "firewall_left"}
    selected["firewall"] = [host for host in changing if any(map(observed[host].get("needs_changes", {}).get, parts))]
    # A Citus cluster changes as a whole or not at all.
    if any("needs_changes" not in observed[host] for host in observed.keys() & cluster):
        selected["citus"] = []
    return {role: hosts for role, hosts in selected.items() if hosts}


SPECS = {"observations": build_inspection_options_by_role, "changing_hosts": select_hosts_needing_changes}
