"""Compare the resources that a run requires (claims) with the facts that all machines reported."""

from ...module_utils.host.claims import conflicts
from ..common.validation import format_variable_with_location
from . import claims as host_claims
from . import names as host_names


def collect_observed_resource_usage(claims, hostvars, register, part=None):
    """Return {host: current state of the ports, directories and units that its services need} for reachable hosts."""
    found = {host: get_facts(hostvars, host, register, part).get("host") for host in claims}
    return {host: resources for host, resources in found.items() if resources}


def get_facts(hostvars, host, register, part=None):
    """Return the `facts` entry of a host's registered result, or {} if there is none.

    `register` is the name of the registered variable. If `part` is given, read result[part]["facts"] instead of
    result["facts"].
    """
    result = hostvars.get_registered_result(host, register)
    return ((result if part is None else result.get(part)) or {}).get("facts") or {}


def check_redis_host_conflicts_and_dns(claims, reported, instances, sentinel_hosts, deployments):
    """Return (errors, warnings) about resource conflicts and name resolution on the Redis hosts."""
    targets = host_names.list_redis_servers_with_dns_names(
        instances, sentinel_hosts, deployments, host_claims.is_host_name, format_variable_with_location
    )
    machines = {each.name: each.machine for each in [*sentinel_hosts, *instances]}
    return _find_resource_conflicts_and_dns_problems(claims, reported, targets, machines)


def check_citus_host_conflicts_and_dns(claims, reported, nodes):
    present = [node for node in nodes if node.name in claims]
    targets = host_names.list_citus_nodes_with_dns_names(
        present, host_claims.list_citus_bind_addresses, host_claims.is_host_name, format_variable_with_location
    )
    return _find_resource_conflicts_and_dns_problems(
        claims, reported, targets, {node.name: node.machine for node in nodes}
    )


def _find_resource_conflicts_and_dns_problems(claims, reported, targets, machines):
    errors = [
        text for host in reported for text in conflicts.find_host_resource_conflicts(claims[host], reported[host])
    ]
    names = {
        host: {"machine": machines[host], "names": found["names"], "own": found["own"]}
        for host, found in reported.items()
    }
    found = host_names.find_dns_resolution_problems(targets, names)
    errors += [text for refuse, text, _hosts in found if refuse]
    return list(dict.fromkeys(errors)), [text for refuse, text, _hosts in found if not refuse]
