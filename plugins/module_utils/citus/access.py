"""Queries that compare a node's roles with the inventory. Each row is a Correction. Does no I/O.

They run in the application's database. Validation restricts role names to letters, digits, hyphens and underscores.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from . import public
from .session import STORED_SETTINGS
from .spec import SUPERUSER

# The roles of the exporter and of PgBouncer's login query. Both use peer authentication.
EXPORTER, POOLER = "cistern-exporter", "cistern-pgbouncer"
# The two roles of the application's data login; see password/spec.py.
DATA_ROLES = ("cistern-data", "cistern-data_b")
# The roles that have the privileges of citus_users; see catalog.py.
ACCESS_ROLES = {"read_only": "cistern-read-only", "read_write": "cistern-read-write"}

_EXCESS = """
WITH declared (name, groups) AS (VALUES {memberships})
SELECT format('remove the attribute %s from %s', attribute, name) AS description,
    format('ALTER ROLE %I NO%s', name, attribute) AS statement
FROM declared JOIN pg_roles ON rolname = name, LATERAL (VALUES ('SUPERUSER', rolsuper), ('CREATEDB', rolcreatedb),
    ('CREATEROLE', rolcreaterole), ('REPLICATION', rolreplication), ('BYPASSRLS', rolbypassrls)) has (attribute, is_set)
WHERE is_set
UNION ALL
SELECT format('revoke %s%s from %s', option, roleid::regrole, name),
    format('REVOKE %s%s FROM %I%s CASCADE', option, roleid::regrole, name,
        -- Since PostgreSQL 16, each grantor's membership is a separate one.
        CASE WHEN current_setting('server_version_num')::int >= 160000 THEN ' GRANTED BY ' || grantor::regrole END)
FROM declared JOIN pg_auth_members ON pg_get_userbyid(member) = name,
    LATERAL (SELECT CASE WHEN pg_get_userbyid(roleid) = ANY (groups) THEN 'ADMIN OPTION FOR ' END) kind (option)
WHERE option IS NULL OR admin_option"""
_SETTINGS = """
WITH wanted (name, value) AS (VALUES {settings}),
stored AS (SELECT setrole, datname, lower(setting) AS setting
    FROM pg_db_role_setting LEFT JOIN pg_database d ON d.oid = setdatabase, unnest(setconfig) setting)
SELECT format('set %s for %s', name, rolname), CASE
    WHEN datname IS NOT NULL THEN format('ALTER ROLE %I IN DATABASE %I RESET %s', rolname, datname, name)
    -- SET would store a list with one empty name.
    WHEN value = ''
        THEN format('SELECT set_config(%L, %L, true); ALTER ROLE %I SET %1$s FROM CURRENT', name, '', rolname)
    ELSE format('ALTER ROLE %I SET %s = %L', rolname, name, value) END
FROM wanted, pg_roles r, LATERAL (
    SELECT NULL::name WHERE (r.oid, lower(name || '=' || value)) NOT IN (
        SELECT setrole, setting FROM stored WHERE datname IS NULL)
    UNION ALL SELECT datname FROM stored
    WHERE setrole = r.oid AND datname IS NOT NULL AND starts_with(setting, lower(name) || '=')) scope (datname)
WHERE rolname IN (session_user, '{exporter}', '{pooler}') AND current_setting(name, true) IS NOT NULL"""
# PgBouncer before 1.19 runs its login query in the client's database, whose owner may revoke CONNECT from PUBLIC.
_GRANTS = """
SELECT 'reset local_preload_libraries for the database',
    format('ALTER DATABASE %I RESET local_preload_libraries', datname)
FROM pg_db_role_setting JOIN pg_database d ON d.oid = setdatabase, unnest(setconfig) setting
WHERE setrole = 0 AND starts_with(setting, 'local_preload_libraries=')
UNION ALL
SELECT format('allow %s to connect', rolname), format('GRANT CONNECT ON DATABASE %I TO %I', current_database(), rolname)
FROM pg_roles
WHERE rolname IN ('{exporter}', '{pooler}') AND NOT has_database_privilege(oid, current_database(), 'CONNECT')
UNION ALL
SELECT format('allow %s to look up logins', rolname), format('GRANT SELECT ON pg_catalog.pg_shadow TO %I', rolname)
FROM pg_roles WHERE rolname = '{pooler}' AND NOT has_table_privilege(oid, 'pg_shadow', 'SELECT')"""
_OBSERVER = """
IF to_regrole('"{name}"') IS NULL THEN CREATE ROLE "{name}" LOGIN; END IF;
IF NOT (SELECT rolcanlogin FROM pg_roles WHERE rolname = '{name}') THEN ALTER ROLE "{name}" LOGIN; END IF;"""
_MONITORING = f"""
IF NOT pg_has_role('{EXPORTER}', 'pg_monitor', 'MEMBER') THEN GRANT pg_monitor TO "{EXPORTER}"; END IF;"""


@dataclass(frozen=True)
class Correction:
    description: str
    statement: str


def build_excess_query(memberships: Mapping[str, Sequence[str]]) -> str:
    """Return the query for attributes and memberships beyond `memberships`, which is {role: its permitted groups}."""
    rows = (
        f"('{role}', '{{{','.join(groups)}}}'::name[])" for role, groups in memberships.items() if role != SUPERUSER
    )
    return _EXCESS.format(memberships=", ".join(rows) or "(NULL, NULL::name[])")


def build_query(memberships: Mapping[str, Sequence[str]], connection_timeout_ms: int) -> str:
    """Return the query for all corrections: excess privileges, and the settings and grants of maintenance roles."""
    settings = {**STORED_SETTINGS, "citus.node_connection_timeout": str(connection_timeout_ms)}
    values = ", ".join(f"('{name}', '{value}')" for name, value in settings.items())
    others = (each.format(settings=values, exporter=EXPORTER, pooler=POOLER) for each in (_SETTINGS, _GRANTS))
    queries = (build_excess_query(memberships), *others, public.build_query(memberships, ACCESS_ROLES.values()))
    return " UNION ALL ".join(f"({each})" for each in queries)


def build_repair(query: str, observers: Sequence[str] = ()) -> str:
    """Return a statement that creates the missing `observers`, and applies the corrections that `query` finds.

    `observers` contains EXPORTER, POOLER, both or neither.
    """
    roles = "".join(_OBSERVER.format(name=name) for name in observers) + _MONITORING * (EXPORTER in observers)
    corrections = f"FOR found IN {query} LOOP EXECUTE found.statement; END LOOP;"
    return f"DO $$ DECLARE found record; BEGIN {roles} {corrections} END $$"
