"""The playbooks operate a Redis Cluster without losing writes. `make drill` limits the write gaps."""

import functools
from concurrent.futures import ThreadPoolExecutor

import faults
import instances
from backups import Backups
from cluster_load import SLOTS
from messages import Message
from waiting import wait_for

JOINED = ["--inventory", str(instances.ROOT / "molecule/redis_cluster/joined.yml")]
LIBRARY = "#!lua name=numbers\nredis.register_function('one', function() return 1 end)"


def test_backup_restores_all_shards(playbook, cluster, spare):
    data, rules = cluster.populate(600), cluster.acl_rules()
    repository = Backups(cluster.nodes[0], spare)
    earlier_snapshots = set(repository.snapshots())
    playbook.run({"cistern_target": "feed", "cistern_confirm": "feed"}, name="redis_backup")
    assert len(set(repository.snapshots()) - earlier_snapshots) == 3
    cluster.flush()
    cluster.client().set("stray", 1)
    run = playbook.run({"cistern_target": "feed", "redis_restore_to": "latest"}, name="redis_restore")
    cluster.assert_data(data)
    assert cluster.acl_rules() == rules
    assert Message("RESTORE_ROLLBACK_BACKUP", "redis_restore_to=") in run.messages


def test_adding_and_removing_a_shard_loses_no_writes(playbook, inventory, cluster):
    joined = instances.read_instances([inventory, JOINED[1]])
    for primary in cluster.primaries():
        cluster.call(primary, "FUNCTION", "LOAD", "REPLACE", LIBRARY)
    with cluster.load() as load:
        load.wait_steady()
        playbook.run(options=JOINED)
        counts = sorted(len(cluster.slots(node)) for node in joined.values())
        # A long migration is planned again at intervals, and ends once the new primary lacks at most 2% of its slots.
        assert counts[:4] == [0] * 4 and counts[4] >= 0.98 * SLOTS / 4 and sum(counts) == SLOTS
        assert [cluster.call(node, "FCALL", "one", 0) for node in joined.values() if cluster.slots(node)] == [1] * 4
        playbook.run({"cistern_target": "feed7,feed8"}, JOINED, name="redis_remove")
        assert not joined["feed7"].role() and not joined["feed8"].role()
        load.wait_steady()
    assert load.verify() == []


def test_rebalance_of_a_balanced_cluster_only_reports_shard_usage(playbook, cluster):
    run = playbook.run({"cistern_target": "feed"}, name="redis_rebalance")
    assert run.changed == 0
    for primary in cluster.primaries():
        assert f"{primary.name} serves {len(cluster.slots(primary))} slots" in run.output


def test_primary_that_restarts_empty_does_not_wipe_its_replica(cluster):
    data, primary = cluster.populate(600), cluster.primaries()[0]
    replica = cluster.replica_of(primary)
    # Restart at once, before cluster-node-timeout expires.
    commands = [
        f"systemctl kill --signal=KILL {primary.unit}",
        f"rm -f {primary.direct().config_get('dir')['dir']}/dump.rdb",
        f"systemctl restart {primary.unit}",
    ]
    faults.run_on_host(primary, " && ".join(commands))
    cluster.wait_until_healthy()
    assert replica in cluster.primaries()
    cluster.assert_data(data)


def test_cluster_recovers_automatically_with_its_newest_data_after_a_power_failure(cluster):
    cluster.populate(300)
    stale = cluster.primaries()[0]
    cluster.call(stale, "SAVE")
    with cluster.client() as client:
        for number in range(60):
            client.set(f"recent:{number}", number)
    cluster.wait_for_replication()
    data = cluster.dump()
    for node in cluster.nodes:
        if node is not stale:
            cluster.call(node, "SAVE")
    machines = {node.address: node for node in cluster.nodes}.values()
    with ThreadPoolExecutor(len(machines)) as pool:
        list(pool.map(faults.power_off, machines))
        list(pool.map(faults.power_on, machines))
    cluster.wait_until_healthy()
    cluster.assert_data(data)


def test_cluster_recovers_after_a_crash_of_the_machine_with_most_primaries(cluster):
    crowded = [node for node in cluster.nodes if node.address == cluster.nodes[0].address]
    for node in crowded:
        if not cluster.slots(node):
            cluster.call(node, "CLUSTER", "FAILOVER")
            wait_for(functools.partial(cluster.slots, node), 30)
            cluster.wait_until_healthy()
    data = cluster.populate(300)
    faults.power_off(crowded[0])
    faults.power_on(crowded[0])
    cluster.wait_until_healthy()
    cluster.assert_data(data)


def test_switchover_to_a_named_replica_loses_no_writes(playbook, cluster):
    replica = cluster.replica_of(cluster.primaries()[0])
    with cluster.load() as load:
        load.wait_steady()
        run = playbook.run({"cistern_target": "feed", "redis_switchover_to": replica.name}, name="redis_switchover")
        assert run.changed == 1 and replica in cluster.primaries()
        load.wait_steady()
    assert load.verify() == []


def test_cluster_survives_the_loss_of_a_machine(playbook, cluster):
    # After earlier failovers, one machine may have most of the primaries.
    addresses = [node.address for node in cluster.primaries()]
    lost = min(cluster.primaries(), key=lambda node: addresses.count(node.address))
    survivors = [node for node in cluster.nodes if node.address != lost.address]
    with cluster.load() as load:
        load.wait_steady()
        faults.power_off(lost)
        try:
            wait_for(lambda: sum(len(cluster.slots(node)) for node in survivors) == SLOTS, 120)
            load.wait_steady()
        finally:
            faults.power_on(lost)
        load.wait_steady()
    cluster.wait_until_healthy()  # a run fails over only to replicas that were connected when it inspected them
    playbook.run()  # also closes the firewall to the machine of the removed shard
    assert len({node.address for node in cluster.primaries()}) == 3
