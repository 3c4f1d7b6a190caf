"""Conversion, refusals, failover and maintenance of a Citus cluster under Patroni, while clients make transfers."""

import contextlib

import citus_cron
import citus_groups
import citus_transfers
import faults
import hostile_application
import psycopg
import pytest
import yaml
from citus_groups import COORDINATORS, JOINED, SPARE_WORKERS, WORKERS
from inventory import connect_over_ssh, read_host_vars
from messages import Message
from waiting import wait_for

NEW_PASSWORD = r"another\one#of$the%database's{}ä|=!"
CAP_SYS_ADMIN = 1 << 21
EXPECTED_TOTALS = (citus_transfers.ACCOUNTS, citus_transfers.TOTAL)


def read_start_times(cluster):
    return {name: node.started() for name, node in cluster.nodes.items()}


def read_max_connections(cluster):
    return {
        name: node.value("SELECT current_setting('max_connections')::int AS v") for name, node in cluster.nodes.items()
    }


def count_shards(coordinator, group):
    return coordinator.value(
        "SELECT count(*) AS n FROM pg_dist_placement JOIN pg_dist_shard USING (shardid) "
        f"WHERE logicalrelid = 'accounts'::regclass AND groupid = {group}"
    )


def assert_unchanged(playbook, options=()):
    run = playbook.run(options=options)
    assert run.changed == 0, run.output


def test_conversion_keeps_the_data_and_puts_all_servers_under_patroni(cluster):
    """Only prepare.yml inserts accounts, before the conversion."""
    assert citus_transfers.read_totals(cluster.connection_options) == EXPECTED_TOTALS
    for node in cluster.nodes.values():
        patroni, postgresql = node.host.service(node.unit), node.unit.replace("patroni@", "postgresql@")
        assert patroni.is_running and patroni.is_enabled
        assert node.run(f"systemctl show --property LoadState --value {postgresql}") == "masked"


def test_rejects_a_standby_that_has_other_data(playbook, joined, tmp_path):
    spare, directory = joined.nodes["worker2a"], "/srv/other-data"
    overlay = tmp_path / "standby.yml"
    hosts = {str(spare.name): {"citus_group": WORKERS, "citus_data_dir": directory}}
    overlay.write_text(yaml.safe_dump({"citus_worker": {"hosts": hosts}}), encoding="utf-8")
    spare.run(f"mkdir -p {directory}; echo 17 > {directory}/PG_VERSION")
    try:
        run = playbook.run(options=["--inventory", str(overlay)], fails=True)
        assert Message("CITUS_STANDBY_HAS_OTHER_DATA", spare.name) in run.messages, run.output
        assert run.changed == 0 and spare.run(f"ls -A {directory}") == "PG_VERSION"
    finally:
        spare.run(f"rm -r {directory}")


def test_postgresql_has_its_system_call_filter_in_an_unprivileged_container(cluster):
    for node in cluster.nodes.values():
        assert not int(node.run("awk '/^CapEff/ {print $2}' /proc/1/status"), 16) & CAP_SYS_ADMIN
        status = node.value("SELECT pg_read_file('/proc/self/status')", "postgres").splitlines()
        assert {"Seccomp:\t2", "NoNewPrivs:\t1", "CapBnd:\t0000000000000000"} <= set(status)


@pytest.mark.real_citus
def test_worker_switchover_causes_no_client_error(playbook, cluster, primaries):
    primary, standby = cluster.find_roles(WORKERS)
    with cluster.create_load() as load:
        playbook.run({"cistern_target": primary.name}, name="citus_switchover")
    assert load.errors == []
    load.assert_nothing_lost()
    assert cluster.wait_until_redundant() == {**primaries, WORKERS: standby}


def declare_pgaudit(node):
    extension = {"name": "pgaudit", "package": "postgresql-{postgresql}-pgaudit"}
    config = node.vars["citus_config"]
    return {
        "citus_extensions": [*node.vars["citus_extensions"], extension],
        "citus_config": {**config, "shared_preload_libraries": [*config["shared_preload_libraries"], "pgaudit"]},
    }


def read_patroni_pids(nodes):
    return {(node.name, node.run(f"systemctl show --value --property MainPID {node.unit}")) for node in nodes}


