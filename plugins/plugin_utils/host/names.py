"""Check that all machines of a deployment resolve each server's host name to an address that it listens on."""

from __future__ import annotations

import dataclasses
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass

from ...module_utils.host.endpoint import (
    WILDCARD_IP_VERSIONS,
    get_ip_version,
    is_loopback,
    normalize_host_name,
    normalize_ip,
)
from ...module_utils.host.findings import Finding, Severity
from ...module_utils.host.network import TIMED_OUT, Resolution
from ..common.hostvars import Machine


@dataclass(frozen=True)
class NamedServer:
    """A server that is addressed by the host name `name`."""

    name: str
    host: str
    machine: Machine
    # The variable that contains the name, with and without its file and line.
    label: str
    variable: str
    # The listen addresses, and their variable.
    bind: list[str]
    bind_variable: str
    # Whether clients try only the first address of a name, as Redis does.
    uses_first_address: bool
    # Whether other machines connect to it.
    is_shared: bool
    # Whether other machines identify its connections by a reverse lookup, as for a name in pg_hba.conf.
    needs_reverse_name: bool = False


@dataclass(frozen=True)
class Resolver:
    """How one inventory host resolves names, and its machine's own addresses."""

    machine: Machine
    names: Mapping[str, Resolution]
    addresses: list[str]


Answers = Mapping[str, Resolution]
Resolvers = Mapping[str, Resolver]


def find_dns_resolution_problems(targets: Iterable[NamedServer], observed: Resolvers) -> list[Finding]:
    """Check how the servers' host names resolve on each host, and return the errors and warnings."""
    found: dict[str, Finding] = {}
    for target in targets:
        answers = _collect_dns_answers(target, observed)
        for finding in [
            *_find_failed_dns_lookups(target, answers),
            *_find_loopback_dns_answers(target, answers, observed),
            *_find_inconsistent_dns_answers(target, answers, observed),
            *_find_resolved_addresses_without_listener(target, answers, observed),
            *_find_wrong_reverse_names(target, answers, observed),
        ]:
            # A problem is an error if it breaks any server with this name, even if it is only a risk for another.
            if finding.is_critical or str(finding) not in found:
                found[str(finding)] = finding
    return list(found.values())


def _get_severity(is_error: bool) -> Severity:
    return Severity.CRITICAL if is_error else Severity.WARNING


def _collect_dns_answers(target: NamedServer, observed: Resolvers) -> Answers:
    """Return {host: result of resolving the server's host name on that host}, using one host per machine."""
    found, seen = {}, set()
    # Prefer the target's own host for its machine.
    for host in sorted(observed, key=lambda host: host != target.host):
        names = {normalize_host_name(name): answer for name, answer in observed[host].names.items()}
        if normalize_host_name(target.name) in names and observed[host].machine not in seen:
            seen.add(observed[host].machine)
            found[host] = names[normalize_host_name(target.name)]
    return found


def _find_failed_dns_lookups(target: NamedServer, answers: Answers) -> Iterator[Finding]:
    for host, answer in answers.items():
        if answer.error == TIMED_OUT:
            yield Finding(
                "HOST_DNS_TIMEOUT",
                f"resolving {target.name} on {host} times out ({answer.error}), which blocks servers and playbook runs",
                f"Set {target.variable} to an IP address, or add the name to /etc/hosts there",
                subject=target.label,
                severity=Severity.WARNING,
            )
        elif not answer.addresses:
            yield Finding(
                "HOST_NAME_UNRESOLVED",
                f"{host} cannot resolve {target.name} ({answer.error})",
                f"Set {target.variable}: {_suggest_ip_address(target, answers)} for {target.host}, or add the name to "
                f"DNS or to /etc/hosts on {host}",
                subject=target.label,
            )


def _find_loopback_dns_answers(target: NamedServer, answers: Answers, observed: Resolvers) -> Iterator[Finding]:
    """Yield a problem for each machine that resolves a server's host name to a loopback address.

    This is common on Debian, where /etc/hosts maps the machine's own name to 127.0.1.1.
    """
    for host, answer in answers.items():
        local = [address for address in answer.addresses if is_loopback(address)]
        if not local:
            continue
        where = " (/etc/hosts)" if answer.in_etc_hosts else ""
        edit_hosts = "remove the line from /etc/hosts" if answer.in_etc_hosts else ""
        if observed[host].machine != target.machine:
            text = f"{host} resolves {target.name}, the name of {target.host}, to the loopback {local[0]}{where}"
            remedy = edit_hosts or "correct the DNS record"
            yield Finding(
                "HOST_PEER_NAME_LOOPBACK",
                f"{text}, so connections to that name would stay on the local machine; {remedy}",
                subject=target.label,
            )
        elif target.is_shared:
            suggestion = _suggest_ip_address(target, answers, observed)
            remedy = edit_hosts or f"make the name resolve to {suggestion} there too"
            # A server that listens on this loopback address still works.
            yield Finding(
                "HOST_OWN_NAME_LOOPBACK",
                f"{host} resolves its own name {target.name} to {local[0]}{where}, which other machines cannot reach",
                f"Set {target.variable}: {suggestion}, or {remedy}",
                subject=target.label,
                severity=_get_severity(not _is_listening_on(target, local[0], observed)),
            )


