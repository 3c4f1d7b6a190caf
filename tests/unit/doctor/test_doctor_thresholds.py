"""Boundary values: each finding appears at its threshold and not just short of it."""

import pytest
from doctor_evidence import (
    evaluate_changes,
    override_disk,
    override_redis_evidence,
    override_redis_info,
    override_replica_info,
)


def memory(used, rss):
    return override_redis_info(used_memory=used << 20, used_memory_rss=rss)


def replies(commands, size):
    return override_redis_info(total_commands_processed=commands, total_net_output_bytes=size)


def lookups(hits, misses):
    return override_redis_info(keyspace_hits=hits, keyspace_misses=misses)


def cpu(before, after, seconds):
    """Split the CPU time equally between system and user time."""
    names = ("used_cpu_sys", "used_cpu_user")
    return {
        "redis1": {
            "redis": {
                "info": dict.fromkeys(names, before / 2), "later": dict.fromkeys(names, after / 2), "seconds": seconds,
            }
        }
    }  # fmt: skip


def certificate(seconds):
    return {"db1": {"citus": {"certificates": {"/etc/ssl/cistern-citus/node.crt": {"expires": 1000000 + seconds}}}}}


def database_certificate(seconds):
    return {"watch1": {"app": {"database": {"expires": 1000000 + seconds}}}}


THIRTY_DAYS = 30 * 86400


@pytest.mark.parametrize(
    ("name", "fires", "quiet"),
    [
        (
            "MEMORY_AT_LIMIT",
            override_redis_info(maxmemory=1000, used_memory=900),
            override_redis_info(maxmemory=1000, used_memory=899),
        ),
        (
            "MEMORY_NEAR_LIMIT",
            override_redis_info(maxmemory=1000, used_memory=900, maxmemory_policy="noeviction"),
            override_redis_info(maxmemory=1000, used_memory=899, maxmemory_policy="noeviction"),
        ),
        (
            "REDIS_OUT_OF_MEMORY",
            override_redis_info(maxmemory=1000, used_memory=990, maxmemory_policy="noeviction"),
            override_redis_info(maxmemory=1000, used_memory=989, maxmemory_policy="noeviction"),
        ),
        (
            "MEMORY_EVICTING",
            override_redis_evidence(later={"evicted_keys": 1}),
            override_redis_evidence(later={"evicted_keys": 0}),
        ),
        ("MEMORY_OVER_MACHINE", override_redis_info(maxmemory=(4 << 30) + 1), override_redis_info(maxmemory=4 << 30)),
        # Both the absolute overhead and the ratio must exceed their thresholds.
        ("MEMORY_FRAGMENTED", memory(100, (200 << 20) + 1), memory(100, 200 << 20)),
        ("MEMORY_FRAGMENTED", memory(400, (600 << 20) + 1), memory(400, 600 << 20)),
        (
            "KEYS_WITHOUT_TTL",
            override_redis_info(db0="keys=100,expires=0"),
            override_redis_info(db0="keys=99,expires=0"),
        ),
        (
            "KEYS_WITHOUT_TTL",
            override_redis_info(db0="keys=1000,expires=899"),
            override_redis_info(db0="keys=1000,expires=900"),
        ),
        (
            "KEYS_WITHOUT_TTL",
            override_redis_info(db0="keys=60,expires=60", db1="keys=40,expires=29"),
            override_redis_info(db0="keys=60,expires=60", db1="keys=40,expires=30"),
        ),
        (
            "MACHINE_MEMORY_LOW",
            *({"redis1": {"machine": {"memory": {"total": 1000, "available": n}}}} for n in (49, 50)),
        ),
        ("DISK_FULL", override_disk(free=20), override_disk(free=21)),
        ("DISK_LOW", override_disk(free=99), override_disk(free=100)),
        ("DISK_LOW", override_disk(free=21), override_disk(free=20)),
        ("DISK_INODES", override_disk(files_free=20), override_disk(files_free=21)),
        (
            "CLIENTS_NEAR_LIMIT",
            override_redis_info(connected_clients=8000),
            override_redis_info(connected_clients=7999),
        ),
        (
            "SLOW_COMMANDS",
            *(override_redis_evidence(slow=[{"ms": ms, "seconds_ago": 1, "command": "GET"}]) for ms in (100, 99.9)),
        ),
        (
            "LATENCY_EVENTS",
            *(override_redis_evidence(latency={"fork": {"max_ms": ms, "seconds_ago": 1}}) for ms in (100, 99)),
        ),
        ("PING_SLOW", override_redis_evidence(ping_ms=10.0), override_redis_evidence(ping_ms=9.999)),
        ("CPU_BUSY", cpu(0, 1.8, 2.0), cpu(0, 1.78, 2.0)),
        ("CPU_BUSY", cpu(0, 1.8, 2.0), cpu(0, 1.8, 0)),
        ("REPLIES_LARGE", replies(1000, 65536000), replies(1000, 65535999)),
        ("REPLIES_LARGE", replies(1000, 65536000), replies(999, 65536000)),
        ("HIT_RATE_LOW", lookups(799, 201), lookups(800, 200)),
        ("HIT_RATE_LOW", lookups(0, 1000), lookups(0, 999)),
        ("FORK_SLOW", override_redis_info(latest_fork_usec=500001), override_redis_info(latest_fork_usec=500000)),
        (
            "REDIS_REPLICA_LAGGING",
            override_replica_info(slave_repl_offset=5000 - (1 << 20) - 1),
            override_replica_info(slave_repl_offset=5000 - (1 << 20)),
        ),
        (
            "REDIS_REPLICA_LAGGING",
            override_replica_info(master_last_io_seconds_ago=16),
            override_replica_info(master_last_io_seconds_ago=15),
        ),
        ("ENV_CONNECT_SLOW", *({"watch1": {"app": {"redis": {"192.0.2.11 6379": {"ms": ms}}}}} for ms in (50, 49.9))),
        ("CERTIFICATE_EXPIRING", certificate(THIRTY_DAYS - 1), certificate(THIRTY_DAYS)),
        ("CERTIFICATE_EXPIRING", certificate(1), certificate(0)),
        ("CERTIFICATE_EXPIRED", certificate(0), certificate(1)),
        ("ENV_DATABASE_CERTIFICATE_EXPIRING", database_certificate(THIRTY_DAYS - 1), database_certificate(THIRTY_DAYS)),
        ("ENV_DATABASE_CERTIFICATE_EXPIRING", database_certificate(1), database_certificate(0)),
        (
            "CLOCK_DIFFERS",
            {"redis2": {"clock": {"least": 1.75, "most": 2}}},
            {"redis2": {"clock": {"least": 1.5, "most": 2}}},
        ),
    ],
)
def test_doctor_finding_is_triggered_exactly_at_its_threshold(name, fires, quiet):
    for have, is_expected in ((fires, True), (quiet, False)):
        assert (name in [each.code for each in evaluate_changes({"have": have})[0]]) is is_expected
