"""The commands of docs/citus/move-in.md, run while the application writes."""

import contextlib

import chat_tables
import citus_load
import psycopg
import pytest
from local_citus import APPLICATION, DATABASE, TABLES
from local_postgres import LocalPostgres
from page_commands import NEW_PASSWORD, PASSWORD, Terminal, apply_variables, read_blocks
from waiting import wait_for

pytestmark = pytest.mark.real_citus

PAGE = "move-in.md"
(
    FUNCTIONS,
    CHECK,
    PUBLISH,
    COUNT_PENDING,
    PUBLISH_BACK,
    SWITCH,
    SUBSCRIBE_BACK,
    VERIFY,
    CANCEL,
    GO_BACK,
    REMOVE_REPLICATION,
) = read_blocks(PAGE, "sh")
SUBSCRIBE, CREATE_BACK_USER, UNSUBSCRIBE, DROP_BACK_USER = read_blocks(PAGE, "sql")
[VARIABLES] = read_blocks(PAGE, "yaml")
CONTENT = """
INSERT INTO countries VALUES ('de', 'Germany');
INSERT INTO users (username, email, country) VALUES ('adam', 'adam@example.com', 'de');
INSERT INTO conversations (title) SELECT n FROM generate_series(1, 64) n;
INSERT INTO messages (conversation_id, sender_id, body)
    SELECT n % 64 + 1, 1, md5(n::text) FROM generate_series(1, 20000) n;
CREATE SCHEMA "Audit";
CREATE SEQUENCE "Audit".unused;
ALTER SEQUENCE "Audit".unused RESTART 500;
CREATE FUNCTION is_unprivileged() RETURNS boolean LANGUAGE sql
    AS 'SELECT NOT rolsuper FROM pg_catalog.pg_roles WHERE rolname = current_user';
CREATE TABLE "Audit".events (id serial PRIMARY KEY, t text) PARTITION BY RANGE (id);
CREATE TABLE "Audit".first_events PARTITION OF "Audit".events DEFAULT;
CREATE TABLE "Audit".guarded (id int PRIMARY KEY CHECK (id > 0 OR is_unprivileged()));
INSERT INTO "Audit".events (t) VALUES ('created');
INSERT INTO "Audit".guarded VALUES (0);
"""
NEW_CONVERSATION = "INSERT INTO conversations DEFAULT VALUES RETURNING conversation_id"


@pytest.fixture
def source():
    with LocalPostgres({"wal_level": "logical"}) as server:
        server.sql(f"CREATE USER {APPLICATION} PASSWORD '{PASSWORD}'")
        server.sql(f"CREATE DATABASE {DATABASE} OWNER {APPLICATION}")
        for statements in (chat_tables.SCHEMA.read_text(encoding="utf-8"), CONTENT):
            server.sql(statements, database=DATABASE, user=APPLICATION)
        yield server


def format_conninfo(server, user):
    return f"host={server.address} port={server.port} dbname={DATABASE} user={user} password={PASSWORD}"


def build_options(server):
    return {"conninfo": format_conninfo(server, APPLICATION), "autocommit": True}


def query(server, statement):
    return server.value(statement, database=DATABASE, user=APPLICATION)


@pytest.fixture
def terminal(empty_cluster, source, tmp_path):
    return Terminal(
        empty_cluster.coordinator,
        tmp_path,
        FUNCTIONS,
        SOURCE_URL=f"host={source.socket_dir} port={source.port} user={source.user} dbname={DATABASE}",
        BACK=format_conninfo(empty_cluster.coordinator, "move_back"),
    )


def start_copy(terminal, source):
    assert terminal.run(CHECK) == ""
    terminal.run(PUBLISH, NEW_PASSWORD)
    terminal.run_as_superuser(SUBSCRIBE, format_conninfo(source, "move_out") + "\n")
    wait_for(lambda: terminal.run(COUNT_PENDING) == "0\n", 60)
    apply_variables(terminal.coordinator, VARIABLES)
    terminal.run_as_superuser(CREATE_BACK_USER, NEW_PASSWORD)
    terminal.run(PUBLISH_BACK)
    terminal.coordinator.repair_access()


