"""The desired distribution of tables, and its validation for both the inventory and the module. Does no I/O."""

from __future__ import annotations

import dataclasses
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field
from typing import Literal, get_args

from ...host import records
from ...host.errors import Refused
from ...host.findings import Finding
from ...host.formatting import format_spelling_hint
from ..spec import Connection

TableType = Literal["distributed", "reference", "local"]


@dataclass(frozen=True)
class Table:
    """An entry of citus_tables."""

    type: TableType = "distributed"
    column: str | None = None
    colocate_with: str | None = None
    shard_count: int | None = None


KEYS = tuple(each.name for each in dataclasses.fields(Table))


@dataclass(frozen=True)
class _Tables:
    # citus_tables as written in the inventory; see parse_tables().
    tables: dict[str, object]


@dataclass(frozen=True)
class TablesSpec(Connection, _Tables):
    """The options of the module citus_table, which documents them."""


@dataclass(frozen=True)
class TablesResult:
    """The result of the module citus_table, which documents it."""

    changed: bool = False
    steps: list[str] = field(default_factory=list)
    notes: list[str] = field(default_factory=list)


def qualify_table_name(name: str) -> str:
    """Return a schema-qualified table name. The default schema is `public`."""
    return name if "." in str(name) else f"public.{name}"


def parse_tables(tables: Mapping[str, object]) -> dict[str, Table]:
    """Return citus_tables by qualified name. Raises Refused with all validation errors."""
    if errors := [error.about("citus_tables") for error in validate_tables(tables)]:
        raise Refused(*errors)
    return {qualify_table_name(name): records.load(Table, table) for name, table in tables.items()}


def validate_tables(tables: Mapping[str, object]) -> Iterator[Finding]:
    """Yield the errors in citus_tables."""
    names = [qualify_table_name(name) for name in tables]
    for name, table in tables.items():
        if isinstance(table, Mapping):
            yield from _validate_table(name, table, names)
        else:
            yield Finding("VAR_WRONG_TYPE", f"{name} must be a mapping with the key `type`, not {table!r}")
    for name, qualified in zip(tables, names):
        if name != qualified and qualified in tables:
            problem = f"{qualified} is declared both with and without its schema; remove one entry"
            yield Finding("CITUS_TABLE_DUPLICATE", problem)


def _validate_table(name: str, table: Mapping[str, object], names: list[str]) -> Iterator[Finding]:
    for key in table:
        if key not in KEYS:
            yield Finding("VAR_UNKNOWN_KEY", f"{name} has an unknown key '{key}'{format_spelling_hint(key, KEYS)}")
    kind, types = table.get("type", "distributed"), get_args(TableType)
    if kind not in types:
        yield Finding("VAR_INVALID_CHOICE", f"{name} has an invalid type {kind!r}; use {' or '.join(types)}")
    elif kind == "distributed":
        yield from _validate_distributed_table(name, table, names)
    else:
        for key in ("column", "colocate_with", "shard_count"):
            if table.get(key) is not None:
                yield Finding(
                    "CITUS_TABLE_OPTION_NOT_APPLICABLE",
                    f"{name} is a {kind} table, so {key} does not apply; remove that key, or set `type: distributed`",
                )


def _validate_distributed_table(name: str, table: Mapping[str, object], names: list[str]) -> Iterator[Finding]:
    if not isinstance(table.get("column"), str):
        yield Finding("CITUS_DISTRIBUTION_COLUMN_REQUIRED", f"{name} has no distribution column; set `column`")
    count, group = table.get("shard_count"), table.get("colocate_with")
    if count is not None and (isinstance(count, bool) or not isinstance(count, int) or not 1 <= count <= 64000):
        problem = f"{name} has an invalid shard_count {count!r}; use an integer from 1 to 64000"
        yield Finding("CITUS_SHARD_COUNT_INVALID", problem)
    if group is not None and not isinstance(group, str):
        problem = f"{name} has an invalid colocate_with {group!r}; use the name of a table or colocation group"
        yield Finding("VAR_WRONG_TYPE", problem)
    if count is not None and isinstance(group, str) and qualify_table_name(group) in names:
        problem = f"{name} inherits its shard_count from {group}; remove shard_count or colocate_with"
        yield Finding("CITUS_SHARD_COUNT_INHERITED", problem)
