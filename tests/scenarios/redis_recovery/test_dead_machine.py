"""The procedures of docs/recovery/replace-machine.md for Redis. Each test continues from the previous one."""

import re
import subprocess
import sys
from pathlib import Path

import faults
import instances
import pytest
import redis
import workload
from content import MIGRATION_DELAY_MS
from waiting import wait_for

UNREACHABLE = "HOST_UNREACHABLE"
# (playbook, variables, whether it completes, a code in its output). The third machine is dead.
OPERATIONS = [
    ("redis_switchover", {"cistern_target": "cache"}, True, UNREACHABLE),
    ("redis_switchover", {"cistern_target": "queue", "redis_switchover_to": "queue2"}, True, UNREACHABLE),
    (
        "redis_switchover",
        {"cistern_target": "feed", "redis_switchover_to": "feed3a"},
        False,
        "CLUSTER_NODE_UNREACHABLE",
    ),
    ("redis_backup", {"cistern_target": "cache"}, True, UNREACHABLE),
    ("redis_restore", {"cistern_target": "cache"}, True, UNREACHABLE),
    (
        "redis_restore",
        {"cistern_target": "cache", "redis_restore_to": "latest", "cistern_confirm": "cache"},
        False,
        "RESTORE_MEMBER_NOT_LISTED",
    ),
    ("cache_invalidate", {"cistern_target": "cache", "cache_family": "profile"}, True, ""),
    ("redis_rebalance", {"cistern_target": "feed"}, False, "CLUSTER_NODE_UNREACHABLE"),
    ("redis_restart", {"cistern_target": "queue"}, False, "REDIS_RESTART_MEMBER_DOWN"),
    ("redis_restart", {"cistern_target": "feed"}, False, "REDIS_RESTART_MEMBER_DOWN"),
    ("redis_rotate", {"cistern_target": "cache", "redis_password": "throw-away-4-of-molecule"}, False, UNREACHABLE),
    ("redis", {"redis_config": {"tcp-backlog": 600}}, False, "REDIS_RESTART_MEMBER_DOWN"),
    ("redis_remove", {"cistern_target": "feed3a"}, False, "CLUSTER_"),
]


def select(hosts, deployment):
    return {name: each for name, each in hosts.items() if each.vars["redis_deployment"] == deployment}


def find_primary(hosts, deployment):
    [primary] = instances.list_primaries(select(hosts, deployment))
    return primary


def connect(members):
    return [each.direct(seconds=60) for each in members]


def assert_complete(hosts, data):
    """Every member has its role, and the Content that `data` has for its deployment."""
    for name in ("cache", "queue"):
        wait_for(lambda name=name: find_primary(hosts, name).direct().info()["connected_slaves"] == 2, 60)
    assert sorted(each.role() for each in select(hosts, "feed").values()) == ["master"] * 3 + ["slave"] * 3
    assert len(hosts["feed1a"].direct().execute_command("CLUSTER NODES")) == 6
    for name, expected in data.items():
        tolerance_ms = MIGRATION_DELAY_MS if name == "feed" else 0
        workload.wait_for_content(connect(select(hosts, name).values()), expected, tolerance_ms=tolerance_ms)


def power_off_third_machine(hosts):
    faults.power_off(hosts["cache3"])
    running = [each for name, each in hosts.items() if re.match("feed[12]", name)]
    wait_for(lambda: [each.role() for each in running].count("master") == 3, 60)
    # A switchover is refused until the Sentinels have marked the dead server as down.
    sentinels = [hosts[name].sentinel_admin() for name in ("cache1", "cache2")]
    wait_for(
        lambda: all(any(each["is_sdown"] for each in client.sentinel_slaves("cache")) for client in sentinels), 180
    )


@pytest.fixture(scope="module", autouse=True)
def data(all_instances):
    primaries = {name: instances.list_primaries(select(all_instances, name)) for name in ("cache", "queue", "feed")}
    written = {name: workload.write(connect(members)) for name, members in primaries.items()}
    assert_complete(all_instances, written)
    return written


@pytest.fixture(scope="module")
def replaced(playbook):
    """A playbook runner for the inventory in which the fourth machine has replaced the third."""
    return type(playbook)(str(Path(playbook.inventory).with_name("replaced.yml")))


