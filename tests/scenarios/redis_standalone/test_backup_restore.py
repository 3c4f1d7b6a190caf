"""The restore playbooks: point-in-time recovery on Redis 8, and restores between Redis versions."""

import time

import faults
import workload
from keys import replace_data
from messages import Message
from waiting import wait_for


def refill(units):
    replace_data(units.instance, 300)
    return units.instance.redis()


def test_data_from_a_point_in_time_recovery_survives_a_crash(media, playbook):
    client = refill(media)
    client.bgrewriteaof()
    wait_for(lambda: not client.info("persistence")["aof_rewrite_in_progress"])
    # Redis records each second once, so the new file gets its first timestamp in the next second.
    rewritten_at = client.time()[0]
    wait_for(lambda: client.time()[0] > rewritten_at + 1)
    client.set("before", 1)
    expected, target = workload.read(client), client.time()[0]
    wait_for(lambda: client.time()[0] > target + 1)
    client.flushall()
    client.set("after", 1)
    assert media.run("take")["took"]

    # Here and below, backups from earlier tests may have had more keys.
    request = {"cistern_target": "media", "redis_restore_to": str(target), "cistern_confirm": "media"}
    run = playbook.run(request, name="redis_restore")
    assert Message("RESTORE_LOAD", time.strftime("%Y-%m-%d %H:%M:%S UTC", time.gmtime(target))) in run.messages
    workload.assert_content(client, expected)
    faults.kill_service(media.instance)
    wait_for(lambda: not client.info("persistence")["loading"], 60)
    workload.assert_content(client, expected)
    assert client.info("persistence")["aof_enabled"]


def test_restore_refuses_backup_from_newer_redis(orders, media, playbook):
    client = refill(orders)
    before = workload.read(client)
    if not media.snapshots():
        media.run("take")
    request = {"cistern_target": "orders", "redis_restore_to": "latest", "redis_restore_source": "media"}
    run = playbook.run({**request, "cistern_confirm": "orders"}, fails=True, name="redis_restore")
    assert Message("BACKUP_RDB_VERSION_UNSUPPORTED") in run.messages
    workload.assert_content(client, before)
    assert client.set("writable", 1)


def test_restore_test_loads_the_backup_of_another_deployment(orders, media, playbook):
    client = refill(orders)
    expected = workload.read(client)
    backup = orders.run("take")["snapshot"]["id"]
    request = {"cistern_target": "media", "redis_restore_test_source": "orders", "cistern_confirm": "media"}
    run = playbook.run(request, name="redis_restore_test")
    assert any(backup in line and f"({len(expected)} keys" in line for line in run.output.splitlines())
    workload.assert_content([media.instance, client], expected)
    assert client.set("writable", 1)