@contextlib.contextmanager
def move_under_writes(terminal, source):
    """Yield the load after it has followed the switch to the coordinator."""
    coordinator = terminal.coordinator
    with citus_load.Load(build_options(source)) as load:
        start_copy(terminal, source)
        # The constraint rejects this row if a superuser applies it.
        query(source, 'INSERT INTO "Audit".guarded VALUES (-1) RETURNING id')
        assert query(source, NEW_CONVERSATION) == 65
        assert load.errors == []
        assert "The databases are equal." in terminal.run(SWITCH)
        with pytest.raises(psycopg.OperationalError, match="too many connections"):
            psycopg.connect(**build_options(source))
        terminal.run_as_superuser(UNSUBSCRIBE)
        terminal.run(SUBSCRIBE_BACK)
        load.connection_options = build_options(coordinator)
        load.wait_steady()
        terminal.run(VERIFY)
        assert query(coordinator, NEW_CONVERSATION) == 66
        assert query(coordinator, """SELECT nextval('"Audit".unused')""") == 500
        yield load


def test_move_and_distribution_lose_no_row(empty_cluster, source, terminal):
    with move_under_writes(terminal, source) as load:
        terminal.run(REMOVE_REPLICATION)
        terminal.run_as_superuser(DROP_BACK_USER)
        empty_cluster.run("citus_table")
        load.wait_steady()
    print(load.summary())
    assert load.missing() == []
    assert load.gap() < 60
    assert empty_cluster.colocation_ids().keys() == TABLES.keys()
    assert query(empty_cluster.coordinator, "SELECT count(*) FROM messages WHERE body <> 'load'") == 20000
    assert query(empty_cluster.coordinator, NEW_CONVERSATION) == 67
    for server in (source, *empty_cluster.nodes):
        assert server.sql("SELECT slot_name FROM pg_replication_slots") == []
        assert server.sql("SELECT rolname FROM pg_roles WHERE rolname ~ '^move_'") == []


def test_going_back_keeps_the_rows_written_to_the_cluster(source, terminal):
    with move_under_writes(terminal, source) as load:
        load.wait_steady()
    terminal.run(GO_BACK)
    load.connection_options = build_options(source)
    assert load.missing() == []
    assert query(source, NEW_CONVERSATION) == 67
    assert terminal.coordinator.sql("SELECT slot_name FROM pg_replication_slots") == []


def test_switch_detects_a_changed_row_and_can_be_cancelled(source, terminal):
    start_copy(terminal, source)
    query(terminal.coordinator, "UPDATE messages SET body = 'other' WHERE message_id = 7 RETURNING body")
    done = terminal.attempt(SWITCH)
    assert done.returncode != 0
    assert "> public.messages|20000|" in done.stdout
    terminal.run(CANCEL)
    assert query(source, NEW_CONVERSATION) == 65


def test_switch_stops_if_the_subscription_is_behind(source, terminal):
    start_copy(terminal, source)
    terminal.coordinator.sql("ALTER SUBSCRIPTION move_in DISABLE")
    wait_for(lambda: source.sql("SELECT 1 FROM pg_replication_slots WHERE active") == [])
    query(source, NEW_CONVERSATION)
    done = terminal.attempt(SWITCH)
    assert done.returncode != 0
    assert "statement timeout" in done.stderr


def test_check_names_data_that_would_not_replicate(source, terminal):
    source.sql(
        "CREATE TABLE keyless (id int); CREATE UNLOGGED TABLE scratch (id int PRIMARY KEY);"
        "CREATE TABLE complete (id int); ALTER TABLE complete REPLICA IDENTITY FULL;"
        "CREATE MATERIALIZED VIEW totals AS SELECT 1; SELECT lo_create(0)",
        database=DATABASE,
    )
    assert terminal.run(CHECK).splitlines() == [
        "keyless has no replica identity",
        "scratch is unlogged",
        "totals is a materialized view",
        "large objects exist",
    ]
