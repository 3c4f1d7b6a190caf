"""Lost data and nodes with the wrong identity, as the modules on the coordinator see them."""

import pytest
from ansible_collections.cistern.core.plugins.module_utils.citus import client
from ansible_collections.cistern.core.plugins.module_utils.citus.restore.node import find_restored_cluster_problems
from ansible_collections.cistern.core.plugins.module_utils.citus.spec import Connection
from local_citus import APPLICATION, DATABASE
from local_host import ModuleFailed
from messages import Message, raises


def erase(node):
    node.sql(f"DROP DATABASE {DATABASE} WITH (FORCE)", database="postgres")
    node.sql(f"CREATE DATABASE {DATABASE} TEMPLATE postgres OWNER {APPLICATION}", database="postgres")
    node.sql("CREATE EXTENSION citus")


def assert_reported_and_refused(cluster, worker, *problem):
    assert cluster.run("citus_node")["health"] == [Message(*problem)]
    for module, options in (("citus_node", {"absent": worker}), ("citus_rebalance", {})):
        with raises(ModuleFailed, *problem):
            cluster.run(module, **options)


@pytest.mark.smoke
def test_health_check_reports_a_dropped_shard_or_wiped_worker_and_cluster_changes_are_refused(cluster):
    worker = cluster.workers[0]
    assert cluster.run("citus_node")["health"] == []
    shard = worker.value("SELECT max(shardid) FROM pg_dist_placement JOIN pg_dist_local_group USING (groupid)")
    table = worker.value(f"SELECT typrelid::regclass::text FROM pg_type WHERE typname ~ '^[a-z].*_{shard}$'")
    worker.sql(f"SET citus.enable_manual_changes_to_shards = on; DROP TABLE {table} CASCADE")
    with client.connect(Connection(**cluster.coordinator.module_params(DATABASE))) as session:
        assert find_restored_cluster_problems(session) == [Message("CITUS_SHARDS_MISSING", shard)]
    assert_reported_and_refused(
        cluster, worker, "CITUS_SHARDS_MISSING", worker.name, shard, "cistern.core.citus_restore"
    )
    erase(worker)
    assert_reported_and_refused(cluster, worker, "CITUS_NODE_DATA_LOST", worker.name, 10, "cistern.core.citus_restore")


@pytest.mark.smoke
def test_workers_are_not_added_to_a_coordinator_that_lost_its_data(cluster):
    erase(cluster.coordinator)
    for check in (True, False):
        with raises(ModuleFailed, "CITUS_COORDINATOR_DATA_LOST", "worker1", "worker2"):
            cluster.run("citus_node", check)
    cluster.sql("SELECT citus_set_coordinator_host(%s, %s)", cluster.coordinator.endpoint)
    with raises(ModuleFailed, "CITUS_NODE_FOREIGN", "worker1", 10):
        cluster.run("citus_node")
    assert [worker.value("SELECT count(*) FROM pg_dist_shard") for worker in cluster.workers] == [21, 21]


@pytest.mark.parametrize("has_shards", [False, True])
def test_removed_worker_whose_group_citus_has_reset_can_rejoin_unless_it_had_shards(cluster, has_shards):
    worker = cluster.start_worker()
    cluster.run("citus_node", rebalance=has_shards)
    if has_shards:
        group = worker.value("TABLE pg_dist_local_group")
        for table in ("pg_dist_placement", "pg_dist_node"):
            cluster.sql(f"DELETE FROM {table} WHERE groupid = {group}")
    else:
        cluster.run("citus_node", absent=worker)
    # Citus does this at a removal from 13.3 and 14.1 on.
    worker.sql("UPDATE pg_dist_local_group SET groupid = 0")
    if has_shards:
        with raises(ModuleFailed, "CITUS_NODE_FOREIGN", worker.name):
            cluster.run("citus_node")
    else:
        assert cluster.run("citus_node")["steps"] == [Message("CITUS_NODE_ADD", worker.name)]
        assert cluster.is_fully_connected()


def test_worker_without_shards_can_rejoin_the_cluster_after_it_was_removed_or_lost(cluster):
    worker = cluster.start_worker()
    cluster.run("citus_node")
    cluster.run("citus_node", absent=worker)
    assert cluster.run("citus_node")["steps"] == [Message("CITUS_NODE_ADD", worker.name)]
    erase(worker)
    assert cluster.run("citus_node")["health"] == []
    assert worker.value("SELECT count(*) FROM pg_dist_shard") == 21
