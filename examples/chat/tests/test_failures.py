"""The application returns correct responses during cache and database failures."""

import asyncio
import contextlib
import signal
import time

from servers import Application, find_free_port, wait_for
from simulated_users import User, create_client, run_load, wait_until


def expect_more_reads(pairs, number):
    """Return a predicate that is true once each pair has completed `number` more reads."""
    wanted = [len(pair.reads) + number for pair in pairs]
    return lambda: all(len(pair.reads) >= least for pair, least in zip(pairs, wanted))


def run_under_load(urls, *steps):
    """Run the steps in order under load, checking every response against the model."""

    async def main():
        async with create_client(*urls) as client, run_load(client) as pairs:
            await wait_until(expect_more_reads(pairs, 6))
            for step in steps:
                await step(client)
                await wait_until(expect_more_reads(pairs, 6))

    asyncio.run(main())


async def get_health(client):
    answer = await client.get("/health")
    assert answer.status_code == 200, answer.text
    return answer.json()["status"]


def wait_for_health(state):
    async def step(client):
        async def reached():
            return await get_health(client) == state

        await wait_until(reached)

    return step


def make_threaded_step(action):
    """Return a step that runs a blocking action in a thread, so that the load continues."""

    async def step(_client):
        await asyncio.to_thread(action)

    return step


def test_app_responses_stay_correct_after_flushall(url, caches):
    run_under_load([url], make_threaded_step(lambda: caches.primary().client.flushall()), wait_for_health("ok"))


def test_app_responses_stay_correct_after_primary_is_killed(url, caches, directory, env):
    """After the Sentinel failover, each process replays the invalidations that the new primary missed."""
    killed, second = caches.primary(), Application(directory / "second", env).start()

    async def another_is_primary(client):
        async def reached():
            stats = (await client.get("/cache/stats")).json()
            return not stats["unavailable_reason"] and stats["primary"] != [f"{killed.address}:{killed.port}"]

        await wait_until(reached)

    try:
        run_under_load(
            [url, second.url],
            make_threaded_step(lambda: killed.stop(signal.SIGKILL)),
            another_is_primary,
            another_is_primary,
        )
    finally:
        killed.start()
        second.stop()


def test_app_responses_stay_correct_after_redis_restarts_from_old_snapshots(url, caches):
    """Simulates a power failure: every server restarts from a snapshot that predates recent writes."""
    servers = caches.servers.values()

    def save():
        for server in servers:
            server.save()

    def stop():
        for server in servers:
            server.stop(signal.SIGKILL)

    def start():
        for server in servers:
            server.start()

    run_under_load(
        [url],
        make_threaded_step(save),
        make_threaded_step(stop),
        wait_for_health("degraded"),
        make_threaded_step(start),
        wait_for_health("ok"),
    )
    assert any(server.client.dbsize() for server in servers)


@contextlib.contextmanager
def run_applications(directory, *envs):
    """Run one application process for each `.env` content, and stop them on exit."""
    programs = [Application(directory / f"{time.monotonic_ns()}", env).start() for env in envs]
    try:
        yield programs
    finally:
        for program in programs:
            program.process.send_signal(signal.SIGCONT)
            program.stop()


async def register_reader_and_writer(reads, writes):
    """Return (a user whose unread count of 0 is cached, a user who can write to them)."""
    await wait_for_health("ok")(reads)
    reader, writer = await User.register(reads), await User.register(writes)
    assert await reader.request("GET", "/unread-count") == {"unread": 0}
    return reader, writer


def test_app_serves_no_stale_data_if_redis_restarts_while_another_app_process_hangs(directory, env, caches, database):
    """Redis restarts with data from before a write, while the process that made the write is suspended."""
    wait_for(caches.is_healthy, "a primary with its replicas")
    servers = caches.servers.values()

    async def main(one, other):
        async with create_client(one.url) as reads, create_client(other.url) as writes:
            reader, writer = await register_reader_and_writer(reads, writes)
            for server in servers:
                await wait_until(lambda at=server.client: at.exists(f"unread_count:{reader.id}"))
                server.save()
            await writer.request("POST", f"{writer.conversation_path(reader)}/messages", json={"body": "hello"})
            other.process.send_signal(signal.SIGSTOP)
            for server in servers:
                server.stop(signal.SIGKILL)
            try:
                await wait_for_health("degraded")(reads)
            finally:
                for server in servers:
                    server.start()
            await wait_for_health("ok")(reads)
            assert await reader.request("GET", "/unread-count") == {"unread": 1}

    with run_applications(directory, env, env) as programs:
        asyncio.run(main(*programs))


