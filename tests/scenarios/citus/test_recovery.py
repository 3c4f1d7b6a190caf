"""Recovery from a lost worker, a lost coordinator and a configuration that does not start."""

import re
import subprocess
import sys
import time

import chat_tables
import faults
import instances
import pytest
import states
from messages import Message
from waiting import wait_for

pytestmark = pytest.mark.usefixtures("restore_after_failure")


def reinstall(node, inventory):
    """Replace a node's machine with a new one that has the same address."""
    # Shared SSH connections would otherwise outlive the machine.
    faults.run_on_host(node, "pkill sshd")
    faults.remove_machine(node)
    subprocess.run([sys.executable, instances.ROOT / "lab/hosts.py", "up", "-i", inventory], check=True)


def prepare_for_restore(playbook, refused):
    """Rerun with the printed confirmation, and return the variables of the restore command that this prints."""
    prepared = playbook.run(dict(re.findall(r"-e (cistern_confirm)=(\w+)", refused.output)), fails=True)
    assert Message("CITUS_RESTORE_REQUIRED", "cistern.core.citus_restore") in prepared.messages, prepared.output
    return dict(re.findall(r"-e (cistern_target|citus_restore_to|cistern_confirm)=(\w+)", prepared.output))


def write_to_shards(coordinator):
    """Commit a write to a distributed table as the application, without changing any value."""
    with coordinator.connect() as connection:
        connection.execute("UPDATE conversations SET title = title")


def describe_data_size(*nodes):
    size = sum(node.value("SELECT pg_database_size(current_database()) AS bytes") for node in nodes)
    return f"{size >> 20} MiB on {len(nodes)} nodes"


@pytest.mark.real_citus
def test_restore_recovers_a_reinstalled_worker(backed_up, playbook, inventory, coordinator, worker, record_recovery):
    reinstall(worker, inventory)
    refused = playbook.run(fails=True)
    assert Message("CITUS_NODE_DATA_LOST", worker.name, 20) in refused.messages, refused.output
    assert refused.changed == 0

    started = time.monotonic()
    request = prepare_for_restore(playbook, refused)
    report = playbook.run(name="doctor", fails=True).output
    assert re.search("CITUS_(SHARDS_MISSING|NODE_DATA_LOST)", report) and "cistern_target=chat" in report
    playbook.run(request, name="citus_restore")
    write_to_shards(coordinator)
    record_recovery("citus-worker", time.monotonic() - started, describe_data_size(coordinator, worker))
    assert chat_tables.checksum_messages(coordinator) == backed_up


def test_restore_recovers_a_coordinator_that_lost_its_data_directory(
    backed_up, playbook, coordinator, worker, record_recovery
):
    shard_map = worker.rows("SELECT * FROM pg_dist_shard")
    coordinator.run(f"rm -rf {coordinator.vars['citus_data_dir']}/*")
    refused = playbook.run(fails=True)
    assert Message("CITUS_DATA_DIR_MISSING", coordinator.name) in refused.messages, refused.output
    assert Message("CITUS_COORDINATOR_DATA_LOST", worker.name) in refused.messages and refused.changed == 0

    started = time.monotonic()
    request = prepare_for_restore(playbook, refused)
    assert worker.rows("SELECT * FROM pg_dist_shard") == shard_map != []
    assert len(coordinator.run("pg_lsclusters --no-header").splitlines()) == 1
    playbook.run(request, name="citus_restore")
    write_to_shards(coordinator)
    record_recovery("citus-coordinator", time.monotonic() - started, describe_data_size(coordinator, worker))
    assert chat_tables.checksum_messages(coordinator) == backed_up


def test_config_is_rolled_back_on_all_nodes_when_the_first_restart_fails(playbook, cluster, coordinator, worker):
    def read_settings():
        return [node.run(f"cat {node.directory}/conf.d/*") for node in cluster.values()]

    settings, started = read_settings(), coordinator.started()
    run = playbook.run({"citus_config": {"unix_socket_directories": "/nonexistent"}}, fails=True)
    assert Message("CITUS_CONFIG_ROLLED_BACK") in run.messages, run.output
    assert 'could not create lock file "/nonexistent' in run.output
    assert read_settings() == settings and coordinator.started() == started and worker.started() > started


def test_worker_starts_after_a_power_failure(cluster, coordinator, worker):
    faults.run_on_host(worker, "pkill sshd")
    faults.power_off(worker)
    faults.power_on(worker)
    wait_for(states.throttled(lambda: states.is_fully_connected(coordinator, len(cluster))), states.TIMEOUT_SECONDS)
