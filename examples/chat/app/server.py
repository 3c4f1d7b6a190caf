"""The server of the cache, as far as it can be trusted: a bound of time, a circuit breaker, and what it has missed.

One failure is enough to leave it alone: whoever reads asks the database, and a write is remembered. It is used again
once it has dropped the keys of late once more: a last snapshot, or a replica, can have what was dropped.
"""

import asyncio
import logging
import time
from contextlib import asynccontextmanager, suppress

from redis.asyncio import RedisCluster
from redis.exceptions import RedisError

from app.connect import connect, primary

# Seconds that one exchange may take, waiting for a connection included, and between two looks; changes of one exchange.
BOUND, PROBE, BATCH = 2.0, 0.5, 100

log = logging.getLogger("uvicorn.error")


class Away(Exception):
    """The cache cannot be used now."""


class Server:
    """`away` says why it is not used, and is empty while it is; `info` has the last INFO of each primary."""

    def __init__(self, settings, policy):
        self.client = connect(settings, self._met) if settings.cache_enabled else None
        self.away = "not reached yet" if self.client else "switched off by CACHE_ENABLED"
        self.info, self.policy = {}, policy
        self._changes = {}  # (event, its arguments): when; the oldest first
        self._settled = 0.0  # when other processes have dropped theirs from a server that is new to all
        self._connections = asyncio.Semaphore(settings.redis_max_connections)

    async def send(self, *commands):
        """Return the replies to these commands, sent at once; in a cluster their keys may be in any slots."""
        replies = [] if self.away else await self._exchange(commands)
        if self.away:  # perhaps only since a moment: who has answered may have been the wrong one
            raise Away
        return replies

    async def values(self, keys):
        """Return what is under these keys. GETEX goes where writes go: who takes none may not have heard of a drop."""
        return await self.send(*[("GETEX", key) for key in keys])

    async def drop(self, event, values, now=True):
        """Drop what an event drops, now, and again before a server is trusted that may not have heard of it."""
        change = (event, frozenset(values.items()))
        self._changes.pop(change, None)
        self._changes[change] = time.monotonic()
        if self.client and now:  # also where this process is not using it now: another one may
            with suppress(Away):
                await self._unlink([change])

    async def look(self):
        """See who is primary; come back to a server that answers once it has dropped what it may have missed."""
        while self._changes and next(iter(self._changes.values())) < time.monotonic() - max(self.policy.ttls):
            del self._changes[next(iter(self._changes))]  # no copy of its keys can live
        if not self.client:
            return
        with suppress(Away):
            before, self.info = self.info, await self._observe()
            former, present = ({info["run_id"] for info in infos.values()} for infos in (before, self.info))
            if former and former != present:
                self._leave("another server is primary, or the same one has started anew")
                self._settled = time.monotonic() + 3 * PROBE
            if self.away:
                seen = 0.0
                while late := [change for change, at in self._changes.items() if at >= seen]:
                    seen = time.monotonic()
                    await self._unlink(late)
                if time.monotonic() >= self._settled:
                    self.away = ""
                    log.info("cache: in use, primary %s", ", ".join(self.info))

    def pause(self):
        """Return the seconds until the next look: fewer while a server is missed, and no more than one has to wait."""
        if not self.client or not self.away:
            return PROBE
        left = self._settled - time.monotonic()
        return min(left, PROBE) if left > 0 else PROBE / 5

    async def _met(self, connection):
        """While the cache is in use, a new connection has to lead to a server that was looked at."""
        await connection.on_connect()
        await connection.send_command("INFO", "server")
        found = str(await connection.read_response())
        if not self.away and not any(info["run_id"] in found for info in self.info.values()):
            raise RedisError("another server")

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
            info = await self.client.info()  # learns who is primary
            return {primary(self.client): info}

    async def _unlink(self, changes):
        for first in range(0, len(changes), BATCH):
            some = changes[first : first + BATCH]
            dropped = [self.policy.dropped_by(event, dict(values)) for event, values in some]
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
            if "WRONGTYPE" not in str(error):  # else it is a matter of that key alone
                self._leave(f"{type(error).__name__} from the server")
            raise Away from None

    def _leave(self, why):
        if not self.away:
            log.warning("cache: not in use: %s", why)
        self.away = why
