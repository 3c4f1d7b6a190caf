"""Plan the steps that distribute tables as the inventory declares. Table names include the schema. Does no I/O."""

from __future__ import annotations

from collections.abc import Iterator, Mapping

from ...host.errors import Refused
from ...host.findings import Finding
from ...host.formatting import find_closest_name, format_pg_size
from ...host.quoting import quote_literal
from ..spec import strip_public_schema
from . import keys
from .keys import Group, quote_regclass
from .observe import TablesState
from .spec import Table, qualify_table_name
from .steps import DistributeTable, MakeReferenceTable, TableStep

# Citus's keywords for colocate_with. Any other value names a table or a colocation group.
DEFAULT, ALONE = "default", "none"


def plan_table_distribution(tables: Mapping[str, Table], state: TablesState) -> list[TableStep]:
    """Return the ordered steps that create the declared distributed and reference tables. Raises Refused."""
    groups = _build_colocation_groups(tables, state)
    existing = {name: table for name, table in tables.items() if name in state.tables}
    problems = [
        problem
        for name, table in existing.items()
        for problem in _find_differences_from_inventory(name, table, groups, state)
    ]
    pending = {
        name: table for name, table in existing.items() if state.tables[name].type == "local" and table.type != "local"
    }
    problems += keys.find_keys_blocking_distribution(pending, tables, groups, state)
    if problems:
        raise Refused(*problems)
    return list(_build_distribution_steps(pending, groups, state))


def _build_colocation_groups(tables: Mapping[str, Table], state: TablesState) -> dict[str, Group]:
    """Return the colocation group of each distributed table."""
    distributed = {name: table for name, table in tables.items() if table.type == "distributed"}
    heads = {name: _resolve_colocation(name, distributed, tables, state) for name in distributed}
    groups: dict[str, Group] = {}
    for name, head in heads.items():
        members = [each for each in distributed if heads[each] == head]
        _reject_misspelled_colocate_with(head, members, distributed)
        counts = sorted({count for each in members if (count := distributed[each].shard_count)})
        if len(counts) > 1:
            found = ", ".join(strip_public_schema(each) for each in members)
            raise Refused(
                Finding(
                    "CITUS_SHARD_COUNT_CONFLICT",
                    f"{found} are colocated and need the same shard_count, but are declared with the shard counts "
                    f"{counts}",
                    subject="citus_tables",
                )
            )
        default = head in distributed and (distributed[head].colocate_with or DEFAULT) == DEFAULT
        groups[name] = Group(head, default, counts[0] if counts else None)
    return groups


def _resolve_colocation(
    name: str, distributed: Mapping[str, Table], tables: Mapping[str, Table], state: TablesState
) -> str:
    """Return the name that identifies a table's colocation group.

    A table's `colocate_with` can name another table, which can name a third. The result is the last name in that chain.
    """
    seen = [name]
    while True:
        to = distributed[seen[-1]].colocate_with or DEFAULT
        if to in (DEFAULT, ALONE):
            return seen[-1]
        where = f"citus_tables.{strip_public_schema(seen[-1])}.colocate_with"
        if qualify_table_name(to) in tables and qualify_table_name(to) not in distributed:
            raise Refused(
                Finding(
                    "CITUS_COLOCATION_TARGET_NOT_DISTRIBUTED",
                    f"{where} is {to}, a {tables[qualify_table_name(to)].type} table; only distributed tables can be "
                    "colocated",
                )
            )
        if qualify_table_name(to) in seen:
            raise Refused(
                Finding(
                    "CITUS_COLOCATION_CYCLE",
                    f"{where} forms a cycle: "
                    f"{', '.join(strip_public_schema(each) for each in seen)}; remove colocate_with from one of these "
                    "tables",
                )
            )
        if qualify_table_name(to) not in distributed:
            return qualify_table_name(to) if _is_distributed(qualify_table_name(to), state) else to
        seen.append(qualify_table_name(to))


def _reject_misspelled_colocate_with(head: str, members: list[str], distributed: Mapping[str, Table]) -> None:
    near = find_closest_name(head, [strip_public_schema(name) for name in distributed if name not in members], 0.8)
    if len(members) == 1 and near and head not in distributed:
        raise Refused(
            Finding(
                "CITUS_COLOCATION_TARGET_UNKNOWN",
                f"citus_tables.{strip_public_schema(members[0])}.colocate_with is {head}, which is not a table; did "
                f"you mean {near}?",
            )
        )


