"""The endpoints and TLS level of each deployment in this run, and the servers that a removal stops.

redis_check returns these records, so that a task need not read the variables of the other members.
"""

from __future__ import annotations

import dataclasses
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field

from ...module_utils.host.endpoint import convert_to_connect_address, normalize_host_name
from ...module_utils.redis import topology
from ...module_utils.redis.cluster.spec import Member
from ...module_utils.redis.topology import Node, normalize_endpoint
from . import tls
from .spec import DeploymentSpec, Instance, Sentinel, Spec
from .tls import Observed, States

LOOPBACK = ("127.0.0.1", "::1")


@dataclass(frozen=True, kw_only=True)
class Deployment(topology.Deployment):
    """A deployment with the facts that only the controller needs. `tls` is the level that this run applies.

    `initial` is None if `initial_primary` is not one of its hosts.
    """

    initial_primary: str
    # Its place in the inventory's own order; see sort_for_sentinel().
    position: int = 0
    quorum: int = 0
    # The value of tls-auth-clients.
    clients: str = "no"
    # With TLS: the lines of the file of TLS endpoints, and the protocols and ciphers that its Sentinels inherit.
    tls_endpoints: list[str] = field(default_factory=list)
    tls_settings: dict[str, object] = field(default_factory=dict)
    # Whether redis_tls is off, so that `tls` is only a level on the way there.
    is_disabling_tls: bool = False
    # In a cluster: `nodes` with their placement, the nodes to remove, and the names of removed or replaced hosts.
    cluster_nodes: list[Member] = field(default_factory=list)
    rebalance: bool = False
    leaving: list[Member] = field(default_factory=list)
    gone: list[str] = field(default_factory=list)
    # {host: its source addresses in the inventory}, in cluster mode.
    bus_sources: dict[str, list[str]] = field(default_factory=dict)

    @property
    def has_tls(self) -> bool:
        return self.tls != tls.OFF

    @property
    def has_tls_between_servers(self) -> bool:
        return tls.has_tls_between_servers(self.tls)

    @property
    def instance_hosts(self) -> list[str]:
        return [node.host for node in self.nodes]

    @property
    def sentinel_hosts(self) -> list[str]:
        return [node.host for node in self.sentinels]

    @property
    def all_hosts(self) -> list[str]:
        return list(dict.fromkeys([*self.instance_hosts, *self.sentinel_hosts]))

    def get_node(self, host: str) -> Node:
        return next(node for node in self.nodes if node.host == host)

    def for_module(self, me: str | None = None) -> topology.Deployment:
        """Return the `deployment` option of the modules. `me` is the endpoint of the local instance."""
        shared = {each.name: getattr(self, each.name) for each in dataclasses.fields(topology.Deployment)}
        return dataclasses.replace(topology.Deployment(**shared), me=me)


Deployments = Mapping[str, Deployment]


@dataclass(frozen=True)
class SentinelNode:
    """The address and port that a Sentinel announces, and the names of the deployments that it monitors."""

    address: str
    port: int
    deployments: list[str]


@dataclass(frozen=True, kw_only=True)
class LeavingInstance(Node):
    deployment: str
    monitor: str


@dataclass(frozen=True)
class Leaving:
    """The servers that a removal stops. A Sentinel is stopped if no remaining deployment uses its machine's."""

    instances: dict[str, LeavingInstance] = field(default_factory=dict)
    sentinels: list[str] = field(default_factory=list)
    # {name: hosts of its instances and Sentinels} for the deployments that lose every instance.
    deployments: dict[str, list[str]] = field(default_factory=dict)


@dataclass(frozen=True)
class Removal:
    """The deployments before a removal, and the inventory and deployments after it."""

    before: Deployments
    spec: Spec
    deployments: Deployments
    leaving: Leaving


def build_deployments(
    spec: Spec, observed: Observed | None = None, states: States | None = None
) -> dict[str, Deployment]:
    """Return the deployments by name.

    Each has the TLS level in `states`, or else the one that follows `observed`, or else the one in its variables.
    """
    observed, states = observed or {}, states or {}
    levels = tls.hold_levels(spec, tls.plan_levels(spec, observed), states)
    return {
        name: _describe(
            each,
            levels[name],
            tls.hold_client_authentication(each, states) or tls.plan_client_authentication(each, observed),
        )
        for name, each in spec.deployments.items()
    }


def _describe(spec: DeploymentSpec, level: str, clients: str) -> Deployment:
    nodes = [_describe_node(each, level) for each in spec.instances]
    described = Deployment(
        name=spec.name,
        mode=spec.mode.name,
        nodes=nodes,
        sentinels=[_describe_node(each, level) for each in spec.sentinels],
        monitor=spec.monitor,
        tls=level,
        initial=next((node.endpoint for node in nodes if node.host == spec.initial_primary), None),
        initial_primary=spec.initial_primary,
        position=min(each.position for each in spec.instances),
        quorum=spec.quorum,
        clients=clients,
    )
    if spec.mode.has_slots:
        described = dataclasses.replace(
            described,
            cluster_nodes=list(map(_describe_cluster_node, spec.instances, nodes)),
            replicas=spec.first.cluster_replicas,
            rebalance=spec.first.auto_rebalance,
            bus_sources=_list_bus_sources(spec),
        )
    if level == tls.OFF:
        return described
    ciphers = {name: value for name in tls.CIPHER_DIRECTIVES if (value := spec.first.directives.get(name))}
    return dataclasses.replace(
        described,
        tls_endpoints=sorted({*_list_tls_endpoints(spec)}),
        tls_settings=ciphers,
        is_disabling_tls=spec.first.tls == tls.OFF,
    )


