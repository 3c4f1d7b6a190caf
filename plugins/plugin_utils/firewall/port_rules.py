"""Validate the firewall variables, and compute the allowed sources of each protected port."""

from __future__ import annotations

import functools
import ipaddress
from collections.abc import Collection, Iterable, Iterator, Sequence

from ...module_utils.host.endpoint import normalize_ip
from ...module_utils.host.findings import Finding
from ..common import role_files, validation
from ..common.hostvars import Machine
from .spec import Host, MachineRules, Port, PortRule

# Only peers use these ports, so firewall_allow does not apply to them.
PEER_ONLY_PORTS = ("cluster-port", "citus_patroni_port", "etcd_client_port", "etcd_peer_port")
MAX_PORT = 65535
FAMILIES = {4: "ip", 6: "ip6"}
EVERYWHERE = {"all": ("0.0.0.0/0", "::/0")}

Network = ipaddress.IPv4Network | ipaddress.IPv6Network


class _Machines:
    """The inventory hosts of each physical or virtual machine, and the source addresses of its connections."""

    def __init__(self, hosts: Sequence[Host]) -> None:
        self._machine_of = {host.name: host.machine for host in hosts}
        self.members: dict[Machine, list[Host]] = {}
        for host in hosts:
            self.members.setdefault(host.machine, []).append(host)
        self.sources = {
            machine: [
                *filter(None, (normalize_ip(each) for host in members for each in host.addresses)),
                *(str(each) for host in members for each in host.settings.source_addresses),
            ]
            for machine, members in self.members.items()
        }

    def list_clients(self, host: Host, port: Port) -> list[Machine]:
        """Return the other machines that may connect to a host's port. Local connections are always allowed."""
        machines = dict.fromkeys(self._machine_of[name] for name in port.clients if name in self._machine_of)
        return [each for each in machines if each != host.machine]

    def list_allowed_sources(self, host: Host, port: Port) -> list[str]:
        """Return the addresses and networks that may connect to a host's port."""
        peers = [address for client in self.list_clients(host, port) for address in self.sources[client]]
        allowed = [] if port.variable in PEER_ONLY_PORTS else host.settings.allow
        return [*peers, *port.networks, *map(str, allowed)]


def validate_firewall_variables(hosts: Sequence[Host]) -> list[Finding]:
    """Validate the firewall variables of all hosts, and return the errors without duplicates."""
    machines, options = _Machines(hosts), role_files.load_role_argument_spec("firewall")
    found = [each for host in hosts for each in validation.validate_variables(host.declared, options, "group_vars/all")]
    found += [each for host in hosts for each in _find_invalid_networks(host)]
    protected = [(host, port) for host in hosts for port in host.protected_ports]
    found += [
        Finding(
            "VAR_OUT_OF_RANGE",
            f"is {port.number} for {host.name}, but the highest port is {MAX_PORT}",
            "Use a free port",
            port.variable,
        )
        for host, port in protected
        if port.number > MAX_PORT and not port.is_spare
    ]
    if protected:
        found += _find_machines_with_two_ansible_hosts(machines)
    clients = dict.fromkeys(each for host, port in protected for each in machines.list_clients(host, port))
    found += [
        Finding(
            "FIREWALL_PEER_ADDRESS_MISSING",
            f"{client.name} is known only by the host name {client.addresses[0]}, which the controller cannot resolve, "
            "but firewall rules need IP addresses",
            "Set firewall_source_addresses for that host to the IP addresses that it connects from",
            "firewall_source_addresses",
        )
        for client in (machines.members[each][0] for each in clients if not machines.sources[each])
    ]
    return list(dict.fromkeys(found))


