"""Conversion, refusals, failover and maintenance of a Citus cluster under Patroni, while clients make transfers."""

import contextlib

import citus_groups
import citus_transfers
import faults
import psycopg
import pytest
import yaml
from citus_groups import COORDINATORS, JOINED, SPARE_WORKERS, WORKERS
from inventory import connect_over_ssh, read_host_vars
from messages import Message
from waiting import wait_for

NEW_PASSWORD = r"another\one#of$the%database's{}ä|=!"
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
    spare.run(f"mkdir -p {directory}; echo 15 > {directory}/PG_VERSION")
    try:
        run = playbook.run(options=["--inventory", str(overlay)], fails=True)
        assert Message("CITUS_STANDBY_HAS_OTHER_DATA", spare.name) in run.messages, run.output
        assert run.changed == 0 and spare.run(f"ls -A {directory}") == "PG_VERSION"
    finally:
        spare.run(f"rm -r {directory}")


def test_rejects_a_group_number_that_differs_from_the_metadata(playbook, primaries):
    run = playbook.run({"citus_group": "{{ 0 if inventory_hostname in groups.citus_coordinator else 7 }}"}, fails=True)
    assert Message("CITUS_GROUP_MISMATCH", primaries[WORKERS].name, 7) in run.messages, run.output
    assert run.changed == 0


def test_worker_switchover_causes_no_client_error(playbook, cluster, primaries):
    primary, standby = cluster.find_roles(WORKERS)
    with cluster.create_load() as load:
        playbook.run({"cistern_target": primary.name}, name="citus_switchover")
    assert load.errors == []
    load.assert_nothing_lost()
    assert cluster.wait_until_redundant() == {**primaries, WORKERS: standby}


def test_max_connections_can_be_raised_and_lowered(playbook, cluster):
    """A standby needs at least its primary's value, so the two directions restart the members in different orders."""
    before = read_max_connections(cluster)
    raised = max(before.values()) + 20
    with cluster.create_load() as load:
        playbook.run({"citus_group_config": {"max_connections": raised}})
        assert set(read_max_connections(cluster).values()) == {raised}
        cluster.wait_until_redundant()
        playbook.run()
        assert read_max_connections(cluster) == before
    load.assert_nothing_lost()


def test_changed_sandbox_reaches_patroni_in_a_rolling_restart(playbook, cluster):
    """PostgreSQL inherits Patroni's sandbox, so a restart through Patroni is not enough."""
    nodes, path = cluster.nodes.values(), "/srv/exports"
    copy, variables = f"COPY (SELECT 1) TO '{path}/marker'", {"citus_writable_paths": [path]}

    def read_patroni_pids():
        return {(node.name, node.run(f"systemctl show --value --property MainPID {node.unit}")) for node in nodes}

    # An unprivileged container gives the unit no mount namespace, so no path needs a restart there.
    is_confined = all(node.host.run("unshare --mount true").succeeded for node in nodes)
    for node in nodes:
        node.run(f"install -d -o postgres {path}")
        if is_confined:
            with pytest.raises(AssertionError, match="Read-only file system"):
                node.execute(copy, "postgres")
    before = read_patroni_pids()
    with cluster.create_load() as load:
        playbook.run(variables)
        if not is_confined:
            playbook.run({**variables, "cistern_target": "chat"}, name="citus_restart")
    load.assert_nothing_lost()
    assert not read_patroni_pids() & before
    for node in nodes:
        node.execute(copy, "postgres")
    playbook.run()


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


def test_writes_resume_while_the_former_worker_primary_is_still_partitioned(cluster, primaries):
    primary, standby = cluster.find_roles(WORKERS)
    with cluster.create_load() as load:
        faults.partition_host(primary)
        citus_groups.wait_until_promoted(standby)
    faults.heal_partition(primary)
    assert cluster.wait_until_redundant() == {**primaries, WORKERS: standby}
    load.assert_nothing_lost()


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


def test_primary_in_a_crash_loop_is_replaced(cluster, primaries):
    primary, standby = cluster.find_roles(WORKERS)
    with cluster.create_load() as load:
        citus_groups.start_crash_loop(primary)
        try:
            citus_groups.wait_until_promoted(standby)
        finally:
            citus_groups.end_crash_loop(primary)
    assert cluster.wait_until_redundant() == {**primaries, WORKERS: standby}
    load.assert_nothing_lost()


def test_patroni_and_pgbouncer_settings_are_applied_and_reverted(playbook, cluster, primaries):
    coordinator = primaries[COORDINATORS]
    pooled = {"port": coordinator.vars["citus_pgbouncer_port"], "options": "-c search_path=public"}

    def read_stored_settings():
        return yaml.safe_load(citus_groups.run_patronictl(coordinator, f"show-config --group {WORKERS}"))

    before = read_stored_settings()
    patroni = {"primary_start_timeout": 45, "primary_stop_timeout": 90}
    variables = {"citus_patroni_config": patroni, "citus_pgbouncer_config": {"ignore_startup_parameters": ["options"]}}
    playbook.run(variables)
    assert read_stored_settings() == before | patroni
    with coordinator.connect(**pooled) as connection:
        run = playbook.run({**variables, "citus_pgbouncer_config": {"max_client_conn": "many"}}, fails=True)
        assert Message("FILE_VALIDATION_FAILED", "max_client_conn") in run.messages, run.output
        assert run.changed == 0
        playbook.run()
        connection.execute("SELECT 1")
    assert read_stored_settings() == before
    with pytest.raises(psycopg.OperationalError, match="unsupported startup parameter"):
        coordinator.connect(**pooled)