def _list_bus_sources(spec: DeploymentSpec) -> dict[str, list[str]]:
    from .cluster_bus import list_declared_sources  # Only a cluster needs it.

    return {each.name: list_declared_sources(each) for each in spec.instances}


def _describe_node(server: Instance | Sentinel, level: str) -> Node:
    """Return the address and port at which a server's peers connect to it."""
    # Normalize the name: Sentinel would treat two variants of it as two replicas.
    address, plain = normalize_host_name(server.address), server.announce_port or server.port
    if level == tls.OFF:
        return Node(server.name, address, plain)
    port, other = (server.tls_port, plain) if tls.has_tls_between_servers(level) else (plain, server.tls_port)
    return Node(server.name, address, port, normalize_endpoint(address, other))


def _describe_cluster_node(instance: Instance, node: Node) -> Member:
    return Member(
        **vars(node),
        bus_port=instance.get_integer("cluster-announce-bus-port") or instance.bus_port,
        machine=" ".join(map(str, instance.machine)),
        zone=instance.zone,
        maxmemory=instance.maxmemory,
    )


def _list_tls_endpoints(spec: DeploymentSpec) -> Iterator[str]:
    """Yield every address and TLS port on which a deployment's instances and Sentinels accept connections."""
    for each in spec.servers:
        for address in {*map(convert_to_connect_address, [each.address, *each.bind]), *LOOPBACK}:
            own = [each.address] if address in LOOPBACK else []
            yield " ".join([normalize_endpoint(address, each.tls_port), *own])


def select_linked(deployments: Deployments) -> dict[str, Deployment]:
    """Return the deployments whose instances connect to each other: all except standalone ones."""
    return {name: each for name, each in deployments.items() if each.traits.linked}


def sort_for_sentinel(deployments: Iterable[Deployment]) -> list[Deployment]:
    """Put those with TLS in the inventory's own order. A Sentinel's certificates are in the directory of the first."""
    return sorted(deployments, key=lambda each: each.position if each.has_tls else 0)


def list_sentinels(deployments: Deployments) -> dict[str, SentinelNode]:
    """Return the Sentinels by host."""
    found: dict[str, SentinelNode] = {}
    for deployment in sort_for_sentinel(deployments.values()):
        for each in deployment.sentinels:
            found.setdefault(each.host, SentinelNode(each.address, each.port, [])).deployments.append(deployment.name)
    return found


def plan_removal(
    spec: Spec, names: Sequence[str], observed: Observed | None = None, states: States | None = None
) -> Removal:
    """Determine which servers remain and which are stopped when the hosts or deployments in `names` are removed.

    A host that was replaced (redis_cluster_replaces) and is not in `names` neither remains nor is stopped.
    """
    before = build_deployments(spec, observed, states)
    removed = [before[name] for name in names if name in before]
    named = {*names, *(host for each in removed for host in each.instance_hosts)}
    gone = named | _find_replaced_hosts(spec.instances)
    if not gone:
        return Removal(before, spec, before, Leaving())
    uninstalled = {
        name: each.all_hosts
        for name, each in before.items()
        if gone.issuperset(each.instance_hosts) and not named.isdisjoint(each.instance_hosts)
    }
    # Without their deployments, these Sentinels would be assigned to all others.
    idle = {host for host, each in list_sentinels(before).items() if {*each.deployments} <= {*uninstalled}}
    staying = Spec(
        {name: each for name, each in spec.instances.items() if name not in gone},
        {
            name: each
            for name, each in spec.sentinel_group.items()
            if name not in idle and (name not in gone or removed)
        },
        uninstalled,
    )
    remaining = build_deployments(staying, observed, states)
    after = {name: _mark_gone(each, before[name], gone) for name, each in remaining.items()}
    needed = {each.machine for each in staying.sentinels.values()}
    instances = {
        node.host: LeavingInstance(**vars(node), deployment=each.name, monitor=each.monitor)
        for each in before.values()
        for node in each.nodes
        if node.host in named
    }
    sentinels = [host for host, each in spec.sentinels.items() if each.machine not in needed]
    return Removal(before, staying, after, Leaving(instances, sentinels, uninstalled))


def _mark_gone(deployment: Deployment, before: Deployment, gone: Collection[str]) -> Deployment:
    leaving = [node for node in before.cluster_nodes if node.host in gone]
    # A new host may reuse the address of the host that it replaces.
    endpoints = deployment.hosts
    deployment = dataclasses.replace(
        deployment,
        leaving=[node for node in leaving if node.endpoint not in endpoints],
        gone=[node.host for node in leaving],
    )
    if deployment.initial_primary not in gone:
        return deployment
    # The deployment already exists, so any remaining host will do.
    first = deployment.nodes[0]
    return dataclasses.replace(deployment, initial_primary=first.host, initial=first.endpoint)


def _find_replaced_hosts(instances: Mapping[str, Instance]) -> set[str]:
    """Return the hosts that another Redis Cluster host names in redis_cluster_replaces, in order to replace them."""
    return {
        old.name
        for each in instances.values()
        if (old := instances.get(each.cluster_replaces))
        and each.mode.has_slots
        and each.deployment == old.deployment
        # A host cannot replace itself, or a host that is itself a replacement.
        and not old.cluster_replaces
    }


def select_sharing_sentinels(deployment: Deployment, deployments: Iterable[Deployment]) -> list[Deployment]:
    """Return a deployment and all `deployments` that share a Sentinel with it, directly or through others."""
    found, others = [deployment], [each for each in deployments if each.name != deployment.name]
    for current in found:
        hosts = set(current.sentinel_hosts)
        found += [each for each in others if not hosts.isdisjoint(each.sentinel_hosts) and each not in found]
    return found
