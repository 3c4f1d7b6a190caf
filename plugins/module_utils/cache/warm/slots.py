"""Select the keys to warm on a server: all keys, or in Redis Cluster the keys of its slots."""

from __future__ import annotations

from ...redis.cluster import nodes
from ...redis.cluster.slots import COUNT, compute_key_slot, convert_to_ranges
from ...redis.connection import Connection
from ...redis.replies import Kind, classify
from .sources import Source


class Slots:
    """The hash slots that a server owns when warming starts. `divided` is true in Redis Cluster."""

    def __init__(self, connection: Connection) -> None:
        self.divided = connection.info("cluster").is_set("cluster_enabled")
        self._own = (
            nodes.parse_slot_ownership(connection.call("CLUSTER", "NODES").decode()).own
            if self.divided
            else frozenset()
        )

    def format_ranges(self) -> list[str]:
        """Return the slot ranges in CLUSTER NODES syntax. A server outside a cluster has all slots."""
        return convert_to_ranges(self._own) if self.divided else convert_to_ranges(range(COUNT))

    def owns_key(self, key: bytes) -> bool:
        return not self.divided or compute_key_slot(key) in self._own

    def build_checkpoint_id(self, source: Source) -> str:
        """Return a string that identifies the cache warming's data source and this node's hash slots.

        The string is saved with the progress. If it differs at the next run, warming starts over instead of resuming,
        because rows that were skipped for other nodes may now belong to this node.
        """
        return " ".join([source.digest, *convert_to_ranges(self._own)])

    def is_migration_error(self, text: str) -> bool:
        """Return whether an error means that the key's slot has migrated or is migrating."""
        return self.divided and classify(text) in (Kind.MOVED, Kind.ASK)
