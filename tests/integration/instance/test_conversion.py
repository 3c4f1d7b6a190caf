"""Converting standalone servers to a replicated deployment."""

from types import SimpleNamespace

import pytest
import workload
from ansible_collections.cistern.core.plugins.module_utils.redis.instance import write_protection
from local_deployment import Deployment, ManagedSentinel
from messages import Message
from waiting import wait_for
from writer import Writer

REQUIRED = "min-replicas-to-write"


def add_replica(network, mode):
    """Return a running standalone deployment whose inventory now has a replica, which writes require."""
    deployment = Deployment(network).converge()
    [primary] = deployment.instances
    workload.write(primary, 20)
    deployment.variables |= {"redis_mode": mode, "redis_initial_primary": primary.name}
    if mode == "sentinel":
        deployment.sentinels.append(ManagedSentinel(deployment, primary.host, {}))
    else:
        deployment.variables["redis_group_config"][REQUIRED] = 1
    deployment.add_instance()
    return deployment


@pytest.mark.parametrize("mode", [pytest.param("sentinel", marks=pytest.mark.smoke), "replication"])
def test_conversion_requires_replicas_only_after_they_have_synchronized(network, mode):
    deployment = add_replica(network, mode)
    primary, replica = deployment.instances
    assert Message("REDIS_SET_CONFIG", [REQUIRED, 0, 1]) in primary.configure(check=True)["steps"]
    result = primary.configure()
    assert primary.call("SET", "before", 1)
    assert result["awaits_replicas"]
    replica.configure()
    replica.configure("join")
    assert primary.configure("protect")["changed"]
    assert primary.call("SET", "after", 1)
    for instance in deployment.instances:
        assert instance.get_config(REQUIRED) == "1"
        assert not instance.observe().differs


def test_client_sees_no_error_during_a_conversion_to_sentinel(network):
    deployment = add_replica(network, "sentinel")
    deployment.add_instance()
    deployment.variables["redis_group_config"]["repl-diskless-sync-delay"] = 3
    primary = deployment.instances[0]
    with Writer(SimpleNamespace(redis=primary.client)) as writer:
        deployment.converge()
    assert writer.written and writer.errors == []
    assert primary.get_config(REQUIRED) == "1"
    assert not any(instance.observe().differs for instance in deployment.instances)


def test_unfinished_conversion_accepts_writes_and_the_next_run_completes_it(network, monkeypatch):
    monkeypatch.setattr(write_protection, "ONLINE_SECONDS", 0)
    deployment = add_replica(network, "replication")
    primary, replica = deployment.instances
    primary.configure()
    primary.service.restart()
    assert primary.call("SET", "restarted", 1)

    primary.call("CONFIG", "SET", "rdb-key-save-delay", 10_000_000)
    replica.configure()
    wait_for(lambda: primary.call("INFO")["rdb_bgsave_in_progress"], 60)
    primary.call("CONFIG", "SET", "rdb-key-save-delay", 0)
    result = primary.configure("protect")
    assert not result["changed"]
    assert result["warnings"] == [Message("REDIS_MIN_REPLICAS_POSTPONED", primary.name)]
    assert primary.call("SET", "synchronizing", 1)

    monkeypatch.setattr(write_protection, "ONLINE_SECONDS", 10)
    replica.service.kill()
    primary.service.stop()
    deployment.converge()
    assert primary.get_config(REQUIRED) == "1"
    assert not primary.observe().differs


@pytest.mark.parametrize("has_keys", [False, True])
def test_stopped_standalone_server_becomes_the_primary_only_if_it_has_the_data(network, has_keys):
    deployment = Deployment(network, 2)
    initial, stopped = deployment.instances
    # Like a server on loopback, the initial primary is unreachable for its peer until it is reconfigured.
    initial.variables["redis_bind"] = [f"{network.prefix}.99"]
    deployment.configure()
    expected = workload.write(stopped, 1) if has_keys else workload.Content()
    stopped.service.stop()
    initial.variables["redis_bind"].append(initial.address)
    deployment.variables |= {"redis_mode": "replication", "redis_initial_primary": initial.name}
    deployment.validate()
    stopped.configure()
    initial.configure()
    deployment.configure("join")
    assert initial.is_replica_of(stopped) if has_keys else stopped.is_replica_of(initial)
    for instance in deployment.instances:
        workload.assert_content(instance, expected)
        assert not instance.observe().differs
