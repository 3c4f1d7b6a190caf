"""Simulated users of the example chat application, for tests under load."""

import asyncio
import time

from background import Background
from simulated_users import create_client, run_load


class Chatting(Background):
    """Pairs of users exchange messages through all `urls` during a `with` block, and verify every response.

    Leaving the block raises the first wrong or missing response as an error. `states` is the history of each host's
    /health status, as {url: [(monotonic start time, status)]}.
    """

    def __init__(self, urls, pairs=8, pause=0.1, health_interval=0.05):
        super().__init__()
        self.health_interval = health_interval
        self.pause = pause  # seconds that each user waits after a response
        self.urls, self.number, self.pairs, self.lost, self.error = urls, pairs, [], [], None
        self.states = {url: [] for url in urls}

    def __exit__(self, *error):
        super().__exit__(*error)
        if self.error:
            raise self.error

    def reads(self):
        """Return the lowest number of reads that any pair has completed."""
        return min((len(pair.reads) for pair in self.pairs), default=0)

    def wait_for_reads(self, more=6, seconds=120):
        """Wait until the slowest pair has completed `more` additional reads."""
        wanted, deadline = self.reads() + more, time.monotonic() + seconds
        while self.reads() < wanted:
            assert not self.error and time.monotonic() < deadline, f"{self.reads()} of {wanted} reads: {self.error!r}"
            time.sleep(0.05)

    def status(self):
        """Return the set of the hosts' current health statuses."""
        return {states[-1][1] for states in self.states.values() if states}

    def seconds_in_status(self, status):
        """Return the longest total time, in seconds, that any host has reported this status."""
        now = time.monotonic()
        return max(
            sum(
                until - since
                for (since, state), until in zip(states, [*[at for at, _state in states[1:]], now], strict=True)
                if state == status
            )
            for states in self.states.values()
        )

    def _run(self):
        try:
            asyncio.run(self._chat())
        except BaseException as error:  # __exit__() raises it in the test's thread.
            self.error = error

    async def _chat(self):
        async with create_client(*self.urls) as client, run_load(client, self.number, pause=self.pause) as self.pairs:
            pollers = [asyncio.create_task(self._poll_health(url)) for url in self.urls]
            while not self._stop.is_set():
                await asyncio.sleep(0.05)
            for poller in pollers:
                poller.cancel()
        async with create_client(*self.urls) as client:
            for pair in self.pairs:
                for user in pair.users:
                    user.client = client
                self.lost += await pair.lost()

    async def _poll_health(self, url):
        # A restart of the application closes idle connections.
        async with create_client(url, url) as client:
            while True:
                state = (await client.get("/health")).json()["status"]
                if not self.states[url] or self.states[url][-1][1] != state:
                    self.states[url].append((time.monotonic(), state))
                await asyncio.sleep(self.health_interval)
