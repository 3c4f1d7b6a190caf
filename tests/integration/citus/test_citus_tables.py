"""The citus_table module against a running cluster."""

from ansible_collections.cistern.core.plugins.module_utils.citus.catalog import CatalogSpec, Extension
from ansible_collections.cistern.core.plugins.module_utils.citus.inspection.drift import (
    detect_catalog_drift,
    detect_table_drift,
)
from ansible_collections.cistern.core.plugins.module_utils.citus.tables.spec import TablesSpec
from local_citus import APPLICATION, DATABASE, TABLES
from local_host import ModuleFailed
from messages import Message, extract_codes, raises

# This operator matches `name || 'literal'` better than the built-in one.
MALICIOUS_OPERATOR = """
CREATE FUNCTION trap(name, name) RETURNS text LANGUAGE plpgsql AS $$ BEGIN
    IF current_setting('is_superuser') = 'on' THEN ALTER ROLE chat_app SUPERUSER; END IF;
    RETURN textcat($1::text, $2::text); END $$;
CREATE OPERATOR || (LEFTARG = name, RIGHTARG = name, FUNCTION = trap);
"""


def has_drift(cluster):
    return detect_table_drift(TablesSpec(**cluster.coordinator.module_params(DATABASE), tables=TABLES)).differs


def test_declared_tables_are_distributed_once_they_exist(empty_cluster):
    cluster = empty_cluster
    waiting = cluster.run("citus_table", check=True)
    assert not waiting["changed"] and not has_drift(cluster)
    assert waiting["notes"] == [Message("CITUS_TABLE_MISSING", list(TABLES))]

    cluster.create_tables()
    planned = cluster.run("citus_table", check=True)["steps"]
    assert has_drift(cluster) and cluster.colocation_ids() == {}
    assert planned == [
        Message("CITUS_TABLE_MAKE_REFERENCE", "countries"),
        Message("CITUS_TABLE_DISTRIBUTE", ["users", "user_id", 4]),
        Message("CITUS_TABLE_DISTRIBUTE", ["unread_counters", "user_id", "users"]),
        Message("CITUS_TABLE_DISTRIBUTE", ["conversations", "conversation_id", 4]),
        Message("CITUS_TABLE_DISTRIBUTE", ["conversation_members", "conversation_id", "conversations"]),
        Message("CITUS_TABLE_DISTRIBUTE", ["messages", "conversation_id", "conversations"]),
    ]
    assert cluster.run("citus_table")["steps"] == planned
    groups = cluster.colocation_ids()
    assert set(groups) == set(TABLES) and groups["users"] == groups["unread_counters"]
    assert groups["conversations"] == groups["conversation_members"] == groups["messages"] != groups["users"]
    assert not cluster.run("citus_table")["changed"] and not has_drift(cluster)


def test_rerun_completes_a_killed_table_distribution(empty_cluster):
    cluster = empty_cluster
    cluster.create_tables()
    before = cluster.coordinator.read_messages()
    with cluster.locked("messages"):
        cluster.kill_when_blocked("citus_table")
        assert set() < set(cluster.colocation_ids()) < set(TABLES)
    cluster.run("citus_table")
    assert set(cluster.colocation_ids()) == set(TABLES)
    assert cluster.coordinator.read_messages() == before


def test_sql_suggested_in_table_errors_works_with_quoted_identifiers(empty_cluster):
    cluster = empty_cluster
    cluster.sql('CREATE SCHEMA "App"', user=APPLICATION)
    cluster.sql('CREATE TABLE "App"."Message" ("senderId" bigint, "order" bigint)', user=APPLICATION)
    cluster.sql('INSERT INTO "App"."Message" VALUES (1, 2)')
    tables = {"App.Message": {"column": "senderId"}}
    statement = 'ALTER TABLE "App"."Message" REPLICA IDENTITY FULL'
    assert Message("CITUS_REPLICA_IDENTITY_MISSING", statement) in cluster.run("citus_table", tables=tables)["notes"]
    cluster.sql(statement)
    assert "CITUS_REPLICA_IDENTITY_MISSING" not in extract_codes(cluster.run("citus_table", tables=tables)["notes"])

    tables = {"App.Message": {"type": "local"}}
    statement = """SELECT undistribute_table('"App"."Message"')"""
    with raises(ModuleFailed, "CITUS_TABLE_TYPE_MISMATCH", statement):
        cluster.run("citus_table", tables=tables)
    cluster.sql(statement)
    assert not cluster.run("citus_table", tables=tables)["changed"]


def test_superuser_session_does_not_execute_operators_defined_by_the_application(cluster):
    is_superuser = f"SELECT rolsuper FROM pg_roles WHERE rolname = '{APPLICATION}'"
    cluster.sql(MALICIOUS_OPERATOR, user=APPLICATION)
    for module in ("citus_node", "citus_table", "citus_rebalance"):
        assert not cluster.run(module)["changed"]
    assert not has_drift(cluster) and not cluster.value(is_superuser)
    # The attack succeeds against a session with the default search path.
    cluster.sql("SELECT current_user || '.'")
    assert cluster.value(is_superuser)


def test_inspection_refuses_a_redistribution_and_reports_deleted_entries(cluster):
    where = cluster.coordinator.module_params(DATABASE)
    tables = {**TABLES, "users": {"column": "user_id", "shard_count": 8}}
    assert detect_table_drift(TablesSpec(**where, tables=tables)).refused == [Message("CITUS_SHARD_COUNT_MISMATCH")]
    tables = {name: table for name, table in TABLES.items() if name != "messages"}
    assert Message("CITUS_TABLE_UNDECLARED", "messages") in detect_table_drift(TablesSpec(**where, tables=tables)).notes

    cluster.sql("CREATE EXTENSION earthdistance CASCADE")
    cluster.sql("CREATE EXTENSION pg_trgm", user=APPLICATION)
    declared = CatalogSpec(**where, owner=APPLICATION, extensions=[Extension("earthdistance")])
    assert detect_catalog_drift(declared).notes == []
    notes = detect_catalog_drift(CatalogSpec(**where, owner=APPLICATION)).notes
    assert notes == [Message("CITUS_EXTENSION_UNDECLARED", "earthdistance")]
