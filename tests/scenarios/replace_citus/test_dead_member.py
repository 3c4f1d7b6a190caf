"""The procedures of docs/recovery/replace-machine.md for Citus. Each test continues from the previous one."""

import json
import shlex
from pathlib import Path

import citus_groups
import citus_transfers
import faults
import nodes
import pytest
from citus_groups import STORE_CERTIFICATE, WORKERS, retry

UNREACHABLE = "[HOST_UNREACHABLE]"
# (playbook, variables, whether it completes). worker1b is dead, and was a standby.
OPERATIONS = [
    ("citus_switchover", {"cistern_target": "worker2a"}, True),
    ("citus_switchover", {"cistern_target": "worker1b"}, True),
    ("citus_rebuild", {"cistern_target": "coord2"}, True),
    ("citus_backup", {"cistern_target": "chat"}, True),
    ("citus_rebalance", {}, True),
    ("citus_rebuild", {"cistern_target": "worker1b"}, False),
    ("citus_remove", {"cistern_target": "worker2a,worker2b"}, False),
    ("citus_restart", {"cistern_target": "chat"}, False),
    ("citus_upgrade", {"cistern_target": "chat"}, False),
    ("citus_rotate", {"cistern_target": "chat", "citus_password": "throw-away-5-of-molecule"}, False),
    ("citus_restore", {"cistern_target": "chat", "citus_restore_to": "latest"}, False),
    ("citus", {}, False),
]
TOTALS = (citus_transfers.ACCOUNTS, citus_transfers.TOTAL)


@pytest.fixture(scope="module")
def cluster(inventory):
    found = citus_groups.Cluster(inventories=[inventory])
    if not found.wait_until_redundant()[0].value("SELECT to_regclass('accounts')::text AS v"):
        citus_transfers.main(inventory)
    return found


@pytest.fixture(scope="module")
def replaced(playbook):
    """A playbook runner for the inventory in which worker1c has replaced worker1b."""
    source = Path(playbook.inventory)
    text = source.read_text().partition("    spare:")[0]
    path = source.with_name("replaced.tmp.yml")
    path.write_text(text.replace("worker1b", "worker1c").replace("10.213.45.22", "10.213.45.23"))
    yield type(playbook)(str(path))
    path.unlink()


def request_url(node, url, *options):
    script = "import ssl, sys, urllib.request as u; c = ssl._create_unverified_context(); "
    script += "print(u.urlopen(sys.argv[1], *map(str.encode, sys.argv[2:]), context=c).read().decode())"
    return node.host.run(shlex.join(["python3", "-c", script, url, *options]))


def test_prometheus_scrapes_patroni_and_etcd_but_cannot_control_them(cluster, inventory):
    prometheus = nodes.read_nodes(inventory, "monitoring")["repository"]
    expected = dict.fromkeys(["patroni_cluster_unlocked", "patroni_failsafe_mode_is_active", "patroni_is_paused"], 6)
    expected |= dict.fromkeys(["etcd_server_has_leader", "etcd_server_quota_backend_bytes"], 3)
    expected |= {"etcd_mvcc_db_total_size_in_bytes": 3, "citus_xid_age": 6}

    def check():
        for name, count in expected.items():
            reply = request_url(prometheus, f"http://127.0.0.1:9090/api/v1/query?query={name}")
            assert len(json.loads(reply.stdout)["data"]["result"]) == count, name

    retry(check)
    first = cluster.nodes["coord1"]
    for source in (prometheus, cluster.nodes["coord2"]):
        assert "403" in request_url(source, f"https://{first.address}:8008/restart", "{}").stderr
    assert "404" in request_url(prometheus, f"http://{first.address}:2381/v3/kv/range", "{}").stderr


def test_postgres_has_one_uid_with_and_without_etcd(cluster):
    assert {node.run("id -u postgres") for node in cluster.nodes.values()} == {"543"}


