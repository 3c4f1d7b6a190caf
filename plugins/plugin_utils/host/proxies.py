"""The validation that the Redis and Citus proxies have in common."""

from __future__ import annotations

from collections.abc import Iterator, Mapping

from ...module_utils.host.findings import Finding
from ..common import role_files
from ..common.hostvars import HostVariables, Inventory
from ..common.validation import Declared

# The services have no capabilities.
PORTS = range(1024, 65536)
# Each connection needs two of the 524288 file descriptors that systemd allows. HAProxy's timers end at 24 days.
RANGES = {"max_connections": range(1, 250_001), "drain_seconds": range(1, 2_000_001), "metrics_port": PORTS}
# By service: the variable that enables its proxy, and the value that disables it.
SWITCHES = {"redis": ("redis_proxy_listeners", "[]"), "citus": ("citus_proxy_port", "0")}


def validate_ranges(
    variables: HostVariables, declared: Declared, role: str, more: Mapping[str, range]
) -> Iterator[Finding]:
    """Yield an error for each variable of `role` that is outside RANGES or `more`. The keys lack the role's prefix."""
    options = role_files.load_role_argument_spec(role)
    for key, allowed in {**RANGES, **more}.items():
        name = f"{role}_{key}"
        if variables.get_valid(name, options[name]) not in allowed:
            problem = f"must be from {allowed[0]} to {allowed[-1]}"
            yield Finding("VAR_OUT_OF_RANGE", problem, subject=declared.locate(name))


def refuse_deleted_variable(inventory: Inventory, service: str, deployment: str) -> Iterator[Finding]:
    """Yield an error if a deployment loses its last proxy because a variable is unset, rather than set to disable it.

    Call it if the servers admit proxies and the inventory declares none. Such a run contacts no application host.
    """
    variable, disabled = SWITCHES[service]
    hosts = inventory.groups["app"]
    declared = {host: inventory.read(host, f"{service}_proxy", (variable,)).values for host in hosts}
    unset = [host for host in hosts if variable not in declared[host]]
    if unset and not any(str(values.get(variable)) == disabled for values in declared.values()):
        yield Finding(
            "PROXY_VARIABLE_DELETED",
            f"is not set for {', '.join(unset)} and defaults to {disabled}, but {deployment} was set up with a proxy. "
            "This run would cut off the proxy's clients",
            f"Restore the variable. To remove the proxy, set `{variable}: {disabled}` in the inventory, run "
            f"cistern.core.app_env and cistern.core.{service}_proxy, and then repeat this run",
            variable,
        )
