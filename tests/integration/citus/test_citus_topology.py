"""The citus_node and citus_rebalance modules against a running cluster."""

from concurrent.futures import ThreadPoolExecutor

import pytest
from local_citus import TIMEOUT_SECONDS, LocalCitus
from local_host import ModuleFailed
from messages import Message, raises
from waiting import wait_for


def test_new_worker_receives_shards_while_the_cluster_is_under_load(cluster):
    new = cluster.start_worker()
    planned = cluster.run("citus_node", check=True, rebalance=True)["steps"]
    assert planned == [
        Message("CITUS_NODE_ADD", new.name),
        Message("CITUS_REBALANCE_START"),
        Message("CITUS_MOVE_WAIT"),
    ]
    assert new not in cluster.should_have_shards()
    with cluster.uninterrupted_writes():
        assert cluster.run("citus_node", rebalance=True)["steps"] == planned
    assert cluster.shard_counts()[new] >= 4 and cluster.is_fully_connected()
    assert not cluster.run("citus_node", rebalance=True)["changed"]


def test_interrupted_addition_or_removal_of_a_worker_is_completed_by_the_next_run(cluster):
    original, new = list(cluster.workers), cluster.start_worker()
    with cluster.uninterrupted_writes():
        with cluster.locked("pg_dist_placement"):
            cluster.kill_when_blocked("citus_node", rebalance=True)
        cluster.run("citus_node", rebalance=True)
        assert cluster.shard_counts()[new] >= 4 and cluster.is_fully_connected()
        assert not cluster.run("citus_node", rebalance=True)["changed"]

        with cluster.locked("pg_dist_placement"):
            cluster.kill_when_blocked("citus_node", absent=new)
        cluster.run("citus_node", absent=new)
    assert set(cluster.should_have_shards()) == set(cluster.shard_counts()) == set(original)
    assert not cluster.run("citus_node", absent=new)["changed"]


def test_drains_and_removes_worker_under_load(cluster):
    staying, leaving = cluster.workers
    steps = [
        Message("CITUS_NODE_DISALLOW_SHARDS", leaving.name),
        Message("CITUS_NODE_DRAIN", leaving.name),
        Message("CITUS_MOVE_WAIT"),
        Message("CITUS_NODE_REMOVE", leaving.name),
    ]
    with cluster.uninterrupted_writes():
        for check in (True, False):
            assert cluster.run("citus_node", check, absent=leaving)["steps"] == steps
    assert cluster.should_have_shards() == {staying: True} and set(cluster.shard_counts()) == {staying}


def assert_removal_refused(cluster, error, **options):
    before, leaving = cluster.shard_counts(), cluster.workers[-1]
    with raises(ModuleFailed, *error) as refused:
        cluster.run("citus_node", absent=leaving, **options)
    assert refused.value.result["steps"] == []
    assert cluster.shard_counts() == before and cluster.should_have_shards()[leaving]


@pytest.mark.smoke
def test_refuses_to_drain_a_worker_if_a_table_has_no_replica_identity(empty_cluster):
    empty_cluster.sql("CREATE TABLE keyless (id bigint)")
    empty_cluster.sql("SELECT create_distributed_table('keyless', 'id', shard_count := 8)")
    assert_removal_refused(empty_cluster, ["CITUS_REPLICA_IDENTITY_MISSING", "keyless"])


def test_refuses_to_drain_a_worker_without_enough_disk_space(cluster):
    target = cluster.workers[0]
    error = ["CITUS_DISK_SPACE_INSUFFICIENT", target.name, "1000 bytes"]
    assert_removal_refused(cluster, error, free_bytes={f"{target.address} {target.port}": 1000})


def test_shard_rebalance_can_be_stopped_then_previewed_then_completed(cluster):
    new = cluster.start_worker()
    cluster.run("citus_node")
    assert new not in cluster.shard_counts()
    job_state = "SELECT state::text FROM pg_dist_background_job"
    with ThreadPoolExecutor() as pool, cluster.locked("pg_dist_placement"):
        job = cluster.value("SELECT citus_rebalance_start()")
        wait_for(cluster.has_blocked_session, TIMEOUT_SECONDS)
        stop = pool.submit(cluster.run, "citus_rebalance", stop=True)
        wait_for(lambda: stop.done() or cluster.value(job_state) in ("cancelling", "cancelled"), TIMEOUT_SECONDS)
    assert stop.result()["steps"] == [Message("CITUS_REBALANCE_STOP", job)]
    # The blocked move has its own backend, which can outlive the cancelled job.
    moving = "SELECT pid FROM pg_stat_activity WHERE state = 'active' AND query ~ 'citus.*_(move|copy)_.*shard'"
    wait_for(lambda: not cluster.sql(f"{moving} AND pid <> pg_backend_pid()"), TIMEOUT_SECONDS)
    assert cluster.value(job_state) == "cancelled"

    before = cluster.shard_counts()
    planned = cluster.run("citus_rebalance", check=True)["steps"]
    assert Message("CITUS_SHARD_MOVE", new.name) in planned and cluster.shard_counts() == before
    assert cluster.run("citus_rebalance")["steps"] == planned
    assert cluster.shard_counts()[new] >= 4
    assert not cluster.run("citus_rebalance")["changed"]


@pytest.mark.parametrize(("module", "options"), [("citus_rebalance", {}), ("citus_node", {"rebalance": True})])
def test_crash_of_the_coordinator_during_shard_moves_is_reported_as_such(cluster, module, options):
    cluster.start_worker()
    cluster.run("citus_node")
    polling = (
        "SELECT pid FROM pg_stat_activity WHERE application_name = 'cistern' AND query ~ 'background_task|progress'"
    )
    with ThreadPoolExecutor() as pool, cluster.locked("pg_dist_placement"):
        run = pool.submit(cluster.run, module, **options)
        wait_for(lambda: run.done() or cluster.sql(polling), TIMEOUT_SECONDS)
        cluster.coordinator.stop(immediate=True)
    with raises(ModuleFailed, "CITUS_COORDINATOR_LOST", cluster.coordinator.name):
        run.result()


@pytest.mark.parametrize("is_automatic", [False, True])
def test_single_node_distributes_tables_and_hands_its_shards_to_the_first_worker(template, is_automatic):
    with LocalCitus(template) as cluster:
        assert cluster.run("citus_node")["notes"] == []
        cluster.create_tables()
        cluster.run("citus_table")
        assert set(cluster.shard_counts()) == {cluster.coordinator} and not cluster.run("citus_node")["changed"]
        worker = cluster.start_worker()
        with cluster.uninterrupted_writes():
            added = cluster.run("citus_node", rebalance=is_automatic)
            if not is_automatic:
                assert added["notes"] == [Message("CITUS_NODE_HAS_NO_SHARDS", worker.name)]
                cluster.run("citus_rebalance")
        assert set(cluster.shard_counts()) == {worker}
        assert not cluster.run("citus_node", rebalance=is_automatic)["changed"]
