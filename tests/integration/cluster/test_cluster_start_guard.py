"""A cluster primary that restarts without its latest data hands its shard to the replica."""

import workload
from local_cluster import LocalCluster
from waiting import wait_for


def test_cluster_restarts_with_the_newest_snapshot_after_a_power_failure(network):
    cluster = LocalCluster(network)
    nodes = cluster.deployment.instances
    primaries = [node for node in nodes if node.is_primary()]
    replicas = [node for node in nodes if node not in primaries]
    # The hash tag {06S} maps to slot 0.
    address = min(nodes[0].call("CLUSTER", "SLOTS"))[2][0]
    [primary] = [node for node in primaries if node.address == address]
    [replica] = [node for node in replicas if node.is_replica_of(primary)]
    for node in (primary, replica):
        workload.wait_for_content(node, expected := workload.write(primary, prefix=node.name))
        wait_for(lambda node=node: node.call("SAVE"), 60)

    for node in nodes:
        node.service.kill(power_loss=True)
    for node in (*replicas, primary, *primaries):
        node.service.start()
    wait_for(lambda: primary.is_replica_of(replica), 60)
    for node in (primary, replica):
        workload.wait_for_content(node, expected)
    wait_for(lambda: replica.call("SET", "{06S}", 1), 60)
