"""A server that was emptied while it was a replica keeps its link and offset. It must not replace a full copy."""

from unittest import mock

import pytest
import workload
from ansible_collections.cistern.core.plugins.module_utils.host import records
from ansible_collections.cistern.core.plugins.module_utils.host.errors import Failed
from ansible_collections.cistern.core.plugins.module_utils.redis.cluster.failover import fail_over_to_best_replica
from ansible_collections.cistern.core.plugins.module_utils.redis.topology import Deployment
from local_host import ModuleFailed
from local_redis import PASSWORD, start_cluster, start_replica, start_server
from messages import raises
from waiting import wait_for


def start_pair_with_emptied_replica(network, mode):
    """Return a primary that has the workload, its empty replica, and their deployment."""
    if mode == "cluster":
        primary, replica = start_cluster(network, shards=1, replicas=1)
    else:
        primary = start_server(network)
        replica = start_replica(network, primary)
    workload.wait_for_content(replica, workload.write(primary))
    replica.call("CONFIG", "SET", "replica-read-only", "no")
    replica.call("FLUSHALL")
    nodes = [node.member for node in (primary, replica)]
    deployment = {"name": "cache", "mode": mode, "initial": primary.endpoint, "nodes": nodes, "sentinels": []}
    return primary, replica, deployment


def switch_over(replica, deployment, check=False):
    arguments = {"deployment": deployment, "to": replica.name, "password": PASSWORD}
    with mock.patch("signal.signal"):  # Keep pytest's signal handlers.
        return replica.host.run("redis_switchover", arguments, check)


@pytest.mark.parametrize("mode", ["replication", "cluster"])
@pytest.mark.smoke
def test_switchover_is_refused_until_the_replica_has_copied_the_data_again(network, mode):
    primary, replica, deployment = start_pair_with_emptied_replica(network, mode)
    expected = workload.read(primary)
    for check in (True, False):
        with raises(ModuleFailed, "REDIS_REPLICA_LACKS_KEYS", replica.name):
            switch_over(replica, deployment, check)
    assert primary.is_primary()

    replica.service.stop()
    (replica.data_directory / "dump.rdb").unlink(missing_ok=True)
    replica.service.start()
    wait_for(lambda: replica.is_replica_of(primary), 60)
    wait_for(lambda: mode != "cluster" or "cluster_state:ok" in str(replica.call("CLUSTER", "INFO")), 60)
    switch_over(replica, deployment)
    assert replica.is_primary()
    workload.assert_content(replica, expected)


def test_rolling_restart_of_a_cluster_does_not_promote_the_replica(network):
    primary, _replica, deployment = start_pair_with_emptied_replica(network, "cluster")
    with primary.host.activated(), raises(Failed, "CLUSTER_NO_FAILOVER_CANDIDATE"):
        fail_over_to_best_replica(records.load(Deployment, {**deployment, "me": primary.endpoint}), [PASSWORD])
    assert primary.is_primary()


@pytest.mark.parametrize("is_stopped", [False, True])
def test_removal_keeps_the_full_copy_after_the_empty_replica_was_promoted(network, is_stopped):
    full, empty, deployment = start_pair_with_emptied_replica(network, "replication")
    expected = workload.read(full)
    full.call("FAILOVER")
    wait_for(lambda: empty.is_primary() and full.is_replica_of(empty), 60)
    full.call("SAVE")
    if is_stopped:
        full.service.stop()
    arguments = {"unit": full.unit, "conf": str(full.config_file), "data_dir": str(full.data_directory), "data": True}
    remaining = {**deployment, "nodes": [empty.member], "initial": empty.endpoint, "me": full.endpoint}
    with raises(ModuleFailed, "REDIS_REMOVAL_LAST_COPY"):
        full.host.run("redis_remove", {**arguments, "deployment": remaining, "password": PASSWORD})
    assert (full.data_directory / "dump.rdb").exists()
    if not is_stopped:
        workload.assert_content(full, expected)
