"""Cache warming from PostgreSQL and from files."""

import json
import time
from pathlib import Path

import pytest
from local_cache import LocalCache
from local_host import ModuleFailed
from local_postgres import LocalPostgres
from messages import Message, raises

SCHEMA = Path(__file__).resolve().parents[3] / "inventories/lab/chat.sql"
READER_PASSWORD = "reader-test-password"
USERS, ROWS = 1500, 20_000
DATA = f"""
INSERT INTO users (user_id, username, email)
  SELECT n, 'user' || n, 'user' || n || '@example.org' FROM generate_series(1, {USERS}) n;
INSERT INTO users (user_id, username, email) VALUES (9001, 'O''Brien', 'o@example.org'), (9002, 'a:b', 'a@example.org');
CREATE TABLE written (at timestamptz);
-- Any role may write through this function; only a read-only transaction prevents it.
CREATE FUNCTION write_row() RETURNS text LANGUAGE sql SECURITY DEFINER
  AS $$ INSERT INTO written VALUES (now()) RETURNING 'x' $$;
CREATE ROLE cache_reader LOGIN PASSWORD '{READER_PASSWORD}' IN ROLE pg_read_all_data;
"""
PROFILES = "SELECT user_id, row_to_json(u) AS value FROM users u WHERE username <> %(not)s ORDER BY user_id"
PAGES = 'SELECT user_id, 20 AS "limit", 0 AS "offset", json_build_array(username, email) AS value FROM users LIMIT 50'


@pytest.fixture(scope="module")
def postgres():
    with LocalPostgres() as server:
        server.sql(SCHEMA.read_text(encoding="utf-8") + DATA)
        yield server


@pytest.fixture(scope="module")
def database(postgres):
    """The `database` option of cache_warm."""
    login = {"user": "cache_reader", "password": READER_PASSWORD, "sslmode": "disable", "query_timeout": 300}
    return {"host": postgres.address, "port": postgres.port, "name": "postgres", **login}


@pytest.fixture(scope="module")
def families(tmp_path_factory):
    path = tmp_path_factory.mktemp("warm") / "messages.jsonl"
    rows = ({"message_id": number, "value": {"id": number, "body": "x" * 80}} for number in range(ROWS))
    path.write_text("".join(json.dumps(row) + "\n" for row in rows))
    return {
        "user_profile": {"warm": {"sql": PROFILES, "parameters": {"not": "O'Brien"}}},
        "user_username": {"warm": {"sql": "SELECT username, user_id AS value FROM users"}},
        "user_messages": {"type": "list", "warm": {"sql": PAGES}},
        "message": {"ttl": 3000, "jitter": 50, "warm": {"file": str(path)}},
    }


def test_cache_warming_in_check_mode_counts_missing_keys_and_writes_nothing(primary, families, database):
    primary.call("SET", "user_profile:7", "newer value")
    [result] = LocalCache([primary], families).warm("user_profile,message,user_messages", True, database=database)
    assert result["changed"] and primary.call("KEYS", "*") == ["user_profile:7"]
    assert result["steps"] == [
        Message("CACHE_WARM_FAMILY", ["user_profile", result["estimates"][0]["rows"], 199, 200]),
        Message("CACHE_WARM_FAMILY", ["message", ROWS, 200, 200, 1500, 3000]),
        Message("CACHE_WARM_FAMILY", ["user_messages", 50, 50]),
    ]
    assert [each["certain"] for each in result["estimates"]] == [False, True, False]


def test_cache_warming_from_queries_and_files_is_idempotent(primary, replica, families, database):
    cache, client = LocalCache([primary, replica], families), primary.client()
    client.set("user_profile:7", "newer value", ex=1800)
    result, on_replica = cache.warm(database=database)
    assert result["changed"] and (on_replica["changed"], on_replica["steps"]) == (False, [])
    assert Message("CACHE_WARM_FAMILY", ["user_profile", USERS + 1, USERS, 1]) in result["steps"]
    assert Message("CACHE_WARM_FAMILY", ["message", ROWS, ROWS, 0]) in result["steps"]
    assert client.get("user_profile:7") == "newer value"
    assert json.loads(client.get("user_profile:8"))["username"] == "user8"
    assert client.lrange("user_messages:1:20:0", 0, -1) == ["user1", "user1@example.org"]
    # The query parameter contains a quote and excludes exactly one user.
    assert not client.exists("user_profile:9001") and client.get("user_username:O'Brien") == "9001"

    [usernames] = [report for report in result["reports"] if report["family"] == "user_username"]
    assert (usernames["failed"], usernames["errors"]) == (1, [Message("CACHE_ROW_KEY_INVALID", "username")])
    assert Message("CACHE_WARM_FAMILY", ["user_username", 1]) in result["steps"] and "a:b" not in str(result)
    assert not client.exists("user_username:a:b")

    second, _ = cache.warm(database=database)
    assert not second["changed"] and Message("CACHE_WARM_FAMILY", ["message", ROWS, 0, ROWS]) in second["steps"]


def test_cache_warming_spreads_expiry_times_with_ttl_jitter(primary, families):
    started = time.monotonic()
    LocalCache([primary], families).warm("message")
    pipeline = primary.client().pipeline(transaction=False)
    for number in range(ROWS):
        pipeline.pttl(f"message:{number}")
    ttls = [milliseconds / 1000 for milliseconds in pipeline.execute()]
    elapsed = time.monotonic() - started
    assert 1500 - elapsed <= min(ttls) <= 1650 and 2700 - elapsed <= max(ttls) <= 3000
    assert len(set(ttls)) > ROWS / 4


@pytest.mark.parametrize(
    ("sql", "server_error"),
    [
        ("SELECT user_id, write_row() AS value FROM users", "read-only transaction"),
        ("DELETE FROM users RETURNING user_id, username AS value", "syntax error"),
    ],
)
def test_cache_warming_rejects_queries_that_write(primary, postgres, database, sql, server_error):
    with raises(ModuleFailed, "CACHE_WARM_QUERY_FAILED", "user_profile", server_error):
        LocalCache([primary], {"user_profile": {"warm": {"sql": sql}}}).warm(database=database)
    assert postgres.value("SELECT count(*) FROM written") == 0
    assert postgres.value("SELECT count(*) FROM users") == USERS + 2
    assert primary.call("DBSIZE") == 0


def test_cache_warming_stops_below_maxmemory_without_evictions(primary, replica, families, database):
    client = primary.client()
    limit = client.info("memory")["used_memory"] + (4 << 20)
    client.config_set("maxmemory", limit, "maxmemory-policy", "allkeys-lru")
    cache = LocalCache([primary, replica], families)
    result, _ = cache.warm("message")
    assert result["steps"] == [Message("CACHE_WARM_MEMORY_LIMIT", "message", "cache_warm_maxmemory_ratio", 0.9)]
    # Redis does not count data that is waiting for the replica towards maxmemory.
    memory = client.info("memory")
    assert memory["used_memory"] - memory["mem_not_counted_for_evict"] < limit
    assert client.info("stats")["evicted_keys"] == 0
    assert 0 < client.dbsize() < ROWS
    client.config_set("maxmemory", int(client.info("memory")["used_memory"] * 1.05))
    with raises(ModuleFailed, "CACHE_WARM_MEMORY_LIMIT", "user_profile"):
        cache.warm("user_profile", database=database)
