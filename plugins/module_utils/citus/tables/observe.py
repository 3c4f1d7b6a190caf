"""Inspect a database's tables: columns, keys, foreign keys and distribution. Read-only."""

from __future__ import annotations

from dataclasses import dataclass, field
from typing import Literal

from ...host.errors import Refused
from ...host.findings import Finding
from .. import cluster
from ..client import Session

Distribution = Literal["distributed", "reference", "local", "single-shard"]

# The size of the pg_class row `c`, from its segment files. pg_relation_size() would queue behind a migration's lock.
_BYTES = """(WITH RECURSIVE segments (number, size) AS (
    SELECT 0, (pg_catalog.pg_stat_file(pg_catalog.pg_relation_filepath(c.oid), true)).size UNION ALL
    SELECT number + 1, (pg_catalog.pg_stat_file(pg_catalog.pg_relation_filepath(c.oid) || '.' || number + 1, true)).size
    FROM segments WHERE size > 0) SELECT coalesce(sum(size), 0)::bigint FROM segments)"""
# Avoid the views citus_tables and citus_shards, which query every node and fail if one is down. `shards` is the
# configured count; tenant isolation and shard splits increase the actual count.
_TABLES = f"""
SELECT n.nspname || '.' || c.relname AS name, c.oid::bigint, pg_catalog.format('%I.%I', n.nspname, c.relname) AS quoted,
    c.relkind::text, {_BYTES} AS bytes,
    (SELECT rolname FROM pg_catalog.pg_roles WHERE oid = c.relowner AND NOT rolsuper) AS owner,
    (c.relkind = 'p' OR {cluster.HAS_REPLICA_IDENTITY}) AS has_replica_identity,
    (SELECT pn.nspname || '.' || pc.relname FROM pg_catalog.pg_inherits h JOIN pg_catalog.pg_class pc
        ON pc.oid = h.inhparent JOIN pg_catalog.pg_namespace pn ON pn.oid = pc.relnamespace
        WHERE h.inhrelid = c.oid AND c.relispartition) AS partition_of,
    p.partmethod::text, p.repmodel::text, p.colocationid AS colocation,
    pg_catalog.column_to_column_name(p.logicalrelid, p.partkey) AS column,
    (SELECT g.shardcount FROM pg_catalog.pg_dist_colocation g WHERE g.colocationid = p.colocationid) AS shards
FROM pg_catalog.pg_class c JOIN pg_catalog.pg_namespace n ON n.oid = c.relnamespace
LEFT JOIN pg_catalog.pg_dist_partition p ON p.logicalrelid = c.oid
WHERE c.relkind IN ('r', 'p', 'v', 'm', 'f') AND n.nspname NOT LIKE 'pg\\_%'
    AND n.nspname NOT IN ('information_schema', 'citus', 'citus_internal', 'columnar', 'columnar_internal')
    AND NOT pg_catalog.relation_is_a_known_shard(c.oid)"""
_COLUMNS = """
SELECT attrelid::bigint AS oid, attname AS name, pg_catalog.format_type(atttypid, atttypmod) AS type
FROM pg_catalog.pg_attribute WHERE attrelid = ANY (%s::oid[]) AND attnum > 0 AND NOT attisdropped ORDER BY 1, attnum"""
_UNIQUE = """
SELECT i.indrelid::bigint AS oid, c.relname AS name, i.indisprimary AS primary, ARRAY(
    SELECT a.attname::text FROM unnest(i.indkey) WITH ORDINALITY k (number, place)
    JOIN pg_catalog.pg_attribute a ON a.attrelid = i.indrelid AND a.attnum = k.number
    WHERE k.place <= i.indnkeyatts ORDER BY k.place) AS columns
FROM pg_catalog.pg_index i JOIN pg_catalog.pg_class c ON c.oid = i.indexrelid
WHERE i.indrelid = ANY (%s::oid[]) AND (i.indisunique OR i.indisexclusion) ORDER BY 1, 3 DESC, 2"""
_FOREIGN = """
SELECT conname AS name, conrelid::bigint AS oid, confrelid::bigint AS to_oid, ARRAY(
    SELECT a.attname::text FROM unnest(conkey) WITH ORDINALITY k (number, place) JOIN pg_catalog.pg_attribute a
    ON a.attrelid = conrelid AND a.attnum = k.number ORDER BY k.place) AS columns, ARRAY(
    SELECT a.attname::text FROM unnest(confkey) WITH ORDINALITY k (number, place) JOIN pg_catalog.pg_attribute a
    ON a.attrelid = confrelid AND a.attnum = k.number ORDER BY k.place) AS to_columns
FROM pg_catalog.pg_constraint
WHERE contype = 'f' AND conparentid = 0 AND conrelid = ANY (%s::oid[]) AND confrelid = ANY (%s::oid[]) ORDER BY 2, 1"""


