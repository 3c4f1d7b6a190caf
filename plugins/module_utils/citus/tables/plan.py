"""Plan the steps that distribute tables as the inventory declares. Does no I/O."""

import typing

from ...host.codes import add_context_to_message
from ...host.errors import Refused
from ...host.findings import Finding
from ...host.formatting import format_pg_size
from ...host.safety import Effect, Hazard
from ...host.formatting import find_closest_name
from ..client import strip_public_schema
from . import keys, validate
from .contract import Group, Have, Step, Table, Want
from .keys import quote_literal, quote_regclass
from .validate import qualify_table_name

# Citus's keywords for colocate_with. Any other value names a table or a colocation group.
DEFAULT, ALONE = "default", "none"
COPIES_ROWS = Hazard(
    Effect.BLOCKS_WRITES, safeguard="Writes to the table wait for one transaction, which keeps the original rows."
)
STEP_HAZARDS = {"reference": COPIES_ROWS, "distribute": COPIES_ROWS}


def plan_table_distribution(want: Want, have: Have) -> list[Step]:
    """Return the ordered steps that create the declared distributed and reference tables. Raises Refused."""
    tables = _validate_tables_and_apply_defaults(want)
    groups = _build_colocation_groups(tables, have)
    existing = {name: table for name, table in tables.items() if name in have["tables"]}
    problems = [
        text for name, table in existing.items() for text in _find_differences_from_inventory(name, table, groups, have)
    ]
    pending = {
        name: table
        for name, table in existing.items()
        if have["tables"][name]["type"] == "local" and table["type"] != "local"
    }
    problems += keys.find_keys_blocking_distribution(pending, tables, groups, have)
    if problems:
        raise Refused(*problems)
    return list(_build_distribution_steps(pending, groups, have))


def _validate_tables_and_apply_defaults(want: Want) -> dict[str, Table]:
    """Return {qualified name: table} with defaults applied. Raise Refused with all validation errors."""
    problems = [add_context_to_message("citus_tables", text) for text in validate.validate_tables(want)]
    if problems:
        raise Refused(*problems)
    defaults: Table = {"type": "distributed", "column": None, "colocate_with": None, "shard_count": None}
    return {qualify_table_name(name): typing.cast("Table", {**defaults, **table}) for name, table in want.items()}


def _build_colocation_groups(tables: dict[str, Table], have: Have) -> dict[str, Group]:
    """Assign each distributed table to its Citus colocation group. Return {table: {head, default, shards}}.

    `head` is the name that identifies the group. `default` is whether the group uses Citus' default colocation.
    `shards` is its shard count, or None if the inventory sets none.
    """
    distributed = {name: table for name, table in tables.items() if table["type"] == "distributed"}
    heads = {name: _resolve_colocation(name, distributed, tables, have) for name in distributed}
    groups: dict[str, Group] = {}
    for name, head in heads.items():
        members = [each for each in distributed if heads[each] == head]
        _reject_misspelled_colocate_with(head, members, distributed)
        counts = sorted({count for each in members if (count := distributed[each]["shard_count"])})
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
        default = head in distributed and (distributed[head]["colocate_with"] or DEFAULT) == DEFAULT
        groups[name] = {"head": head, "default": default, "shards": counts[0] if counts else None}
    return groups


