"""The parts that site.yml and preflight.yml read."""

from ansible.errors import AnsibleError
from ansible_collections.cistern.core.plugins.plugin_utils.common.due import due
from ansible_collections.cistern.core.plugins.plugin_utils.model import cache, citus, firewall, monitoring, redis
from ansible_collections.cistern.core.plugins.plugin_utils.model.base import Model

MODELS = {"firewall": firewall, "redis": redis, "citus": citus, "cache": cache, "monitoring": monitoring}
GROUPS_OF_PLAYBOOKS = ("redis", "redis_sentinel", "citus", "app", "monitoring")


def list_hosts(groups):
    """Return {role: the hosts that it manages}."""
    of_redis = [*groups["redis"], *groups["redis_sentinel"]]
    machines = [*of_redis, *groups["citus"], *groups["monitoring"]]
    return {
        "firewall": machines,
        "redis": of_redis,
        "citus": groups["citus"],
        "cache": groups["redis"],
        "monitoring": machines if groups["monitoring"] else [],
    }


def list_observations(variables):
    """Return the `requests` option of cistern.core.observe."""
    hosts = list_hosts(variables["groups"])
    return [
        model.SPECS["observation"](variables)
        for role, model in MODELS.items()
        if variables["inventory_hostname"] in hosts[role]
    ]


def select_changing_hosts(variables):
    """Return {role: hosts} for the roles that may have changes to make.

    A change affects the other hosts of the machine, of the Redis deployment and of the Citus cluster. A host that
    could not be observed counts as having changes.
    """
    site, managed = Model(variables), list_hosts(variables["groups"])
    observed, cluster = site.collect_results("__observed"), managed["citus"]
    shared = {host: {("machine", site.inventory.machine(host))} for host in observed}
    members = site.get_result("__redis_check").get("members", {})
    groups = {("redis", name): [*each["instances"], *each["sentinels"]] for name, each in members.items()}
    for key, hosts in {**groups, ("citus", ""): cluster}.items():
        for host in shared.keys() & hosts:
            shared[host].add(key)
    changing = due(
        {
            host: {"due": any(result.get("due", {"unknown": True}).values()), "shares": shared[host]}
            for host, result in observed.items()
        }
    )
    selected = {role: sorted({*changing} & {*hosts}) for role, hosts in managed.items()}
    parts = {"firewall", "firewall_left"}
    selected["firewall"] = [host for host in changing if any(map(observed[host].get("due", {}).get, parts))]
    # A Citus cluster changes as a whole or not at all.
    if any("due" not in observed[host] for host in observed.keys() & cluster):
        selected["citus"] = []
    return {role: hosts for role, hosts in selected.items() if hosts}


def run_preflight(variables):
    """Return the hosts whose variables use facts that have not been gathered.

    Raises:
        AnsibleError: The groups in __cistern_groups are all empty, or cistern_groups hides hosts from the playbook.
    """
    inventory, names = variables["hostvars"], variables["__cistern_groups"]
    actual = inventory.source.current["groups"]
    for name in GROUPS_OF_PLAYBOOKS:
        if hidden := {*inventory.groups[name]} - {*actual.get(name, [])}:
            raise AnsibleError(
                f"[INVENTORY_GROUP_MISSING] The playbooks run on the group {name}, which lacks {min(hidden)}. Make the "
                f"group in cistern_groups a child of {name}, or apply the role in your own play."
            )
    if not any(map(actual.get, names)):
        raise AnsibleError(
            f"[INVENTORY_GROUP_MISSING] The inventory has no host in the group {' or '.join(names)}, so the playbook "
            "would do nothing. Check the -i option, add the group, or apply the role in your own play."
        )
    hosts = dict.fromkeys(host for name in GROUPS_OF_PLAYBOOKS for host in inventory.groups[name])
    return [host for host in hosts if inventory[host].needs_facts()]


SPECS = {
    "groups": lambda variables: {name: bool(hosts) for name, hosts in variables["groups"].items()},
    "observations": list_observations,
    "changing_hosts": select_changing_hosts,
    "preflight": run_preflight,
}