@dataclass(frozen=True)
class UniqueIndex:
    # The table's OID.
    oid: int
    name: str
    primary: bool
    columns: list[str]


@dataclass(frozen=True)
class TableState:
    oid: int
    quoted: str
    type: Distribution
    bytes: int = 0
    has_replica_identity: bool = True
    partition_of: str | None = None
    colocation: int | None = None
    column: str | None = None
    shards: int | None = None
    # None for a superuser.
    owner: str | None = None
    # False for views and foreign tables.
    is_table: bool = True
    # Whether it is a Citus-managed local table.
    is_managed_local: bool = False
    # {name: type}
    columns: dict[str, str] = field(default_factory=dict)
    unique: list[UniqueIndex] = field(default_factory=list)


@dataclass(frozen=True)
class ForeignKey:
    name: str
    table: str
    columns: list[str]
    referenced_table: str
    referenced_columns: list[str]


@dataclass(frozen=True)
class TablesState:
    """Table names include the schema."""

    tables: dict[str, TableState]
    keys: list[ForeignKey]


@dataclass(frozen=True)
class TableRow:
    name: str
    oid: int
    quoted: str
    relkind: str
    has_replica_identity: bool
    bytes: int = 0
    partition_of: str | None = None
    partmethod: str | None = None
    repmodel: str | None = None
    colocation: int | None = None
    column: str | None = None
    shards: int | None = None
    owner: str | None = None


@dataclass(frozen=True)
class _ColumnRow:
    oid: int
    name: str
    type: str


@dataclass(frozen=True)
class _KeyRow:
    name: str
    oid: int
    to_oid: int
    columns: list[str]
    to_columns: list[str]


def observe_tables(session: Session) -> TablesState:
    """Read the database's tables, their Citus distribution and their foreign keys. Raises Refused on a worker."""
    if group := cluster.read_local_node(session).group:
        problem = f"this server is a worker (group {group}); tables must be distributed on the coordinator"
        raise Refused(Finding("CITUS_NOT_COORDINATOR", problem))
    rows = session.fetch_rows(TableRow, _TABLES)
    tables, names = {row.name: parse_table(row) for row in rows}, {row.oid: row.name for row in rows}
    oids = list(names)
    for column in session.fetch_rows(_ColumnRow, _COLUMNS, (oids,)):
        tables[names[column.oid]].columns[column.name] = column.type
    for index in session.fetch_rows(UniqueIndex, _UNIQUE, (oids,)):
        tables[names[index.oid]].unique.append(index)
    keys = [
        ForeignKey(key.name, names[key.oid], key.columns, names[key.to_oid], key.to_columns)
        for key in session.fetch_rows(_KeyRow, _FOREIGN, (oids, oids))
    ]
    return TablesState(tables, keys)


def parse_table(row: TableRow) -> TableState:
    return TableState(
        oid=row.oid,
        quoted=row.quoted,
        type=_classify_table(row),
        bytes=row.bytes,
        has_replica_identity=row.has_replica_identity,
        partition_of=row.partition_of,
        colocation=row.colocation,
        column=row.column,
        shards=row.shards,
        owner=row.owner,
        is_table=row.relkind in ("r", "p"),
        is_managed_local=row.partmethod == "n" and row.repmodel != "t" and row.colocation == 0,
    )


def _classify_table(row: TableRow) -> Distribution:
    if row.partmethod is None:
        return "local"
    if row.partmethod != "n":
        return "distributed"
    if row.repmodel == "t":
        return "reference"
    return "single-shard" if row.colocation else "local"
