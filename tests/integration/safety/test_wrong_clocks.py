"""No server with a wrong clock takes over keys: it would delete those that seem to have expired."""

import re
from unittest import mock

import pytest
import workload
from ansible_collections.cistern.core.plugins.module_utils.host import records
from local_cluster import LocalCluster
from local_deployment import Deployment
from local_host import ModuleFailed
from local_promotion import promote
from local_redis import PASSWORD, start_server
from local_sentinel import SentinelDeployment
from local_services import NEWEST
from messages import raises
from waiting import wait_for
from wrong_clock import restart_with_shifted_clock, shift_clock

TWO_HOURS = 7200
CODE = "REDIS_CLOCK_DIFFERS"


def write_sessions(primary):
    """Write the workload and keys that expire in 30 minutes, and return the content."""
    with primary.client() as client:
        for number in range(50):
            client.set(f"session:{number}", number, ex=1800)
    return workload.write(primary)


def switch_over(deployment, server, **options):
    arguments = {"deployment": records.dump(deployment.describe().for_module()), "password": PASSWORD, **options}
    with mock.patch("signal.signal"):  # Keep pytest's signal handlers.
        return server.host.run("redis_switchover", arguments)


@pytest.mark.parametrize("seconds", [TWO_HOURS, -TWO_HOURS])
def test_switchover_promotes_a_replica_with_a_wrong_clock_only_after_a_confirmation(network, seconds):
    cache = Deployment(network, 3, redis_mode="replication").converge()
    primary, wrong, sound = cache.instances
    restart_with_shifted_clock(wrong, primary, seconds)
    wrong.call("CONFIG", "SET", "replica-priority", 1)
    expected = write_sessions(primary)
    with raises(ModuleFailed, CODE, wrong.name, primary.name):
        switch_over(cache, primary, to=wrong.name)
    assert switch_over(cache, primary)["primary"] == sound.name
    workload.wait_for_content([primary, sound], expected)
    assert switch_over(cache, primary, to=wrong.name, confirm=[wrong.name])["primary"] == wrong.name
    assert wrong.call("EXISTS", "session:1") == (seconds < 0)


def test_sentinel_does_not_promote_its_preferred_replica_if_its_clock_is_ahead(network):
    cache = SentinelDeployment(network).converge().wait_until_healthy()
    primary, (wrong, sound) = cache.primary, cache.replicas
    restart_with_shifted_clock(wrong, primary, TWO_HOURS)
    wait_for(lambda: all(each.get_config("replica-priority") == "100" for each in cache.replicas), 60)
    wrong.call("CONFIG", "SET", "replica-priority", 1)
    expected = write_sessions(primary)
    assert cache.switch_over()["primary"] == sound.name
    workload.wait_for_content([primary, sound], expected)


def test_dead_primary_is_replaced_by_the_replica_with_the_right_clock(network):
    cache = Deployment(network, 3, redis_mode="replication").converge()
    primary, wrong, sound = cache.instances
    restart_with_shifted_clock(wrong, primary, TWO_HOURS)
    expected = write_sessions(primary)
    primary.service.stop()
    with raises(ModuleFailed, CODE, wrong.name, sound.name):
        switch_over(cache, sound, to=wrong.name, confirm=[primary.name])
    assert switch_over(cache, sound, confirm=[primary.name])["primary"] == sound.name
    workload.assert_content(sound, expected)


def test_cluster_gives_neither_a_shard_nor_slots_to_a_node_with_a_wrong_clock(network):
    cluster = LocalCluster(network)
    primary = cluster.primaries()[0]
    replica = cluster.replica_of(primary)
    restart_with_shifted_clock(replica, primary, TWO_HOURS)
    cluster.wait_until_healthy()
    with raises(ModuleFailed, CODE, replica.name):
        cluster.switch_over(replica)
    with raises(ModuleFailed, "CLUSTER_NO_FAILOVER_CANDIDATE", replica.name):
        switch_over(cluster.deployment, primary, demote=primary.name)
    restart_with_shifted_clock(replica, primary, 0)
    workload.write(cluster.nodes)
    new = cluster.start_shard()
    for node in new:
        shift_clock(node, TWO_HOURS)
        node.service.restart()
    with raises(ModuleFailed, CODE):
        cluster.configure()
    assert not any(re.search(r"myself.* connected \d", node.call("CLUSTER", "NODES")) for node in new)


@pytest.mark.skipif(NEWEST == "valkey", reason="the local hosts run Valkey as redis_flavor redis")
def test_follower_with_a_wrong_clock_is_not_promoted(network):
    source = start_server(network)
    expected = write_sessions(source)
    external = {"host": source.address, "port": source.port, "password": PASSWORD}
    deployment = Deployment(network, redis_external_primary=external).converge()
    [follower] = deployment.instances
    restart_with_shifted_clock(follower, source, TWO_HOURS)
    with raises(ModuleFailed, CODE, follower.name):
        promote(deployment)
    restart_with_shifted_clock(follower, source, 0)
    promote(deployment)
    workload.assert_content(follower, expected)


def test_start_guard_does_not_copy_from_a_replica_whose_clock_is_ahead(network):
    primary, replica = Deployment(network, 2, redis_mode="replication").converge().instances
    restart_with_shifted_clock(replica, primary, TWO_HOURS)
    expected = write_sessions(primary)
    wait_for(lambda: replica.call("DBSIZE") == primary.call("DBSIZE") and primary.call("WAIT", 1, 1000), 60)
    primary.service.kill()
    with pytest.raises(RuntimeError, match=r"REDIS_START_BLOCKED.*clock"):
        primary.service.start()
    shift_clock(replica, 0)
    replica.service.restart()
    primary.service.start()
    workload.assert_content(primary, expected)
