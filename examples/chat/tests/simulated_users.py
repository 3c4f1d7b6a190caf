"""Simulated chat users, and a load generator that checks every response against a model."""

import asyncio
import contextlib
import itertools
import random
import time

import httpx

NUMBERS = itertools.count(1)
RUN = random.randrange(10**9)


class User:
    """A registered user."""

    def __init__(self, client, state):
        self.client, self.id, self.name = client, state["user_id"], state["username"]
        self.headers = {"Authorization": f"Bearer {state['token']}"}

    @classmethod
    async def register(cls, client):
        name = f"u{RUN}-{next(NUMBERS)}"
        answer = await client.post("/users", json={"username": name, "email": f"{name}@example.org"})
        assert answer.status_code == 201, answer.text
        return cls(client, answer.json())

    async def request(self, method, path, **options):
        """Send a request and return the decoded JSON body. Retry while the application responds with 503."""
        for _each in range(20):
            answer = await self.client.request(method, path, headers=self.headers, **options)
            if answer.status_code != 503:
                break
            await asyncio.sleep(int(answer.headers["Retry-After"]))
        assert answer.status_code < 300, f"{method} {path}: {answer.status_code} {answer.text}"
        return answer.json() if answer.content else None

    def conversation_path(self, other):
        return f"/conversations/{self.id}/{other.id}"


class RoundRobinTransport(httpx.AsyncBaseTransport):
    """Round-robin load balancer. A request moves to the next host if its connection is refused or reset."""

    def __init__(self, urls):
        self.endpoints, self.tries = itertools.cycle(map(httpx.URL, urls)), len(urls)
        self.transport = httpx.AsyncHTTPTransport(limits=httpx.Limits(max_connections=200))

    async def handle_async_request(self, request):
        for endpoint in itertools.islice(self.endpoints, self.tries - 1):
            with contextlib.suppress(httpx.NetworkError, httpx.RemoteProtocolError):
                return await self._send_to(request, endpoint)
        return await self._send_to(request, next(self.endpoints))

    async def _send_to(self, request, endpoint):
        request.url = request.url.copy_with(host=endpoint.host, port=endpoint.port)
        return await self.transport.handle_async_request(request)

    async def aclose(self):
        await self.transport.aclose()


def create_client(*urls):
    return httpx.AsyncClient(base_url=urls[0], transport=RoundRobinTransport(urls), timeout=60)


class Pair:
    """A conversation with one writer, and readers that check for stale data.

    `states` is the history, as ([(sender, body), newest first], (unread count of each user)). The write that produces
    the last state may still be in progress. A response must match a state that was current at some time during the
    request.
    """

    def __init__(self, users):
        self.users, self.ids = users, []
        self.states, self.done = [([], (0, 0))], 0
        self.reads, self.writes = [], []  # completion times, from time.monotonic()

    async def write(self):
        (messages, unread), me = self.states[-1], random.randrange(2)
        sender, other = self.users[me], self.users[1 - me]
        path = f"{sender.conversation_path(other)}/messages"
        body = f"{next(NUMBERS)}" + " and more" * random.choice((0, 0, 200))
        own_indexes = [index for index, (author, _text) in enumerate(messages[:10]) if author == sender.id]
        kind = random.choice(("send", "send", "send", "read", "edit", "delete")) if own_indexes else "send"
        if kind == "send":
            self.states.append(([(sender.id, body), *messages], _replace_item(unread, 1 - me, unread[1 - me] + 1)))
            self.ids.insert(0, (await sender.request("POST", path, json={"body": body}))["message_id"])
        elif kind == "read":
            self.states.append((messages, _replace_item(unread, me, 0)))
            await sender.request("POST", f"{sender.conversation_path(other)}/read")
        else:
            index = random.choice(own_indexes)
            before, after = messages[:index], messages[index + 1 :]
            if kind == "edit":
                self.states.append(([*before, (sender.id, body), *after], unread))
                await sender.request("PATCH", f"{path}/{self.ids[index]}", json={"body": body})
            else:
                newer = sum(author == sender.id for author, _text in before)
                left = unread[1 - me] - (newer < unread[1 - me])
                self.states.append(([*before, *after], _replace_item(unread, 1 - me, left)))
                await sender.request("DELETE", f"{path}/{self.ids.pop(index)}")
        self.done = len(self.states) - 1
        self.writes.append(time.monotonic())

    async def read(self):
        me = random.randrange(2)
        user, other = self.users[me], self.users[1 - me]
        first = self.done
        if random.random() < 0.5:
            found = await user.request("GET", f"{user.conversation_path(other)}/messages")
            actual = [(each["sender_id"], each["body"]) for each in found]
            possible = [messages[:20] for messages, _unread in self.states[first:]]
        else:
            actual = (await user.request("GET", "/unread-count"))["unread"]
            possible = [unread[me] for _messages, unread in self.states[first:]]
        assert actual in possible, f"{user.name} sees {str(actual)[:300]}, which is none of {str(possible)[:600]}"
        self.reads.append(time.monotonic())

    async def lost(self):
        """Read the whole conversation, and return the messages of the last state that are missing from it."""
        [user, other], found = self.users, []
        while page := await user.request(
            "GET", f"{user.conversation_path(other)}/messages?limit=100&offset={len(found)}"
        ):
            found += [(each["sender_id"], each["body"]) for each in page]
        return [message for message in self.states[-1][0] if message not in found]


def _replace_item(pair, index, value):
    return (value, pair[1]) if index == 0 else (pair[0], value)


@contextlib.asynccontextmanager
async def run_load(client, pairs=8, readers=2, pause=0.0):
    """Run concurrent writers and readers, and yield the Pair objects. An incorrect response fails the test.

    Each task waits `pause` seconds on average before every request.
    """
    users = [await User.register(client) for _each in range(2 * pairs)]
    all_pairs = [Pair(users[index : index + 2]) for index in range(0, len(users), 2)]
    ending = asyncio.Event()

    async def repeat(step):
        while True:
            # Randomize the pause, so that tasks that were blocked together do not stay synchronized.
            await asyncio.sleep(random.uniform(0, 2) * pause)
            if ending.is_set():
                return
            await step()

    async with asyncio.TaskGroup() as tasks:
        for pair in all_pairs:
            for step in (pair.write, *[pair.read] * readers):
                tasks.create_task(repeat(step))
        try:
            yield all_pairs
        finally:
            ending.set()
    for pair in all_pairs:  # no stale data may remain after the load has stopped
        for _each in range(4):
            await pair.read()


async def wait_until(condition, seconds=120):
    """Poll a function or coroutine function until it returns a true value, without blocking the event loop."""
    async with asyncio.timeout(seconds):
        while True:
            found = condition()
            if await found if asyncio.iscoroutine(found) else found:
                return
            await asyncio.sleep(0.02)
