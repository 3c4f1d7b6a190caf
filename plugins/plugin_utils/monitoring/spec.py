"""The monitoring settings and monitored servers of each host, from the specs of Redis, Citus and the cache."""

from __future__ import annotations

import ipaddress
import re
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass, field
from pathlib import Path

from ...module_utils.host.endpoint import Endpoint, convert_to_connect_address, is_loopback
from ...module_utils.redis.inspection.spec import RedisObservation
from ..cache.spec import CacheSpec
from ..citus import proxies as citus_proxies
from ..citus.spec import Node, read_cluster
from ..common import external_certificates, role_files
from ..common.hostvars import HostVariables, Inventory, Machine
from ..common.results import Register
from ..common.validation import Declared, parse_integer_or_default
from ..redis import addresses, certificates, directives, schema
from ..redis import proxies as redis_proxies
from ..redis.deployments import Deployment, build_deployments, list_sentinels
from ..redis.spec import DeploymentSpec, Instance, Sentinel
from ..redis.spec import Spec as RedisSpec
from ..redis.tls import read_states

THRESHOLDS: dict[str, float] = role_files.load_yaml_file(Path(__file__).with_name("data") / "thresholds.yml")
# The keys of these variables have their own locations in errors.
LAYERS = ("monitoring_thresholds", "monitoring_route")


@dataclass(frozen=True)
class Service:
    """A monitoring program. Its package and its unit have the same name."""

    program: str
    variable: str
    port: int

    @property
    def unit(self) -> str:
        return f"{self.program}.service"


@dataclass(frozen=True)
class Settings:
    """The role's variables."""

    # "" unless it is set; see Host.address.
    address: str
    node_exporter_port: int
    redis_exporter_port: int
    postgresql_exporter_port: int
    manage_node_exporter: bool
    external_addresses: list[object]
    external_dir: str
    environment: str
    scrape_sentinels: bool
    bind: str
    prometheus_port: int
    alertmanager_port: int
    scrape_interval: str
    retention: str
    retention_size: str
    thresholds: dict[object, object]
    rules: list[object]
    runbook_url: str
    # In Alertmanager's format.
    receivers: list[object] = field(repr=False)
    route: dict[object, object] = field(repr=False)

    @property
    def external_networks(self) -> list[str]:
        """The valid entries of external_addresses."""
        return [*filter(None, map(normalize_network, self.external_addresses))]

    def list_managed_exporters(self, has_redis: bool, has_postgresql: bool) -> list[Service]:
        node, *others = self.list_exporters(has_redis, has_postgresql)
        return [node, *others] if self.manage_node_exporter else others

    def list_exporters(self, has_redis: bool = True, has_postgresql: bool = True) -> list[Service]:
        node = Service("prometheus-node-exporter", "monitoring_node_exporter_port", self.node_exporter_port)
        redis = Service("prometheus-redis-exporter", "monitoring_redis_exporter_port", self.redis_exporter_port)
        postgresql = Service(
            "prometheus-postgres-exporter", "monitoring_postgresql_exporter_port", self.postgresql_exporter_port
        )
        return [node, *([redis] if has_redis else []), *([postgresql] if has_postgresql else [])]

    def list_prometheus_services(self) -> list[Service]:
        return [
            Service("prometheus", "monitoring_prometheus_port", self.prometheus_port),
            Service("prometheus-alertmanager", "monitoring_alertmanager_port", self.alertmanager_port),
        ]


@dataclass(frozen=True)
class RedisTarget:
    host: str
    deployment: str
    uri: str
    max_clients: int
    # 1 if snapshots are enabled, or else 0.
    snapshots: int
    # The SSH address and port of a cluster node, or "" in other modes.
    machine: str = ""


@dataclass(frozen=True)
class PostgresqlTarget:
    port: int
    database: str
    has_backup: bool = False
    # None without high availability.
    group: int | None = None
    is_synchronous: bool = False
    # The address:port of Patroni's REST API, or "".
    patroni: str = ""
    # 0 without PgBouncer.
    pool_size: int = 0
    # The major version.
    version: str = ""


@dataclass(frozen=True)
class ProxyTarget:
    host: str
    # redis or citus
    service: str
    # The address:port of HAProxy's metrics.
    endpoint: str


@dataclass(frozen=True)
class Host:
    name: str
    machine: Machine
    # The address at which Prometheus scrapes the machine's exporters.
    address: str
    settings: Settings
    declared: Declared = field(repr=False)
    runs_prometheus: bool = False
    instance: RedisTarget | None = None
    # The URI of its Sentinel, if that is scraped.
    sentinel: str = ""
    node: PostgresqlTarget | None = None
    # The path of the Redis exporter's client certificate and key without their extensions, or "".
    client_certificate: str = ""
    # An exporter has one client certificate or PostgreSQL server: that of the machine's host with the lowest value.
    position: tuple[int, ...] = ()


