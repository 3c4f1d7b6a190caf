"""Scheduled cache warming: the command of the systemd service, with its restricted ACL user."""

import json
from concurrent.futures import ThreadPoolExecutor

import pytest
from ansible_collections.cistern.core.plugins.module_utils.cache.warm.job import hold_warming_lock
from local_cache import LocalCache
from local_host import ModuleFailed
from local_postgres import LocalPostgres
from messages import Message, extract_messages, raises
from waiting import wait_for

# Two values of each type. The collections exceed Redis's compact encodings, so that their order changes.
VALUES = {
    "string": ("old", "new ä"),
    "hash": ({str(n): n for n in range(600)}, {"a": "bc", "ab": "c"}),
    "list": (["a", "b", "a"], ["a", "a", "b"]),
    "set": ([*map(str, range(1200)), "x", "x"], ["x"]),
    "zset": ({"a": 0.1, "b": 1e30, "c": -2}, {"a": 0.2, "b": 1e30, "c": -2}),
}
WRITES = {"string": ["SET"], "hash": ["HSET", "a"], "list": ["RPUSH"], "set": ["SADD"], "zset": ["ZADD", 1]}
READS = {"string": ["GET"], "hash": ["HGETALL"], "list": ["LRANGE", 0, -1], "set": ["SCARD"], "zset": ["ZSCORE", "a"]}
TTL = 100


@pytest.fixture
def install(primary, tmp_path):
    """Return a function that installs the family `item`, whose source has the values for item:0, item:1 and so on."""

    def install(values, kind="string", servers=(primary,), existing="keep", every="83s", **options):
        path = tmp_path / "items.jsonl"
        path.write_text("".join(json.dumps({"id": n, "value": value}) + "\n" for n, value in enumerate(values)))
        warm = {"file": str(path), "every": every, "existing": existing}
        family = {"type": kind, "ttl": TTL, "jitter": 10, "warm": warm}
        cache = LocalCache(servers, {name: {"key": f"{name}:{{id}}", **family} for name in ("item", "other")})
        cache.install_jobs(**options)
        return cache

    return install


@pytest.fixture(scope="module")
def postgres():
    with LocalPostgres() as server:
        server.sql("CREATE ROLE reader LOGIN PASSWORD 'reader-password'")
        yield server


def warm(cache, server, family="item"):
    done = cache.run_job(server, family)
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout


def run_on_key(server, commands, kind, key, *more):
    name, *arguments = commands[kind]
    return server.call(name, key, *arguments, *more)


@pytest.mark.parametrize("kind", VALUES)
def test_renews_current_values_replaces_stale_ones_and_keeps_those_of_the_application(primary, install, kind):
    old, new = VALUES[kind]
    warm(install([old, old, old, old, new], kind), primary)
    run_on_key(primary, WRITES, kind, "item:2", "newer")
    for number in range(5):
        primary.call("EXPIRE", f"item:{number}", 60)
    before = [run_on_key(primary, READS, kind, f"item:{number}") for number in range(5)]

    # item:1 and item:2 have changed in the source, and item:3 has left it.
    cache = install([old, new, new, None, new], kind)
    for _run in range(2):
        warm(cache, primary)
        assert [primary.call("TTL", f"item:{number}") > 60 for number in range(5)] == [True, True, False, False, True]
        after = [run_on_key(primary, READS, kind, f"item:{number}") for number in range(5)]
        assert after == [before[0], before[4], *before[2:]] and before[1] != before[4]


@pytest.mark.parametrize("kind", VALUES)
def test_new_primary_renews_the_keys_that_the_old_one_wrote(primary, replica, install, kind):
    cache = install(VALUES[kind], kind, servers=[primary, replica])
    warm(cache, primary)
    primary.call("EXPIRE", "item:0", 60)
    wait_for(lambda: 0 < replica.call("TTL", "item:0") <= 60, 60)
    assert extract_messages(warm(cache, replica)) == [Message("CACHE_WARM_REPLICA_SKIPPED")]
    replica.call("REPLICAOF", "NO", "ONE")
    warm(cache, replica)
    assert replica.call("TTL", "item:0") > 60


@pytest.mark.parametrize(("existing", "kind"), [("keep", "list"), ("replace", "string")])
def test_key_of_another_type_is_overwritten_only_on_request(primary, install, existing, kind):
    primary.call("RPUSH", "item:0", "x")
    warm(install(["x"], existing=existing), primary)
    assert primary.call("TYPE", "item:0") == kind


def test_playbook_shares_its_digests_with_the_timer_and_reports_no_change_for_a_renewal(primary, install):
    assert install(["old"]).warm("item")[0]["changed"]
    cache = install(["new"])
    warm(cache, primary)
    assert primary.call("GET", "item:0") == "new" and not cache.warm("item")[0]["changed"]
    assert primary.host.path("warm-state/redis/family-item.digests").stat().st_mode & 0o777 == 0o600


