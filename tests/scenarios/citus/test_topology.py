"""The life cycle of a second worker. Changes that need three nodes run between its join and its removal."""

import apt_archive
import citus_load
import faults
import hostile_application
import psycopg
import pytest
import states
from command_lines import CommandLineRecorder
from leaks import count_occurrences, has_secret
from messages import Message
from states import CLUSTER_NAME, JOINED, NEW_PASSWORD, SPARE
from waiting import wait_for


def test_rejects_a_wrong_apt_repository_before_changing_the_host(playbook, inventory, spare, tmp_path):
    [archive] = apt_archive.read_hosts(inventory, "archive")
    generate = "gpg --batch --passphrase '' --quick-generate-key other@example.com ed25519 default never"
    archive.run(f"gpg --list-keys other@example.com > /dev/null 2>&1 || {generate}")
    wrong_key = tmp_path / "other.asc"
    wrong_key.write_text(archive.run("gpg --armor --export other@example.com") + "\n", encoding="utf-8")
    repository, only_spare = spare.vars["citus_apt_repository"], [*JOINED, "--limit", f"{SPARE},coordinator"]
    apt_files = "find /etc/apt/sources.list.d /etc/apt/keyrings -type f"
    before = spare.run(apt_files)

    run = playbook.run({"citus_apt_repository": {**repository, "key": str(wrong_key)}}, only_spare, fails=True)
    assert Message("APT_SIGNATURE_INVALID", repository["uri"]) in run.messages
    assert spare.run(apt_files) == before
    assert not spare.host.exists("pg_lsclusters") and not spare.host.file("/etc/postgresql-common").exists


def test_rerun_adds_a_worker_whose_installation_was_killed(playbook, coordinator, cluster, joined, spare, tables):
    before = states.start_times(cluster.values())
    with citus_load.assert_uninterrupted_writes(coordinator.place()):
        playbook.kill_when(
            states.throttled(lambda: spare.host.run("grep -q postgresql /var/log/dpkg.log").succeeded), options=JOINED
        )
        faults.kill_modules([spare])
        # apt outlives the module, and would change the host between the check and the run.
        wait_for(states.throttled(lambda: spare.host.run("pgrep -x 'apt-get|dpkg'").failed), states.TIMEOUT_SECONDS)
        run = states.check_and_run(playbook, options=JOINED)
    assert Message("CITUS_NODE_ADD", SPARE) in run.steps("coordinator")
    assert Message("CITUS_REBALANCE_START") in run.steps("coordinator")
    assert Message("BACKUP_CREATE_RESTORE_POINT") in run.steps("coordinator")
    assert states.start_times(cluster.values()) == before
    assert states.shard_counts(coordinator)[spare.address] >= 4 and states.is_fully_connected(coordinator, len(joined))
    assert spare.run(f"tail -1 {spare.directory}/start.conf").strip() == "auto"


@pytest.mark.real_citus
def test_read_only_user_can_query_but_not_write_on_the_new_worker(coordinator, spare):
    hostile_application.install_on_hosts([spare])
    user = spare.vars["citus_users"][0]
    for node in (coordinator, spare):
        with node.connect(user=user["name"], password=user["password"]) as connection:
            count = "SELECT count(*) FROM conversations"
            assert connection.execute(count).fetchone() == (node.value(count),)
            with pytest.raises(psycopg.errors.InsufficientPrivilege):
                connection.execute("DELETE FROM conversations WHERE conversation_id = -1")


def test_no_node_is_changed_if_postgresql_rejects_the_new_settings(playbook, joined):
    before = states.fingerprint(joined.values())
    settings = {
        "coordinator": {"work_mem": "5001kB"},
        "worker1": {"shared_preload_libraries": "citus, nowhere"},
        "worker2": {"work_mem": "64XB"},
    }
    run = playbook.run({"citus_config": f"{{{{ {settings}[inventory_hostname] }}}}"}, JOINED, fails=True)
    assert Message("CITUS_CONFIG_REJECTED", 'not access file "nowhere"') in run.messages
    assert Message("CITUS_CONFIG_REJECTED", 'value for parameter "work_mem": "64XB"') in run.messages
    assert states.fingerprint(joined.values()) == before


def assert_password_replaced(nodes, old, new):
    for node in nodes:
        with pytest.raises(psycopg.OperationalError, match="password authentication failed"):
            node.connect(password=old)
        with node.connect(password=new) as connection:
            assert connection.execute("SELECT count(*) FROM users").fetchone() == (0,)


