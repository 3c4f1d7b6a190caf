"""The ports that the firewall of a machine guards, and whether another one is among those that reach them.

Worked out here from the inventory, on purpose not by the role's own code.
"""

import ipaddress


def closed(target, stranger):
    """Return {name: [address, port, []]} of the ports of a machine that another one must not reach."""
    found = {}
    for name, host_vars, address, port, lets_in in _ports(target, stranger):
        if host_vars.get("cistern_firewall") and not lets_in:
            found[name] = [address, int(port), []]
    return found


def guarded(target):
    """Return the ports of a machine that have rules."""
    return {
        int(port) for _name, host_vars, _at, port, _in in _ports(target, target) if host_vars.get("cistern_firewall")
    }


def _ports(target, other):
    """Yield (name, variables, address, port, whether the other machine is let in)."""
    asks = {each.vars["redis_deployment"] for each in other.instances}
    watches = {watched.name for each in other.sentinels for watched in each.watches.values()}
    for each in target.instances:
        deployment, at = each.vars["redis_deployment"], reached(each.vars)
        port, *bus = each.ports()
        lets_in = other.apps or deployment in asks | watches or _allows(each.vars, other)
        yield f"port {port} of {each}", each.vars, at, port, lets_in
        for port in bus:
            yield f"the bus of {each}", each.vars, at, port, deployment in asks
    for each in target.sentinels:
        monitored = {watched.name for watched in each.watches.values()}
        lets_in = other.apps or monitored & (asks | watches) or _allows(each.vars, other)
        yield f"the Sentinel of {each}", each.vars, reached(each.vars), each.host.sentinel_port, lets_in
    for each in target.nodes:
        rules = [rule["address"] for rule in each.vars["citus_hba"] if rule.get("address")]
        lets_in = other.nodes or _allows(each.vars, other, each.vars["citus_clients"], rules)
        yield f"the PostgreSQL of {each}", each.vars, each.vars["citus_address"], each.vars["citus_port"], lets_in
    for unit, (address, port) in (target.watched.units if target.watched else {}).items():
        if unit.endswith("-exporter.service"):
            lets_in = other.watches or _allows(target.watched.vars, other)
            yield f"{unit} of {target}", target.watched.vars, address, port, lets_in


def reached(host_vars):
    """Return where another machine would knock: the address that others are told, else that of the machine."""
    return host_vars.get("redis_address") or host_vars.get("ansible_host")


def _allows(host_vars, other, *more):
    networks = [*host_vars.get("firewall_allow", []), *(each for listed in more for each in listed)]
    own = [other.address, *other.vars.get("firewall_addresses", [])]
    return any(
        network == "all" or ipaddress.ip_address(address) in ipaddress.ip_network(network)
        for address in own
        for network in networks
    )
