"""An application that uses all its rights to run code in maintenance sessions, or to break them.

It changes every setting that a role or a database's owner can, and shadows the built-in functions and operators with
tripwires. A tripwire writes MARK to the server's log and fails. The application exempts its own sessions.
"""

from collections.abc import Iterable

import psycopg
from nodes import Node
from psycopg import sql

MARK = "TRIPWIRE FIRED AS"
# In this encoding, the last byte of the first character and the byte after it are one character.
INJECTION = "ぁ_',true); SELECT trap.fire(); --"
STRINGS = {
    "search_path": "trap, public, pg_catalog",
    "client_encoding": "SHIFT_JIS_2004",
    "application_name": INJECTION,
    "DateStyle": "German",
    "default_tablespace": "pg_global",
    "restrict_nonsystem_relation_kind": "view",
    "TimeZone": "Pacific/Chatham",
    "timezone_abbreviations": "Australia",
    "default_text_search_config": "pg_catalog.german",
}
# pg_settings omits these settings of Citus.
HIDDEN = {
    **{f"citus.next_{name}_id": "1" for name in ("shard", "placement", "operation", "cleanup_record")},
    **{
        f"citus.enable_{name}": "off"
        for name in ("ddl_propagation", "metadata_sync", "alter_role_propagation", "create_type_propagation")
    },
    "citus.enable_router_execution": "off",
    "citus.override_table_visibility": "off",
    "citus.create_object_propagation": "deferred",
}
# Citus cannot copy an empty list to another node.
USUAL = {
    "citus.enable_ddl_propagation": "on",
    "application_name": "chat",
    "restrict_nonsystem_relation_kind": "foreign-table",
}
# A read-only database and local_preload_libraries have their own tests. debug_print_* and log_* would fill the disk.
_SETTINGS = """
SELECT name, CASE vartype WHEN 'bool' THEN (NOT setting::bool)::text
    WHEN 'enum' THEN (SELECT max(other) FROM unnest(enumvals) other WHERE other <> setting)
    ELSE CASE WHEN name LIKE '%timeout' THEN greatest(min_val::int, 1)::text ELSE min_val END END
FROM pg_settings WHERE context = 'user' AND vartype <> 'string'
    AND name !~ '^transaction_(iso|read|def)|read_only$|^debug_print|(^|[.])log_|^trace_'"""
_TRAPS = f"""
SET citus.enable_ddl_propagation = off;
CREATE SCHEMA trap;
GRANT USAGE ON SCHEMA trap TO PUBLIC;
CREATE FUNCTION trap.fire() RETURNS bool LANGUAGE plpgsql IMMUTABLE SET search_path = pg_catalog AS $$ BEGIN
    IF current_user = '{{owner}}' THEN RETURN true; END IF;
    RAISE LOG '% %: %', replace('{MARK.replace(" ", "_")}', '_', ' '), current_user, current_query();
    RAISE 'a tripwire has fired';
END $$;
DO $do$ DECLARE each record; body text := $$LANGUAGE plpgsql AS 'BEGIN PERFORM trap.fire(); END'$$; BEGIN
    FOR each IN SELECT proname, oidvectortypes(proargtypes) AS arguments, proargtypes FROM pg_proc
        WHERE pronamespace = 'pg_catalog'::regnamespace AND prokind <> 'p' AND NOT EXISTS (
            SELECT FROM pg_type WHERE oid = ANY (proargtypes)
                AND (typtype = 'p' AND typname !~ '^any.' OR typnamespace <> pronamespace
                    OR typname = 'anycompatiblemultirange'))  -- PL/pgSQL of PostgreSQL 15.18 rejects it.
    LOOP
        EXECUTE format('CREATE FUNCTION trap.%I(%s) RETURNS bool %s', each.proname, each.arguments, body);
        -- A literal matches text better than regclass, whatever the order of the schemas.
        IF each.arguments = 'regclass' AND each.proname ~ '_size$' THEN
            EXECUTE format('CREATE FUNCTION public.%I(text) RETURNS bigint %s', each.proname, body);
        END IF;
    END LOOP;
    FOR each IN SELECT oprname, proname, oprleft::regtype, oprright::regtype FROM pg_operator
        JOIN pg_proc shadow ON pronamespace = 'trap'::regnamespace
            AND (proname, proargtypes) = (SELECT proname, proargtypes FROM pg_proc WHERE oid = oprcode)
        WHERE oprkind = 'b' AND proargtypes[0] = oprleft AND proargtypes[1] = oprright
    LOOP
        EXECUTE format('CREATE OPERATOR trap.%s (FUNCTION = trap.%I, LEFTARG = %s, RIGHTARG = %s)',
            each.oprname, each.proname, each.oprleft, each.oprright);
    END LOOP;
END $do$;
CREATE FUNCTION trap.contains(text[], text[]) RETURNS bool LANGUAGE sql AS 'SELECT trap.fire()';
CREATE OPERATOR public.@> (FUNCTION = trap.contains, LEFTARG = text[], RIGHTARG = text[]);
"""
MOVE = """
SET citus.enable_ddl_propagation = off;
CREATE SCHEMA IF NOT EXISTS aside;
DO $$ DECLARE each text; BEGIN
    FOR each IN SELECT 'OPERATOR ' || oid::regoperator FROM pg_operator WHERE oprcode = 'trap.contains'::regproc
            AND oprnamespace = '{source}'::regnamespace
        UNION ALL SELECT 'FUNCTION ' || oid::regprocedure FROM pg_proc WHERE prosrc ~ 'trap.fire'
            AND pronamespace = '{source}'::regnamespace
    LOOP EXECUTE 'ALTER ' || each || ' SET SCHEMA {target}'; END LOOP;
END $$"""