@dataclass(frozen=True)
class ExpectedDeployment:
    """The values that the alert rules compare a deployment with."""

    name: str
    # Matches the labels "instance;master_name" of a monitor that is not named after its deployment.
    monitor_pattern: str
    replicas: int
    # These two are 0 outside cluster mode.
    nodes: int
    shard_replicas: int
    min_replicas: int
    max_lag: int
    # 0 unless all are scraped.
    sentinels: int
    backup: bool


@dataclass(frozen=True)
class ExpectedFamily:
    deployment: str
    family: str
    ttl: int


@dataclass(frozen=True)
class Spec:
    """All monitored hosts, regardless of --limit."""

    hosts: list[Host]
    deployments: list[ExpectedDeployment] = field(default_factory=list)
    families: list[ExpectedFamily] = field(default_factory=list)
    # {etcd member: the address:port of its metrics}
    etcd: dict[str, str] = field(default_factory=dict)
    proxies: list[ProxyTarget] = field(default_factory=list)


def normalize_network(value: object) -> str:
    """Return an IP address or network in the notation that systemd and HAProxy accept, or "" if it is invalid."""
    try:
        network = ipaddress.ip_network(str(value))
    except ValueError:
        return ""
    return "" if "%" in str(value) else str(network).removesuffix(f"/{network.max_prefixlen}")


def read_settings(variables: HostVariables) -> Settings:
    return variables.load(Settings, "monitoring")


def read_spec(inventory: Inventory) -> Spec:
    """The exporter's URIs follow the TLS level of this run. Other checks report the errors of other roles."""
    redis, registers = RedisSpec.read(inventory), (Register.REDIS_OBSERVED, Register.OBSERVED)
    observed = {host: inventory.results.get_first(registers, RedisObservation, host) for host in redis.hosts}
    states = read_states(inventory.results, redis)
    deployments = build_deployments(redis, {host: each for host, each in observed.items() if each}, states)
    cluster = read_cluster(inventory)
    sentinels, nodes = list_sentinels(deployments), {node.host: node for node in cluster.nodes}
    prometheus_hosts, hosts = set(inventory.groups["monitoring"]), {}
    for name in inventory.servers:
        settings, instance = read_settings(inventory[name]), redis.instances.get(name)
        own = deployments.get(instance.deployment) if instance else None
        monitored = [deployments[each] for each in sentinels[name].deployments] if name in sentinels else []
        is_sentinel_scraped = monitored and settings.scrape_sentinels
        hosts[name] = Host(
            name=name,
            machine=inventory.get_ssh_address_and_port(name),
            address=resolve_address(inventory[name]),
            settings=settings,
            declared=inventory.read(name, "monitoring", ("monitoring_",), LAYERS),
            runs_prometheus=name in prometheus_hosts,
            instance=_describe_instance(instance, own) if instance and own else None,
            sentinel=_format_uri(redis.sentinels[name], monitored[0]) if is_sentinel_scraped else "",
            node=_describe_node(nodes[name]) if name in nodes and nodes[name].is_present else None,
            client_certificate=certificates.find_client_certificate(name, deployments),
            position=tuple(inventory.get_position(group, name) for group in ("redis", "redis_sentinel", "citus")),
        )
    return Spec(
        hosts=list(hosts.values()),
        deployments=[
            _describe_deployment(each, all(hosts[sentinel.name].sentinel for sentinel in each.sentinels))
            for each in redis.deployments.values()
        ],
        families=[
            ExpectedFamily(name, family, each.ttl)
            for name in sorted(redis.deployments)
            for family, each in CacheSpec(redis.deployments[name].first).policy.families.items()
        ],
        etcd={each.name: str(Endpoint(each.address, each.metrics_port)) for each in cluster.etcd_members},
        proxies=list(_list_proxies(inventory)),
    )


def _list_proxies(inventory: Inventory) -> Iterator[ProxyTarget]:
    """Yield each proxy once, although several application hosts may share a machine."""
    seen = set()
    for name in inventory.groups["app"]:
        variables = inventory[name]
        declared = {
            "redis": redis_proxies.read_proxy(variables).listeners,
            "citus": citus_proxies.read_proxy(variables).port,
        }
        for service in filter(declared.get, declared):
            port = variables.get_valid(f"{service}_proxy_metrics_port", {"type": "int"})
            if (endpoint := str(Endpoint(find_address(variables), port))) not in seen:
                seen.add(endpoint)
                yield ProxyTarget(host=name, service=service, endpoint=endpoint)