def _find_distributed_table_in_colocation_group(
    head: str, groups: Mapping[str, Group], state: TablesState
) -> str | None:
    """Return the first already distributed table of a colocation group, or None."""
    members = [name for name, group in groups.items() if group.head == head]
    return next((name for name in [head, *members] if _is_distributed(name, state)), None)


def _is_distributed(name: str, state: TablesState) -> bool:
    return name in state.tables and state.tables[name].type == "distributed"


def _find_differences_from_inventory(
    name: str, table: Table, groups: Mapping[str, Group], state: TablesState
) -> Iterator[Finding]:
    """Yield each difference between a table and the inventory that needs a manual fix, with the SQL for it."""
    current = state.tables[name]
    if current.partition_of:
        yield Finding(
            "CITUS_TABLE_IS_PARTITION",
            f"{strip_public_schema(name)} is a partition; declare its parent table "
            f"{strip_public_schema(current.partition_of)} instead",
        )
        return
    if not current.is_table:
        yield Finding(
            "CITUS_RELATION_NOT_TABLE", f"{strip_public_schema(name)} is not a table, so it cannot be distributed"
        )
        return
    if current.type == "local":
        return
    if current.type != table.type:
        again = "" if table.type == "local" else ", then rerun"
        kind = {"distributed": f"distributed by {current.column}"}.get(current.type, f"a {current.type} table")
        undo = f"SELECT undistribute_table({quote_regclass(name, state)})"
        yield Finding(
            "CITUS_TABLE_TYPE_MISMATCH",
            f"table {strip_public_schema(name)} is {kind}, but is declared as "
            f"{table.type} in citus_tables; to make it a local table, run {undo}{again}",
            keys.RECREATES_TABLE,
        )
        return
    if table.type == "distributed":
        yield from _find_differences_in_distribution(name, table, groups, state)


def _find_differences_in_distribution(
    name: str, table: Table, groups: Mapping[str, Group], state: TablesState
) -> Iterator[Finding]:
    current = state.tables[name]
    if current.column != table.column:
        yield Finding(
            "CITUS_DISTRIBUTION_COLUMN_MISMATCH",
            f"{strip_public_schema(name)} is distributed by {current.column}, "
            f"but citus_tables declares the column {table.column}; to redistribute the table, run SELECT "
            f"alter_distributed_table({quote_regclass(name, state)}, distribution_column := "
            f"{quote_literal(table.column or '', for_shell=False)})",
            keys.RECREATES_TABLE,
        )
    group = groups[name]
    first = _find_distributed_table_in_colocation_group(group.head, groups, state) or name
    if name == first and group.shards and current.shards != group.shards:
        yield Finding(
            "CITUS_SHARD_COUNT_MISMATCH",
            f"{strip_public_schema(name)} has {current.shards} shards, but "
            f"citus_tables declares {group.shards}; to change the shard count, run SELECT "
            f"alter_distributed_table({quote_regclass(name, state)}, shard_count := {group.shards}, "
            "cascade_to_colocated := true)",
            keys.RECREATES_TABLE,
        )
    if name != first and state.tables[first].colocation != current.colocation:
        yield Finding(
            "CITUS_TABLE_NOT_COLOCATED",
            f"{strip_public_schema(name)} is not colocated with {strip_public_schema(first)}, although "
            "citus_tables declares them as colocated; to colocate them, run SELECT "
            f"alter_distributed_table({quote_regclass(name, state)}, colocate_with := "
            f"{quote_regclass(first, state)})",
            keys.RECREATES_TABLE,
        )
    elif name == first and not group.default:
        yield from _find_unwanted_colocation(name, groups, state)


