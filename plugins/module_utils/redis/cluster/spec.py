"""The desired state of a Redis Cluster."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from typing import Annotated, Literal, NamedTuple

from ...host.records import OPAQUE, Secret
from ..topology import Node

Metric = Literal["", "slots", "keys", "memory"]


@dataclass(frozen=True)
class Member(Node):
    """A cluster node in the inventory. `machine` and `zone` are its failure domains."""

    # The bus port that other nodes connect to.
    bus_port: int = 0
    machine: str = ""
    zone: str = ""
    # As declared, in bytes. None if unknown.
    maxmemory: int | None = None


class NodeRef(NamedTuple):
    """A node in a step: its endpoint, and its inventory host for messages."""

    endpoint: str
    host: str

    def __str__(self) -> str:
        return self.host

    @staticmethod
    def find(endpoint: str, hosts: Mapping[str, str]) -> NodeRef:
        """`hosts` is {endpoint: inventory host}. A node that is not in the inventory is named by its endpoint."""
        return NodeRef(endpoint, hosts.get(endpoint, endpoint))


@dataclass(frozen=True)
class ClusterSpec:
    name: str
    nodes: Annotated[Sequence[Member], OPAQUE]
    # Per primary.
    replicas: int
    # Whether new primaries get slots, and surplus ones give theirs up.
    rebalance: bool
    # The nodes to remove.
    leaving: Annotated[Sequence[Member], OPAQUE] = field(default_factory=list)

    @property
    def members(self) -> list[Member]:
        return [*self.nodes, *self.leaving]

    @property
    def hosts(self) -> dict[str, str]:
        """{endpoint: inventory host} of the declared and the leaving nodes."""
        return {each.endpoint: each.host for each in self.members}


@dataclass(frozen=True)
class ClusterOptions:
    """The options of the module redis_cluster, which documents them."""

    cluster: ClusterSpec
    password: Secret
    balance: Metric = ""
    stop: bool = False
    poll: int = 10
    timeout: int = 86400
    total: int = 0
    confirm: list[str] = field(default_factory=list)
