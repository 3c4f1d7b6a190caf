"""Query the nodes of a Redis Cluster. Read-only."""

from __future__ import annotations

import typing
from concurrent.futures import ThreadPoolExecutor

from .. import acl, connection, topology
from ..connection import RedisError, WrongPassword
from ..topology import Node, map_tls_and_plaintext_endpoints_to_inventory
from . import functions, tasks
from . import slots as redis_slots
from .cluster_state import list_own_slots, list_unassigned_slots, select_primaries_with_slots, select_reachable_nodes
from .contract import Have, NodeEntry, NodeView, Want
from .nodes import parse_cluster_nodes

ERRORS = (RedisError, WrongPassword, OSError)
# Fields of INFO for memory that does not move with the keys.
OVERHEAD = (
    *("used_memory_startup", "mem_replication_backlog", "mem_clients_slaves", "mem_clients_normal"),
    *("mem_cluster_links", "mem_aof_buffer"),
)


def query_cluster_state_from_node(client, info=None) -> NodeView:
    """Return the state of the Redis Cluster as one node reports it. Pass `info` to reuse an earlier INFO reply."""
    info = info or client.info()
    lines = client.execute_command("CLUSTER", "NODES").splitlines()
    cluster = dict(line.split(":", 1) for line in client.execute_command("CLUSTER", "INFO").splitlines() if ":" in line)
    state = topology.parse_node_state(info)
    knows, own, marks = parse_cluster_nodes(lines)
    if cluster.get("cluster_slot_migration_active_tasks", "0") != "0":
        marks += tasks.list_open_slots(client)
    overhead = sum(info.get(name, 0) for name in OVERHEAD)
    return {
        "answers": True,
        "id": own,
        "ok": cluster["cluster_state"] == "ok",
        "epoch": int(cluster["cluster_current_epoch"]),
        "knows": knows,
        "open": marks,
        "keys": state["keys"],
        "linked": state["link"],
        "syncs": state["syncs"] or state["loading"],
        "offset": state["offset"],
        "version": state["version"],
        "memory": max(0, info["used_memory"] - overhead),
        "overhead": overhead - info["mem_not_counted_for_evict"],
        "backlog_room": max(0, info["repl_backlog_size"] - info["mem_replication_backlog"])
        * info["repl_backlog_active"],
        "maxmemory": info["maxmemory"],
        "evicted": info["evicted_keys"],
        "libraries": functions.read_library_hashes(client, info),
    }


