"""The desired state of the Citus proxy on one application host."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass
from functools import cached_property

from ...module_utils.doctor.proxies import ProxySpec
from ...module_utils.host.endpoint import Endpoint, is_host_name
from ..app_env import database
from ..citus import proxies
from ..citus.spec import COMMON_NAME, Node, read_node
from ..common import external_certificates
from ..common.certificates import Authority
from .haproxy import Proxy, format_server_name

CA_FILE = "citus.ca.pem"


@dataclass(frozen=True)
class Server:
    """A member of the coordinator's group in haproxy.cfg."""

    name: str
    # PostgreSQL, or PgBouncer if it is enabled.
    endpoint: str
    patroni_port: int
    certificate_name: str


class CitusProxy(Proxy):
    SERVICE = "citus"
    VARIABLE = "citus_proxy_port"

    @cached_property
    def port(self) -> int:
        return proxies.read_proxy(self.variables).port

    @cached_property
    def coordinators(self) -> list[Node]:
        members = database.list_coordinators(self.cluster) if self.port and self.cluster else []
        return [read_node(self.inventory[each.host]) for each in members]

    @property
    def is_declared(self) -> bool:
        return bool(self.port)

    @property
    def bind(self) -> str:
        return proxies.ADDRESS

    def list_ports(self) -> list[int]:
        return [self.port]

    def list_server_hosts(self) -> list[str]:
        return [node.host for node in self.coordinators]

    def list_authorities(self) -> dict[str, Authority]:
        return {CA_FILE: self.coordinators[0].authority}

    def describe_routes(self) -> Mapping[str, object]:
        servers = [
            Server(
                name=format_server_name(node.host),
                endpoint=str(Endpoint(node.address, node.pgbouncer.port if node.pgbouncer else node.port)),
                patroni_port=node.patroni.port,
                # HAProxy compares `verifyhost` with the DNS names and the common name, but not with IP addresses.
                certificate_name=node.address if is_host_name(node.address) else _get_common_name(node),
            )
            for node in self.coordinators
            if node.patroni
        ]
        return {"listener": str(Endpoint(self.bind, self.port)), "servers": servers, "ca_file": CA_FILE}

    def describe_health_check(self) -> ProxySpec:
        return ProxySpec(coordinators=[format_server_name(host) for host in self.list_server_hosts()])


def _get_common_name(node: Node) -> str:
    external = external_certificates.read_certificate(node.authority.dir, node.host)
    return external_certificates.parse_common_name(external) if external else COMMON_NAME
