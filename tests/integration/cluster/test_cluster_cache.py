"""Cache operations cover all shards, also while a slot is migrating."""

import json

import pytest
from local_cache import LocalCache
from messages import Message, extract_codes
from redis.crc import key_slot

TAGGED = [f"message:{{7}}{number}" for number in range(100)]
MESSAGES = {key.encode() for key in [*TAGGED, *(f"message:{n}" for n in range(900)), "message:{", "message:}{}"]}
OTHER_KEYS = {b"{}", b"{}x", b"a{}{b}", b"\xff{\x00}\n", b"message:1:2", b"unread_count:7"}


def all_keys(cluster):
    return {key for node in cluster.primaries() for key in node.client(decode_responses=False).scan_iter(count=1000)}


def migrate_partially(cluster, keys):
    """Move some keys of one slot to another primary and leave the slot open."""
    slot = key_slot(keys[0].encode())
    target, _other, source = sorted(cluster.primaries(), key=lambda node: slot in cluster.slots(node))
    cluster.open_slot(slot, source, target)
    source.call("MIGRATE", target.address, target.port, "", 0, 30_000, "AUTH", target.password, "KEYS", *keys)


def test_cache_warming_writes_each_key_to_its_shard(cluster, tmp_path):
    source = tmp_path / "messages.jsonl"
    rows = [{"message_id": key.decode().partition(":")[2], "value": "from the file"} for key in sorted(MESSAGES)]
    source.write_text("".join(json.dumps(row) + "\n" for row in rows), encoding="utf-8")
    cache, client = LocalCache(cluster.nodes, {"message": {"warm": {"file": str(source)}}}), cluster.client()
    client.set("message:7", "from the application")
    planned = [step for result in cache.warm(check=True) for step in result["steps"]]
    assert planned == [Message("CACHE_WARM_FAMILY", "message")] * 3
    assert all_keys(cluster) == {b"message:7"}
    cache.warm()
    assert all_keys(cluster) == MESSAGES
    assert client.get("message:7") == "from the application"
    assert not any(result["changed"] for result in cache.warm())


@pytest.mark.parametrize(("values", "statuses"), [(["x"], {0}), (["x"] * 50, {0}), ([None] * 50, {1})])
def test_scheduled_warming_renews_each_key_on_its_shard_and_fails_without_keys(cluster, tmp_path, values, statuses):
    source = tmp_path / "messages.jsonl"
    source.write_text("".join(json.dumps({"message_id": n, "value": each}) + "\n" for n, each in enumerate(values)))
    cache = LocalCache(cluster.primaries(), {"message": {"warm": {"file": str(source), "every": "1min"}}})
    cache.install_jobs()
    client, keys = cluster.client(), [f"message:{number}" for number, each in enumerate(values) if each]
    for _run in range(2):
        assert {cache.run_job(node, "message").returncode for node in cache.servers} == statuses
        assert all(client.ttl(key) > 60 and client.expire(key, 60) for key in keys)


@pytest.mark.parametrize("migrated", [0, 40])
def test_cache_report_and_invalidation_cover_all_shards(cluster, migrated):
    cache, client, keys = LocalCache(cluster.nodes), cluster.client(), MESSAGES | OTHER_KEYS
    for key in keys:
        client.set(key, "x", ex=250)
    if migrated:
        migrate_partially(cluster, TAGGED[:migrated])
    cluster.wait_for_replication()

    report = cache.report()
    scan = report.scan
    # A replica does not serve the keys of a slot that its primary is still importing.
    assert report.total.keys in {len(keys), len(keys) - migrated}, scan
    assert len(scan.host.split(", ")) == 3 and extract_codes(scan.reason) == [] and scan.method == "script"

    planned = cache.invalidate(cache_family="message", check=True)
    assert all_keys(cluster) == keys
    results = cache.invalidate(cache_family="message")
    assert all_keys(cluster) == OTHER_KEYS
    assert [result["steps"] for result in results] == [result["steps"] for result in planned]
    assert sum(result["changed"] for result in results) == 3
    assert not any(result["changed"] for result in cache.invalidate(cache_family="message"))
    assert cluster.configure()["changed"] == bool(migrated)
