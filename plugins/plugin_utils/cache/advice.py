"""Derive recommendations from a cache report, following the troubleshooting section of the Redis setup guide.

advice_keys.py covers the keys.
"""

from __future__ import annotations

import dataclasses
from collections.abc import Iterator, Mapping, Sequence
from typing import get_args

from ...module_utils.cache.inspect.key_stats import DatabaseStats
from ...module_utils.cache.inspect.server_facts import ServerFacts
from .advice_keys import Advice, Priority, build_key_recommendations
from .formatting import format_count, format_microseconds, format_percentage, format_quantity, format_size

MEMORY_RATIO = 0.9  # of maxmemory
HIT_RATE = 0.8
LOOKUPS = 1000  # minimum for evaluating the hit rate
FRAGMENTATION = 1.5
FRAGMENTATION_BYTES = 64 << 20  # minimum for evaluating the fragmentation ratio
SLOW_SECONDS = 3600  # maximum age of slow log entries
PING_USEC = 1000
CPU_RATIO = 0.8
CLIENTS_RATIO = 0.8  # of maxclients
CONNECTIONS_RATIO = 0.1  # new connections per command
CONNECTIONS = 100
CLIENTS_MEMORY_RATIO = 0.2  # of the memory in use
DROPS_SHARE = 0.5  # deletions per write
DROPS = 1000
FORK_USEC = 100_000


def build_recommendations(databases: Sequence[DatabaseStats], servers: Mapping[str, ServerFacts]) -> list[Advice]:
    """Return tuning recommendations for a cache report, most severe first."""
    found = list(build_key_recommendations(databases))
    for host, facts in servers.items():
        for check in (
            check_memory,
            check_fragmentation,
            check_latency,
            check_hit_rate,
            check_invalidation,
            check_connections,
            check_persistence,
        ):
            found += [dataclasses.replace(advice, host=host) for advice in check(host, facts)]
    return sorted(found, key=lambda advice: get_args(Priority).index(advice.severity))


def check_memory(host: str, facts: ServerFacts) -> Iterator[Advice]:
    limit, used = facts.maxmemory, facts.used_memory
    if not limit:
        yield Advice(
            "memory_unlimited",
            "high",
            f"{host} has no memory limit",
            [f"maxmemory is 0, and {format_size(used)} are in use"],
            ["Set maxmemory in redis_config, so that the machine does not run out of memory."],
        )
        return
    evidence = [
        f"{format_size(used)} of {format_size(limit)} are in use ({format_percentage(used, limit)}), "
        f"policy {facts.policy}"
    ]
    evicted = facts.interval.evicted
    if evicted or facts.evicted:
        recent_evictions = f", {format_count(evicted)} of them in the last {facts.interval.seconds} s"
        evidence.append(f"{format_quantity(facts.evicted, 'key')} evicted since startup{recent_evictions}")
    rejects_writes = facts.policy == "noeviction"
    if used >= MEMORY_RATIO * limit:
        do = [
            "Raise maxmemory in redis_config, if the machine has enough memory.",
            "Shorten the TTLs of the families that use the most memory (cache_ttls).",
            "Review keys without a TTL, keys outside any family, and large keys.",
        ]
        if rejects_writes:
            do.insert(0, "Set maxmemory-policy to allkeys-lru. With noeviction, writes fail at the limit.")
        title = f"{host} is near its memory limit" + (", and writes will fail" if rejects_writes else "")
        yield Advice("memory_near_limit", "high" if rejects_writes or evicted else "medium", title, evidence, do)
    elif rejects_writes:
        do = ["Set maxmemory-policy to allkeys-lru in redis_group_config, so that old keys are evicted."]
        yield Advice("memory_policy", "medium", f"{host} rejects writes when its memory is full", evidence, do)


