"""Resharding and failover while clients write."""

import multiprocessing
import signal

from ansible_collections.cistern.core.plugins.module_utils.redis.cluster.atomic import AtomicMigrator
from ansible_collections.cistern.core.plugins.module_utils.redis.cluster.migrate import SlotMigrator
from cluster_load import SLOTS
from messages import Message
from waiting import wait_for


def test_switchover_loses_no_writes(cluster):
    primary = cluster.primaries()[0]
    replica = cluster.replica_of(primary)
    with cluster.load() as load:
        load.wait_steady()
        assert cluster.switch_over(replica)["steps"] == [Message("CLUSTER_FAILOVER", [primary.name, replica.name])]
        load.wait_steady()
    assert load.verify() == []
    assert primary.is_replica_of(replica)
    assert not cluster.switch_over(replica)["changed"]
    assert not cluster.configure()["changed"]


def test_next_run_finishes_a_resharding_whose_process_was_killed(cluster):
    data = cluster.populate(1200)
    added = cluster.start_shard()
    context = multiprocessing.get_context("fork")
    load_started = context.Event()

    def reshard_until_killed():
        def die_after(migrate):
            def migrate_and_die(mover, *arguments):
                migrate(mover, *arguments)
                # The last argument is the number of keys, or the marks of the slots that have yet to move.
                if arguments[-1] and len(cluster.slots(added[0])) > 100:
                    signal.raise_signal(signal.SIGKILL)

            return migrate_and_die

        SlotMigrator.migrate_keys = die_after(SlotMigrator.migrate_keys)
        AtomicMigrator._import_slots = die_after(AtomicMigrator._import_slots)  # Redis 8.4 and later
        load_started.wait()
        cluster.configure()

    # Fork before the workload starts its threads.
    process = context.Process(target=reshard_until_killed, daemon=True)
    process.start()
    load = cluster.load()
    load.nodes = load.nodes[: -len(added)]
    with load:
        load.wait_steady()
        load_started.set()
        process.join(300)
        assert process.exitcode == -signal.SIGKILL
        assert cluster.configure()["changed"]
        assert [len(cluster.slots(node)) for node in cluster.primaries()] == [SLOTS // 4] * 4
        assert not cluster.configure()["changed"]
        cluster.remove(added)
        load.wait_steady()
    assert load.verify() == []
    cluster.assert_data(data, ignore=["load:"])


def test_rebalancing_by_key_count_preserves_data(cluster):
    cluster.populate(1200)
    emptied = cluster.primaries()[0]
    emptied.call("FLUSHALL")
    data = cluster.dump()
    assert cluster.configure(balance="keys", check=True)["changed"] and emptied.call("DBSIZE") == 0
    cluster.configure(balance="keys")
    assert max(node.call("DBSIZE") for node in cluster.primaries()) <= 1.05 * len(data) / 3
    cluster.assert_data(data)
    assert not cluster.configure(balance="keys")["changed"]


def test_provisioning_does_not_revert_an_automatic_failover(cluster):
    data = cluster.populate(600)
    primary = cluster.primaries()[0]
    replica = cluster.replica_of(primary)
    primary.service.kill()
    wait_for(replica.is_primary, 120)
    primary.service.start()
    cluster.wait_until_healthy()
    assert not cluster.configure()["changed"]
    assert primary.is_replica_of(replica)
    cluster.assert_data(data)
