"""The limits of the variables that the Redis and Citus proxies have in common."""

from __future__ import annotations

from collections.abc import Iterator, Mapping

from ...module_utils.host.findings import Finding
from ..common import role_files
from ..common.hostvars import HostVariables
from ..common.validation import Declared

# The services have no capabilities.
PORTS = range(1024, 65536)
# Each connection needs two of the 524288 file descriptors that systemd allows. HAProxy's timers end at 24 days.
RANGES = {"max_connections": range(1, 250_001), "drain_seconds": range(1, 2_000_001), "metrics_port": PORTS}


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
