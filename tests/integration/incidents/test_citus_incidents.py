"""The Citus rows of the table of incidents. tests/support/incidents.py has the checks."""

import contextlib
import os
import signal
import subprocess

import psycopg2
import pytest
from ansible_collections.cistern.core.plugins.module_utils.doctor import activity
from ansible_collections.cistern.core.plugins.module_utils.doctor import citus as probe
from ansible_collections.cistern.core.plugins.plugin_utils.doctor.findings import writes
from citus_load import Load
from citus_site import POOL_SIZE, run_site
from incidents import Client, Incident, check_incident
from local_citus import APPLICATION, DATABASE, LocalCitus, create_node_template
from waiting import wait_for

pytestmark = pytest.mark.real_citus

LOCK_ROW = "SELECT FROM conversations WHERE conversation_id = 1 FOR UPDATE"
# The client's deadline, or the server's.
HANGS = "TimeoutExpired|statement timeout"
# A name that must not break out of a suggested command.
LEAKY = 'it\'s $(exit 1) \\ "leaky"'


@pytest.fixture(scope="module")
def site():
    with create_node_template() as template, LocalCitus(template) as cluster:
        cluster.start_worker()
        cluster.start_worker()
        for node in cluster.nodes:
            node.configure({"archive_mode": "on", "archive_command": "true", "citus.recover_2pc_interval": "1h"})
            node.restart()
        cluster.run("citus_node")
        cluster.create_tables()
        cluster.run("citus_table")
        with run_site(cluster) as running:
            yield running


def alter_system(node, setting, value):
    node.sql(f"ALTER SYSTEM SET {setting} = '{value}'", database="postgres")
    node.sql("SELECT pg_reload_conf()")
    return node


def find_owner_of_row(site):
    query = "SELECT nodename FROM pg_dist_shard_placement WHERE shardid = get_shard_id_for_distribution_column(%s, 1)"
    address = site.cluster.value(query, ["conversations"])
    return next(node for node in site.cluster.workers if node.address == address)


def leak_transactions_in_pool(site):
    for _ in range(POOL_SIZE):
        site.open_session("BEGIN; SELECT 1", LEAKY)
    return site.coordinator


def leak_direct_connections(site):
    """Without its spare connections, the pool must open a new one."""
    site.stop_pooler()
    with contextlib.suppress(psycopg2.OperationalError):
        while True:
            site.open_session("SELECT 1", LEAKY, site.coordinator)
    site.restart_pooler()
    return site.coordinator


def forbid_connections_of_role(site):
    site.coordinator.sql(f"ALTER ROLE {APPLICATION} CONNECTION LIMIT 0", database="postgres")
    site.restart_pooler()
    return site.coordinator


def queue_migration_behind_idle_transaction(site):
    site.open_session("BEGIN; SELECT count(*) FROM messages", "report")
    command = [site.coordinator.bin_dir / "psql", "-Xq", site.url, "-c", "ALTER TABLE messages ADD edited boolean"]
    site.undo.callback(subprocess.Popen(command).kill)
    return site.coordinator


def lock_row_from_another_node(site):
    """The session, the lock and the waiting client are on three different nodes."""
    [other] = [node for node in site.cluster.workers if node is not find_owner_of_row(site)]
    site.open_session(f"BEGIN; {LOCK_ROW}", "report", other)
    return other


def forget_prepared_transaction(site, name="xa''1"):
    owner = find_owner_of_row(site)
    shard = site.cluster.value("SELECT get_shard_id_for_distribution_column('conversations', 1)")
    # Citus does not let a client prepare a transaction on a distributed table.
    lock = LOCK_ROW.replace("conversations", f"conversations_{shard}")
    owner.sql(f"BEGIN; SET LOCAL citus.enable_manual_changes_to_shards = on; {lock}; PREPARE TRANSACTION '{name}'")
    site.undo.callback(roll_back_if_prepared, owner, name)
    return owner


def roll_back_if_prepared(node, name):
    with contextlib.suppress(psycopg2.errors.UndefinedObject):
        node.sql(f"ROLLBACK PREPARED '{name}'")


def discard_prepared_transaction(site, server, finding):
    site.run_fix(finding["evidence"]["to discard it"], server.name)


