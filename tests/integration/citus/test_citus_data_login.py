"""The application's default login uses all data, and has no way to definitions, the metadata or other nodes."""

import psycopg2
import pytest
from ansible_collections.cistern.core.plugins.module_utils.citus import access, public
from ansible_collections.cistern.core.plugins.module_utils.doctor import postgres
from local_citus import APPLICATION, DATA_LOGIN, DATABASE, LOCAL_DDL, MEMBERSHIPS

SCHEMA = """
CREATE TABLE kinds (id serial PRIMARY KEY, name text);
CREATE TABLE events (id bigserial, kind int, owner_id bigint, body jsonb, PRIMARY KEY (id));
CREATE TABLE by_owner (owner_id bigint PRIMARY KEY, total bigint);
CREATE TABLE plain (id int GENERATED ALWAYS AS IDENTITY PRIMARY KEY, note text);
CREATE TABLE parts (id bigint, day date, PRIMARY KEY (id, day)) PARTITION BY RANGE (day);
CREATE TABLE parts_all PARTITION OF parts DEFAULT;
CREATE AGGREGATE product (bigint) (sfunc = int8mul, stype = bigint, combinefunc = int8mul, initcond = 1);
SELECT create_reference_table('kinds');
SELECT create_distributed_table('events', 'id', shard_count := 4);
SELECT create_distributed_table('by_owner', 'owner_id', shard_count := 3);
SELECT create_distributed_table('parts', 'id', colocate_with := 'events');
ALTER TABLE events ADD FOREIGN KEY (kind) REFERENCES kinds;
CREATE VIEW named AS SELECT e.id, name FROM events e JOIN kinds k ON k.id = kind
"""
# Each statement takes another path through Citus's planner and executor.
WORK = (
    "INSERT INTO kinds (name) VALUES ('a'), ('b')",
    "INSERT INTO events (kind, owner_id, body) SELECT 1 + n % 2, n % 7, '{}' FROM generate_series(1, 50) n",
    "INSERT INTO events (kind, owner_id) VALUES (1, 1) RETURNING id",
    "UPDATE kinds SET name = name || '!'",
    "UPDATE events SET owner_id = owner_id + 1 WHERE id IN (SELECT id FROM events ORDER BY id LIMIT 3)",
    "INSERT INTO by_owner SELECT owner_id, id FROM events WHERE id < 3 ON CONFLICT DO NOTHING",
    "MERGE INTO by_owner b USING (SELECT id, owner_id FROM events WHERE id = 9) e ON b.owner_id = e.owner_id "
    "WHEN MATCHED THEN UPDATE SET total = 0 WHEN NOT MATCHED THEN INSERT VALUES (e.owner_id, 1)",
    "INSERT INTO parts SELECT id, current_date FROM events",
    "INSERT INTO plain (note) VALUES ('x')",
    "SELECT * FROM plain JOIN events USING (id)",
    "SELECT * FROM named",
    "SELECT * FROM events WHERE id = 1 FOR UPDATE",
    "SELECT * FROM kinds FOR UPDATE",
    "SELECT array_agg(id), jsonb_agg(body), json_object_agg(id, kind), count(DISTINCT kind), stddev(id) FROM events",
    "SELECT product(kind), bit_or(kind), any_value(kind) FROM events",
    "WITH top AS MATERIALIZED (SELECT * FROM events LIMIT 5) SELECT * FROM top JOIN by_owner USING (owner_id)",
    "SET citus.enable_repartition_joins = on; SELECT count(*) FROM events a JOIN events b ON a.owner_id = b.owner_id",
    "EXPLAIN ANALYZE SELECT count(*) FROM events",
    "BEGIN; LOCK events, kinds, parts; COMMIT",
    "SELECT setval('events_id_seq', 1000), setval('plain_id_seq', 1000)",
    "SELECT * FROM citus_shards, citus_schemas, time_partitions",
    "SELECT citus_total_relation_size('parts'), count(*) FROM pg_class WHERE pg_table_is_visible(oid)",
    "DELETE FROM events WHERE kind = 2",
    "DELETE FROM kinds WHERE id = 2",
    "TRUNCATE kinds, plain, parts, by_owner CASCADE",
)
DENIED = (
    "CREATE TABLE mine (id int)",
    "CREATE TEMPORARY TABLE mine (id int)",
    "CREATE FUNCTION pg_temp.mine() RETURNS int LANGUAGE sql RETURN 1",
    "CREATE SCHEMA mine",
    "SELECT lo_from_bytea(0, 'mine')",
    "SELECT lo_create(0)",
    "SELECT column_to_column_name('messages', 'not a node tree')",
    "ALTER TABLE messages ADD COLUMN mine int",
    "DROP TABLE messages",
    f"SET ROLE {APPLICATION}",
    "SELECT rolpassword FROM pg_authid",
    "DELETE FROM pg_dist_placement",
    "SELECT run_command_on_workers('SELECT 1')",
    "SELECT citus_check_connection_to_node('127.0.0.1', 1)",
    "SELECT undistribute_table('messages')",
    "SELECT citus_rebalance_start()",
)
METADATA = "SELECT shardid, groupid FROM pg_dist_placement JOIN pg_dist_shard USING (shardid) ORDER BY 1, 2"


def list_corrections(node):
    return [description for description, _statement in node.sql(access.build_query(MEMBERSHIPS, 30000))]


