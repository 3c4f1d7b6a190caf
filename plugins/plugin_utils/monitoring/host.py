"""The monitoring settings of one inventory host."""

import typing

from ...module_utils.host.endpoint import convert_to_connect_address

# Variables that must be identical for all inventory hosts on a machine.
MACHINE_VARIABLES = (
    "monitoring_node_exporter_port",
    "monitoring_redis_exporter_port",
    "monitoring_postgresql_exporter_port",
)
LAYERS = ("monitoring_thresholds", "monitoring_route")


class Host(typing.NamedTuple):
    """One inventory host's monitoring variables and monitored servers. `watches` is true if it runs Prometheus.

    `instance` is {deployment, uri, max_clients, snapshots} for Redis, `sentinel` is the Sentinel's URI, and `node` is
    {port, database, backup} for PostgreSQL; each is None if absent. `shown` is the path of the Redis exporter's
    client certificate and key without their extensions, or "".
    """

    name: str
    machine: tuple
    values: dict
    origins: dict
    broken: dict
    fallback: str
    watches: bool = False
    instance: typing.Optional[dict] = None
    sentinel: typing.Optional[str] = None
    node: typing.Optional[dict] = None
    shown: str = ""

    def get(self, variable, options):
        value = self.values.get(variable)
        return options[variable].get("default") if value is None else value

    def get_address(self):
        """Return the address at which Prometheus scrapes the machine's exporters."""
        return str(self.values.get("monitoring_address") or self.fallback)


def format_url_host_from_bind_addresses(addresses):
    """Return the host part of a URL for a server's first bind address."""
    first = convert_to_connect_address((addresses or ["127.0.0.1"])[0])
    return f"[{first}]" if ":" in first else first
