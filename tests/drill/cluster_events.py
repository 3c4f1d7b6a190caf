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


@event("cluster-reshard", "shard added and removed", lost=0, gap=NO_GAP)
def reshard(cluster):
    before = cluster.owners()
    cluster.set_extra_shard(has_joined=True)
    cluster.run()
    cluster.wait_until_healthy()
    moved = sum(before[slot] != owner for slot, owner in cluster.owners().items())
    assert moved > SLOTS / 5, f"only {moved} slots moved"
    cluster.run({"cistern_target": ",".join(node.name for node in cluster.new)}, "redis_remove")
    assert not any(node.role() for node in cluster.new), "a removed server is still running"
    cluster.set_extra_shard(has_joined=False)
    # Remove the hosts from the firewall rules and backup jobs of the others.
    cluster.run()
    return f"{moved} slots moved to the new shard"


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
