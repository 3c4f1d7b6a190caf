"""Placement and movement of rows, which only real Citus implements."""

import pytest

pytestmark = pytest.mark.real_citus


def assert_rows_on(cluster, workers, messages):
    placements = "run_command_on_placements('messages', 'SELECT count(*) FROM public.%s')"
    counts = cluster.by_node(f"SELECT nodename, sum(result::int) FROM {placements} GROUP BY 1")
    assert set(counts) == set(workers) and min(counts.values()) > 0 and sum(counts.values()) == len(messages)
    for node in (cluster.coordinator, *workers):
        assert node.read_messages() == messages


def test_rows_move_with_their_shards_when_workers_join_and_leave(cluster):
    original, messages = list(cluster.workers), cluster.coordinator.read_messages()
    assert_rows_on(cluster, original, messages)
    new = cluster.start_worker()
    cluster.run("citus_node", rebalance=True)
    assert_rows_on(cluster, [*original, new], messages)
    cluster.run("citus_node", absent=new)
    assert_rows_on(cluster, original, messages)


def test_colocated_join_runs_as_a_single_citus_task(cluster):
    plan = cluster.sql(
        "EXPLAIN SELECT title, body FROM conversations JOIN messages USING (conversation_id) JOIN conversation_members "
        "USING (conversation_id) WHERE conversation_id = 42 ORDER BY sent_at DESC LIMIT 50"
    )
    assert "Task Count: 1" in [line.strip() for (line,) in plan]


def test_isolating_a_tenant_in_its_own_shard_is_not_reported_as_drift(cluster):
    """The shard split needs the Citus output plugin, which the role's settings must allow."""
    shard_count = "SELECT count(*) FROM pg_dist_shard WHERE logicalrelid = 'messages'::regclass"
    before, messages = cluster.value(shard_count), cluster.coordinator.read_messages()
    cluster.sql("SELECT isolate_tenant_to_new_shard('messages', 7, 'CASCADE', shard_transfer_mode := 'auto')")
    assert cluster.value(shard_count) > before and cluster.coordinator.read_messages() == messages
    assert not cluster.run("citus_table")["changed"] and not cluster.run("citus_node")["changed"]
