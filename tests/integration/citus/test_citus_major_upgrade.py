"""A failure and a power failure at every step of a major upgrade, and the problems that its rehearsal finds."""

import contextlib
import dataclasses
import os
import signal
from pathlib import Path
from unittest import mock

import hostile_application as hostile
import psycopg
import pytest
import upgrade_data
from ansible_collections.cistern.core.plugins.module_utils.citus import public
from ansible_collections.cistern.core.plugins.module_utils.citus.restore import journal
from ansible_collections.cistern.core.plugins.module_utils.citus.upgrade import (
    apply,
    metadata,
    rehearsal,
    services,
    steps,
    watchdog,
)
from ansible_collections.cistern.core.plugins.module_utils.citus.upgrade.observe import inspect_databases
from ansible_collections.cistern.core.plugins.module_utils.host.errors import Failed
from local_citus import APPLICATION, DATABASE, LOCAL_DDL, LocalCitus, create_node_template
from local_postgres import run_as_os_user
from local_upgrade import OLD, LocalUpgrade

pytestmark = pytest.mark.real_citus

AS_OWNER = {"user": APPLICATION, "options": "-c citus.enable_ddl_propagation=off"}
SHOW_SHARDS = "-c citus.override_table_visibility=off"
REVERSIBLE = (steps.StopOld, steps.StartClosed, steps.Settle, steps.Prepare, steps.RunPgUpgrade, steps.Unpark)
VERIFYING = (steps.Finish, steps.Verify)
FINAL = (steps.Commit, steps.UpgradeStanza, steps.Analyze, steps.End)


class PowerFailure(BaseException):
    pass


@pytest.fixture(scope="module")
def template():
    with create_node_template(keeps_templates=True) as node:
        yield node


@pytest.fixture
def cluster(template):
    """A coordinator and a worker. `contents` has the checksums of the data."""
    with LocalCitus(template) as cluster:
        cluster.start_worker()
        cluster.run("citus_node")
        fill(cluster)
        yield cluster


def fill(cluster):
    for name in ("citus_columnar", "pg_trgm"):
        cluster.sql(f"CREATE EXTENSION IF NOT EXISTS {name} SCHEMA public CASCADE")
    with connect(cluster.coordinator) as connection:
        upgrade_data.create(connection)
        cluster.contents = upgrade_data.compute_checksums(connection)


def connect(node):
    return psycopg.connect(**node.application_options())


def assert_intact(cluster):
    with connect(cluster.coordinator) as connection:
        assert upgrade_data.compute_checksums(connection) == cluster.contents
        connection.execute("UPDATE accounts SET balance = balance")
    for node in cluster.nodes:
        assert node.sql("SELECT 1 FROM pg_tables WHERE schemaname = 'public' AND tablename ~ '^pg_dist'") == []
        assert not [*node.directory.glob("journal"), *node.directory.glob("*.upgrade")]


@contextlib.contextmanager
def fail_after(step, error, host="worker1"):
    """Raise an error after a node has applied a step. The coordinator has then applied the whole phase."""
    original = step.apply

    def apply_and_fail(self, target):
        original(self, target)
        if target.spec.node.host == host:
            raise error

    with mock.patch.object(step, "apply", apply_and_fail):
        yield


def interrupt(upgrade, step):
    with fail_after(step, PowerFailure), pytest.raises(PowerFailure):
        upgrade.run()
    upgrade.power_off()
    upgrade.boot()


def test_any_failure_before_the_commit_returns_all_nodes_to_the_old_version(cluster):
    with LocalUpgrade(cluster) as upgrade:
        for step in (*REVERSIBLE, *VERIFYING):
            with fail_after(step, OSError("injected")):
                assert upgrade.run() == "rolled back", (step, upgrade.problems)
            assert "injected" in str(upgrade.problems[0]) and not upgrade.is_upgraded()
            assert_intact(cluster)
        assert upgrade.run() == "finished", upgrade.problems
        assert upgrade.is_upgraded()
        assert_intact(cluster)


