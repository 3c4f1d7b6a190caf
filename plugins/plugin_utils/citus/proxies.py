"""The Citus proxies of the application hosts: their variables and validation."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass

from ...module_utils.host.findings import Finding
from ..common import role_files
from ..common.hostvars import HostVariables, Inventory, Machine
from ..common.validation import validate_variables
from ..host import proxies
from . import pgbouncer_access
from .spec import Cluster

OPTIONS = role_files.load_role_argument_spec("citus_proxy")
ADDRESS = "127.0.0.1"
# The names under which clients of the proxy verify a coordinator's certificate. node-pg expects `localhost` whenever it
# connects to an IP address, which is the default of tls.connect() in Node.js.
CERTIFICATE_NAMES = (ADDRESS, "localhost")


@dataclass(frozen=True)
class Proxy:
    """The role's variables. `port` is 0 without a proxy."""

    port: int
    max_connections: int
    drain_seconds: int
    metrics_port: int


def read_proxy(variables: HostVariables) -> Proxy:
    return variables.load(Proxy, "citus_proxy")


def list_proxy_hosts(inventory: Inventory) -> list[str]:
    return [host for host in inventory.groups["app"] if read_proxy(inventory[host]).port]


def validate_proxies(inventory: Inventory, cluster: Cluster) -> Iterator[Finding]:
    """Yield the errors in the proxy variables of all application hosts."""
    if pooled := next((node for node in cluster.nodes if node.pgbouncer), None):
        addresses = {host: inventory.get_ssh_address_and_port(host)[0] for host in list_proxy_hosts(inventory)}
        yield from pgbouncer_access.find_roles_excluded_from_proxies(pooled, addresses)
    first_hosts: dict[Machine, str] = {}
    for host in inventory.groups["app"]:
        declared = inventory.read(host, "citus_proxy", ("citus_proxy_",))
        proxy = read_proxy(inventory[host])
        subject = declared.locate("citus_proxy_port")
        yield from validate_variables(declared, OPTIONS, "group_vars/app")
        first = first_hosts.setdefault(inventory.get_ssh_address_and_port(host), host)
        if read_proxy(inventory[first]) != proxy:
            problem = f"{first} and {host} are on one machine, which runs one proxy"
            yield Finding("CITUS_PROXY_MACHINE_SHARED", problem, "Give both the same citus_proxy_* values", subject)
        if not proxy.port:
            continue
        if not cluster.has_ha:
            problem = "the proxy follows Patroni, which runs only with citus_ha: true"
            remedy = "Remove this variable; a cluster with one coordinator already has one address"
            yield Finding("CITUS_PROXY_NEEDS_HA", problem, remedy, subject)
        yield from proxies.validate_ranges(inventory[host], declared, "citus_proxy", {"port": proxies.PORTS})