def _resolve_colocation(name, distributed, tables: dict[str, Table], have: Have):
    """Return the name that identifies a table's colocation group.

    A table's `colocate_with` can name another table, which can name a third. The result is the last name in that chain.
    """
    seen = [name]
    while True:
        to = distributed[seen[-1]]["colocate_with"] or DEFAULT
        if to in (DEFAULT, ALONE):
            return seen[-1]
        where = f"citus_tables.{strip_public_schema(seen[-1])}.colocate_with"
        if qualify_table_name(to) in tables and qualify_table_name(to) not in distributed:
            raise Refused(
                Finding(
                    "CITUS_COLOCATION_TARGET_NOT_DISTRIBUTED",
                    f"{where} is {to}, a "
                    f"{tables[qualify_table_name(to)]['type']} table; only "
                    "distributed tables can be colocated",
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
            return qualify_table_name(to) if _is_distributed(qualify_table_name(to), have) else to
        seen.append(qualify_table_name(to))


def _reject_misspelled_colocate_with(head, members, distributed):
    near = find_closest_name(head, [strip_public_schema(name) for name in distributed if name not in members], 0.8)
    if len(members) == 1 and near and head not in distributed:
        raise Refused(
            Finding(
                "CITUS_COLOCATION_TARGET_UNKNOWN",
                f"citus_tables.{strip_public_schema(members[0])}.colocate_with is "
                f"{head}, which is "
                f"not a table; did you mean {near}?",
            )
        )


def _find_distributed_table_in_colocation_group(head, groups: dict[str, Group], have: Have):
    """Return the first already distributed table of a colocation group, or None."""
    members = [name for name, group in groups.items() if group["head"] == head]
    return next((name for name in [head, *members] if _is_distributed(name, have)), None)


def _is_distributed(name, have: Have):
    return name in have["tables"] and have["tables"][name]["type"] == "distributed"


def _find_differences_from_inventory(name, table: Table, groups: dict[str, Group], have: Have):
    """Yield each difference between a table and the inventory that needs a manual fix, with the SQL for it."""
    current = have["tables"][name]
    if current["partition_of"]:
        yield (
            f"[CITUS_TABLE_IS_PARTITION] {strip_public_schema(name)} is a partition; declare its parent table "
            f"{strip_public_schema(current['partition_of'])} instead"
        )
        return
    if current["kind"] == "other":
        yield f"[CITUS_RELATION_NOT_TABLE] {strip_public_schema(name)} is not a table, so it cannot be distributed"
        return
    if current["type"] == "local":
        return
    if current["type"] != table["type"]:
        again = "" if table["type"] == "local" else ", then rerun"
        kind = {"distributed": f"distributed by {current['column']}"}.get(current["type"], f"a {current['type']} table")
        undo = f"SELECT undistribute_table({quote_regclass(name, have)})"
        yield (
            f"[CITUS_TABLE_TYPE_MISMATCH] table {strip_public_schema(name)} is {kind}, but is declared as "
            f"{table['type']} in citus_tables; to make it a local table, run {undo}{again}"
        )
        return
    if table["type"] != "distributed":
        return
    if current["column"] != table["column"]:
        yield (
            f"[CITUS_DISTRIBUTION_COLUMN_MISMATCH] {strip_public_schema(name)} is distributed by {current['column']}, "
            f"but citus_tables declares the column {table['column']}; to redistribute the table, run SELECT "
            f"alter_distributed_table({quote_regclass(name, have)}, distribution_column := "
            f"{quote_literal(table['column'])})"
        )
    group = groups[name]
    first = _find_distributed_table_in_colocation_group(group["head"], groups, have)
    if name == first and group["shards"] and current["shards"] != group["shards"]:
        yield (
            f"[CITUS_SHARD_COUNT_MISMATCH] {strip_public_schema(name)} has {current['shards']} shards, but "
            f"citus_tables declares {group['shards']}; to change the shard count, run SELECT "
            f"alter_distributed_table({quote_regclass(name, have)}, shard_count := {group['shards']}, "
            "cascade_to_colocated := true)"
        )
    if name != first and have["tables"][first]["colocation"] != current["colocation"]:
        yield (
            f"[CITUS_TABLE_NOT_COLOCATED] {strip_public_schema(name)} is not colocated with "
            f"{strip_public_schema(first)}, although citus_tables declares them as colocated; to colocate them, run "
            f"SELECT alter_distributed_table({quote_regclass(name, have)}, colocate_with := "
            f"{quote_regclass(first, have)})"
        )
    elif name == first and not group["default"]:
        yield from _find_unwanted_colocation(name, groups, have)


def _find_unwanted_colocation(name, groups: dict[str, Group], have: Have):
    """Yield an error if Citus has colocated this table with tables that the inventory declares as separate from it."""
    for head in {group["head"]: None for group in groups.values() if not group["default"]}:
        other = _find_distributed_table_in_colocation_group(head, groups, have)
        same = other and have["tables"][other]["colocation"] == have["tables"][name]["colocation"]
        if same and head != groups[name]["head"] and other > name:
            yield (
                f"[CITUS_COLOCATION_UNWANTED] {strip_public_schema(other)} is colocated with "
                f"{strip_public_schema(name)}, but citus_tables puts them in different colocation groups; to separate "
                f"them, run SELECT alter_distributed_table({quote_regclass(other, have)}, colocate_with := 'none')"
            )


def _build_distribution_steps(pending: dict[str, Table], groups: dict[str, Group], have: Have) -> typing.Iterator[Step]:
    """Yield a step for each table to distribute or to make a reference table, in foreign key order.

    The first table of a colocation group sets the shard count, and the others are colocated with it.
    """
    placed = {
        group["head"]: _find_distributed_table_in_colocation_group(group["head"], groups, have)
        for group in groups.values()
    }
    for name in keys.sort_by_dependencies(pending, have):
        settings = keys.choose_session_settings(name, pending, have)
        step: Step = {"do": "reference", "table": name, "oid": have["tables"][name]["oid"], "settings": settings}
        if pending[name]["type"] == "reference":
            yield step
            continue
        group = groups[name]
        to = placed[group["head"]]
        yield {
            **step,
            "do": "distribute",
            "column": str(pending[name]["column"]),
            "with": have["tables"][to]["quoted"] if to else DEFAULT if group["default"] else ALONE,
            "beside": to,
            "shards": None if to else group["shards"],
        }
        placed[group["head"]] = to or name


def describe_step(step: Step) -> str:
    """Describe the planned distribution of a table for the operator."""
    if step["do"] == "reference":
        return f"[CITUS_TABLE_MAKE_REFERENCE] make {strip_public_schema(step['table'])} a reference table"
    text = f"[CITUS_TABLE_DISTRIBUTE] distribute {strip_public_schema(step['table'])} by {step['column']}"
    text += f", colocated with {strip_public_schema(step['beside'])}" if step["beside"] else ""
    return text + (f", in {step['shards']} shards" if step["shards"] else "")


def collect_table_warnings(want: Want, have: Have) -> list[str]:
    """Return warnings about the tables in the inventory.

    They cover tables that do not exist, lack a replica identity, will block writes while being distributed, or have
    left unused rows on the coordinator.
    """
    tables = _validate_tables_and_apply_defaults(want)
    to_copy: list = []
    leftovers: list = []
    found = []
    missing = [strip_public_schema(name) for name in tables if name not in have["tables"]]
    if missing:
        found.append(
            f"[CITUS_TABLE_MISSING] these tables do not exist yet: {', '.join(missing)}; rerun after the application "
            "has created them"
        )
    for name, table in tables.items():
        current = have["tables"].get(name)
        if not current or table["type"] == "local":
            continue
        if current["bytes"]:
            (to_copy if current["type"] == "local" else leftovers).append(
                (name, f"{strip_public_schema(name)} ({format_pg_size(current['bytes'])})")
            )
        if not current["identified"]:
            found.append(
                f"[CITUS_REPLICA_IDENTITY_MISSING] {strip_public_schema(name)} has no primary key or replica "
                "identity, so its "
                f"shards cannot be moved; run ALTER TABLE {current['quoted']} REPLICA IDENTITY FULL"
            )
    if to_copy:
        found.append(
            "[CITUS_DISTRIBUTION_BLOCKS_WRITES] writes are blocked while these tables are copied: "
            f"{', '.join(text for _name, text in to_copy)}"
        )
    if leftovers:
        found.append(
            "[CITUS_LEFTOVER_LOCAL_ROWS] the coordinator still stores unused local copies of the rows that these "
            f"tables had before they were distributed: {', '.join(text for _name, text in leftovers)}; to delete "
            "them, run "
            + "; ".join(
                f"SELECT truncate_local_data_after_distributing_table({quote_regclass(name, have)})"
                for name, _text in leftovers
            )
        )
    return found
