"""Send the keys of a server that has loaded a backup to the nodes of a cluster that serve their slots."""

from __future__ import annotations

import time

from ansible_collections.cistern.core.plugins.module_utils.host.errors import Failed
from ansible_collections.cistern.core.plugins.module_utils.redis import client as redis_server
from ansible_collections.cistern.core.plugins.module_utils.redis import value
from ansible_collections.cistern.core.plugins.module_utils.redis.cluster import shape
from ansible_collections.cistern.core.plugins.module_utils.redis.cluster import slots as redis_slots
from ansible_collections.cistern.core.plugins.module_utils.redis.cluster.observe import Nodes
from ansible_collections.cistern.core.plugins.module_utils.redis.restore.server import pages
from ansible_collections.cistern.core.plugins.module_utils.redis.restore.shards.users import USER

# Milliseconds without progress after which the server gives a batch up.
PATIENCE = 60000
# How long a batch is tried again while a primary is gone: its replica takes over.
AWAY_SECONDS = 120
# Values that are compared; a larger one would keep the server busy for longer than anybody should notice.
SAMPLES, LARGEST = 200, 1 << 20


class Sender:
    """Sends as the user that may write; it knows who serves each slot, and looks again where that has changed."""

    def __init__(self, nodes: Nodes, password: str):
        self.nodes, self._login = nodes, ["AUTH2", USER, password]
        self._serving: list[str] = []

    def serving(self) -> list[str]:
        """Return the endpoint that serves each slot. Raises Failed where one is served by nobody who is declared."""
        if not self._serving:
            views = shape.answering(self.nodes.observe())
            endpoints = {view["id"]: endpoint for endpoint, view in views.items()}
            found = [endpoints.get(owner or "", "") for owner in shape.owners(views.values())]
            nobodys = redis_slots.ranges(slot for slot, endpoint in enumerate(found) if not endpoint)
            if nobodys:
                raise Failed(
                    f"[CLUSTER_SLOTS_UNCOVERED] {redis_slots.shown(nobodys)} are served by no node of the inventory "
                    "that answers"
                )
            self._serving = found
        return self._serving

    def send(self, source, slots: list[str]) -> int:
        """Send all keys of these slots, whatever is there in their place; return how many there were."""
        wanted, count = set(redis_slots.expanded(slots)), 0
        for page in pages(source):
            keys = {key: redis_slots.of_key(key.encode(errors="surrogateescape")) for key in page}
            keys = {key: slot for key, slot in keys.items() if slot in wanted}
            count += len(keys)
            until = time.monotonic() + AWAY_SECONDS
            while keys:
                keys = self._batches(source, keys, until)
        return count

    def _batches(self, source, keys, until):
        """Send keys, {key: slot}, to each of their nodes at once; return those that are still to be sent."""
        batches: dict[str, list[str]] = {}
        for key, slot in keys.items():
            batches.setdefault(self.serving()[slot], []).append(key)
        for endpoint, batch in batches.items():
            try:
                address, port = endpoint.rsplit(" ", 1)
                to = [address, port, "", 0, PATIENCE, "COPY", "REPLACE", *self._login]
                source.execute_command("MIGRATE", *to, "KEYS", *batch)
            except (redis_server.RedisError, ValueError) as error:
                if time.monotonic() > until:
                    raise Failed(
                        f"[RESTORE_KEY_TRANSFER_FAILED] {self.nodes.hosts.get(endpoint, 'nobody')} does not take its "
                        f"keys: {error}"
                    ) from error
                self._serving = []
                time.sleep(1)
                continue
            for key in batch:
                del keys[key]
        return keys

    def compare(self, source, slots: list[str]) -> None:
        """Raise Failed where one of some keys has another value than in the backup."""
        wanted = set(redis_slots.expanded(slots))
        for _each in range(min(SAMPLES, int(source.execute_command("DBSIZE")))):
            key = source.execute_command("RANDOMKEY")
            if key is None:
                return
            slot = redis_slots.of_key(key.encode(errors="surrogateescape"))
            if slot not in wanted or int(source.execute_command("MEMORY", "USAGE", key) or 0) > LARGEST:
                continue
            client = self.nodes.client(self.serving()[slot])
            one, other = (value.digest(each.execute_command, key) for each in (source, client))
            if one != other and one and value.digest(source.execute_command, key) == one:
                raise Failed(f"[RESTORE_VALUE_MISMATCH] {key} is another value than that of the backup")

    def functions(self, source, policy="FLUSH") -> str:
        """Copy the source's function libraries (Redis 7.0 and later) to each primary with a FUNCTION RESTORE policy.

        Return the server's error if another library already defines one of the functions, otherwise ''.
        """
        try:
            dumped = source.execute_command("FUNCTION", "DUMP")
        except redis_server.RedisError:
            return ""
        try:
            for endpoint in dict.fromkeys(self.serving()):
                self.writer(endpoint).execute_command("FUNCTION", "RESTORE", dumped, policy)
        except redis_server.RedisError as error:
            if "already exists" not in str(error):
                raise
            return str(error)
        return ""

    def empty(self) -> None:
        for endpoint in dict.fromkeys(self.serving()):
            self.writer(endpoint).execute_command("FLUSHALL", "ASYNC")

    def writer(self, endpoint):
        """Return a connection of the user that may write."""
        address, port = endpoint.rsplit(" ", 1)
        return redis_server.Client(address, int(port), username=USER, password=self._login[-1])

    def keys(self) -> int:
        """Return how many keys the cluster has."""
        return sum(int(self.nodes.command(each, "DBSIZE")) for each in dict.fromkeys(self.serving()))
