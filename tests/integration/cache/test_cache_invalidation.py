"""Invalidation deletes the stale keys on the primary and leaves all others."""

import pytest
from local_cache import LocalCache
from local_host import ModuleFailed
from messages import Message, raises
from waiting import wait_for

EVENT = {"cache_event": "message_sent", "user1": 7, "user2": 42}
STALE = [
    "conversation:7:42:messages:50:0",
    "conversation:42:7:messages:50:100",
    "user_messages:7:50:0",
    "user_messages:42:50:0",
    "conversation_partners:7",
    "conversation_partners:42",
    "unread_count:42",
]
FRESH = [
    "conversation:7:4:messages:50:0",
    "conversation:77:42:messages:50:0",
    "conversation:7:421:messages:50:0",
    "user_messages:8:50:0",
    "unread_count:7",
    "user_profile:7",
    "message:7",
    "conversation:7",
]


def read_keys(server):
    # Not KEYS: a test asserts that this command is never called.
    return set(server.client().scan_iter(count=1000))


@pytest.fixture
def cache(primary, replica):
    primary.client().mset(dict.fromkeys([*STALE, *FRESH], "x"))
    wait_for(lambda: read_keys(replica), 60)
    return LocalCache([primary, replica])


def test_invalidation_event_deletes_only_the_cache_keys_that_it_affects(cache, primary, replica):
    planned, _ = cache.invalidate(check=True, **EVENT)
    assert read_keys(primary) == {*STALE, *FRESH}
    applied, on_replica = cache.invalidate(**EVENT)
    assert read_keys(primary) == set(FRESH)
    wait_for(lambda: read_keys(replica) == set(FRESH), 60)
    assert applied["steps"] == planned["steps"] == [Message("CACHE_DELETE_KEYS", [1])] * len(STALE)
    assert applied["changed"] and (on_replica["changed"], on_replica["steps"]) == (False, [])
    again, on_replica = cache.invalidate(**EVENT)
    assert not again["changed"] and (applied["notes"], on_replica["notes"]) == ([], [])
    assert again["notes"] == [Message("CACHE_NO_MATCH", "conversation:7:42:*", "unread_count:42")]


@pytest.mark.parametrize("event", ["user_updated", "user_deleted"])
def test_user_events_delete_the_keys_that_the_guide_lists(cache, primary, event):
    stale = {"user:42:settings", "user:42:settings:theme", "user_profile:42", "user_username:ada", "user_email:a@b"}
    others = {"user:421:settings", "user:7:42:x", "user_profile:421"}
    primary.client().mset(dict.fromkeys(stale | others, "x"))
    result, _ = cache.invalidate(cache_event=event, user_id=42, username="ada", email="a@b")
    assert read_keys(primary) & (stale | others) == others and "settings" not in str(result)


def test_invalidation_unlinks_a_key_family_in_bounded_batches(cache, primary):
    client = primary.client()
    client.mset({f"message:{number}": "x" for number in range(20_000)})
    # The binary key belongs to the family; the key with a second colon does not.
    client.mset({b"message:\xff\x00 ": "x", "message:1:2": "x"})
    client.config_resetstat()
    applied, _ = cache.invalidate(cache_family="message")
    assert applied["steps"] == [Message("CACHE_DELETE_KEYS", ["message", 20_001, "message:{message_id}"])]
    assert read_keys(primary) == {*STALE, *FRESH, "message:1:2"} - {"message:7"}
    stats = client.info("commandstats")
    assert stats["cmdstat_unlink"]["calls"] >= 20_001 / 500
    assert not {"cmdstat_keys", "cmdstat_flushdb", "cmdstat_flushall", "cmdstat_del"} & set(stats)


def test_invalidation_deletes_a_key_family_from_every_database(cache, primary):
    other = primary.client(db=3)
    other.mset({"message:9": "x", "unread_count:9": "x"})
    planned, _ = cache.invalidate(check=True, cache_family="message")
    assert other.dbsize() == 2
    applied, _ = cache.invalidate(cache_family="message")
    assert applied["steps"] == planned["steps"]
    assert Message("CACHE_DELETE_KEYS", [1, "message:{message_id}", 3]) in applied["steps"]
    assert other.keys() == ["unread_count:9"] and not primary.call("EXISTS", "message:7")


def test_cache_flush_deletes_all_keys_on_primary_and_replica(cache, primary, replica):
    planned, _ = cache.invalidate(check=True, cache_flush=True, cistern_confirm="cache")
    assert planned["steps"] == [Message("CACHE_FLUSH_DATABASE", 15)]
    assert read_keys(primary) == {*STALE, *FRESH}
    applied = cache.invalidate(cache_flush=True, cistern_confirm="cache")
    assert [result["changed"] for result in applied] == [True, False]
    assert read_keys(primary) == set()
    wait_for(lambda: read_keys(replica) == set(), 60)


def test_invalidation_fails_and_deletes_nothing_when_the_primary_is_down(cache, primary, replica):
    primary.service.kill()
    cache.servers = [replica, primary]
    with raises(ModuleFailed, "CACHE_SERVER_UNAVAILABLE", primary.address):
        cache.invalidate(**EVENT)
    assert read_keys(replica) == {*STALE, *FRESH}