def test_standby_fetches_removed_wal_from_the_archive(cluster):
    primary, standby = cluster.find_roles(WORKERS)
    needed = primary.value("SELECT pg_walfile_name(pg_current_wal_lsn() + 1) AS v")
    standby.run(f"systemctl stop {standby.unit}")

    def remove_needed_segment():
        for _segment in range(4):
            primary.execute("SELECT txid_current(); SELECT pg_switch_wal()", "postgres")
        primary.execute("SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots; CHECKPOINT", "postgres")
        oldest = primary.value("SELECT min(name) AS v FROM pg_ls_waldir() WHERE length(name) = 24")
        assert int(oldest, 16) > int(needed, 16) + 2

    retry(remove_needed_segment)
    standby.run(f"systemctl start {standby.unit}")
    cluster.wait_until_redundant()
    assert "restored log file" in standby.read_log(500)


def test_primary_outlives_its_standby(cluster):
    faults.power_off(cluster.nodes["worker1b"])
    with cluster.create_load() as load:
        pass
    load.assert_nothing_lost()


@pytest.mark.parametrize(("name", "variables", "completes"), OPERATIONS, ids=str)
def test_operation_completes_or_is_refused_before_any_change(playbook, name, variables, completes):
    run = playbook.run(variables, fails=not completes, name=name)
    assert completes or (UNREACHABLE in run.output and not run.changed), run.output


def test_suggested_limit_works(playbook):
    playbook.run(options=["--limit", "!worker1b"], name="citus")
    playbook.run({"cistern_target": "worker2a"}, ["--limit", "!worker1b"], name="citus_restart")


def test_member_is_replaced_at_the_same_address(playbook, cluster, inventory):
    citus_groups.reinstall_machine(cluster.nodes["worker1b"], cluster.nodes["coord1"], inventory)
    for tag in ("citus_configure", "citus_backup"):
        run = playbook.run(options=["--tags", tag], fails=True, name="citus")
        assert "[TAG_PREREQUISITE_SKIPPED]" in run.output and not run.changed
    playbook.run(name="citus")
    cluster.wait_until_redundant()


def test_primary_without_a_synchronous_standby_is_replaced_after_confirmation(playbook, cluster):
    playbook.run({"cistern_target": "worker1a"}, name="citus_switchover")
    primary, standby = cluster.find_roles(WORKERS)
    standby.run(f"systemctl stop {standby.unit}")

    def check_primary_is_alone():
        assert primary.value("SELECT current_setting('synchronous_standby_names') AS v") == ""

    retry(check_primary_is_alone)
    faults.power_off(primary)
    standby.run(f"systemctl start {standby.unit}")
    run = playbook.run({"cistern_target": "worker1b"}, fails=True, name="citus_switchover")
    assert "[CITUS_FAILOVER_LOSES_COMMITS]" in run.output and citus_groups.is_standby(standby)
    playbook.run({"cistern_target": "worker1b", "cistern_confirm": "worker1b"}, name="citus_switchover")
    assert citus_transfers.read_totals(cluster.connection_options) == TOTALS


def test_member_is_replaced_at_a_new_address(replaced, cluster):
    after = citus_groups.Cluster(inventories=[replaced.inventory])
    certificate = shlex.quote(cluster.nodes["coord1"].run(f"cat {STORE_CERTIFICATE}"))
    after.nodes["worker1c"].run(f"echo {certificate} > {STORE_CERTIFICATE}; chmod 644 {STORE_CERTIFICATE}")
    replaced.run({"cistern_confirm": "worker1b"}, name="site")
    after.wait_until_redundant()
    assert not replaced.run(name="site").changed


def test_previous_primary_that_returns_accepts_no_writes(replaced, cluster):
    old = cluster.nodes["worker1b"]
    faults.power_on(old)

    def check_patroni_is_cut_off():
        assert "etcd" in old.run(f"journalctl --since -20s --unit {old.unit}").lower()

    retry(check_patroni_is_cut_off)
    assert not old.is_primary()
    citus_groups.Cluster(inventories=[replaced.inventory]).wait_until_redundant()
    assert citus_transfers.read_totals(cluster.connection_options) == TOTALS
