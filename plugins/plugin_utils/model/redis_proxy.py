"""The desired state of the HAProxy on one application host."""

from __future__ import annotations

import re
from collections.abc import Callable
from dataclasses import dataclass, field
from functools import cached_property

from ansible.errors import AnsibleError

from ...module_utils.host.claims.spec import Claims, PortClaim
from ...module_utils.host.endpoint import Endpoint, is_host_name
from ...module_utils.host.findings import Finding
from ...module_utils.redis.proxy import SOCKET, UNIT, ProxiedDeployment, ProxySpec
from ...module_utils.redis.topology import Node
from ...module_utils.units.spec import Check, Unit, UnitsSpec
from ..common import external_certificates
from ..common.certificates import read_signing_ca, read_trusted_cas
from ..common.hostvars import HostVariables
from ..common.rendering import FileTemplate
from ..host.claims import claim_addresses
from ..redis import proxies
from ..redis.deployments import Deployment, plan_removal
from ..redis.proxies import USER, Listener
from ..redis.spec import Host, Instance, Sentinel, Spec
from .app_env import CERTIFICATE_DAYS, LONGEST_COMMON_NAME, Client, ClientCertificate
from .base import build_file_spec
from .signing import SigningRequest

DIRECTORY = "/etc/cistern-redis-proxy"
CONFIG = f"{DIRECTORY}/haproxy.cfg"
UNIT_FILE = f"/etc/systemd/system/{UNIT}"
SYSUSERS = "/etc/sysusers.d/cistern-proxy.conf"


@dataclass(frozen=True)
class Server:
    """An instance or a Sentinel in haproxy.cfg."""

    name: str
    # Its address and TLS options.
    target: str
    # Matches a Sentinel's reply that names this server.
    reply_pattern: str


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


def format_server_name(host: str) -> str:
    """Replace the characters that HAProxy does not allow in names."""
    return re.sub(r"[^\w.-]", "_", host, flags=re.ASCII)


def _encode_login(password: str) -> str:
    data = password.encode()
    return (b"*2\r\n$4\r\nAUTH\r\n$%d\r\n%b\r\n" % (len(data), data)).hex() if data else ""


def _get_client_certificate_path(deployment: Deployment) -> str:
    """HAProxy finds the key by appending .key to this path."""
    return f"{DIRECTORY}/{deployment.name}.crt"


def _requires_client_certificate(deployment: Deployment) -> bool:
    return deployment.has_tls_between_servers and deployment.clients != "no"


