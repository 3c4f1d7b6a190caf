"""Restoring a full cache on a machine without memory for a second copy, and abandoning a failed restore."""

import time
from pathlib import Path
from unittest import mock

import pytest
import redis
from ansible_collections.cistern.core.plugins.module_utils.redis.restore import server
from ansible_collections.cistern.core.plugins.module_utils.redis.restore.shards import users
from ansible_collections.cistern.core.plugins.module_utils.redis.restore.steps import CompareData
from full_cache import fill_cache
from local_backups import build_backup_settings, install_backups
from local_deployment import Deployment
from local_host import ModuleFailed
from messages import Message, extract_codes, raises
from waiting import wait_for


def deploy(network, size=1, mode="standalone", **settings):
    """Return the deployment, its jobs and a client of its primary. The jobs have no free memory."""
    config = {"maxmemory": "16mb", "repl-backlog-size": "1mb", **settings}
    backup = build_backup_settings(network)
    deployment = Deployment(network, size, redis_mode=mode, redis_backup=backup, redis_config=config).converge()
    jobs = install_backups(deployment)
    for job in jobs.values():
        job.exhaust_memory()
    return deployment, jobs, deployment.instances[0].client()


@pytest.mark.parametrize(
    ("mode", "size", "policy", "ttl"),
    [
        ("standalone", 1, "allkeys-lru", None),
        ("standalone", 1, "noeviction", None),
        ("replication", 2, "volatile-lru", 3600),
        ("sentinel", 3, "allkeys-lru", None),
    ],
)
def test_full_cache_is_restored_without_a_second_copy(network, mode, size, policy, ttl):
    deployment, jobs, client = deploy(network, size, mode, **{"maxmemory-policy": policy})
    fill_cache(client, ttl=ttl)
    assert client.wait(size - 1, 20000) == size - 1
    source = jobs["cache2" if size > 1 else "cache1"]
    keys = source.run("take")["snapshot"]["keys"]
    client.flushall()
    fill_cache(client, "stray")
    # Like the buffers of more clients, this leaves less room than the backup had.
    client.config_set("maxmemory", (16 << 20) - 200_000)

    result = jobs["cache1"].restore()
    assert result["rollback_backup"]
    if policy == "noeviction":
        assert client.dbsize() == keys
    for instance in deployment.instances:
        assert keys * 0.9 < instance.call("DBSIZE") <= keys
        assert not instance.call("KEYS", "stray:*")
        snapshot = Path(instance.get_config("dir"), instance.get_config("dbfilename")).read_bytes()
        assert snapshot.count(b"filler:") > keys * 0.9
        assert snapshot.count(b"stray:") == 0
    key = client.randomkey()
    assert len(client.get(key)) == 2000
    assert client.delete(key)


@pytest.mark.parametrize(("mode", "size", "policy"), [("standalone", 1, "noeviction"), ("sentinel", 3, "allkeys-lru")])
def test_full_cache_is_restored_onto_empty_machines_of_the_same_size(network, mode, size, policy):
    lost, jobs, client = deploy(network, size, mode, **{"maxmemory-policy": policy})
    fill_cache(client)
    assert client.wait(size - 1, 20000) == size - 1
    values = set(client.mget(client.keys()[:100]))
    keys = jobs["cache2" if size > 1 else "cache1"].run("take")["snapshot"]["keys"]
    for each in lost.sentinels + lost.instances:
        each.service.kill(power_loss=True)

    deployment, jobs, client = deploy(network, size, mode, **{"maxmemory-policy": policy})
    assert client.dbsize() == 0
    assert not jobs["cache1"].restore().get("rollback_backup")
    for instance in deployment.instances:
        assert keys * (1 if policy == "noeviction" else 0.9) <= instance.call("DBSIZE") <= keys
    assert len(values & {client.get(key) for key in client.scan_iter()}) > 70
    assert client.delete(client.randomkey())


