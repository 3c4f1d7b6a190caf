"""The ports of each host and their clients, from the specs of Redis, Citus and monitoring."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace

from ...module_utils.host.endpoint import is_host_name
from ..common.hostvars import HostVariables, Inventory, Machine
from ..common.validation import Declared
from ..redis import addresses, claims
from ..redis import spec as redis

# The sections of the rules file, apart from those of format_redis_section(). An operation changes only its own.
CITUS, MONITORING, SENTINEL = "Citus", "Monitoring", "Sentinel"


@dataclass(frozen=True)
class Settings:
    """The role's variables. The entries of the lists are networks, once they have been validated."""

    allow: list[object]
    source_addresses: list[object]
    on_blocked_clients: str


@dataclass(frozen=True)
class Port:
    variable: str
    number: int
    # The inventory hosts, and the further networks, that may connect.
    clients: Sequence[str] = ()
    networks: Sequence[str] = ()
    # Whether it may be unused now, such as the TLS port before TLS is enabled.
    is_spare: bool = False
    # The section of the rules file that contains it.
    section: str = MONITORING


@dataclass(frozen=True)
class Host:
    name: str
    machine: Machine
    # ansible_host, the addresses and names of its services, and the addresses of those names.
    addresses: list[str]
    ports: list[Port]
    # cistern_firewall
    is_enabled: bool
    settings: Settings
    declared: Declared = field(repr=False)

    @property
    def protected_ports(self) -> list[Port]:
        return self.ports if self.is_enabled else []


@dataclass(frozen=True)
class PortRule:
    port: int
    description: str
    # The allowed sources, as {"ip" or "ip6": networks}.
    networks: dict[str, list[str]]
    section: str = MONITORING


@dataclass(frozen=True)
class MachineRules:
    # True for the one host that applies the rules on its machine.
    is_owner: bool
    protected_ports: list[PortRule]


@dataclass(frozen=True)
class FirewallCheck:
    """The result of the action firewall_check: the rules for the machine of each server."""

    machines: Mapping[str, MachineRules]


def format_redis_section(deployment: str) -> str:
    return f"Redis {deployment}"


def read_settings(variables: HostVariables) -> Settings:
    return variables.load(Settings, "firewall")


def read_hosts(inventory: Inventory) -> list[Host]:
    """Return all servers and applications, regardless of --limit. Other checks report the errors of other roles."""
    groups, services = inventory.groups, _Services(inventory)
    keys = ("redis", "redis_sentinel", "citus", "app", "monitoring", "citus_etcd")
    # A host that is being uninstalled is in no group. It has no ports, so the role removes its rules.
    names = dict.fromkeys([*(name for key in keys for name in groups[key]), *inventory.firewall_hosts])
    hosts = [
        Host(
            name=name,
            machine=inventory.get_ssh_address_and_port(name),
            addresses=[inventory.get_ssh_address_and_port(name)[0], *services.list_addresses(name)],
            ports=[services.assign_section(name, port) for port in services.list_ports(name)],
            is_enabled=bool(inventory[name].get_optional_boolean("cistern_firewall")),
            settings=read_settings(inventory[name]),
            declared=inventory.read(name, "firewall", ("firewall_",)),
        )
        for name in names
    ]
    return _add_resolved_addresses(hosts) if any(host.is_enabled for host in hosts) else hosts


def _add_resolved_addresses(hosts: list[Host]) -> list[Host]:
    """Add the addresses of the services' DNS names, or of ansible_host on a machine that has no other address.

    firewall_source_addresses replaces the lookup.
    """
    declared = {host.machine for host in hosts if host.settings.source_addresses}
    known = {host.machine for host in hosts if any(host.addresses[1:])}
    names = {
        host.name: [each for each in host.addresses[1 if host.machine in known else 0 :] if each and is_host_name(each)]
        for host in hosts
        if host.machine not in declared
    }
    answers = addresses.query_addresses({name for each in names.values() for name in each})
    return [
        replace(host, addresses=[*host.addresses, *(ip for name in names.get(host.name, ()) for ip in answers[name])])
        for host in hosts
    ]