class RedisProxy(Client):
    @cached_property
    def proxy(self) -> proxies.Proxy:
        return proxies.read_proxy(self.variables)

    @cached_property
    def served(self) -> list[tuple[Listener, Deployment]]:
        """The listeners with their deployments, without the servers that this run has removed."""
        deployments = self.deployments
        if removed := self.variables.get("__redis_proxy_removed"):
            names = [name.strip() for name in str(removed).split(",")]
            deployments = plan_removal(Spec.read(self.inventory), names).deployments
        return [(each, deployments[each.deployment]) for each in self.proxy.listeners if each.deployment in deployments]

    def _get_first_instance(self, deployment: Deployment) -> Instance:
        return Instance(self.inventory[deployment.nodes[0].host])

    def describe_prerequisites(self) -> UnitsSpec:
        """Return the systemd_units options that check the ports and packages, and then create the user."""
        bind, locate = self.proxy.bind, self.inventory.read(self.host, "redis_proxy", ("redis_proxy_",)).locate
        ports = [
            PortClaim(locate("redis_proxy_listeners"), "redis_proxy_listeners", port, [bind])
            for listener, _deployment in self.served
            for port in listener.ports
        ]
        binds = [claim_addresses(locate("redis_proxy_bind"), "redis_proxy_bind", [bind], is_list=False)]
        self._list_ca_files()  # Fail before any change if a CA is missing.
        return UnitsSpec(
            files=[build_file_spec(SYSUSERS, template=f"{SYSUSERS[1:]}.j2")],
            users=[USER],
            packages=["haproxy", *(["openssl", "python3-cryptography"] if self.list_mtls_deployments() else [])],
            claims=Claims(self.host, managed_units=[UNIT], ports=ports, binds=binds),
        )

    def describe_units(self) -> UnitsSpec:
        """Return the systemd_units options that configure the proxy, or remove it if it has no listeners."""
        if not self.served:
            paths = [f"{DIRECTORY}/*", SYSUSERS, UNIT_FILE]
            return UnitsSpec([], units=[Unit(UNIT, absent=True)], remove_unlisted=paths, only_if_exists=UNIT_FILE)
        values = {"routes": [self._describe_route(*each) for each in self.served], "user": USER, "socket": SOCKET}
        authorities = self._list_ca_files()
        return UnitsSpec(
            files=[
                build_file_spec(DIRECTORY, "0755"),
                *authorities,
                build_file_spec(CONFIG, "0640", group=USER, template=f"{CONFIG[1:]}.j2", vars=values, secret=True),
                build_file_spec(UNIT_FILE, template=f"{UNIT_FILE[1:]}.j2", vars={"config": CONFIG}),
            ],
            units=[
                Unit(UNIT, [UNIT_FILE], reloads=[CONFIG, f"{DIRECTORY}/*.crt", *(each.path for each in authorities)])
            ],
            remove_unlisted=[f"{DIRECTORY}/*.ca.pem"],
            # The check would fail without the client certificates, which check mode does not issue.
            checks=[] if self["ansible_check_mode"] and self.list_mtls_deployments() else [self._describe_check()],
        )

    def _describe_check(self) -> Check:
        """The CA files have relative paths, so that the check finds their new copies."""
        return Check(["haproxy", "-c", "-C", "{root}" + DIRECTORY, "-f", "haproxy.cfg"], [f"{DIRECTORY}/"])

    def _list_ca_files(self) -> list[FileTemplate]:
        """Raises AnsibleError if the controller lacks a CA, except in check mode, which creates none."""
        files = []
        for deployment in (each for _listener, each in self.served if each.has_tls_between_servers):
            authority = self._get_first_instance(deployment).authority
            content = read_signing_ca(authority.dir, authority.certificate)
            if not content and not self["ansible_check_mode"]:
                problem = (
                    f"The controller lacks {authority.dir}/ca.crt, so the proxy could not verify {deployment.name}"
                )
                remedy = "Restore the directory, or run cistern.core.redis first to create a new CA"
                raise AnsibleError(str(Finding("APP_CA_MISSING", problem, remedy)))
            path = f"{DIRECTORY}/{deployment.name}.ca.pem"
            files.append(build_file_spec(path, content=content + read_trusted_cas(authority.dir)))
        return files

    def _describe_route(self, listener: Listener, deployment: Deployment) -> Route:
        bind, sentinels = self.proxy.bind, deployment.sentinels
        return Route(
            name=deployment.name,
            monitor=deployment.monitor_name,
            primary_listener=str(Endpoint(bind, listener.port)),
            read_listener=str(Endpoint(bind, listener.read_port)) if listener.read_port else "",
            servers=[self._describe_server(deployment, node) for node in deployment.nodes],
            sentinels=[self._describe_server(deployment, node) for node in sentinels],
            password=proxies.derive_password(self._get_first_instance(deployment)),
            sentinel_login=_encode_login(Sentinel(self.inventory[sentinels[0].host]).password) if sentinels else "",
        )

    def _describe_server(self, deployment: Deployment, node: Node) -> Server:
        words = [str(Endpoint(node.address, node.port))]
        if deployment.has_tls_between_servers:
            words += ["ssl verify required", f"ca-file {deployment.name}.ca.pem"]
            words += [f"verifyhost '{self._get_certificate_name(deployment, node)}'"]
        if _requires_client_certificate(deployment):
            words += [f"crt {_get_client_certificate_path(deployment)}"]
        # While TLS is being enabled, a Sentinel may report either port.
        ports = "|".join(each.split()[1] for each in (node.endpoint, node.other) if each)
        addresses = "|".join(map(re.escape, dict.fromkeys([node.address, node.endpoint.split()[0]])))
        return Server(format_server_name(node.host), " ".join(words), rf"\n({addresses})\r\n.*\n({ports})\r")

    def _get_certificate_name(self, deployment: Deployment, node: Node) -> str:
        """HAProxy compares `verifyhost` with the DNS names and the common name, but not with IP addresses."""
        if is_host_name(node.address):
            return node.address
        external = external_certificates.read_certificate(self._get_first_instance(deployment).ca_dir, node.host)
        return external_certificates.parse_common_name(external) if external else node.host[:LONGEST_COMMON_NAME]

    def list_mtls_deployments(self) -> list[str]:
        return [each.name for _listener, each in self.served if _requires_client_certificate(each)]

    def describe_client_certificate(self) -> ClientCertificate:
        """Return the certificate for the deployment in __redis_proxy_deployment."""
        deployment = self.deployments[self["__redis_proxy_deployment"]]
        authority, path = self._get_first_instance(deployment).authority, _get_client_certificate_path(deployment)
        name = f"proxy of {self.host}"[:LONGEST_COMMON_NAME]
        return ClientCertificate(
            server=SigningRequest(f"{path}.key", [], USER, name, CERTIFICATE_DAYS, path),
            authority=authority,
            issuer=read_signing_ca(authority.dir, authority.certificate),
            rotate=Host(self.variables).rotate_certificates == deployment.name,
        )

    def describe_health_check(self) -> ProxySpec | None:
        deployments = [
            ProxiedDeployment(each.name, [*map(format_server_name, each.instance_hosts)], bool(listener.read_port))
            for listener, each in self.served
        ]
        return ProxySpec(deployments) if deployments else None


SPECS: dict[str, Callable[[HostVariables], object]] = {
    "is_enabled": lambda variables: bool(proxies.read_proxy(variables).listeners),
    "prerequisites": lambda variables: RedisProxy(variables).describe_prerequisites(),
    "units": lambda variables: RedisProxy(variables).describe_units(),
    "certificates": lambda variables: RedisProxy(variables).list_mtls_deployments(),
    "certificate": lambda variables: RedisProxy(variables).describe_client_certificate(),
    "health": lambda variables: RedisProxy(variables).describe_health_check(),
}
