"""Validate the firewall variables, and compute the allowed sources of each protected port."""

import ipaddress
import typing

from ...module_utils.host.endpoint import normalize_ip
from ..common import validation
from ..common.validation import format_variable_with_location

# Only peers use these ports, so firewall_allow does not apply to them.
PEER_ONLY_PORTS = ("cluster-port", "citus_patroni_port", "etcd_client_port", "etcd_peer_port")
MAX_PORT = 65535
FAMILIES = {4: "ip", 6: "ip6"}
EVERYWHERE = {"all": ("0.0.0.0/0", "::/0")}


class Host(typing.NamedTuple):
    """One inventory host's addresses, listening ports, allowed clients and firewall variables.

    `addresses` are its addresses in the inventory. `ports` is [{variable, port, spare}]; a `spare` port may be unused
    now, such as the TLS port before TLS is enabled. `callers` is {port variable: names of the hosts that may connect},
    and `networks` is {port variable: additional allowed networks}.
    """

    name: str
    machine: tuple
    addresses: list
    ports: list
    callers: dict
    networks: dict
    values: dict
    origins: dict
    broken: dict
    is_enabled: bool

    def get(self, variable, options):
        value = self.values.get(variable)
        return options[variable].get("default") if value is None else value


class Machine(list):
    """The inventory hosts that refer to the same physical or virtual machine."""

    def list_source_addresses(self, options):
        """Return the source addresses of the machine's outgoing connections."""
        own = [normalize_ip(each) for host in self for each in host.addresses]
        return [*filter(None, own), *(each for host in self for each in host.get("firewall_source_addresses", options))]


def group_hosts_by_machine(hosts):
    found: dict = {}
    for host in hosts:
        found.setdefault(host.machine, Machine()).append(host)
    return found


def validate_firewall_variables(hosts, options):
    """Validate the firewall variables of all hosts, and return the errors without duplicates."""
    machines = group_hosts_by_machine(hosts)
    found = [text for host in hosts for text in validation.validate_variables(host, options, home="group_vars/all")]
    found += [text for host in hosts for text in _find_invalid_networks(host, options)]
    found += [
        f"[VAR_OUT_OF_RANGE] {port['variable']}: is {port['port']} for {host.name}, but the highest port is "
        f"{MAX_PORT}. Use a free port"
        for host in hosts
        for port in _list_protected_ports(host)
        if port["port"] > MAX_PORT and not port.get("spare")
    ]
    if any(_list_protected_ports(host) for host in hosts):
        found += _find_machines_with_two_ansible_hosts(machines)
    found += [
        f"[FIREWALL_PEER_ADDRESS_MISSING] firewall_source_addresses: {caller[0].name} is known only by the host name "
        f"{caller[0].addresses[0]}, but firewall rules need IP addresses. Set firewall_source_addresses for that host "
        "to the IP addresses that it connects from"
        for host in hosts
        for port in _list_protected_ports(host)
        for caller in _list_client_machines(host, port, machines)
        if not caller.list_source_addresses(options)
    ]
    return list(dict.fromkeys(found))


def _find_invalid_networks(host, options):
    for variable in ("firewall_allow", "firewall_source_addresses"):
        for each in host.get(variable, options):
            if _parse_network(each) is None:
                yield (
                    f"[FIREWALL_INVALID_NETWORK] {format_variable_with_location(host, variable)}: "
                    f"{each!r} is not a valid network. Use {_suggest_valid_cidr(each)}"
                )
    for port in _list_protected_ports(host):
        for each in host.networks.get(port["variable"], []):
            if _parse_network(each) is None and each not in EVERYWHERE:
                yield (
                    f"[FIREWALL_CLIENT_NETWORK_REQUIRED] {port['variable']}: {each} is listed as an allowed client, "
                    "but is not an IP address or network, which firewall rules require. Replace it with a network in "
                    "CIDR notation"
                )


