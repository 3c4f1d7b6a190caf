"""Types for the Patroni service of a Citus node. A group is one primary with its standbys."""

from __future__ import annotations

import typing


class Patroni(typing.TypedDict):
    """The desired Patroni service, and the facts about the cluster that only the controller has."""

    unit: str
    # Path of Patroni's configuration file.
    config: str
    scope: str
    group: int
    # Port of the REST API.
    port: int
    # Patroni's dynamic configuration, which is stored in etcd for each group.
    settings: dict
    # The inventory names of all Citus nodes, and of the members of this node's group.
    hosts: list[str]
    members: list[str]
    # Whether this node holds or creates the group's data. Irrelevant once Patroni manages the node.
    is_primary: bool
    is_moving_shards: bool


class Control(typing.TypedDict):
    """Values from pg_controldata."""

    system_id: str
    # {setting: its value on the primary}, for the settings that must not be lower on a standby.
    limits: dict[str, int]


class FoundPatroni(typing.TypedDict):
    # Whether the Patroni unit is enabled or running.
    is_managed: bool
    is_running: bool
    # The dynamic configuration that this node has applied, or None.
    settings: dict | None
    # None without an initialized data directory.
    control: Control | None
    has_standby_signal: bool
    is_moving_shards: bool


class Group(typing.NamedTuple):
    """Patroni's view of a group. Members that are down disappear from it after Patroni's ttl."""

    # Empty if no leader is running.
    leader: str
    members: list[str]
    streaming: list[str]
    # The standbys that Patroni may promote: the synchronous ones or, with asynchronous replication, all streaming ones.
    candidates: list[str]
    is_paused: bool