def _find_wrong_reverse_names(target: NamedServer, answers: Answers, observed: Resolvers) -> Iterator[Finding]:
    for host, answer in answers.items() if target.needs_reverse_name else ():
        names = answer.reverse_names
        if names is None or not answer.addresses or observed[host].machine == target.machine:
            continue
        if normalize_host_name(target.name) not in map(normalize_host_name, names):
            yield Finding(
                "HOST_NAME_REVERSE_MISMATCH",
                f"on {host}, a reverse lookup of {', '.join(answer.addresses)} returns {', '.join(names) or 'no name'} "
                f"instead of {target.name}, so pg_hba.conf would not admit {target.host}",
                f"Set {target.variable}: {_suggest_ip_address(target, answers)} for {target.host}, or add the name to "
                f"/etc/hosts on {host} or as a PTR record",
                subject=target.label,
            )


def _suggest_ip_address(target: NamedServer, answers: Answers, observed: Resolvers | None = None) -> str:
    """Return an IP address to suggest instead of a server's host name.

    Prefer a listen address, then a resolved address, then any address of the machine.
    """
    others = [address for answer in answers.values() for address in answer.addresses]
    own = observed[target.host].addresses if observed and target.host in observed else []
    for address in [*target.bind, *others, *own]:
        if normalize_ip(address) and address not in WILDCARD_IP_VERSIONS and not is_loopback(address):
            return address
    return "<its IP address>"


def _find_inconsistent_dns_answers(target: NamedServer, answers: Answers, observed: Resolvers) -> Iterator[Finding]:
    """Yield a problem if machines resolve a server's host name to different addresses.

    The problem is an error if one of the addresses belongs to another machine. Otherwise it is a warning, because NAT
    may explain the difference.
    """
    by_address: dict[str, list[str]] = {}
    for host, answer in answers.items():
        addresses = sorted(address for address in answer.addresses if not is_loopback(address))
        if addresses:
            by_address.setdefault(", ".join(addresses), []).append(host)
    owners = _map_ip_addresses_to_machines(observed)
    for answered, hosts in by_address.items():
        for address in answered.split(", "):
            owner = owners.get(address, target.machine)
            if owner != target.machine and observed.get(target.host):
                owner_host = next(host for host in observed if observed[host].machine == owner)
                resolve = "resolve" if len(hosts) > 1 else "resolves"
                text = f"{' and '.join(hosts)} {resolve} {target.name} to {address}, which belongs to {owner_host}"
                suggestion = _suggest_ip_address(
                    dataclasses.replace(target, bind=[*target.bind, *observed[target.host].addresses]), {}
                )
                yield Finding(
                    "HOST_NAME_WRONG_MACHINE",
                    f"{text}",
                    f"Set {target.variable}: {suggestion} for {target.host}, or correct the name in DNS or /etc/hosts",
                    subject=target.label,
                )
                return
    if len(by_address) > 1:
        text = " and ".join(f"{addresses} on {', '.join(hosts)}" for addresses, hosts in by_address.items())
        yield Finding(
            "HOST_NAME_INCONSISTENT",
            f"{target.name} resolves to {text}",
            f"Set {target.variable} to an IP address, or make DNS and /etc/hosts consistent on these hosts",
            subject=target.label,
            severity=Severity.WARNING,
        )


def _map_ip_addresses_to_machines(observed: Resolvers) -> dict[str, Machine]:
    """Return {IP address: machine}. Addresses that occur on several machines, such as on a bridge, are omitted."""
    found: dict[str, set[Machine]] = {}
    for host in observed.values():
        for address in host.addresses:
            found.setdefault(address, set()).add(host.machine)
    return {address: next(iter(machines)) for address, machines in found.items() if len(machines) == 1}


def _find_resolved_addresses_without_listener(
    target: NamedServer, answers: Answers, observed: Resolvers
) -> Iterator[Finding]:
    """Yield a problem if a server's host name resolves to an address that the server does not listen on."""
    here = observed.get(target.host)
    if not here:
        return
    for host, answer in answers.items():
        # Ignore addresses that the machine does not have: NAT may translate them.
        local = [address for address in answer.addresses if address in here.addresses]
        bound = [address for address in local if _is_listening_on(target, address, observed)]
        if not local or bound == local:
            continue
        is_first_unbound = answer.addresses[0] in local and answer.addresses[0] not in bound
        is_error = not bound or target.uses_first_address and is_first_unbound
        unbound = [address for address in local if address not in bound]
        if not is_error and not target.uses_first_address:
            continue
        suggestion = bound[0] if bound else _suggest_ip_address(target, {})
        risk = "" if is_error else ", which a resolver may return first"
        yield Finding(
            "HOST_NAME_NOT_BOUND",
            f"{host} resolves {target.name} to {', '.join(answer.addresses)}, but {target.host} does not listen on "
            f"{', '.join(unbound)}{risk}",
            f"Set {target.variable}: {suggestion}, or add {', '.join(unbound)} to {target.bind_variable}",
            subject=target.label,
            severity=_get_severity(is_error),
        )


def _is_listening_on(target: NamedServer, address: str, observed: Resolvers) -> bool:
    family = get_ip_version(address)
    for each in [str(each).lstrip("-") for each in target.bind]:
        if WILDCARD_IP_VERSIONS.get(each) == family or normalize_ip(each) == normalize_ip(address):
            return True
        if normalize_ip(each) is None:
            names = observed[target.host].names if target.host in observed else {}
            # Redis listens on the first IPv4 address of a name.
            if address in names.get(each, Resolution([])).addresses and (family == 4 or not target.uses_first_address):
                return True
    return False