def test_rebuild_replaces_the_data_of_a_standby(playbook, cluster, primaries):
    _primary, standby = cluster.find_roles(WORKERS)
    marker = f"{standby.vars['citus_data_dir']}/before-rebuild"
    standby.run(f"install -o postgres -g postgres /dev/null {marker}")
    with cluster.create_load() as load:
        playbook.run({"cistern_target": standby.name}, name="citus_rebuild")
    assert not standby.host.file(marker).exists
    assert cluster.wait_until_redundant() == primaries
    load.assert_nothing_lost()


def test_reinstalled_machine_rejoins_as_a_standby_and_an_etcd_member(playbook, cluster, primaries):
    primary, standby = cluster.find_roles(COORDINATORS)
    with cluster.create_load() as load:
        citus_groups.reinstall_machine(standby, primary)
        playbook.run()
        assert cluster.wait_until_redundant() == primaries
    load.assert_nothing_lost()
    # Without another member, etcd has a quorum only if the reinstalled one has joined.
    faults.kill_service(primary, citus_groups.ETCD_UNIT, stays_down=True)
    try:
        assert set(citus_groups.retry(cluster.list_patroni_members)) == set(cluster.nodes)
    finally:
        faults.restart_killed_service(primary, citus_groups.ETCD_UNIT)


def read_database_url(inventory):
    """Return the parts of DATABASE_URL in the application's .env file."""
    host_vars = read_host_vars(inventory, "app", "citus", ("app_",))["repository"]
    host = connect_over_ssh(host_vars, host_vars["ansible_host"])
    url = host.check_output("sh -c %s", "set -a; . /srv/app/.env; set +a; printenv DATABASE_URL")
    return psycopg.conninfo.conninfo_to_dict(url)


def test_password_rotation_reaches_all_members_after_a_failover(playbook, inventory, cluster, primaries):
    def rotate(password):
        variables = {"citus_password": password, "cistern_target": "chat", "citus_rotate_grace_seconds": 0}
        playbook.run(variables, name="citus_rotate")

    for group, (first, second) in cluster.groups.items():
        if primaries[group] is first:
            citus_groups.run_patronictl(first, f"switchover --group {group} --candidate {second.name} --force")
    assert cluster.wait_until_redundant() == {group: second for group, (_first, second) in cluster.groups.items()}
    playbook.run(name="app_env")

    rotate(NEW_PASSWORD)
    try:
        url = read_database_url(inventory)
        assert set(url["host"].split(",")) == {node.address for node in cluster.groups[COORDINATORS]}
        login = {"user": url["user"], "password": NEW_PASSWORD}
        assert url["password"] == NEW_PASSWORD
        assert citus_transfers.read_totals({**cluster.connection_options, **login}) == EXPECTED_TOTALS
        for node in cluster.nodes.values():
            node.connect(**login).close()
            with pytest.raises(psycopg.OperationalError, match="password authentication failed"):
                node.connect()
    finally:
        rotate(cluster.connection_options["password"])
    assert citus_transfers.read_totals(cluster.connection_options) == EXPECTED_TOTALS


def test_rejects_replacing_a_worker_group_in_one_run(playbook, cluster):
    replaced = {"citus_node_state": "{{ 'absent' if citus_group | default(0) == 1 else 'present' }}"}
    run = playbook.run(replaced, JOINED, fails=True)
    assert Message("CITUS_DRAIN_TARGET_HAS_NO_STANDBY") in run.messages, run.output
    assert count_shards(cluster.wait_until_redundant()[COORDINATORS], WORKERS) == 4


def test_worker_group_can_be_added_and_removed_under_load(playbook, cluster, joined):
    spares = [node.name for node in joined.groups[SPARE_WORKERS]]
    with cluster.create_load() as load:
        playbook.run(options=JOINED)
        assert count_shards(joined.wait_until_redundant()[COORDINATORS], SPARE_WORKERS) > 0
        load.wait_steady()
        playbook.run({"cistern_target": ",".join(spares), "citus_remove_data": True}, JOINED, name="citus_remove")
        # The coordinator's Patroni adds every group that has a leader in etcd to pg_dist_node.
        assert set(cluster.list_patroni_members()) == set(cluster.nodes)
        playbook.run()  # Removes the group from pg_hba.conf and the firewall.
    assert count_shards(cluster.wait_until_redundant()[COORDINATORS], WORKERS) == 4
    load.assert_nothing_lost()
    for node in joined.groups[SPARE_WORKERS]:
        assert node.host.run("pgrep -x 'postgres|patroni'").failed


def test_restore_returns_all_members_to_a_point_from_before_a_switchover(playbook, cluster):
    def count_transfers():
        with psycopg.connect(**cluster.connection_options) as connection:
            return connection.execute("SELECT count(*) FROM transfers").fetchone()[0]

    target = {"cistern_target": "chat"}
    playbook.run({**target, "citus_backup_restore_point": "before-switchover"}, name="citus_backup")
    expected = count_transfers()
    with cluster.create_load() as load:
        playbook.run(target, name="citus_restart")
    load.assert_nothing_lost()
    cluster.wait_until_redundant()
    playbook.run(target, name="citus_backup")
    replaced = count_transfers()
    assert replaced > expected

    playbook.run({**target, "citus_restore_to": "before-switchover"}, name="citus_restore")
    cluster.wait_until_redundant()
    assert count_transfers() == expected
    assert citus_transfers.read_totals(cluster.connection_options) == EXPECTED_TOTALS
    playbook.run(target, name="citus_backup")

    playbook.run({**target, "citus_restore_to": "previous"}, name="citus_restore")
    cluster.wait_until_redundant()
    assert count_transfers() == replaced
