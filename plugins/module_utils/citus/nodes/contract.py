"""Types for adding and removing Citus nodes: desired state, observed state and planned steps."""

from __future__ import annotations

import typing

from ..contract import Cluster, Node


class Worker(Node):
    state: str
    shards: bool
    # With high availability: the group's number, and all hosts that can be its primary.
    group: int | None
    members: list[Node]


class Want(typing.TypedDict):
    coordinator: Node
    nodes: list[Worker]
    rebalance: bool
    shard_transfer_mode: str
    # By endpoint.
    free_bytes: dict[str, int]
    timeout: int
    poll: int
    verify: bool
    check: bool


class Have(Cluster):
    # The number of moves that a rebalance would make.
    uneven: int


class _Do(typing.TypedDict):
    do: str


class Step(_Do, total=False):
    endpoint: str
    was: str | None
    # Endpoints of the nodes to drain.
    off: list[str]
    bytes: int
    rebalance: bool