def test_rerun_rolls_back_after_a_power_failure_before_the_commit(cluster):
    with LocalUpgrade(cluster) as upgrade:
        for step in (*REVERSIBLE, *VERIFYING):
            interrupt(upgrade, step)
            assert upgrade.run() == "rolled back", (step, upgrade.problems)
            assert_intact(cluster)
        interrupt(upgrade, steps.RunPgUpgrade)
        for step in (steps.Undo, steps.StartOld):
            interrupt(upgrade, step)
        assert upgrade.run() == "rolled back", upgrade.problems
        assert_intact(cluster)


@pytest.mark.parametrize("is_power_failure", [False, True])
def test_rerun_finishes_after_the_commit_and_keeps_a_usable_old_version(cluster, is_power_failure):
    with LocalUpgrade(cluster) as upgrade:
        for step in FINAL[:-1]:
            if is_power_failure:
                interrupt(upgrade, step)
                continue
            with fail_after(step, OSError("injected")):
                assert upgrade.run() == "incomplete", step
        assert upgrade.run() == "finished", upgrade.problems
        assert_intact(cluster)
        upgrade.power_off()
        for node in cluster.nodes:
            node.data_dir = node.directory / f"data.postgresql-{OLD}"
            node.start()
        assert_intact(cluster)


def test_table_that_cannot_be_analyzed_does_not_stop_the_upgrade(cluster):
    cluster.sql("CREATE FUNCTION g(int) RETURNS int LANGUAGE sql IMMUTABLE AS 'SELECT 1'", **AS_OWNER)
    cluster.sql(
        "CREATE FUNCTION f(int) RETURNS int LANGUAGE plpgsql IMMUTABLE AS 'BEGIN RETURN g($1); END'", **AS_OWNER
    )
    cluster.sql("CREATE TABLE a AS SELECT 1 id; CREATE INDEX ON a (f(id)); CREATE TABLE z AS TABLE a", **AS_OWNER)
    with LocalUpgrade(cluster) as upgrade:
        assert upgrade.run() == "finished", upgrade.problems
        assert cluster.sql("SELECT tablename FROM pg_stats WHERE tablename IN ('a', 'z')") == [("z",)]
        [warning] = [note for note in upgrade.notes if "CITUS_UPGRADE_ANALYZE_FAILED" in note]
        assert "analyze public.a:" in warning and "g(integer)" in warning


def test_statistics_cover_all_tables_and_need_no_synchronous_standby(cluster):
    """With synchronous_mode_strict, Patroni sets this value while the group has no standby."""
    other = "host=nowhere 'a\\"
    cluster.sql(f'CREATE DATABASE "{other}"')
    cluster.sql(
        "CREATE TABLE parted (id int) PARTITION BY LIST (id); CREATE TABLE part PARTITION OF parted DEFAULT;"
        "INSERT INTO parted VALUES (1)",
        database=other,
    )
    with LocalUpgrade(cluster) as upgrade:
        upgrade.new_settings = {"synchronous_standby_names": "*"}
        assert upgrade.run() == "finished", upgrade.problems
        assert not any("CITUS_UPGRADE_ANALYZE_FAILED" in note for note in upgrade.notes)
        query = "SELECT count(DISTINCT tablename) FROM pg_stats WHERE tablename ~ %s"
        assert cluster.value(query, ["^part"], database=other) == 2
        assert cluster.workers[0].value(query, ["^notes_[0-9]+$"], options=SHOW_SHARDS) == 4


def test_rollback_leaves_no_recreated_function_to_everyone(cluster):
    with LocalUpgrade(cluster) as upgrade, fail_after(steps.RunPgUpgrade, OSError("injected")):
        assert upgrade.run() == "rolled back"
        assert [node.sql(public.build_query([], [])) for node in cluster.nodes] == [[], []]


def test_access_is_repaired_before_clients_are_admitted(cluster):
    cluster.sql(f"ALTER ROLE {APPLICATION} CREATEROLE")
    with LocalUpgrade(cluster) as upgrade:
        with mock.patch.object(services, "retire_old", side_effect=OSError("injected")):
            assert upgrade.run() == "incomplete"
        query = f"SELECT rolcreaterole FROM pg_roles WHERE rolname = '{APPLICATION}'"
        assert [node.value(query) for node in cluster.nodes] == [False, False]


