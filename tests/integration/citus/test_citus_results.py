"""Ordinary PostgreSQL code gets the result of plain PostgreSQL, or an error, or Cistern reports the difference."""

import contextlib
import os
import subprocess
import sys

import doc_pages
import psycopg2
import pytest
from ansible_collections.cistern.core.plugins.module_utils.citus import catalog, client, login_limits, unlogged
from ansible_collections.cistern.core.plugins.module_utils.citus.inspection.drift import detect_catalog_drift
from ansible_collections.cistern.core.plugins.module_utils.citus.spec import Connection
from ansible_collections.cistern.core.plugins.module_utils.doctor import postgres
from local_citus import APPLICATION, DATA_LOGIN, DATABASE, LOCAL_DDL, TIMEOUT_SECONDS, LocalCitus
from messages import Message
from waiting import wait_for

pytestmark = pytest.mark.real_citus
PAGE = doc_pages.text_of(doc_pages.ROOT / "docs/applications/multi-tenant.md")
BLOCKS = {each["kind"]: each["text"] for each in doc_pages.FENCED.finditer(PAGE)}
COUNT = "SELECT count(*) FROM notes"


@pytest.fixture
def single(template):
    with LocalCitus(template) as cluster:
        cluster.run("citus_node")
        yield cluster


def run_each(node, *statements, user=APPLICATION):
    """Send the statements one by one in one session, and return the last rows that any of them returned."""
    rows = None
    with contextlib.closing(node.connect(DATABASE, user=user)) as connection, connection.cursor() as cursor:
        for statement in statements:
            cursor.execute(statement)
            rows = cursor.fetchall() if cursor.description else rows
    return rows


def locate(node):
    return Connection(**node.module_params(DATABASE))


def inspect(node, **options):
    return detect_catalog_drift(catalog.CatalogSpec(owner=APPLICATION, **node.module_params(DATABASE), **options))


@pytest.mark.parametrize("fixture", ["single", "empty_cluster"])
def test_documented_tenants_see_and_change_only_their_rows(request, fixture):
    node = request.getfixturevalue(fixture).coordinator
    owner, url = (f"postgresql://{user}@{node.address}:{node.port}/{DATABASE}" for user in (APPLICATION, DATA_LOGIN))
    script = f"SET citus.shard_count = 4; {BLOCKS['sql']}"
    subprocess.run([node.bin_dir / "psql", "-X1v", "ON_ERROR_STOP=1", owner, "-f-"], input=script.encode(), check=True)
    output = subprocess.check_output([sys.executable, "-c", BLOCKS["python"]], env=os.environ | {"DATABASE_URL": url})
    assert output == b"[(1, 'hello')]\n[(2, 'hello')]\n"
    for begin in ("SELECT set_tenant(1)", "SET LOCAL app.tenant = 1"):
        work = ("BEGIN", begin, "SAVEPOINT a", "UPDATE notes SET body = 'new'", COUNT, "COMMIT")
        assert run_each(node, *work, user=DATA_LOGIN) == [(1,)]
    assert run_each(node, "SELECT body FROM notes ORDER BY tenant_id") == [("new",), ("hello",)]
    others = ("INSERT INTO notes (tenant_id) VALUES (2)", "SELECT set_tenant(2)")
    for refused in ([COUNT], [*work, COUNT], *([*work[:3], other] for other in others)):
        with pytest.raises(psycopg2.Error, match=r"app\.tenant|type bigint|row-level security"):
            run_each(node, *refused, user=DATA_LOGIN)
    assert postgres.probe_postgres_url(url).serves and inspect(node, logins=[DATA_LOGIN]).notes == []


def test_set_local_gives_the_data_login_no_privilege_and_repeats_no_write(cluster):
    node = cluster.coordinator
    # The default is a setting that this login could always choose for itself.
    assert node.value("SELECT context FROM pg_settings WHERE name = 'citus.propagate_set_commands'") == "user"
    for setting in ("ROLE postgres", f"ROLE {APPLICATION}", "session_replication_role = replica"):
        with pytest.raises(psycopg2.errors.InsufficientPrivilege):
            run_each(node, "BEGIN", f"SET LOCAL {setting}", "TABLE messages", user=DATA_LOGIN)
    insert = "INSERT INTO messages (conversation_id, sender_id, body) VALUES (1, 1, '')"
    with pytest.raises(psycopg2.Error, match="from a query on a shard"):
        node.sql(f"BEGIN; SET LOCAL lock_timeout = 0; {insert}; COMMIT", user=DATA_LOGIN)
    node.sql(f"SET LOCAL citus.propagate_set_commands = none; SET LOCAL lock_timeout = 0; {insert}", user=DATA_LOGIN)
    assert len(node.read_messages()) == 1001


