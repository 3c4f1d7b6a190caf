"""A replica that restarted with old data does not replace newer data, and a full disk crashes no replica."""

from concurrent.futures import ThreadPoolExecutor

from disk_faults import fail_snapshot, full_disks
from local_cluster import LocalCluster
from local_keys import KEYS, wait_for_keys, write_keys
from local_sentinel import SentinelDeployment
from waiting import wait_for

# More than the backlog, so that a replica that restarts from an older file needs a full synchronization.
NEW_KEYS = {f"new:{number}": "x" * 1000 for number in range(100)}
ALL_KEYS = KEYS + len(NEW_KEYS)


def start_deployment(network, config=None, **variables):
    """Return a Sentinel deployment whose members have saved KEYS keys."""
    cache = SentinelDeployment(
        network,
        redis_sentinel_config={"down-after-milliseconds": 2000, "failover-timeout": 3000},
        # Without a delay, failing synchronizations would leave the primary no time for a snapshot.
        redis_group_config={"repl-diskless-sync-delay": 1},
        redis_config={"repl-backlog-size": "16kb", **(config or {})},
        **variables,
    )
    write_keys(cache.converge().wait_until_healthy().primary)
    wait_for_keys(cache.instances)
    for instance in cache.instances:
        wait_for(lambda instance=instance: instance.call("SAVE"), 60)
    return cache


def write_new_keys(primary, replicas):
    for key, value in NEW_KEYS.items():
        primary.call("SET", key, value)
    wait_for_keys(replicas, ALL_KEYS)


def crash_and_restart(servers):
    for server in servers:
        server.service.kill()
    for server in servers:
        server.service.start()


def lose_power(cache, newest):
    """Kill every Redis server, after only `newest` has saved ALL_KEYS keys. The Sentinels keep running."""
    write_new_keys(cache.primary, cache.replicas)
    newest.call("SAVE")
    for instance in cache.instances:
        instance.service.kill(power_loss=True)


def forget_failover_attempts(cache):
    for sentinel in cache.sentinels:
        sentinel.log_file.write_text("")


def wait_for_failover_attempt(cache):
    """Wait until a Sentinel has looked for a replica to promote. Return whether it found one."""

    def read_outcomes():
        logs = "".join(sentinel.log_file.read_text() for sentinel in cache.sentinels)
        return [event for event in ("+selected-slave", "-failover-abort-no-good-slave") if event in logs]

    return "+selected-slave" in wait_for(read_outcomes, 120)


def wait_for_priority(servers, priority):
    wait_for(lambda: all(server.get_config("replica-priority") == priority for server in servers), 60)


def test_replicas_that_restart_on_full_disks_do_not_replace_the_primary(network):
    cache = start_deployment(network, {"replica-priority": 7})
    primary, replicas = cache.primary, cache.replicas
    with full_disks(*cache.instances):
        write_new_keys(primary, replicas)
        crash_and_restart(replicas)
        wait_for_keys(replicas, KEYS)
        fail_snapshot(primary)
        assert not wait_for_failover_attempt(cache)
        for replica in replicas:
            assert not replica.configure()["changed"]
            assert replica.get_config("replica-priority") == "0"
    wait_for(lambda: primary.call("SAVE"), 60)
    wait_for_keys(cache.instances, ALL_KEYS)
    wait_for_priority(replicas, "7")
    cache.assert_unchanged()


def test_replicas_with_an_old_aof_do_not_replace_an_unresponsive_primary(network):
    cache = start_deployment(network, {"appendonly": True})
    primary, replicas = cache.primary, cache.replicas
    primary.call("CONFIG", "SET", "min-replicas-to-write", 0)
    for replica in replicas:
        replica.service.stop()
    write_new_keys(primary, [])
    with primary.service.frozen():
        for replica in replicas:
            replica.service.start()
        # Attempts before now found no running replica.
        forget_failover_attempts(cache)
        assert not wait_for_failover_attempt(cache)
    wait_for_keys(cache.instances, ALL_KEYS)
    wait_for_priority(replicas, "100")


def test_replica_with_old_data_is_promoted_once_the_primary_is_dead(network):
    cache = start_deployment(network)
    primary, replicas = cache.primary, cache.replicas
    with full_disks(*replicas):
        write_new_keys(primary, replicas)
        crash_and_restart(replicas)
        wait_for_priority(replicas, "0")
        primary.service.kill()
    wait_for(lambda: any(replica.is_primary() for replica in replicas), 120)
    wait_for_priority(replicas, "100")
    wait_for(lambda: cache.primary.call("SET", "key", 1), 60)