def orphan_distributed_transaction(site):
    """This is what a coordinator leaves if it crashes between the two phases of a commit."""
    forget_prepared_transaction(site, "citus_0_1_999999999_0")
    return site.coordinator


def make_worker_read_only(site):
    return alter_system(site.cluster.workers[0], "default_transaction_read_only", "on")


def make_role_read_only(site):
    site.coordinator.sql(f"ALTER ROLE {APPLICATION} SET default_transaction_read_only = on", database="postgres")
    site.restart_pooler()
    return site.coordinator


def require_missing_standby(site):
    return alter_system(site.coordinator, "synchronous_standby_names", "gone")


def stop_pooler(site):
    site.stop_pooler()
    return site.coordinator


def switch_wal_files(node, count):
    for _ in range(count):
        node.sql("SELECT pg_logical_emit_message(false, 'test', ''), pg_switch_wal()")


def abandon_slot(site):
    worker = site.cluster.workers[1]
    worker.sql("SELECT pg_create_logical_replication_slot('debezium', 'pgoutput')")
    switch_wal_files(worker, 3)
    return worker


def break_archiving(site):
    worker = alter_system(site.cluster.workers[0], "archive_command", "false")
    wait_for(lambda: switch_wal_files(worker, 1) or worker.value("SELECT failed_count FROM pg_stat_archiver"), 60)
    wait_for(lambda: worker.value("SELECT failed_count > 2 FROM pg_stat_archiver"), 60)
    return worker


BLOCKED, EXHAUSTED = "PostgresqlQueriesBlocked", "CITUS_CONNECTIONS_EXHAUSTED"
INCIDENTS = {
    "pool-leak": Incident(leak_transactions_in_pool, EXHAUSTED, HANGS, "PgbouncerPoolFull"),
    "client-limit": Incident(
        leak_direct_connections, EXHAUSTED, f"{HANGS}|slots|server login", "PostgresqlRefusesConnections"
    ),
    "role-limit": Incident(forbid_connections_of_role, EXHAUSTED, ".", "PostgresqlRefusesConnections"),
    "migration": Incident(queue_migration_behind_idle_transaction, "CITUS_LOCK_QUEUE", HANGS, BLOCKED),
    "remote-lock": Incident(lock_row_from_another_node, "CITUS_LOCK_QUEUE", HANGS, BLOCKED),
    "prepared": Incident(
        forget_prepared_transaction, "CITUS_LOCK_QUEUE", HANGS, BLOCKED, decide=discard_prepared_transaction
    ),
    "orphaned-2pc": Incident(orphan_distributed_transaction, "CITUS_LOCK_QUEUE", HANGS, BLOCKED),
    "read-only-worker": Incident(make_worker_read_only, "CITUS_NODE_READ_ONLY", "read-only", "PostgresqlReadOnly"),
    "read-only-role": Incident(make_role_read_only, "CITUS_NODE_READ_ONLY", "read-only", ""),
    "no-standby": Incident(require_missing_standby, "CITUS_COMMITS_BLOCKED", HANGS, BLOCKED),
    "pooler-down": Incident(stop_pooler, "CITUS_POOLER_DOWN", "refused", ""),
    "slot": Incident(abandon_slot, "CITUS_SLOT_RETAINS_WAL", "", "PostgresqlReplicationSlotLag"),
    "archive": Incident(break_archiving, "CITUS_ARCHIVE_FAILING", "", "CitusArchiveFailing"),
}


def test_busy_cluster_has_no_findings(site):
    """There are more writers than pooled connections, and a report keeps a transaction open."""
    site.wait_until_healthy()
    options = {**site.coordinator.application_options(), "conninfo": site.url, "port": site.port}
    with contextlib.ExitStack() as site.undo, Client(site), Load({**options, "prepare_threshold": None}, 8, 40):
        site.open_session("BEGIN; SELECT count(*) FROM messages", "report")
        found = site.diagnose(limits=())
    assert found.document["findings"] == [], found.output


@pytest.mark.parametrize("row", INCIDENTS)
def test_incident(site, row):
    check_incident(site, INCIDENTS[row])
    assert site.diagnose().document["findings"] == []