def assert_not_leaked(passwords, nodes, output, command_lines):
    assert any("systemctl" in line for line in command_lines), "no process of the hosts was sampled"
    for secret in (*passwords, "SCRAM-SHA-256$4096"):
        assert not has_secret(output, secret)
        assert not has_secret("\n".join(command_lines), secret)
    search = "find /etc /var/log /run/systemd /tmp /root /home -type f -exec cat {} +; journalctl --no-pager --all"
    for node in nodes:
        assert [count_occurrences(node, password, search) for password in passwords] == [0] * len(passwords)


def test_no_password_leaks_during_password_changes_and_restarts(playbook, joined, coordinator, workers, spare):
    """Both changes need two runs, which they share. The next test reverts the settings."""
    nodes, password = joined.values(), coordinator.vars["citus_password"]
    setting, before = "max_locks_per_transaction", states.start_times(nodes)
    change, options = {"citus_config": {setting: 160, "log_statement": "all"}}, [*JOINED, *states.VERBOSE]
    with CommandLineRecorder() as arguments:
        deferred = playbook.run({**change, "citus_restart_policy": "report", "citus_password": NEW_PASSWORD}, options)
        assert states.setting_values(nodes, setting) == {"128"} and states.start_times(nodes) == before
        assert_password_replaced(nodes, password, NEW_PASSWORD)
        rolled = states.check_and_run(playbook, change, options)
    for name in joined:
        assert Message("CITUS_RESTART_PENDING", CLUSTER_NAME, [setting, 128, 160]) in deferred.steps(name)
        assert Message("UNIT_RESTART", CLUSTER_NAME, [setting, 128, 160]) in rolled.steps(name)
    states.assert_restarted_in_order([*workers, spare, coordinator], before)
    assert states.setting_values(nodes, setting) == {"160"}
    assert_password_replaced(nodes, NEW_PASSWORD, password)
    assert_not_leaked([password, NEW_PASSWORD], nodes, deferred.output + rolled.output, arguments.seen)


def test_rolling_restart_loses_no_write(playbook, joined, coordinator, workers, spare, load):
    before = states.start_times(joined.values())
    with load:
        playbook.run(options=JOINED)
        load.wait_steady()
    assert load.missing() == [], load.summary()
    states.assert_restarted_in_order([*workers, spare, coordinator], before)
    states.assert_unchanged(playbook, options=JOINED)


def test_rebalance_playbook_moves_shards(playbook, coordinator, spare):
    coordinator.execute(f"SELECT citus_drain_node('{spare.address}', 5432, 'block_writes')")
    coordinator.execute(f"SELECT citus_set_node_property('{spare.address}', 5432, 'shouldhaveshards', true)")
    states.assert_unchanged(playbook, {"citus_rebalance_stop": True}, JOINED, name="citus_rebalance")
    assert spare.address not in states.shard_counts(coordinator)
    run = playbook.run(options=JOINED, name="citus_rebalance")
    assert Message("CITUS_SHARD_MOVE", ["worker1", SPARE]) in run.steps("coordinator")
    assert states.shard_counts(coordinator)[spare.address] >= 4


def test_rerun_removes_a_worker_after_the_run_that_was_draining_it_was_killed(
    playbook, coordinator, cluster, workers, spare, tables, tmp_path
):
    """citus_node_state starts the removal, and the removal playbook completes it."""
    absent = tmp_path / "absent.yml"
    absent.write_text("all: {hosts: {worker2: {citus_node_state: absent}}}", encoding="utf-8")
    leaving, before = [*JOINED, "--inventory", str(absent)], states.start_times(cluster.values())
    blocked = "SELECT pid FROM pg_stat_activity WHERE wait_event = 'relation'"
    with citus_load.assert_uninterrupted_writes(coordinator.place()):
        with states.locked(coordinator, "pg_dist_placement"):
            playbook.kill_when(states.throttled(lambda: coordinator.rows(blocked)), options=leaving)
            faults.kill_modules([coordinator])
        coordinator.execute("SELECT citus_rebalance_wait()")
        run = states.check_and_run(playbook, {"cistern_target": SPARE}, JOINED, name="citus_remove")
    assert Message("CITUS_NODE_REMOVE", SPARE) in run.steps("coordinator")
    assert Message("BACKUP_CREATE_RESTORE_POINT") in run.steps("coordinator")
    assert states.should_have_shards(coordinator) == {worker.address: True for worker in workers}
    assert set(states.shard_counts(coordinator)) == {worker.address for worker in workers}
    states.assert_unchanged(playbook, options=leaving)
    assert not spare.host.service(spare.unit).is_running

    for changes in (1, 0):
        run = playbook.run({"cistern_target": SPARE, "citus_remove_data": True}, JOINED, name="citus_remove")
        assert run.changed == changes and spare.run("pg_lsclusters --no-header") == ""
    playbook.run()  # Removes the worker from pg_hba.conf and the firewall.
    assert states.start_times(cluster.values()) == before