def test_reports_what_the_data_login_lacks(single):
    node = single.coordinator
    assert login_limits.read_limits(locate(node)) == {APPLICATION: [], DATA_LOGIN: []}
    node.sql("CREATE ROLE analyst; CREATE TABLE other (); GRANT SELECT ON other TO chat_app")
    policies = {
        "analysed": "TO analyst USING (true)",
        "written": "FOR INSERT WITH CHECK (true)",
        "filtered": "USING (current_user = 'analyst')",
        "denied": "USING (false)",
        "readable": "FOR SELECT USING (true)",
        "open": f'TO "{DATA_LOGIN}" USING (true)',
    }
    for name, policy in policies.items():
        create = f"CREATE TABLE {name} (id int)", f"SELECT create_distributed_table('{name}', 'id', shard_count => 1)"
        run_each(node, *create, f"ALTER TABLE {name} ENABLE ROW LEVEL SECURITY", f"CREATE POLICY p ON {name} {policy}")
    run_each(
        node,
        *("CREATE SCHEMA chat_app", "ALTER ROLE chat_app SET timezone = 'CET'", "SELECT lo_create(0)"),
        *("CREATE FUNCTION public.own() RETURNS int RETURN 1", "REVOKE ALL ON FUNCTION own FROM PUBLIC"),
    )
    with contextlib.closing(node.connect(DATABASE, user=APPLICATION)) as session:
        session.cursor().execute("CREATE TEMPORARY TABLE scratch ()")
        limits = login_limits.read_limits(locate(node))
    assert limits[APPLICATION] == [] and sorted(limits[DATA_LOGIN]) == [
        "SELECT on public.other",
        *(f"all rows of public.{name} (row-level security)" for name in ("analysed", "written")),
        "temporary tables, which the owner is using",
        "the function public.own()",
        "the large objects of the owner",
        *(
            f"the rows that policies exclude from public.{name} (row-level security)"
            for name in ("denied", "filtered", "readable")
        ),
        "the schema chat_app in its search_path",
        "the setting TimeZone of the owner",
    ]
    warning = [Message("CITUS_ROWS_HIDDEN", DATA_LOGIN, "public.analysed, public.written")]
    assert inspect(node, logins=[APPLICATION]).notes == [] and inspect(node, logins=[DATA_LOGIN]).notes == warning
    with contextlib.closing(node.connect(DATABASE, user=DATA_LOGIN)):
        assert inspect(node, logins=[APPLICATION]).notes == warning


def test_names_the_unlogged_tables_with_data_on_each_node(empty_cluster):
    run_each(
        empty_cluster.coordinator,
        "SET citus.shard_count = 4",
        "CREATE SCHEMA cache",
        *(f"CREATE UNLOGGED TABLE {name}" for name in ("cache.plain (id int)", "empty (id serial)", "spread (id int)")),
        *("CREATE UNLOGGED TABLE numbered (id serial)", "CREATE UNLOGGED SEQUENCE counter"),
        "CREATE TABLE parts (id int) PARTITION BY RANGE (id)",
        "CREATE UNLOGGED TABLE part_1 PARTITION OF parts DEFAULT",
        *(f"SELECT create_distributed_table('{name}', 'id')" for name in ("spread", "parts", "numbered")),
        *(f"INSERT INTO {name} SELECT generate_series(1, 50)" for name in ("cache.plain", "spread", "parts")),
    )
    with (
        client.connect(locate(empty_cluster.coordinator)) as first,
        client.connect(locate(empty_cluster.workers[0])) as worker,
    ):
        assert unlogged.list_used_tables(first) == ["cache.plain", "counter", "numbered"]
        assert {*unlogged.list_used_tables(worker)} - {"numbered"} == {"parts", "spread"}
        tables = unlogged.list_tables(first)
    assert tables == ["cache.plain", "counter", "empty", "numbered", "parts", "spread"]
    citus_disposable_tables = ["cache.*", "public.counter", "*ed", "plain"]
    assert unlogged.select_needed(tables, citus_disposable_tables) == ["empty", "parts", "spread"]


def test_user_without_an_entry_loses_its_login_and_its_sessions(single):
    node, group = single.coordinator, '"cistern-read-only"'
    users = "; ".join(f"CREATE USER {name} PASSWORD 'x' IN ROLE {group}" for name in ("former", "idle", "own"))
    node.sql(f"CREATE ROLE {group}; {users}", options=LOCAL_DDL)
    with contextlib.closing(node.connect(DATABASE, user="former")) as session:
        drift = inspect(node, other_roles=["own"])
        assert drift.changes.revoked == ["former", "idle"] and [each.clients for each in drift.revocations] == [
            ["a local client"]
        ]
        users = [catalog.User("former", "read_only", "absent"), catalog.User("idle", "read_only", "present", "y")]
        found = inspect(node, other_roles=["own"], users=users).revocations
        assert [(bool(each.clients), each.is_password) for each in found] == [(True, False), (False, True)]
        spec = catalog.CatalogSpec(owner=APPLICATION, database=DATABASE, port=node.port, other_roles=["own"])
        for statement in catalog.build_revoke_statements(spec):
            node.sql(statement, options=LOCAL_DDL)
        with pytest.raises(psycopg2.OperationalError):
            wait_for(lambda: session.cursor().execute("SELECT"), TIMEOUT_SECONDS)
    with pytest.raises(psycopg2.OperationalError, match="not permitted to log in"):
        node.connect(DATABASE, user="idle")
    assert node.sql("SELECT 1", user="own") and not inspect(node, other_roles=["own"]).differs


def test_statement_of_a_killed_client_ends_on_all_nodes(cluster):
    node, sleeping = cluster.coordinator, "SELECT pid FROM pg_stat_activity WHERE wait_event = 'PgSleep'"
    url = f"postgresql://{DATA_LOGIN}@{node.address}:{node.port}/{DATABASE}"
    query = "SELECT pg_sleep(3600) FROM messages WHERE conversation_id = 1"
    with subprocess.Popen([node.bin_dir / "psql", "-X", url, "-c", query]) as process:
        try:
            wait_for(lambda: any(each.sql(sleeping) for each in cluster.workers), TIMEOUT_SECONDS)
        finally:
            process.kill()
    wait_for(lambda: not any(each.sql(sleeping) for each in cluster.workers), TIMEOUT_SECONDS)