def test_doctor_reports_a_frozen_worker_as_the_cause(site):
    worker = site.cluster.workers[0]
    # Only the postmaster is frozen, so a pooled session of an earlier test could still use its connection.
    site.restart_pooler()
    os.kill(worker.process.pid, signal.SIGSTOP)
    try:
        first, *others = site.diagnose().document["findings"]
    finally:
        os.kill(worker.process.pid, signal.SIGCONT)
    assert (first["id"], first["host"]) == ("CITUS_NODE_UNREACHABLE", worker.name) and "CONT" in first["fix"]
    assert [(each["id"], bool(each["cause"])) for each in others] == [("ENV_DATABASE_PROBE_FAILED", True)]


def test_doctor_reports_a_locked_table_without_waiting_for_it(site):
    with contextlib.ExitStack() as site.undo:
        site.open_session("BEGIN; LOCK users, conversations, messages, unread_counters, conversation_members", "tool")
        found = site.diagnose(limits={"blocked_seconds": 0})
    assert found.critical == {("CITUS_LOCK_QUEUE", "coordinator")}, found.output


@pytest.mark.parametrize("fault", [lock_row_from_another_node, forget_prepared_transaction])
def test_doctor_reports_a_lock_although_its_client_is_between_two_attempts(site, fault, monkeypatch):
    owner, run_psql = find_owner_of_row(site), probe._run_psql
    waiting = "SELECT count(*) FROM pg_locks WHERE NOT granted"

    def retry_after_the_sample(server, statement):
        result = run_psql(server, statement)
        if statement == activity.QUERY and server.data_dir == str(owner.data_dir) and not owner.value(waiting):
            site.undo.callback(subprocess.Popen([owner.bin_dir / "psql", "-Xq", site.url, "-c", LOCK_ROW]).kill)
            wait_for(lambda: owner.value(waiting), 60)
        return result

    monkeypatch.setattr(probe, "_run_psql", retry_after_the_sample)
    with contextlib.ExitStack() as site.undo:
        server = fault(site)
        owner.sql("SELECT pg_sleep(1)")  # Younger transactions are not reported.
        found = site.diagnose()
    assert found.critical == {("CITUS_LOCK_QUEUE", server.name)}, found.output


def test_doctor_reports_an_exhausted_integer_column(site):
    with contextlib.closing(site.coordinator.connect(DATABASE)) as connection, connection.cursor() as cursor:
        cursor.execute("SET search_path = public")
        cursor.execute("CREATE TABLE tickets (id int); CREATE SEQUENCE ids OWNED BY tickets.id")
        cursor.execute("SELECT setval('ids', 2147483647)")
        found = site.diagnose()
        cursor.execute("DROP TABLE tickets")
    assert found.critical == {("CITUS_SEQUENCE_LIMIT", "coordinator")}, found.output


def test_fix_for_wraparound_vacuums_the_node(site, monkeypatch):
    monkeypatch.setattr(writes, "XID_WARNING_AGE", 1)
    worker = site.cluster.workers[0]
    site.run_fix(site.diagnose().get_fix("CITUS_XID_WRAPAROUND", worker.name), worker.name)
    wait_for(lambda: worker.value("SELECT sum(vacuum_count) FROM pg_stat_user_tables"), 60)


def test_failure_that_no_check_explains_is_critical_and_quoted(site):
    """Open transactions hold all connections that Citus may open to each worker."""
    with contextlib.ExitStack() as site.undo:
        site.undo.callback(alter_system, site.coordinator, "citus.max_shared_pool_size", 20)
        alter_system(site.coordinator, "citus.max_shared_pool_size", 3)
        site.restart_pooler()
        report = "BEGIN; SET LOCAL statement_timeout = '2s'; SELECT count(*) FROM messages"
        with contextlib.suppress(psycopg2.errors.QueryCanceled):
            while True:
                site.open_session(report, "report", site.coordinator)
        [finding] = site.diagnose().document["findings"]
    assert (finding["id"], finding["severity"]) == ("ENV_DATABASE_PROBE_FAILED", "critical")
    assert "statement timeout" in finding["evidence"]["error"]
    assert "(report)" in finding["evidence"]["old transactions"][0]
