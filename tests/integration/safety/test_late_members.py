"""After a power failure, a store with default variables waits for the member with the newest data."""

import time
from concurrent.futures import ThreadPoolExecutor, wait

import pytest
import workload
from ansible_collections.cistern.core.plugins.module_utils.host import records
from ansible_collections.cistern.core.plugins.plugin_utils.redis.deployments import build_deployments
from ansible_collections.cistern.core.plugins.plugin_utils.redis.spec import Spec
from ansible_collections.cistern.core.plugins.plugin_utils.redis.start_risks import find_starts_without_late_members
from local_cluster import LocalCluster
from local_deployment import Deployment
from local_sentinel import SentinelDeployment
from messages import extract_codes
from redis_specs import build_observation
from waiting import wait_for

STORE = {"maxmemory-policy": "noeviction"}
# Later than a cache would wait.
LATE_SECONDS = 75


def use_default_timeout(deployment):
    """Delete the tests' short timeout. That must restart no server."""
    pids = [each.service.pid for each in deployment.instances]
    del deployment.variables["redis_start_guard_timeout"]
    deployment.converge()
    assert [each.service.pid for each in deployment.instances] == pids
    return deployment


def lose_power(primary, replicas, newest):
    """Kill a shard, after only `newest` has saved the last writes. Return the content with these."""
    members = [primary, *replicas]
    wait_for(lambda: primary.call("WAIT", len(replicas), 1000) == len(replicas), 60)
    workload.wait_for_content(replicas, workload.write(primary))
    for each in members:
        wait_for(lambda each=each: each.call("SAVE"), 60)
    expected = workload.write(primary, 50, prefix="late")
    workload.wait_for_content(replicas, expected)
    wait_for(lambda: newest.call("SAVE"), 60)
    for each in members:
        each.service.kill(power_loss=True)
    return members, expected


def start_shards(network):
    """Yield (primary, replicas, the late member with the newest data) for each mode and order."""
    primary, *replicas = use_default_timeout(
        Deployment(network, 3, name="plain", redis_mode="replication", redis_config=STORE).converge()
    ).instances
    yield primary, replicas, replicas[0]
    for name in ("primary", "replica"):
        monitor = {"down-after-milliseconds": 3000, "failover-timeout": 3000}
        store = SentinelDeployment(network, name=name, redis_config=STORE, redis_sentinel_config=monitor).converge()
        use_default_timeout(store).wait_until_healthy()
        yield store.primary, store.replicas, store.primary if name == "primary" else store.replicas[0]
    cluster = LocalCluster(network, redis_config=STORE)
    use_default_timeout(cluster.deployment)
    primary = cluster.primaries()[0]
    yield primary, [cluster.replica_of(primary)], cluster.replica_of(primary)


@pytest.mark.exhaustive
def test_store_waits_for_a_member_that_boots_over_a_minute_late(network):
    """All modes share one wait."""
    shards = [(late, *lose_power(primary, replicas, late)) for primary, replicas, late in [*start_shards(network)]]
    with ThreadPoolExecutor(max_workers=16) as pool:
        starts = [pool.submit(each.service.start) for late, members, _ in shards for each in members if each != late]
        deadline = time.monotonic() + LATE_SECONDS
        while time.monotonic() < deadline:
            for _late, (primary, *replicas), _expected in shards:
                assert not primary.service.pid
                assert not any(each.service.pid and "+selected-slave" in read_sentinel_logs(each) for each in replicas)
            time.sleep(1)
        starts += [pool.submit(late.service.start) for late, _members, _expected in shards]
        for each in starts:
            each.result()
    for _late, members, expected in shards:
        wait_for(lambda members=members: sum(each.is_primary() for each in members) == 1, 60)
        for each in members:
            workload.wait_for_content([each], expected)


