"""The cache configuration of the Redis instances, from the variables and the role's defaults."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field
from functools import cached_property

from ...module_utils.cache.policy import Policy
from ...module_utils.redis.topology import Node
from ..citus.spec import read_node
from ..common.hostvars import HostVariables, Inventory
from ..common.validation import Declared
from ..redis.spec import Instance
from .policy import POLICY_VARIABLES, resolve_policy

# libpq's default.
POSTGRESQL_PORT = "5432"


@dataclass(frozen=True)
class Settings:
    """The role's variables that are not part of the policy. They may differ between the hosts of a deployment."""

    # As written; see resolve_source_database().
    warm_database: dict[object, object]
    warm_password: str = field(repr=False)
    warm_rate: int
    warm_maxmemory_ratio: float
    warm_timeout: int
    warm_query_timeout: int
    metrics_interval: str
    metrics_rate: int


@dataclass(frozen=True)
class SourceDatabase:
    """The database that warming queries. `host` and `port` may be libpq's comma-separated lists."""

    host: str = ""
    port: str = POSTGRESQL_PORT
    name: str = ""
    user: str = ""
    sslmode: str = "require"
    # A path on the controller.
    sslrootcert: str = ""


@dataclass(frozen=True)
class Location:
    """Where a Redis instance is. Local clients connect to `addresses` and `port`, and other hosts to `node`."""

    deployment: str
    addresses: list[str]
    port: int
    node: Node


@dataclass(frozen=True)
class CacheCheck:
    """The result of the action cache_check. It covers all hosts, regardless of --limit, and contains no secret."""

    # By deployment.
    policies: Mapping[str, Policy] = field(default_factory=dict)
    members: Mapping[str, list[str]] = field(default_factory=dict)
    # By host.
    instances: Mapping[str, Location] = field(default_factory=dict)
    databases: Mapping[str, SourceDatabase] = field(default_factory=dict)

    @property
    def caches(self) -> dict[str, Policy]:
        """The policies that have key families."""
        return {name: policy for name, policy in self.policies.items() if policy.families}

    def list_nodes(self, deployment: str) -> list[Node]:
        return [self.instances[host].node for host in self.members[deployment]]


@dataclass(frozen=True, eq=False)
class CacheSpec:
    """The cache on one Redis instance. It works on an invalid inventory, and evaluates its variables on first use."""

    instance: Instance

    @cached_property
    def declared(self) -> Declared:
        return self.instance.variables.inventory.read(self.instance.name, "cache", ("cache_",), POLICY_VARIABLES)

    @cached_property
    def settings(self) -> Settings:
        return self.instance.variables.load(Settings, "cache")

    @cached_property
    def policy(self) -> Policy:
        return resolve_policy(self.instance.deployment, self.declared.values)

    @property
    def location(self) -> Location:
        instance = self.instance
        node = Node(instance.name, instance.address, instance.announce_port or instance.local_port)
        return Location(instance.deployment, instance.bind, instance.local_port, node)


def read_cache(variables: HostVariables) -> CacheSpec:
    return CacheSpec(Instance(variables))


def read_caches(inventory: Inventory) -> dict[str, list[CacheSpec]]:
    """Return the instances of each Redis deployment. The first one supplies the deployment's policy."""
    deployments: dict[str, list[CacheSpec]] = {}
    for cache in (read_cache(inventory[host]) for host in inventory.groups["redis"]):
        if cache.instance.deployment:
            deployments.setdefault(cache.instance.deployment, []).append(cache)
    return dict(sorted(deployments.items()))


def read_citus_database(inventory: Inventory) -> SourceDatabase | None:
    """Return the Citus coordinator, with its standbys if it has any, or None if the inventory has no coordinator."""
    nodes = [read_node(inventory[host]) for host in inventory.groups["citus_coordinator"]]
    nodes = [node for node in nodes if node.has_ha and node.is_present] or nodes[:1]
    if not nodes:
        return None
    ports = [str(node.port) for node in nodes]
    return SourceDatabase(
        host=",".join(node.address for node in nodes),
        port=ports[0] if len(set(ports)) == 1 else ",".join(ports),
        name=nodes[0].database,
        sslmode="verify-full",
        sslrootcert=f"{nodes[0].authority.dir}/ca.crt",
    )


def resolve_source_database(declared: Mapping[object, object], citus: SourceDatabase | None) -> SourceDatabase:
    """Return cache_warm_database. Its defaults are those of the Citus cluster, unless it names another server."""
    base = SourceDatabase()
    if citus and declared.get("host", citus.host) in (citus.host, *citus.host.split(",")):
        base = citus
    values = {key: declared.get(key, default) for key, default in vars(base).items()}
    return SourceDatabase(**{key: "" if value is None else str(value) for key, value in values.items()})


def build_check(deployments: Mapping[str, list[CacheSpec]], citus: SourceDatabase | None) -> CacheCheck:
    policies = {name: first.policy for name, (first, *_unused) in deployments.items()}
    return CacheCheck(
        policies=policies,
        members={name: [each.instance.name for each in deployments[name]] for name in policies},
        instances={each.instance.name: each.location for members in deployments.values() for each in members},
        databases={
            each.instance.name: resolve_source_database(each.settings.warm_database, citus)
            for name in policies
            for each in deployments[name]
        },
    )
