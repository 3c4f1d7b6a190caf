"""Backup units under systemd: manual runs, kills, storage faults and metrics."""

import contextlib
import json

import faults
import instances
import pytest
from backups import parse_metrics
from keys import replace_with_new_values
from messages import Message
from waiting import wait_for

REPOSITORY = "/srv/vault/orders"
# The child processes of a backup, as (program, pattern of its arguments).
STAGES = (
    ("restic", "unlock"),
    ("redis-cli", "--rdb"),
    ("restic", "[ ]backup"),
    ("restic", "[ ]forget"),
    ("restic", "[ ]snapshots"),
)


@pytest.fixture(scope="module", autouse=True)
def monitored(playbook):
    """Enable the backup metrics, and return the playbook options that do so. test_backup_settings.py reverts this."""
    options = ["--inventory", str(instances.ROOT / "molecule/redis_standalone/monitoring.yml"), "--limit", "orders"]
    playbook.run(options=[*options, "--tags", "redis_backup"])
    return options


def read_metrics(units, *names):
    metrics = parse_metrics(units.sh(f"cat /var/lib/prometheus/node-exporter/{units.unit}.prom"), "orders")
    return [metrics[name] for name in names]


def test_backup_playbook_creates_one_snapshot_and_updates_metrics(orders, playbook, monitored):
    replace_with_new_values(orders.instance, 3000)
    snapshots = set(orders.snapshots())
    run = playbook.run(None, monitored, name="redis_backup")
    assert run.steps("debian12") == [Message("BACKUP_CREATE", 3000, "debian12")]
    assert run.changed == 1
    assert len(set(orders.snapshots()) - snapshots) == 1
    assert read_metrics(orders, "run_success", "keys") == [1, 3000]


@contextlib.contextmanager
def drop_in(units, suffix, text):
    directory = f"/run/systemd/system/{units.unit}{suffix}.service.d"
    units.sh(f"mkdir -p {directory}; printf '{text}' > {directory}/test.conf; systemctl daemon-reload")
    try:
        yield
    finally:
        units.sh(f"rm -r {directory}; systemctl daemon-reload")


@pytest.fixture
def killable(orders):
    client = orders.instance.redis()
    # Keep redis-cli running long enough to be killed.
    client.config_set("repl-diskless-sync-delay", 1)
    # In a container, systemd can miss the exit of a service's last process and wait for the stop timeout.
    with drop_in(orders, "@take", "[Service]\\nTimeoutStopSec=1"):
        yield
    client.config_set("repl-diskless-sync-delay", 0)


def test_systemd_cleanup_unit_runs_after_a_backup_is_killed(orders, killable):
    for program, pattern in STAGES:
        replace_with_new_values(orders.instance, 500)
        orders.start_and_kill(program, pattern)
        wait_for(lambda: orders.result("take") == "signal")
        wait_for(lambda: orders.leftovers() == [], 60)
        orders.wait_until_idle()


def test_next_backup_cleans_up_after_power_loss(orders, store, killable):
    # Freezing the SFTP server as soon as a lock is complete prevents restic from releasing it.
    freeze = f"until ls {REPOSITORY}/locks | grep -qx '[0-9a-f]*'; do sleep .02; done; pkill -STOP -u vault sshd"
    replace_with_new_values(orders.instance, 500)
    with drop_in(orders, "-clean", "[Unit]\\nConditionPathExists=/nonexistent"):
        orders.begin("take")
        faults.run_on_host(store, f'timeout 120 sh -c "{freeze}"')
        orders.sh(f"systemctl kill --signal=KILL {orders.unit}@take")
        faults.run_on_host(store, "pkill -KILL -u vault sshd")
        orders.wait_until_idle()
        assert "copy" in orders.leftovers() and orders.list_repository_files("locks")
    assert orders.run("take")["took"]
    assert orders.leftovers() == []


@contextlib.contextmanager
def ssh_stopped(store):
    faults.run_on_host(store, "systemctl stop ssh.socket ssh.service 2> /dev/null; true")
    try:
        yield
    finally:
        faults.run_on_host(store, "systemctl start ssh.service")


@contextlib.contextmanager
def disk_full(store):
    with faults.mount_small_disk(store, REPOSITORY, "64m"):
        # Leave 16 blocks free. The type check protects the real disk.
        size = "$(( ($(stat -f -c %a .) - 16) * $(stat -f -c %S .) ))"
        faults.run_on_host(store, f"cd {REPOSITORY}; test $(stat -f -c %T .) = tmpfs && fallocate -l {size} filler")
        yield


@contextlib.contextmanager
def repository_removed(store):
    faults.run_on_host(store, f"mv {REPOSITORY} {REPOSITORY}.moved")
    try:
        yield
    finally:
        faults.run_on_host(store, f"test ! -e {REPOSITORY} && mv {REPOSITORY}.moved {REPOSITORY}")


@pytest.mark.parametrize(
    ("fault", "error", "reachable"),
    [
        # restic 0.14 sometimes exits without printing the error of ssh.
        (ssh_stopped, Message("BACKUP_REPOSITORY_UNREACHABLE"), 0),
        (disk_full, Message("BACKUP_SFTP_WRITE_FAILED"), 1),
        (repository_removed, Message("BACKUP_REPOSITORY_MISSING"), 0),
    ],
)
def test_backup_reports_a_storage_fault_and_succeeds_once_it_is_fixed(orders, store, fault, error, reachable):
    if not orders.snapshots():
        orders.run("take")
    [keys] = read_metrics(orders, "keys")
    replace_with_new_values(orders.instance, 600)
    with fault(store):
        assert orders.run("take", fails=True)["text"] == error
        assert read_metrics(orders, "run_success", "repository_reachable", "keys") == [0, reachable, keys]
        orders.wait_until_idle()
    if fault is ssh_stopped:
        orders.run("verify")
        assert read_metrics(orders, "verify_success", "repository_reachable") == [1, 1]
    assert orders.run("take")["took"]
    assert read_metrics(orders, "run_success", "repository_reachable", "keys") == [1, 1, 600]
    assert orders.leftovers() == []


def test_backup_is_refused_without_enough_local_disk_space(orders):
    client = orders.instance.redis()
    syncs = client.info("stats")["sync_full"]
    with faults.mount_small_disk(orders.instance, orders.state, "200m"):
        assert orders.run("take", fails=True)["text"] == Message("BACKUP_NO_SPACE", f"{orders.state}/copy")
        assert client.info("stats")["sync_full"] == syncs
        orders.wait_until_idle()


def test_backup_does_not_recreate_a_lost_repository(orders, store):
    with repository_removed(store):
        orders.sh(f"systemctl restart {orders.unit}-repository 2> /dev/null || true")
        assert orders.sh(f"systemctl is-active {orders.unit}-repository || true") == "failed"
        result = json.loads(orders.sh(f"cat {orders.state}/init.json"))
        assert result["text"] == Message("BACKUP_REPOSITORY_LOST", REPOSITORY)
        assert not faults.run_on_host(store, f"ls -d {REPOSITORY} 2> /dev/null || true")
    orders.sh(f"systemctl restart {orders.unit}-repository")
