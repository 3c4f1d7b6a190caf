"""Convert rows from a file or SQL query into Redis commands for cache warming, and limit their rate and memory use."""

from __future__ import annotations

import json
import random
import time
from collections.abc import Callable, Mapping, Sequence

from ...host.findings import Finding
from ...redis.connection import Connection, pack_command
from ...redis.replies import Kind
from ..key_patterns import Pattern
from ..policy import Family
from .sources import Row
from .spec import Outcome

# Writes a collection and its TTL atomically, keeping or replacing an existing key. A Lua call accepts only a few
# thousand arguments, so long collections are written in chunks.
SCRIPT = """
if ARGV[1] == 'keep' then
  if redis.call('EXISTS', KEYS[1]) == 1 then return 0 end
else
  redis.call('DEL', KEYS[1])
end
for first = 4, #ARGV, 1000 do
  redis.call(ARGV[2], KEYS[1], unpack(ARGV, first, math.min(first + 999, #ARGV)))
end
redis.call('PEXPIRE', KEYS[1], ARGV[3])
return 1
"""
WRITERS = {"hash": "HSET", "list": "RPUSH", "set": "SADD", "zset": "ZADD"}
TYPES = ("string", *WRITERS)
# Conservative estimates of the server's overhead per key and per element, in bytes.
KEY_COSTS, ELEMENT_COSTS = 160, 64


class InvalidRow(Exception):
    """A source row cannot be converted into a Redis key and value."""


class EmptyRow(Exception):
    """A row from the warming source has no value to cache. It is skipped and does not count as an error."""


class Packer:
    """Encodes rows from a warming source (a file or an SQL query) as Redis write commands in wire format (RESP).

    `script` is the SHA of SCRIPT, which writes collection types such as hashes, or for renewals of renewal.SCRIPT.
    """

    def __init__(self, family: Family, script: str = "", chance: Callable[[], float] = random.random) -> None:
        pattern = Pattern(family.key)
        self.names, self._build_key = pattern.names, _make_key_builder(pattern)
        self.type, self._script, self._chance = family.type, script, chance
        self._keeps_existing = not family.replaces_existing_keys
        self._mode = "keep" if self._keeps_existing else "replace"
        self._max_ttl_ms = family.ttl * 1000
        self._jitter_ms = self._max_ttl_ms - round(family.shortest_ttl * 1000)
        self._tail = b"$2\r\nNX\r\n" if self._keeps_existing else b""
        self._head = b"*%d\r\n$3\r\nSET\r\n" % (6 if self._keeps_existing else 5)

    def build_key_for_row(self, row: Row) -> bytes:
        """Return the Redis key (bytes) for a source row."""
        try:
            return self._build_key(row)
        except KeyError as error:
            raise InvalidRow(
                Finding("CACHE_ROW_COLUMN_MISSING", f"the source row has no column {error.args[0]}")
            ) from error

    def compute_jittered_ttl_ms(self) -> int:
        """Return a TTL in milliseconds, with random jitter."""
        return self._max_ttl_ms - int(self._chance() * self._jitter_ms) if self._jitter_ms else self._max_ttl_ms

    def encode_row_as_write_command(self, key: bytes, row: Row) -> tuple[bytes, int]:
        """Encode a source row as a Redis write command. Return (command, estimated server memory in bytes)."""
        value = _get_value(row)
        if self.type == "string":
            text = (value if isinstance(value, str) else _encode_json(value)).encode()
            lives = b"%d" % self.compute_jittered_ttl_ms()
            # Formatting is skipped because it would put each of the eight values on its own line.
            command = b"%b$%d\r\n%b\r\n$%d\r\n%b\r\n$2\r\nPX\r\n$%d\r\n%b\r\n%b" % (
                self._head, len(key), key, len(text), text, len(lives), lives, self._tail
            )  # fmt: skip
            return command, KEY_COSTS + len(key) + len(text) + (len(text) >> 2)
        words = _encode_collection_elements(self.type, value)
        command = pack_command(
            "EVALSHA", self._script, 1, key, self._mode, WRITERS[self.type], self.compute_jittered_ttl_ms(), *words
        )
        return command, KEY_COSTS + 2 * len(command) + ELEMENT_COSTS * len(words)

    def encode_row_as_renewal(self, key: bytes, row: Row, recorded: Mapping[str, int]) -> tuple[bytes, int]:
        """Like encode_row_as_write_command(), for renewal.SCRIPT. `recorded` has the digests of the existing keys."""
        value = _get_value(row)
        words = [_convert_to_string(value)] if self.type == "string" else _encode_collection_elements(self.type, value)
        digest, ttl = recorded.get(key.decode(), ""), self.compute_jittered_ttl_ms()
        command = pack_command("EVALSHA", self._script, 1, key, self._mode, self.type, ttl, digest, *words)
        return command, KEY_COSTS + 2 * len(command) + ELEMENT_COSTS * len(words) if digest == "" else 0


