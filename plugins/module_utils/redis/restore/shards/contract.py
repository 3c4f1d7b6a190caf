"""What is wanted of a restore into a cluster, what its nodes are, and what is done about it."""

from __future__ import annotations

import typing

from ansible_collections.cistern.core.plugins.module_utils.redis.cluster.contract import NodeView


class Want(typing.TypedDict):
    name: str
    # where the instance of this host is reached, and who is who: {endpoint: host}
    me: str
    hosts: typing.Mapping[str, str]
    # the backup, {id, at, keys, parts, lacks}; one that is no cluster's has neither parts nor lacks
    snapshot: dict[str, typing.Any]
    # as of a restore into one primary
    only: list[str]
    without: list[str]
    source: dict[str, typing.Any] | None
    confirm: list[str]


class Journal(typing.TypedDict, total=False):
    """What a restore that has begun remembers on the disk of the host that does it."""

    # {endpoint: {user: its rules}}, as they were before their writes were refused
    users: dict[str, dict[str, list[str]]]
    # as of a restore into one primary; `snapshot` is there when the way back is saved
    snapshot: str
    way_back: str


class Have(typing.TypedDict):
    """`nodes` are of each endpoint of the deployment, `settings` those of the instance of this host."""

    nodes: dict[str, NodeView]
    # whether users are kept from writing, by this host or another one
    closed: bool
    settings: dict[str, str]
    journal: Journal | None


class _Do(typing.TypedDict):
    do: str


class Step(_Do, total=False):
    part: int
