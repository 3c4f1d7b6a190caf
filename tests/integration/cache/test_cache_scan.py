"""The cache report finds policy violations with a read-only scan, preferably of a replica."""

import re
from pathlib import Path

from ansible_collections.cistern.core.plugins.plugin_utils.cache import report_html
from ansible_collections.cistern.core.plugins.plugin_utils.cache.report import format_json, format_report
from local_cache import LocalCache
from messages import Message
from waiting import wait_for

TEMPLATE = Path(__file__).resolve().parents[3] / "roles/cache/templates/cache_report.html.j2"
KEY_FORMATS = {
    "user_profile": "user_profile:%d",
    "user_username": "user_username:name%d",
    "user_email": "user_email:u%d@example.org",
    "message": "message:%d",
    "conversation": "conversation:%d:7:messages:50:0",
    "user_messages": "user_messages:%d:50:0",
    "conversation_partners": "conversation_partners:%d",
    "unread_count": "unread_count:%d",
    "user_online": "user_online:%d",
}
KEYS_PER_FAMILY, WITHOUT_TTL, OVER_TTL, WRONG_TYPE, UNKNOWN = 2200, 150, 80, 12, 40
HOSTILE_KEY = b"<script>alert(1)</script>\xff\x00\n\x1b[31m"
HUGE_KEY = "conversation:1:2:messages:5000:0"


def populate(server, families):
    pipeline = server.client().pipeline(transaction=False)
    for name, key_format in KEY_FORMATS.items():
        for number in range(KEYS_PER_FAMILY):
            pipeline.set(key_format % number, "x" * 40, ex=max(290, families[name].ttl * (number % 9 + 1) // 10))
    pipeline.sadd("online_users", *range(300)).expire("online_users", 3000)
    for number in range(WITHOUT_TTL):
        pipeline.set(f"user_profile:extra{number}", "x")
    for number in range(OVER_TTL):
        pipeline.set(f"message:extra{number}", "x", ex=86400)
    for number in range(WRONG_TYPE):
        pipeline.hset(f"unread_count:extra{number}", "a", 1).expire(f"unread_count:extra{number}", 290)
    for number in range(UNKNOWN):
        pipeline.set(f"session:{number}:v2", "x", ex=1000)
    pipeline.set(HUGE_KEY, "x" * 700_000, ex=290).set(HOSTILE_KEY, "x").execute()


def count_calls(server, command):
    return server.call("INFO", "commandstats").get(f"cmdstat_{command}", {"calls": 0})["calls"]


def count_violations(database):
    return {
        (name, kind): getattr(family, kind)
        for name, family in database.families.items()
        for kind in ("without_ttl", "over_ttl", "wrong_type")
        if getattr(family, kind)
    }


def test_cache_report_counts_exactly_the_keys_that_violate_the_cache_policy(primary, replica):
    cache = LocalCache([primary, replica])
    populate(primary, cache.policy.families)
    wait_for(lambda: replica.call("DBSIZE") == primary.call("DBSIZE"), 60)
    report = cache.report()

    [database] = report.databases
    extra = {"user_profile": WITHOUT_TTL, "message": OVER_TTL, "unread_count": WRONG_TYPE, "conversation": 1}
    expected = {name: KEYS_PER_FAMILY + extra.get(name, 0) for name in KEY_FORMATS}
    expected |= {"online_users": 1, "user_data": 0}
    assert {name: family.keys for name, family in database.families.items()} == expected
    assert count_violations(database) == {
        ("user_profile", "without_ttl"): WITHOUT_TTL,
        ("message", "over_ttl"): OVER_TTL,
        ("unread_count", "wrong_type"): WRONG_TYPE,
    }
    assert (database.unknown.keys, database.unknown.without_ttl) == (UNKNOWN + 1, 1)
    assert database.unknown.patterns[0].pattern == "session:*"
    assert report.total.keys == replica.call("DBSIZE")
    biggest = database.families["conversation"].biggest[0]
    assert biggest.pattern == cache.policy.families["conversation"].key and biggest.bytes > 700_000
    for name, family in database.families.items():
        assert sum(family.ttl_histogram) == family.keys - family.without_ttl - family.over_ttl, name
    assert {finding.id for finding in report.advice} == {"ttl_missing", "ttl_over", "types", "big_values"}

    scan = report.scan
    assert (scan.host, scan.method) == (replica.name, "script")
    assert count_calls(primary, "scan") == 0
    assert count_calls(replica, "scan") == scan.pages >= report.total.keys / 32
    for server in cache.servers:
        assert [count_calls(server, command) for command in ("keys", "get", "evalsha")] == [0, 0, 0]
    assert report.instances[replica.name].facts.hits == 0, "the scan's own lookups were counted"

    page = report_html.render_page(report, TEMPLATE)
    assert "<script" not in page
    assert not re.search(r"""(src|href|url)\s*[=(]\s*["']?\w""", page)
    for text in ("\n".join(format_report(report)), page, format_json(report)):
        assert primary.password not in text
        assert not [part for part in (HUGE_KEY, "extra", ":v2", "alert(") if part in text]

    second = cache.report(rate=50_000)
    assert second.total.keys == report.total.keys
    assert count_violations(second.databases[0]) == count_violations(database)


def test_cache_report_scans_the_primary_at_a_lower_rate_when_the_replica_is_down(primary, replica):
    primary.client().mset({f"user_profile:{number}": "x" for number in range(500)})
    replica.service.stop()
    report = LocalCache([primary, replica]).report()
    scan = report.scan
    assert (scan.host, scan.role, scan.rate) == (primary.name, "primary", 5000)
    assert report.total.keys == 500
    assert any(scan.reason in line for line in format_report(report))
    assert Message("CACHE_SERVER_UNAVAILABLE", replica.name) in format_report(report)
