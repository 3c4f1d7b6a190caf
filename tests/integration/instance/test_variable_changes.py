"""Changing or deleting a variable that identifies a running instance."""

import pytest
import workload
from local_deployment import Deployment
from local_host import ModuleFailed
from local_sentinel import SentinelDeployment
from messages import Message


def list_errors(deployment, **variables):
    """Return the errors of a run with these variables. None deletes a variable."""
    before = deployment.variables
    deployment.variables = {name: value for name, value in (before | variables).items() if value is not None}
    try:
        deployment.validate()
    except ModuleFailed as failure:
        return failure.result["errors"]
    finally:
        deployment.variables = before
    return []


@pytest.fixture(scope="module")
def cache(module_network):
    deployment = SentinelDeployment(module_network).converge()
    workload.write(deployment.primary, 5)
    return deployment


@pytest.mark.parametrize("mode", [None, "replication", "cluster"])
def test_leaving_sentinel_mode_is_the_only_error(cache, mode, monkeypatch):
    monkeypatch.setattr(cache, "sentinels", [])
    expected = Message("REDIS_VARIABLE_FIXED", mode or "standalone", "redis_mode: sentinel")
    assert list_errors(cache, redis_mode=mode, redis_cluster_replicas=0) == [expected]


@pytest.mark.parametrize("name", [None, "other"])
def test_refuses_another_deployment_name(cache, name):
    expected = Message("REDIS_VARIABLE_FIXED", name or "redis", "redis_deployment: cache")
    assert list_errors(cache, redis_deployment=name) == [expected]


def test_refuses_another_instance_name(cache):
    assert list_errors(cache, redis_instance="new") == [Message("REDIS_VARIABLE_FIXED", "new", "redis_instance: ''")]


def test_new_port_for_a_sentinel_deployment_names_the_value_that_the_primary_must_keep(cache, monkeypatch):
    primary, old = cache.primary, cache.primary.port
    expected = Message("SENTINEL_PRIMARY_NOT_IN_INVENTORY", primary.name, old + 1, f"redis_port: {old}")
    assert list_errors(cache, redis_port=old + 1) == [expected]
    monkeypatch.setitem(primary.variables, "redis_port", old)
    assert list_errors(cache, redis_port=old + 1) == []


@pytest.mark.parametrize("is_postponed", [True, False], ids=["postponed", "unapplied"])
def test_requested_restart_lists_only_the_changes_that_it_applies(network, is_postponed):
    deployment = SentinelDeployment(network).converge().wait_until_healthy()
    primary, log = deployment.primary, "/var/log/redis/redis-server-new.log"
    deployment.variables["redis_log_file"] = log
    if is_postponed:
        deployment.configure()
    result = primary.configure("restart", force_restart=True)
    assert (log in result["steps"][-1]) == primary.get_config("logfile").endswith(log) == is_postponed
    assert (Message("REDIS_RESTART_WITHOUT_CHANGES") in result["notes"]) == (not is_postponed)


@pytest.mark.parametrize("variable, value", [("redis_port", 6490), ("redis_password", "another-long-password")])
def test_requested_restart_is_refused_until_a_new_port_or_password_is_applied(instance, variable, value):
    pid = instance.service.pid
    instance.variables[variable] = value
    with pytest.raises(ModuleFailed, match="REDIS_RESTART_UNSAFE"):
        instance.configure("restart", force_restart=True)
    assert instance.service.pid == pid


def test_cluster_node_keeps_its_mode_port_and_data_directory(network):
    deployment = Deployment(network, 3, redis_mode="cluster", redis_cluster_replicas=0).converge()
    port = deployment.instances[0].port
    assert list_errors(deployment, redis_mode=None) == [Message("REDIS_VARIABLE_FIXED", "redis_mode: cluster")]
    first = list_errors(deployment, redis_port=port + 1)[0]
    assert first == Message("CLUSTER_BUS_NOT_LISTENING", "redis_port", [port, port + 1])
    # Without keys, the directory still has the node's ID and slots.
    assert Message("REDIS_DATA_PATH_CHANGED", "redis_data_dir") in list_errors(deployment, redis_data_dir="/srv/new")


def test_sentinel_reports_its_listen_addresses(cache):
    sentinel = cache.sentinels[0]
    assert sentinel.address in sentinel.observe().bind


def test_deleting_the_primary_from_the_inventory_leads_to_redis_remove(cache, network, monkeypatch):
    advice = "cistern.core.redis_remove -e cistern_target="
    monkeypatch.setattr(cache, "instances", cache.replicas)
    assert Message("SENTINEL_PRIMARY_NOT_IN_INVENTORY", advice) in list_errors(cache)
    pair = Deployment(network, 2, redis_mode="replication").converge()
    del pair.instances[0]
    assert pair.health().failures == [Message("REDIS_PRIMARY_UNAVAILABLE", advice)]
