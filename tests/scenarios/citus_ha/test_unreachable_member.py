"""The procedures of docs/recovery/replace-machine.md for Citus. Each test continues from the previous one.

This file must run last, because it replaces worker1a.
"""

import json
import shlex
from pathlib import Path

import citus_groups
import citus_transfers
import faults
import nodes
import pytest
import yaml
from citus_groups import COORDINATORS, ETCD_UNIT, WORKERS, retry

UNREACHABLE = "[HOST_UNREACHABLE]"
# (playbook, variables, whether it completes). worker1a is dead, and was a standby and an etcd member.
OPERATIONS = [
    ("citus_switchover", {"cistern_target": "worker1a"}, True),
    ("citus_backup", {"cistern_target": "chat"}, True),
    ("citus_rebalance", {}, True),
    ("citus_rebuild", {"cistern_target": "worker1a"}, False),
    ("citus_restart", {"cistern_target": "chat"}, False),
    ("citus_upgrade", {"cistern_target": "chat"}, False),
    ("citus_rotate", {"cistern_target": "chat", "citus_password": "throw-away-5-of-molecule"}, False),
    ("citus_restore", {"cistern_target": "chat", "citus_restore_to": "latest"}, False),
    ("citus", {}, False),
]
TOTALS = (citus_transfers.ACCOUNTS, citus_transfers.TOTAL)


@pytest.fixture
def primaries():
    """Override the fixture that waits for all members before each test."""


def write_inventory(playbook, name, content):
    """Yield a playbook runner for a temporary inventory that has the scenario's group_vars and CA."""
    path = Path(playbook.inventory).with_name(f"{name}.tmp.yml")
    path.write_text(yaml.safe_dump(content, sort_keys=False), encoding="utf-8")
    yield type(playbook)(str(path))
    path.unlink()


@pytest.fixture(scope="module")
def monitored(playbook):
    """A playbook runner for the inventory with monitoring, which would slow down the earlier tests."""
    content = yaml.safe_load(Path(playbook.inventory).read_bytes())
    content["all"]["vars"]["cistern_monitoring"] = True
    content["all"]["children"]["monitoring"] = {"hosts": {"repository": None}}
    yield from write_inventory(playbook, "monitored", content)


@pytest.fixture(scope="module")
def replaced(monitored):
    """A playbook runner for the inventory without worker1a. Its etcd member moves to a host without PostgreSQL."""
    content = yaml.safe_load(Path(monitored.inventory).read_bytes())
    groups = content["all"]["children"]
    workers = groups["citus"]["children"]["citus_worker"]["hosts"]
    workers["worker2a"] = workers.pop("worker1a") | groups.pop("spare")["hosts"]["worker2a"]
    members = groups["citus_etcd"]["hosts"]
    members["repository"] = members.pop("worker1a")
    yield from write_inventory(monitored, "replaced", content)


def assert_has_no_synchronous_standby(primary):
    assert primary.value("SELECT current_setting('synchronous_standby_names') AS v") == ""


def request_url(node, url, *options):
    script = "import ssl, sys, urllib.request as u; c = ssl._create_unverified_context(); "
    script += "print(u.urlopen(sys.argv[1], *map(str.encode, sys.argv[2:]), context=c).read().decode())"
    return node.host.run(shlex.join(["python3", "-c", script, url, *options]))


def test_postgres_has_one_uid_with_and_without_etcd(cluster):
    assert {node.run("id -u postgres") for node in cluster.nodes.values()} == {"543"}


def test_standby_fetches_removed_wal_from_the_archive(cluster):
    cluster.wait_until_redundant()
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


@pytest.fixture(scope="module")
def dead_standby(cluster, joined):
    # Empty the replacement machine now, because doing so starts every stopped machine.
    citus_groups.reinstall_machine(joined.nodes["worker2a"], cluster.nodes["coord1"])
    cluster.promote("worker1b")
    faults.power_off(cluster.nodes["worker1a"])
    retry(lambda: assert_has_no_synchronous_standby(cluster.nodes["worker1b"]))


@pytest.mark.real_citus
def test_primary_outlives_its_standby(cluster, dead_standby):
    with cluster.create_load() as load:
        pass
    load.assert_nothing_lost()


def test_another_group_can_switch_over_and_rebuild_its_standby(playbook, cluster, dead_standby):
    former, promoted = cluster.find_roles(COORDINATORS)
    playbook.run({"cistern_target": former.name}, name="citus_switchover")
    marker = f"{former.vars['citus_data_dir']}/before-rebuild"
    former.run(f"install -o postgres -g postgres /dev/null {marker}")
    with cluster.create_load() as load:
        playbook.run({"cistern_target": former.name}, name="citus_rebuild")
    assert not former.host.file(marker).exists
    assert cluster.find_roles(COORDINATORS) == (promoted, former)
    load.assert_nothing_lost()


