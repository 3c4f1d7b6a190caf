"""The ports that a machine's firewall must protect, and the machines that may connect to them.

Expected values are derived from the inventory, independently of the role's code.
"""

import ipaddress


def find_blocked_ports(target, client):
    """Return {name: [address, port, []]} for the ports of `target` that `client` must not reach."""
    blocked = {}
    for name, host_vars, address, port, is_allowed in _list_ports(target, client):
        if host_vars.get("cistern_firewall") and not is_allowed:
            blocked[name] = [address, int(port), []]
    return blocked


def list_protected_ports(target):
    """Return the ports of a machine that have firewall rules."""
    return {
        int(port)
        for _name, host_vars, _address, port, _is_allowed in _list_ports(target, target)
        if host_vars.get("cistern_firewall")
    }


def _list_ports(target, other):
    """Yield (name, variables, address, port, whether `other` may connect) for each port of `target`."""
    own_deployments = {each.vars["redis_deployment"] for each in other.instances}
    sentinel_deployments = {deployment.name for each in other.sentinels for deployment in each.monitors.values()}
    for each in target.instances:
        deployment, redis_address = each.vars["redis_deployment"], get_announced_address(each.vars)
        port, *bus = each.ports()
        is_allowed = (
            other.apps or deployment in own_deployments | sentinel_deployments or _is_in_allowlist(each.vars, other)
        )
        yield f"port {port} of {each}", each.vars, redis_address, port, is_allowed
        for port in bus:
            yield f"the bus of {each}", each.vars, redis_address, port, deployment in own_deployments
    for each in target.sentinels:
        monitored = {deployment.name for deployment in each.monitors.values()}
        is_allowed = (
            other.apps or monitored & (own_deployments | sentinel_deployments) or _is_in_allowlist(each.vars, other)
        )
        yield (
            f"the Sentinel of {each}",
            each.vars,
            get_announced_address(each.vars),
            each.host.sentinel_port,
            is_allowed,
        )
    for each in target.nodes:
        rules = [rule["address"] for rule in each.vars["citus_hba"] if rule.get("address")]
        users = [user for user in each.vars["citus_users"] if user.get("state") != "absent"]
        rules += [network for user in users for network in user.get("networks", [])]
        is_allowed = other.nodes or _is_in_allowlist(each.vars, other, each.vars["citus_client_networks"], rules)
        yield f"the PostgreSQL of {each}", each.vars, each.vars["citus_address"], each.vars["citus_port"], is_allowed
        if each.vars["citus_ha"]:
            port = each.vars["citus_patroni_port"]
            is_allowed = other.nodes or is_external_prometheus(target, other)
            yield f"the Patroni of {each}", each.vars, each.vars["citus_address"], port, is_allowed
    for unit, (address, port) in (target.monitored.units if target.monitored else {}).items():
        if unit.endswith("-exporter.service"):
            is_allowed = other.runs_prometheus or _is_in_allowlist(target.monitored.vars, other)
            is_allowed = is_allowed or is_external_prometheus(target, other)
            yield f"{unit} of {target}", target.monitored.vars, address, port, is_allowed


def is_external_prometheus(target, other):
    return target.monitored and _is_in_allowlist({}, other, target.monitored.vars["monitoring_external_addresses"])


def get_announced_address(host_vars):
    """Return the address that other machines connect to: redis_address, or else ansible_host."""
    return host_vars.get("redis_address") or host_vars.get("ansible_host")


def _is_in_allowlist(host_vars, other, *network_lists):
    networks = [*host_vars.get("firewall_allow", []), *(each for listed in network_lists for each in listed)]
    addresses = [other.address, *other.vars.get("firewall_source_addresses", [])]
    return any(
        network == "all" or ipaddress.ip_address(address) in ipaddress.ip_network(network)
        for address in addresses
        for network in networks
    )
