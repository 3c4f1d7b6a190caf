"""cistern.core.reboot on machines that Redis, Sentinel, Citus and etcd share."""

import re

import pytest
from messages import Message, extract_codes
from shared_machines import HANG_FILE, Machines
from waiting import wait_for

FORCE = {"reboot_force": True}


@pytest.fixture(scope="module")
def machines():
    return Machines()


def test_forced_run_stops_at_a_machine_that_hangs_and_a_rerun_continues(machines, playbook):
    boots = machines.read_boots()
    first, second, third = re.findall(r"\d\. \w+ (node\d)", playbook.check(FORCE, name="reboot").output)
    assert machines.list_rebooted(boots) == []

    with machines.write() as (load, transfers):
        machines.run(second, f"touch {HANG_FILE}")
        timeout = f"{{{{ 30 if inventory_hostname == '{second}' else 600 }}}}"
        try:
            # Without pipelining, which is Ansible's default, the reboot task ends as unreachable instead of failed.
            variables = {**FORCE, "reboot_timeout": timeout, "ansible_pipelining": False}
            run = playbook.run(variables, name="reboot", fails=True)
            assert Message("REBOOT_FAILED", second) in run.messages
            run = playbook.run(FORCE, name="reboot", fails=True)
            assert {"HOST_UNREACHABLE", "ETCD_MEMBER_DOWN", "SENTINEL_UNREACHABLE"} <= {*extract_codes(run.output)}
            assert machines.list_rebooted(boots) == [first, second]
        finally:
            machines.run(second, f"rm {HANG_FILE}")
        machines.citus.wait_until_redundant()
        wait_for(lambda: machines.redis[second].redis().info()["master_link_status"] == "up", 60)
        boots = machines.read_boots()
        run = playbook.run(FORCE, name="reboot")
        assert machines.list_rebooted(boots) == [third]
        assert Message("REBOOT_SWITCHOVER") in run.steps(third)
    assert load.verify() == []
    transfers.assert_nothing_lost()
    # The next forced run starts again.
    for name in boots:
        machines.run(name, "test ! -e /var/lib/cistern-reboot")


def test_limit_selects_a_whole_machine_and_the_lock_survives_its_reboot(machines, playbook):
    playbook.run({"cistern_target": "cache", "redis_switchover_to": "node2"}, name="redis_switchover")
    boots = machines.read_boots()
    for name in ("node1", "node2"):
        machines.run(name, "touch /run/reboot-required")
    process = playbook.start(options=["--limit", "worker2,node3"], name="reboot")
    try:
        wait_for(lambda: machines.redis["node2"].role() != "master", 300)
        wait_for(lambda: machines.redis["node2"].role() != "slave", 300)
        assert len(machines.run("node1", "ls /run/cistern/locks/*/*.json").split()) == 2
    finally:
        output = process.communicate(timeout=900)[0]
        machines.run("node1", "rm /run/reboot-required")
    assert process.returncode == 0, output
    assert "REBOOT_SWITCHOVER" in extract_codes(output)
    assert machines.redis["node2"].redis().info()["master_link_status"] == "up"
    assert playbook.run(name="reboot").changed == 0
    assert machines.list_rebooted(boots) == ["node2"]
