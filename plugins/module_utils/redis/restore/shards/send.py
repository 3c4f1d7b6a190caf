"""Send the keys from a temporary server to the cluster nodes that own their slots."""

from __future__ import annotations

import time

from ....host.errors import Failed
from ....host.findings import Finding
from ... import runtime
from ...cluster import cluster_state
from ...cluster import slots as redis_slots
from ...cluster.observe import Nodes
from ...connection import Client, RedisError
from ..server import scan_keys_in_batches
from .users import USER

# The idle timeout of MIGRATE in milliseconds.
MIGRATE_TIMEOUT_MS = 60000
# How long to retry a batch, which allows a replica to replace a failed primary.
RETRY_SECONDS = 120
# The number of values to compare, and their maximum size in bytes. Reading a larger value would block the server.
SAMPLES, MAX_SAMPLE_BYTES = 200, 1 << 20


class Sender:
    """Writes restored keys to the Redis Cluster nodes that own their slots. Refreshes the slot map after an error."""

    def __init__(self, nodes: Nodes, password: str):
        self.nodes, self._login = nodes, ["AUTH2", USER, password]
        self._serving: list[str] = []

    def list_slot_owners(self) -> list[str]:
        """Return the endpoint of each hash slot's owner.

        Raises Failed if a slot has no owner that is reachable and in the inventory.
        """
        if not self._serving:
            views = cluster_state.select_reachable_nodes(self.nodes.query_all_nodes())
            endpoints = {view["id"]: endpoint for endpoint, view in views.items()}
            found = [endpoints.get(owner or "", "") for owner in cluster_state.compute_slot_owners(views.values())]
            uncovered = redis_slots.convert_to_ranges(slot for slot, endpoint in enumerate(found) if not endpoint)
            if uncovered:
                raise Failed(
                    Finding(
                        "CLUSTER_SLOTS_UNCOVERED",
                        f"no reachable node in the inventory serves {redis_slots.format_ranges(uncovered)}",
                    )
                )
            self._serving = found
        return self._serving

    def copy_keys_to_cluster(self, source, slots: list[str]) -> int:
        """Copy the backup's keys in the hash slot ranges `slots` to the cluster. Return the number of keys copied.

        Existing keys with the same names are replaced.
        """
        wanted, count = set(redis_slots.expand_ranges(slots)), 0
        for page in scan_keys_in_batches(source):
            keys = {key: redis_slots.compute_key_slot(key.encode(errors="surrogateescape")) for key in page}
            keys = {key: slot for key, slot in keys.items() if slot in wanted}
            count += len(keys)
            until = time.monotonic() + RETRY_SECONDS
            while keys:
                keys = self._migrate_keys_to_slot_owners(source, keys, until)
        return count

    def _migrate_keys_to_slot_owners(self, source, keys, until):
        """Send `keys` ({key: slot}) to their slot owners with one MIGRATE per node. Return the keys to retry."""
        batches: dict[str, list[str]] = {}
        for key, slot in keys.items():
            batches.setdefault(self.list_slot_owners()[slot], []).append(key)
        for endpoint, batch in batches.items():
            try:
                address, port = endpoint.rsplit(" ", 1)
                to = [address, port, "", 0, MIGRATE_TIMEOUT_MS, "COPY", "REPLACE", *self._login]
                source.execute_command("MIGRATE", *to, "KEYS", *batch)
            except (RedisError, ValueError) as error:
                if time.monotonic() > until:
                    raise Failed(
                        Finding(
                            "RESTORE_KEY_TRANSFER_FAILED",
                            f"cannot send keys to {self.nodes.hosts.get(endpoint, 'an unknown node')}: {error}",
                        )
                    ) from error
                self._serving = []
                time.sleep(1)
                continue
            for key in batch:
                del keys[key]
        return keys

    def compare_sampled_values_with_backup(self, source, slots: list[str]) -> None:
        """Compare a random sample of restored values in the cluster with the backup. Raises Failed on a mismatch."""
        wanted = set(redis_slots.expand_ranges(slots))
        for _each in range(min(SAMPLES, int(source.execute_command("DBSIZE")))):
            key = source.execute_command("RANDOMKEY")
            if key is None:
                return
            slot = redis_slots.compute_key_slot(key.encode(errors="surrogateescape"))
            if slot not in wanted or int(source.execute_command("MEMORY", "USAGE", key) or 0) > MAX_SAMPLE_BYTES:
                continue
            client = self.nodes.client(self.list_slot_owners()[slot])
            one, other = (runtime.hash_value(each.execute_command, key) for each in (source, client))
            if one != other and one and runtime.hash_value(source.execute_command, key) == one:
                raise Failed(Finding("RESTORE_VALUE_MISMATCH", f"the value of {key} differs from the backup"))

    def copy_functions(self, source, policy="FLUSH") -> str:
        """Copy the backup's Redis function libraries to each primary, using FUNCTION RESTORE with the given `policy`.

        Return the server's error if another library already defines one of the functions, otherwise ''.
        """
        try:
            dumped = source.execute_command("FUNCTION", "DUMP")
        except RedisError:
            return ""
        try:
            for endpoint in dict.fromkeys(self.list_slot_owners()):
                self.connect_as_restore_user(endpoint).execute_command("FUNCTION", "RESTORE", dumped, policy)
        except RedisError as error:
            if "already exists" not in str(error):
                raise
            return str(error)
        return ""

    def flush_all_primaries(self) -> None:
        for endpoint in dict.fromkeys(self.list_slot_owners()):
            self.connect_as_restore_user(endpoint).execute_command("FLUSHALL", "ASYNC")

    def connect_as_restore_user(self, endpoint):
        """Return a connection to a node as the temporary ACL user that may write during the restore."""
        address, port = endpoint.rsplit(" ", 1)
        return Client(address, int(port), username=USER, password=self._login[-1])

    def count_keys(self) -> int:
        """Return the number of keys in the cluster."""
        return sum(int(self.nodes.command(each, "DBSIZE")) for each in dict.fromkeys(self.list_slot_owners()))
