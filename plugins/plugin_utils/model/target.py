"""The host patterns with which the playbooks of the Redis and cache operations leave out other deployments.

This only saves time and output. The roles confine an operation to its Scope in any play.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable
from dataclasses import dataclass

from ..common.hostvars import HostVariables
from ..redis import proxies
from ..redis.deployments import plan_removal
from ..redis.scope import select_scope, split_target
from ..redis.spec import Spec


@dataclass(frozen=True)
class Patterns:
    instances: str
    # Also the Sentinels.
    servers: str
    # Also the other servers on those machines, and Prometheus.
    machines: str
    # The application hosts whose proxy, and whose .env file, refers to the target.
    proxies: str
    applications: str


def select_hosts(variables: HostVariables) -> Patterns | None:
    """Return None if cistern_target has no instance within --limit. The role's validation then sees all hosts."""
    inventory = variables.inventory
    spec = Spec.read(inventory)
    target = str(variables.get("cistern_target") or "")
    is_removal = variables.get("__cistern_operation") == "redis_remove"
    scope = select_scope(spec, target, plan_removal(spec, split_target(target)).spec if is_removal else None)
    if not scope or {*scope.instances}.isdisjoint(variables["ansible_play_hosts_all"]):
        return None
    machines = {spec.hosts[host].machine for host in scope.hosts}
    neighbours = [host for host in inventory.servers if inventory.get_ssh_address_and_port(host) in machines]
    clients = inventory.groups["app"]
    return Patterns(
        instances=_format_pattern(scope.instances),
        servers=_format_pattern(scope.hosts),
        machines=_format_pattern([*neighbours, *inventory.groups["monitoring"]]),
        proxies=_format_pattern(
            host for host in clients if any(map(proxies.read_proxy(inventory[host]).find_listener, scope.deployments))
        ),
        # An application that names no deployment uses the only one.
        applications=_format_pattern(
            host for host in clients if (inventory[host]["app_env_deployment"] or "") in ("", *scope.deployments)
        ),
    )


def _format_pattern(hosts: Iterable[str]) -> str:
    """Return a regular expression, because a plain name would select only a group that has the same name."""
    # Ansible splits a pattern at commas and colons.
    names = [re.escape(host).replace(":", r"\x3a").replace(",", r"\x2c") for host in hosts]
    return f"~^({'|'.join(names)})$" if names else "all:!all"


SPECS: dict[str, Callable[[HostVariables], object]] = {"hosts": lambda variables: select_hosts(variables) or {}}
