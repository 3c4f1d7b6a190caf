"""Check unique and foreign keys before tables are distributed, and order the tables by their dependencies. No I/O."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import dataclass

from ...host.findings import Finding
from ...host.quoting import quote_literal
from ..spec import strip_public_schema
from .observe import Distribution, ForeignKey, TablesState
from .spec import Table

# Follows each suggestion of undistribute_table() or alter_distributed_table(), which end with DROP TABLE ... CASCADE.
RECREATES_TABLE = (
    "That call drops objects that depend on the table, with only a notice: functions, other tables' policies, and "
    "columns of its row type. Compare `pg_dump --schema-only` before and after it, and create them again"
)


@dataclass(frozen=True)
class Group:
    """A Citus colocation group."""

    # The name that identifies it: that of one of its tables, or a group name.
    head: str
    # Whether it uses Citus's default colocation.
    default: bool
    # None if the inventory sets no shard count.
    shards: int | None


def find_keys_blocking_distribution(
    pending: Mapping[str, Table], tables: Mapping[str, Table], groups: Mapping[str, Group], state: TablesState
) -> list[Finding]:
    """Return the problems with columns and keys that prevent distributing the `pending` tables."""
    found: list[Finding] = []
    for name, table in pending.items():
        if table.type == "distributed":
            found += _check_distribution_columns(name, table, tables, groups, state)
    if not found:
        found += [problem for key in state.keys for problem in _check_foreign_key(key, pending, tables, groups, state)]
    found += [
        problem
        for name, table in pending.items()
        if table.type == "distributed"
        for problem in _check_citus_managed_local_table(name, state)
    ]
    cycle = _find_foreign_key_cycle(pending, state)
    if cycle and not found:
        found.append(
            Finding(
                "CITUS_FK_CYCLE",
                f"the foreign keys of {', '.join(strip_public_schema(name) for name in cycle)} form a "
                "cycle; drop one of the foreign keys, rerun the playbook, and add that key back",
            )
        )
    return found


def _check_distribution_columns(
    name: str, table: Table, tables: Mapping[str, Table], groups: Mapping[str, Group], state: TablesState
) -> Iterator[Finding]:
    current = state.tables[name]
    if table.column is None or table.column not in current.columns:
        yield Finding(
            "CITUS_COLUMN_NOT_FOUND",
            f"{strip_public_schema(name)} has no column {table.column}; its columns are {', '.join(current.columns)}",
        )
        return
    for key in current.unique:
        if table.column not in key.columns:
            kind = "primary key" if key.primary else "unique index"
            yield Finding(
                "CITUS_KEY_LACKS_DISTRIBUTION_COLUMN",
                f"the {kind} {key.name} of {strip_public_schema(name)} "
                f"({', '.join(key.columns)}) lacks the distribution column; change its columns to "
                f"({', '.join([table.column, *key.columns])})",
            )
    for other, group in groups.items():
        other_table = state.tables.get(other)
        if other == name:
            return
        if not other_table or group.head != groups[name].head:
            continue
        column = str(tables[other].column)
        kinds = current.columns[table.column], other_table.columns.get(column)
        if kinds[1] and kinds[0] != kinds[1]:
            yield Finding(
                "CITUS_COLOCATION_TYPE_MISMATCH",
                f"{strip_public_schema(name)} cannot be colocated with "
                f"{strip_public_schema(other)}: {table.column} is {kinds[0]} and {column} is {kinds[1]}, but the "
                "distribution columns must have the same type",
            )
            return


def _predict_citus_table_type(name: str, tables: Mapping[str, Table], state: TablesState) -> Distribution:
    """Return the Citus table type (local, reference or distributed) that a table will have after the run."""
    if name in tables and state.tables[name].type == "local":
        return tables[name].type
    return state.tables[name].type


def _check_foreign_key(
    key: ForeignKey,
    pending: Mapping[str, Table],
    tables: Mapping[str, Table],
    groups: Mapping[str, Group],
    state: TablesState,
) -> Iterator[Finding]:
    """Yield an error if a foreign key would be invalid in Citus once its tables are distributed."""
    one, other = key.table, key.referenced_table
    if one == other or (one not in pending and other not in pending):
        return
    link = f"{strip_public_schema(one)} references {strip_public_schema(other)} ({key.name})"
    kinds = _predict_citus_table_type(one, tables, state), _predict_citus_table_type(other, tables, state)
    if kinds == ("distributed", "distributed"):
        if any(groups[name].default for name in (one, other) if name in groups):
            return
        if one in groups and other in groups and groups[one].head != groups[other].head:
            yield Finding(
                "CITUS_FK_NOT_COLOCATED",
                f"table {link}, but the two tables are not colocated; set colocate_with: "
                f"{strip_public_schema(other)}, or drop the foreign key",
            )
        elif not _foreign_key_joins_distribution_columns(key, tables, state):
            yield Finding(
                "CITUS_FK_LACKS_DISTRIBUTION_COLUMN",
                f"table {link}, but this foreign key does not link the "
                "distribution columns of the two tables; add both columns to the foreign key",
            )
    elif kinds[0] == "distributed" and kinds[1] == "local":
        yield Finding(
            "CITUS_FK_DISTRIBUTED_TO_LOCAL",
            f"table {link}, but a distributed table cannot reference a local table; "
            "declare the local table with `type: reference` in citus_tables, or drop the foreign key",
        )
    elif kinds[1] == "distributed":
        yield Finding(
            "CITUS_FK_TO_DISTRIBUTED",
            f"table {link}, but a {kinds[0]} table cannot reference a distributed table; "
            "distribute both tables, or drop the foreign key",
        )
    elif kinds == ("reference", "local"):
        yield Finding(
            "CITUS_FK_REFERENCE_TO_LOCAL",
            f"table {link}, but a reference table cannot have a foreign key to a local "
            "table; declare the local table with `type: reference` in citus_tables, or drop the foreign key",
        )
    elif (
        kinds == ("local", "reference")
        and other in pending
        and _find_tables_linked_by_foreign_keys(other, state)
        & {name for name, table in pending.items() if table.type == "distributed"}
    ):
        yield Finding(
            "CITUS_FK_LOCAL_TO_REFERENCE",
            f"the local table {link}. This foreign key prevents distributing the "
            "related tables; drop the foreign key, rerun the playbook, and add the key back",
        )


def quote_regclass(name: str, state: TablesState) -> str:
    """Return a table's quoted name as an SQL literal, for use as a regclass argument."""
    return quote_literal(state.tables[name].quoted, for_shell=False)


