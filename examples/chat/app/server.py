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

from app.connect import connect, primary

BOUND = 2.0  # for one pipeline, including the wait for a connection
PROBE = 0.5  # interval between health checks
BATCH = 100  # invalidation events per pipeline

log = logging.getLogger("uvicorn.error")


class Away(Exception):
    """The cache cannot be used at the moment."""


class Server:
    """`unavailable_reason` is empty while the cache is in use. `info` is {endpoint: latest INFO} of the primaries."""

    def __init__(self, settings, policy):
        self.client = connect(settings, self._met) if settings.cache_enabled else None
        self.away = "not connected yet" if self.client else "disabled by CACHE_ENABLED"
        self.info, self.policy = {}, policy
        self._changes = {}  # {(event, arguments): time}, oldest first
        self._settled = 0.0  # by this time, other processes have replayed their invalidations too
        self._connections = asyncio.Semaphore(settings.redis_max_connections)

    async def send(self, *commands):
        """Pipeline commands and return the replies, or raise CacheUnavailable. Keys may be in any cluster slots."""
        replies = [] if self.away else await self._exchange(commands)
        if self.away:  # the circuit may have opened meanwhile, so the replies cannot be trusted
            raise Away
        return replies

    async def values(self, keys):
        """Return the values of these keys.

        GETEX counts as a write, so a server that rejects or pauses writes, and may have missed an invalidation, rejects
        it.
        """
        return await self.send(*[("GETEX", key) for key in keys])

    async def drop(self, event, values, now=True):
        """Invalidate an event's keys if `now` is true, and record the event for replay after an outage."""
        change = (event, frozenset(values.items()))
        self._changes.pop(change, None)
        self._changes[change] = time.monotonic()
        if self.client and now:  # even if the circuit is open here, other processes may be using the cache
            with suppress(Away):
                await self._unlink([change])

    async def look(self):
        """Detect a new or restarted primary. After an outage, replay invalidations and then close the circuit."""
        while self._changes and next(iter(self._changes.values())) < time.monotonic() - max(self.policy.ttls):
            del self._changes[next(iter(self._changes))]  # all keys from that time have expired
        if not self.client:
            return
        with suppress(Away):
            before, self.info = self.info, await self._observe()
            previous_ids, current_ids = ({info["run_id"] for info in infos.values()} for infos in (before, self.info))
            if previous_ids and previous_ids != current_ids:
                self._leave("the primary has changed or restarted")
                self._settled = time.monotonic() + 3 * PROBE
            if self.away:
                replayed_at = 0.0
                while pending := [change for change, at in self._changes.items() if at >= replayed_at]:
                    replayed_at = time.monotonic()
                    await self._unlink(pending)
                if time.monotonic() >= self._settled:
                    self.away = ""
                    log.info("cache: in use, primary %s", ", ".join(self.info))

    def pause(self):
        """Return the seconds until the next probe, which comes sooner while the cache is unavailable."""
        if not self.client or not self.away:
            return PROBE
        left = self._settled - time.monotonic()
        return min(left, PROBE) if left > 0 else PROBE / 5

    async def _met(self, connection):
        """While the cache is in use, reject a new connection to a server that has not been probed."""
        await connection.on_connect()
        await connection.send_command("INFO", "server")
        found = str(await connection.read_response())
        if not self.away and not any(info["run_id"] in found for info in self.info.values()):
            raise RedisError("connected to an unknown or restarted server")

    async def _exchange(self, commands):
        async with self._bounded():
            pipeline = self.client.pipeline(transaction=False)
            for command in commands:
                pipeline.execute_command(*command)
            return await pipeline.execute()

    async def _observe(self):
        async with self._bounded():
            if isinstance(self.client, RedisCluster):
                return await self.client.info(target_nodes=RedisCluster.PRIMARIES)
            info = await self.client.info()  # also discovers the primary
            return {primary(self.client): info}

    async def _unlink(self, changes):
        for first in range(0, len(changes), BATCH):
            batch = changes[first : first + BATCH]
            dropped = [self.policy.dropped_by(event, dict(values)) for event, values in batch]
            keys = {key for keys, _globs in dropped for key in keys}
            for glob in {glob for _keys, globs in dropped for glob in globs}:
                async with self._bounded(None):
                    keys |= {key async for key in self.client.scan_iter(match=glob, count=1000)}
            await self._exchange([("UNLINK", key) for key in keys])

    @asynccontextmanager
    async def _bounded(self, seconds=BOUND):
        try:
            async with asyncio.timeout(seconds), self._connections:
                yield
        except (RedisError, OSError, TimeoutError) as error:
            if "WRONGTYPE" not in str(error):  # WRONGTYPE affects only one key
                self._leave(f"{type(error).__name__} from the server")
            raise Away from None

    def _leave(self, why):
        if not self.away:
            log.warning("cache: not in use: %s", why)
        self.away = why
