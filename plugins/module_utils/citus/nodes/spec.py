"""The desired nodes of a Citus cluster."""

from __future__ import annotations

from dataclasses import dataclass, field

from ...host.files import Diff
from ...host.findings import Finding
from ..spec import MoveOptions, Node, Presence, map_endpoints_to_hosts
from ..state import MoveProgress


@dataclass(frozen=True)
class Worker(Node):
    state: Presence = "present"
    # Whether the worker may hold shards.
    shards: bool = True
    # With high availability: the group's number, and all hosts that can be its primary.
    group: int | None = None
    members: list[Node] = field(default_factory=list)


@dataclass(frozen=True)
class _Nodes:
    coordinator: Node
    nodes: list[Worker]


@dataclass(frozen=True)
class NodesSpec(MoveOptions, _Nodes):
    """The options of the module citus_node, which documents them."""

    rebalance: bool = False
    # By endpoint.
    free_bytes: dict[str, int] = field(default_factory=dict)
    verify: bool = False

    @property
    def hosts(self) -> dict[str, str]:
        """{endpoint: inventory name}, with the coordinator first."""
        return map_endpoints_to_hosts([self.coordinator, *self.nodes])

    @property
    def present(self) -> list[Worker]:
        return [node for node in self.nodes if node.state == "present"]

    @property
    def absent(self) -> list[Worker]:
        return [node for node in self.nodes if node.state == "absent"]


@dataclass(frozen=True)
class NodesResult:
    """The result of the module citus_node, which documents it."""

    changed: bool = False
    steps: list[str] = field(default_factory=list)
    notes: list[str] = field(default_factory=list)
    # None if the cluster does not exist yet.
    health: list[Finding] | None = None
    diff: list[Diff] = field(default_factory=list)
    progress: MoveProgress | None = None
