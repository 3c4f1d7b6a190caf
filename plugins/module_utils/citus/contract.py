"""Types for the observed state of a Citus cluster. An endpoint is "address port", spelled as in pg_dist_node."""

from __future__ import annotations

import typing


class Node(typing.TypedDict):
    host: str
    address: str
    port: int


class NodeState(typing.TypedDict):
    # 0 for the coordinator.
    group: int | None
    active: bool
    # Whether the node has the current metadata.
    synced: bool
    # pg_dist_node.shouldhaveshards
    takes: bool


class _Reachable(typing.TypedDict, total=False):
    read_only: bool


class Answer(_Reachable):
    ok: bool
    message: str
    extension: str | None
    wal_level: str | None


class Local(Answer):
    name: str


class Shards(typing.TypedDict):
    count: int
    # None if any node is unreachable.
    bytes: int | None


class Job(typing.TypedDict):
    id: int
    state: str


class Server(typing.TypedDict):
    extension: str
    group: int
    port: int


class Metadata(typing.TypedDict):
    """The Citus metadata and shard tables of one node.

    Shard IDs are separated by spaces, because Ansible is slow with long lists.
    """

    group: int
    # {address, port, group, id, synced} for each row of pg_dist_node.
    nodes: list[dict]
    # {group: shard IDs}. A worker reports only its own group.
    placements: dict[str, str]
    # {group: number of shards that have no other placement}
    sole_copies: dict[str, int]
    # IDs of the shard tables that exist on this node.
    shard_tables: str
    # Whether a background job moves shards. Only the coordinator has such jobs.
    is_rebalancing: bool


class Cluster(Server):
    # By endpoint, for the workers that respond. The coordinator's key is cluster.COORDINATOR.
    metadata: dict[str, Metadata]
    nodes: dict[str, NodeState]
    job: Job | None
    answers: dict[str, Answer]
    shards: dict[str, Shards]
    # Tables without a replica identity.
    bare: list[str]
    local: Local


_FromTo = typing.TypedDict("_FromTo", {"from": str, "to": str})


class Move(_FromTo):
    tables: list[str]
    bytes: int