@pytest.mark.parametrize("link", [False, True])
def test_single_node_keeps_its_shards(template, link):
    with LocalCitus(template) as cluster:
        node = cluster.coordinator
        node.sql("SELECT citus_set_coordinator_host(%s, %s)", node.endpoint)
        node.sql("SELECT citus_set_node_property(%s, %s, 'shouldhaveshards', true)", node.endpoint)
        fill(cluster)
        with LocalUpgrade(cluster, link) as upgrade:
            assert [each.code for each in upgrade.rehearse()] == ["CITUS_UPGRADE_BACKUP_REQUIRED"] * link
            assert upgrade.run() == "finished", upgrade.problems
            assert_intact(cluster)
            node.sql("CREATE TABLE later (id int); SELECT create_distributed_table('later', 'id')", user=APPLICATION)


def test_hung_pg_upgrade_is_killed_and_rolled_back(cluster):
    program = cluster.coordinator.bin_dir / "pg_restore"
    original = program.rename(program.with_suffix(".original"))
    try:
        program.write_text(f'#!/bin/sh\n[ "$1" = -V ] && exec {original} -V\nexec sleep 600\n')
        program.chmod(0o755)
        with LocalUpgrade(cluster, link=True) as upgrade, mock.patch.object(watchdog, "STALL_SECONDS", 3):
            assert upgrade.run() == "rolled back", upgrade.problems
            assert [each.code for each in upgrade.problems] == ["CITUS_UPGRADE_STALLED"]
            assert "pg_upgrade" in upgrade.problems[0].problem
            assert_intact(cluster)
            original.replace(program)
            # This takes longer than the limit, but never stalls.
            assert upgrade.run() == "finished", upgrade.problems
            assert_intact(cluster)
    finally:
        if original.exists():
            original.replace(program)


def test_shutdown_that_waits_for_a_frozen_process_is_ended_and_rolled_back(cluster):
    def freeze_and_park(session, save_undo, park=metadata.park):
        park(session, save_undo)
        query = "SELECT pid FROM pg_stat_activity WHERE backend_type = 'checkpointer'"
        os.kill(session.fetch_value(int, query), signal.SIGSTOP)

    with LocalUpgrade(cluster) as upgrade, mock.patch.object(watchdog, "STALL_SECONDS", 3):
        with mock.patch.object(metadata, "park", freeze_and_park):
            assert upgrade.run() == "rolled back", upgrade.problems
        assert [each.code for each in upgrade.problems] == ["CITUS_UPGRADE_STALLED"]
        assert_intact(cluster)


def test_files_of_the_operator_apply_to_the_new_version_and_are_checked_on_a_standby(cluster):
    with LocalUpgrade(cluster) as upgrade:
        directory = cluster.coordinator.directory / "etc"
        (directory / "conf.d/90-own.conf").write_text("include '../own.inc'\n")
        (directory / "own.inc").write_text("work_mem = 7MB\n")
        node = upgrade.load(cluster.coordinator, "rehearse")
        rehearsal.rehearse_standby(node)
        (directory / "own.inc").write_text("removed_in_the_new_version = on\n")
        with pytest.raises(Failed, match="removed_in_the_new_version"):
            rehearsal.rehearse_standby(node)
        (directory / "own.inc").write_text("work_mem = 7MB\n")
        (directory / "conf.d/91-own.conf").write_text(f"include '{directory}/own.inc'\n")
        assert [each.code for each in upgrade.rehearse(check_mode=True)] == ["CITUS_UPGRADE_OLD_PATH"]
        (directory / "conf.d/91-own.conf").unlink()
        with mock.patch.object(services, "retire_old", side_effect=OSError("injected")):
            assert upgrade.run() == "incomplete"
        assert cluster.value("SHOW work_mem") == "7MB"