def test_app_invalidates_keys_for_another_app_process_that_cannot_reach_redis(directory, env, caches, database, ports):

    async def main(one, other):
        async with create_client(one.url) as reads, create_client(other.url) as writes:
            reader, writer = await register_reader_and_writer(reads, writes)
            await writer.request("POST", f"{writer.conversation_path(reader)}/messages", json={"body": "hello"})

            async def sees_new_message():
                return await reader.request("GET", "/unread-count") == {"unread": 1}

            await wait_until(sees_new_message)

    with run_applications(directory, env, env.replace(f":{ports['sentinel']}", f":{find_free_port()}")) as programs:
        asyncio.run(main(*programs))


def test_all_app_endpoints_work_without_the_cache(directory, env, database, ports):
    """The cache is unreachable from startup."""
    program = Application(directory / "alone", env.replace(f":{ports['sentinel']}", f":{find_free_port()}")).start()

    async def main():
        async with create_client(program.url) as client:
            assert await get_health(client) == "degraded"
            one, other = await User.register(client), await User.register(client)
            path = f"{one.conversation_path(other)}/messages"
            sent = await one.request("POST", path, json={"body": "hello"})
            await one.request("PATCH", f"{path}/{sent['message_id']}", json={"body": "hello!"})
            await one.request("PUT", "/presence", json={"online": True})
            assert [each["body"] for each in await other.request("GET", path)] == ["hello!"]
            [partner] = await other.request("GET", "/conversations")
            assert partner == {"user_id": one.id, "username": one.name, "unread": 1, "online": None}
            assert await other.request("GET", "/unread-count") == {"unread": 1}
            assert (await other.request("GET", "/users", params={"username": one.name}))["user_id"] == one.id
            assert (await other.request("GET", f"/users/{one.id}"))["username"] == one.name
            await other.request("POST", f"{other.conversation_path(one)}/read")
            await one.request("DELETE", f"{path}/{sent['message_id']}")
            stats = (await client.get("/cache/stats")).json()
            assert stats["unavailable_reason"]
            assert (await client.get("/")).status_code == 200

    asyncio.run(main())
    program.stop()


def count_connections(database):
    query = "SELECT count(*) FROM pg_stat_activity WHERE usename = 'cistern-data'"
    with database.connect() as connection:
        return connection.execute(query).fetchone()[0]


def test_app_returns_503_during_database_outage_and_recovers(url, database):
    """The 503 response reveals no details of the failure."""

    async def main():
        async with create_client(url) as client:
            one, other = await User.register(client), await User.register(client)
            await one.request("POST", f"{one.conversation_path(other)}/messages", json={"body": "hello"})
            # Grow the pool, so that it has many broken connections after the restart.
            await asyncio.gather(
                *[one.request("GET", f"{one.conversation_path(other)}/messages?limit=3") for _each in range(100)]
            )
            database.stop(signal.SIGQUIT)
            database.start()
            # The pool must reconnect without a request: its minimum of four connections, and one for LISTEN.
            await wait_until(lambda: count_connections(database) >= 5)
            answer = await client.get(f"{one.conversation_path(other)}/messages?limit=3", headers=one.headers)
            assert answer.status_code == 200
            database.stop(signal.SIGQUIT)
            requests = client.get("/health"), client.get("/unread-count", headers=one.headers)
            answers = await asyncio.gather(*requests)
            assert [answer.status_code for answer in answers] == [503, 503]
            assert answers[1].json() == {"detail": "The database is unavailable. Try again."}
            database.start()
            assert await other.request("GET", "/unread-count") == {"unread": 1}

    asyncio.run(main())


def test_app_reads_values_written_by_cache_warming(url, caches, database):
    """Uses the query from docs/applications/cache-warm.md, which stores the row as PostgreSQL formats it."""

    async def main():
        async with create_client(url) as client:
            user = await User.register(client)
            with database.connect() as connection:
                query = "SELECT row_to_json(u)::text FROM users u WHERE user_id = %s"
                [value] = connection.execute(query, [user.id]).fetchone()
            caches.primary().client.set(f"user_profile:{user.id}", value, nx=True)
            answer = await client.get(f"/users/{user.id}", headers=user.headers)
            assert answer.json() == {"user_id": user.id, "username": user.name}
            assert answer.headers["server-timing"].startswith('cache;desc="user_profile"')

    asyncio.run(main())
