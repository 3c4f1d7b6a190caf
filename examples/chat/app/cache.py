"""Cache-aside with leases, which prevent both cache stampedes and stale writes.

On a miss, a reader stores a lease token under the key and queries the database. Other readers see the token and wait.
The value is stored only if the token is still there. A writer deletes the key after its commit, which also deletes the
token, so a reader that loaded the old row cannot cache it. `cache_invalidate.yml` has the same effect.
"""

import asyncio
import json
import secrets
import time
import zlib
from collections import Counter
from contextlib import asynccontextmanager, suppress

from app.request import record_timing
from app.server import CacheUnavailable

LEASE = b"lease:"
SET_IF_LEASED = "return redis.call('GET', KEYS[1]) == ARGV[1] and redis.call('SET', KEYS[1], ARGV[2], 'PX', ARGV[3])"
# The lease lasts longer than any query. Other readers poll for its value until the wait times out.
LEASE_SECONDS, LEASE_WAIT_SECONDS, POLL_SECONDS = 10, 2.0, 0.01
# The fraction of the TTL for which a missing row is cached, and the JSON size in bytes above which values are
# compressed.
NEGATIVE_TTL_FRACTION, COMPRESS_ABOVE_BYTES = 0.1, 1024


class Cache:
    """Reads through the cache. `hits` and `misses` count keys per family."""

    def __init__(self, server):
        self.server, self.policy = server, server.policy
        self.hits, self.misses = Counter(), Counter()

    async def get(self, family, load, **names):
        """Return the cached value of the key with these placeholder values, or call `load()` on a miss."""

        async def load_one(_rows):
            return [await load()]

        return (await self.get_many(family, [names], load_one))[0]

    async def get_many(self, family, rows, load):
        """Return one value for each {placeholder: value} in `rows`. `load(rows)` loads the values of the misses."""
        if family not in self.policy.families:  # the family was removed from the inventory
            return await self._load(family, rows, load)
        wanted = {self.policy.key(family, row): row for row in rows}
        found = {}
        with suppress(CacheUnavailable):
            await self._collect(family, wanted, load, found)
        missing = {key: row for key, row in wanted.items() if key not in found}
        if missing:
            found.update(zip(missing, await self._load(family, [*missing.values()], load)))
        return [found[self.policy.key(family, row)] for row in rows]

    @asynccontextmanager
    async def change(self, event, **values):
        """Wrap a database write, and invalidate the event's keys afterwards, even if its outcome is unknown."""
        try:
            yield values
        finally:
            await self.server.invalidate(event, values)

    def stats(self):
        """Return the Redis counters since server start, and this process's counters per family."""
        total = Counter()
        for info in self.server.info.values():
            total.update({name: info[name] for name in ("keyspace_hits", "keyspace_misses", "used_memory")})
        return {
            "unavailable_reason": self.server.unavailable_reason,
            "primary": [*self.server.info],
            **_summarize_hits(total["keyspace_hits"], total["keyspace_misses"]),
            "keys": sum(info.get("db0", {"keys": 0})["keys"] for info in self.server.info.values()),
            "used_memory": total["used_memory"],
            "families": {
                name: _summarize_hits(self.hits[name], self.misses[name]) for name in {**self.hits, **self.misses}
            },
        }

    async def _collect(self, family, wanted, load, found):
        """Fill `found` with cached values, values that other readers are loading, and values loaded under a lease."""
        token = LEASE + secrets.token_hex(8).encode()
        missing, deadline = dict(wanted), time.monotonic() + LEASE_WAIT_SECONDS
        while missing and time.monotonic() < deadline:
            began = time.perf_counter()
            replies = dict(zip(missing, await self.server.values([*missing])))
            cached = {key: reply for key, reply in replies.items() if reply and not reply.startswith(LEASE)}
            try:
                found.update({key: decode_value(reply) for key, reply in cached.items()})
            except (ValueError, zlib.error):  # not written by this application; load it again
                await self.server.send(*[("UNLINK", key) for key in cached])
                continue
            self.hits[family] += len(cached)
            if cached:
                record_timing("cache", family, began)
            absent = [key for key, reply in replies.items() if reply is None]
            leases = await self.server.send(*[("SET", key, token, "NX", "EX", LEASE_SECONDS) for key in absent])
            leased = {key: missing[key] for key, lease in zip(absent, leases) if lease}
            if leased:
                await self._fill(family, leased, token, load, found)
            missing = {key: row for key, row in missing.items() if key not in found}
            if missing and not leased:
                await asyncio.sleep(POLL_SECONDS)

    async def _fill(self, family, rows, token, load, found):
        try:
            found.update(zip(rows, await self._load(family, [*rows.values()], load)))
        except BaseException:
            with suppress(CacheUnavailable):  # release the leases so that other readers stop waiting
                await self.server.send(*[("UNLINK", key) for key in rows])
            raise
        ttls_ms = {key: self.policy.ttl_ms(family, NEGATIVE_TTL_FRACTION if found[key] is None else 1) for key in rows}
        await self.server.send(
            *[("EVAL", SET_IF_LEASED, 1, key, token, encode_value(found[key]), ttls_ms[key]) for key in rows]
        )

    async def _load(self, family, rows, load):
        self.misses[family] += len(rows)
        began = time.perf_counter()
        loaded = await load(rows)
        record_timing("database", family, began)
        return loaded


def _summarize_hits(hits, misses):
    return {"hits": hits, "misses": misses, "hit_rate": round(hits / (hits + misses), 4) if hits + misses else None}


def encode_value(value):
    """Encode a value as JSON, compressed if it is large. Pickle would let any Redis client run code here."""
    text = json.dumps(value, separators=(",", ":"), ensure_ascii=False).encode()
    return zlib.compress(text, 1) if len(text) > COMPRESS_ABOVE_BYTES else text


def decode_value(stored):
    """Decode a cached value. zlib output starts with "x", which JSON never does."""
    return json.loads(zlib.decompress(stored) if stored.startswith(b"x") else stored)