def test_newest_data_survives_a_power_loss_if_an_older_replica_returns_first(network):
    cache = start_deployment(network, redis_start_guard_timeout=120)
    primary, (older, newer) = cache.primary, cache.replicas
    lose_power(cache, newest=newer)
    older.service.start()
    forget_failover_attempts(cache)
    assert not wait_for_failover_attempt(cache)
    with ThreadPoolExecutor() as pool:
        start = pool.submit(primary.service.start)
        forget_failover_attempts(cache)
        assert not wait_for_failover_attempt(cache) and not start.done()
        newer.service.start()
        start.result()
    wait_for_keys(cache.instances, ALL_KEYS)
    wait_for_priority(cache.instances, "100")


def test_newest_replica_is_promoted_if_the_primary_stays_down_after_a_power_loss(network):
    cache = start_deployment(network, redis_start_guard_timeout=20)
    older, newer = cache.replicas
    lose_power(cache, newest=newer)
    older.service.start()
    wait_for(lambda: older.call("INFO")["uptime_in_seconds"] >= 8, 60)
    newer.service.start()
    wait_for(lambda: older.is_primary() or newer.is_primary(), 120)
    wait_for_keys([older, newer], ALL_KEYS)
    wait_for_priority([older, newer], "100")


def test_newest_data_survives_a_power_loss_if_the_primary_last_saved_before_a_switchover(network):
    cache = start_deployment(network, redis_start_guard_timeout=120)
    cache.switch_over(cache.replicas[0])
    primary, replicas = cache.wait_until_healthy().primary, cache.replicas
    primary.call("DEL", primary.call("RANDOMKEY"))
    wait_for_keys(replicas, KEYS - 1)
    wait_for(lambda: replicas[0].call("SAVE"), 60)
    for instance in cache.instances:
        instance.service.kill(power_loss=True)
    for instance in (*replicas, primary):
        instance.service.start()
    wait_for_keys(cache.instances, KEYS - 1)


def test_newest_primary_keeps_its_role_if_a_replica_stays_down_after_a_power_loss(network):
    cache = start_deployment(network, redis_start_guard_timeout=30)
    primary, (older, _dead) = cache.primary, cache.replicas
    lose_power(cache, newest=primary)
    older.service.start()
    wait_for(lambda: older.call("INFO")["uptime_in_seconds"] >= 8, 60)
    primary.service.start()
    wait_for_keys([primary, older], ALL_KEYS)
    wait_for_priority([primary, older], "100")


def test_run_that_allows_writes_on_full_disks_crashes_no_replica(network):
    cache = start_deployment(network)
    primary, replicas = cache.primary, cache.replicas
    with full_disks(*cache.instances):
        for instance in (*replicas, primary):
            fail_snapshot(instance)
        cache.variables["redis_config"]["stop-writes-on-bgsave-error"] = False
        # The replicas receive writes before the run reaches them.
        primary.configure()
        write_new_keys(primary, replicas)
        cache.converge()
        assert cache.primary.call("SET", "key", 1)
        wait_for_keys(cache.instances, ALL_KEYS + 1)


def test_cluster_does_not_elect_a_replica_that_restarted_with_old_data(network):
    cluster = LocalCluster(network, redis_config={"cluster-node-timeout": 1500, "repl-backlog-size": "16kb"})
    nodes = cluster.deployment.instances
    # The hash tag {06S} maps to slot 0.
    [primary] = [node for node in nodes if node.address == min(nodes[0].call("CLUSTER", "SLOTS"))[2][0]]
    [replica] = [node for node in nodes if node.is_replica_of(primary)]
    replica.call("SAVE")
    with full_disks(replica):
        primary.client().mset({f"{{06S}}{number:020}": number for number in range(2 * KEYS)})
        wait_for_keys([replica], 2 * KEYS)
        fail_snapshot(replica)
        primary.call("SET", "{06S}", 1)
        wait_for_keys([replica], 2 * KEYS + 1)
        crash_and_restart([replica])
        with primary.service.frozen():
            wait_for(lambda: "Disconnected from master for longer than allowed" in replica.log_file.read_text(), 120)
            assert not replica.is_primary()
    wait_for_keys([primary, replica], 2 * KEYS + 1)
