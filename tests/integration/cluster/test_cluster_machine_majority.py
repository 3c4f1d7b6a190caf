"""Four machines with two nodes each, of which one has half of the primaries after a failover."""

import time
from concurrent.futures import ThreadPoolExecutor

from cluster_view import ClusterView
from local_deployment import Deployment
from local_redis import PASSWORD
from waiting import wait_for

GUARD_TIMEOUT_SECONDS = 60


def start_together(nodes):
    with ThreadPoolExecutor() as pool:
        list(pool.map(lambda node: node.service.start(), nodes))


def test_cluster_recovers_without_a_vote_and_a_run_spreads_its_primaries(network):
    deployment = Deployment(network, 0, "feed", redis_mode="cluster", redis_start_guard_timeout=GUARD_TIMEOUT_SECONDS)
    machines = [[deployment.add_instance(ansible_host=f"192.0.2.{number}") for _ in range(2)] for number in range(1, 5)]
    deployment.configure()
    deployment.configure_cluster()
    cluster = ClusterView(deployment.instances, lambda node: node.client(), password=PASSWORD)
    cluster.wait_until_healthy()
    successor = cluster.replica_of(cluster.primaries()[0])
    successor.call("CLUSTER", "FAILOVER")
    wait_for(successor.is_primary, 30)
    cluster.wait_until_healthy()
    [crowded] = [nodes for nodes in machines if all(node.is_primary() for node in nodes)]
    data = cluster.populate(400)

    for node in crowded:
        node.service.kill(power_loss=True)
    survivors = [node for node in cluster.nodes if node not in crowded]
    wait_for(lambda: all("cluster_state:fail" in node.call("CLUSTER", "INFO") for node in survivors), 60)
    booted = time.monotonic()
    start_together(crowded)
    wait_for(lambda: all("cluster_state:ok" in node.call("CLUSTER", "INFO") for node in survivors), 60)
    assert time.monotonic() - booted < GUARD_TIMEOUT_SECONDS
    cluster.wait_until_healthy()
    cluster.assert_data(data)

    assert deployment.configure_cluster()["changed"]
    assert [sum(node.is_primary() for node in nodes) for nodes in machines] == [1, 1, 1, 1]
    cluster.assert_data(data)