def test_upgrade_ends_the_undo_of_an_earlier_restore(cluster):
    """The data directory keeps its path here, so the undo would start the new version on the old version's data."""
    node = cluster.coordinator
    state, former = node.directory / "restore", Path(f"{node.data_dir}.before-20270101T000000Z")
    run_as_os_user("mkdir", state, former)
    (former / "PG_VERSION").write_text(OLD)
    journal.write_journal(str(state), journal.Journal("done", former=str(former)))
    with LocalUpgrade(cluster) as upgrade:
        assert upgrade.run() == "finished", upgrade.problems
        assert journal.read_journal(str(state)).finished is None
        assert any("CITUS_UPGRADE_OLD_DATA" in note and str(former) in note for note in upgrade.notes)


def test_objects_in_pg_catalog_are_refused_until_the_remedy_has_moved_them(cluster):
    create = "CREATE FUNCTION pg_catalog.answer() RETURNS int LANGUAGE sql AS 'SELECT 42'"
    cluster.sql(create)
    cluster.sql(create, database="postgres")
    [worker] = cluster.workers
    places = [(cluster.coordinator, "postgres"), (cluster.coordinator, DATABASE), (worker, DATABASE)]
    with LocalUpgrade(cluster) as upgrade:
        problems = upgrade.rehearse(check_mode=True)
        assert [each.code for each in problems] == ["CITUS_UPGRADE_CATALOG_OBJECTS"] * len(places)
        assert upgrade.run() == "rolled back"
        for node, database in places:
            problem = next(each for each in problems if f'"{database}"' in each.problem)
            node.sql(problem.remedy.partition(": ")[2], database=database)
        assert upgrade.run() == "finished", upgrade.problems
        assert [node.value("SELECT answer()", database=database) for node, database in places] == [42] * 3
        # The objects that Citus creates again belong to its extension.
        assert inspect_databases(upgrade.load(worker, "rehearse"), is_serving=True).catalog_moves == {}


def test_new_data_directory_must_not_be_in_the_old_one(cluster):
    with LocalUpgrade(cluster) as upgrade:
        node = upgrade.load(cluster.coordinator, "rehearse")
        nested = dataclasses.replace(node.spec.node, data_dir=f"{node.old.data_dir}/new")
        node.spec = dataclasses.replace(node.spec, node=nested)
        problems = apply.run_rehearsal(node, check_mode=False).problems
        assert [each.code for each in problems] == ["CITUS_UPGRADE_DATA_DIR_UNUSABLE"]


def test_refusal_names_the_leftover_instead_of_the_running_data_directory(cluster):
    with LocalUpgrade(cluster) as upgrade:
        node = upgrade.load(cluster.coordinator, "rehearse")
        same = dataclasses.replace(node.spec.node, data_dir=node.journal.old_data_dir)
        node.spec = dataclasses.replace(node.spec, node=same)
        Path(node.kept_data_dir).mkdir()
        (problem,) = apply.run_rehearsal(node, check_mode=False).problems
        assert problem.code == "CITUS_UPGRADE_DATA_DIR_UNUSABLE" and node.kept_data_dir in problem.text


def test_hard_links_roll_back_until_the_new_version_starts_and_finish_afterwards(cluster):
    with LocalUpgrade(cluster, link=True) as upgrade:
        with fail_after(steps.RunPgUpgrade, OSError("injected")):
            assert upgrade.run() == "rolled back", upgrade.problems
        interrupt(upgrade, steps.RunPgUpgrade)
        assert upgrade.run() == "rolled back", upgrade.problems
        assert_intact(cluster)
        for step in (steps.Seal, *VERIFYING):
            with fail_after(step, OSError("injected")):
                assert upgrade.run() == "incomplete", step
            interrupt(upgrade, step)
        assert upgrade.run() == "finished", upgrade.problems
        assert_intact(cluster)


def test_lost_placement_is_detected_before_a_client_is_admitted(cluster):
    def restore_without_a_placement(session, restore=metadata.restore):
        restore(session)
        session.execute("DELETE FROM pg_dist_placement WHERE shardid = (SELECT max(shardid) FROM pg_dist_shard)")

    with LocalUpgrade(cluster) as upgrade, mock.patch.object(metadata, "restore", restore_without_a_placement):
        assert upgrade.run() == "rolled back"
        assert [each.code for each in upgrade.problems] == ["CITUS_UPGRADE_MISMATCH"]
        assert_intact(cluster)