def test_download_waits_for_a_running_snapshot(network):
    _deployment, jobs, client = deploy(network)
    client.set("key", 1)
    job = jobs["cache1"]
    job.run("take")
    dest = job.host.path("/run/export")
    dest.touch()
    client.config_set("rdb-key-save-delay", 6_000_000)
    client.bgsave()
    job.host.run(
        "redis_backup_export", {"unit": job.unit, "state": str(job.state), "dest": str(dest), "backup": "latest"}
    )
    assert not client.info("persistence")["rdb_bgsave_in_progress"]


def test_verification_reports_which_check_it_made(network):
    _deployment, jobs, client = deploy(network)
    job = jobs["cache1"]
    client.set("key", 1)
    job.run("take")
    result = job.run("verify")
    assert result["message"]["code"] == "BACKUP_VERIFY_FILE"
    assert result["snapshot"]["verified"]
    job.configure()
    assert job.run("verify")["message"]["code"] == "BACKUP_VERIFY"


def test_server_is_emptied_first_if_replaying_and_filtering_need_its_memory(network):
    _deployment, jobs, client = deploy(network, appendonly="yes", **{"aof-timestamp-enabled": "yes"})
    job = jobs["cache1"]
    client.mset({"user_online:1": 1, "other": 1})
    moment = int(time.time()) + 1
    wait_for(lambda: time.time() > moment + 1)
    client.set("user_online:2", 1)
    job.run("take")
    release = server.release_memory

    def release_memory(connection):
        assert client.dbsize() == 0
        release(connection)
        job.configure()

    with mock.patch.object(server, "release_memory", release_memory):
        result = job.restore(str(moment), redis_restore_families="user_online")
    assert "RESTORE_FREE_MEMORY" in extract_codes(result["steps"])
    assert client.keys() == ["user_online:1"]
    job.restore(result["rollback_backup"])
    assert client.dbsize() == 3


def reopen(deployment):
    """Neither a routine run nor the confirmation of other risks ends the write block."""
    for confirm in ("", "cache"):
        deployment.variables["cistern_confirm"] = confirm
        with raises(ModuleFailed, "REDIS_RESTORE_UNFINISHED", "-e cistern_confirm=reopen:cache"):
            deployment.configure()
    deployment.variables["cistern_confirm"] = "reopen:cache"
    assert "REDIS_DATA_KEPT" not in str(deployment.configure())
    del deployment.variables["cistern_confirm"]


@pytest.mark.smoke
def test_abandoned_restore_does_not_select_the_next_backup(network):
    deployment, jobs, client = deploy(network)
    job = jobs["cache1"]
    client.set("old", 1)
    old = job.run("take")["snapshot"]["id"]
    with (
        mock.patch.object(CompareData, "apply", side_effect=OSError("failed")),
        raises(ModuleFailed, "RESTORE_INCOMPLETE", f"-e cistern_target=cache -e redis_restore_to={old}"),
    ):
        job.restore()
    with pytest.raises(redis.ResponseError, match="NOREPLICAS"):
        client.set("new", 1)
    assert "-e cistern_confirm=reopen:" in str(deployment.health())

    reopen(deployment)
    client.set("new", 1)
    client.set("expiring", 1, ex=2)
    new = job.run("take")["snapshot"]["id"]
    client.set("newest", 1)
    wait_for(lambda: not client.exists("expiring"))
    result = job.restore()
    assert result["snapshot"]["id"] == new
    assert sorted(client.keys()) == ["new", "old"]
    assert Message("RESTORE_ROLLBACK_POINT", result["rollback_backup"]) in result["steps"]


def test_abandoning_the_write_block_of_a_cluster_restores_undeclared_users(network):
    deployment = Deployment(network).converge()
    client = deployment.instances[0].client()
    client.execute_command("ACL", "SETUSER", "app", "on", ">secret", "~a:*", "+get", "+set", "(~b:* +del)")
    before = client.acl_list()
    nodes = mock.Mock(command=lambda _endpoint, *words: client.execute_command(*words))
    users.WriteBlock(nodes, {"": users.read_user_rules(nodes, "")}).revoke_write_permissions()
    with pytest.raises(redis.exceptions.NoPermissionError):
        client.set("key", 1)
    reopen(deployment)
    assert client.acl_list() == before
