"""Select the hosts that the Redis role continues with after all hosts have been observed.

All hosts of a deployment continue together, because a restart depends on the health of each. So do the hosts of a
machine, because one of them installs the packages for all. A host without an observation continues too, and its error
is reported later.
"""

from ...module_utils.redis import modes

# How long a problem may last before it fails the run. Sentinel needs up to 20 seconds to demote a previous primary.
SECONDS_AFTER_CHANGE, SECONDS_UNCHANGED = 30, 10


def select_hosts_to_change(instances, deployments, observed, clusters=()):
    """Select the Redis and Sentinel hosts that this run must provision.

    A Redis host is selected if it needs changes, or shares a deployment or machine with a selected host. `deployments`
    is {name: deployment}, and `observed` is {host: result of the observe module}. `clusters` names the Redis Clusters
    whose topology needs changes.

    The result has these keys:

    * instances: the selected Redis hosts.
    * sentinels: the selected Sentinel hosts.
    * reached: all hosts that responded.
    * clusters: the argument `clusters`, as a list.
    """
    differ = {each.name for each in instances if _needs_changes(observed.get(each.name), "instance")}
    differ |= {each.name for each in instances if each.values.get("redis_deployment") in clusters}
    differ = _add_hosts_sharing_deployment_or_machine(instances, differ)
    changing = {each.values.get("redis_deployment") for each in instances if each.name in differ}
    sentinels_of = {
        name: {each["host"] for each in one["sentinels"]} & set(observed) for name, one in deployments.items()
    }
    changing_sentinels = {
        each for hosts in sentinels_of.values() for each in hosts if _needs_changes(observed[each], "sentinel")
    }
    changing_sentinels |= {each for name in changing & set(sentinels_of) for each in sentinels_of[name]}
    reached = [name for name, found in observed.items() if "facts" in (found or {})]
    return {
        "instances": sorted(differ),
        "sentinels": sorted(changing_sentinels),
        "reached": reached,
        "clusters": [*clusters],
    }


def select_hosts_to_upgrade(instances, deployments, target):
    """Return the set of Redis and Sentinel hosts that an upgrade of the deployment `target` affects.

    All servers of a machine use the same packages, so the result includes the deployments that share a machine with it.
    """
    hosts = {each.name for each in instances if each.values.get("redis_deployment") == target}
    while True:
        hosts = _add_hosts_sharing_deployment_or_machine(instances, hosts)
        affected = [each for each in deployments.values() if any(node["host"] in hosts for node in each["nodes"])]
        sentinels = {sentinel["host"] for each in affected for sentinel in each["sentinels"]}
        if sentinels <= hosts:
            return hosts
        hosts |= sentinels


def select_health_check_hosts(deployments, observed, changing, applies):
    """Choose the hosts that run the final Redis health check, and return {host: timeout in seconds}.

    Two kinds of deployment are checked: those that this run changes, and those with an outage that provisioning cannot
    repair. `changing` is the result of select_hosts_to_change(). Pass `applies=False` if --check or tags prevent this
    run from making changes.
    """
    verifiers = {}
    for name, deployment in deployments.items():
        members, sentinels = ({node["host"] for node in deployment[kind]} for kind in ("nodes", "sentinels"))
        results = {host: result for host, result in observed.items() if host in members | sentinels}
        is_linked = modes.get_deployment_mode(deployment).linked
        instances = {
            host: each["instance"] for host, each in results.items() if host in members and "instance" in (each or {})
        }
        is_unavailable = any(each.get("unavailable") for each in instances.values())
        may_recover = (
            name in changing["clusters"]
            or any(each.get("may_recover", True) for each in instances.values())
            or any(
                (each or {}).get("needs_changes", {}).get(part)
                for each in results.values()
                for part in ("sentinel", "firewall")
            )
        )
        changes = members & set(changing["instances"]) or sentinels & set(changing["sentinels"])
        if (applies and changes) or (is_unavailable and not may_recover):
            hosts = list(instances)[-1:] if is_linked and not is_unavailable else list(instances)
            seconds = SECONDS_UNCHANGED if is_unavailable and not may_recover else SECONDS_AFTER_CHANGE
            verifiers.update(dict.fromkeys(hosts, seconds))
    return verifiers


def _needs_changes(found, part):
    return (found or {}).get("needs_changes", {}).get(part, True)


def _add_hosts_sharing_deployment_or_machine(instances, differ):
    """Return the hosts in `differ`, plus every host that shares a deployment or machine with them, transitively."""
    found = set(differ)
    while True:
        machines = {each.machine for each in instances if each.name in found}
        names = {each.values.get("redis_deployment") for each in instances if each.name in found}
        more = {
            each.name for each in instances if each.machine in machines or each.values.get("redis_deployment") in names
        }
        if more <= found:
            return found
        found |= more