def _find_unwanted_colocation(name: str, groups: Mapping[str, Group], state: TablesState) -> Iterator[Finding]:
    """Yield an error if Citus has colocated this table with tables that the inventory declares as separate from it."""
    for head in {group.head: None for group in groups.values() if not group.default}:
        other = _find_distributed_table_in_colocation_group(head, groups, state)
        same = other and state.tables[other].colocation == state.tables[name].colocation
        if other and same and head != groups[name].head and other > name:
            yield Finding(
                "CITUS_COLOCATION_UNWANTED",
                f"{strip_public_schema(other)} is colocated with {strip_public_schema(name)}, but citus_tables "
                "puts them in different colocation groups; to separate them, run SELECT "
                f"alter_distributed_table({quote_regclass(other, state)}, colocate_with := 'none')",
                keys.RECREATES_TABLE,
            )


def _build_distribution_steps(
    pending: Mapping[str, Table], groups: Mapping[str, Group], state: TablesState
) -> Iterator[TableStep]:
    """Yield a step for each table to distribute or to make a reference table, in foreign key order.

    The first table of a colocation group sets the shard count, and the others are colocated with it.
    """
    placed = {
        group.head: _find_distributed_table_in_colocation_group(group.head, groups, state) for group in groups.values()
    }
    for name in keys.sort_by_dependencies(pending, state):
        settings = keys.choose_session_settings(name, pending, state)
        oid = state.tables[name].oid
        if pending[name].type == "reference":
            yield MakeReferenceTable(name, oid, settings)
            continue
        group = groups[name]
        to = placed[group.head]
        yield DistributeTable(
            name,
            oid,
            settings,
            column=str(pending[name].column),
            colocate_with=state.tables[to].quoted if to else DEFAULT if group.default else ALONE,
            colocated_table=to,
            shard_count=None if to else group.shards,
        )
        placed[group.head] = to or name


def collect_table_warnings(tables: Mapping[str, Table], state: TablesState) -> list[Finding]:
    """Return warnings about the tables in the inventory.

    They cover tables that do not exist, lack a replica identity, will block writes while being distributed, or have
    left unused rows on the coordinator.
    """
    found = []
    if missing := [strip_public_schema(name) for name in tables if name not in state.tables]:
        problem = f"these tables do not exist yet: {', '.join(missing)}; rerun after the application has created them"
        found.append(Finding("CITUS_TABLE_MISSING", problem))
    existing = {
        name: state.tables[name] for name, table in tables.items() if name in state.tables and table.type != "local"
    }
    found += [
        Finding(
            "CITUS_REPLICA_IDENTITY_MISSING",
            f"{strip_public_schema(name)} has no primary key or replica identity, so its shards cannot be moved; run "
            f"ALTER TABLE {table.quoted} REPLICA IDENTITY FULL",
        )
        for name, table in existing.items()
        if not table.has_replica_identity
    ]
    if to_copy := [name for name, table in existing.items() if table.bytes and table.type == "local"]:
        problem = f"writes are blocked while these tables are copied: {_format_sizes(to_copy, state)}"
        found.append(Finding("CITUS_DISTRIBUTION_BLOCKS_WRITES", problem))
    if leftovers := [name for name, table in existing.items() if table.bytes and table.type != "local"]:
        statements = (
            f"SELECT truncate_local_data_after_distributing_table({quote_regclass(name, state)})" for name in leftovers
        )
        problem = (
            "the coordinator still stores unused local copies of the rows that these tables had before they were "
            f"distributed: {_format_sizes(leftovers, state)}; to delete them, log in as their owner, because a "
            f"superuser would run their triggers, and run {'; '.join(statements)}"
        )
        found.append(Finding("CITUS_LEFTOVER_LOCAL_ROWS", problem))
    return [finding.as_warning() for finding in found]


def find_undeclared_tables(tables: Mapping[str, Table], state: TablesState) -> Iterator[Finding]:
    """Yield a warning about the distributed and reference tables that the inventory does not list."""
    names = [
        strip_public_schema(name)
        for name, table in sorted(state.tables.items())
        if name not in tables and table.type in ("distributed", "reference") and not table.partition_of
    ]
    if names:
        yield Finding(
            "CITUS_TABLE_UNDECLARED",
            f"these tables are not in citus_tables and stay distributed: {', '.join(names)}",
            "List them there. If your migrations distribute all tables, set `citus_tables: {}`",
        ).as_warning()


def _format_sizes(names: list[str], state: TablesState) -> str:
    return ", ".join(f"{strip_public_schema(name)} ({format_pg_size(state.tables[name].bytes)})" for name in names)