def check_fragmentation(host: str, facts: ServerFacts) -> Iterator[Advice]:
    ratio, used, rss = facts.fragmentation or 0, facts.used_memory, facts.rss
    if used < FRAGMENTATION_BYTES:
        return
    evidence = [f"{format_size(used)} are in use, and the resident size is {format_size(rss)} (ratio {ratio:.2f})"]
    if ratio > FRAGMENTATION:
        do = [
            "Set activedefrag: true in redis_config, if the server was built with jemalloc.",
            "A past memory peak has the same effect. A rolling restart (cistern.core.redis_restart) frees the memory.",
        ]
        yield Advice("fragmentation", "low", f"Memory on {host} is fragmented", evidence, do)
    elif 0 < ratio < 0.9:
        do = ["Free memory on the machine, or lower maxmemory. Swapping makes Redis slow."]
        yield Advice("swapped", "high", f"Memory on {host} is swapped out", evidence, do)


def check_latency(host: str, facts: ServerFacts) -> Iterator[Advice]:
    log, latency = facts.slow_log, facts.latency
    recent = [each for each in log.newest if facts.at - each.at <= SLOW_SECONDS]
    evidence, do = [], []
    for each in sorted(recent, key=lambda each: -each.usec)[:3]:
        evidence.append(f"{each.command} took {format_microseconds(each.usec)}")
    if recent:
        do.append("Request less data per command: paginate lists, use HSCAN and SCAN, and store smaller values.")
    if latency.ping_usec > PING_USEC:
        evidence.append(f"a local PING takes {format_microseconds(latency.ping_usec)}")
        do.append("Check with top whether other processes compete for the CPU.")
    if facts.interval.cpu_ratio > CPU_RATIO:
        evidence.append(f"the server uses {format_percentage(facts.interval.cpu_ratio, 1)} of a CPU core")
        do.append("Read from replicas, or split the families across two deployments. Redis runs commands on one core.")
    for event in latency.events:
        if facts.at - event.at <= SLOW_SECONDS:
            evidence.append(f"latency event {event.event}: {event.latest_ms} ms, at most {event.longest_ms} ms")
            do.append("For the causes, see the LATENCY DOCTOR output in the JSON version of this report.")
    if evidence:
        do.append("Measure the network latency from a client: redis-cli --latency -h ADDRESS.")
        yield Advice("slow", "medium", f"Operations on {host} are slow", evidence, list(dict.fromkeys(do)))


def check_hit_rate(host: str, facts: ServerFacts) -> Iterator[Advice]:
    interval = facts.interval
    has_recent_lookups = interval.hits + interval.misses >= LOOKUPS
    sample = interval if has_recent_lookups else facts
    hits, missed = sample.hits, sample.misses
    if hits + missed < LOOKUPS or (sample.hit_rate or 0) >= HIT_RATE:
        return
    when = f"in {interval.seconds} s" if has_recent_lookups else "since startup"
    evidence = [f"{format_percentage(hits, hits + missed)} of {format_count(hits + missed)} lookups {when} were hits"]
    do = []
    if sample.evicted:
        cause = "the cache is too small for the working set"
        evidence.append(f"{format_quantity(sample.evicted, 'key')} were evicted: {cause}")
        do.append("Raise maxmemory, or cache less data.")
    if sample.expired > missed / 2:
        evidence.append(
            f"{format_quantity(sample.expired, 'key')} expired in that period, which may explain most misses"
        )
        do.append("Increase the TTLs of frequently read families (cache_ttls).")
    do += [
        "Check whether invalidated_by rules delete more keys than necessary.",
        "Check whether the application reads keys that it never writes.",
        "Configure cache warming (docs/applications/cache.md), so that the cache is not cold after a restart.",
    ]
    yield Advice("misses", "medium", f"The hit rate on {host} is low", evidence, do)


