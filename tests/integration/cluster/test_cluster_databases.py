"""Valkey 9 allows several databases in a cluster. No operation leaves their keys behind."""

from concurrent.futures import ThreadPoolExecutor
from operator import methodcaller
from unittest import mock

import pytest
import workload
from local_backups import build_backup_settings, install_backups
from local_cluster import remove_nodes
from local_deployment import Deployment
from local_host import ModuleFailed
from messages import Message, raises

pytestmark = pytest.mark.newest_server
# Of the first, second, third and fourth quarter of the slots.
KEYS = ("b", "c", "d", "a")


@pytest.fixture(autouse=True, scope="module")
def _valkey():
    with mock.patch("local_services.RELEASE", "valkey_newest"):
        yield


def test_keys_outside_database_0_are_backed_up_and_never_left_behind(network):
    config = {"cluster-databases": 4, "appendonly": True, "maxmemory-policy": "noeviction"}
    variables = {"redis_mode": "cluster", "redis_cluster_replicas": 0, "redis_config": config}
    backup = build_backup_settings(network, "feed", schedule="yearly")
    deployment = Deployment(network, 4, name="feed", redis_backup=backup, **variables).converge()
    nodes = list(deployment.instances)
    by_address = {node.address: node for node in nodes}
    owners = {key: by_address[shard[2][0]] for key, shard in zip(KEYS, sorted(nodes[0].call("CLUSTER", "SLOTS")))}
    for key, node in owners.items():
        node.client(db=1).set(key, "one")
    jobs = install_backups(deployment)
    for operation in ("take", "verify"):
        with ThreadPoolExecutor(len(jobs)) as pool:
            assert all(each["took"] for each in pool.map(methodcaller("run", operation), jobs.values()))

    def assert_removal_is_refused():
        with raises(ModuleFailed, "CLUSTER_MULTIPLE_DATABASES", nodes[-1].name):
            remove_nodes(deployment, nodes[-1:])
        deployment.instances[:] = nodes

    del config["cluster-databases"]
    assert_removal_is_refused()
    with raises(ModuleFailed, "CLUSTER_MULTIPLE_DATABASES", "database 1"):
        jobs["feed1"].restore()
    assert nodes[0].observe().errors == [Message("REDIS_DATABASE_HAS_KEYS", "cluster-databases", "MOVE")]

    assert all(node.client(db=1).move(key, 0) for key, node in owners.items())
    # A client could still write to database 1 during the migration.
    assert_removal_is_refused()
    with raises(ModuleFailed, "RESTORE_MULTIPLE_DATABASES"):
        jobs["feed1"].restore(check=True)
    deployment.converge().configure("restart")
    expected = workload.read(nodes)
    assert len(expected.items) == len(KEYS)
    remove_nodes(deployment, nodes[-1:])
    workload.assert_content(nodes[:-1], expected)
