"""The observed state of a Redis Cluster: what each node reports. Nodes are identified by endpoint, "address port"."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass, field

from ...host.progress import Work
from ..successor import WriteLimits
from . import slots
from .nodes import NodeEntry, OpenSlot


@dataclass(frozen=True)
class NodeView:
    """The state that one node reports. Sizes are in bytes. An unreachable node has an `error` instead."""

    reachable: bool
    error: str = ""
    id: str = ""
    # Whether CLUSTER INFO reports cluster_state:ok.
    ok: bool = False
    epoch: int = 0
    # CLUSTER NODES by node ID, including the node itself.
    entries: dict[str, NodeEntry] = field(default_factory=dict)
    open_slots: list[OpenSlot] = field(default_factory=list)
    keys: int = 0
    # The numbers of the databases that have keys.
    databases: list[int] = field(default_factory=list)
    # Whether the replication link is up, and whether the node is synchronizing or loading.
    link_up: bool = False
    syncing: bool = False
    work: Work | None = None
    offset: int = 0
    version: str = ""
    # The memory of the keys, including their hash tables.
    memory: int = 0
    # Other memory that counts towards maxmemory, and the unused part of the replication backlog.
    overhead: int = 0
    backlog_room: int = 0
    # 0 means no limit.
    maxmemory: int = 0
    evicted: int = 0
    limits: WriteLimits = field(default_factory=WriteLimits)
    # A primary's function libraries, {name: digest of the code}; None if they cannot be listed.
    libraries: dict[str, str] | None = field(default_factory=dict)
    # Only observed before a migration: the names of enabled ACL users, {slot: number of keys}, and cluster-databases.
    users: list[str] | None = None
    slot_keys: dict[int, int] | None = None
    database_count: int = 1
    # Of a stopped node: whether it has a nodes.conf that lists other nodes. None if unknown.
    is_member: bool | None = None
    # {slot: number of keys} for open and unassigned slots; None if the keys were not counted.
    open_slot_keys: dict[int, int] | None = None

    @property
    def myself(self) -> NodeEntry:
        """The node's own line of CLUSTER NODES. Only a reachable node has one."""
        return self.entries[self.id]

    def list_own_slots(self) -> list[int]:
        return slots.expand_ranges(self.myself.slots)

    def count_keys_in_open_slot(self, slot: int) -> int:
        return (self.open_slot_keys or {}).get(slot, 0)


@dataclass(frozen=True)
class ClusterState:
    nodes: dict[str, NodeView]

    @property
    def reachable(self) -> dict[str, NodeView]:
        return {endpoint: view for endpoint, view in self.nodes.items() if view.reachable}

    @property
    def primaries(self) -> dict[str, NodeView]:
        """The reachable primaries that own slots."""
        return {endpoint: view for endpoint, view in self.reachable.items() if view.myself.slots}

    def get_view_of_primary(self, endpoint: str) -> NodeView:
        """Return the view of the primary that the node at `endpoint` replicates.

        If the node is itself a primary, or its primary is unreachable, return the node's own view.
        """
        view = self.nodes[endpoint]
        primary = view.myself.primary_id if view.reachable else ""
        return next((each for each in self.reachable.values() if each.id == primary), view)

    def compute_slot_owners(self) -> list[str | None]:
        return compute_slot_owners(self.reachable.values())

    def list_unassigned_slots(self) -> list[int]:
        return [slot for slot, owner in enumerate(self.compute_slot_owners()) if owner is None]


def compute_slot_owners(views: Iterable[NodeView]) -> list[str | None]:
    """Return a list with the ID of the node that owns each hash slot, or None for an unassigned slot.

    If several nodes report owning a slot, the one with the highest config epoch wins, as in Redis.
    """
    claims: dict[tuple[str, str], int] = {}
    views = list(views)
    reachable_ids = {view.id for view in views}
    for view in views:
        for name, known in view.entries.items():
            # Trust a reachable node about its own slots, because its peers may have stale information.
            for text in known.slots if name == view.id or name not in reachable_ids else []:
                claims[name, text] = max(known.epoch, claims.get((name, text), -1))
    found: list[str | None] = [None] * slots.COUNT
    # Apply the highest epoch last. On a tie the smaller ID wins, because that node increments its epoch.
    for name, text in sorted(sorted(claims, reverse=True), key=lambda claim: claims[claim]):
        first, _sep, last = text.partition("-")
        found[int(first) : int(last or first) + 1] = [name] * (int(last or first) + 1 - int(first))
    return found
