"""A major upgrade of a highly available cluster, under writes and against the hostile application. In order."""

import json
from concurrent.futures import ThreadPoolExecutor

import citus_groups
import citus_packages
import citus_transfers
import faults
import hostile_application
import nodes
import psycopg
import pytest
import upgrade_data
from messages import Message
from waiting import wait_for

COMMAND = {"cistern_target": "chat", "cistern_confirm": "chat"}
JOURNAL = "/var/lib/cistern/citus-upgrade-citus.json"
REMOVE_SETTING = """UPDATE pg_db_role_setting
SET setconfig = ARRAY(SELECT each FROM unnest(setconfig) each WHERE each !~ '^force_parallel_mode=')"""
STRICT = {"citus_patroni_config": {"synchronous_mode_strict": True}}
RESTORE_JOURNAL = "/var/lib/cistern/citus-backup/citus/journal.json"
NEXT = {"15": "17", "17": "18"}


@pytest.fixture(scope="module")
def old(inventory):
    if not citus_packages.get_source(citus_packages.get_host_target("trixie")).is_real:
        pytest.skip("the stand-in for Citus cannot be upgraded")
    return citus_groups.Cluster(inventories=[inventory])


@pytest.fixture(scope="module")
def version(old):
    """The variable with the new version."""
    return {"postgresql_version": NEXT[old.nodes["coord1"].vars["postgresql_version"]]}


@pytest.fixture(scope="module")
def new(inventory, version, tmp_path_factory):
    return upgrade_data.read_upgraded_cluster(inventory, *version.values(), tmp_path_factory.mktemp("upgraded"))


@pytest.fixture(scope="module")
def options(old):
    """The application's connection, through PgBouncer."""
    return {**old.connection_options, "port": old.nodes["coord1"].vars["citus_pgbouncer_port"]}


@pytest.fixture(scope="module")
def contents(old, options):
    """Fill the database, and return its checksums."""
    nodes.get_coordinator(old.nodes).execute("CREATE EXTENSION IF NOT EXISTS citus_columnar")
    with psycopg.connect(**old.connection_options) as connection:
        if connection.execute("SELECT to_regclass('notes')").fetchone() == (None,):
            upgrade_data.create(connection)
    hostile_application.install_on_hosts(nodes.list_primaries(old.nodes))
    return read_contents(options)


def read_contents(options):
    with psycopg.connect(**options) as connection:
        return upgrade_data.compute_checksums(connection)


def assert_intact(cluster, options, contents):
    cluster.wait_until_redundant()
    assert read_contents(options) == contents
    assert not any(node.host.file(JOURNAL).exists for node in cluster.nodes.values())
    hostile_application.assert_none_fired(cluster.nodes.values())


def test_routine_run_and_unconfirmed_upgrade_are_refused(playbook, version, contents):
    run = playbook.run(version, fails=True, name="citus")
    assert Message("CITUS_UPGRADE_REQUIRED", "cistern_confirm=chat") in run.messages
    run = playbook.run({**version, "cistern_target": "chat"}, fails=True, name="citus_upgrade")
    assert Message("CITUS_UPGRADE_UNCONFIRMED") in run.messages


def test_check_mode_reports_all_problems_and_changes_nothing(playbook, old, version, contents):
    primaries = old.wait_until_redundant()
    primaries[1].execute("SELECT pg_create_logical_replication_slot('feed', 'pgoutput')")
    run = playbook.run(
        {**version, **COMMAND, "citus_upgrade_link": True}, ["--check"], fails=True, name="citus_upgrade"
    )
    for code in ("LOGICAL_REPLICATION", "NAME_RESERVED", "BACKUP_REQUIRED", "OUTAGE"):
        assert f"CITUS_UPGRADE_{code}" in run.output
    assert not primaries[0].host.package(f"postgresql-{version['postgresql_version']}").is_installed
    primaries[1].execute("SELECT pg_drop_replication_slot('feed')")
    for node in primaries.values():
        node.execute("SET citus.enable_ddl_propagation = off; DROP FUNCTION trap.array_cat_agg")


def test_rehearsal_finds_a_removed_setting_and_interrupts_no_client(playbook, old, version, options, contents):
    """pg_upgrade --check accepts the setting. The hostile application has set it, and PostgreSQL 16 has removed it."""
    rehearsal = {**version, "cistern_target": "chat", "citus_upgrade_rehearse": True}
    with citus_transfers.Transfers(options) as load:
        if version["postgresql_version"] == "17":
            run = playbook.run(rehearsal, fails=True, name="citus_upgrade")
            assert Message("CITUS_UPGRADE_REHEARSAL_FAILED", "force_parallel_mode") in run.messages
            for node in old.wait_until_redundant().values():
                node.execute(REMOVE_SETTING)
        playbook.run(rehearsal, name="citus_upgrade")
    assert load.errors == []