def test_rolling_restarts_apply_and_revert_max_connections_a_library_and_the_sandbox(playbook, cluster, primaries):
    """A standby needs at least its primary's max_connections, so the two directions restart in different orders.

    PostgreSQL inherits Patroni's sandbox, so a new path needs a restart of Patroni itself.
    """
    nodes = cluster.nodes.values()
    path = "/srv/exports"
    copy = f"COPY (SELECT 1) TO '{path}/marker'"
    before = read_max_connections(cluster)
    raised = max(before.values()) + 20
    variables = declare_pgaudit(primaries[COORDINATORS])
    variables |= {"citus_writable_paths": [path], "citus_group_config": {"max_connections": raised}}
    # An unprivileged container gives the unit no mount namespace, so no path needs a restart there.
    is_confined = all(node.host.run("unshare --mount true").succeeded for node in nodes)
    for node in nodes:
        node.run(f"install -d -o postgres {path}")
        if is_confined:
            with pytest.raises(AssertionError, match="Read-only file system"):
                node.execute(copy, "postgres")
    pids = read_patroni_pids(nodes)
    hostile_application.move_overloads(primaries.values())
    with cluster.create_load() as load:
        playbook.run(variables)
        assert set(read_max_connections(cluster).values()) == {raised}
        if not is_confined and read_patroni_pids(nodes) & pids:
            playbook.run({**variables, "cistern_target": "chat"}, name="citus_restart")
        assert not read_patroni_pids(nodes) & pids
        current = cluster.wait_until_redundant()
        for node in nodes:
            node.execute(copy, "postgres")
            assert node.rows("SELECT name FROM pg_settings WHERE name = 'pgaudit.log'")
        current[COORDINATORS].execute("DROP EXTENSION pgaudit")
        current[WORKERS].execute("SET citus.enable_ddl_propagation = off; DROP EXTENSION IF EXISTS pgaudit")
        hostile_application.move_overloads(current.values(), "aside", "public")
        playbook.run()
        assert read_max_connections(cluster) == before
    load.assert_nothing_lost()


def test_killed_coordinator_is_replaced_and_returns_as_a_standby(playbook, cluster, primaries):
    primary, standby = cluster.find_roles(COORDINATORS)
    with cluster.create_load() as load:
        faults.power_off(primary)
        citus_groups.wait_until_promoted(standby)
        load.wait_steady()
        assert_unchanged(playbook, ["--limit", f"all:!{primary.name}"])
        faults.power_on(primary)
        assert cluster.wait_until_redundant() == {**primaries, COORDINATORS: standby}
    load.assert_nothing_lost()
    before = read_start_times(cluster)
    assert_unchanged(playbook)
    assert read_start_times(cluster) == before


def test_unchanged_run_after_a_restart_of_patroni_alone_causes_no_switchover(playbook, cluster, primaries):
    """A promoted primary still has the recovery settings that its new Patroni removes from the configuration."""
    _primary, promoted = cluster.find_roles(COORDINATORS)
    cluster.promote(promoted.name)
    before, pids = read_start_times(cluster), read_patroni_pids([promoted])
    promoted.run(f"systemctl kill --kill-whom=main --signal=KILL {promoted.unit}")
    wait_for(lambda: read_patroni_pids([promoted]).isdisjoint({*pids, (promoted.name, "0")}), 30)
    assert cluster.wait_until_redundant() == {**primaries, COORDINATORS: promoted}
    assert_unchanged(playbook)
    assert cluster.find_roles(COORDINATORS)[0] is promoted and read_start_times(cluster) == before


@pytest.mark.real_citus
def test_writes_resume_while_the_former_worker_primary_is_still_partitioned(cluster, primaries):
    primary, standby = cluster.find_roles(WORKERS)
    with cluster.create_load() as load:
        faults.partition_host(primary)
        citus_groups.wait_until_promoted(standby)
    faults.heal_partition(primary)
    assert cluster.wait_until_redundant() == {**primaries, WORKERS: standby}
    load.assert_nothing_lost()


@pytest.mark.real_citus
def test_writes_resume_while_the_former_worker_primary_still_hangs(cluster, primaries):
    """Its kernel acknowledges every packet, so no TCP timeout ends the coordinator's connections to it."""
    primary, standby = cluster.find_roles(WORKERS)
    try:
        with cluster.create_load() as load:
            faults.freeze_host(primary)
            citus_groups.wait_until_promoted(standby)
    finally:
        faults.unfreeze_host(primary)
    assert cluster.wait_until_redundant() == {**primaries, WORKERS: standby}
    load.assert_nothing_lost()


def test_postgres_can_have_only_its_own_connections_closed(primaries):
    coordinator, worker = primaries[COORDINATORS], primaries[WORKERS]
    address, port = worker.address, worker.vars["citus_port"]
    wait = f"import socket; s = socket.create_connection(('{address}', {port}), 5); s.recv(1)"
    request = f"sleep 1; echo {address} {port} > /run/cistern-citus-disconnect"
    for user, error in (("postgres", "ConnectionAbortedError"), ("nobody", "timed out")):
        command = f"cd /; runuser -u postgres -- sh -c '{request}' & runuser -u {user} -- python3 -c %s"
        assert error in coordinator.host.run(command, wait).stderr
    assert "Permission denied" in coordinator.host.run(f"runuser -u nobody -- sh -c '{request}'").stderr