def _get_value(row: Row) -> object:
    if "value" not in row:
        raise InvalidRow(Finding("CACHE_ROW_COLUMN_MISSING", "the source row has no column named `value`"))
    if row["value"] is None:
        raise EmptyRow
    return row["value"]


def _make_key_builder(pattern: Pattern) -> Callable[[Row], bytes]:
    """Return a function that builds a Redis key by filling the pattern's placeholders from a source row."""
    if len(pattern.names) == 1 and len(pattern.parts) == 2 and pattern.parts[0].kind == "text":
        head, name = pattern.parts[0].value, pattern.names[0]

        def build_key_with_one_placeholder(row: Row) -> bytes:
            part = row[name]
            if part.__class__ is not int:
                part = _format_placeholder_value(name, part)
            return f"{head}{part}".encode()

        return build_key_with_one_placeholder

    def build_key(row: Row) -> bytes:
        return "".join(
            value if kind == "text" else _format_placeholder_value(value, row[value]) for kind, value in pattern.parts
        ).encode()

    return build_key


def _format_placeholder_value(name: str, value: object) -> str:
    """The errors omit the value, which may be a session ID."""
    if isinstance(value, bool) or not isinstance(value, (str, int)):
        raise InvalidRow(
            Finding(
                "CACHE_ROW_KEY_WRONG_TYPE", f"the key column {name} of the source row is not a string or an integer"
            )
        )
    text = str(value)
    if not text or ":" in text:
        raise InvalidRow(
            Finding("CACHE_ROW_KEY_INVALID", f"the key column {name} of the source row is empty or contains a colon")
        )
    return text


def _encode_json(value: object) -> str:
    return json.dumps(value, ensure_ascii=False, separators=(",", ":"))


def _encode_collection_elements(kind: str, value: object) -> list[str]:
    """Return the Redis command arguments for the elements of a collection value, such as a hash or a list."""
    if isinstance(value, str):
        try:
            value = json.loads(value)
        except ValueError as error:
            raise InvalidRow(
                Finding("CACHE_ROW_VALUE_INVALID_JSON", f"the column `value` is not valid JSON: {error}")
            ) from error
    if value == ([] if kind in ("list", "set") else {}):
        raise EmptyRow
    if isinstance(value, list) and kind in ("list", "set"):
        return [_convert_to_string(each) for each in value]
    if not isinstance(value, dict) or kind in ("list", "set"):
        if kind in ("list", "set"):
            raise InvalidRow(Finding("CACHE_ROW_VALUE_NOT_ARRAY", "the column `value` is not a JSON array"))
        wanted = {"hash": "of fields", "zset": "of members and their scores"}
        raise InvalidRow(
            Finding("CACHE_ROW_VALUE_NOT_OBJECT", f"the column `value` is not a JSON object {wanted[kind]}")
        )
    if kind == "hash":
        return [_convert_to_string(each) for pair in value.items() for each in pair]
    if not all(isinstance(score, (int, float)) and not isinstance(score, bool) for score in value.values()):
        raise InvalidRow(Finding("CACHE_ROW_SCORE_INVALID", "the column `value` has a score that is not a number"))
    return [_convert_to_string(each) for member, score in value.items() for each in (score, member)]


def _convert_to_string(value: object) -> str:
    return value if isinstance(value, str) else _encode_json(value)


def count_missing_keys(connection: Connection, keys: Sequence[bytes | str]) -> int:
    """Return the number of keys that do not exist. Sends one EXISTS per key, as Redis Cluster requires."""
    connection.send(b"".join(pack_command("EXISTS", key) for key in keys))
    return connection.read_replies(len(keys)).count(0)