def _foreign_key_joins_distribution_columns(key: ForeignKey, tables: Mapping[str, Table], state: TablesState) -> bool:
    def get_distribution_column(name: str) -> str | None:
        return tables[name].column if name in tables else state.tables[name].column

    columns = get_distribution_column(key.table), get_distribution_column(key.referenced_table)
    return any(pair == columns for pair in zip(key.columns, key.referenced_columns))


def _check_citus_managed_local_table(name: str, state: TablesState) -> Iterator[Finding]:
    """Yield an error if the table is a Citus-managed local table with foreign keys, which cannot be distributed.

    Citus starts to manage a local table when a foreign key links it to a reference table.
    """
    if state.tables[name].is_managed_local and _find_tables_linked_by_foreign_keys(name, state) != {name}:
        yield Finding(
            "CITUS_TABLE_IS_MANAGED_LOCAL",
            f"{strip_public_schema(name)} is a local table that Citus added to its "
            "metadata because of a foreign key; to undo that, run SELECT "
            f"undistribute_table({quote_regclass(name, state)}, cascade_via_foreign_keys := true), then rerun",
            RECREATES_TABLE,
        )


def _find_tables_linked_by_foreign_keys(name: str, state: TablesState) -> set[str]:
    """Return all tables connected to a table by foreign keys in either direction, including itself."""
    found, queue = {name}, [name]
    while queue:
        table = queue.pop()
        neighbours = {key.referenced_table for key in state.keys if key.table == table}
        neighbours |= {key.table for key in state.keys if key.referenced_table == table}
        queue += neighbours - found
        found |= neighbours
    return found


def choose_session_settings(name: str, pending: Mapping[str, Table], state: TablesState) -> dict[str, str]:
    """Return the session settings needed to distribute a table with its foreign keys."""
    referencing = [key.table for key in state.keys if key.referenced_table == name and key.table not in pending]
    has_local_referrer = any(state.tables[each].type == "local" for each in referencing)
    return {
        # When on, Citus converts linked tables to managed local tables. That preserves the key of a table that stays
        # local, but prevents distributing the others.
        "citus.enable_local_reference_table_foreign_keys": "on" if has_local_referrer else "off",
        # Linked tables must share one connection per node to see a reference table's uncommitted rows.
        "citus.multi_shard_modify_mode": "parallel"
        if _find_tables_linked_by_foreign_keys(name, state) == {name}
        else "sequential",
    }


def _find_tables_to_distribute_first(name: str, pending: Mapping[str, Table], state: TablesState) -> set[str]:
    """Return the tables that must be distributed before the table `name`, because its foreign keys reference them."""
    needs = {key.referenced_table for key in state.keys if key.table == name}
    return (needs & set(pending)) - {name}


def sort_by_dependencies(pending: Mapping[str, Table], state: TablesState) -> list[str]:
    """Sort tables so that each follows the tables that its foreign keys reference.

    Reference tables come first where possible. Tables in a cycle are omitted.
    """
    done: list[str] = []
    remaining = sorted(pending, key=lambda name: pending[name].type != "reference")
    while remaining:
        ready = [name for name in remaining if not _find_tables_to_distribute_first(name, pending, state) - set(done)]
        if not ready:
            break
        done.append(ready[0])
        remaining.remove(ready[0])
    return done


def _find_foreign_key_cycle(pending: Mapping[str, Table], state: TablesState) -> list[str]:
    done = sort_by_dependencies(pending, state)
    return [name for name in pending if name not in done]
