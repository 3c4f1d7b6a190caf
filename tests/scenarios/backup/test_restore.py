"""The restore playbooks: point-in-time recovery on Redis 8, and restores between Redis versions."""

import time

import faults
from contents import dump_keys, write_mixed_keys
from messages import Message
from waiting import wait_for


def refill(units):
    client = units.instance.redis()
    client.flushall()
    write_mixed_keys(client, 300)
    return client


def test_data_from_a_point_in_time_recovery_survives_a_crash(sessions, playbook):
    client = refill(sessions)
    client.bgrewriteaof()
    wait_for(lambda: not client.info("persistence")["aof_rewrite_in_progress"])
    # Redis records each second once, so the new file gets its first timestamp in the next second.
    rewritten_at = client.time()[0]
    wait_for(lambda: client.time()[0] > rewritten_at + 1)
    client.set("before", 1)
    expected, target = dump_keys(client), client.time()[0]
    wait_for(lambda: client.time()[0] > target + 1)
    client.flushall()
    client.set("after", 1)
    assert sessions.run("take")["took"]

    # Here and below, backups from earlier tests may have had more keys.
    request = {"cistern_target": "sessions", "redis_restore_to": str(target), "cistern_confirm": "sessions"}
    run = playbook.run(request, name="redis_restore")
    assert Message("RESTORE_LOAD", time.strftime("%Y-%m-%d %H:%M:%S UTC", time.gmtime(target))) in run.messages
    assert dump_keys(client) == expected
    faults.kill_service(sessions.instance)
    wait_for(lambda: not client.info("persistence")["loading"], 60)
    assert dump_keys(client) == expected
    assert client.info("persistence")["aof_enabled"]


def test_restore_refuses_backup_from_newer_redis(cache, sessions, playbook):
    client = refill(cache)
    before = dump_keys(client)
    if not sessions.snapshots():
        sessions.run("take")
    request = {"cistern_target": "cache", "redis_restore_to": "latest", "redis_restore_source": "sessions"}
    run = playbook.run({**request, "cistern_confirm": "cache"}, fails=True, name="redis_restore")
    assert Message("BACKUP_RDB_VERSION_UNSUPPORTED") in run.messages
    assert dump_keys(client) == before
    assert client.set("writable", 1)


def test_restore_refuses_an_unknown_key_family(playbook):
    request = {"cistern_target": "cache", "redis_restore_to": "latest", "redis_restore_families": "-user_onlin"}
    run = playbook.run(request, fails=True, name="redis_restore")
    assert Message("RESTORE_UNKNOWN_FAMILY", "user_onlin", "user_online") in run.messages
    assert run.changed == 0


def test_redis_restore_test_playbook_refuses_to_overwrite_a_deployment_not_marked_as_disposable(
    cache, sessions, playbook
):
    client = refill(cache)
    expected = dump_keys(client)
    backup = cache.run("take")["snapshot"]["id"]
    request = {"cistern_target": "sessions", "redis_restore_test_source": "cache", "cistern_confirm": "sessions"}
    refused = playbook.run(request, name="redis_restore_test", fails=True)
    assert Message("RESTORE_TARGET_NOT_DISPOSABLE", "sessions1") in refused.messages

    run = playbook.run(request, ["--inventory", "tests/scenarios/backup/drill.yml"], name="redis_restore_test")
    assert any(backup in line and f"({len(expected)} keys" in line for line in run.output.splitlines())
    assert dump_keys(sessions.instance.redis()) == dump_keys(client) == expected
    assert client.set("writable", 1)
