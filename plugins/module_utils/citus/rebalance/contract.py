"""Types for the request, observed state and steps of a rebalance."""

from __future__ import annotations

import typing

from ..contract import Cluster, Move, Node


class Want(typing.TypedDict):
    nodes: list[Node]
    stop: bool
    strategy: str
    shard_transfer_mode: str
    timeout: int
    poll: int


class Have(Cluster):
    # The moves that Citus plans.
    moves: list[Move]


class _Do(typing.TypedDict):
    do: str


_FromTo = typing.TypedDict("_FromTo", {"from": str, "to": str}, total=False)


class Step(_Do, _FromTo, total=False):
    job: int
    tables: list[str]
    bytes: int
