"""Carry a node's Citus metadata through pg_upgrade, which omits the tables in pg_catalog.

citus_prepare_pg_upgrade() copies them to the schema public and drops some aggregates. citus_finish_pg_upgrade()
reverses that in the new version. The application owns that schema, so no client may connect between the two.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence

from .. import access
from ..client import Session
from ..server.settings import build_access_query
from ..server.spec import ServerSpec

# The tables that the rehearsal copies. The others are empty or refer to OIDs that pg_upgrade does not preserve.
REHEARSED_TABLES = ("local_group", "node", "colocation", "partition", "shard", "placement")
_PARKED = (
    "SELECT oid::regclass::text FROM pg_class WHERE relnamespace = 'public'::regnamespace AND relname ~ '^pg_dist_'"
)
# {routine of Citus: the statements that create it}. The functions precede the aggregates that use them.
_ROUTINES = """
SELECT p.oid::regprocedure::text, CASE prokind WHEN 'a'
    THEN format('CREATE AGGREGATE %s (SFUNC = %s, STYPE = %s%s)', p.oid::regprocedure, aggtransfn,
        aggtranstype::regtype, ', COMBINEFUNC = ' || nullif(aggcombinefn::oid, 0)::regproc)
    ELSE pg_get_functiondef(p.oid) END || format('; ALTER EXTENSION citus ADD ROUTINE %s', p.oid::regprocedure)
FROM pg_proc p LEFT JOIN pg_aggregate ON aggfnoid = p.oid
JOIN pg_depend ON (classid, objid, deptype) = (p.tableoid, p.oid, 'e')
WHERE refobjid = (SELECT oid FROM pg_extension WHERE extname = 'citus') ORDER BY prokind DESC"""
# Reading the tables instead would take long, and would run the functions in their indexes as the superuser.
_CHECKED = {
    "nodes": "SELECT nodeid, groupid, nodename, nodeport, isactive, metadatasynced FROM pg_dist_node",
    "node group": "TABLE pg_dist_local_group",
    "distributed tables": "SELECT logicalrelid, partmethod, colocationid, repmodel,"
    " column_to_column_name(logicalrelid, partkey) FROM pg_dist_partition",
    "colocation groups": "SELECT colocationid, shardcount FROM pg_dist_colocation",
    "distributed schemas": "SELECT schemaid::regnamespace, colocationid FROM pg_dist_schema",
    "distributed objects": "SELECT count(*) FROM pg_dist_object",
    "shards": "TABLE pg_dist_shard",
    "shard placements": "TABLE pg_dist_placement",
    "sizes of the tables and indexes": "SELECT oid::regclass, pg_relation_size(oid) FROM pg_class"
    " WHERE relkind IN ('r', 'm', 'i') AND relpersistence <> 't'"
    " AND relnamespace::regnamespace::text !~ '^(pg_|information_schema$)'",
}


def compute_checksums(session: Session) -> dict[str, str]:
    """Return {part of the database: checksum} for the parts that an upgrade must not change."""
    query = """SELECT md5(coalesce(string_agg(found::text, '' ORDER BY found::text COLLATE "C"), '')) FROM ({}) found"""
    return {name: session.fetch_value(str, query.format(rows)) for name, rows in _CHECKED.items()}


def park(session: Session, save_undo: Callable[[list[str]], object]) -> None:
    """Prepare the old version. `save_undo` gets the argument for unpark() before anything is committed."""
    session.execute("BEGIN")
    before = session.fetch_mapping(str, _ROUTINES)
    session.execute("SELECT citus_prepare_pg_upgrade()")
    after = session.fetch_mapping(str, _ROUTINES)
    save_undo([statement for name, statement in before.items() if name not in after])
    session.execute("COMMIT")


def unpark(session: Session, undo: Sequence[str]) -> None:
    """Reverse park() in the old version, unless it was not committed or is already reversed."""
    if tables := session.fetch_column(str, _PARKED):
        for statement in ("BEGIN", f"DROP TABLE {', '.join(tables)}", *undo, "COMMIT"):
            session.execute(statement)


def restore(session: Session) -> None:
    """Reverse park() in the new version, unless that is done."""
    if session.fetch_column(str, _PARKED):
        session.execute("SELECT citus_finish_pg_upgrade()")


def repair_access(session: Session, node: ServerSpec) -> None:
    """Correct the roles' settings and privileges, as a run would, but before clients connect.

    With synchronous_mode_strict, a later commit would also wait for a standby.
    """
    session.execute(access.build_repair(build_access_query(node)))


def copy_tables(source: Session, target: Session) -> None:
    """Fill the metadata of a copy of the schema."""
    for table in (f"pg_dist_{name}" for name in REHEARSED_TABLES):
        rows = source.fetch_value(str, f"SELECT coalesce(json_agg(found), '[]')::text FROM {table} found")
        target.execute(f"INSERT INTO {table} SELECT * FROM json_populate_recordset(NULL::{table}, %s)", [rows])
    # No dump has the dependencies that make pg_dump put the catalog of citus_columnar before the columnar tables.
    if target.fetch_value(bool, "SELECT EXISTS (SELECT FROM pg_extension WHERE extname = 'citus_columnar')"):
        target.execute("SELECT columnar_internal.columnar_ensure_am_depends_catalog()")
