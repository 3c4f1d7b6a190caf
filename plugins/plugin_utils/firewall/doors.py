"""Who reaches which port of a machine, and what is wrong with what the inventory says of it. Pure."""

import ipaddress
import typing

from ansible_collections.cistern.core.plugins.module_utils.host.claims.judge import literal
from ansible_collections.cistern.core.plugins.plugin_utils.common import validation as variables
from ansible_collections.cistern.core.plugins.plugin_utils.common.validation import label_of

# The ports that have no password.
FOR_NODES_ALONE = ("cluster-port",)
HIGHEST = 65535
FAMILIES = {4: "ip", 6: "ip6"}
EVERYWHERE = {"all": ("0.0.0.0/0", "::/0")}


class Host(typing.NamedTuple):
    """One inventory host.

    `addresses` are those at which the inventory has it, `ports` are [{variable, port}] of what it runs; one that is
    `spare` may have nobody behind it now, as that for TLS before it is introduced. `callers` are {variable: names of
    the hosts that reach this port}, `networks` {variable: those that the inventory lets in there}.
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
    """The inventory hosts of a machine."""

    def addresses(self, options):
        """Return from where it speaks to others."""
        own = [literal(each) for host in self for each in host.addresses]
        return [*filter(None, own), *(each for host in self for each in host.get("firewall_addresses", options))]


def by_machine(hosts):
    found: dict = {}
    for host in hosts:
        found.setdefault(host.machine, Machine()).append(host)
    return found


def check(hosts, options):
    """Return the errors of all hosts, each once."""
    machines = by_machine(hosts)
    found = [text for host in hosts for text in variables.problems(host, options, home="group_vars/all")]
    found += [text for host in hosts for text in _no_networks(host, options)]
    found += [
        f"[VAR_OUT_OF_RANGE] {port['variable']}: is {port['port']} for {host.name}, and ports end at {HIGHEST}; write "
        "one that is free"
        for host in hosts
        for port in _guarded(host)
        if port["port"] > HIGHEST and not port.get("spare")
    ]
    if any(_guarded(host) for host in hosts):
        found += _written_in_two_ways(machines)
    found += [
        f"[FIREWALL_PEER_ADDRESS_MISSING] firewall_addresses: {caller[0].name} is at the name "
        f"{caller[0].addresses[0]}, and rules go by addresses; write those from which it speaks to the others"
        for host in hosts
        for port in _guarded(host)
        for caller in _callers(host, port, machines)
        if not caller.addresses(options)
    ]
    return list(dict.fromkeys(found))


def _no_networks(host, options):
    for variable in ("firewall_allow", "firewall_addresses"):
        for each in host.get(variable, options):
            if _network(each) is None:
                yield (
                    f"[FIREWALL_INVALID_NETWORK] {label_of(host, variable)}: {each!r} is no network; write "
                    f"{_near(each)}"
                )
    for port in _guarded(host):
        for each in host.networks.get(port["variable"], []):
            if _network(each) is None and each not in EVERYWHERE:
                yield (
                    f"[FIREWALL_CLIENT_NETWORK_REQUIRED] {port['variable']}: {each} may connect, and rules go by "
                    "addresses; write its network"
                )


def _written_in_two_ways(machines):
    """Yield a sentence for each machine that two hosts name differently: it would have the rules of one of them."""
    seen: dict = {}
    for (_name, ssh_port), hosts in machines.items():
        # behind one address, machines have ports of their own
        for address in {literal(each) for host in hosts for each in host.addresses} - {None}:
            other = seen.setdefault((address, ssh_port), hosts[0])
            if other.machine != hosts[0].machine:
                yield (
                    f"[FIREWALL_HOST_ALIAS_CONFLICT] ansible_host: {other.name} and {hosts[0].name} are both at "
                    f"{address}, and it says {other.machine[0]} and {hosts[0].machine[0]}; write the same for both"
                )


def doors(hosts, options, playing):
    """Return {host: {is_owner, doors}}: what its machine lets in, and which of its hosts in the play acts for it.

    A door is {port, what, networks}, these as {family: [network]} in the words of nftables.
    """
    machines, found = by_machine(hosts), {}
    for members in machines.values():
        taken = {port["port"] for host in members for port in host.ports if not port.get("spare")}
        behind: dict = {}
        for host in members:
            for port in _guarded(host):
                if not port.get("spare") or (port["port"] not in taken and port["port"] <= HIGHEST):
                    behind.setdefault(port["port"], []).append((host, port))
        of_machine = [
            {
                "port": number,
                "what": "; ".join(f"{host.name}, {port['variable']}" for host, port in served),
                "networks": _by_family(
                    [each for host, port in served for each in _let_in(host, port, machines, options)]
                ),
            }
            # in one order, whatever TLS has come to: rules that mean the same are not loaded anew
            for number, served in sorted(behind.items(), key=lambda item: item[0])
        ]
        acting = next((host.name for host in members if host.name in playing), None)
        found.update({host.name: {"is_owner": host.name == acting, "doors": of_machine} for host in members})
    return found


def _guarded(host):
    """Return the protected ports of a host."""
    return host.ports if host.is_enabled else []


def _callers(host, port, machines):
    """Return the other machines that reach a port of a host; its own does anyway."""
    names = set(host.callers[port["variable"]])
    return [each for key, each in machines.items() if key != host.machine and names & {member.name for member in each}]


def _let_in(host, port, machines, options):
    """Return the addresses and networks from which a port of a host is reached."""
    found = [address for caller in _callers(host, port, machines) for address in caller.addresses(options)]
    allowed = [] if port["variable"] in FOR_NODES_ALONE else host.get("firewall_allow", options)
    return [*found, *host.networks.get(port["variable"], []), *allowed]


def _by_family(networks):
    found, known = {}, [_network(each) for text in networks for each in EVERYWHERE.get(text, (text,))]
    for version, family in FAMILIES.items():
        same = {network for network in known if network and network.version == version}
        # nftables refuses a set in which one is part of another
        widest = [each for each in same if not any(each != other and each.subnet_of(other) for other in same)]
        if widest:
            found[family] = [str(each).removesuffix(f"/{each.max_prefixlen}") for each in sorted(widest)]
    return found


def _network(text):
    try:
        network = ipaddress.ip_network(str(text))
    except ValueError:
        return None
    # one with an interface, as fe80::1%eth0, is none to nftables
    return None if "%" in str(text) else network


def _near(text):
    """Return the network that may be meant: that of 10.1.2.3/8 is 10.0.0.0/8."""
    try:
        return ipaddress.ip_network(str(text).partition("%")[0].strip(), strict=False)
    except ValueError:
        return "one such as 198.51.100.0/24"