@pytest.mark.real_citus
def test_data_login_runs_every_kind_of_query_on_later_tables_and_after_a_new_worker(empty_cluster):
    cluster = empty_cluster
    for statement in SCHEMA.split(";"):
        cluster.sql(statement, user=APPLICATION)
    for statement in WORK:
        cluster.sql(statement, user=DATA_LOGIN)
    cluster.sql("SELECT setval('kinds_id_seq', 1, false), setval('events_id_seq', 1, false)", user=DATA_LOGIN)
    new = cluster.start_worker()
    cluster.run("citus_node", rebalance=True)
    assert new in cluster.shard_counts()
    for statement in WORK:
        cluster.sql(statement, user=DATA_LOGIN)
    assert [list_corrections(node) for node in cluster.nodes] == [[]] * 4


def test_data_login_defines_nothing_and_reaches_no_other_node(cluster):
    for node in cluster.nodes:
        for statement in DENIED:
            with pytest.raises(psycopg2.Error, match="permission denied|must be owner|not allowed on this node"):
                node.sql(statement, user=DATA_LOGIN)
    assert cluster.sql("SELECT result FROM run_command_on_workers('SELECT 1')", user=APPLICATION) == [("1",)] * 2
    assert cluster.value("SELECT lo_unlink(lo_create(0))", user=APPLICATION) == 1


@pytest.mark.real_citus
def test_functions_that_everyone_keeps_leave_the_metadata_alone(cluster):
    before = [node.sql(METADATA) for node in cluster.nodes]
    table = "'messages'::regclass, 'public', 'messages'"
    for node in cluster.nodes:
        for call in (
            f"citus_drop_all_shards({table}, true)",
            f"master_remove_partition_metadata({table})",
            f"master_remove_distributed_table_metadata_from_workers({table})",
            "master_unmark_object_distributed('pg_class'::regclass, 'messages'::regclass, 0)",
            f"citus_internal.delete_placement_metadata({before[0][0][0]})",
            f"citus_internal_delete_placement_metadata({before[0][0][0]})",
        ):
            with pytest.raises(psycopg2.Error, match="must be owner|not allowed|still exists|permission denied"):
                node.sql(f"SELECT {call}", user=DATA_LOGIN)
    assert [node.sql(METADATA) for node in cluster.nodes] == before
    existing = cluster.sql(
        "SELECT DISTINCT proname FROM pg_proc WHERE proname = ANY (%s)", [[*public.SHARED_FUNCTIONS]]
    )
    assert len(existing) == len(public.SHARED_FUNCTIONS)


def test_function_of_a_later_release_is_restricted_to_the_owner(empty_cluster):
    node = empty_cluster.coordinator
    create = "CREATE FUNCTION pg_catalog.citus_later() RETURNS int STABLE LANGUAGE sql RETURN 1"
    node.sql(f"{create}; ALTER EXTENSION citus ADD FUNCTION citus_later()", options=LOCAL_DDL)
    assert list_corrections(node) == ["restrict 1 functions of Citus to the owner"]
    node.repair_access()
    assert list_corrections(node) == [] and node.value("SELECT citus_later()", user=APPLICATION) == 1
    with pytest.raises(psycopg2.errors.InsufficientPrivilege):
        node.sql("SELECT citus_later()", user=DATA_LOGIN)


def test_roles_of_the_operator_keep_their_temporary_tables(cluster):
    for node in cluster.nodes:
        grants = f"GRANT TEMPORARY ON DATABASE {DATABASE} TO PUBLIC; GRANT CREATE ON SCHEMA public TO PUBLIC"
        node.sql(f"CREATE ROLE reports LOGIN; {grants}", options=LOCAL_DDL)
        node.repair_access()
        assert list_corrections(node) == []
    cluster.sql("CREATE TEMPORARY TABLE mine (id int PRIMARY KEY); DROP TABLE mine", user="reports")
    for statement in DENIED[:2]:
        with pytest.raises(psycopg2.errors.InsufficientPrivilege):
            cluster.sql(statement, user=DATA_LOGIN)
    # The new worker lacks that role.
    new = cluster.start_worker()
    cluster.run("citus_node", rebalance=True)
    assert new in cluster.shard_counts()


@pytest.mark.real_citus
def test_doctor_finds_a_read_only_worker_with_the_data_login_through_the_socket(cluster):
    node, worker = cluster.coordinator, cluster.workers[1]
    url = f"postgresql://{DATA_LOGIN}:unused@/{DATABASE}?host={node.socket_dir}&port={node.port}"
    assert postgres.split_by_host(url) == [url] and postgres.probe_postgres_url(url).serves
    worker.sql(f"ALTER DATABASE {DATABASE} SET default_transaction_read_only = on", options=LOCAL_DDL)
    attempt = postgres.probe_postgres_url(url)
    assert attempt.serves is False and postgres.READ_ONLY in attempt.error and worker.address in attempt.error


def test_repair_creates_the_service_roles_that_an_old_backup_lacks(empty_cluster):
    node = empty_cluster.coordinator
    query = access.build_query(MEMBERSHIPS | {access.EXPORTER: ["pg_monitor"], access.POOLER: []}, 30000)
    node.sql(access.build_repair(query, [access.EXPORTER, access.POOLER]), options=LOCAL_DDL)
    assert node.sql(query) == []
    assert node.value("SELECT count(*) FROM pg_shadow WHERE usename = %s", [DATA_LOGIN], user=access.POOLER) == 1
    assert node.value("SELECT pg_has_role('pg_monitor', 'USAGE')", user=access.EXPORTER)
