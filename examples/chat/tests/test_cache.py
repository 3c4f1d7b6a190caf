"""The cache layer against real Redis servers: races, leases and invalidation."""

import asyncio
import itertools
import json
import signal
import time

import pytest
from ansible_collections.cistern.core.plugins.module_utils.cache import invalidate
from ansible_collections.cistern.core.plugins.module_utils.cache import policy as cache_policy
from ansible_collections.cistern.core.plugins.module_utils.host import records
from ansible_collections.cistern.core.plugins.plugin_utils.cache import invalidation
from servers import wait_for
from simulated_users import wait_until

from app.cache import Cache, decode_value, encode_value
from app.chat import PAGES
from app.policy import Policy
from app.presence import Presence
from app.server import CacheServer
from app.settings import Settings

# Use large IDs, so that invalidations by the application process of other tests do not affect these keys.
ONE, OTHER, THIRD = 10**9 + 7, 10**9 + 42, 10**9 + 77


@pytest.fixture
def run(env, directory, caches, monkeypatch):
    """Return a function that runs a test with `number` Cache objects, each simulating a separate process."""
    monkeypatch.chdir(directory / "srv")
    (directory / "srv/.env").write_text(env, encoding="utf-8")
    wait_for(caches.is_healthy, "a primary with its replicas")
    caches.primary().client.flushall()

    def run(test, number=1):
        async def main():
            process_caches = [
                Cache(CacheServer(settings, Policy(settings.cache_policy, PAGES))) for _each in range(number)
            ]
            for cache in process_caches:
                await cache.server.probe()
                assert not cache.server.unavailable_reason
            await test(*process_caches)
            for cache in process_caches:
                await cache.server.client.aclose()

        settings = Settings()
        asyncio.run(main())

    yield run
    caches.primary().client.flushall()


class Table:
    """A fake table that counts its loads and can block a reader."""

    def __init__(self):
        self.value, self.loads, self.seen, self.gate = "old", 0, asyncio.Event(), asyncio.Event()
        self.gate.set()

    async def load(self):
        self.loads, value = self.loads + 1, self.value
        self.seen.set()
        await self.gate.wait()
        return value


async def check_invalidation_during_load(one, other, drop):
    """Change a value while a reader is loading the old one, and assert that the old value is not cached."""
    table = Table()
    table.gate.clear()
    reading = asyncio.create_task(one.get("unread_count", table.load, user_id=ONE))
    await table.seen.wait()
    table.value = "new"
    await drop(other)
    table.gate.set()
    assert await reading == "old"
    assert [await cache.get("unread_count", table.load, user_id=ONE) for cache in (one, other)] == ["new", "new"]
    assert table.loads == 2


def test_invalidation_during_a_database_load_leaves_no_stale_cache_value(run):
    async def by_the_application(cache):
        async with cache.change("messages_read", user_id=ONE):
            pass

    run(lambda one, other: check_invalidation_during_load(one, other, by_the_application), 2)


def test_invalidation_playbook_during_a_database_load_leaves_no_stale_cache_value(run, caches, policy):
    async def by_the_operator(_cache):
        assert invalidate_by_playbook(caches, policy, cache_event="messages_read", user_id=ONE) == 1

    run(lambda one, other: check_invalidation_during_load(one, other, by_the_operator), 2)


def test_app_bypasses_the_cache_while_writes_to_the_redis_primary_are_paused(run, caches):
    """During a planned switchover, invalidations cannot reach the old primary."""
    primary = caches.primary().client

    async def test(one, other):
        table = Table()
        assert await one.get("unread_count", table.load, user_id=ONE) == "old"
        primary.execute_command("CLIENT", "PAUSE", 120_000, "WRITE")
        async with other.change("messages_read", user_id=ONE):
            table.value = "new"
        assert await one.get("unread_count", table.load, user_id=ONE) == "new"

    try:
        run(test, 2)
    finally:
        primary.execute_command("CLIENT", "UNPAUSE")


def test_app_does_not_read_stale_values_from_a_redis_restarted_from_a_snapshot(run, caches):
    """The server has the data of its last snapshot, and redis-py reconnects silently."""
    server = caches.primary()

    async def test(one, other):
        table = Table()
        assert await one.get("unread_count", table.load, user_id=ONE) == "old"
        server.save()
        async with other.change("messages_read", user_id=ONE):
            table.value = "new"
        server.stop(signal.SIGKILL)
        server.start()
        assert await one.get("unread_count", table.load, user_id=ONE) == "new"

    run(test, 2)


def test_app_invalidates_keys_while_its_circuit_breaker_is_open(run):
    """After a switchover, one process may resume using the cache before another."""

    async def test(one, other):
        table = Table()
        assert await one.get("unread_count", table.load, user_id=ONE) == "old"
        for info in other.server.info.values():
            info["run_id"] = "previous-primary"
        await other.server.probe()
        assert other.server.unavailable_reason
        async with other.change("messages_read", user_id=ONE):
            table.value = "new"
        assert await one.get("unread_count", table.load, user_id=ONE) == "new"

    run(test, 2)


async def probe_all(process_caches):
    for cache in process_caches:
        await cache.server.probe()
    return not any(cache.server.unavailable_reason for cache in process_caches)


