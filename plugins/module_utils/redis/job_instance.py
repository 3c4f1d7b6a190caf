"""Choose one Redis instance per shard for key scans and backups: a synchronized replica, or else the primary.

Each instance decides locally. With the deployment's password, it queries the replication state of the others. Without
it, a replica can only tell that a peer is up, not whether it is in sync. The primary knows which replicas are online,
so it elects itself unless the first replica by name is online. At least one instance is therefore always elected.
"""

from __future__ import annotations

import typing

from ..host.endpoint import Endpoint
from . import connection
from .cluster import nodes
from .connection import redis

TIMEOUT_SECONDS = 2


class Election(typing.NamedTuple):
    """The result of electing the instance whose keys are scanned.

    `mine` is whether this instance is elected, `role` is "primary" or "replica", and `why` is the reason.
    """

    mine: bool
    role: str
    why: str


def query_shard_members(client):
    """Return the primary, members and slots of a server's cluster shard, or None outside a cluster.

    `client` is a redis-py client. The result is a cluster_nodes.Shard.
    """
    if not int(client.info("cluster").get("cluster_enabled", 0)):
        return None
    return nodes.parse_own_shard(client.execute_command("CLUSTER", "NODES").decode())


def select_shard_nodes(nodes, shard):
    """Return the nodes that belong to a Redis Cluster shard, or all nodes if `shard` is None."""
    return [node for node in nodes if _get_endpoint(node) in shard.members] if shard else nodes


def elect_instance_to_scan(replication, me, nodes, in_sync=None, is_up=None):
    """Decide whether the local instance is the one whose keys are scanned or backed up. Return an Election.

    The synchronized replica whose host name sorts first is preferred.

    * replication: the local instance's INFO replication
    * me: the local host name
    * nodes: the deployment's instances, as [{host, address, port}]
    * in_sync: a function that logs in to a node and returns whether it is a synchronized replica (optional)
    """
    others = sorted((node for node in nodes if node["host"] != me), key=lambda each: each["host"])
    if replication["role"] == "master":
        return _decide_whether_primary_is_scanned(replication, me, others, in_sync)
    if not is_synchronized(replication):
        return Election(False, "replica", f"{me} is disconnected from its primary or still loading its data")
    primary = normalize_endpoint(replication["master_host"], replication["master_port"])
    comes_before = in_sync or is_up or is_reachable
    for node in others:
        if node["host"] < me and _get_endpoint(node) != primary and comes_before(node):
            return Election(False, "replica", f"the replica {node['host']} is scanned because it sorts before {me}")
    return Election(True, "replica", f"{me} is a replica")


def _decide_whether_primary_is_scanned(replication, me, others, in_sync):
    if not others:
        return Election(True, "primary", f"{me} is the only server")
    if in_sync:
        defers, why = any(map(in_sync, others)), "none of its replicas is online"
    else:
        # The other replicas defer to the first one whenever it responds, even if its replication link is down.
        first = others[0]
        defers, why = (
            _get_endpoint(first) in _list_online_replicas(replication),
            f"{first['host']} is not one of its online replicas",
        )
    if defers:
        return Election(False, "primary", f"{me} is primary, and a replica is scanned instead")
    return Election(True, "primary", f"{me} is primary, and {why}")


def _list_online_replicas(replication):
    """Return the endpoints of a primary's synchronized replicas. A replica that is still loading has offset 0."""
    attached = [value for key, value in replication.items() if key.startswith("slave") and key[5:].isdigit()]
    return {
        normalize_endpoint(each["ip"], each["port"])
        for each in attached
        if each["state"] == "online" and int(each.get("offset", 0))
    }


def is_synchronized(replication):
    """Whether a replica's link to its primary is up and its synchronization has finished."""
    return replication.get("master_link_status") == "up" and not int(replication.get("master_sync_in_progress", 0))


def normalize_endpoint(address, port):
    """Return the normalized endpoint, "address port"."""
    return Endpoint(address, port).format_for_comparison()


def _get_endpoint(node):
    return normalize_endpoint(node["address"], node["port"])


def make_replica_sync_check(password, user=None):
    """Return a function that logs in to a node and returns whether it is a synchronized replica."""

    def is_synchronized_replica(node):
        # Fail fast if the node is down: redis-py may retry several times.
        if not is_reachable(node):
            return False
        try:
            client = connection.connect_to_first_address(
                [node["address"]], node["port"], password, user, seconds=TIMEOUT_SECONDS
            )
            state = client.info("replication")
        except (redis.RedisError, OSError):
            return False
        return state["role"] != "master" and is_synchronized(state)

    return is_synchronized_replica


def is_reachable(node):
    """Whether the node responds to PING, even if only with NOAUTH."""
    try:
        with connection.Connection(node["address"], node["port"], seconds=TIMEOUT_SECONDS, allow_expired=False) as link:
            return link.call("PING") == b"PONG"
    except connection.ErrorReply as error:
        return str(error).startswith("NOAUTH")
    except OSError:
        return False
