"""People who chat on the example application while something happens to it."""

import asyncio
import time

from background import Background
from people import client_of, load


class Chatting(Background):
    """Pairs of users write and read meanwhile, through all these hosts; each answer is held against what was written.

    The block ends with what went wrong: an answer that is not right, or none. `states` are what /health of each host
    has said, as [(since, status)].
    """

    def __init__(self, urls, pairs=8, pause=0.1, health_interval=0.05):
        super().__init__()
        self.health_interval = health_interval
        self.pause = pause  # seconds that each of them takes after every answer
        self.urls, self.number, self.pairs, self.lost, self.error = urls, pairs, [], [], None
        self.states = {url: [] for url in urls}

    def __exit__(self, *error):
        super().__exit__(*error)
        if self.error:
            raise self.error

    def reads(self):
        """Return how often the pair has read that did so least."""
        return min((len(pair.reads) for pair in self.pairs), default=0)

    def go_on(self, more=6, seconds=120):
        """Wait until each pair has read so often again."""
        wanted, until = self.reads() + more, time.monotonic() + seconds
        while self.reads() < wanted:
            assert not self.error and time.monotonic() < until, f"{self.reads()} of {wanted} reads: {self.error!r}"
            time.sleep(0.05)

    def status(self):
        """Return what the hosts say now, each status once."""
        return {states[-1][1] for states in self.states.values() if states}

    def spent(self, status):
        """Return for how many seconds the host that had it longest has had a status."""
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
        except BaseException as error:  # it belongs to the test
            self.error = error

    async def _chat(self):
        async with client_of(*self.urls) as client, load(client, self.number, pause=self.pause) as self.pairs:
            looks = [asyncio.create_task(self._look(url)) for url in self.urls]
            while not self._stop.is_set():
                await asyncio.sleep(0.05)
            for look in looks:
                look.cancel()
        async with client_of(*self.urls) as client:
            for pair in self.pairs:
                for user in pair.users:
                    user.client = client
                self.lost += await pair.lost()

    async def _look(self, url):
        # one that is restarted ends the connections that are idle
        async with client_of(url, url) as client:
            while True:
                state = (await client.get("/health")).json()["status"]
                if not self.states[url] or self.states[url][-1][1] != state:
                    self.states[url].append((time.monotonic(), state))
                await asyncio.sleep(self.health_interval)
