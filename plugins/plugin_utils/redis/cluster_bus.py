"""Decide which addresses may connect to the Cluster bus of a node, which has no password."""

from __future__ import annotations

import ipaddress
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass

from ansible.module_utils.common.validation import check_type_list

from ...module_utils.host.endpoint import is_loopback, normalize_ip
from ...module_utils.host.findings import Finding
from ...module_utils.redis.cluster.sources import Sources
from .spec import Instance

SOURCE_VARIABLE = "firewall_source_addresses"


@dataclass(frozen=True)
class Admission:
    """The addresses that one node admits in addition to those in the inventory."""

    # {member: its source address, or "" if the inventory has that address}, for the members that have reached the node.
    observed: dict[str, str]
    # The addresses of cluster nodes that the inventory lacks. They may serve slots.
    undeclared: list[str]
    # Whether the source addresses of all members are known, so that the first rules can lock out none of them.
    is_complete: bool


def parse_network(text: object) -> str | None:
    """Return an IP address or network in the form that nftables accepts, or None."""
    try:
        network = ipaddress.ip_network(str(text))
    except ValueError:
        return None
    return None if "%" in str(text) else str(network).removesuffix(f"/{network.max_prefixlen}")


def list_own_addresses(addresses: Iterable[str]) -> list[str]:
    """Return the IP addresses among bind addresses, without wildcards and loopback."""
    found = filter(None, (normalize_ip(each.removeprefix("-")) for each in addresses))
    return [each for each in found if not (is_loopback(each) or ipaddress.ip_address(each).is_unspecified)]


def _read_source_variable(instance: Instance) -> list[object]:
    return check_type_list(instance.variables.get(SOURCE_VARIABLE) or [])


def list_declared_sources(instance: Instance) -> list[str]:
    """Return the addresses and networks from which a node may connect, according to the inventory."""
    # Before 7.0, Redis connects from its first bind address.
    own = [instance.address, *instance.bind, str(instance.directives.get("bind-source-addr") or "")]
    return sorted({*list_own_addresses(own), *filter(None, map(parse_network, _read_source_variable(instance)))})


def find_invalid_sources(instance: Instance) -> Iterator[Finding]:
    for each in _read_source_variable(instance):
        if not parse_network(each):
            problem = f"{each!r} is not a valid network"
            yield Finding("FIREWALL_INVALID_NETWORK", problem, "Use an IP address or CIDR notation", SOURCE_VARIABLE)


def plan_admission(
    host: str, declared: Mapping[str, list[str]], leaving: Mapping[str, str], results: Mapping[str, Sources]
) -> Admission:
    """`declared` is {member: sources}, `leaving` is {host that is being removed: address}, `results` is by member."""
    seen = {member: results[member].seen_as.get(host, "") for member in declared if member in results}
    # A host has supplied this text.
    seen = {member: address for member, text in seen.items() if (address := normalize_ip(text))}
    observed = {member: "" if address in declared[member] else address for member, address in seen.items()}
    known = {source for sources in declared.values() for source in sources}
    nodes = list_own_addresses(address for result in results.values() for address in result.node_addresses)
    undeclared = sorted({*nodes} - known - {*leaving.values()})
    # Undeclared and leaving nodes run no task. Their announced addresses are enough unless the network translates them.
    live = {address for result in results.values() for address in result.live_addresses}
    has_unknown_sources = bool(live - known) and any(observed.values())
    return Admission(observed, undeclared, is_complete=observed.keys() == declared.keys() and not has_unknown_sources)
