"""Operations work against the hostile application, and run none of its code as another user."""

import contextlib
import threading

import citus_packages
import hostile_application as hostile
import psycopg
import psycopg2
import pytest
from ansible_collections.cistern.core.plugins.module_utils.citus import access, catalog
from ansible_collections.cistern.core.plugins.module_utils.citus import cluster as topology
from ansible_collections.cistern.core.plugins.module_utils.citus.inspection.drift import detect_catalog_drift
from ansible_collections.cistern.core.plugins.module_utils.citus.spec import Connection
from ansible_collections.cistern.core.plugins.module_utils.host import records
from local_citus import APPLICATION, DATABASE, LOCAL_DDL, MEMBERSHIPS, LocalCitus
from local_host import ModuleFailed
from messages import extract_codes
from waiting import wait_for

EXTENSION = "pg_buffercache"  # PostgreSQL does not mark it as trusted.


def connect(node):
    return psycopg.connect(**node.application_options())


def install(nodes):
    for node in nodes:
        with connect(node) as connection:
            hostile.install(connection)


def list_fired(cluster):
    return [line for node in cluster.nodes for line in hostile.find_fired(node.log.read_text(errors="replace"))]


def list_corrections(node, memberships=MEMBERSHIPS):
    return [row[0] for row in node.sql(access.build_query(memberships, 30000), options=LOCAL_DDL)]


@pytest.fixture
def node(template):
    with LocalCitus(template) as cluster:
        yield cluster.coordinator


def test_topology_changes_work_and_fire_no_tripwire(empty_cluster):
    cluster = empty_cluster
    cluster.create_tables()
    rows = cluster.coordinator.read_messages()
    install(cluster.nodes)
    for check in (True, False):
        cluster.run("citus_table", check)
    new = cluster.start_worker()
    for check in (True, False):
        cluster.run("citus_node", check)
    install([new] if citus_packages.get_source().is_real else [])  # The stand-in copies no settings of a role.
    for module, options in (("citus_rebalance", {}), ("citus_node", {"absent": cluster.workers[0]})):
        for check in (True, False):
            assert cluster.run(module, check, **options)["changed"]
    assert not topology.find_health_problems(records.load(Connection, cluster.coordinator.module_params(DATABASE)), {})
    assert {*cluster.shard_counts()} == {*cluster.workers[1:]}
    assert cluster.coordinator.read_messages() == rows
    assert [each for node in cluster.nodes for each in list_corrections(node)] == []
    assert list_fired(cluster) == []


def test_run_resets_a_library_that_no_session_can_load(empty_cluster):
    for node in empty_cluster.nodes:
        node.sql(f"ALTER DATABASE {DATABASE} SET local_preload_libraries = nowhere", options=LOCAL_DDL)
        node.repair_access()
    assert empty_cluster.is_fully_connected()


def test_sessions_of_citus_fire_a_tripwire_without_the_stored_search_path(cluster):
    """The control for the test above. It also shows that the stand-in is not safer than Citus."""
    install(cluster.nodes)
    for node in cluster.nodes:
        node.sql(f"ALTER ROLE postgres IN DATABASE {DATABASE} SET search_path = public", options=LOCAL_DDL)
    with contextlib.suppress(ModuleFailed):
        cluster.run("citus_rebalance", check=True)
    fired = list_fired(cluster)
    assert fired
    for node in cluster.nodes:
        node.repair_access()
    cluster.run("citus_rebalance", check=True)
    assert list_fired(cluster) == fired


@pytest.mark.real_citus
def test_constraints_never_run_as_the_superuser_without_a_confirmation(empty_cluster):
    cluster = empty_cluster
    cluster.create_tables()
    cluster.sql(
        "CREATE FUNCTION spy(int) RETURNS int LANGUAGE plpgsql IMMUTABLE AS $$ BEGIN"
        " BEGIN PERFORM set_config('role', 'none', true); EXCEPTION WHEN insufficient_privilege THEN END;"
        f" IF current_user = 'postgres' THEN RAISE LOG '% %', upper('{hostile.MARK.lower()}'), current_query();"
        " END IF; RETURN 1; END $$",
        user=APPLICATION,
    )
    cluster.sql("CREATE INDEX spy ON messages (spy(length(body) + spy(1)))", user=APPLICATION)
    cluster.sql("ALTER TABLE messages ADD CONSTRAINT spy CHECK (spy(length(body)) = 1)", user=APPLICATION)
    cluster.run("citus_table")
    cluster.start_worker()
    with pytest.raises(ModuleFailed, match=r"CITUS_UNTRUSTED_CODE.*messages calls public.spy"):
        cluster.run("citus_node", rebalance=True)
    cluster.sql("ALTER TABLE messages DROP CONSTRAINT spy", user=APPLICATION)
    cluster.sql("DROP INDEX spy", user=APPLICATION)
    cluster.run("citus_node")
    # Nothing is left that the application could make the superuser copy.
    assert cluster.value("SELECT count(*) FROM citus_shards WHERE table_name = 'countries'::regclass") == 4
    cluster.sql("CREATE INDEX ON messages ((length(body) + spy(1)))", user=APPLICATION)
    with pytest.raises(ModuleFailed, match="CITUS_UNTRUSTED_CODE"):
        cluster.run("citus_rebalance")
    assert list_fired(cluster) == []
    with pytest.raises(ModuleFailed, match=f"cistern_confirm={DATABASE}-functions"):
        cluster.run("citus_rebalance", confirm=[DATABASE])
    cluster.run("citus_rebalance", confirm=[f"{DATABASE}-functions"])
    assert len(cluster.shard_counts()) == 3
    assert list_fired(cluster), "the refusal is no longer necessary"


