"""Move slots with their keys from one primary to another while clients work.

A slot is marked at both ends, its keys go in batches, then the target claims it: an order in which each moment has one
owner (https://redis.io/docs/latest/operate/oss_and_stack/reference/cluster-spec/#live-reconfiguration). A key blocks
both servers while it goes, so batches are as large as they go within some milliseconds.
"""

from __future__ import annotations

import base64
import json
import os
import time

from ansible_collections.cistern.core.plugins.module_utils.redis import client as redis_server
from ansible_collections.cistern.core.plugins.module_utils.redis import value as redis_value
from ansible_collections.cistern.core.plugins.module_utils.redis.cluster.observe import Nodes

# Seconds that a batch may block the servers, and how often it may be so: at most half of the time.
AIM, SHARE = 0.003, 0.5
MOST_KEYS = 500
# Milliseconds without progress after which the source gives a batch up; both keep their keys then.
PATIENCE = 60000
# Where values are kept that gave way to what clients saw: lines of JSON, the value as DUMP says it, in base64.
ASIDE = "/var/lib/cistern/redis-cluster-replaced.jsonl"


class Mover:
    """Moves slots between two primaries, by connections that wait as long as a batch may last."""

    def __init__(self, nodes: Nodes, source: str, target: str, ids):
        self.source, self.target = (nodes.connect(each, 2 * PATIENCE / 1000) for each in (source, target))
        self._ids = {"source": ids[source], "target": ids[target]}
        address, port = target.rsplit(" ", 1)
        password = next((each for each in nodes.passwords if each), "")
        self._to = [address, port, "", 0, PATIENCE]
        # whom the target takes for the toolkit
        user = self.target.execute_command("ACL", "WHOAMI")
        self._login = ["AUTH2", user, password] if password else []
        self._batch = 10
        # slots between two looks at the clock
        self.chunk = 64
        # what an operator has to know
        self.notes: list[str] = []

    def close(self):
        self.source.close()
        self.target.close()

    def move(self, slots: list[int]) -> None:
        """Move slots with their keys. Those with few are open together, which costs fewer exchanges."""
        counts = self.source.many([("CLUSTER", "COUNTKEYSINSLOT", slot) for slot in slots])
        together: list[int] = []
        keys = 0
        for slot, count in zip(slots, map(int, counts)):
            if together and keys + count > MOST_KEYS:
                self._move(together)
                together, keys = [], 0
            together.append(slot)
            keys += count
        self._move(together)

    def _move(self, slots):
        source, target = self._ids["source"], self._ids["target"]
        # the target first: it would refuse whom the source sends to it
        self.target.many([("CLUSTER", "SETSLOT", slot, "IMPORTING", source) for slot in slots])
        self.source.many([("CLUSTER", "SETSLOT", slot, "MIGRATING", target) for slot in slots])
        # from here on the source gets no new key in them
        for slot, count in zip(slots, self.source.many([("CLUSTER", "COUNTKEYSINSLOT", slot) for slot in slots])):
            self.keys(slot, int(count))
        # the target first, so that no slot is without an owner
        claims = [("CLUSTER", "SETSLOT", slot, "NODE", target) for slot in slots]
        self.target.many(claims)
        try:
            self.source.many(claims)
        except redis_server.RedisError as error:
            # one that has heard of it and has no slot left is a replica by then: "Please use SETSLOT only with masters"
            if "SETSLOT only with" not in str(error):
                raise

    def keys(self, slot: int, count: int) -> None:
        """Send so many keys of a slot to the target, as fast as the clients of both do not mind."""
        while count > 0:
            keys = self.source.execute_command("CLUSTER", "GETKEYSINSLOT", slot, min(self._batch, count))
            if not keys:
                return
            began = time.monotonic()
            try:
                self.source.execute_command("MIGRATE", *self._to, *self._login, "KEYS", *keys)
            except redis_server.RedisError as error:
                if "BUSYKEY" not in str(error):
                    raise
                self._replace(keys)
            count -= len(keys)
            took = time.monotonic() - began
            self._batch = max(1, min(MOST_KEYS, int(len(keys) * min(2.0, AIM / max(took, 1e-6))) + 1))
            time.sleep(took * (1 - SHARE) / SHARE)

    def strays(self, slot: int) -> None:
        """Send keys of a slot to the target, which serves it: of a key that it has, its value is what clients see."""
        self.target.execute_command("CLUSTER", "SETSLOT", slot, "STABLE")
        # a node takes commands for a slot of another one only while it is marked
        self.source.execute_command("CLUSTER", "SETSLOT", slot, "IMPORTING", self._ids["target"])
        while True:
            keys = self.source.execute_command("CLUSTER", "GETKEYSINSLOT", slot, MOST_KEYS)
            if not keys:
                break
            try:
                self.source.execute_command("MIGRATE", *self._to, *self._login, "KEYS", *keys)
            except redis_server.RedisError as error:
                if "BUSYKEY" not in str(error):
                    raise
                for key in keys:
                    self._drop(key)
        self.source.execute_command("CLUSTER", "SETSLOT", slot, "STABLE")

    def _drop(self, key):
        """Drop a key that the target has, too."""
        if not self._asking(self.target, "EXISTS", key):
            return
        self._compare(key, self.source)
        self._asking(self.source, "DEL", key)

    def _replace(self, keys):
        """Replace keys that the target has already: what serves a slot has the value that clients see."""
        for key in keys:
            if not self._is_there(key):
                continue
            self._compare(key, self.target)
            self.source.execute_command("MIGRATE", *self._to, "REPLACE", *self._login, "KEYS", key)

    def _is_there(self, key) -> bool:
        """Whether the source has a key; of a slot that it gives away, it sends others to the target."""
        try:
            return bool(self.source.execute_command("EXISTS", key))
        except redis_server.RedisError as error:
            if not str(error).startswith("ASK "):
                raise
            return False

    def _compare(self, key, goes):
        """Set the value aside that `goes`, unless both are known to be the same."""
        one, other = (self._digest(each, key) for each in (self.source, self.target))
        if one != other or not one:
            self._set_aside(goes, key)

    def _set_aside(self, client, key):
        """Write down a value that is about to go: a failover in the middle of a move has left two of one key."""
        value = self._asking(client, "DUMP", key)
        if value is None:
            return
        encoded = {
            name: base64.b64encode(text.encode(errors="surrogateescape"))
            for name, text in (("key", key), ("dump", value))
        }
        os.makedirs(os.path.dirname(ASIDE), exist_ok=True)
        with open(os.open(ASIDE, os.O_WRONLY | os.O_APPEND | os.O_CREAT, 0o600), "a", encoding="ascii") as file:
            file.write(json.dumps({name: each.decode() for name, each in encoded.items()}) + "\n")
        self.notes.append(
            f"[CLUSTER_KEY_CONFLICT] the key {key!r} had two values: what clients saw stays, the other one is in "
            f"{ASIDE}"
        )

    def _digest(self, client, key):
        return redis_value.digest(lambda *words: self._asking(client, *words), key)

    @staticmethod
    def _asking(client, *words):
        """Ask for a key of a slot that the node imports; who serves it minds no ASKING."""
        client.execute_command("ASKING")
        return client.execute_command(*words)