def _find_machines_with_two_ansible_hosts(machines):
    """Yield an error if two inventory hosts are the same machine but have different ansible_host values.

    Each host would then overwrite the other host's firewall rules.
    """
    seen: dict = {}
    for (_name, ssh_port), hosts in machines.items():
        # Machines behind one address differ in their SSH ports.
        for address in {normalize_ip(each) for host in hosts for each in host.addresses} - {None}:
            other = seen.setdefault((address, ssh_port), hosts[0])
            if other.machine != hosts[0].machine:
                yield (
                    f"[FIREWALL_HOST_ALIAS_CONFLICT] ansible_host: is {other.machine[0]} for {other.name} and "
                    f"{hosts[0].machine[0]} for {hosts[0].name}, but both hosts have the IP address {address}. Use the "
                    "same ansible_host for both"
                )


def build_port_rules(hosts, options, play_hosts):
    """Return the firewall rules for each inventory host's machine, as {host: {is_owner, protected_ports}}.

    `is_owner` is true for the one host that applies the rules on its machine. `protected_ports` is
    [{port, description, networks}]. `networks` contains the allowed sources, as {"ip" or "ip6": [network]}.
    """
    machines, found = group_hosts_by_machine(hosts), {}
    for members in machines.values():
        taken = {port["port"] for host in members for port in host.ports if not port.get("spare")}
        services: dict = {}
        for host in members:
            for port in _list_protected_ports(host):
                if not port.get("spare") or (port["port"] not in taken and port["port"] <= MAX_PORT):
                    services.setdefault(port["port"], []).append((host, port))
        protected = [
            {
                "port": number,
                "description": "; ".join(f"{host.name}, {port['variable']}" for host, port in served),
                "networks": _group_networks_by_ip_version(
                    [each for host, port in served for each in _list_allowed_sources(host, port, machines, options)]
                ),
            }
            # Sort by port, so that a change of the TLS level does not reload equivalent rules.
            for number, served in sorted(services.items(), key=lambda item: item[0])
        ]
        owner = next((host.name for host in members if host.name in play_hosts), None)
        found.update({host.name: {"is_owner": host.name == owner, "protected_ports": protected} for host in members})
    return found


def _list_protected_ports(host):
    """Return the host's ports that the firewall restricts, or [] if cistern_firewall is not enabled for the host."""
    return host.ports if host.is_enabled else []


def _list_client_machines(host, port, machines):
    """Return the other machines that may connect to a host's port. Local connections are always allowed."""
    names = set(host.callers[port["variable"]])
    return [each for key, each in machines.items() if key != host.machine and names & {member.name for member in each}]


def _list_allowed_sources(host, port, machines, options):
    """Return the addresses and networks that may connect to a host's port."""
    found = [
        address
        for caller in _list_client_machines(host, port, machines)
        for address in caller.list_source_addresses(options)
    ]
    allowed = [] if port["variable"] in PEER_ONLY_PORTS else host.get("firewall_allow", options)
    return [*found, *host.networks.get(port["variable"], []), *allowed]


def _group_networks_by_ip_version(networks):
    found, known = {}, [_parse_network(each) for text in networks for each in EVERYWHERE.get(text, (text,))]
    for version, family in FAMILIES.items():
        same = {network for network in known if network and network.version == version}
        # nftables rejects a set with overlapping networks.
        widest = [each for each in same if not any(each != other and each.subnet_of(other) for other in same)]
        if widest:
            found[family] = [str(each).removesuffix(f"/{each.max_prefixlen}") for each in sorted(widest)]
    return found


def _parse_network(text):
    try:
        network = ipaddress.ip_network(str(text))
    except ValueError:
        return None
    # nftables does not accept a zone index, as in fe80::1%eth0.
    return None if "%" in str(text) else network


def _suggest_valid_cidr(text):
    """Return the network that was probably intended: 10.0.0.0/8 for 10.1.2.3/8."""
    try:
        return ipaddress.ip_network(str(text).partition("%")[0].strip(), strict=False)
    except ValueError:
        return "CIDR notation, such as 198.51.100.0/24"