@pytest.mark.real_citus
def test_promoted_coordinator_releases_the_locks_of_the_former_primary_on_the_workers(cluster, primaries):
    """The worker replies after the partition. TCP sends no keepalives while that reply is unacknowledged."""
    primary, standby = cluster.find_roles(COORDINATORS)
    worker, update = primaries[WORKERS], "UPDATE accounts SET balance = balance + %s WHERE account_id = 0"
    sleeping = "SELECT count(*) AS n FROM pg_stat_activity WHERE wait_event = 'PgSleep'"
    with contextlib.closing(primary.connect(autocommit=False)) as lost, worker.connect() as bystander:
        lost.execute(update, [1])
        lost.pgconn.send_query(b"SELECT pg_sleep(8) FROM accounts WHERE account_id = 0")
        wait_for(lambda: worker.value(sleeping), 60)
        faults.partition_host(primary)
        citus_groups.wait_until_promoted(standby)
        with standby.connect(options="-c statement_timeout=60s") as connection:
            connection.execute(update, [0])
        bystander.execute("SELECT 1")
    faults.heal_partition(primary)
    assert cluster.wait_until_redundant() == {**primaries, COORDINATORS: standby}
    assert citus_transfers.read_totals(cluster.connection_options) == EXPECTED_TOTALS


def test_locale_pgbouncer_and_cron_jobs_work_on_the_promoted_standby(cluster):
    cluster.promote("coord2")
    primary = cluster.nodes["coord2"]
    job = "CREATE TABLE IF NOT EXISTS first_name AS SELECT min(name) FROM unnest(ARRAY['Zoe', 'adam']) name"
    assert citus_cron.run_job(primary, job)[0] == "succeeded"
    with primary.connect(port=primary.vars["citus_pgbouncer_port"]) as connection:
        assert connection.execute("TABLE first_name").fetchall() == [("adam",)]
        connection.execute("DROP TABLE first_name")


def read_database_url(inventory):
    """Return the parts of DATABASE_URL in the application's .env file."""
    host_vars = read_host_vars(inventory, "app", "citus", ("app_",))["repository"]
    host = connect_over_ssh(host_vars, host_vars["ansible_host"])
    url = host.check_output("sh -c %s", "set -a; . /srv/app/.env; set +a; printenv DATABASE_URL")
    return psycopg.conninfo.conninfo_to_dict(url)


def test_password_rotation_reaches_all_members_after_a_failover(playbook, inventory, cluster):
    def rotate(password):
        variables = {"citus_password": password, "cistern_target": "chat", "citus_rotate_grace_seconds": 0}
        playbook.run(variables, name="citus_rotate")

    cluster.promote("coord2", "worker1b")
    playbook.run(name="app_env")

    rotate(NEW_PASSWORD)
    try:
        url = read_database_url(inventory)
        assert set(url["host"].split(",")) == {node.address for node in cluster.groups[COORDINATORS]}
        login = {"user": url["user"], "password": url["password"]}
        assert url["user"] == "cistern-data_b"
        assert citus_transfers.read_totals({**cluster.connection_options, **login}) == EXPECTED_TOTALS
        for node in cluster.nodes.values():
            node.connect(**login).close()
            with pytest.raises(psycopg.OperationalError, match="password authentication failed"):
                node.connect()
    finally:
        rotate(cluster.connection_options["password"])
    assert citus_transfers.read_totals(cluster.connection_options) == EXPECTED_TOTALS


@pytest.mark.real_citus
def test_worker_group_can_be_added_and_removed_under_load(playbook, cluster, joined):
    spares = [node.name for node in joined.groups[SPARE_WORKERS]]
    coordinator = cluster.wait_until_redundant()[COORDINATORS]
    coordinator.execute("ALTER DATABASE chat RESET transaction_timeout")  # The hostile application has set it.
    with cluster.create_load() as load:
        playbook.run(options=JOINED)
        assert count_shards(joined.wait_until_redundant()[COORDINATORS], SPARE_WORKERS) > 0
        load.wait_steady()
        removal = {"cistern_target": ",".join(spares), "citus_remove_data": True}
        unreachable = faults.make_unreachable_vars(str(cluster.find_roles(WORKERS)[1]))
        refused = playbook.run(removal | unreachable, JOINED, fails=True, name="citus_remove")
        assert Message("HOST_UNREACHABLE") in refused.messages and not refused.changed, refused.output
        coordinator.execute("ALTER DATABASE chat SET transaction_timeout = '1h'")
        refused = playbook.run(removal, JOINED, fails=True, name="citus_remove")
        assert Message("CITUS_TRANSACTION_TIMEOUT_SET") in refused.messages, refused.output
        coordinator.execute("ALTER DATABASE chat RESET transaction_timeout")
        playbook.run(removal, JOINED, name="citus_remove")
        # The coordinator's Patroni adds every group that has a leader in etcd to pg_dist_node.
        assert set(cluster.list_patroni_members()) == set(cluster.nodes)
        playbook.run()  # Removes the group from pg_hba.conf and the firewall.
    assert count_shards(cluster.wait_until_redundant()[COORDINATORS], WORKERS) == 4
    load.assert_nothing_lost()
    for node in joined.groups[SPARE_WORKERS]:
        assert node.host.run("pgrep -x 'postgres|patroni'").failed