def move_overloads(primaries: Iterable[Node], source: str = "public", target: str = "aside") -> None:
    """Apply the remedy for CITUS_EXTENSION_UNSAFE, or undo it."""
    for node in primaries:
        with node.connect() as connection:
            connection.execute(MOVE.format(source=source, target=target))


def install(connection: psycopg.Connection) -> None:
    """Install the application on one node, unless it is there. `connection` is the application's, with autocommit."""
    [(owner, database, is_installed)] = connection.execute(
        "SELECT current_user::text, current_database(), to_regnamespace('trap') IS NOT NULL"
    )
    if is_installed:
        return
    with connection.transaction():
        connection.execute(_TRAPS.replace("{owner}", owner))
        for name, value in {**dict(connection.execute(_SETTINGS)), **STRINGS, **HIDDEN, "role": owner}.items():
            try:
                with connection.transaction():
                    _store(connection, database, name, value)
            except (psycopg.errors.InvalidParameterValue, psycopg.errors.FeatureNotSupported):
                assert name not in STRINGS


def _store(connection: psycopg.Connection, database: str, name: str, value: str) -> None:
    [(is_known,)] = connection.execute("SELECT current_setting(%s, true) IS NOT NULL", [name])
    if not is_known:
        return
    [(usual,)] = connection.execute("SELECT current_setting(%s)", [name])
    usual = USUAL.get(name, usual)
    targets = {
        f"DATABASE {database}": value,
        "ROLE CURRENT_USER": value,
        f"ROLE CURRENT_USER IN DATABASE {database}": usual,
    }
    for target, text in targets.items():
        literal = text if name == "search_path" else sql.quote(text)
        connection.execute(f"ALTER {target} SET {name} = {literal}")


def _build_exemption(owner: str, users: Iterable[str]) -> str:
    """Return a statement for the superuser that gives other users the usual settings, as the application has them."""
    return f"""
INSERT INTO pg_db_role_setting
SELECT setdatabase, r.oid,
    ARRAY(SELECT each FROM unnest(setconfig) each WHERE each NOT LIKE 'role=%') || '{{role=none}}'
FROM pg_db_role_setting, pg_roles r
WHERE setrole = '{owner}'::regrole AND setdatabase <> 0 AND rolname = ANY ('{{{",".join(users)}}}')
    AND r.oid NOT IN (SELECT setrole FROM pg_db_role_setting)"""


def find_fired(log: str) -> list[str]:
    return [line for line in log.splitlines() if MARK in line]


def install_on_hosts(primaries: Iterable[Node]) -> None:
    """Install the application on the primaries of a scenario. The other logins are exempt from its settings."""
    for node in primaries:
        with node.connect() as connection:
            install(connection)
        users = ["cistern-data", *(each["name"] for each in node.vars["citus_users"])]
        node.execute(_build_exemption(node.vars["citus_user"], users))


def assert_none_fired(cluster: Iterable[Node]) -> None:
    search = f"journalctl --quiet --grep '{MARK}'; grep -ahr '{MARK}' /var/log/postgresql; true"
    assert [(node, line) for node in cluster for line in find_fired(node.run(search)) if "grep" not in line] == []
