"""Which instance of a deployment is walked: a replica that has its data, or a primary that has no such replica.

In a cluster that is one of each shard, which has no keys in common with the others.

Each instance decides for itself. With the deployment's password it asks the others how they are. A program that has no
password for them knows less: who refuses a stranger is there, and may be without a link. Then the primary, which knows
who is online, is walked unless the first by name is, so that there is always one.
"""

import typing

from ..host.endpoint import Endpoint
from . import connection
from .cluster import nodes as cluster_nodes
from .connection import redis

SECONDS = 2


class Election(typing.NamedTuple):
    """`mine` says whether this instance is walked, `why` why or why not; `role` is primary or replica."""

    mine: bool
    role: str
    why: str


def observe_shard(client):
    """Return the cluster_nodes.Shard of a server, None where it is in no cluster; `client` is one of redis-py."""
    if not int(client.info("cluster").get("cluster_enabled", 0)):
        return None
    return cluster_nodes.shard(client.execute_command("CLUSTER", "NODES").decode())


def with_its_keys(nodes, shard):
    """Return those of the nodes of a deployment that have the keys of a shard; all of them where there is none."""
    return [node for node in nodes if _endpoint(node) in shard.members] if shard else nodes


def elect(replication, me, nodes, in_sync=None, is_up=None):
    """Decide for the instance `me` by its INFO replication; `nodes` are {host, address, port} of the deployment.

    `in_sync` tells of a node whether it is a replica that has its data, None where there is no password to ask with.
    """
    others = sorted((node for node in nodes if node["host"] != me), key=lambda each: each["host"])
    if replication["role"] == "master":
        return _primary(replication, me, others, in_sync)
    if not loaded(replication):
        return Election(False, "replica", f"{me} has no link to its primary, or still loads its data")
    primary = endpoint_key(replication["master_host"], replication["master_port"])
    comes_before = in_sync or is_up or answers
    for node in others:
        if node["host"] < me and _endpoint(node) != primary and comes_before(node):
            return Election(False, "replica", f"the replica {node['host']} is walked, which comes before {me}")
    return Election(True, "replica", f"{me} is a replica")


def _primary(replication, me, others, in_sync):
    if not others:
        return Election(True, "primary", f"{me} is the only server")
    if in_sync:
        yields, why = any(map(in_sync, others)), "no replica of it is online"
    else:
        # the others yield to the first as long as it answers, whether it has a link or not
        first = others[0]
        yields, why = _endpoint(first) in _online(replication), f"{first['host']} is no replica of it that is online"
    if yields:
        return Election(False, "primary", f"{me} is primary, and a replica is walked")
    return Election(True, "primary", f"{me} is primary, and {why}")


def _online(replication):
    """Return the places of a primary's replicas that have their data: one that loads it has acknowledged nothing."""
    attached = [value for key, value in replication.items() if key.startswith("slave") and key[5:].isdigit()]
    return {
        endpoint_key(each["ip"], each["port"])
        for each in attached
        if each["state"] == "online" and int(each.get("offset", 0))
    }


def loaded(replication):
    """Whether a replica has a link to its primary, and its data."""
    return replication.get("master_link_status") == "up" and not int(replication.get("master_sync_in_progress", 0))


def endpoint_key(address, port):
    """Return where an instance is reached, as one word."""
    return Endpoint(address, port).key()


def _endpoint(node):
    return endpoint_key(node["address"], node["port"])


def sync_probe(password, user=None):
    """Return what asks a node, by a password of the whole deployment, whether it is a replica that has its data."""

    def in_sync(node):
        # one that is gone is not waited for: redis-py may try several times
        if not answers(node):
            return False
        try:
            client = connection.connect([node["address"]], node["port"], password, user, seconds=SECONDS)
            state = client.info("replication")
        except (redis.RedisError, OSError):
            return False
        return state["role"] != "master" and loaded(state)

    return in_sync


def answers(node):
    """Whether a server answers there, be it that it refuses a stranger."""
    try:
        with connection.Connection(node["address"], node["port"], seconds=SECONDS, allow_expired=False) as link:
            return link.call("PING") == b"PONG"
    except connection.Refused as error:
        return str(error).startswith("NOAUTH")
    except OSError:
        return False