def check_invalidation(host: str, facts: ServerFacts) -> Iterator[Advice]:
    calls = {name: each.calls for name, each in facts.by_command.items()}
    by_keys = calls.get("keys", 0)
    if by_keys:
        mean_usec = facts.by_command["keys"].usec / by_keys
        yield Advice(
            "keys_command",
            "high",
            f"Clients run KEYS on {host}",
            [
                f"KEYS was called {format_quantity(by_keys, 'time')}; "
                f"each call blocked all clients for {format_microseconds(mean_usec)}"
            ],
            ["Use SCAN in the application; invalidate by pattern with cistern.core.cache_invalidate."],
        )
    flushes = calls.get("flushdb", 0) + calls.get("flushall", 0)
    if flushes and facts.role == "primary":
        yield Advice(
            "flushes",
            "low",
            f"{host} was flushed",
            [f"FLUSHDB or FLUSHALL was called {format_quantity(flushes, 'time')} since startup"],
            ["Invalidate by family or event instead, with cistern.core.cache_invalidate."],
        )
    written = sum(calls.get(name, 0) for name in ("set", "setex", "psetex"))
    dropped = calls.get("del", 0) + calls.get("unlink", 0)
    if facts.role == "primary" and dropped >= DROPS and dropped > DROPS_SHARE * written:
        evidence = [
            f"{format_quantity(dropped, 'call')} of DEL and UNLINK for {format_quantity(written, 'call')} of SET since "
            "startup"
        ]
        do = [
            "Check whether the invalidated_by rules in cache_families delete more keys than necessary.",
            "If the new value is known, write it instead of deleting the old one.",
        ]
        yield Advice("invalidation", "medium", f"Many keys written to {host} are soon deleted", evidence, do)


def check_connections(host: str, facts: ServerFacts) -> Iterator[Advice]:
    interval, clients, max_clients = facts.interval, facts.clients, facts.maxclients or 0
    severity: Priority = "high" if interval.rejected else "medium"
    evidence, do = [], []
    if facts.rejected:
        refused = format_quantity(facts.rejected, "connection")
        evidence.append(f"{refused} rejected since startup, {interval.rejected} during this report")
        do.append("Raise maxclients in redis_config, or lower REDIS_MAX_CONNECTIONS or the number of processes.")
    if max_clients and clients > CLIENTS_RATIO * max_clients:
        evidence.append(f"{format_count(clients)} of {format_count(max_clients)} connections are open")
        do.append("Check the number of application processes. Each has a pool of REDIS_MAX_CONNECTIONS.")
    new_connections = interval.connections
    if new_connections >= CONNECTIONS and new_connections > CONNECTIONS_RATIO * interval.commands:
        used = f"{format_count(interval.commands)} commands in {interval.seconds} s"
        evidence.append(f"{format_count(new_connections)} new connections for {used}")
        do.append("Use one connection pool per process. Opening a connection costs more than a command.")
    buffers = facts.clients_memory or 0
    if buffers > CLIENTS_MEMORY_RATIO * facts.used_memory and buffers > 10 << 20:
        evidence.append(f"{format_size(buffers)} are buffered for clients that do not read their replies")
        do.append("Find the clients with large output buffers (omem in CLIENT LIST).")
    if evidence:
        yield Advice("connections", severity, f"Connections to {host} are not pooled well", evidence, do)


def check_persistence(host: str, facts: ServerFacts) -> Iterator[Advice]:
    snapshots = bool(facts.snapshots)
    if facts.snapshot_status != "ok" or (facts.aof and facts.aof_status != "ok"):
        yield Advice(
            "persistence_fails",
            "high",
            f"{host} cannot write its data",
            [f"last snapshot: {facts.snapshot_status}, append-only file: {facts.aof_status}"],
            ["Check the server log and the free space in the data directory (cistern.core.doctor)."],
        )
    evidence = []
    if facts.fork_usec and facts.fork_usec > FORK_USEC and (snapshots or facts.aof):
        evidence.append(f"the last fork for a snapshot blocked all clients for {format_microseconds(facts.fork_usec)}")
    if facts.aof:
        evidence.append("the append-only file is enabled, so every write goes to disk")
    if evidence:
        do = [
            "If the cache can be rebuilt, set save to '' and appendonly to false in redis_group_config.",
            "If a cold start would overload the database, keep only the snapshots.",
        ]
        yield Advice("persistence", "low", f"Persistence slows down the cache on {host}", evidence, do)