class Nodes:
    """Connections to the nodes of a cluster, by endpoint. A failed connection is reopened on the next use."""

    def __init__(self, members: typing.Iterable[Node], passwords):
        self.members = list(members)
        self.hosts = {topology.get_endpoint(each): each["host"] for each in self.members}
        self.passwords = passwords
        self._clients: dict[str, typing.Any] = {}

    def client(self, endpoint):
        """Return the shared connection to a node. Raises one of ERRORS if it is unreachable."""
        if endpoint not in self._clients:
            self._clients[endpoint] = self.connect(endpoint, topology.TIMEOUT)
        return self._clients[endpoint]

    def connect(self, endpoint, seconds):
        """Return a new connection with a timeout of `seconds`."""
        address, port = endpoint.rsplit(" ", 1)
        return connection.connect_remote(address, port, self.passwords, seconds)

    def command(self, endpoint, *words):
        return self.client(endpoint).execute_command(*words)

    def query_node_state(self, endpoint) -> NodeView:
        try:
            return use_inventory_endpoints_in_cluster_state(
                query_cluster_state_from_node(self.client(endpoint)), self.members
            )
        except ERRORS as error:
            self._clients.pop(endpoint, None)
            return {"answers": False, "why": str(error)}

    def query_all_nodes(self) -> Have:
        """Query all Redis Cluster nodes in parallel, and return the cluster state that each one reports."""
        with ThreadPoolExecutor(max_workers=16) as pool:
            have: Have = {"nodes": dict(zip(self.hosts, pool.map(self.query_node_state, self.hosts)))}
        self._count_keys_in_open_slots(have)
        return have

    def add_acl_users_and_slot_key_counts(self, have: Have) -> None:
        """Add each node's ACL users and per-slot key counts to `have`, for the safety check before a slot migration."""
        for endpoint, each in select_reachable_nodes(have).items():
            client, slots = self.client(endpoint), list_own_slots(each)
            users = acl.read_users(client)
            each["users"] = [
                name for name, rules in users.items() if "on" in rules.split() and not name.startswith(acl.PREFIX)
            ]
            counts = client.execute_pipeline([("CLUSTER", "COUNTKEYSINSLOT", slot) for slot in slots])
            each["slot_keys"] = dict(zip(slots, map(int, counts)))

    def _count_keys_in_open_slots(self, have: Have):
        """Count each node's keys in migrating, importing and unassigned slots.

        The counts are stored as {slot: count} in have["nodes"][endpoint]["held"].
        """
        views = {endpoint: each for endpoint, each in have["nodes"].items() if each["answers"]}
        missing = list_unassigned_slots(have)
        # If no slot is assigned, the cluster is new and has no keys.
        slots = sorted(
            {mark["slot"] for each in views.values() for mark in each["open"]}
            | {*(missing if len(missing) < redis_slots.COUNT else [])}
        )
        for endpoint, each in views.items():
            try:
                counts = self.client(endpoint).execute_pipeline(
                    [("CLUSTER", "COUNTKEYSINSLOT", slot) for slot in slots]
                )
            except ERRORS as error:
                have["nodes"][endpoint] = {"answers": False, "why": str(error)}
                continue
            each["held"] = {slot: int(count) for slot, count in zip(slots, counts) if int(count)}


def predict_state_after_starting_nodes(have: Have) -> Have:
    """Predict the cluster state after the playbook has started the stopped nodes that have yet to join the cluster."""
    known = {each["endpoint"] for view in have["nodes"].values() for each in view.get("knows", {}).values()}
    views = dict(have["nodes"])
    for endpoint, each in have["nodes"].items():
        if not each["answers"] and not each.get("is_member", endpoint in known):
            # A node claims the slots of the keys that it loads. It can keep them in a new cluster or in its own shard.
            keys = each.get("keys", 0) if select_primaries_with_slots(have) and endpoint not in known else 0
            views[endpoint] = {**build_state_of_empty_node(endpoint), "keys": keys}
    return {"nodes": views}


def predict_state_after_configuring_nodes(want: Want, have: Have) -> Have:
    """Return the cluster state expected after the playbook has started new nodes and applied their maxmemory."""
    views = {endpoint: each.copy() for endpoint, each in predict_state_after_starting_nodes(have)["nodes"].items()}
    for member in want["nodes"]:
        if "maxmemory" in member:
            views[member["endpoint"]]["maxmemory"] = member["maxmemory"]
    return {"nodes": views}


def build_state_of_empty_node(endpoint: str) -> NodeView:
    """Return the cluster view that a newly started, empty node would report. Its endpoint serves as its node ID."""
    entry: NodeEntry = {"endpoint": endpoint, "flags": ["master"], "of": "", "epoch": 0, "linked": True, "slots": []}
    return {
        "answers": True,
        "id": endpoint,
        "ok": False,
        "epoch": 0,
        "knows": {endpoint: entry},
        "open": [],
        "keys": 0,
        "linked": False,
        "syncs": False,
        "memory": 0,
        "maxmemory": 0,
    }


def use_inventory_endpoints_in_cluster_state(view: NodeView, nodes) -> NodeView:
    """Return a node's CLUSTER NODES view with each peer's port (TLS or plaintext) replaced by its inventory port."""
    declared = map_tls_and_plaintext_endpoints_to_inventory(nodes)
    if not declared or "knows" not in view:
        return view
    known = {
        name: {**peer, "endpoint": declared.get(peer["endpoint"], peer["endpoint"])}
        for name, peer in view["knows"].items()
    }
    return typing.cast("NodeView", {**view, "knows": known})
