"""Resolve the DNS names of a deployment's members on the controller.

Redis Cluster and the Sentinel of Redis 6.0 require IP addresses. The member itself cannot supply its address: Debian
resolves a machine's own name to 127.0.1.1, and the member may be dead or excluded by --limit.
"""

from __future__ import annotations

from ...module_utils.host import network
from ...module_utils.host.endpoint import get_ip_version, is_loopback
from ..common.results import Register, Results

# Lets the resolver try a second name server, which it does after five seconds (resolv.conf(5)).
DNS_TIMEOUT_SECONDS = 8


def resolve_name(name: str, results: Results) -> list[str]:
    """Return the non-loopback IPv4 addresses of a name, or else its IPv6 addresses.

    After the validation, the result is the address that was validated, even if the DNS record has changed since.
    """
    validated = results.get(Register.REDIS_CHECK, dict[str, str], part="resolved_names") or {}
    if name in validated:
        return [validated[name]]
    answer = network.resolve_host_names([name], DNS_TIMEOUT_SECONDS)[name]
    usable = sorted(each for each in answer.addresses if not is_loopback(each))
    return [each for each in usable if get_ip_version(each) == 4] or usable
