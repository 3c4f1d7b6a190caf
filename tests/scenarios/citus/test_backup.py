"""Citus backup units under systemd, with a repository on a shared mount."""

import faults
import pytest
from messages import Message
from waiting import wait_for

pytestmark = pytest.mark.usefixtures("base_backups")


def test_backup_verification_restores_each_node_to_the_latest_restore_point(backups, cluster, coordinator):
    point = backups[coordinator.name].run("point")["name"]
    for name, node in cluster.items():
        assert backups[name].run("verify")["text"] == Message("BACKUP_VERIFY", point)
        assert node.run(f"ls -d {backups[name].state}/verify {node.vars['citus_data_dir']}.verify* || true") == ""


def test_killed_backup_does_not_block_next_backup(backups, worker):
    units = backups[worker.name]
    faults.run_on_host(worker, f"systemctl start --no-block {units.unit}@full")
    wait_for(lambda: faults.run_on_host(worker, "pgrep -f '^/usr/bin/pgbackrest .* backup$' || true"), 120)
    faults.run_on_host(worker, f"systemctl kill --signal=KILL {units.unit}@full")
    assert units.run("full")["ok"]


@pytest.mark.parametrize("user", ["nobody", "ops"])
def test_other_users_cannot_read_repository_secrets(cluster, user):
    for node in cluster.values():
        output = faults.run_on_host(node, f"runuser -u {user} -- cat /etc/pgbackrest/cistern-citus.conf 2>&1 || true")
        assert "Permission denied" in output


def test_emptied_repository_is_initialized_again_only_with_a_confirmation(playbook, cluster, coordinator, backups):
    coordinator.run(f"rm -r {coordinator.vars['citus_backup']['repository']['path']}/*")
    for node in cluster.values():
        node.execute("SELECT pg_create_restore_point('emptied'), pg_switch_wal()")
        wait_for(
            lambda node=node: node.value("SELECT last_failed_time > last_archived_time FROM pg_stat_archiver"), 120
        )
    assert "BACKUP_REPOSITORY_LOST" in playbook.run(fails=True).output
    assert "BACKUP_REPOSITORY_LOST" in playbook.run({"cistern_target": "chat"}, name="citus_backup", fails=True).output
    assert coordinator.run(f"ls {coordinator.vars['citus_backup']['repository']['path']}") == ""
    playbook.run({"cistern_confirm": "chat:repository"})
    assert backups[coordinator.name].run("list")["points"]
    assert "CITUS_ARCHIVE_FAILING" not in playbook.run().output