@pytest.mark.parametrize(("name", "variables", "completes"), OPERATIONS, ids=str)
def test_operation_completes_or_is_refused_before_any_change(playbook, dead_standby, name, variables, completes):
    run = playbook.run(variables, fails=not completes, name=name)
    assert completes or (UNREACHABLE in run.output and not run.changed), run.output


def test_restart_works_with_the_suggested_limit(playbook, cluster, dead_standby):
    _primary, standby = cluster.find_roles(COORDINATORS)
    started = standby.started()
    playbook.run({"cistern_target": standby.name}, ["--limit", "!worker1a"], name="citus_restart")
    assert standby.started() != started


def test_member_is_replaced_at_the_same_address(playbook, cluster, inventory):
    citus_groups.reinstall_machine(cluster.nodes["worker1a"], cluster.nodes["coord1"], inventory)
    for tag in ("citus_configure", "citus_backup"):
        run = playbook.run(options=["--tags", tag], fails=True, name="citus")
        assert "[TAG_PREREQUISITE_SKIPPED]" in run.output and not run.changed
    with cluster.create_load() as load:
        playbook.run(name="citus")
        cluster.wait_until_redundant()
    load.assert_nothing_lost()
    # Without another member, etcd has a quorum only if the reinstalled one has joined.
    faults.kill_service(cluster.nodes["coord2"], ETCD_UNIT, stays_down=True)
    try:
        assert set(retry(cluster.list_patroni_members)) == set(cluster.nodes)
    finally:
        faults.restart_killed_service(cluster.nodes["coord2"], ETCD_UNIT)
    cluster.wait_until_redundant()


def test_prometheus_scrapes_patroni_and_etcd_but_cannot_control_them(monitored, cluster):
    monitored.run(name="site")
    prometheus = nodes.read_nodes(monitored.inventory, "monitoring")["repository"]
    expected = dict.fromkeys(["patroni_cluster_unlocked", "patroni_failsafe_mode_is_active", "patroni_is_paused"], 4)
    expected |= dict.fromkeys(["etcd_server_has_leader", "etcd_server_quota_backend_bytes"], 3)
    expected |= {"etcd_mvcc_db_total_size_in_bytes": 3, "citus_xid_age": 4}

    def check():
        for name, count in expected.items():
            reply = request_url(prometheus, f"http://127.0.0.1:9090/api/v1/query?query={name}")
            assert len(json.loads(reply.stdout)["data"]["result"]) == count, name

    retry(check)
    first = cluster.nodes["coord1"]
    for source in (prometheus, cluster.nodes["coord2"]):
        assert "403" in request_url(source, f"https://{first.address}:8008/restart", "{}").stderr
    assert "404" in request_url(prometheus, f"http://{first.address}:2381/v3/kv/range", "{}").stderr


def test_primary_without_a_synchronous_standby_is_replaced_after_confirmation(monitored, cluster):
    cluster.promote("worker1a")
    primary, standby = cluster.find_roles(WORKERS)
    standby.run(f"systemctl stop {standby.unit}")
    retry(lambda: assert_has_no_synchronous_standby(primary))
    faults.power_off(primary)
    standby.run(f"systemctl start {standby.unit}")
    run = monitored.run({"cistern_target": "worker1a"}, fails=True, name="citus_switchover")
    assert "[CITUS_FAILOVER_LOSES_COMMITS]" in run.output and citus_groups.is_standby(standby)
    monitored.run({"cistern_target": "worker1a", "cistern_confirm": "worker1a"}, name="citus_switchover")
    assert citus_transfers.read_totals(cluster.connection_options) == TOTALS


def test_member_is_replaced_at_a_new_address(replaced, cluster):
    after = citus_groups.Cluster(inventories=[replaced.inventory])
    replaced.run({"cistern_confirm": "worker1a"}, name="site")
    after.wait_until_redundant()
    assert not replaced.run(name="site").changed


def test_previous_primary_that_returns_accepts_no_writes(replaced, cluster):
    old = cluster.nodes["worker1a"]
    faults.power_on(old)

    def check_patroni_is_cut_off():
        assert "etcd" in old.run(f"journalctl --since -20s --unit {old.unit}").lower()

    retry(check_patroni_is_cut_off)
    assert not old.is_primary()
    citus_groups.Cluster(inventories=[replaced.inventory]).wait_until_redundant()
    assert citus_transfers.read_totals(cluster.connection_options) == TOTALS
