"""Change notifications: LISTEN/NOTIFY between processes, and Server-Sent Events to browsers."""

import asyncio
import json
from contextlib import suppress

import psycopg


class Live:
    def __init__(self, database, server, report):
        """`server` is the CacheServer. `report()` returns the statistics that are sent to browsers every second."""
        self._database, self._server, self._report = database, server, report
        self._browsers = {}  # {asyncio.Event that wakes a stream: user ID}

    async def announce(self, event, values):
        """Notify all processes of a committed change, ignoring failures. Email addresses are omitted."""
        with suppress(psycopg.OperationalError):
            public_values = {name: values[name] for name in values if name != "email"}
            await self._database.notify([event, public_values, bool(self._server.unavailable_reason)])

    async def listen(self):
        """Forward notifications until the connection fails.

        Notifications sent while disconnected are lost, so all browsers reload on connect.
        """
        with suppress(psycopg.OperationalError):
            async for event, values, missed in self._database.notifications():
                # If the sender could not reach the cache, invalidate on its behalf.
                await self._server.invalidate(event, values, now=missed and not self._server.unavailable_reason)
                for changed, user in self._browsers.items():
                    if not event or user in values.values():
                        changed.set()

    async def events(self, user):
        """Yield a `changed` event when this user's data changes, and a `report` event every second."""
        changed = asyncio.Event()
        changed.set()  # make the browser load its initial state
        self._browsers[changed] = user
        try:
            while True:
                yield f"event: report\ndata: {json.dumps(self._report())}\n\n"
                with suppress(TimeoutError):
                    await asyncio.wait_for(changed.wait(), 1)
                    changed.clear()
                    yield "event: changed\ndata: {}\n\n"
        finally:
            del self._browsers[changed]
