"""Citus 14 on PostgreSQL 18 with Patroni, on the machines of test_1_redis.py."""

import subprocess
import sys
from pathlib import Path

import citus_groups
import citus_transfers
import faults
import instances
import monitoring
import psycopg
import pytest
from citus_groups import COORDINATORS, WORKERS
from doctor_run import run_doctor
from waiting import wait_for

pytestmark = pytest.mark.real_citus
TARGET = {"cistern_target": "chat"}
OWN_ENTRY = "/etc/apt/sources.list.d/operator.list"


@pytest.fixture(scope="module")
def inventories(inventory):
    return [inventory, str(Path(inventory).with_name("with_citus.yml"))]


@pytest.fixture(scope="module")
def run(playbook, inventories):
    def run_with_citus(name, variables=None, options=()):
        return playbook.run(variables, ["--inventory", inventories[1], *options], name=name)

    return run_with_citus


@pytest.fixture(scope="module")
def cluster(inventory, inventories, all_instances, run):
    """The installed cluster. node4 has already listed the repository of Citus, with another key file."""
    subprocess.run([sys.executable, instances.ROOT / "tests/support/citus_archive.py", inventory], check=True)
    key = (instances.ROOT / "lab/.state/citus-archive-ubuntu.asc").read_text()
    entry = "deb [signed-by=/etc/apt/keyrings/operator.asc] http://10.213.60.21:8099/archive bookworm main"
    all_instances["node4"].run(f"echo '{key}' > /etc/apt/keyrings/operator.asc && echo '{entry}' > {OWN_ENTRY}")
    run("site")
    run("app_env")
    found = citus_groups.Cluster(inventories=inventories)
    with psycopg.connect(**found.connection_options) as connection:
        if not connection.execute("SELECT to_regclass('accounts')").fetchone()[0]:
            for statement in citus_transfers.SCHEMA:
                connection.execute(statement)
    found.wait_until_redundant()
    return found


def test_cluster_matches_the_inventory(cluster, run):
    for node in cluster.nodes.values():
        assert node.value("SELECT citus_version() AS v").startswith("Citus ")
        assert node.value("SELECT version() AS v").startswith("PostgreSQL 18.")
    checked = run("site", options=["--check"])
    assert checked.changed == 0, checked.output
    run("verify")


def test_apt_keeps_the_operators_entry_for_the_repository(cluster):
    node = cluster.nodes["node4"]
    assert "10.213.60.21" in node.run(f"test -s {OWN_ENTRY} && apt-get update -q --error-on=any")


@pytest.mark.parametrize("group", [COORDINATORS, WORKERS])
def test_standby_replaces_a_dead_primary(cluster, group):
    primary = cluster.wait_until_redundant()[group]
    with cluster.create_load() as load:
        faults.power_off(primary)
        try:
            load.wait_steady()
        finally:
            faults.power_on(primary)
    load.assert_nothing_lost()
    assert cluster.wait_until_redundant()[group] is not primary


def test_restore_returns_to_a_restore_point(cluster, run):
    run("citus_backup", {**TARGET, "citus_backup_restore_point": "before-mistake"})
    with psycopg.connect(**cluster.connection_options) as connection:
        connection.execute("DELETE FROM accounts")
    run("citus_restore", {**TARGET, "citus_restore_to": "before-mistake"})
    cluster.wait_until_redundant()
    assert citus_transfers.read_totals(cluster.connection_options) == (citus_transfers.ACCOUNTS, citus_transfers.TOTAL)


def test_exporters_query_postgresql_without_errors(cluster, inventories):
    server = monitoring.read_machines(inventories)["app1"]
    wait_for(lambda: server.query("sum(pg_up) - sum(pg_exporter_last_scrape_error)") == [({}, 4)], 120)


def test_library_update_restarts_nothing_and_the_doctor_reports_it(
    cluster, app, update_openssl, playbook, inventories, tmp_path
):
    node = cluster.wait_until_redundant()[COORDINATORS]
    read_pids = (
        "systemctl show --property Id,MainPID 'patroni@*' 'cistern-pgbouncer*' 'cistern-etcd*' 'cistern-*-proxy*'"
    )
    before = [sorted(host.run(read_pids).split()) for host in (node, app)]
    output = update_openssl(node) + update_openssl(app)
    assert [sorted(host.run(read_pids).split()) for host in (node, app)] == before, output

    report = run_doctor(playbook, inventories, tmp_path / "doctor.json", ["--inventory", inventories[1]])
    assert report.critical == set(), report.output
    pending = {("CITUS_RESTART_PENDING", node.name), *(("UNIT_RESTART_PENDING", each.name) for each in (node, app))}
    assert pending <= report.of("warning"), report.output
