"""Backups of a highly available cluster in an S3 repository."""

import citus_transfers
import faults
import nodes
import psycopg
from citus_backups import Backups
from citus_groups import COORDINATORS, WORKERS
from waiting import wait_for


def test_restore_returns_all_members_to_a_point_from_before_a_switchover(playbook, cluster, primaries):
    def count_transfers():
        with psycopg.connect(**cluster.connection_options) as connection:
            return connection.execute("SELECT count(*) FROM transfers").fetchone()[0]

    target = {"cistern_target": "chat"}
    playbook.run({**target, "citus_backup_restore_point": "before-switchover"}, name="citus_backup")
    Backups(primaries[COORDINATORS]).run("verify")
    expected = count_transfers()
    with cluster.create_load() as load:
        cluster.promote(*(name for name, node in cluster.nodes.items() if node not in primaries.values()))
    load.assert_nothing_lost()
    playbook.run(target, name="citus_backup")
    assert count_transfers() > expected

    playbook.run({**target, "citus_restore_to": "before-switchover"}, name="citus_restore")
    cluster.wait_until_redundant()
    assert count_transfers() == expected
    assert citus_transfers.read_totals(cluster.connection_options) == (citus_transfers.ACCOUNTS, citus_transfers.TOTAL)


def test_wal_is_archived_after_storage_outage(inventory, primaries):
    store = nodes.read_nodes(inventory, "store")["store1"]
    worker = primaries[WORKERS]
    pending = "SELECT count(*) AS n FROM pg_ls_archive_statusdir() WHERE name LIKE '%.ready'"
    faults.freeze_host(store)
    try:
        worker.execute("SELECT pg_logical_emit_message(false, 'test', ''); SELECT pg_switch_wal()")
        wait_for(lambda: worker.value(pending) > 0)
    finally:
        faults.unfreeze_host(store)
    wait_for(lambda: worker.value(pending) == 0, 120)
    assert Backups(worker).run("check")["ok"]


def test_backup_secrets_are_absent_from_arguments_and_logs(cluster):
    for node in cluster.nodes.values():
        settings = node.vars["citus_backup"]
        secrets = [settings["password"], settings["repository"]["s3-key-secret"]]
        output = faults.run_on_host(node, "journalctl --no-pager -o cat; cat /var/log/postgresql/*; ps -ewwo args")
        assert not [secret for secret in secrets if secret in output]
