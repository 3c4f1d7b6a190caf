"""A replica that restarted with old data does not replace newer data, and a full disk crashes no replica."""

from concurrent.futures import ThreadPoolExecutor

import workload
from disk_faults import fail_snapshot, full_disks
from local_cluster import LocalCluster
from local_sentinel import SentinelDeployment
from waiting import wait_for

# More than a full disk holds.
VALUE_BYTES = 1000


def start_deployment(network, config=None, **variables):
    """Return a Sentinel deployment whose members have saved the workload."""
    cache = SentinelDeployment(
        network,
        redis_sentinel_config={"down-after-milliseconds": 2000, "failover-timeout": 3000},
        # Without a delay, failing synchronizations would leave the primary no time for a snapshot.
        redis_group_config={"repl-diskless-sync-delay": 1},
        redis_config={"repl-backlog-size": "16kb", **(config or {})},
        **variables,
    )
    primary = cache.converge().wait_until_healthy().primary
    workload.wait_for_content(cache.instances, workload.write(primary, 300, value_bytes=VALUE_BYTES))
    for instance in cache.instances:
        wait_for(lambda instance=instance: instance.call("SAVE"), 60)
    return cache


def write_new_keys(primary, replicas):
    """Write more than the backlog, so that a replica with an older file needs a full synchronization."""
    expected = workload.write(primary, 100, prefix="new", value_bytes=VALUE_BYTES)
    for replica in replicas:
        workload.wait_for_content(replica, expected)
    return expected


def crash_and_restart(servers):
    for server in servers:
        server.service.kill()
    for server in servers:
        server.service.start()


def lose_power(cache, newest):
    """Kill every Redis server, after only `newest` has saved the returned content. The Sentinels keep running."""
    expected = write_new_keys(cache.primary, cache.replicas)
    newest.call("SAVE")
    for instance in cache.instances:
        instance.service.kill(power_loss=True)
    return expected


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
        saved = workload.read(primary)
        expected = write_new_keys(primary, replicas)
        crash_and_restart(replicas)
        workload.wait_for_content(replicas, saved)
        fail_snapshot(primary)
        assert not wait_for_failover_attempt(cache)
        for replica in replicas:
            assert not replica.configure()["changed"]
            assert replica.get_config("replica-priority") == "0"
    wait_for(lambda: primary.call("SAVE"), 60)
    workload.wait_for_content(cache.instances, expected)
    wait_for_priority(replicas, "7")
    cache.assert_unchanged()


def test_replicas_with_an_old_aof_do_not_replace_an_unresponsive_primary(network):
    cache = start_deployment(network, {"appendonly": True})
    primary, replicas = cache.primary, cache.replicas
    primary.call("CONFIG", "SET", "min-replicas-to-write", 0)
    for replica in replicas:
        replica.service.stop()
    expected = write_new_keys(primary, [])
    with primary.service.frozen():
        for replica in replicas:
            replica.service.start()
        # Attempts before now found no running replica.
        forget_failover_attempts(cache)
        assert not wait_for_failover_attempt(cache)
    workload.wait_for_content(cache.instances, expected)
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
    expected = lose_power(cache, newest=newer)
    older.service.start()
    forget_failover_attempts(cache)
    assert not wait_for_failover_attempt(cache)
    with ThreadPoolExecutor() as pool:
        start = pool.submit(primary.service.start)
        forget_failover_attempts(cache)
        assert not wait_for_failover_attempt(cache) and not start.done()
        newer.service.start()
        start.result()
    workload.wait_for_content(cache.instances, expected)
    wait_for_priority(cache.instances, "100")


def test_newest_replica_is_promoted_if_the_primary_stays_down_after_a_power_loss(network):
    cache = start_deployment(network, redis_start_guard_timeout=20)
    older, newer = cache.replicas
    expected = lose_power(cache, newest=newer)
    older.service.start()
    wait_for(lambda: older.call("INFO")["uptime_in_seconds"] >= 8, 60)
    newer.service.start()
    wait_for(lambda: older.is_primary() or newer.is_primary(), 120)
    workload.wait_for_content([older, newer], expected)
    wait_for_priority([older, newer], "100")


def test_newest_data_survives_a_power_loss_if_the_primary_last_saved_before_a_switchover(network):
    cache = start_deployment(network, redis_start_guard_timeout=120)
    cache.switch_over(cache.replicas[0])
    primary, replicas = cache.wait_until_healthy().primary, cache.replicas
    primary.call("DEL", primary.call("RANDOMKEY"))
    workload.wait_for_content(replicas, expected := workload.read(primary))
    wait_for(lambda: replicas[0].call("SAVE"), 60)
    for instance in cache.instances:
        instance.service.kill(power_loss=True)
    for instance in (*replicas, primary):
        instance.service.start()
    workload.wait_for_content(cache.instances, expected)


def test_newest_primary_keeps_its_role_if_a_replica_stays_down_after_a_power_loss(network):
    cache = start_deployment(network, redis_start_guard_timeout=30)
    primary, (older, _dead) = cache.primary, cache.replicas
    expected = lose_power(cache, newest=primary)
    older.service.start()
    wait_for(lambda: older.call("INFO")["uptime_in_seconds"] >= 8, 60)
    primary.service.start()
    workload.wait_for_content([primary, older], expected)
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
        expected = write_new_keys(primary, replicas)
        cache.converge()
        workload.assert_content(cache.instances, expected)
        assert cache.primary.call("SET", "key", 1)
        workload.wait_for_content(cache.instances, workload.read(cache.primary))


def test_cluster_does_not_elect_a_replica_that_restarted_with_old_data(network):
    cluster = LocalCluster(network, redis_config={"cluster-node-timeout": 1500, "repl-backlog-size": "16kb"})
    nodes = cluster.deployment.instances
    # The hash tag {06S} maps to slot 0.
    [primary] = [node for node in nodes if node.address == min(nodes[0].call("CLUSTER", "SLOTS"))[2][0]]
    [replica] = [node for node in nodes if node.is_replica_of(primary)]
    replica.call("SAVE")
    with full_disks(replica):
        workload.wait_for_content(replica, workload.write(primary, 300, value_bytes=VALUE_BYTES))
        fail_snapshot(replica)
        primary.call("SET", "{06S}", 1)
        workload.wait_for_content(replica, expected := workload.read(primary))
        crash_and_restart([replica])
        with primary.service.frozen():
            wait_for(lambda: "Disconnected from master for longer than allowed" in replica.log_file.read_text(), 120)
            assert not replica.is_primary()
    workload.wait_for_content(replica, expected)
    workload.assert_content(primary, expected)
