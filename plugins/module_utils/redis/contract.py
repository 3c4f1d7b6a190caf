"""Types for a deployment and for the state that its instances and Sentinels report."""

from __future__ import annotations

import typing


class _Node(typing.TypedDict):
    host: str
    address: str
    port: int


class Node(_Node, total=False):
    # Its second endpoint (plaintext or TLS), which other members may still use during a TLS migration.
    other: str


class Deployment(typing.TypedDict, total=False):
    """The members and mode of a replicated or clustered Redis deployment; empty for a standalone instance.

    `me` and `initial` are endpoints in the form "address port".
    """

    name: str
    mode: str
    # The name under which Sentinels monitor it.
    monitor: str
    # one of LEVELS in redis/tls.py
    tls: str
    me: str | None
    initial: str | None
    nodes: list[Node]
    sentinels: list[Node]
    # replicas per primary, in a cluster
    replicas: int


class User(typing.TypedDict):
    name: str
    rules: str
    # A local service has a password file in `path`. Other users have password hashes in `digests`.
    path: str
    digests: list[str]


class _Answers(typing.TypedDict):
    answers: bool


class NodeState(_Answers, total=False):
    """The role, replication state and key count that a Redis instance reports in INFO.

    Offsets are bytes of the replication stream. An unreachable instance has only `answers` and `why`.
    """

    why: str
    role: str
    of: str | None
    link: bool
    syncs: bool
    loading: bool
    offset: int
    keys: int
    # the current and the previous replication ID; the latter is valid up to the offset `shared`
    history: list[str | None]
    shared: int
    # see DataSet in data_sets.py
    expired: int
    age: int | None
    uptime: int
    restores_id: bool
    # whether it is a primary only while a start guard downloads its data
    is_recovery_source: bool
    priority: int
    replicas: list[str]
    version: str
    run_id: str
    # only observed for a switchover
    settings: dict[str, int]


class SentinelReplica(typing.TypedDict):
    priority: int
    age: int
    flags: list[str]


class _MonitorState(_Answers):
    primary: str | None
    flags: list[str]
    replicas: list[str]


class SentinelState(_MonitorState, total=False):
    why: str
    # only observed for a switchover; `quorum` is the error of SENTINEL CKQUORUM, or "" on success
    quorum: str
    tilt: bool
    knows: dict[str, SentinelReplica]


class View(typing.TypedDict):
    """The states of a deployment's instances and Sentinels, by endpoint."""

    nodes: dict[str, NodeState]
    sentinels: dict[str, SentinelState]
