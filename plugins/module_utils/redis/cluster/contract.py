"""Types for the desired state, the observed state and the steps of a Redis Cluster."""

from __future__ import annotations

import typing

from ..topology import Node


class Member(Node):
    """A node in the inventory. `machine` and `zone` are its failure domains."""

    endpoint: str
    bus_port: int
    machine: str
    zone: str
    # as declared, in bytes
    maxmemory: int


class Want(typing.TypedDict):
    name: str
    nodes: list[Member]
    # per primary
    replicas: int
    # whether new primaries get slots, and surplus ones give theirs up
    rebalance: bool
    # nodes to remove
    leaving: list[Member]


class NodeEntry(typing.TypedDict):
    """One line of CLUSTER NODES."""

    endpoint: str
    flags: list[str]
    # the id of its primary, '' for a primary
    of: str
    # the config epoch; the higher epoch wins a slot conflict
    epoch: int
    linked: bool
    slots: list[str]


class OpenSlot(typing.TypedDict):
    """A hash slot that is being migrated. `state` is importing or migrating, and `node` is the other node's ID."""

    slot: int
    state: str
    node: str


class _Answers(typing.TypedDict):
    answers: bool


class NodeView(_Answers, total=False):
    """The state that one node reports. An unreachable node has only `answers` and `why`. Sizes are in bytes."""

    why: str
    id: str
    # whether CLUSTER INFO reports cluster_state:ok
    ok: bool
    epoch: int
    knows: dict[str, NodeEntry]
    open: list[OpenSlot]
    keys: int
    # whether the replication link is up, and whether the node is synchronizing or loading
    linked: bool
    syncs: bool
    offset: int
    version: str
    # memory of the keys, including their hash tables
    memory: int
    # other memory that counts towards maxmemory, and the unused part of the replication backlog
    overhead: int
    backlog_room: int
    # 0 means no limit
    maxmemory: int
    evicted: int
    # a primary's function libraries, {name: digest of the code}; None if they cannot be listed
    libraries: dict[str, str] | None
    # only observed before a migration: names of enabled ACL users, and {slot: number of keys}
    users: list[str]
    slot_keys: dict[int, int]
    # of a stopped node: whether it has a nodes.conf that lists other nodes
    is_member: bool
    # {slot: number of keys} for open and unassigned slots
    held: dict[int, int]


class Have(typing.TypedDict):
    """The observed state of a Redis Cluster: what each node reports about the cluster, keyed by "address port"."""

    nodes: dict[str, NodeView]


class _Do(typing.TypedDict):
    do: str


class Step(_Do, total=False):
    """One planned change to a Redis Cluster.

    `at` is the endpoint that receives the command. `to` is the target of a transfer, and `of` is a primary.
    """

    at: str
    to: str
    of: str
    nodes: list[str]
    slots: list[str]
    # the ID of the node to forget
    id: str
    # function libraries to copy, and those of them that the target has with different code
    libraries: list[str]
    conflicts: list[str]
    # added for the guard: all moves of the plan
    moves: list[Step]
