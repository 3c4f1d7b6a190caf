"""A Redis Cluster on loopback, created and changed by the collection's modules."""

import dataclasses
from unittest import mock

from ansible_collections.cistern.core.plugins.module_utils.host import records
from ansible_collections.cistern.core.plugins.plugin_utils.redis.clusters import build_cluster_spec
from cluster_view import ClusterView
from local_deployment import Deployment
from local_redis import PASSWORD
from waiting import wait_for

AOF_REWRITE_FIELDS = ("aof_rewrite_in_progress", "aof_rewrite_scheduled")


def remove_nodes(deployment, nodes):
    """Move all slots off these nodes, stop them, and remove them from the cluster and the inventory."""
    names = {node.name for node in nodes}
    leaving = [member for member in deployment.describe().cluster_nodes if member.host in names]
    for node in nodes:
        deployment.instances.remove(node)
    cluster = records.dump(dataclasses.replace(build_cluster_spec(deployment.describe()), leaving=leaving))
    deployment.configure_cluster(poll=600, cluster=cluster)
    for node in nodes:
        # As redis_remove does: a server ignores SIGTERM while it writes its first AOF after a synchronization.
        wait_for(lambda node=node: not any(map(node.call("INFO", "persistence").get, AOF_REWRITE_FIELDS)), 120)
        node.service.stop()
    deployment.configure_cluster(poll=600, cluster=cluster)


class LocalCluster(ClusterView):
    """Three shards with one replica each. `variables` are group variables of the deployment."""

    def __init__(self, network, **variables):
        self.deployment = Deployment(network, 6, name="feed", redis_mode="cluster", **variables).converge()
        super().__init__(self.deployment.instances, lambda node: node.client(), password=PASSWORD)
        self.wait_until_healthy()

    def configure(self, **options):
        """Run redis_cluster with a poll interval long enough to move all slots in one call."""
        return self.deployment.configure_cluster(**{"poll": 600, **options})

    def start_shard(self):
        """Add two nodes to the inventory and start them. They join with the next configure()."""
        nodes = [self.deployment.add_instance() for _ in range(2)]
        for node in nodes:
            node.configure()
        return nodes

    def remove(self, nodes):
        remove_nodes(self.deployment, nodes)

    def switch_over(self, replica, **options):
        """Run redis_switchover."""
        deployment = records.dump(self.deployment.describe().for_module())
        arguments = {"deployment": deployment, "to": replica.name, "password": PASSWORD, **options}
        with mock.patch("signal.signal"):  # Keep pytest's signal handlers.
            return replica.host.run("redis_switchover", arguments)
