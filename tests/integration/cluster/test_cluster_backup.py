"""A cluster backup contains all shards, and a restore sends each key to the current owner of its slot."""

import dataclasses
import time
from concurrent.futures import ThreadPoolExecutor
from unittest import mock

import pytest
import redis
from ansible_collections.cistern.core.plugins.module_utils.redis.restore.shards.send import Sender
from full_cache import fill_cache
from local_backups import build_backup_settings, install_backups, kill_current_process, run_until_killed
from local_cluster import LocalCluster
from local_host import ModuleFailed
from messages import Message, raises
from waiting import wait_for


@pytest.fixture(scope="module")
def shared_cluster(module_network):
    # Jobs belong to one backup only if they start in the same schedule interval.
    return LocalCluster(module_network, redis_backup=build_backup_settings(module_network, "feed", schedule="yearly"))


@pytest.fixture(scope="module")
def jobs(shared_cluster):
    return install_backups(shared_cluster.deployment)


def run_together(jobs, operation):
    """Start a job on all hosts at once, as their timers do. Return the number of hosts that processed a shard."""
    with ThreadPoolExecutor(len(jobs)) as pool:
        return sum(pool.map(lambda job: job.run(operation)["took"], jobs.values()))


@pytest.fixture(scope="module")
def data(shared_cluster, jobs):
    """The contents of the latest backup."""
    populated = shared_cluster.populate(3600)
    assert run_together(jobs, "take") == 3
    return populated


def test_cluster_restore_covers_all_shards_and_can_be_rolled_back(cluster, jobs, data):
    rules = cluster.acl_rules()
    assert run_together(jobs, "verify") == 3
    cluster.client().set("stray", 1)
    assert jobs["feed2"].restore()["reason"] == Message("RESTORE_ON_OTHER_HOST", "feed1")
    result = jobs["feed1"].restore()
    cluster.assert_data(data)
    assert cluster.acl_rules() == rules
    assert Message("RESTORE_ROLLBACK_BACKUP", f"redis_restore_to={result['rollback_backup']}") in result["steps"]
    jobs["feed1"].restore(result["rollback_backup"])
    assert list(cluster.dump().items) == [(0, b"stray")]


def test_rerun_completes_a_cluster_restore_that_was_killed(cluster, jobs, data):
    with mock.patch.object(Sender, "send_keys", kill_current_process):
        run_until_killed(jobs["feed1"].restore)
    client = cluster.client()
    with pytest.raises(redis.exceptions.NoPermissionError):
        client.set("stray", 1)
    assert client.get("missing") is None
    jobs["feed1"].restore()
    cluster.assert_data(data)
    assert client.set("stray", 1)


def test_backup_can_be_restored_into_a_cluster_with_more_shards(cluster, jobs, data):
    added = cluster.start_shard()
    cluster.configure()
    assert len(cluster.primaries()) == 4
    jobs["feed1"].configure()
    jobs["feed1"].restore()
    cluster.assert_data(data)
    cluster.remove(added)
    jobs["feed1"].configure()
    cluster.assert_data(data)


def test_cluster_backup_includes_every_shard_even_if_a_primary_crashes(cluster, jobs):
    data = cluster.populate(600)
    crashed = cluster.primaries()[0]
    replica = cluster.replica_of(crashed)
    with ThreadPoolExecutor(1) as pool:
        backup = pool.submit(run_together, {name: job for name, job in jobs.items() if name != crashed.name}, "take")
        time.sleep(0.3)
        crashed.service.kill()
        assert backup.result() == 3
    wait_for(replica.is_primary, 120)
    crashed.service.start()
    cluster.wait_until_healthy()
    cluster.flush()
    jobs["feed1"].restore(cistern_confirm="feed")  # The previous backup has more keys.
    cluster.assert_data(data)


def test_latest_good_backup_is_retained_after_a_shard_is_emptied(cluster, jobs):
    def back_up(minute):
        cluster.wait_for_replication()
        settings = cluster.deployment.variables["redis_backup"]
        settings.update(schedule=f"*-01-01 00:{minute}", keep={"last": 1})
        for job in jobs.values():
            job.configure()
        assert run_together(jobs, "take") == 3
        return jobs["feed1"].list()[0]["id"]

    cluster.populate(3600)
    for number, primary in enumerate(cluster.primaries()):
        code = f"#!lua name=lib{number}\nredis.register_function('f{number}', function() return 1 end)"
        primary.call("FUNCTION", "LOAD", code)
    # The restore gives each shard the libraries of all shards.
    data = cluster.dump()
    data = dataclasses.replace(data, libraries={name: codes - {None} for name, codes in data.libraries.items()})
    good = back_up(10)
    cluster.primaries()[1].call("FLUSHALL")
    # A repeated run in the same schedule interval, then a regular one.
    assert good != back_up(10) != back_up(20)
    with raises(ModuleFailed, "RESTORE_BACKUP_SHRUNK", f"redis_restore_to={good}", "cistern_confirm=feed"):
        jobs["feed1"].restore()
    jobs["feed1"].restore(good)
    cluster.assert_data(data)
    for node in cluster.nodes:
        assert len(node.call("FUNCTION", "LIST")) == len(data.libraries) == 4
        assert node.call("INFO", "persistence")["rdb_changes_since_last_save"] == 0


@pytest.mark.parametrize("policy", ["allkeys-lru", "noeviction"])
def test_full_cluster_is_restored_after_an_abandoned_restore(cluster, jobs, data, policy):
    job = jobs["feed1"]
    for node in cluster.nodes:
        node.call("ACL", "SETUSER", "undeclared", "reset", "on", ">secret", "~a:*", "+get", "+set", "(~b:* +del)")
    users = [node.call("ACL", "LIST") for node in cluster.nodes]
    with (
        mock.patch.object(Sender, "send_keys", side_effect=OSError("failed")),
        raises(ModuleFailed, "RESTORE_INCOMPLETE"),
    ):
        job.restore(cistern_confirm="feed")
    with raises(ModuleFailed, "REDIS_RESTORE_UNFINISHED"):
        cluster.deployment.converge()
    with mock.patch.dict(cluster.deployment.variables, cistern_confirm="reopen:feed"):
        cluster.deployment.converge()
    for node, before in zip(cluster.nodes, users, strict=True):
        # Resetting a user adds this default flag.
        assert str(node.call("ACL", "LIST")).replace(" sanitize-payload", "") == str(before).replace(
            " sanitize-payload", ""
        )

    limit = 24 << 20
    for node in cluster.nodes:
        # The backlog counts towards maxmemory. A large one would still be growing during the restore.
        node.call("CONFIG", "SET", "repl-backlog-size", "1mb", "maxmemory", limit, "maxmemory-policy", policy)
    primaries = cluster.primaries()
    router = cluster.client()
    for primary in primaries:
        tag = next(each for each in map(str, range(100)) if router.get_node_from_key(each).host == primary.address)
        fill_cache(primary.client(), f"{{{tag}}}")
    cluster.wait_for_replication()
    assert run_together(jobs, "take") == 3
    keys = job.list()[0]["keys"]
    # Like the buffers of more clients, this leaves less room than the backup had.
    limit -= 200_000
    for node in cluster.nodes:
        node.call("CONFIG", "SET", "maxmemory", limit)
    job.exhaust_memory()
    job.restore(cistern_confirm="feed")
    job.configure()
    restored = sum(primary.call("DBSIZE") for primary in primaries)
    assert keys * (1 if policy == "noeviction" else 0.8) <= restored <= keys
    assert {primary.get_config("maxmemory") for primary in primaries} == {str(limit)}
    assert router.delete("missing") == 0