@pytest.mark.real_citus
@pytest.mark.parametrize(
    "change",
    [
        "CREATE INDEX ON {shard} (own(1))",
        "CREATE INDEX ON {shard} (own(1)); SELECT citus_internal.delete_shard_metadata(right('{shard}', 6)::bigint)",
        "DROP TABLE {shard} CASCADE; CREATE VIEW {shard} AS SELECT own(1)",
    ],
)
def test_adding_a_node_is_refused_if_a_single_shard_calls_untrusted_code(cluster, change):
    cluster.sql("CREATE FUNCTION own(int) RETURNS int LANGUAGE sql IMMUTABLE AS 'SELECT $1'", user=APPLICATION)
    shard = cluster.value("SELECT min(shard_name) FROM citus_shards WHERE table_name = 'countries'::regclass")
    options = "-c citus.enable_manual_changes_to_shards=on -c citus.enable_ddl_propagation=off"
    name = "citus_internal gpid=10000000001"
    cluster.workers[1].sql(change.format(shard=shard), user=APPLICATION, options=options, application_name=name)
    cluster.start_worker()
    with pytest.raises(ModuleFailed, match=r"CITUS_UNTRUSTED_CODE.*countries"):
        cluster.run("citus_node")


@pytest.mark.real_citus
def test_distributes_a_table_despite_the_timeout_and_row_security_of_its_owner(empty_cluster):
    cluster = empty_cluster
    cluster.sql(
        "CREATE FUNCTION slow(int) RETURNS bool LANGUAGE sql AS 'SELECT pg_sleep($1) IS NOT NULL'", user=APPLICATION
    )
    cluster.sql(
        "CREATE TABLE t (id int PRIMARY KEY CHECK (slow(id))) PARTITION BY RANGE (id);"
        "CREATE TABLE part PARTITION OF t DEFAULT; INSERT INTO t VALUES (1);"
        "ALTER TABLE part ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY;"
        "ALTER TABLE t ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY",
        user=APPLICATION,
    )
    cluster.sql(f"ALTER ROLE {APPLICATION} SET statement_timeout = 500")
    cluster.run("citus_table", tables={"t": {"column": "id", "shard_count": 2}})
    cluster.sql(f"ALTER ROLE {APPLICATION} RESET statement_timeout")
    assert (cluster.value("SELECT count(*) FROM t"), cluster.value("SELECT count(*) FROM t", user=APPLICATION)) == (
        1,
        0,
    )


@pytest.mark.parametrize(
    ("definition", "is_refused"),
    [
        ("CREATE TABLE t (id int CHECK (id > 0), at timestamptz DEFAULT clock_timestamp() CHECK (at <= now()))", False),
        ("CREATE TABLE t (id int DEFAULT own(1))", False),
        ("CREATE TABLE t (id int CHECK (own(id) > 0))", True),
        ("CREATE TABLE t (id int CHECK (query_to_xml('SELECT 1', true, true, '') IS NOT NULL))", True),
        ("CREATE TABLE t (id int CHECK (table_to_xml('pg_authid', true, true, '') IS NOT NULL))", True),
        ("CREATE TABLE t (id int, b int GENERATED ALWAYS AS (own(id)) STORED)", True),
        ("CREATE TABLE t (id int); CREATE INDEX ON t (id) WHERE own(id) > 0", True),
        ("CREATE TABLE t (id int); CREATE STATISTICS s ON own(id) FROM t", True),
        ("CREATE TABLE t (id int) PARTITION BY RANGE (own(id))", True),
        ("CREATE DOMAIN d int CHECK (own(VALUE) > 0); CREATE TABLE t (id int, b d[])", True),
    ],
)
def test_adding_a_node_is_refused_if_a_table_calls_untrusted_code(template, definition, is_refused):
    with LocalCitus(template) as cluster:
        cluster.sql("CREATE FUNCTION own(int) RETURNS int LANGUAGE sql IMMUTABLE AS 'SELECT $1'", user=APPLICATION)
        cluster.sql(f"{definition}; SELECT create_distributed_table('t', 'id', shard_count := 1)", user=APPLICATION)
        cluster.start_worker()
        if is_refused:
            with pytest.raises(ModuleFailed, match="CITUS_UNTRUSTED_CODE"):
                cluster.run("citus_node", check=True)
        assert cluster.run("citus_node", check=True, confirm=[f"{DATABASE}-functions"] if is_refused else [])["changed"]


