"""Monitor names, address changes, and changes that are refused because they could not be completed."""

import pytest
from local_deployment import Deployment
from local_host import ModuleFailed
from local_sentinel import SentinelDeployment
from messages import Message, extract_codes, raises
from sentinel_health import read_monitors
from waiting import wait_for

MONITOR = "MyMaster.Prod"


@pytest.fixture(scope="module")
def deployment(module_network):
    return SentinelDeployment(module_network, redis_sentinel_master_name=MONITOR).converge()


@pytest.fixture
def cache(deployment):
    return deployment.wait_until_healthy()


def test_refuses_a_second_sentinel_master_name_for_the_same_servers(cache, monkeypatch):
    monkeypatch.setitem(cache.variables, "redis_sentinel_master_name", "")
    monkeypatch.setitem(cache.variables, "cistern_confirm", "cache")
    for run in (cache.validate, cache.sentinels[0].configure):
        with raises(ModuleFailed, "SENTINEL_MONITOR_NAME_CONFLICT", MONITOR, "cache", "redis_sentinel_master_name"):
            run()
    assert list(read_monitors(cache.sentinels[0].client())) == [MONITOR]


def test_refuses_restart_without_promotable_replica(cache, monkeypatch):
    monkeypatch.setitem(cache.variables, "redis_config", {"replica-priority": 0, "databases": 20})
    with raises(ModuleFailed, "SWITCHOVER_NO_CANDIDATE", "replica-priority"):
        cache.validate()


def test_refuses_to_change_the_port_of_a_primary_monitored_by_sentinel(cache, monkeypatch):
    primary, endpoint = cache.primary, cache.primary.endpoint
    monkeypatch.setitem(primary.variables, "redis_port", primary.port + 1)
    with raises(ModuleFailed, "SENTINEL_PRIMARY_NOT_IN_INVENTORY", endpoint):
        cache.validate()


def test_replica_can_be_promoted_after_its_address_changes(cache):
    replica = cache.replicas[0]
    sentinel = cache.sentinels[cache.instances.index(replica)]
    previous, full_syncs = replica.endpoint, cache.primary.call("INFO", "stats")["sync_full"]
    replica.address = sentinel.address = f"{cache.network.prefix}.99"

    cache.validate()
    assert "REDIS_RECONNECT_REPLICA" in extract_codes(replica.configure()["steps"])
    cache.configure()
    assert all("reset" in result["phases"] for result in cache.configure_sentinels())
    sentinel.configure("restart")
    for result in cache.configure_sentinels("reset"):
        assert result["steps"] == [Message("SENTINEL_RESET_MONITOR", previous, MONITOR)]

    assert cache.primary.call("INFO", "stats")["sync_full"] == full_syncs
    assert cache.wait_until_healthy().switch_over(replica)["primary"] == replica.name
    wait_for(lambda: cache.primary.call("SET", "key", 1), 60)
    cache.assert_unchanged()


def test_sentinels_forget_a_lost_machine_that_was_replaced_in_the_inventory(network):
    cache = SentinelDeployment(network).converge().wait_until_healthy()
    replica = cache.replicas[0]
    sentinel = cache.sentinels.pop(cache.instances.index(replica))
    cache.instances.remove(replica)
    for lost in (replica, sentinel):
        lost.service.kill()
    cache.add_instance("replacement")
    cache.converge()
    wait_for(lambda: all("reset" in each["phases"] for each in cache.configure_sentinels()[:2]), 60)
    cache.configure_sentinels("reset")
    cache.wait_until_healthy()
    assert cache.read_monitor_values("num-other-sentinels") == cache.read_monitor_values("num-slaves") == {"2"}
    cache.assert_unchanged()


def test_replication_survives_port_and_address_changes_without_sentinel(network):
    deployment = Deployment(network, 2, redis_mode="replication").converge()
    primary, replica = deployment.instances
    primary.call("SET", "key", 1)

    replica.variables["redis_port"] = replica.port + 1
    deployment.converge()
    assert primary.call("INFO", "replication")["slave0"]["port"] == replica.port

    primary.address = f"{network.prefix}.99"
    deployment.converge()
    assert replica.is_replica_of(primary) and replica.call("GET", "key") == "1"
