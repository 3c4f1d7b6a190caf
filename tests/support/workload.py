"""The test data for Redis: what applications write, on any server from Redis 6.0 on, and on Valkey.

    expected = workload.write(primary)
    primary.service.restart()
    workload.assert_content(primary, expected)
    workload.wait_for_content(replicas, expected)

The workload has every data type in each of its encodings, transactions, scripts, a function library, streams with
consumer groups, binary keys and values, expiry of keys and of hash fields, and several databases. It omits what a
server lacks. No key expires within a day.

`servers` is one server or a list: redis-py clients, local Servers or Instances. For a Cluster, pass all its nodes.
The comparison is in content.py.
"""

import itertools
import random
import re
import time
from dataclasses import dataclass

from content import Content, as_list, assert_content, assert_same, list_differences, read, wait_for_content
from raw_connection import RawConnection
from redis.crc import key_slot

__all__ = ["Content", "assert_content", "assert_same", "list_differences", "read", "wait_for_content", "write"]

KEYS = 200
PREFIX = "user_profile"
DATABASES = (0, 0, 0, 3, 0, 0, 0, 15)
BINARY = b"\x00\xff\r\n\x80 '\""
DAY_MS = 86_400_000
# More elements than any compact encoding holds by default.
MANY = 600

WRITES = "redis.call('SET', KEYS[1], ARGV[1]); redis.call('RPUSH', KEYS[2], ARGV[1]); return 1"
LIBRARY = "#!lua name={name}\nredis.register_function('{name}', function(KEYS, ARGV) {writes} end)"


@dataclass(frozen=True)
class _Group:
    """Keys in one slot and one database, and the commands that write them."""

    keys: list
    commands: list


def write(
    servers, keys=KEYS, *, prefix=PREFIX, value_bytes=16, databases=True, functions=True, field_expiry=True, login=None
):
    """Write exactly `keys` keys that start with `prefix` and a colon, and return the servers' whole Content.

    Use another prefix to add to earlier data. Every kind of data is present from 40 keys on. Each key beyond
    those has an incompressible value of `value_bytes`. Without `databases`, all keys are in database 0. Without
    `functions`, no library is written or read. `login` is {"username": ..., "password": ...} of the user that writes.

    Servers outside a Cluster must be one primary. If only some primaries of a Cluster are given, they get all the keys.
    A hash tag in `prefix` puts all keys into one slot, whose owner must be among `servers`.
    """
    servers = as_list(servers)
    owners = _find_slot_owners(servers)
    with RawConnection(servers[0]) as connection:
        builder = _Builder(connection, prefix, value_bytes, functions, field_expiry)
        last_database = 0 if owners or not databases else _count_databases(connection) - 1
    assert owners or len(servers) == 1, "write to one primary, or to the nodes of a Cluster"

    def find_owner(number):
        return owners.get(key_slot(f"{prefix}:{{{number}}}".encode())) if owners else 0

    commands = {index: [] for index in set(owners.values()) or {0}}
    numbers = (number for number in itertools.count() if find_owner(number) is not None)
    selected = 0
    for kind, number in zip(builder.list_kinds(), numbers):
        if keys == 0:
            break
        group = builder.build(kind, number)
        if len(group.keys) > keys:
            continue
        keys -= len(group.keys)
        queue = commands[find_owner(number)]
        if (database := min(DATABASES[number % len(DATABASES)], last_database)) != selected:
            queue.append(("SELECT", selected := database))
        queue += group.commands
    for index, queue in commands.items():
        # An application's user may call functions, but not load them.
        with RawConnection(servers[index]) as connection:
            connection.call_all(builder.load_library())
        with RawConnection(servers[index], login) as connection:
            connection.call_all(queue)
    return read(servers, functions)


def _find_slot_owners(servers):
    """Return {slot: index in `servers`}, which is empty outside a Cluster."""
    owners = {}
    for index, server in enumerate(servers):
        with RawConnection(server) as connection:
            fields = connection.describe_cluster_node() or []
        for first, _dash, last in (field.partition("-") for field in fields[8:] if not field.startswith("[")):
            owners |= dict.fromkeys(range(int(first), int(last or first) + 1), index)
    return owners


def _count_databases(connection):
    return int(connection.call("CONFIG", "GET", "databases")[1])


def _interleave(*columns):
    return [value for row in zip(*columns) for value in row]