def test_removal_is_refused_while_only_ssh_is_down(playbook, all_instances):
    variables = {"cistern_target": "cache3", **faults.make_unreachable_vars("cache3")}
    run = playbook.run(variables, fails=True, name="redis_remove")
    assert "[REDIS_REMOVAL_STILL_RUNNING]" in run.output and not run.changed
    power_off_third_machine(all_instances)


@pytest.mark.parametrize(("name", "variables", "completes", "code"), OPERATIONS, ids=lambda value: str(value)[:70])
def test_operation_completes_or_is_refused_before_any_change(playbook, all_instances, name, variables, completes, code):
    run = playbook.run(variables, fails=not completes, name=name)
    assert f"[{code}" in run.output, run.output
    assert completes or not run.changed, run.output
    if completes and "redis_switchover_to" in variables:
        assert all_instances[variables["redis_switchover_to"]].role() == "master"


def test_cluster_switches_over_with_other_nodes_down(playbook, all_instances):
    [replica] = [each for each in select(all_instances, "feed").values() if each.role() == "slave"]
    playbook.run({"cistern_target": "feed", "redis_switchover_to": replica.name}, name="redis_switchover")
    assert replica.role() == "master"


def test_machine_is_replaced_at_the_same_address(playbook, all_instances, data):
    faults.remove_machine(all_instances["cache3"])
    subprocess.run(
        [sys.executable, instances.ROOT / "lab/hosts.py", "up", "--inventory", playbook.inventory], check=True
    )
    for tag in ("redis_configure", "redis_sentinel"):
        run = playbook.run(options=["--tags", tag], fails=True)
        assert "[TAG_PREREQUISITE_SKIPPED]" in run.output and not run.changed
    run = playbook.run(options=["--limit", "cache3"], fails=True, name="redis_backup")
    assert "[HOST_PREREQUISITE_MISSING]" in run.output and not run.changed
    playbook.run()
    assert_complete(all_instances, data)


def test_dead_primaries_are_removed(playbook, all_instances):
    for name in ("cache", "queue"):
        playbook.run({"cistern_target": name, "redis_switchover_to": f"{name}3"}, name="redis_switchover")
    power_off_third_machine(all_instances)
    run = playbook.run({"cistern_target": "queue3"}, fails=True, name="redis_remove")
    assert "[REDIS_REMOVAL_IS_PRIMARY]" in run.output and not run.changed
    playbook.run({"cistern_target": "queue", "cistern_confirm": "queue3"}, name="redis_switchover")
    run = playbook.run({"cistern_target": "cache3,queue3"}, name="redis_remove")
    assert "[REDIS_REMOVED_WHILE_UNREACHABLE]" in run.output
    sentinel = all_instances["cache1"].sentinel_admin()
    assert len(sentinel.sentinel_slaves("cache")) == len(sentinel.sentinel_sentinels("cache")) == 1


def test_machine_is_replaced_at_a_new_address(replaced, data):
    replaced.run(options=["--inventory", str(Path(replaced.inventory).with_name("replacing.yml"))])
    hosts = instances.read_instances(replaced.inventory)
    assert_complete(hosts, data)
    # Without the dead hosts in the inventory, each Cluster node closes its bus to their address.
    assert replaced.run().changed == len(select(hosts, "feed"))
    assert "10.213.44.13" not in hosts["feed1a"].run("nft list ruleset")
    assert not replaced.run().changed


def test_removed_machine_that_returns_is_reported_and_is_no_primary(replaced, all_instances):
    faults.power_on(all_instances["cache3"])
    wait_for(lambda: [all_instances[name].role() for name in ("cache3", "queue3")] == ["slave", "slave"], 120)
    wait_for(lambda: all_instances["queue3"].direct().info()["master_link_status"] == "up", 60)
    assert "[REDIS_REPLICA_NOT_IN_INVENTORY]" in replaced.check().output
    for name in ("feed3a", "feed3b"):
        with pytest.raises(redis.RedisError):
            for number in range(20):
                all_instances[name].direct().set(f"late:{number}", 1)
    assert len(all_instances["feed1a"].direct().execute_command("CLUSTER NODES")) == 6