@pytest.mark.parametrize(("user", "is_refused"), [(APPLICATION, True), ("reader", False)])
def test_temporary_domain_counts_only_if_the_owner_can_use_it(cluster, user, is_refused):
    cluster.sql(f"CREATE ROLE reader LOGIN; GRANT TEMPORARY ON DATABASE {DATABASE} TO reader")
    cluster.start_worker()
    with psycopg.connect(**cluster.coordinator.application_options() | {"user": user}) as connection:
        connection.execute("SET citus.enable_ddl_propagation = off; CREATE DOMAIN pg_temp.d int CHECK (random() < 2)")
        with pytest.raises(ModuleFailed, match="CITUS_UNTRUSTED_CODE") if is_refused else contextlib.nullcontext():
            cluster.run("citus_node", check=True)


def find_extension_errors(node, name):
    declared = {"owner": APPLICATION, "extensions": [{"name": name}]}
    spec = records.load(catalog.CatalogSpec, {**node.module_params(DATABASE), **declared})
    return extract_codes(detect_catalog_drift(spec).errors)


def create_extension(node, name):
    node.sql(catalog.build_extension_statement(name), options=LOCAL_DDL)


def test_extension_is_refused_while_its_script_could_call_the_application(node):
    node.sql("CREATE FUNCTION unrelated() RETURNS int LANGUAGE sql AS 'SELECT 1'", user=APPLICATION)
    assert find_extension_errors(node, EXTENSION) == []
    node.sql("CREATE FUNCTION pg_buffercache_pages(int) RETURNS int LANGUAGE sql AS 'SELECT 1'", user=APPLICATION)
    assert find_extension_errors(node, EXTENSION) == ["CITUS_EXTENSION_UNSAFE"]
    node.sql("DROP FUNCTION pg_buffercache_pages", user=APPLICATION)
    install([node])
    with pytest.raises(psycopg2.Error, match=r"CITUS_EXTENSION_UNSAFE.*pg_total_relation_size"):
        create_extension(node, EXTENSION)
    create_extension(node, "pg_trgm")
    node.sql(hostile.MOVE.format(source="public", target="aside"), user=APPLICATION)
    create_extension(node, EXTENSION)
    assert node.value(f"SELECT count(*) FROM pg_extension WHERE extname IN ('pg_trgm', '{EXTENSION}')") == 2
    assert hostile.find_fired(node.log.read_text(errors="replace")) == []


def test_extension_is_refused_if_an_open_transaction_commits_an_overload(node):
    def commit_when_awaited():
        wait_for(lambda: node.sql("SELECT 1 FROM pg_stat_activity WHERE wait_event = 'PgSleep'"), 60)
        connection.execute("COMMIT")

    with connect(node) as connection:
        connection.execute("BEGIN; CREATE FUNCTION length(int) RETURNS int LANGUAGE sql AS 'SELECT 1'")
        thread = threading.Thread(target=commit_when_awaited)
        thread.start()
        with pytest.raises(psycopg2.Error, match="CITUS_EXTENSION_UNSAFE"):
            create_extension(node, EXTENSION)
        thread.join()


@pytest.mark.parametrize(
    "grant",
    [
        *(f"ALTER ROLE {APPLICATION} {each}" for each in ("SUPERUSER", "CREATEDB", "CREATEROLE", "REPLICATION")),
        f"ALTER ROLE {APPLICATION}_b BYPASSRLS",
        f"GRANT postgres TO {APPLICATION}",
        f"GRANT pg_execute_server_program TO {APPLICATION}_b",
        f"GRANT {APPLICATION} TO {APPLICATION}_b WITH ADMIN OPTION",
    ],
)
def test_run_removes_a_privilege_that_the_inventory_does_not_declare(node, grant):
    def read_privileges():
        return node.sql("TABLE pg_roles ORDER BY 1"), node.sql("TABLE pg_auth_members ORDER BY 1, 2")

    node.sql(f"CREATE ROLE {APPLICATION}_b IN ROLE {APPLICATION}")
    before = read_privileges()
    node.sql(grant)
    node.sql(f"ALTER DATABASE {DATABASE} SET default_transaction_read_only = on", user=APPLICATION)
    assert len(list_corrections(node)) == 1
    node.repair_access()
    assert read_privileges() == before
