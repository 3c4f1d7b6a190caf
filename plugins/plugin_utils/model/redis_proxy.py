"""The desired state of the Redis proxy on one application host."""

from __future__ import annotations

import re
from collections.abc import Mapping
from dataclasses import dataclass, field
from functools import cached_property

from ...module_utils.doctor.proxies import ProxySpec
from ...module_utils.host.endpoint import Endpoint, is_host_name
from ...module_utils.host.haproxy import ProxiedDeployment
from ...module_utils.redis.proxy import DRAIN_PERIOD_SECONDS, DRAIN_PREFIX, derive_drain_key
from ...module_utils.redis.proxy import USER as REDIS_USER
from ...module_utils.redis.topology import Node
from ..common import external_certificates
from ..common.certificates import Authority, read_signing_ca
from ..common.results import Register
from ..redis import proxies
from ..redis.deployments import Deployment, Removal, plan_removal
from ..redis.proxies import Listener
from ..redis.result import CheckResult
from ..redis.scope import Scope, select_scope, split_target
from ..redis.spec import Host, Instance, Sentinel, Spec
from .app_env import LONGEST_COMMON_NAME, ClientCertificate
from .haproxy import USER, Proxy, format_server_name
from .signing import SigningRequest


@dataclass(frozen=True)
class Server:
    """An instance or a Sentinel in haproxy.cfg."""

    name: str
    # Its address and TLS options.
    target: str
    # Regular expressions for the address and the port under which Sentinels and the primary report this server.
    address_pattern: str
    port_pattern: str


@dataclass(frozen=True)
class Route:
    """The template's values for one deployment. `read_listener` and `sentinel_login` may be empty."""

    name: str
    monitor: str
    primary_listener: str
    read_listener: str
    servers: list[Server]
    sentinels: list[Server]
    password: str = field(repr=False)
    sentinel_login: str = field(repr=False)
    # By server name.
    drain_keys: dict[str, str] = field(repr=False)


def _encode_login(password: str) -> str:
    data = password.encode()
    return (b"*2\r\n$4\r\nAUTH\r\n$%d\r\n%b\r\n" % (len(data), data)).hex() if data else ""


def _requires_client_certificate(deployment: Deployment) -> bool:
    return deployment.has_tls_between_servers and deployment.clients != "no"


