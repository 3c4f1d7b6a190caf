"""Derive PgBouncer's access rules from those of PostgreSQL, so that it admits no login that PostgreSQL rejects. Pure.

PgBouncer checks the client's address and password, and then logs in as the same role through the Unix socket. Its rules
support neither host names nor groups of roles.
"""

from __future__ import annotations

import ipaddress
from collections.abc import Iterator, Mapping

from ...module_utils.host.endpoint import normalize_ip
from ...module_utils.host.findings import Finding
from .spec import HbaRule, Node

# The first characters of a group of roles and of a regular expression in pg_hba.conf.
PATTERN_PREFIXES = ("+", "/")


def list_networks_by_role(node: Node) -> dict[str, list[str]]:
    """Return {role: the networks from which PgBouncer admits it with its password}."""
    rules = _list_rules(node)
    passwords = [rule for rule in rules if _is_password_rule(rule) and _includes_database(rule, node)]
    named = (name for rule in rules for name in rule.user.split(","))
    found = {}
    for role in dict.fromkeys(name for name in named if name != "all" and not name.startswith(PATTERN_PREFIXES)):
        own = [rule for rule in passwords if _includes_role(rule, role, node)]
        if any(rule.type == "local" for rule in own) and not _is_restricted(role, node):
            found[role] = list(dict.fromkeys(rule.address for rule in own if "/" in rule.address))
    return found


def list_networks(node: Node) -> list[str]:
    """Return the networks from which PgBouncer admits any role."""
    return list(dict.fromkeys(each for networks in list_networks_by_role(node).values() for each in networks))


def find_roles_excluded_from_proxies(node: Node, proxies: Mapping[str, str]) -> Iterator[Finding]:
    """Yield a finding for each role that can use a proxy only without PgBouncer. `proxies` is {host: address}.

    It is an error if a password rule admits the role from a proxy's address, and otherwise a warning.
    """
    admitted = list_networks_by_role(node)
    for rule in _list_rules(node):
        if rule.type == "local" or rule.method == "reject" or not _includes_database(rule, node):
            continue
        matches = {host: _includes_address(rule, address) for host, address in proxies.items()}
        hosts = ", ".join(host for host, match in matches.items() if match is not False)
        for role in rule.user.split(",") if hosts else ():
            if _is_password_rule(rule) and rule.address in admitted.get(role, ()):
                continue
            finding = Finding(
                "CITUS_PGBOUNCER_ROLE_EXCLUDED",
                f"is true, so the proxy on {hosts} leads to PgBouncer, which cannot apply the rule for {role} from "
                f"{rule.address}",
                "PgBouncer admits a named role that has only password rules, for networks and for the Unix socket. "
                "List the role in citus_users, or give it a rule with `type: local` in citus_hba. Otherwise connect it "
                "to citus_port and exclude the proxy's address from its rule, or set citus_pgbouncer: false",
                node.declared.locate("citus_pgbouncer"),
            )
            is_certain = _is_password_rule(rule) and role != "all" and any(matches.values())
            yield finding if is_certain else finding.as_warning()


def _list_rules(node: Node) -> list[HbaRule]:
    """Return the clients' rules in pg_hba.conf."""
    networks = {user.name: user.networks for user in node.present_users} | dict.fromkeys(
        node.application_roles, node.client_networks
    )
    generated = [
        HbaRule("hostssl" if address else "local", node.database, role, "scram-sha-256", address)
        for role, addresses in networks.items()
        for address in [*addresses, ""]
    ]
    return [*node.hba, *generated]


def _is_password_rule(rule: HbaRule) -> bool:
    return rule.method == "scram-sha-256" and not rule.options


def _includes_database(rule: HbaRule, node: Node) -> bool:
    return not {"all", node.database}.isdisjoint(rule.database.split(","))


def _includes_role(rule: HbaRule, role: str, node: Node) -> bool:
    return not {"all", role}.isdisjoint(node.expand_rule_users(rule))


def _is_restricted(role: str, node: Node) -> bool:
    """Whether a rule may reject the role or require more than its password. Validation covers the application."""
    return role not in node.application_roles and any(
        name in ("all", role) or name.startswith(PATTERN_PREFIXES)
        for rule in node.hba
        if not _is_password_rule(rule)
        for name in rule.user.split(",")
    )


def _includes_address(rule: HbaRule, address: str) -> bool | None:
    """Whether a rule applies to a client address, or None if that depends on name resolution."""
    if not normalize_ip(address):
        return None
    try:
        return ipaddress.ip_address(address) in ipaddress.ip_network(rule.address)
    except ValueError:
        return None
