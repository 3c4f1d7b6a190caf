"""Compare the resources that a run requires (claims) with the facts that all machines reported."""

from ansible_collections.cistern.core.plugins.module_utils.host.claims import conflicts
from ansible_collections.cistern.core.plugins.plugin_utils.common.validation import format_label
from ansible_collections.cistern.core.plugins.plugin_utils.host import claims as host_claims
from ansible_collections.cistern.core.plugins.plugin_utils.host import names as host_names


def collect_observations(claims, hostvars, register, part=None):
    """Return {host: current state of the ports, directories and units that it needs} for the reachable hosts."""
    found = {host: get_facts(hostvars, host, register, part).get("host") for host in claims}
    return {host: resources for host, resources in found.items() if resources}


def get_facts(hostvars, host, register, part=None):
    """Return the facts in a host's registered result, or in the result's key `part`. Return {} if there are none."""
    result = hostvars.get_result(host, register)
    return ((result if part is None else result.get(part)) or {}).get("facts") or {}


def check_redis_hosts(claims, reported, instances, sentinel_hosts, deployments):
    """Return (errors, warnings) about resource conflicts and name resolution on the Redis hosts."""
    targets = host_names.list_redis_targets(
        instances, sentinel_hosts, deployments, host_claims.is_host_name, format_label
    )
    machines = {each.name: each.machine for each in [*sentinel_hosts, *instances]}
    return _evaluate_observations(claims, reported, targets, machines)


def check_citus_hosts(claims, reported, nodes):
    present = [node for node in nodes if node.name in claims]
    targets = host_names.list_citus_targets(
        present, host_claims.list_citus_bind_addresses, host_claims.is_host_name, format_label
    )
    return _evaluate_observations(claims, reported, targets, {node.name: node.machine for node in nodes})


def _evaluate_observations(claims, reported, targets, machines):
    errors = [
        text for host in reported for text in conflicts.find_host_resource_conflicts(claims[host], reported[host])
    ]
    names = {
        host: {"machine": machines[host], "names": found["names"], "own": found["own"]}
        for host, found in reported.items()
    }
    found = host_names.find_resolution_problems(targets, names)
    errors += [text for refuse, text, _hosts in found if refuse]
    return list(dict.fromkeys(errors)), [text for refuse, text, _hosts in found if not refuse]