def test_concurrent_cache_misses_cause_one_database_load(run, caches, monkeypatch):
    """This holds across processes, and again after a flush."""
    # On a busy machine, the production timeouts would send waiting readers to the database.
    for timeout in ("app.cache.LEASE_WAIT_SECONDS", "app.cache.LEASE_SECONDS", "app.connect.SOCKET_TIMEOUT"):
        monkeypatch.setattr(timeout, 60)

    async def test(*process_caches):
        async def read_concurrently(user, table):
            return await asyncio.gather(
                *[cache.get("unread_count", table.load, user_id=user) for cache in process_caches * 8]
            )

        await read_concurrently(OTHER, Table())  # open the connections first; this can time out on a slow machine
        await wait_until(lambda: probe_all(process_caches))
        table = Table()
        for loads in (1, 2):
            assert await read_concurrently(ONE, table) == ["old"] * 24 and table.loads == loads
            caches.primary().client.flushall()

    run(test, 3)


def test_cache_key_can_be_loaded_again_after_a_database_query_fails(run, caches):
    async def test(cache):
        async def fail():
            raise LookupError

        with pytest.raises(LookupError):
            await cache.get("unread_count", fail, user_id=ONE)
        assert not caches.primary().client.exists(f"unread_count:{ONE}")
        assert await cache.get("unread_count", Table().load, user_id=ONE) == "old"

    run(test)


def test_app_caches_missing_rows_with_a_shorter_ttl(run, caches):
    async def test(cache):
        table = Table()
        for table.value, least, most in ((None, 162, 180), ("x" * 5000, 1620, 1800)):
            started = time.monotonic()
            for _each in range(2):
                assert await cache.get("user_profile", table.load, user_id=ONE) == table.value
            ttl = caches.primary().client.pttl(f"user_profile:{ONE}") / 1000
            assert least - (time.monotonic() - started) <= ttl <= most
            await cache.server.invalidate("user_updated", {"user_id": ONE})
        assert table.loads == 2

    run(test)


def test_app_reloads_corrupt_values(run, caches):
    async def test(cache):
        for corrupt in (b"x", b"{", b"\xff"):
            caches.primary().client.set(f"unread_count:{ONE}", corrupt)
            assert await cache.get("unread_count", Table().load, user_id=ONE) == "old"

    run(test)


def test_wrong_key_type_does_not_open_the_circuit_breaker(run, caches):
    async def test(cache):
        caches.primary().client.set("online_users", "not a set")
        assert await Presence(cache.server).online() is None and not cache.server.unavailable_reason

    run(test)


def test_cache_values_are_json_and_compressed_when_large():
    large = {"body": "ö" * 5000}
    assert encode_value({"a": 1}) == b'{"a":1}' and len(encode_value(large)) < 200
    assert [decode_value(encode_value(value)) for value in (None, 0, "x", large)] == [None, 0, "x", large]


# -- The application and cache_invalidate.yml delete the same keys.

EVENTS = {
    "user_updated": {"user_id": ONE, "username": "a*b", "email": "a?b@example.org"},
    "user_deleted": {"user_id": ONE, "username": "ada", "email": "[a]@example.org"},
    "message_sent": {"user1": ONE, "user2": OTHER},
    "message_updated": {"message_id": ONE, "user1": OTHER, "user2": ONE},
    "message_deleted": {"message_id": ONE, "user1": OTHER, "user2": ONE},
    "messages_read": {"user_id": ONE},
}


@pytest.fixture
def policy(env, directory):
    return json.loads((directory / "srv/cache-policy.json").read_text(encoding="utf-8"))


def invalidate_by_playbook(caches, policy, **variables):
    """Run the code behind playbooks/cache_invalidate.yml, and return the number of deleted keys."""
    loaded = records.load(cache_policy.Policy, policy, ignore_unknown=True)
    request = invalidation.resolve_key_patterns_to_delete(variables, {"cache": loaded})
    assert request.errors == []
    return sum(invalidate.delete_keys(caches.primary().client, target) for target in request.targets)


@pytest.mark.parametrize("event", EVENTS)
def test_app_and_invalidation_playbook_delete_the_same_cache_keys_for_an_event(event, run, caches, policy, directory):
    """The test data has every key that the application can write for three users, and some unrelated keys."""
    client, families = caches.primary().client, policy["families"]
    assert {*EVENTS} == {*policy["events"]}
    samples = {
        "user_id": (ONE, OTHER, THIRD),
        "user1": (ONE, OTHER, THIRD),
        "user2": (ONE, OTHER, THIRD),
        "message_id": (ONE, OTHER),
        "part": ("settings", "settings:theme"),
    }
    samples |= {"username": ("a*b", "aab", "ada"), "email": ("a?b@example.org", "aab@example.org", "[a]@example.org")}
    app_policy = Policy(directory / "srv/cache-policy.json", PAGES)
    keys = {f"user_profile:{ONE}:other", f"unrelated:{ONE}", f"conversation:{ONE}"}
    for family in families:
        names = [name for name in samples if f"{{{name}}}" in families[family]["key"]]
        for values in itertools.product(*[samples[name] for name in names]):
            keys |= {app_policy.key(family, {**page, **dict(zip(names, values))}) for page in PAGES}

    def find_remaining_keys(drop):
        client.mset(dict.fromkeys(keys, "1"))
        drop()
        return {key.decode() for key in client.scan_iter()}

    by_operator = find_remaining_keys(
        lambda: invalidate_by_playbook(caches, policy, cache_event=event, **EVENTS[event])
    )
    by_application = find_remaining_keys(lambda: run_event(run, event))
    assert by_application == by_operator < keys


def run_event(run, event):
    async def test(cache):
        async with cache.change(event, **EVENTS[event]):
            pass

    run(test)
