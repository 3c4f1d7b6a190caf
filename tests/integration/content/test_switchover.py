"""A switchover loses no write of a script, although scripts ignore min-replicas-to-write before Redis 7.0."""

import contextlib
import threading
from concurrent.futures import ThreadPoolExecutor

import pytest
import redis
from ansible_collections.cistern.core.plugins.module_utils.host import records
from ansible_collections.cistern.core.plugins.module_utils.redis.switchover import steps
from local_backups import kill_current_process, run_until_killed
from local_host import ModuleFailed
from local_production import APPLICATION, ProductionDeployment
from waiting import wait_for

APPEND = "return redis.call('RPUSH', KEYS[1], 1)"


def switch_over(store):
    arguments = {
        "deployment": records.dump(store.describe().for_module()),
        "password": store.instances[0].password,
        "sentinel_passwords": store.sentinels[0].passwords if store.sentinels else [],
    }
    return store.instances[0].host.run("redis_switchover", arguments)


def read_users(server):
    saved = [line for line in server.config_file.read_text().splitlines() if line.startswith("user ")]
    return server.call("ACL", "LIST"), [line for line in saved if "-eval" in line]


def append_until(stop, server):
    """Return the list's length after the last acknowledged write."""
    length = 0
    with server.client(**APPLICATION) as client:
        while not stop.is_set():
            with contextlib.suppress(redis.RedisError):
                length = client.eval(APPEND, 1, "list")
    return length


@pytest.mark.parametrize("mode", ["replication", "sentinel"])
def test_switchover_keeps_every_write_of_a_script(network, mode):
    store, stop = ProductionDeployment(network, mode), threading.Event()
    [old] = store.primaries
    users = read_users(old)
    with ThreadPoolExecutor(1) as pool:
        acknowledged = pool.submit(append_until, stop, old)
        try:
            wait_for(lambda: old.call("LLEN", "list"))
            switch_over(store)
        finally:
            stop.set()
    [new] = store.primaries
    assert new is not old and new.call("LLEN", "list") >= acknowledged.result()
    assert read_users(old) == users


def test_failed_switchover_allows_scripts_again(network, monkeypatch):
    def fail(_step, _run):
        raise RuntimeError("the promotion failed")

    store = ProductionDeployment(network, "replication")
    [primary] = store.primaries
    users = read_users(primary)
    monkeypatch.setattr(steps.PromoteReplica, "apply", fail)
    with pytest.raises(ModuleFailed, match="SWITCHOVER_PRIMARY_UNCHANGED"):
        switch_over(store)
    assert read_users(primary) == users and primary.client(**APPLICATION).eval(APPEND, 1, "list")


@pytest.mark.parametrize("has_default_user", [True, False])
def test_run_allows_scripts_after_a_killed_switchover(network, monkeypatch, has_default_user):
    store = ProductionDeployment(network, "replication", redis_default_user=has_default_user)
    [primary] = store.primaries
    users = read_users(primary)
    monkeypatch.setattr(steps.WaitForOffset, "apply", kill_current_process)
    run_until_killed(lambda: switch_over(store))
    store.converge()
    assert read_users(primary) == users and primary.client(**APPLICATION).eval(APPEND, 1, "list")


def test_abandoned_primary_rejects_scripts_after_a_killed_switchover(network, monkeypatch):
    store = ProductionDeployment(network, "replication")
    [primary] = store.primaries
    monkeypatch.setattr(steps.PromoteReplica, "apply", kill_current_process)
    run_until_killed(lambda: switch_over(store))
    # What a Sentinel and the end of the pause would do.
    for replica in store.instances:
        if replica is not primary:
            replica.call("REPLICAOF", "NO", "ONE")
    wait_for(lambda: not primary.client().info()["connected_slaves"])
    with contextlib.suppress(redis.ResponseError):  # Redis 6.0 has no pause to end
        primary.call("CLIENT", "UNPAUSE")
    with pytest.raises(redis.ResponseError, match="NOREPLICAS|no permissions"):
        primary.client(**APPLICATION).eval(APPEND, 1, "list")