class RedisProxy(Proxy):
    SERVICE = "redis"
    VARIABLE = "redis_proxy_listeners"

    @cached_property
    def proxy(self) -> proxies.Proxy:
        return proxies.read_proxy(self.variables)

    @cached_property
    def _removal(self) -> Removal | None:
        removed = self.variables.get("__redis_proxy_removed")
        return plan_removal(Spec.read(self.inventory), split_target(str(removed))) if removed else None

    @cached_property
    def _scope(self) -> Scope | None:
        if self._removal:
            return select_scope(Spec.read(self.inventory), str(self["__redis_proxy_removed"]), self._removal.spec)
        return self.redis_check.scope

    @property
    def only_sections(self) -> dict[str, list[str]]:
        return {f"{self.directory}/haproxy.cfg": self._scope.deployments} if self._scope else {}

    @property
    def is_wanted(self) -> bool:
        return bool(self._listeners)

    @cached_property
    def served(self) -> list[tuple[Listener, Deployment]]:
        """The listeners that this run may change, in the order of the sections of haproxy.cfg."""
        own = [pair for pair in self._listeners if not self._scope or pair[1].name in self._scope.deployments]
        return sorted(own, key=lambda pair: pair[1].name)

    @cached_property
    def _listeners(self) -> list[tuple[Listener, Deployment]]:
        """The listeners with their deployments, without the servers that this run has removed."""
        if not self.proxy.listeners:
            return []
        deployments = self.deployments
        listeners = [each for each in self.proxy.listeners if each.deployment in deployments]
        if self._removal:
            remaining = self._removal.deployments
            return [(each, remaining[each.deployment]) for each in listeners if each.deployment in remaining]
        return [(each, self._apply_planned_tls_level(deployments[each.deployment])) for each in listeners]

    def _apply_planned_tls_level(self, declared: Deployment) -> Deployment:
        """Return the deployment as this run leaves it, if it is in the run. A change of redis_tls takes several."""
        plans = (self.results.get(Register.REDIS_PLAN, CheckResult, host) for host in declared.instance_hosts)
        return next((plan.deployments.get(declared.name, declared) for plan in plans if plan), declared)

    def _get_first_instance(self, deployment: Deployment) -> Instance:
        return Instance(self.inventory[deployment.nodes[0].host])

    def _get_client_certificate_path(self, deployment: Deployment) -> str:
        """HAProxy finds the key by appending .key to this path."""
        return f"{self.directory}/{deployment.name}.crt"

    @property
    def is_declared(self) -> bool:
        return bool(self.proxy.listeners)

    @property
    def bind(self) -> str:
        return self.proxy.bind

    def list_ports(self) -> list[int]:
        return [port for listener, _deployment in self.served for port in listener.ports]

    def list_server_hosts(self) -> list[str]:
        return [node.host for _listener, each in self.served for node in (*each.nodes, *each.sentinels)]

    def list_authorities(self) -> dict[str, Authority]:
        encrypted = (each for _listener, each in self.served if each.has_tls_between_servers)
        return {f"{each.name}.ca.pem": self._get_first_instance(each).authority for each in encrypted}

    def describe_routes(self) -> Mapping[str, object]:
        return {
            "routes": [self._describe_route(*each) for each in self.served],
            "user": REDIS_USER,
            "drain": {"prefix": DRAIN_PREFIX, "period": DRAIN_PERIOD_SECONDS},
        }

    def _describe_route(self, listener: Listener, deployment: Deployment) -> Route:
        bind, sentinels = self.proxy.bind, deployment.sentinels
        first = self._get_first_instance(deployment)
        digest = proxies.derive_digest(first)
        return Route(
            name=deployment.name,
            monitor=deployment.monitor_name,
            primary_listener=str(Endpoint(bind, listener.port)),
            read_listener=str(Endpoint(bind, listener.read_port)) if listener.read_port else "",
            servers=[self._describe_server(deployment, node) for node in deployment.nodes],
            sentinels=[self._describe_server(deployment, node) for node in sentinels],
            password=proxies.derive_password(first),
            sentinel_login=_encode_login(Sentinel(self.inventory[sentinels[0].host]).password) if sentinels else "",
            drain_keys={format_server_name(host): derive_drain_key(digest, host) for host in deployment.instance_hosts},
        )

    def _describe_server(self, deployment: Deployment, node: Node) -> Server:
        words = [str(Endpoint(node.address, node.port))]
        if deployment.has_tls_between_servers:
            words += ["ssl verify required", f"ca-file {deployment.name}.ca.pem"]
            words += [f"verifyhost '{self._get_certificate_name(deployment, node)}'"]
        if _requires_client_certificate(deployment):
            words += [f"crt {self._get_client_certificate_path(deployment)}"]
        # While TLS is being enabled, a Sentinel may report either port.
        ports = "|".join(each.split()[1] for each in (node.endpoint, node.other) if each)
        addresses = "|".join(map(re.escape, dict.fromkeys([node.address, node.endpoint.split()[0]])))
        return Server(
            name=format_server_name(node.host),
            target=" ".join(words),
            address_pattern=f"({addresses})",
            port_pattern=f"({ports})",
        )

    def _get_certificate_name(self, deployment: Deployment, node: Node) -> str:
        """HAProxy compares `verifyhost` with the DNS names and the common name, but not with IP addresses."""
        if is_host_name(node.address):
            return node.address
        external = external_certificates.read_certificate(self._get_first_instance(deployment).ca_dir, node.host)
        return external_certificates.parse_common_name(external) if external else node.host[:LONGEST_COMMON_NAME]

    def list_mtls_deployments(self) -> list[str]:
        return [each.name for _listener, each in self.served if _requires_client_certificate(each)]

    def describe_client_certificate(self, deployment_name: str) -> ClientCertificate:
        deployment = self.deployments[deployment_name]
        first = self._get_first_instance(deployment)
        authority = first.authority
        path = self._get_client_certificate_path(deployment)
        name = f"proxy of {self.host}"[:LONGEST_COMMON_NAME]
        return ClientCertificate(
            server=SigningRequest(f"{path}.key", [], USER, name, first.certificate_days, path),
            authority=authority,
            issuer=read_signing_ca(authority.dir, authority.certificate),
            rotate=Host(self.variables).rotate_certificates == deployment.name,
        )

    def describe_health_check(self) -> ProxySpec:
        deployments = [
            ProxiedDeployment(
                name=each.name,
                servers=[*map(format_server_name, each.instance_hosts)],
                has_read_listener=bool(listener.read_port),
                has_external_primary=self._get_first_instance(each).external_primary is not None,
            )
            for listener, each in self.served
        ]
        return ProxySpec(deployments=deployments)
