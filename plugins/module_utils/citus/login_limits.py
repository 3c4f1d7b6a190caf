"""Find the rows and objects that a login cannot use, especially where PostgreSQL raises no error. Read-only.

The queries run in the application's database on the coordinator, where Citus hides the shards.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass

from ..host.findings import Finding
from ..host.formatting import join_names
from ..host.quoting import quote_identifier
from . import client, errors
from .access import DATA_ROLES
from .spec import Connection

_LOGINS = "(SELECT oid, rolname FROM pg_roles WHERE rolcanlogin AND NOT rolsuper AND NOT rolbypassrls)"
# Row-level security applies to the table `c` for the role `r`, and `p` is a policy for both.
_IS_ENFORCED = """c.relrowsecurity AND NOT c.relispartition AND has_table_privilege(r.oid, c.oid, 'SELECT')
    AND NOT EXISTS (SELECT FROM pg_depend WHERE (classid, objid, deptype) = (c.tableoid, c.oid, 'e'))
    AND (c.relforcerowsecurity OR NOT pg_has_role(r.oid, c.relowner, 'USAGE'))"""
_POLICIES = """SELECT FROM pg_policy p WHERE polrelid = c.oid AND polqual IS NOT NULL AND EXISTS (
    SELECT FROM unnest(polroles) id WHERE CASE id WHEN 0 THEN true ELSE pg_has_role(r.oid, id, 'USAGE') END)"""
_IS_HIDDEN = f"NOT EXISTS ({_POLICIES} AND polpermissive AND polcmd IN ('r', '*'))"
# The rows are HiddenTables.
HIDDEN_QUERY = f"""
SELECT rolname::text AS login, array_agg(c.oid::regclass::text ORDER BY c.oid) AS tables,
    rolname = '{DATA_ROLES[0]}' AND EXISTS (
        SELECT FROM pg_stat_activity WHERE usename IN {DATA_ROLES}) AS is_connected_data_login
FROM {_LOGINS} r, pg_class c WHERE {_IS_ENFORCED} AND {_IS_HIDDEN} GROUP BY rolname"""
# The pattern matches USING (true). pg_get_expr() would wait for a migration's lock.
_LIMITS_QUERY = f"""
WITH owner AS (SELECT datdba AS id FROM pg_database WHERE datname = current_database())
SELECT rolname::text, ARRAY(
    SELECT CASE WHEN {_IS_HIDDEN} THEN 'all rows of ' ELSE 'the rows that policies exclude from ' END
        || c.oid::regclass || ' (row-level security)'
    FROM pg_class c WHERE {_IS_ENFORCED} AND (EXISTS ({_POLICIES} AND NOT polpermissive)
        OR NOT EXISTS ({_POLICIES} AND polcmd = '*' AND polqual::text ~ '^.CONST .*:constvalue 1 . 1 '))
    UNION ALL SELECT 'the setting ' || split_part(setting, '=', 1) || ' of the owner'
    FROM pg_db_role_setting, unnest(setconfig) setting WHERE setrole = owner.id AND setting NOT IN (
        SELECT unnest(setconfig) FROM pg_db_role_setting WHERE setrole = r.oid)
    UNION ALL SELECT format('the schema %I in its search_path', nspname) FROM pg_namespace
    WHERE nspname = pg_get_userbyid(owner.id) AND r.oid <> owner.id AND NOT EXISTS (
        SELECT FROM pg_db_role_setting, unnest(setconfig) setting
        WHERE setrole IN (0, r.oid) AND starts_with(setting, 'search_path=') AND strpos(setting, nspname) > 0)
    UNION ALL SELECT format('%s on %s', string_agg(privilege, '/'), c.oid::regclass)
    FROM pg_class c, unnest('{{SELECT,INSERT,UPDATE,DELETE}}'::text[]) privilege
    WHERE relkind IN ('r', 'p', 'v', 'm', 'f') AND relpersistence <> 't' AND NOT relispartition
        AND has_table_privilege(owner.id, c.oid, privilege) AND NOT has_table_privilege(r.oid, c.oid, privilege)
        AND NOT EXISTS (SELECT FROM pg_depend WHERE (classid, objid, deptype) = (c.tableoid, c.oid, 'e'))
    GROUP BY c.oid
    UNION ALL SELECT 'the function ' || oid::regprocedure FROM pg_proc
    WHERE proowner = owner.id AND prorettype <> 'trigger'::regtype AND NOT has_function_privilege(r.oid, oid, 'EXECUTE')
    UNION ALL SELECT 'temporary tables, which the owner is using'
    WHERE NOT has_database_privilege(r.oid, current_database(), 'TEMPORARY')
        AND EXISTS (SELECT FROM pg_class WHERE relpersistence = 't' AND relowner = owner.id)
    UNION ALL SELECT 'the large objects of the owner'
    WHERE r.oid <> owner.id AND EXISTS (SELECT FROM pg_largeobject_metadata WHERE lomowner = owner.id))
FROM {_LOGINS} r, owner"""


@dataclass(frozen=True)
class HiddenTables:
    """The tables with row-level security of which no policy lets a login read any row."""

    login: str
    tables: list[str]
    is_connected_data_login: bool = False


def read_limits(where: Connection) -> dict[str, list[str]] | None:
    """Return {login: what it lacks, compared with the database's owner}, or None if the database cannot be read."""
    try:
        with client.connect(where, client.OBSERVE_TIMEOUT) as session:
            return session.fetch_mapping(list[str], _LIMITS_QUERY)
    except (errors.Absent, errors.Error):
        return None


def describe_hidden_tables(found: Sequence[HiddenTables], logins: Collection[str]) -> Iterator[Finding]:
    """Yield a warning for each of the application's `logins`, and for the data login if a client uses it."""
    for each in (each for each in found if each.login in logins or each.is_connected_data_login):
        yield Finding(
            "CITUS_ROWS_HIDDEN",
            f"{each.login} finds no rows in {join_names(each.tables)}, and gets no error: row-level security is "
            "enabled, but no policy lets that login read",
            f"As the owner, add a policy to each table: CREATE POLICY application ON {each.tables[0]} TO "
            f"{quote_identifier(each.login)} USING (<condition>). If the table has tenants, use their condition, "
            "because true shows the rows of all tenants. To hide the rows on purpose, write false",
        ).as_warning()