def test_does_not_undo_changes_that_the_application_makes_during_the_query(primary, postgres):
    sql = "SELECT n AS id, 'row' AS value FROM pg_advisory_xact_lock(7), generate_series(0, 2) n"
    family = {"key": "item:{id}", "type": "string", "ttl": TTL, "warm": {"sql": sql, "every": "30s"}}
    cache = LocalCache([primary], {"item": family})
    login = {"user": "reader", "password": "reader-password", "sslmode": "disable", "query_timeout": 60}
    cache.install_jobs(database={"host": postgres.address, "port": str(postgres.port), "name": "postgres", **login})
    warm(cache, primary)
    with ThreadPoolExecutor() as pool, postgres.connect() as blocker:
        blocker.cursor().execute("SELECT pg_advisory_lock(7)")
        job = pool.submit(warm, cache, primary)
        wait_for(lambda: job.done() or postgres.value("SELECT count(*) FROM pg_locks WHERE NOT granted"), 60)
        primary.call("DEL", "item:0")
        primary.call("SET", "item:1", "newer")
        blocker.cursor().execute("SELECT pg_advisory_unlock(7)")
        job.result()
    assert primary.call("MGET", "item:0", "item:1", "item:2") == [None, "newer", "row"]
    # This query starts after the deletion.
    warm(cache, primary)
    assert primary.call("MGET", "item:0", "item:1", "item:2") == ["row", "newer", "row"]


def test_job_waits_only_for_its_own_family_and_fails_without_the_lock(primary, install):
    cache, lock = install(["x"], timeout=2), primary.host.make_directory("warm-state/redis") / "family-item.lock"
    with hold_warming_lock(lock, bool):
        warm(cache, primary, "other")
        blocked = cache.run_job(primary, "item")
    assert (blocked.returncode, extract_messages(blocked.stdout)) == (1, [Message("CACHE_WARM_LOCK_TIMEOUT")])
    assert primary.call("KEYS", "*") == ["other:0"]


@pytest.mark.parametrize("values", [[], [None], ["not a list"], [[]]])
def test_job_fails_if_no_row_can_be_cached(primary, install, values):
    cache = install(values, "list")
    done = cache.run_job(primary, "item")
    assert done.returncode == 1 and Message("CACHE_WARM_NO_KEYS") in extract_messages(done.stdout)
    with raises(ModuleFailed, "CACHE_WARM_NO_KEYS"):
        cache.warm("item")


def test_full_cache_is_renewed_but_gets_no_new_keys(primary, install):
    warm(install(["x"] * 3000), primary)
    primary.call("EXPIRE", "item:2999", 60)
    primary.call("DEL", "item:0")
    primary.call("CONFIG SET", "maxmemory", 100 << 20)
    cache = install(["x"] * 3000, maxmemory_ratio=0.001)
    assert extract_messages(warm(cache, primary)) == [Message("CACHE_WARM_MEMORY_LIMIT")]
    assert primary.call("TTL", "item:2999") > 60 and not primary.call("EXISTS", "item:0")
    assert cache.run_job(primary, "other").returncode == 1


def test_new_primary_renews_a_full_cache(primary, replica, install):
    warm(install(["x"] * 3000), primary)
    primary.call("DEL", *(f"item:{number}" for number in range(1500)))
    primary.call("EXPIRE", "item:2999", 60)
    wait_for(lambda: 0 < replica.call("TTL", "item:2999") <= 60, 60)
    replica.call("REPLICAOF", "NO", "ONE")
    replica.call("CONFIG SET", "maxmemory", 100 << 20)
    cache = install(["x"] * 3000, servers=[replica], maxmemory_ratio=0.001)
    assert extract_messages(warm(cache, replica)) == [Message("CACHE_WARM_MEMORY_LIMIT")]
    assert replica.call("TTL", "item:2999") > 60 and replica.call("DBSIZE") == 1500


@pytest.mark.parametrize("every", ["", "83s"])
@pytest.mark.parametrize(("existing", "value"), [("keep", "own"), ("replace", "x")])
def test_memory_limit_is_reported_only_if_keys_are_missing(primary, install, every, existing, value):
    cache = install(["x"] * 3000, existing=existing, every=every, maxmemory_ratio=0.001)
    primary.client().mset({f"item:{number}": "own" for number in range(3000)})
    primary.call("CONFIG SET", "maxmemory", 100 << 20, "maxmemory-policy", "allkeys-lru")
    assert cache.warm("item", maxmemory_ratio=0.001)[0]["steps"] == [Message("CACHE_WARM_FAMILY")]
    assert primary.call("GET", "item:2999") == value
    primary.call("DEL", *(f"item:{number}" for number in range(1500)))
    assert extract_messages(warm(cache, primary)) == [Message("CACHE_WARM_MEMORY_LIMIT")]
    assert primary.call("DBSIZE") == 1500