class _Services:
    """The services of all hosts."""

    def __init__(self, inventory: Inventory) -> None:
        # Import lazily: Ansible caches no bytecode of collections, and most runs have no firewall.
        from ..citus import proxies
        from ..citus import spec as citus
        from ..monitoring import spec as monitoring

        self._inventory = inventory
        self._groups = inventory.groups
        self._redis = redis.Spec.read(inventory)
        cluster = citus.read_cluster(inventory)
        self._claims = claims.list_claims(self._redis)
        # A node that is being removed keeps serving until it is drained.
        self._nodes = {node.host: node for node in cluster.nodes}
        self._proxy_hosts = proxies.list_proxy_hosts(inventory) if cluster.has_ha else []
        self._etcd_members = {member.name: member for member in cluster.etcd_members}
        self._sentinel_peers: dict[str, list[str]] = {}
        for deployment in self._redis.deployments.values():
            for sentinel in deployment.sentinels:
                self._sentinel_peers.setdefault(sentinel.name, []).extend(deployment.hosts)
        monitored = [*self._claims, *self._nodes, *self._groups["monitoring"]] if inventory.is_monitored else []
        self._monitoring = {name: monitoring.read_settings(inventory[name]) for name in monitored}
        self._scrapers = {
            name: [*map(str, monitoring.read_settings(inventory[name]).external_addresses)]
            for name in [*monitored, *self._etcd_members]
            if inventory.is_monitored
        }
        self._redis_machines = set(map(inventory.get_ssh_address_and_port, self._claims))
        self._citus_machines = {node.machine for node in cluster.nodes}

    def list_addresses(self, name: str) -> Iterator[str]:
        if name in self._redis.hosts:
            instance = self._redis.instances.get(name) or redis.Instance(self._inventory[name])
            yield from (instance.address, str(instance.directives.get("bind-source-addr") or ""))
        if name in self._redis.sentinels:
            yield self._redis.sentinels[name].address
        if name in self._etcd_members:
            yield self._etcd_members[name].address
        if name in self._monitoring:
            yield self._monitoring[name].address
        if name in self._nodes:
            yield self._nodes[name].address

    def assign_section(self, name: str, port: Port) -> Port:
        """Return a port of the host `name` with the section of the service that listens on it."""
        if port.variable.startswith(("citus_", "etcd_")):
            return replace(port, section=CITUS)
        if port.variable.startswith("redis_sentinel_"):
            return replace(port, section=SENTINEL)
        if port.variable.startswith("monitoring_"):
            return port
        return replace(port, section=format_redis_section(self._redis.instances[name].deployment))

    def list_ports(self, name: str) -> Iterator[Port]:
        groups = self._groups
        scrapers = self._scrapers.get(name, [])
        if name in self._claims:
            yield from self._list_redis_ports(name)
        if member := self._etcd_members.get(name):
            yield Port("etcd_client_port", member.client_port, [*groups["citus"], *groups["citus_etcd"]])
            yield Port("etcd_peer_port", member.peer_port, groups["citus_etcd"])
            if self._inventory.is_monitored:
                yield Port("etcd_metrics_port", member.metrics_port, groups["monitoring"], scrapers)
        if settings := self._monitoring.get(name):
            machine = self._inventory.get_ssh_address_and_port(name)
            for each in settings.list_managed_exporters(
                machine in self._redis_machines, machine in self._citus_machines
            ):
                yield Port(each.variable, each.port, groups["monitoring"], scrapers)
        if node := self._nodes.get(name):
            yield Port("citus_port", node.port, groups["citus"], node.admitted_networks)
            if node.patroni:
                readers = [*groups["monitoring"], *(self._proxy_hosts if node.is_coordinator else ())]
                yield Port("citus_patroni_port", node.patroni.port, [*groups["citus"], *readers], scrapers)
            if node.pgbouncer:
                from ..citus import pgbouncer_access

                yield Port("citus_pgbouncer_port", node.pgbouncer.port, networks=pgbouncer_access.list_networks(node))

    def _list_redis_ports(self, name: str) -> Iterator[Port]:
        instance, sentinel = self._redis.instances.get(name), self._redis.sentinels.get(name)
        deployment = self._redis.deployments.get(instance.deployment) if instance else None
        of_instance = [*(deployment.hosts if deployment else ()), *self._groups["app"]]
        of_sentinel = [*self._sentinel_peers.get(name, ()), *self._groups["app"]]
        clients = {
            **dict.fromkeys(("redis_port", "redis_tls_port", "tls-port"), of_instance),
            "cluster-port": deployment.instance_hosts if deployment else [],
            **dict.fromkeys(("redis_sentinel_port", "redis_sentinel_tls_port"), of_sentinel),
        }
        yield from (Port(each.variable, each.port, clients[each.variable]) for each in self._claims[name].ports)
        # Protect both the plain and the TLS port: a server may use either while TLS is being enabled or disabled.
        if instance:
            yield Port("redis_tls_port", instance.tls_port, of_instance, is_spare=True)
        if sentinel:
            yield Port("redis_sentinel_tls_port", sentinel.tls_port, of_sentinel, is_spare=True)
