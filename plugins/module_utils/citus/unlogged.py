"""Find unlogged tables, which PostgreSQL empties whenever it replays WAL, and describe that risk. Read-only.

A standby and a backup lack their rows. Patroni also starts a stopped primary as a standby before it promotes it.
"""

from __future__ import annotations

import fnmatch
from collections.abc import Iterator, Sequence

from ..host.formatting import join_names
from ..host.safety import Risk
from .client import Session
from .spec import strip_public_schema

# Names a shard, a partition and a sequence after its table. It needs neither a lock nor the library of Citus.
_QUERY = """SET LOCAL citus.show_shards_for_app_name_prefixes = '*';
SELECT DISTINCT n.nspname || '.' || named.relname FROM pg_class c
LEFT JOIN pg_depend d ON c.relkind = 'S' AND (d.classid, d.objid, d.refclassid) = (c.tableoid, c.oid, c.tableoid)
    AND d.deptype IN ('a', 'i')
LEFT JOIN pg_dist_shard s ON s.shardid::text = substring(c.relname FROM '_([0-9]+)$')
CROSS JOIN LATERAL (SELECT coalesce(s.logicalrelid::oid, d.refobjid, c.oid)) logical (id)
JOIN pg_class named ON named.oid = coalesce(pg_partition_root(id)::oid, id)
JOIN pg_namespace n ON n.oid = named.relnamespace
WHERE c.relpersistence = 'u' AND c.relkind IN ('r', 'S') AND {condition} ORDER BY 1"""
# The rows of a Citus table are in its shards. Its sequence would repeat their keys, even if they are on other nodes.
_IS_USED = """CASE c.relkind
    WHEN 'S' THEN d.refobjid IS NULL OR d.refobjid IN (SELECT logicalrelid FROM pg_dist_partition)
    ELSE c.oid NOT IN (SELECT logicalrelid FROM pg_dist_partition)
        AND (pg_stat_file(pg_relation_filepath(c.oid), true)).size > 0 END"""


def list_tables(session: Session, condition: str = "true") -> list[str]:
    """Return the unlogged tables and sequences, named as in citus_tables."""
    return [*map(strip_public_schema, session.fetch_column(str, _QUERY.format(condition=condition)))]


def list_used_tables(session: Session) -> list[str]:
    """Return the unlogged tables and sequences that have data on the connected primary."""
    return list_tables(session, _IS_USED)


def select_needed(tables: Sequence[str], disposable: Sequence[str]) -> list[str]:
    """Return the tables that match no pattern of citus_disposable_tables. The default schema is public."""
    return [
        name for name in tables if not any(fnmatch.fnmatchcase(_qualify(name), _qualify(each)) for each in disposable)
    ]


def _qualify(name: str) -> str:
    return name if "." in name else f"public.{name}"


def find_risks(tables: Sequence[str], host: str, database: str) -> Iterator[Risk]:
    """Yield the risk of replacing or stopping the primary `host`. A confirmation of downtime does not cover it."""
    if tables:
        yield Risk(
            "CITUS_UNLOGGED_TABLES_EMPTIED",
            f"Replacing or restarting the primary {host} empties its part of these unlogged tables, which standbys do "
            f"not receive: {join_names(tables)}.",
            "Keep the rows with ALTER TABLE ... SET LOGGED, or list the tables in citus_disposable_tables.",
            f"{database}:unlogged",
        )
