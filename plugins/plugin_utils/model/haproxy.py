"""The installation, unit and common settings of the Redis and Citus proxies.

Each proxy has its own process, because a reload closes connections: a new Redis password must not end a transaction.
"""

from __future__ import annotations

import re
from collections.abc import Mapping
from dataclasses import dataclass

from ansible.errors import AnsibleError

from ...module_utils.doctor.proxies import ProxySpec
from ...module_utils.host import haproxy
from ...module_utils.host.claims.spec import Claims, PortClaim
from ...module_utils.host.endpoint import normalize_ip
from ...module_utils.host.findings import Finding
from ...module_utils.units.spec import Check, ProxyListeners, ProxyTrial, Unit, UnitsSpec
from ..common import role_files
from ..common.certificates import Authority, read_signing_ca, read_trusted_cas
from ..common.rendering import FileTemplate
from ..host.claims import claim_addresses
from ..monitoring.spec import read_settings, resolve_address
from ..monitoring.validation import describe_unresolved_address
from .app_env import Client
from .base import build_file_spec, build_needrestart_exclusion

USER = "cistern-proxy"
SYSUSERS = "/etc/sysusers.d/cistern-proxy.conf"


@dataclass(frozen=True)
class Metrics:
    # The arguments of `bind`, and the addresses that may connect.
    listeners: list[str]
    clients: list[str]


@dataclass(frozen=True)
class Common:
    """The values of templates/included/common.j2."""

    socket: str
    max_connections: int
    drain_seconds: int
    metrics: Metrics | None


def format_server_name(host: str) -> str:
    """Replace the characters that HAProxy does not allow in names."""
    return re.sub(r"[^\w.-]", "_", host, flags=re.ASCII)