def test_rerun_rolls_back_after_a_power_failure_of_all_nodes(playbook, old, version, options, contents):
    worker = old.wait_until_redundant()[1]
    with citus_transfers.Transfers(options) as load:
        playbook.kill_when(
            lambda: worker.run(f"grep -s placements {JOURNAL}; true"), {**version, **COMMAND}, name="citus_upgrade"
        )
        for node in old.nodes.values():
            faults.power_off(node)
        for node in old.nodes.values():
            faults.power_on(node)
        for node in old.nodes.values():
            citus_groups.retry(lambda node=node: node.run("systemctl is-system-running --wait; true"))
            assert node.run("pgrep -x 'postgres|patroni'; true") == ""
        for variables in ({}, version):
            assert Message("CITUS_UPGRADE_IN_PROGRESS") in playbook.run(variables, fails=True, name="citus").messages
        assert (
            "CITUS_UPGRADE_ROLLED_BACK" in playbook.run({**version, **COMMAND}, fails=True, name="citus_upgrade").output
        )
    load.assert_nothing_lost()
    assert_intact(old, options, contents)
    assert playbook.run(name="citus").changed == 0


def test_other_nodes_roll_back_if_a_machine_dies(playbook, old, version, options, contents):
    worker = old.wait_until_redundant()[1]
    variables = {**version, **COMMAND, "ansible_pipelining": False}
    with citus_transfers.Transfers(options) as load:
        run = playbook.start(variables, name="citus_upgrade")
        with ThreadPoolExecutor() as pool:
            finished = pool.submit(run.communicate)
            wait_for(lambda: worker.run(f"grep -s placements {JOURNAL}; true"), 600)
            faults.power_off(worker)
        assert "[CITUS_UPGRADE_INCOMPLETE] The rollback is unfinished" in finished.result()[0], finished.result()[0]
        assert any(node.is_primary() for node in old.groups[0])
        faults.power_on(worker)
        assert "CITUS_UPGRADE_ROLLED_BACK" in playbook.run(variables, fails=True, name="citus_upgrade").output
    load.assert_nothing_lost()
    assert_intact(old, options, contents)


def assert_own_settings_apply(cluster):
    for node in cluster.nodes.values():
        assert node.value("SELECT current_setting('site.node')") == node.name
        assert "SITE=own" in node.run(f"systemctl show -p Environment patroni@{node.vars['postgresql_version']}-citus")


def test_upgrade_in_strict_mode_keeps_all_data_and_finishes_the_job(
    playbook, old, new, version, options, contents, record_recovery
):
    playbook.run(STRICT, name="citus")
    for node in old.nodes.values():
        suffix = f"postgresql/{node.vars['postgresql_version']}/citus"
        node.run(f"""echo "site.node = '{node.name}'" > /etc/{suffix}/conf.d/90-site.conf""")
        drop_in = f"/etc/systemd/system/patroni@{node.vars['postgresql_version']}-citus.service.d/site.conf"
        node.run(f"(echo '[Service]'; echo Environment=SITE=own) > {drop_in} && systemctl daemon-reload")
        # The record of an earlier restore must not prevent the one in the next test.
        record = json.dumps({"state": "done", "id": 1, "former": f"/var/lib/{suffix}.before-20270101T000000Z"})
        node.run(f"echo '{record}' > {RESTORE_JOURNAL}")
    with citus_transfers.Transfers(options) as load:
        output = playbook.run({**version, **STRICT, **COMMAND}, name="citus_upgrade").output
    print(output)
    assert "CITUS_UPGRADE_NO_FAILOVER" in output and "CITUS_UPGRADE_ANALYZE_FAILED" not in output
    assert_own_settings_apply(new)
    load.assert_nothing_lost()
    record_recovery("major upgrade", load.measure_outage(), "a small database")
    assert_intact(new, options, contents)
    for node in new.nodes.values():
        assert node.value("SELECT current_setting('server_version_num')::int / 10000") == int(*version.values())
        assert {name.split("-")[1] for name in node.run("apt-mark showhold").split()} == {*version.values()}
    worker = new.wait_until_redundant()[1]
    assert worker.value("SELECT count(*) FROM pg_statistic WHERE starelid::regclass::text LIKE 'notes_%'")
    user = worker.vars["citus_users"][0]
    with psycopg.connect(**{**options, "user": user["name"], "password": user["password"]}) as connection:
        assert connection.execute("SELECT count(*) FROM notes").fetchone() == (2000,)
    assert playbook.run({**version, **STRICT}).changed == 0
    wait_for(lambda: "no problems found" in playbook.start({**version, **STRICT}, name="doctor").communicate()[0], 180)


def test_new_version_restores_its_backup_and_fails_over(playbook, new, version, options, contents):
    playbook.run({**version, **STRICT, "cistern_target": "chat", "citus_restore_to": "latest"}, name="citus_restore")
    worker = new.wait_until_redundant()[1]
    playbook.run({**version, **STRICT, "cistern_target": worker.name}, name="citus_switchover")
    assert_intact(new, options, contents)


def test_documented_way_back_and_a_second_upgrade_with_hard_links(playbook, old, new, version, options, contents):
    upgrade_data.go_back(playbook)
    assert_intact(old, options, contents)
    playbook.run({"cistern_target": "chat"}, name="citus_backup")
    for node in old.wait_until_redundant().values():
        node.run("systemctl start cistern-citus-backup-citus@verify")
    with citus_transfers.Transfers(options) as load:
        playbook.run({**version, **STRICT, **COMMAND, "citus_upgrade_link": True}, name="citus_upgrade")
    load.assert_nothing_lost()
    assert_own_settings_apply(new)
    assert_intact(new, options, contents)
