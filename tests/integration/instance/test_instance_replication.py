"""Replication without Sentinel: the servers determine the primary, and no role change discards keys."""

import pytest
import workload
from local_host import ModuleFailed
from messages import Message, raises
from waiting import wait_for


def has_drift(deployment):
    return any(instance.observe().differs for instance in deployment.instances)


def wait_for_primary(deployment, primary):
    assert primary.is_primary()
    wait_for(lambda: all(other.is_replica_of(primary) for other in deployment.instances if other is not primary), 60)


def promote_manually(deployment):
    """Make the second instance the primary without changing the inventory. Return it and the content."""
    primary = deployment.instances[1]
    expected = workload.write(deployment.instances[0])
    workload.wait_for_content(deployment.instances, expected)
    primary.call("REPLICAOF", "NO", "ONE")
    for instance in deployment.instances:
        if instance is not primary:
            instance.call("REPLICAOF", primary.address, primary.port)
        instance.call("CONFIG REWRITE")
    wait_for_primary(deployment, primary)
    return primary, expected


def test_provisioning_keeps_a_manually_promoted_replica_as_the_primary(deployment):
    primary, _before = promote_manually(deployment)
    expected = workload.write(primary, prefix="afterwards")
    assert not has_drift(deployment)
    deployment.variables["redis_initial_primary"] = deployment.instances[0].name
    assert not any(result["changed"] for result in deployment.configure())
    wait_for_primary(deployment, primary)
    workload.wait_for_content(deployment.instances, expected)


def test_provisioning_reattaches_a_replica_detached_with_replicaof_no_one(deployment):
    primary, replica, _ = deployment.instances
    replica.call("REPLICAOF", "NO", "ONE")
    assert replica.configure(check=True)["steps"] == [Message("REDIS_ATTACH_REPLICA", primary.endpoint)]
    deployment.converge()
    assert replica.is_replica_of(primary) and not has_drift(deployment)


def test_detached_instance_with_its_own_keys_is_not_made_a_replica_again(deployment):
    primary, detached, _ = deployment.instances
    detached.call("REPLICAOF", "NO", "ONE")
    detached.call("SET", "unique", 1)
    with raises(ModuleFailed, "REDIS_REPLICA_HAS_KEYS", 1, deployment.name, primary.name):
        detached.configure()
    assert detached.is_primary() and detached.call("GET", "unique") == "1"


@pytest.mark.smoke
def test_instance_with_keys_is_not_made_a_replica_of_an_unreachable_primary(deployment):
    primary, detached, _ = deployment.instances
    detached.call("REPLICAOF", "NO", "ONE")
    detached.call("SET", "unique", 1)
    detached.call("CONFIG REWRITE")
    with raises(RuntimeError, "REDIS_START_BLOCKED"):  # It would be a second primary.
        detached.service.restart()
    detached.host.path(f"/var/lib/cistern-start-guard/{detached.unit}.override").touch()
    detached.service.start()  # Discards the replication ID that it shared with the primary.
    primary.service.kill()
    with raises(ModuleFailed, "REDIS_REPLICA_KEYS_UNVERIFIED", primary.name):
        detached.configure()
    assert detached.is_primary() and detached.call("GET", "unique") == "1"


def test_reinstalled_primary_gets_the_data_of_its_replicas(deployment):
    primary, *replicas = deployment.instances
    expected = workload.write(primary)
    workload.wait_for_content(replicas, expected)
    primary.service.kill()
    for path in [primary.config_file, *primary.data_directory.iterdir()]:
        path.unlink()
    assert Message("REDIS_PRIMARY_STALE", len(expected)) in primary.configure(check=True)["notes"]
    deployment.converge()
    wait_for_primary(deployment, primary)
    workload.wait_for_content(deployment.instances, expected)


def test_primary_and_replicas_keep_their_roles_after_all_servers_are_stopped_and_started(deployment):
    primary, expected = promote_manually(deployment)
    for instance in deployment.instances:
        instance.service.stop()
    deployment.converge()
    wait_for_primary(deployment, primary)
    workload.wait_for_content(deployment.instances, expected)
    assert not has_drift(deployment)


def test_new_host_replicates_from_the_current_primary(deployment):
    primary, expected = promote_manually(deployment)
    added = deployment.add_instance()
    deployment.converge()
    assert added.is_replica_of(primary)
    workload.assert_content(added, expected)
    assert not has_drift(deployment)


def test_does_not_restart_an_instance_while_another_instance_is_down(deployment, short_timeouts):
    primary, replica, stopped = deployment.instances
    stopped.service.stop()
    for instance in (replica, primary):
        pid = instance.service.pid
        with raises(ModuleFailed, "REDIS_REPLICA_UNREACHABLE", stopped.name):
            instance.configure("restart", force_restart=True)
        assert instance.service.pid == pid
    deployment.converge()
    assert stopped.is_replica_of(primary)


def test_replicas_reconnect_after_a_password_change(deployment):
    primary, *replicas = deployment.instances
    deployment.variables |= {"redis_password": "another replication password", "cistern_confirm": "cache"}
    deployment.converge()
    for replica in replicas:
        assert replica.client().client_kill_filter(_type="master")
    wait_for_primary(deployment, primary)
    assert not has_drift(deployment)


def test_detects_wrong_replication_credentials_while_the_existing_replication_link_is_still_up(
    deployment, short_timeouts
):
    primary, replica, other = deployment.instances
    deployment.variables["redis_config"] = {"masteruser": "nobody"}
    deployment.configure()
    with raises(ModuleFailed, "REDIS_CONNECTION_CHECK_FAILED", primary.address, other.address):
        replica.configure("verify")
    observed = replica.observe()
    assert replica.is_replica_of(primary) and not observed.differs
    assert Message("REDIS_NEW_CONNECTION_REFUSED", primary.address, primary.port) in observed.health.instance
