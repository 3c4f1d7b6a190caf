"""Query the nodes of a Redis Cluster. Read-only."""

from __future__ import annotations

import hashlib
from collections.abc import Iterable, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace

from .. import acl, login, successor, topology, topology_queries
from ..client import Client, RedisError
from ..connection import Reply, parse_pairs
from ..info import Info
from ..login import ERRORS
from ..topology import Node
from . import slots, tasks
from .nodes import NodeEntry, parse_cluster_nodes
from .spec import ClusterSpec
from .state import ClusterState, NodeView

# Fields of INFO for memory that does not move with the keys.
OVERHEAD = (
    *("used_memory_startup", "mem_replication_backlog", "mem_clients_slaves", "mem_clients_normal"),
    *("mem_cluster_links", "mem_aof_buffer"),
)


def query_cluster_state_from_node(client: Client, info: Info | None = None) -> NodeView:
    """Return the state of the Redis Cluster as one node reports it. Pass `info` to reuse an earlier INFO reply."""
    info = info or client.info()
    table = parse_cluster_nodes(client.execute_command("CLUSTER", "NODES").splitlines())
    cluster = Info.parse(client.execute_command("CLUSTER", "INFO"))
    state = topology_queries.parse_node_state(info)
    imports = tasks.list_open_slots(client) if cluster.is_set("cluster_slot_migration_active_tasks") else []
    overhead = sum(info.get_int(name, 0) for name in OVERHEAD)
    return NodeView(
        reachable=True,
        id=table.own_id,
        ok=cluster.get_text("cluster_state") == "ok",
        epoch=cluster.get_int("cluster_current_epoch"),
        entries=table.entries,
        open_slots=table.open_slots + imports,
        keys=state.keys,
        databases=list(info.keyspace),
        link_up=state.is_link_up,
        syncing=state.is_syncing or state.is_loading,
        work=state.work,
        offset=state.offset,
        version=state.version,
        memory=max(0, info.get_int("used_memory") - overhead),
        overhead=overhead - info.get_int("mem_not_counted_for_evict"),
        backlog_room=max(0, info.get_int("repl_backlog_size") - info.get_int("mem_replication_backlog"))
        * info.get_int("repl_backlog_active"),
        maxmemory=info.get_int("maxmemory"),
        evicted=info.get_int("evicted_keys"),
        limits=successor.read_write_limits(client, info),
        libraries=_read_library_hashes(client, info),
    )


def read_libraries(client: Client) -> dict[str, str]:
    """Return the source code of each function library on a server, keyed by library name."""
    libraries = map(parse_pairs, client.execute_command("FUNCTION", "LIST", "WITHCODE"))
    return {each["library_name"]: each["library_code"] for each in libraries}


def _read_library_hashes(client: Client, info: Info) -> dict[str, str] | None:
    """Return a hash of each function library on a primary, by name; None if the server refuses to list them."""
    if not info.is_primary or not info.is_set("number_of_libraries"):
        return {}
    try:
        libraries = read_libraries(client)
    except RedisError:
        return None
    return {
        name: hashlib.sha256(code.strip().encode(errors="surrogateescape")).hexdigest()
        for name, code in libraries.items()
    }


def use_inventory_endpoints_in_cluster_state(view: NodeView, nodes: Sequence[Node]) -> NodeView:
    """Return a node's CLUSTER NODES view with each peer's port (TLS or plaintext) replaced by its inventory port."""
    declared = topology.map_other_endpoints(nodes)
    if not declared:
        return view
    entries = {
        name: replace(peer, endpoint=declared.get(peer.endpoint, peer.endpoint)) for name, peer in view.entries.items()
    }
    return replace(view, entries=entries)


