"""Describe the resources that a run requires on each machine (claims), and compare them with their current use."""

from __future__ import annotations

from collections.abc import Iterable, Mapping

from ...module_utils.host.claims.conflicts import find_conflicts
from ...module_utils.host.claims.observe import Usage
from ...module_utils.host.claims.spec import BindClaim, Claims
from ...module_utils.host.endpoint import is_host_name
from ...module_utils.host.findings import Finding
from ..common.hostvars import Machine
from .names import NamedServer, Resolver, find_dns_resolution_problems


def claim_addresses(label: str, variable: str, addresses: Iterable[str], is_list: bool = True) -> BindClaim:
    """Require the machine to have these bind addresses, except wildcards and those that "-" marks as optional."""
    needed = [each for each in map(str, addresses) if not each.startswith("-") and each not in ("*", "::*")]
    return BindClaim(label, variable, needed, is_list)


def list_bound_host_names(binds: Iterable[BindClaim]) -> list[str]:
    return [each for bind in binds for each in bind.addresses if is_host_name(each)]


def find_resource_problems(
    claims: Mapping[str, Claims],
    usage: Mapping[str, Usage],
    machines: Mapping[str, Machine],
    servers: Iterable[NamedServer],
) -> list[Finding]:
    """Return the errors and warnings about resource conflicts and name resolution. `usage` has the inspected hosts."""
    conflicts = [each for host in usage for each in find_conflicts(claims[host], usage[host])]
    resolvers = {host: Resolver(machines[host], each.names, each.local_addresses) for host, each in usage.items()}
    return list(dict.fromkeys(conflicts + find_dns_resolution_problems(servers, resolvers)))