class Proxy(Client):
    """The base class of the two proxies on an application host."""

    # redis or citus, and the variable that enables the proxy.
    SERVICE = ""
    VARIABLE = ""

    @property
    def is_declared(self) -> bool:
        """Whether the variables ask for a proxy. This needs no result of an earlier task."""
        raise NotImplementedError

    @property
    def is_declared_by_neighbor(self) -> bool:
        """Whether another application host on this machine asks for the proxy, which they share."""
        locate = self.inventory.get_ssh_address_and_port
        others = (host for host in self.groups["app"] if host != self.host and locate(host) == locate(self.host))
        return any(type(self)(self.inventory[host]).is_declared for host in others)

    @property
    def is_wanted(self) -> bool:
        return bool(self.list_server_hosts())

    @property
    def bind(self) -> str:
        raise NotImplementedError

    def list_ports(self) -> list[int]:
        raise NotImplementedError

    def list_server_hosts(self) -> list[str]:
        """Return the inventory hosts that the proxy connects to."""
        raise NotImplementedError

    def list_authorities(self) -> dict[str, Authority]:
        """Return {file name: CA} for the CAs with which the proxy verifies its servers."""
        raise NotImplementedError

    def describe_routes(self) -> Mapping[str, object]:
        """Return the values of the service's own haproxy.cfg.j2."""
        raise NotImplementedError

    def describe_health_check(self) -> ProxySpec:
        raise NotImplementedError

    def list_mtls_deployments(self) -> list[str]:
        return []

    @property
    def only_sections(self) -> dict[str, list[str]]:
        """The option of systemd_units that confines an operation to the listeners of its target."""
        return {}

    @property
    def directory(self) -> str:
        return f"/etc/cistern-{self.SERVICE}-proxy"

    @property
    def unit(self) -> str:
        return haproxy.format_unit_name(self.SERVICE)

    @property
    def unit_file(self) -> str:
        return f"/etc/systemd/system/{self.unit}"

    def _get_setting(self, key: str) -> int:
        role = f"{self.SERVICE}_proxy"
        return self.variables.get_valid(f"{role}_{key}", role_files.load_role_argument_spec(role)[f"{role}_{key}"])

    def describe_prerequisites(self) -> UnitsSpec:
        """Return the systemd_units options that check the ports and packages, and then create the user."""
        role = f"{self.SERVICE}_proxy"
        locate = self.inventory.read(self.host, role, (f"{role}_",)).locate
        ports = [PortClaim(locate(self.VARIABLE), self.VARIABLE, port, [self.bind]) for port in self.list_ports()]
        if self._describe_metrics():
            variable = f"{role}_metrics_port"
            ports.append(PortClaim(locate(variable), variable, self._get_setting("metrics_port"), ["0.0.0.0"]))
        binds = [claim_addresses(locate(f"{role}_bind"), f"{role}_bind", [self.bind], is_list=False)]
        self._require_authorities()
        return UnitsSpec(
            files=[build_file_spec(SYSUSERS, template="etc/sysusers.d/cistern-proxy.conf.j2")],
            users=[USER],
            packages=["haproxy", *(["openssl", "python3-cryptography"] if self.list_mtls_deployments() else [])],
            claims=Claims(self.host, managed_units=[self.unit], ports=ports, binds=binds),
        )

    def describe_units(self) -> UnitsSpec:
        """Return the systemd_units options that configure the proxy, or remove it. The user stays, like the package."""
        directory = self.directory
        exclusion = build_needrestart_exclusion(f"{self.SERVICE}-proxy", self.unit, absent=not self.is_wanted)
        # The removal of a deployment has its own confirmation.
        is_removal = bool(self.variables.get("__redis_proxy_removed"))
        listeners = None if is_removal else ProxyListeners(f"{directory}/haproxy.cfg", self.host, self.confirmations)
        if not self.is_wanted:
            if not self.is_declared and self.is_declared_by_neighbor:
                return UnitsSpec(files=[])
            return UnitsSpec(
                files=[exclusion],
                units=[Unit(self.unit, absent=True)],
                remove_unlisted=[f"{directory}/*", self.unit_file],
                only_if_exists=self.unit_file,
                proxy_listeners=listeners,
            )
        files = self._list_configuration_files()
        values = {"config": f"{directory}/haproxy.cfg", "service": self.SERVICE, "variable": self.VARIABLE}
        # The CA files have relative paths, so that the check finds their new copies.
        check = Check(["haproxy", "-c", "-C", "{root}" + directory, "-f", "haproxy.cfg"], [f"{directory}/"])
        return UnitsSpec(
            files=[
                build_file_spec(directory, "0755"),
                *files,
                exclusion,
                build_file_spec(self.unit_file, template="etc/systemd/system/cistern-proxy.service.j2", vars=values),
            ],
            units=[Unit(self.unit, [self.unit_file], reloads=[f"{directory}/*.crt", *(each.path for each in files)])],
            remove_unlisted=[f"{directory}/*.ca.pem"],
            only_sections=self.only_sections,
            # Check mode creates no CA and issues no client certificate, without which the check would fail.
            checks=[] if self["ansible_check_mode"] and self.list_authorities() else [check],
            proxy_trial=self.describe_trial(),
            proxy_listeners=listeners,
        )

    def describe_trial(self) -> ProxyTrial:
        return ProxyTrial(
            service=self.SERVICE,
            config=f"{self.directory}/haproxy.cfg",
            user=USER,
            deployments=self.describe_health_check().deployments,
        )

    def describe_installed_files(self) -> UnitsSpec:
        """Return the systemd_units options that, in check mode, report a change if an installed proxy is outdated."""
        return UnitsSpec(
            self._list_configuration_files(), only_if_exists=self.unit_file, only_sections=self.only_sections
        )

    def _list_configuration_files(self) -> list[FileTemplate]:
        common = Common(
            socket=haproxy.format_socket_path(self.SERVICE),
            max_connections=self._get_setting("max_connections"),
            drain_seconds=self._get_setting("drain_seconds"),
            metrics=self._describe_metrics(),
        )
        files = [
            build_file_spec(
                f"{self.directory}/{name}", content=read_signing_ca(ca.dir, ca.certificate) + read_trusted_cas(ca.dir)
            )
            for name, ca in self.list_authorities().items()
        ]
        path = f"{self.directory}/haproxy.cfg"
        unused = [f"{name}.ca.pem" for name in self.only_sections.get(path, ())]
        files += [
            build_file_spec(f"{self.directory}/{name}", absent=True)
            for name in unused
            if name not in self.list_authorities()
        ]
        values = {**self.describe_routes(), "common": common}
        return [*files, build_file_spec(path, "0640", group=USER, template=f"{path[1:]}.j2", vars=values, secret=True)]

    def _describe_metrics(self) -> Metrics | None:
        """The listeners use wildcard addresses, because the address that Prometheus scrapes may be translated."""
        addresses = {self._resolve_scraper(host) for host in self.groups["monitoring"]}
        if self.inventory.is_monitored:
            addresses.update(read_settings(self.variables).external_networks)
        clients = sorted(addresses)
        port = self._get_setting("metrics_port")
        listeners = {f"[::]:{port} v6only" if ":" in each else f"0.0.0.0:{port}" for each in clients}
        return Metrics(sorted(listeners), clients) if clients else None

    def _resolve_scraper(self, host: str) -> str:
        """Return the IP address of a Prometheus host. Raises AnsibleError."""
        address = resolve_address(self.inventory[host])
        if found := normalize_ip(address):
            return found
        raise AnsibleError(str(describe_unresolved_address(address).about(f"monitoring_address of {host}")))

    def _require_authorities(self) -> None:
        """Raise AnsibleError if the controller lacks a CA, except in check mode, which creates none."""
        for ca in self.list_authorities().values():
            if not read_signing_ca(ca.dir, ca.certificate) and not self["ansible_check_mode"]:
                problem = f"The controller lacks {ca.dir}/ca.crt, so the proxy could not verify its servers"
                remedy = "Restore the directory, or run cistern.core.site first to create a new CA"
                raise AnsibleError(str(Finding("APP_CA_MISSING", problem, remedy)))