def _find_invalid_networks(host: Host) -> Iterator[Finding]:
    settings = host.settings
    for variable, values in (
        ("firewall_allow", settings.allow),
        ("firewall_source_addresses", settings.source_addresses),
    ):
        for each in values:
            if _parse_network(str(each)) is None:
                problem, remedy = f"{each!r} is not a valid network", f"Use {_suggest_valid_cidr(str(each))}"
                yield Finding("FIREWALL_INVALID_NETWORK", problem, remedy, host.declared.locate(variable))
    for port in host.protected_ports:
        for network in port.networks:
            if _parse_network(network) is None and network not in EVERYWHERE:
                yield Finding(
                    "FIREWALL_CLIENT_NETWORK_REQUIRED",
                    f"{network} is listed as an allowed client, but is not an IP address or network, which firewall "
                    "rules require",
                    "Replace it with a network in CIDR notation",
                    port.variable,
                )


def _find_machines_with_two_ansible_hosts(machines: _Machines) -> Iterator[Finding]:
    """Yield an error if two inventory hosts are the same machine but have different ansible_host values.

    Each host would then overwrite the other host's firewall rules.
    """
    seen: dict[tuple[str | None, int | str], Host] = {}
    for (_name, ssh_port), hosts in machines.members.items():
        # Machines behind one address differ in their SSH ports.
        for address in {normalize_ip(each) for host in hosts for each in host.addresses} - {None}:
            other = seen.setdefault((address, ssh_port), hosts[0])
            if other.machine != hosts[0].machine:
                yield Finding(
                    "FIREWALL_HOST_ALIAS_CONFLICT",
                    f"is {other.machine[0]} for {other.name} and {hosts[0].machine[0]} for {hosts[0].name}, but both "
                    f"hosts have the IP address {address}",
                    "Use the same ansible_host for both",
                    "ansible_host",
                )


def build_port_rules(hosts: Sequence[Host], play_hosts: Collection[str]) -> dict[str, MachineRules]:
    """Return the firewall rules for each inventory host's machine."""
    machines, found = _Machines(hosts), {}
    for members in machines.members.values():
        taken = {port.number for host in members for port in host.ports if not port.is_spare}
        services: dict[int, list[tuple[Host, Port]]] = {}
        for host in members:
            for port in host.protected_ports:
                if not port.is_spare or (port.number not in taken and port.number <= MAX_PORT):
                    services.setdefault(port.number, []).append((host, port))
        rules = [
            PortRule(
                port=number,
                description="; ".join(f"{host.name}, {port.variable}" for host, port in services[number]),
                networks=_group_networks_by_ip_version(
                    each for host, port in services[number] for each in machines.list_allowed_sources(host, port)
                ),
                section=services[number][0][1].section,
            )
            # Sort by port, so that a change of the TLS level does not reload equivalent rules.
            for number in sorted(services)
        ]
        owner = next((host.name for host in members if host.name in play_hosts), None)
        found.update({host.name: MachineRules(host.name == owner, rules) for host in members})
    return found


def _group_networks_by_ip_version(texts: Iterable[str]) -> dict[str, list[str]]:
    parsed = {_parse_network(each) for text in texts for each in EVERYWHERE.get(text, (text,))}
    networks: list[Network] = [each for each in parsed if each]
    found: dict[str, list[str]] = {}
    covered = dict.fromkeys(FAMILIES, -1)
    for each in sorted(networks, key=lambda each: (each.version, int(each[0]), each.prefixlen)):
        # nftables rejects a set with overlapping networks. In this order, a network follows those that contain it.
        if int(each[0]) > covered[each.version]:
            covered[each.version] = int(each[-1])
            found.setdefault(FAMILIES[each.version], []).append(str(each).removesuffix(f"/{each.max_prefixlen}"))
    return found


@functools.cache
def _parse_network(text: str) -> Network | None:
    try:
        network = ipaddress.ip_network(text)
    except ValueError:
        return None
    # nftables does not accept a zone index, as in fe80::1%eth0.
    return None if "%" in text else network


def _suggest_valid_cidr(text: str) -> str:
    """Return the network that was probably intended: 10.0.0.0/8 for 10.1.2.3/8."""
    try:
        return str(ipaddress.ip_network(text.partition("%")[0].strip(), strict=False))
    except ValueError:
        return "CIDR notation, such as 198.51.100.0/24"
