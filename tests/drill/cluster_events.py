"""Drill events for Redis Cluster. Write downtime is measured per shard, and the longest is reported."""

import time

import faults
from cluster import View
from cluster_load import SLOTS
from event import NO_GAP, Events, failover_limit
from isolated_client import IsolatedClient
from sentinel_events import rolling_restart
from waiting import wait_for

EVENTS = Events()
event = EVENTS.event


def ensure_shard(cluster):
    """Add the shard on the fourth machine unless it is running."""
    if not all(node.role() for node in cluster.new):
        cluster.set_extra_shard(has_joined=True)
        cluster.run()
        cluster.wait_until_healthy()


def ensure_no_shard(cluster):
    if any(node.role() for node in cluster.new):
        remove_shard(cluster)


@event("cluster-add-shard", "shard added", lost=0, gap=NO_GAP, before=ensure_no_shard)
def add_shard(cluster):
    before = cluster.owners()
    ensure_shard(cluster)
    return f"{count_moved_slots(before, cluster.owners())} slots moved"


def count_moved_slots(before, after):
    return sum(after[slot] != owner for slot, owner in before.items())


@event("cluster-remove-shard", "shard removed", lost=0, gap=NO_GAP, before=ensure_shard)
def remove_shard(cluster):
    cluster.set_extra_shard(has_joined=True)
    cluster.run({"cistern_target": ",".join(node.name for node in cluster.new)}, "redis_remove")
    assert not any(node.role() for node in cluster.new), "a removed server is still running"
    cluster.set_extra_shard(has_joined=False)
    # Remove the hosts from the firewall rules and backup jobs of the others.
    cluster.run()


event("cluster-rolling-restart", "rolling restart of all nodes", lost=0, gap=NO_GAP)(rolling_restart)


def wait_taken_over(cluster, lost):
    """Wait until the other machines serve all slots."""
    others = [node for node in cluster.nodes.values() if node.address != lost.address]
    wait_for(lambda: sum(len(View.of(node).slots) for node in others) == SLOTS, 60)


@event("cluster-machine-killed", "primary's host powered off until failover", lost=None, gap=failover_limit)
def machine_killed(cluster):
    old = next(iter(cluster.primaries()))
    faults.power_off(old)
    wait_taken_over(cluster, old)
    cluster.load.wait_steady()
    faults.power_on(old)


@event("cluster-partition", "primary's host isolated by a network partition for 40 s", lost=None, gap=failover_limit)
def partition(cluster):
    old = next(iter(cluster.primaries()))
    timeout = int(cluster.settings()[cluster.timeout]) / 1000
    with IsolatedClient(old) as isolated:
        time.sleep(3)
        onset = time.monotonic()
        faults.partition_host(old)
        wait_taken_over(cluster, old)
        time.sleep(max(0.0, onset + 40 - time.monotonic()))
        faults.heal_partition(old)
        cluster.wait_until_healthy()
        time.sleep(1)
    writes = isolated.writes()
    assert any(write.at < onset for write in writes), "the isolated client made no writes before the partition"
    lost = cluster.load.missing(isolated.report["run"], writes)
    details = f"a client on the isolated host lost {len(lost)} of {len(writes)} acknowledged writes"
    if lost:
        details += f", acknowledged {lost[0].at - onset:.1f} to {lost[-1].at - onset:.1f} s into the partition"
    refused = isolated.report["errors"].get("CLUSTERDOWN")
    assert refused, f"the isolated client never received CLUSTERDOWN: {isolated.report['errors']}"
    details += f"; writes were rejected (CLUSTERDOWN) after {isolated.report['began'] + refused['first'] - onset:.1f} s"
    # A node is pinged within half of the node timeout, and then has the full timeout to reply.
    assert all(onset - 1 < write.at < onset + 1.5 * timeout + 1 for write in lost), (
        f"loss exceeds the node timeout: {details}"
    )
    majority_lost = [write for write in cluster.load.verify() if write.at > onset + 1]
    assert not majority_lost, f"{len(majority_lost)} writes acknowledged by the majority partition were lost; {details}"
    return details


def count_slots(nodes):
    """Return the number of slots that the reachable `nodes` own."""
    return sum(len(View.of(node).slots) for node in nodes if node.role())


@event("cluster-join-killed", "playbook killed 3 times while adding a shard", lost=0, gap=None, before=ensure_no_shard)
def join_killed(cluster):
    some = next(iter(cluster.nodes.values()))
    members = len(cluster.nodes)
    cluster.set_extra_shard(has_joined=True)
    cluster.kill_run(lambda: any(node.role() for node in cluster.new))
    cluster.kill_run(lambda: len(View.of(some).members) > members)
    cluster.kill_run(lambda: any(node.role() == "slave" for node in cluster.new))
    cluster.run()
    assert count_slots(cluster.new) > SLOTS / 5, "the next run did not finish adding the shard"
    return "killed after the new servers started, after one joined, and after one became a replica"


@event(
    "cluster-removal-killed", "playbook killed 3 times while removing a shard", lost=0, gap=None, before=ensure_shard
)
def removal_killed(cluster):
    removal = {"cistern_target": ",".join(node.name for node in cluster.new)}
    half = count_slots(cluster.new) / 2
    cluster.kill_run(lambda: count_slots(cluster.new) < half, removal, "redis_remove")
    cluster.kill_run(lambda: not count_slots(cluster.new), removal, "redis_remove")
    cluster.kill_run(lambda: not all(node.role() for node in cluster.new), removal, "redis_remove")
    remove_shard(cluster)
    return "killed after half of the shard's slots had moved, after all had moved, and after one server stopped"


@event("cluster-move-killed", "playbook killed 3 times during slot migration", lost=0, gap=None, before=ensure_no_shard)
def move_killed(cluster):
    cluster.set_extra_shard(has_joined=True)
    for share in (0, SLOTS / 12, SLOTS / 6):
        cluster.kill_run(lambda least=share: count_slots(cluster.new) > least)
    cluster.run()
    assert count_slots(cluster.new) > SLOTS / 5, "the next run did not finish the migration"
    return "killed after the first slots, a third of the slots, and two thirds of the slots had moved"


@event("cluster-failover-killed", "playbook killed during the failover of each of 3 shards", lost=0, gap=None)
def failover_killed(cluster):
    def begun(_old, new):
        def calls():
            return new.direct().info("commandstats").get("cmdstat_cluster|failover", {}).get("calls", 0)

        before = calls()
        return lambda: calls() > before

    kill_points = (
        begun,
        lambda _old, new: lambda: new.role() == "master",
        lambda old, _new: lambda: old.role() == "slave",
    )
    for kill_point, (old, [new, *_others]) in zip(kill_points, cluster.primaries().items(), strict=False):
        cluster.kill_operation(kill_point(old, new), "redis_switchover", redis_switchover_to=new.name)
        cluster.load.wait_steady()
        cluster.wait_until_healthy()
        cluster.run_operation("redis_switchover", redis_switchover_to=new.name)
        assert new.role() == "master", f"the next run did not promote {new}"
    return "killed after CLUSTER FAILOVER, after the promotion, and after the old primary became a replica"