class Nodes:
    """Connections to the nodes of a cluster, by endpoint. A failed connection is reopened on the next use."""

    def __init__(self, members: Iterable[Node], passwords: Sequence[str]) -> None:
        self.members = list(members)
        self.hosts = {each.endpoint: each.host for each in self.members}
        self.passwords = passwords
        self._clients: dict[str, Client] = {}

    def client(self, endpoint: str) -> Client:
        """Return the shared connection to a node. Raises one of ERRORS if it is unreachable."""
        if endpoint not in self._clients:
            self._clients[endpoint] = self.connect(endpoint, topology.TIMEOUT)
        return self._clients[endpoint]

    def connect(self, endpoint: str, seconds: float) -> Client:
        """Return a new connection with a timeout of `seconds`."""
        address, port = endpoint.rsplit(" ", 1)
        return login.connect_remote(address, int(port), self.passwords, seconds)

    def command(self, endpoint: str, *words: object) -> Reply:
        return self.client(endpoint).execute_command(*words)

    def query_node_state(self, endpoint: str) -> NodeView:
        try:
            view = query_cluster_state_from_node(self.client(endpoint))
        except ERRORS as error:
            self._clients.pop(endpoint, None)
            return NodeView(reachable=False, error=str(error))
        return use_inventory_endpoints_in_cluster_state(view, self.members)

    def query_all_nodes(self) -> ClusterState:
        """Query all Redis Cluster nodes in parallel, and return the cluster state that each one reports."""
        with ThreadPoolExecutor(max_workers=16) as pool:
            state = ClusterState(dict(zip(self.hosts, pool.map(self.query_node_state, self.hosts))))
        return self._add_key_counts_of_open_slots(state)

    def count_keys_by_slot(self, endpoint: str, numbers: list[int]) -> dict[int, int]:
        counts = self.client(endpoint).execute_pipeline([("CLUSTER", "COUNTKEYSINSLOT", slot) for slot in numbers])
        return dict(zip(numbers, map(int, counts)))

    def add_migration_details(self, state: ClusterState) -> ClusterState:
        """Return the state with each node's ACL users, key count per slot and number of databases."""
        views = dict(state.nodes)
        for endpoint, view in state.reachable.items():
            users = acl.read_users(self.client(endpoint))
            enabled = [name for name, rules in users.items() if "on" in rules.split()]
            settings = parse_pairs(self.command(endpoint, "CONFIG", "GET", "cluster-databases"))
            views[endpoint] = replace(
                view,
                database_count=int(settings.get("cluster-databases", 1)),
                users=[name for name in enabled if not name.startswith(acl.PREFIX)],
                slot_keys=self.count_keys_by_slot(endpoint, view.list_own_slots()),
            )
        return ClusterState(views)

    def _add_key_counts_of_open_slots(self, state: ClusterState) -> ClusterState:
        """Return the state with each node's key counts in migrating, importing and unassigned slots."""
        views, missing = dict(state.nodes), state.list_unassigned_slots()
        # If no slot is assigned, the cluster is new and has no keys.
        numbers = sorted(
            {mark.slot for view in state.reachable.values() for mark in view.open_slots}
            | {*(missing if len(missing) < slots.COUNT else [])}
        )
        for endpoint, view in state.reachable.items():
            try:
                counts = self.count_keys_by_slot(endpoint, numbers)
            except ERRORS as error:
                views[endpoint] = NodeView(reachable=False, error=str(error))
            else:
                views[endpoint] = replace(view, open_slot_keys={slot: keys for slot, keys in counts.items() if keys})
        return ClusterState(views)


def predict_state_after_starting_nodes(state: ClusterState) -> ClusterState:
    """Predict the cluster state after the playbook has started the stopped nodes that have yet to join the cluster."""
    known = {each.endpoint for view in state.nodes.values() for each in view.entries.values()}
    views = dict(state.nodes)
    for endpoint, view in state.nodes.items():
        if not view.reachable and not (endpoint in known if view.is_member is None else view.is_member):
            # A node claims the slots of the keys that it loads. It can keep them in a new cluster or in its own shard.
            keys = view.keys if state.primaries and endpoint not in known else 0
            # The endpoint serves as the ID of the new node.
            entries = {endpoint: NodeEntry(endpoint, ["master"])}
            views[endpoint] = NodeView(reachable=True, id=endpoint, entries=entries, keys=keys)
    return ClusterState(views)


def predict_state_after_configuring_nodes(spec: ClusterSpec, state: ClusterState) -> ClusterState:
    """Return the cluster state expected after the playbook has started new nodes and applied their settings."""
    views = predict_state_after_starting_nodes(state).nodes
    limits = {each.endpoint: each.maxmemory for each in spec.nodes if each.maxmemory is not None}
    return ClusterState(
        {
            each: replace(view, maxmemory=limits.get(each, view.maxmemory), database_count=1)
            for each, view in views.items()
        }
    )
