"""Types for the desired state, observed state and steps of table distribution. Table names include the schema."""

from __future__ import annotations

import typing

from ..contract import Server


class Table(typing.TypedDict):
    type: str
    column: str | None
    colocate_with: str | None
    shard_count: int | None


# citus_tables as written in the inventory, without defaults.
Want = dict[str, dict[str, typing.Any]]


class Group(typing.TypedDict):
    """A Citus colocation group. `head` identifies it: the name of one of its tables, or a group name."""

    head: str
    default: bool
    shards: int | None


class Unique(typing.TypedDict):
    name: str
    primary: bool
    columns: list[str]


class Found(typing.TypedDict):
    oid: int
    quoted: str
    bytes: int
    identified: bool
    partition_of: str | None
    colocation: int | None
    column: str | None
    shards: int | None
    # "table", or "other" for views and foreign tables.
    kind: str
    type: str
    # Whether it is a Citus-managed local table.
    managed: bool
    columns: dict[str, str]
    unique: list[Unique]


class Key(typing.TypedDict):
    name: str
    table: str
    to: str
    columns: list[str]
    to_columns: list[str]


class Have(Server):
    tables: dict[str, Found]
    keys: list[Key]


class _Do(typing.TypedDict):
    do: str


_With = typing.TypedDict("_With", {"with": str}, total=False)


class Step(_Do, _With, total=False):
    table: str
    oid: int
    column: str
    beside: str | None
    shards: int | None
    settings: dict[str, str]
