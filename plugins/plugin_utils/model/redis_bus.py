"""The options of systemd_units for the nftables table that admits only members to an instance's Cluster bus.

Each instance has its own table, so it depends on no other deployment of its machine, and on no other play's variables.
It does not depend on cistern_firewall either, so removing the firewall never opens the bus.
"""

from __future__ import annotations

from dataclasses import replace
from urllib.parse import quote

from ...module_utils.host.endpoint import is_loopback
from ...module_utils.redis.cluster.sources import Sources
from ...module_utils.units.packet_filter import NFT
from ...module_utils.units.spec import Removal, Unit, UnitsSpec
from ..common.rendering import FileTemplate
from ..common.results import Register
from ..redis import cluster_bus
from .base import build_file_spec
from .nftables import describe_reload_hook
from .redis_instance import RedisInstance

# No host name can collide with this, because quote() escapes the plus sign.
UNDECLARED = "+undeclared"


def _format_match(field: str, network: str) -> str:
    return f"{'ip6' if ':' in network else 'ip'} {field} {network}"


class Bus(RedisInstance):
    @property
    def table(self) -> str:
        return f"cistern_bus_{self.name}"

    @property
    def bus_unit(self) -> str:
        return f"cistern-cluster-bus-{self.name}.service"

    @property
    def unit_path(self) -> str:
        return f"/etc/systemd/system/{self.bus_unit}"

    @property
    def rules_path(self) -> str:
        return f"/etc/cistern/cluster-bus-{self.name}.nft"

    @property
    def observed_directory(self) -> str:
        return f"/var/lib/cistern/cluster-bus/{self.name}"

    @property
    def leaving_addresses(self) -> dict[str, str]:
        return {each.host: each.address for each in self.deployment.leaving}

    def describe_removal(self) -> UnitsSpec:
        hook = describe_reload_hook(self.bus_unit)
        paths = [self.rules_path, f"{self.observed_directory}/*.nft", hook.path, self.unit_path]
        return UnitsSpec([], removals=[Removal([self.bus_unit], paths)])

    def describe_declared_rules(self) -> UnitsSpec:
        """Return the state that the inventory alone determines, which the inspection compares."""
        removed = self.check.leaving.instances if self._is_removal else {}
        replaced = [address for host, address in self.leaving_addresses.items() if host not in removed]
        declared = [source for sources in self.deployment.bus_sources.values() for source in sources]
        sources = sorted({*declared, *cluster_bus.list_own_addresses(replaced)})
        rules = {
            "table": self.table,
            "port": self.spec.bus_port,
            "sources": [_format_match("saddr", each) for each in sources],
            "destinations": [_format_match("daddr", each) for each in self._list_destinations()],
            "observed_directory": self.observed_directory,
        }
        service = {"table": self.table, "rules": self.rules_path, "server_unit": self.unit}
        files = [
            build_file_spec(self.rules_path, template="etc/cistern/cluster-bus/redis.nft.j2", vars=rules),
            build_file_spec(self.unit_path, template="etc/systemd/system/cistern-cluster-bus.service.j2", vars=service),
            describe_reload_hook(self.bus_unit),
            # While this file exists, each run checks whether those nodes are still in the cluster.
            self._describe_observed(UNDECLARED, []),
        ]
        # A host that cannot use nftables has nothing to reload.
        is_loaded = f"{NFT} list table inet {self.table} | grep -q reject || ! {NFT} list tables"
        # Never restart the unit: the port would be open between its stop and its start.
        reloads = [self.rules_path, f"{self.observed_directory}/*.nft"]
        return UnitsSpec(
            files,
            units=[Unit(self.bus_unit, reloads=reloads, check_command=["sh", "-c", is_loaded])],
            packages=["nftables"],
            requires_packages=True,
            # With TLS, joining requires a certificate from the CA.
            bus_table="" if self.deployment.has_tls_between_servers else self.table,
        )

    def describe_rules(self) -> UnitsSpec:
        """Return the declared rules with the addresses that the members have found in this run.

        A member that has found none, because it is down or outside --limit, keeps that of an earlier run.
        """
        spec = self.describe_declared_rules()
        results = self.results.collect(Register.REDIS_BUS_SOURCES, Sources)
        declared = self.deployment.bus_sources
        results = {host: each for host, each in results.items() if host in declared}
        admission = cluster_bus.plan_admission(self.host, declared, self.leaving_addresses, results)
        observed = {**dict.fromkeys(self.leaving_addresses if self._is_removal else (), ""), **admission.observed}
        extra = [self._describe_observed(quote(host, safe=""), [each]) for host, each in sorted(observed.items())]
        extra.append(self._describe_observed(UNDECLARED, admission.undeclared))
        [unit] = spec.units
        is_exact = admission.is_complete and not admission.undeclared and not self.leaving_addresses
        return replace(
            spec,
            # These come first, so that an interrupted run cannot leave a unit without them.
            files=[*extra, *(file for file in spec.files if not file.absent)],
            units=[replace(unit, reloads=[*unit.reloads, self.observed_directory, *(file.path for file in extra)])],
            remove_unlisted=[f"{self.observed_directory}/*.nft"] if is_exact else [],
            only_if_exists=None if admission.is_complete and not self._is_removal else self.unit_path,
        )

    @property
    def _is_removal(self) -> bool:
        return bool(self.variables.get("__redis_removes_members"))

    def _list_destinations(self) -> list[str]:
        """Return the addresses of the bus, or [] for all. Another program may have its port on another address."""
        remote = [each for each in self.spec.bind if not is_loopback(each.removeprefix("-"))]
        own = cluster_bus.list_own_addresses(remote)
        return own if len(own) == len(remote) else []

    def _describe_observed(self, name: str, addresses: list[str]) -> FileTemplate:
        rules = [f"add rule inet {self.table} members {_format_match('saddr', a)} accept\n" for a in addresses if a]
        header = "# Written by Cistern: addresses of cluster nodes that are not in the inventory.\n"
        path = f"{self.observed_directory}/{name}.nft"
        return build_file_spec(path, content="".join([header, *rules]), absent=not rules)
