"""The options of the module redis_promote, and the state from which it plans."""

from __future__ import annotations

from dataclasses import dataclass, field
from typing import Annotated

from ...host.records import OPAQUE, Secret
from ..backups import Baseline
from ..clocks import Offset
from ..source_spec import Source, SourceState
from ..topology import Deployment, Node, NodeState, View


@dataclass(frozen=True)
class Monitor:
    """The configuration that the Sentinels need for the promoted deployment."""

    quorum: int
    settings: dict[str, str]
    auth_pass: Secret = field(repr=False)
    sentinel_passwords: list[Secret] = field(repr=False)


@dataclass(frozen=True)
class PromotionSpec:
    deployment: Annotated[Deployment, OPAQUE]
    source: Source
    password: Secret
    last_backup: Baseline | None = None
    monitor: Monitor | None = None
    is_local: bool = False
    confirm: list[str] = field(default_factory=list)


@dataclass(frozen=True)
class PromotionState:
    view: View
    # The endpoint of the member that replicates the source.
    follower: str
    source: SourceState
    # Whether the source accepts CLIENT PAUSE WRITE.
    can_pause: bool = False
    # The source's current min-replicas-to-write, or None if raising it is forbidden or would not stop all writes.
    source_min_replicas: int | None = None
    # The same for each of the source's own replicas, by endpoint. None also if the replica is unreachable.
    source_replicas: dict[str, int | None] = field(default_factory=dict)
    # The follower's min-replicas-to-write and maxmemory, and the memory that it needs as a primary.
    min_replicas: int = 0
    maxmemory: int = 0
    needed_bytes: int = 0
    # The Sentinels that can be configured from this host. The tasks after the promotion configure the others.
    sentinels: list[Node] = field(default_factory=list)
    # The clocks of the follower and the source, if known.
    clock: Offset | None = None
    source_clock: Offset | None = None

    @property
    def node(self) -> NodeState:
        return self.view.nodes[self.follower]


@dataclass(frozen=True)
class PromotionResult:
    changed: bool = False
    steps: list[str] = field(default_factory=list)
    # What the operator must know and do next.
    report: list[str] = field(default_factory=list)
