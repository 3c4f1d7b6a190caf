"""Membership changes preserve keys and function libraries, or are refused."""

import pytest
import workload
from content import MIGRATION_DELAY_MS
from local_deployment import Deployment
from local_host import ModuleFailed
from local_redis import PASSWORD, start_cluster, start_cluster_node
from messages import Message, extract_codes, raises
from waiting import wait_for

LIBRARY = "#!lua name=shop\nredis.register_function('price', function() return %d end)"
FAST = {"cluster-node-timeout": 1000, "cluster-require-full-coverage": "no"}


def configure(nodes, check=False, **options):
    def describe(servers):
        return [{**each.member, "bus_port": each.port + 10000, "machine": each.name, "zone": ""} for each in servers]

    cluster = {"name": "feed", "replicas": 0, "rebalance": True, "nodes": describe(nodes)}
    return nodes[0].host.run("redis_cluster", {"cluster": cluster, "password": PASSWORD, "poll": 600, **options}, check)


def test_new_shard_receives_the_redis_function_libraries(network):
    nodes = start_cluster(network, 2)
    for number, node in enumerate(nodes):
        node.call("FUNCTION", "LOAD", LIBRARY % number)
    nodes.append(start_cluster_node(network))
    with raises(ModuleFailed, "CLUSTER_FUNCTION_CONFLICT", "shop"):
        configure(nodes)
    nodes[0].call("FUNCTION", "LOAD", "REPLACE", LIBRARY % 1)

    nodes[0].call("ACL", "SETUSER", "billing", "on", ">secret")
    with raises(ModuleFailed, "CLUSTER_USERS_MISSING", "billing", nodes[2].name):
        configure(nodes)
    nodes[2].call("ACL", "SETUSER", "billing", "on", ">secret")

    assert Message("CLUSTER_COPY_FUNCTIONS", "shop", nodes[2].name) in configure(nodes, check=True)["steps"]
    assert nodes[2].call("FUNCTION", "LIST") == []
    configure(nodes)
    assert [node.call("FCALL", "price", 0) for node in nodes] == [1, 1, 1]
    assert not configure(nodes)["changed"]


@pytest.mark.smoke
def test_resharding_refuses_to_exceed_maxmemory_of_the_target_node(network):
    nodes = start_cluster(network, 1)
    expected = workload.write(nodes, 200, value_bytes=100_000)
    small = start_cluster_node(network, {"maxmemory": "8mb", "maxmemory-policy": "allkeys-lru"})
    nodes.append(small)
    for check in (True, False):
        with raises(ModuleFailed, "CLUSTER_INSUFFICIENT_MEMORY", f"cistern_confirm={small.name}"):
            configure(nodes, check)
    workload.assert_content(nodes[0], expected)
    result = configure(nodes, confirm=small.name)
    assert "CLUSTER_KEYS_EVICTED" in extract_codes(result["notes"])


@pytest.mark.smoke
def test_slots_of_a_lost_shard_are_reassigned_only_after_confirmation(network):
    nodes = start_cluster(network, 3, directives=FAST)
    workload.write(nodes, 90, functions=False)
    nodes[0].call("FUNCTION", "LOAD", LIBRARY % 1)
    intact, emptied, with_snapshot = nodes
    with_snapshot.call("SAVE")
    surviving = workload.read(with_snapshot) | workload.read(intact)
    for node in (emptied, with_snapshot):
        node.service.kill()
        (node.data_directory / "nodes.conf").unlink()
        node.service.start()
    with raises(ModuleFailed, "CLUSTER_SHARD_LOST", "cistern_confirm=feed"):
        configure(nodes)
    assert "CLUSTER_SHARD_LOST" in extract_codes(configure(nodes, confirm="feed")["notes"])
    workload.assert_content(nodes, surviving, tolerance_ms=MIGRATION_DELAY_MS)
    assert emptied.call("FCALL", "price", 0) == 1
    assert not configure(nodes)["changed"]


@pytest.mark.parametrize("appendonly", [True, False])
def test_detached_replica_does_not_load_its_former_keys_after_a_crash(network, appendonly):
    variables = {"redis_mode": "cluster", "redis_config": {"appendonly": appendonly}}
    deployment = Deployment(network, 6, name="feed", **variables).converge()
    nodes = deployment.instances
    workload.wait_for_content(nodes, workload.write(nodes, 90))
    replica = next(node for node in nodes if node.client().info("replication")["role"] == "slave")
    replica.call("SAVE")
    deployment.variables["redis_cluster_replicas"] = 0
    deployment.configure_cluster(poll=600)
    own = workload.read(replica)
    replica.service.kill()
    replica.service.start()
    wait_for(lambda: "cluster_state:ok" in replica.call("CLUSTER", "INFO"), 60)
    loaded = workload.read(replica)
    assert loaded.items.keys() <= own.items.keys()
    if appendonly:
        workload.assert_same(loaded, own)


def test_cluster_nodes_must_restart_to_move_the_cluster_bus_to_a_new_ip_address(network):
    deployment = Deployment(network, 3, name="feed", redis_mode="cluster", redis_cluster_replicas=0).converge()
    nodes = deployment.instances
    expected = workload.write(nodes)
    for node in nodes:
        node.address = network.add_host().address
    assert Message("CLUSTER_BUS_NOT_LISTENING", nodes[0].address) in nodes[0].observe().errors
    for node in nodes:
        node.service.stop()
    deployment.converge()
    for node in nodes:
        assert {shard[2][0] for shard in node.call("CLUSTER", "SLOTS")} == {each.address for each in nodes}
    workload.assert_content(nodes, expected)


def test_refuses_to_change_the_cluster_config_file_of_an_existing_node(network):
    deployment = Deployment(network, 3, name="feed", redis_mode="cluster", redis_cluster_replicas=0).converge()
    node = deployment.instances[0]
    assert node.observe().errors == []
    node.service.stop()
    (node.data_directory / "nodes.conf").rename(node.data_directory / "nodes-6379.conf")
    node.config_file.write_text(node.config_file.read_text() + "cluster-config-file nodes-6379.conf\n")
    assert Message("CLUSTER_CONFIG_FILE_DIFFERS", "nodes-6379.conf") in node.observe().errors
    node.service.start()
    assert Message("CLUSTER_CONFIG_FILE_DIFFERS", "nodes-6379.conf") in node.observe().errors


@pytest.mark.smoke
def test_standalone_server_with_keys_needs_confirmation_to_join_a_cluster(network):
    deployment = Deployment(network).converge()
    [server] = deployment.instances
    server.call("SET", "key", 1)
    deployment.variables["redis_mode"] = "cluster"
    assert Message("CLUSTER_JOINING_NODE_HAS_KEYS", server.name, 1) in server.observe().errors
    server.service.stop()
    assert server.observe().errors == [Message("REDIS_CLUSTER_MODE_CHANGED", server.name, 1)]
    deployment.variables["cistern_confirm"] = deployment.name
    assert server.observe().node.keys == 1