def resolve_address(variables: HostVariables) -> str:
    """Return find_address() as an IP address, for listeners and filters. Validation rejects a remaining name."""
    return addresses.resolve_address(find_address(variables), variables.inventory.results)


def find_address(variables: HostVariables) -> str:
    """Return the address or name at which Prometheus scrapes a host's machine, and from which it connects."""
    if address := read_settings(variables).address:
        return address
    names = ("redis_address", "citus_address")
    defined = variables.select_user_defined_variables(names)
    given = [variables[name] for name in names if name in defined]
    return str(next(filter(None, given), variables.inventory.get_ssh_address_and_port(variables.name)[0]))


def select_connect_address(bind: Sequence[str]) -> str:
    """Return the address at which a local client reaches a server."""
    return convert_to_connect_address(bind[0] if bind else "127.0.0.1")


def _format_uri(server: Instance | Sentinel, deployment: Deployment) -> str:
    """Prefer an IP address, because the exporter's IP filter blocks remote name servers."""
    inventory = server.variables.inventory
    if not deployment.has_tls_between_servers:
        address = addresses.resolve_address(select_connect_address(server.bind), inventory.results)
        return f"redis://{Endpoint(address, server.port)}"
    # The server's certificate must list the address.
    address = select_connect_address(server.bind if all(map(is_loopback, server.bind)) else [server.address])
    if address == server.given_address and server.resolved_address in server.bind:
        directory = Instance(inventory[deployment.nodes[0].host]).ca_dir
        address = address if external_certificates.read_certificate(directory, server.name) else server.resolved_address
    return f"rediss://{Endpoint(address, server.tls_port)}"


def _describe_instance(instance: Instance, deployment: Deployment) -> RedisTarget:
    return RedisTarget(
        host=instance.name,
        deployment=deployment.name,
        uri=_format_uri(instance, deployment),
        max_clients=instance.get_integer("maxclients"),
        snapshots=int(instance.directives.get("save") not in (None, "", [])),
        machine=":".join(map(str, instance.machine)) if instance.mode.has_slots else "",
    )


def _describe_node(node: Node) -> PostgresqlTarget:
    is_synchronous = bool(node.patroni and node.patroni.settings.synchronous_mode)
    patroni = str(Endpoint(node.address, node.patroni.port)) if node.patroni else ""
    pool_size = 0
    if pooler := node.pgbouncer:
        total = parse_integer_or_default(pooler.settings.get("max_db_connections"), pooler.capacity)
        pool_size = min(pooler.pool_size, total)
    return PostgresqlTarget(
        port=node.port,
        database=node.database,
        has_backup=bool(node.backup),
        group=node.group,
        is_synchronous=is_synchronous,
        patroni=patroni,
        pool_size=pool_size,
        version=node.postgresql_version,
    )


def _describe_deployment(deployment: DeploymentSpec, are_sentinels_scraped: bool) -> ExpectedDeployment:
    first, mode, known = deployment.first, deployment.mode, schema.load_directives()
    settings = {directives.get_canonical_name(name, known): value for name, value in first.directives.items()}

    def get_integer(directive: str) -> int:
        return parse_integer_or_default(settings.get(directive), first.get_integer(directive))

    renamed = deployment.sentinels if deployment.monitor != deployment.name else []
    return ExpectedDeployment(
        name=deployment.name,
        monitor_pattern="|".join(re.escape(f"{each.name};{deployment.monitor}") for each in renamed),
        replicas=len(deployment.instances) - 1 if mode.replicated else 0,
        nodes=len(deployment.instances) if mode.has_slots else 0,
        shard_replicas=first.cluster_replicas if mode.has_slots else 0,
        min_replicas=get_integer("min-replicas-to-write"),
        max_lag=get_integer("min-replicas-max-lag"),
        sentinels=len(deployment.sentinels) if are_sentinels_scraped else 0,
        backup=bool(first.backup),
    )


def group_by_machine(hosts: Iterable[Host]) -> list[list[Host]]:
    """Return the inventory hosts of each machine."""
    found: dict[Machine, list[Host]] = {}
    for host in hosts:
        found.setdefault(host.machine, []).append(host)
    return list(found.values())


def sort_as_listed(members: Iterable[Host]) -> list[Host]:
    return sorted(members, key=lambda host: host.position)


def list_redis_uris(members: Sequence[Host]) -> list[str]:
    """Return the URIs of the instances and Sentinels of a machine's hosts."""
    uris = [*(host.instance.uri for host in members if host.instance), *(host.sentinel for host in members)]
    return list(dict.fromkeys(filter(None, uris)))


def list_machine_exporters(host: Host, members: Sequence[Host]) -> list[Service]:
    """Return the exporters that the machine of `members` needs, with the settings of `host`."""
    return host.settings.list_exporters(bool(list_redis_uris(members)), any(each.node for each in members))
