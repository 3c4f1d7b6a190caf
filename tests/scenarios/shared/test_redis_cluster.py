"""A Redis Cluster serves all slots, and each shard has replicas on other machines."""

import collections

from redis.cluster import ClusterNode, RedisCluster

SLOTS = 16384


def read_shards(node):
    """Return a node's CLUSTER SLOTS as {primary: {slots: count, replicas: set}}, with nodes as (address, port)."""
    found = {}
    for first, last, primary, *replicas in node.redis().execute_command("CLUSTER SLOTS"):
        address, port = primary[0], primary[1]
        shard = found.setdefault((address, port), {"slots": 0, "replicas": {(each[0], each[1]) for each in replicas}})
        shard["slots"] += last - first + 1
    return found


def test_all_slots_are_served_and_nodes_agree_on_owners(cluster_nodes):
    views = [read_shards(node) for node in cluster_nodes]
    assert sum(shard["slots"] for shard in views[0].values()) == SLOTS
    assert all(each == views[0] for each in views)


def test_each_primary_has_replicas_on_other_machines(cluster_nodes):
    wanted = cluster_nodes[0].vars["redis_cluster_replicas"]
    for (address, _port), shard in read_shards(cluster_nodes[0]).items():
        assert len(shard["replicas"]) >= wanted
        assert address not in {replica for replica, _port in shard["replicas"]}


def test_no_machine_has_half_of_the_primaries(cluster_nodes):
    """Otherwise the remaining primaries would lack the majority for a failover."""
    found = read_shards(cluster_nodes[0])
    machines = collections.Counter(address for address, _port in found)
    assert 2 * max(machines.values()) < len(found)


def test_cluster_members_match_the_inventory(cluster_nodes):
    wanted = {(node.vars["redis_address"].lower(), node.port) for node in cluster_nodes}
    found = read_shards(cluster_nodes[0])
    assert {*found, *(replica for shard in found.values() for replica in shard["replicas"])} == wanted


def test_cluster_client_can_write_and_read_keys(cluster_nodes):
    node = cluster_nodes[0]
    client = RedisCluster(
        startup_nodes=[ClusterNode(node.address, node.port)],
        username=node.user,
        **node.encrypted(),
        password=node.vars["redis_password"],
        decode_responses=True,
        protocol=2,
    )
    keys = [f"cistern-verify:{number}" for number in range(50)]
    try:
        for key in keys:
            client.set(key, key, ex=60)
        assert [client.get(key) for key in keys] == keys
    finally:
        client.delete(*keys)
