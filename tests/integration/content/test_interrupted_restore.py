"""A Cluster restore blocks writes by revoking permissions. That must not affect the replay of an AOF."""

from unittest import mock

from ansible_collections.cistern.core.plugins.module_utils.redis.restore.shards.steps import SaveCurrentData
from local_backups import kill_current_process, run_until_killed
from local_production import ProductionDeployment


def test_nodes_that_saved_the_write_block_keep_their_transactions(network):
    store = ProductionDeployment(network, "cluster", size=3, redis_cluster_replicas=0)
    store.write(40, prefix="saved")
    backup = store.back_up()
    expected = store.write()
    with mock.patch.object(SaveCurrentData, "apply", kill_current_process):
        run_until_killed(lambda: store.restore(backup))
    for node in store.instances:
        node.call("CONFIG REWRITE")
    store.fail_power()
    store.assert_content(expected)
