"""The request for a rebalance of a Citus cluster."""

from __future__ import annotations

from dataclasses import dataclass, field

from ..spec import MoveOptions, Node, map_endpoints_to_hosts
from ..state import Move, MoveProgress


@dataclass(frozen=True)
class RebalanceSpec(MoveOptions):
    """The options of the module citus_rebalance, which documents them."""

    nodes: list[Node] = field(default_factory=list)
    stop: bool = False
    strategy: str = ""

    @property
    def hosts(self) -> dict[str, str]:
        """{endpoint: inventory name}, with the coordinator first."""
        return map_endpoints_to_hosts(self.nodes)


@dataclass(frozen=True)
class RebalanceResult:
    """The result of the module citus_rebalance, which documents it."""

    changed: bool = False
    steps: list[str] = field(default_factory=list)
    notes: list[str] = field(default_factory=list)
    moves: list[Move] = field(default_factory=list)
    progress: MoveProgress | None = None
