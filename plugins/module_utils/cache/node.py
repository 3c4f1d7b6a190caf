"""Keys at one node of a cluster, which answers for those of its own slots alone, and only while it has them."""

import re

from ..redis.cluster import nodes, slots
from ..redis.connection import redis


def held(client):
    """Return the cluster's nodes.Held of a server, None where it is in no cluster."""
    if not int(client.info("cluster").get("cluster_enabled", 0)):
        return None
    return nodes.held(client.execute_command("CLUSTER", "NODES").decode())


def redirects(error):
    """Whether an error says that another node has the key: MOVED or ASK, which newer versions of redis-py take off."""
    return type(error).__name__ in ("MovedError", "AskError") or bool(re.search(r"\b(MOVED|ASK) \d+ ", str(error)))


def answers(client, commands):
    """Return the answers to commands of one key each, None where another node has it.

    A replica answers after READONLY, and a node that is only just getting a slot after ASKING; others mind neither.
    """
    pipeline = client.pipeline(transaction=False)
    pipeline.execute_command("READONLY")
    for words in commands:
        pipeline.execute_command("ASKING")
        pipeline.execute_command(*words)
    found = [None if redirects(each) else each for each in pipeline.execute(raise_on_error=False)[2::2]]
    for each in found:
        if isinstance(each, redis.RedisError):
            raise each
    return found


class Node:
    """Stands for a client where keys are dropped: of several keys at once, each is a command of its own.

    Keys of slots that the node neither has nor is getting are left behind by a move that went wrong, and are nobody's.
    """

    def __init__(self, client, its):
        self._client, self._slots = client, its.own | its.getting

    def exists(self, key):
        return sum(each or 0 for each in answers(self._client, [("EXISTS", key)]))

    def scan(self, **options):
        cursor, keys = self._client.scan(**options)
        return cursor, [key for key in keys if slots.of_key(key) in self._slots]

    def unlink(self, *keys):
        return sum(each or 0 for each in answers(self._client, [("UNLINK", key) for key in keys]))
