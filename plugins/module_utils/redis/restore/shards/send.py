"""Send the keys from a temporary server to the cluster nodes that own their slots."""

from __future__ import annotations

from ....host import wait
from ....host.errors import Failed
from ....host.findings import Finding
from ...cluster.observe import Nodes
from ...cluster.slots import compute_key_slot, convert_to_ranges, expand_ranges, format_ranges
from ...connection import Client, RedisError
from ..server import has_different_value, sample_keys, scan_keys_in_batches
from .users import USER

# The idle timeout of MIGRATE in milliseconds.
MIGRATE_TIMEOUT_MS = 60000
# How long to retry a batch, which allows a replica to replace a failed primary.
RETRY_SECONDS = 120


class Sender:
    """Writes restored keys to the Redis Cluster nodes that own their slots. Refreshes the slot map after an error."""

    def __init__(self, nodes: Nodes, password: str) -> None:
        self.nodes, self.password = nodes, password
        self._serving: list[str] = []

    def list_slot_owners(self) -> list[str]:
        """Return the endpoint of each hash slot's owner.

        Raises Failed if a slot has no owner that is reachable and in the inventory.
        """
        if not self._serving:
            cluster = self.nodes.query_all_nodes()
            endpoints = {view.id: endpoint for endpoint, view in cluster.reachable.items()}
            found = [endpoints.get(owner or "", "") for owner in cluster.compute_slot_owners()]
            uncovered = convert_to_ranges(slot for slot, endpoint in enumerate(found) if not endpoint)
            if uncovered:
                raise Failed(
                    Finding(
                        "CLUSTER_SLOTS_UNCOVERED",
                        f"no reachable node in the inventory serves {format_ranges(uncovered)}",
                    )
                )
            self._serving = found
        return self._serving

    def copy_keys_to_cluster(self, source: Client, slots: list[str]) -> int:
        """Copy the backup's keys in the hash slot ranges `slots` to the cluster. Return the number of keys copied.

        Existing keys with the same names are replaced.
        """
        wanted, count = set(expand_ranges(slots)), 0
        for page in scan_keys_in_batches(source):
            keys = {key: compute_key_slot(key.encode(errors="surrogateescape")) for key in page}
            keys = {key: slot for key, slot in keys.items() if slot in wanted}
            count += len(keys)
            self._send_with_retries(source, keys)
        return count

    def _send_with_retries(self, source: Client, keys: dict[str, int]) -> None:
        for _elapsed in wait.poll(RETRY_SECONDS, 1):
            failure = self._migrate_keys_to_slot_owners(source, keys)
            if not failure:
                return
            self._serving = []
        raise Failed(failure)

    def _migrate_keys_to_slot_owners(self, source: Client, keys: dict[str, int]) -> Finding | None:
        """Send `keys` ({key: slot}) with one MIGRATE per node, and remove the sent ones. Return the last error."""
        batches: dict[str, list[str]] = {}
        for key, slot in keys.items():
            batches.setdefault(self.list_slot_owners()[slot], []).append(key)
        failure = None
        for endpoint, batch in batches.items():
            try:
                address, port = endpoint.rsplit(" ", 1)
                to = [address, port, "", 0, MIGRATE_TIMEOUT_MS, "COPY", "REPLACE", "AUTH2", USER, self.password]
                source.execute_command("MIGRATE", *to, "KEYS", *batch)
            except (RedisError, ValueError) as error:
                host = self.nodes.hosts.get(endpoint, "an unknown node")
                failure = Finding("RESTORE_KEY_TRANSFER_FAILED", f"cannot send keys to {host}: {error}")
                continue
            for key in batch:
                del keys[key]
        return failure

    def compare_sampled_values_with_backup(self, source: Client, slots: list[str]) -> None:
        """Compare a random sample of restored values in the cluster with the backup. Raises Failed on a mismatch."""
        wanted = set(expand_ranges(slots))
        for key in sample_keys(source, int(source.execute_command("DBSIZE"))):
            slot = compute_key_slot(key.encode(errors="surrogateescape"))
            if slot in wanted and has_different_value(source, self.nodes.client(self.list_slot_owners()[slot]), key):
                raise Failed(Finding("RESTORE_VALUE_MISMATCH", f"the value of {key} differs from the backup"))

    def copy_functions(self, source: Client, policy: str = "FLUSH") -> str:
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

    def connect_as_restore_user(self, endpoint: str) -> Client:
        """Return a connection to a node as the temporary ACL user that may write during the restore."""
        address, port = endpoint.rsplit(" ", 1)
        return Client(address, int(port), username=USER, password=self.password)

    def count_keys(self) -> int:
        """Return the number of keys in the cluster."""
        return sum(int(self.nodes.command(each, "DBSIZE")) for each in dict.fromkeys(self.list_slot_owners()))