class _Builder:
    """Builds the commands that one server supports."""

    def __init__(self, connection, prefix, value_bytes, functions, field_expiry):
        self.prefix, self.value_bytes = prefix, value_bytes
        self.has_field_expiry = field_expiry and connection.has_command("HPEXPIREAT")
        self.library = re.sub(r"\W", "_", prefix) if functions and connection.has_command("FCALL") else None
        self.random = random.Random(prefix)
        self.expiry = int(time.time() * 1000) + 2 * DAY_MS

    def load_library(self):
        code = LIBRARY.format(name=self.library, writes=WRITES)
        return [("FUNCTION", "LOAD", "REPLACE", code)] if self.library else []

    def list_kinds(self):
        """Return an endless sequence: each kind once, and then those that have a value of `value_bytes`."""
        repeated = ["transaction", "string", "script", "hash", "set", "zset", "function", "list", "stream", "binary"]
        once = ["consumed_stream", "empty_stream", "expiring_fields", "large_expiring_fields", "integer", "empty"]
        once += ["large_string", "large_hash", "large_set", "large_zset", "large_list", "integer_set"]
        once += ["bitmap", "sparse_hyperloglog", "dense_hyperloglog", "geo", "random_pop"]
        return itertools.chain(repeated, once, itertools.cycle([*repeated, "string"]))

    def build(self, kind, number):
        key = f"{self.prefix}:{{{number}}}.{kind}".encode() + (BINARY if kind == "binary" else b"")
        if kind in ("transaction", "script", "function"):
            keys = [key, key + b".log"]
            commands = self._write_atomically(kind, *keys)
        else:
            keys = [key]
            commands = self._write_stream(kind, key) if kind.endswith("_stream") else self._write_key(kind, key)
        if number % 2:
            commands.append(("PEXPIREAT", key, self.expiry + 10_000 * number))
        return _Group(keys, [("DEL", *keys), *commands])

    def _make_value(self):
        return self.random.randbytes(self.value_bytes)

    def _write_atomically(self, kind, key, log):
        # Together, the two keys have twice `value_bytes`.
        value = self._make_value()
        if kind == "transaction":
            return [("MULTI",), ("SET", key, value), ("RPUSH", log, self._make_value()), ("EXEC",)]
        if kind == "function" and self.library:
            return [("FCALL", self.library, 2, key, log, value)]
        return [("EVAL", WRITES, 2, key, log, value)]

    def _write_key(self, kind, key):
        if kind.startswith(("large_", "dense_")):
            return self._write_large_key(kind, key)
        value = self._make_value()
        return {
            "string": [("SET", key, value)],
            "binary": [("SET", key, BINARY + value)],
            "hash": [("HSET", key, "value", value, BINARY, "", "visits", 1), ("HINCRBY", key, "visits", 2)],
            "set": [("SADD", key, value, BINARY)],
            "zset": [("ZADD", key, 1 / 3, value, "-inf", BINARY, 2**53, "large")],
            "list": [("RPUSH", key, value, BINARY, 7, 7)],
            "stream": [("XADD", key, "1-1", "value", value)],
            "integer": [("INCRBY", key, 2**40), ("DECR", key)],
            "empty": [("SET", key, "")],
            "integer_set": [("SADD", key, -1, 0, 2**40)],
            "bitmap": [("SETBIT", key, 1001, 1), ("BITFIELD", key, "INCRBY", "u8", 8, 200)],
            "sparse_hyperloglog": [("PFADD", key, "a", "b")],
            "geo": [("GEOADD", key, 13.4, 52.5, "Berlin", -9.1, 38.7, "Lisbon")],
            "random_pop": [("SADD", key, *"abcdefgh"), ("SPOP", key, 3)],
            "expiring_fields": [("HSET", key, "stays", 1, "1", value), *self._expire_field(key, "1")],
        }[kind]

    def _write_large_key(self, kind, key):
        numbers = range(MANY)
        hash_fields = ("HSET", key, *_interleave(numbers, reversed(numbers)))
        return {
            "large_string": [("SET", key, "compressible " * 100), ("APPEND", key, BINARY)],
            "large_hash": [hash_fields],
            "large_expiring_fields": [hash_fields, *self._expire_field(key, "1")],
            "large_set": [("SADD", key, *numbers)],
            "large_zset": [("ZADD", key, *_interleave((each / 7 for each in numbers), numbers))],
            "large_list": [("RPUSH", key, *(f"element {each:012}" for each in numbers))],
            "dense_hyperloglog": [("PFADD", key, *range(4 * MANY))],
        }[kind]

    def _expire_field(self, key, field):
        return [("HPEXPIREAT", key, self.expiry, "FIELDS", 1, field)] if self.has_field_expiry else []

    def _write_stream(self, kind, key):
        if kind == "empty_stream":
            return [("XADD", key, "5-5", "a", 1), ("XGROUP", "CREATE", key, "idle", "$"), ("XDEL", key, "5-5")]
        return [
            # A node of a stream has 100 entries.
            *(("XADD", key, f"{number}-1", "number", number, BINARY, BINARY) for number in range(1, 121)),
            ("XGROUP", "CREATE", key, "mailers", 0),
            ("XGROUP", "CREATE", key, "auditors", "100-1"),
            ("XREADGROUP", "GROUP", "mailers", "alice", "COUNT", 5, "STREAMS", key, ">"),
            ("XREADGROUP", "GROUP", "mailers", "bob", "COUNT", 3, "STREAMS", key, ">"),
            ("XREADGROUP", "GROUP", "auditors", "carol", "COUNT", 1, "STREAMS", key, ">"),
            ("XACK", key, "mailers", "1-1", "6-1"),
            ("XCLAIM", key, "mailers", "bob", 0, "2-1"),
            ("XDEL", key, "50-1"),
        ]