def test_wait_ends_when_all_members_are_back_after_a_failover_that_preceded_the_power_failure(network):
    store = SentinelDeployment(network, redis_config={**STORE, "appendonly": True}).converge()
    old = use_default_timeout(store).wait_until_healthy().primary
    replicas = store.replicas
    workload.wait_for_content(replicas, workload.write(old))
    old.service.kill(power_loss=True)
    [new] = wait_for(lambda: [each for each in replicas if each.is_primary()], 120)
    wait_for(lambda: new.call("SET", "key", 1), 60)
    workload.wait_for_content(replicas, expected := workload.write(new, 50, prefix="late"))
    for each in replicas:
        each.service.kill(power_loss=True)
    with ThreadPoolExecutor() as pool:
        [*pool.map(lambda each: each.service.start(), store.instances)]
    wait_for(lambda: old.is_replica_of(new), 60)
    workload.wait_for_content(store.instances, expected)


def test_primary_that_was_stopped_and_replaced_does_not_start_alone_after_a_power_failure(network):
    store = SentinelDeployment(network, redis_config=STORE).converge()
    old = use_default_timeout(store).wait_until_healthy().primary
    replicas = store.replicas
    workload.wait_for_content(replicas, workload.write(old))
    old.service.stop()
    [new] = wait_for(lambda: [each for each in replicas if each.is_primary()], 120)
    [other] = [each for each in replicas if each != new]
    wait_for(lambda: new.call("SET", "key", 1), 60)
    _members, expected = lose_power(new, [other], newest=new)
    with ThreadPoolExecutor() as pool:
        start = pool.submit(old.service.start)
        assert not wait([start], timeout=5).done
        other.service.start()
        start.result()
    assert not old.is_primary() and old.get_config("replica-priority") == "0"
    new.service.start()
    workload.wait_for_content(store.instances, expected)


def read_sentinel_logs(instance):
    return "".join(each.log_file.read_text() for each in instance.deployment.sentinels)


def test_run_starts_the_primary_of_a_store_without_a_late_member_only_after_a_confirmation(network):
    store = Deployment(network, 2, redis_mode="replication", redis_config=STORE).converge()
    primary, replica = store.instances
    lose_power(primary, [replica], newest=primary)

    def check(*reached):
        observed = {each.name: build_observation(records.dump(each.observe())) for each in reached}
        deployments = build_deployments(Spec.read(store.build_inventory()))
        return extract_codes([*find_starts_without_late_members(deployments, observed)])

    assert check(primary) == ["REDIS_PRIMARY_MAY_BE_STALE"]
    assert check(primary, replica) == []
    store.variables["cistern_confirm"] = replica.name
    assert check(primary) == []


def test_primary_reports_that_it_cannot_compare_aofs_and_the_replica_keeps_its_own(network):
    store = Deployment(network, 2, redis_mode="replication", redis_config={**STORE, "appendonly": True}).converge()
    primary, replica = store.instances
    workload.wait_for_content([replica], older := workload.write(primary))
    aof = max(primary.data_directory.rglob("*.aof"))
    size = aof.stat().st_size
    workload.wait_for_content([replica], newer := workload.write(primary, 5, prefix="late"))
    for each in store.instances:
        each.service.kill(power_loss=True)
    # The disk had not received the last writes.
    aof.write_bytes(aof.read_bytes()[:size])
    replica.service.start()
    workload.assert_content(replica, newer)
    primary.service.start()
    assert "REDIS_START_UNVERIFIED" in primary.service.journal.read_text()
    workload.wait_for_content(store.instances, older)
    [kept] = replica.data_directory.glob("cistern-kept-automatic-*")
    assert b"late:" in max(kept.rglob("*.aof")).read_bytes()


def test_emptied_primary_does_not_erase_the_small_aof_of_a_replica(network):
    store = Deployment(network, 2, redis_mode="replication", redis_config={"appendonly": True}).converge()
    primary, replica = store.instances
    workload.wait_for_content([replica], workload.write(primary, 40))
    replica.service.stop()
    primary.call("FLUSHALL")
    primary.service.restart()
    with pytest.raises(RuntimeError, match="REDIS_START_BLOCKED"):
        replica.service.start()
