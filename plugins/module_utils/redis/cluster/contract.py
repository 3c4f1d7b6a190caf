"""What is wanted of a Redis Cluster, what its nodes say, and what is done about it."""

from __future__ import annotations

import typing

from ..contract import Node


class Member(Node):
    """An instance that is declared. `machine` and `zone` are where it stands; the bus has a port of its own."""

    endpoint: str
    bus_port: int
    machine: str
    zone: str
    # as declared, in bytes
    maxmemory: int


class Want(typing.TypedDict):
    name: str
    nodes: list[Member]
    # of each primary
    replicas: int
    # whether new primaries get slots, and surplus ones give theirs up
    rebalance: bool
    # members that are to be taken away
    leaving: list[Member]


class Known(typing.TypedDict):
    """What a node says of a node, itself included: a line of CLUSTER NODES."""

    endpoint: str
    flags: list[str]
    # the id of its primary, '' for a primary
    of: str
    # of its slots: the higher one is the later
    epoch: int
    linked: bool
    slots: list[str]


class OpenSlot(typing.TypedDict):
    """A slot that a node has marked as on its way; `state` is importing or migrating, `node` the other end's id."""

    slot: int
    state: str
    node: str


class _Answers(typing.TypedDict):
    answers: bool


class NodeView(_Answers, total=False):
    """What a node says; one that does not answer has a `why` alone. Sizes are in bytes."""

    why: str
    id: str
    # whether it serves: CLUSTER INFO, cluster_state
    ok: bool
    epoch: int
    knows: dict[str, Known]
    open: list[OpenSlot]
    keys: int
    # as a replica: its link, and whether it copies all data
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
    # keys that it has in slots which are in question, {slot: number}
    held: dict[int, int]


class Have(typing.TypedDict):
    """Each by its endpoint."""

    nodes: dict[str, NodeView]


class _Do(typing.TypedDict):
    do: str


class Step(_Do, total=False):
    """`at` is the endpoint of the node that is told, `to` and `of` are others."""

    at: str
    to: str
    of: str
    nodes: list[str]
    slots: list[str]
    # the id of a member that is forgotten
    id: str
    # function libraries to copy, and those of them that the target has with different code
    libraries: list[str]
    conflicts: list[str]
    # added for the guard: all moves of the plan
    moves: list[Step]
