"""Types for the request, the observed state and the steps of a cluster restore."""

from __future__ import annotations

import typing

from ...cluster.state import NodeView


class Want(typing.TypedDict):
    name: str
    # the local endpoint, and {endpoint: inventory host}
    me: str
    hosts: typing.Mapping[str, str]
    # the backup, {id, at, keys, parts, lacks}; only a cluster backup has `parts` and `lacks` (missing slot ranges)
    snapshot: dict[str, typing.Any]
    # see ../contract.py
    include_patterns: list[str]
    exclude_patterns: list[str]
    source: dict[str, typing.Any] | None
    modules: str
    confirm: list[str]


class Journal(typing.TypedDict, total=False):
    """The saved progress of a Redis Cluster restore, stored on the host that runs the restore."""

    # {endpoint: {user: rules}} from before writes were blocked
    users: dict[str, dict[str, list[str]]]
    # see ../contract.py; `snapshot` is set once the previous data is backed up
    snapshot: str
    way_back: str


class Have(typing.TypedDict):
    """The observed state of a cluster before a restore.

    `nodes` has the views of all nodes by endpoint. `settings` are those of the local instance.
    """

    nodes: dict[str, NodeView]
    # whether a restore, from any host, has blocked writes
    closed: bool
    settings: dict[str, str]
    journal: Journal | None


class _Do(typing.TypedDict):
    do: str


class Step(_Do, total=False):
    part: int