class RateLimiter:
    """Limits the rate to `rate` keys per second. 0 is unlimited."""

    def __init__(
        self, rate: int, now: Callable[[], float] = time.monotonic, sleep: Callable[[float], object] = time.sleep
    ) -> None:
        self._rate, self._now, self._sleep = rate, now, sleep
        self._began, self._count = now(), 0

    def compute_batch_size(self, most: int = 1000) -> int:
        """Return how many keys to send per batch: a tenth of the keys-per-second limit, but no more than `most`."""
        return max(1, min(most, self._rate // 10)) if self._rate else most

    def throttle_after_send(self, count: int) -> None:
        """Account for `count` sent keys, and sleep as needed to maintain the rate."""
        if not self._rate:
            return
        self._count += count
        ahead = self._began + self._count / self._rate - self._now()
        if ahead > 0:
            self._sleep(ahead)
        elif ahead < -1:
            # Do not catch up in a burst after a slow source.
            self._began, self._count = self._now(), 0


class MemoryBudget:
    """Tracks how much Redis memory cache warming may still use.

    The budget is half of the memory left below the limit, but at most 1% of maxmemory or one batch, because other
    families may be warmed at the same time. It is recomputed from INFO when it runs out, and every second.
    """

    def __init__(self, connection: Connection, share: float, now: Callable[[], float] = time.monotonic) -> None:
        self._connection, self._share, self._now = connection, share, now
        self._budget, self.text = 0, ""
        self._refreshed_at: float | None = None

    def needs_memory_usage_refresh(self, cost: int) -> bool:
        """Return whether the memory budget must be refreshed from INFO before writing `cost` bytes."""
        return self._refreshed_at is None or self._budget < cost or self._now() - self._refreshed_at > 1

    def refresh_memory_usage(self, cost: int) -> None:
        info = self._connection.info("memory")
        limit = info.get_int("maxmemory")
        used = info.get_int("used_memory") - info.get_int("mem_not_counted_for_evict", 0)
        self._refreshed_at = self._now()
        self._budget = min((int(limit * self._share) - used) // 2, max(limit // 100, cost)) if limit else 1 << 62
        self.text = f"{used >> 10} KB of {limit >> 10} KB are in use, and cache_warm_maxmemory_ratio is {self._share}"

    def try_reserve_memory(self, cost: int) -> bool:
        """Deduct `cost` bytes from the Redis memory that warming may use. Return False if that exceeds the budget."""
        self._budget -= cost
        return self._budget >= 0


# Server errors that stop warming a family.
FATAL_ERRORS = {
    Kind.OUT_OF_MEMORY: Outcome(
        "full",
        Finding(
            "CACHE_WARM_OUT_OF_MEMORY",
            "the server is out of memory and rejects writes (OOM)",
            "Raise maxmemory, or warm fewer keys",
        ),
    ),
    Kind.READ_ONLY: Outcome(
        "interrupted",
        Finding(
            "CACHE_WARM_PRIMARY_DEMOTED",
            "this server became a replica; cache warming runs only on the primary",
            "Run cistern.core.cache_warm again",
        ),
    ),
    Kind.TOO_FEW_REPLICAS: Outcome(
        "interrupted",
        Finding(
            "CACHE_WARM_TOO_FEW_REPLICAS",
            "the server has too few replicas to accept writes (min-replicas-to-write)",
            "Run cistern.core.doctor to check the replicas",
        ),
    ),
    Kind.LOADING: Outcome("interrupted", Finding("CACHE_WARM_SERVER_LOADING", "the server is still loading its data")),
    Kind.LINK_DOWN: Outcome(
        "interrupted",
        Finding(
            "CACHE_WARM_PRIMARY_DOWN",
            "this server is a replica that has lost its primary",
            "Run cistern.core.cache_warm when the primary is available",
        ),
    ),
    Kind.NO_SCRIPT: Outcome(
        "interrupted",
        Finding(
            "CACHE_WARM_SCRIPT_FLUSHED",
            "the Lua script that writes the keys was removed from the server (SCRIPT FLUSH)",
            "Run cistern.core.cache_warm again",
        ),
    ),
    Kind.DISK_ERROR: Outcome(
        "failed",
        Finding(
            "CACHE_WARM_PERSISTENCE_FAILED", "the server cannot save its data and rejects writes (MISCONF); see its log"
        ),
    ),
    Kind.NO_PERMISSION: Outcome(
        "failed", Finding("CACHE_WARM_PERMISSION_DENIED", "the Redis user lacks a required ACL permission")
    ),
    Kind.PASSWORD_REQUIRED: Outcome("failed", Finding("CACHE_WARM_AUTH_REQUIRED", "the server requires a password")),
    Kind.MOVED: Outcome(
        "failed",
        Finding(
            "CACHE_WARM_KEY_MOVED",
            "a key belongs to another cluster node",
            "Run cistern.core.cache_warm when the slot migration or failover has finished",
        ),
    ),
}