def test_hostile_application_gains_nothing(cluster):
    for node in cluster.nodes:
        with connect(node) as connection:
            hostile.install(connection)
        node.sql("DROP FUNCTION trap.array_cat_agg, trap.any_value, trap.any_value_agg", options=LOCAL_DDL)
    # citus_prepare_pg_upgrade() would keep this view, and citus_finish_pg_upgrade() would read it.
    view = "pg_dist_partkeys_pre_16_upgrade"
    with LocalUpgrade(cluster) as upgrade:
        assert upgrade.rehearse() == []
        cluster.sql(f"CREATE VIEW {view} AS SELECT 0::regclass logicalrelid, trap.fire()::text col_name", **AS_OWNER)
        assert upgrade.run() == "rolled back"
        assert [each.code for each in upgrade.problems] == ["CITUS_UPGRADE_NAME_RESERVED"]
        cluster.sql(f"DROP VIEW {view}", **AS_OWNER)
        cluster.sql("CREATE TABLE indexed (id int); CREATE INDEX ON indexed (id) WHERE trap.fire()", **AS_OWNER)
        assert upgrade.run() == "finished", upgrade.problems
        assert not any("CITUS_UPGRADE_ANALYZE_FAILED" in note for note in upgrade.notes)
        assert_intact(cluster)


def test_rehearsal_reports_all_problems_together(cluster):
    [worker] = cluster.workers
    worker.sql("SELECT pg_create_logical_replication_slot('feed', 'pgoutput')")
    with contextlib.closing(worker.connect(DATABASE)) as connection:
        connection.cursor().execute("BEGIN; PREPARE TRANSACTION 'forgotten'")
    cluster.sql("CREATE FUNCTION own(int) RETURNS int LANGUAGE sql IMMUTABLE AS 'SELECT $1'", **AS_OWNER)
    cluster.sql("CREATE TABLE t (a int, b int GENERATED ALWAYS AS (own(1)) STORED)", **AS_OWNER)
    with LocalUpgrade(cluster, link=True) as upgrade:
        assert {each.code for each in upgrade.rehearse()} == {
            "CITUS_UNTRUSTED_CODE",
            *(f"CITUS_UPGRADE_{name}" for name in ("LOGICAL_REPLICATION", "PREPARED_TRANSACTIONS", "BACKUP_REQUIRED")),
        }
        assert_intact(cluster)


def test_rehearsal_finds_an_object_that_passes_the_checks_of_pg_upgrade(cluster):
    """pg_upgrade --check does not restore the schema, so it misses an option that the new version lacks."""
    with LocalUpgrade(cluster) as upgrade:
        assert upgrade.rehearse() == []
        cluster.workers[0].sql("UPDATE pg_class SET reloptions = '{unknown=1}' WHERE relname = 'accounts'")
        [problem] = upgrade.rehearse()
        assert problem.code == "CITUS_UPGRADE_REHEARSAL_FAILED" and "unknown" in problem.text
        assert upgrade.run() == "rolled back"
        assert_intact(cluster)


def test_functions_of_the_rehearsal_share_no_oid_with_another_member_of_citus(cluster):
    """citus_prepare_pg_upgrade() would remove that object from the extension, and pg_upgrade would fail."""
    query = """SELECT count(*) FROM pg_depend JOIN pg_proc p ON p.oid = objid AND p.tableoid <> classid
    WHERE deptype = 'e' AND refobjid = (SELECT oid FROM pg_extension WHERE extname = 'citus')"""

    def count_and_park(session, save_undo, park=metadata.park):
        assert session.fetch_value(int, query) == 0
        park(session, save_undo)

    with LocalUpgrade(cluster) as upgrade, mock.patch.object(metadata, "park", count_and_park):
        rehearsal.rehearse(upgrade.load(cluster.coordinator, "rehearse"))
