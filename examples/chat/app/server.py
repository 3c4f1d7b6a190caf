"""Redis access with timeouts, a circuit breaker, and replay of missed invalidations.

A single failure opens the circuit: reads go to the database, and invalidations are recorded. Before Redis is used
again, recent invalidations are replayed, because a restored snapshot or a promoted replica may contain deleted keys.
"""

import asyncio
import logging
import time
from contextlib import asynccontextmanager, suppress

from redis.asyncio import RedisCluster
from redis.exceptions import RedisError

from app.connect import create_redis_client, get_primary_endpoint

TIMEOUT_SECONDS = 2.0  # for one pipeline, including the wait for a connection
PROBE_SECONDS = 0.5  # interval between health checks
BATCH_SIZE = 100  # invalidation events per pipeline

log = logging.getLogger("uvicorn.error")


class CacheUnavailable(Exception):
    """The cache cannot be used at the moment."""


class CacheServer:
    """`unavailable_reason` is empty while the cache is in use. `info` is {endpoint: latest INFO} of the primaries."""

    def __init__(self, settings, policy):
        self.client = create_redis_client(settings, self._verify_connection) if settings.cache_enabled else None
        self.unavailable_reason = "not connected yet" if self.client else "disabled by CACHE_ENABLED"
        self.info, self.policy = {}, policy
        self._changes = {}  # {(event, arguments): time}, oldest first
        self._resume_at = 0.0  # by this time, other processes have replayed their invalidations too
        self._connections = asyncio.Semaphore(settings.redis_max_connections)

    async def send(self, *commands):
        """Pipeline commands and return the replies, or raise CacheUnavailable. Keys may be in any cluster slots."""
        replies = [] if self.unavailable_reason else await self._run_pipeline(commands)
        if self.unavailable_reason:  # the circuit may have opened meanwhile, so the replies cannot be trusted
            raise CacheUnavailable
        return replies

    async def values(self, keys):
        """Return the values of these keys.

        GETEX counts as a write, so a server that rejects or pauses writes, and may have missed an invalidation, rejects
        it.
        """
        return await self.send(*[("GETEX", key) for key in keys])

    async def invalidate(self, event, values, now=True):
        """Invalidate an event's keys if `now` is true, and record the event for replay after an outage."""
        change = (event, frozenset(values.items()))
        self._changes.pop(change, None)
        self._changes[change] = time.monotonic()
        if self.client and now:  # even if the circuit is open here, other processes may be using the cache
            with suppress(CacheUnavailable):
                await self._unlink([change])

    async def probe(self):
        """Detect a new or restarted primary. After an outage, replay invalidations and then close the circuit."""
        while self._changes and next(iter(self._changes.values())) < time.monotonic() - max(self.policy.ttls):
            del self._changes[next(iter(self._changes))]  # all keys from that time have expired
        if not self.client:
            return
        with suppress(CacheUnavailable):
            before, self.info = self.info, await self._read_info()
            previous_ids, current_ids = ({info["run_id"] for info in infos.values()} for infos in (before, self.info))
            if previous_ids and previous_ids != current_ids:
                self._open_circuit("the primary has changed or restarted")
                self._resume_at = time.monotonic() + 3 * PROBE_SECONDS
            if self.unavailable_reason:
                replayed_at = 0.0
                while pending := [change for change, at in self._changes.items() if at >= replayed_at]:
                    replayed_at = time.monotonic()
                    await self._unlink(pending)
                if time.monotonic() >= self._resume_at:
                    self.unavailable_reason = ""
                    log.info("cache: in use, primary %s", ", ".join(self.info))

    def next_probe_delay(self):
        """Return the seconds until the next probe, which comes sooner while the cache is unavailable."""
        if not self.client or not self.unavailable_reason:
            return PROBE_SECONDS
        left = self._resume_at - time.monotonic()
        return min(left, PROBE_SECONDS) if left > 0 else PROBE_SECONDS / 5

    async def _verify_connection(self, connection):
        """While the cache is in use, reject a new connection to a server that has not been probed."""
        await connection.on_connect()
        await connection.send_command("INFO", "server")
        found = str(await connection.read_response())
        if not self.unavailable_reason and not any(info["run_id"] in found for info in self.info.values()):
            raise RedisError("connected to an unknown or restarted server")

    async def _run_pipeline(self, commands):
        async with self._circuit_guard():
            pipeline = self.client.pipeline(transaction=False)
            for command in commands:
                pipeline.execute_command(*command)
            return await pipeline.execute()

    async def _read_info(self):
        async with self._circuit_guard():
            if isinstance(self.client, RedisCluster):
                return await self.client.info(target_nodes=RedisCluster.PRIMARIES)
            info = await self.client.info()  # also discovers the primary
            return {get_primary_endpoint(self.client): info}

    async def _unlink(self, changes):
        for first in range(0, len(changes), BATCH_SIZE):
            batch = changes[first : first + BATCH_SIZE]
            dropped = [self.policy.invalidated_by(event, dict(values)) for event, values in batch]
            keys = {key for keys, _globs in dropped for key in keys}
            for glob in {glob for _keys, globs in dropped for glob in globs}:
                async with self._circuit_guard(None):
                    keys |= {key async for key in self.client.scan_iter(match=glob, count=1000)}
            await self._run_pipeline([("UNLINK", key) for key in keys])

    @asynccontextmanager
    async def _circuit_guard(self, seconds=TIMEOUT_SECONDS):
        try:
            async with asyncio.timeout(seconds), self._connections:
                yield
        except (RedisError, OSError, TimeoutError) as error:
            if "WRONGTYPE" not in str(error):  # WRONGTYPE affects only one key
                self._open_circuit(f"{type(error).__name__} from the server")
            raise CacheUnavailable from None

    def _open_circuit(self, reason):
        if not self.unavailable_reason:
            log.warning("cache: not in use: %s", reason)
        self.unavailable_reason = reason
