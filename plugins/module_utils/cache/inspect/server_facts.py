"""Collect a server's memory, lookup, connection and slow log statistics for the cache report.

Command arguments can contain application data, so only the name and key of a slow command are reported.
"""

from __future__ import annotations

import dataclasses
import statistics
import time
from dataclasses import dataclass
from typing import Literal

from ...redis import connection
from ...redis.connection import LibraryClient, Reply
from ...redis.info import Info
from ..key_names import format_key
from .key_scan import SHA

SLOW_ENTRIES, COMMANDS, PINGS, LINE = 10, 12, 20, 80
# Commands whose first argument is a key. Only the name of other commands is reported.
_KEYED = """
append bitcount decr decrby del dump exists expire expireat get getdel getex getrange getset hdel hexists hget
hgetall hincrby hkeys hlen hmget hmset hscan hset hsetnx hvals incr incrby lindex linsert llen lpop lpush lrange
lrem lset ltrim mget mset persist pexpire pexpireat psetex pttl rpop rpush sadd scard set setex setnx setrange
sismember smembers sort spop srandmember srem sscan strlen touch ttl type unlink xadd xlen xrange xrevrange zadd
zcard zcount zincrby zrange zrangebyscore zrank zrem zrevrange zscan zscore
"""
KEYED = set(_KEYED.split())


@dataclass(frozen=True)
class Sample:
    """INFO ALL at a Unix time."""

    at: float
    info: Info


@dataclass(frozen=True)
class Counters:
    hits: int
    misses: int
    evicted: int
    expired: int
    rejected: int
    connections: int
    commands: int


@dataclass(frozen=True)
class Interval(Counters):
    """The change of the counters during the report."""

    seconds: float
    hit_rate: float | None
    cpu_ratio: float


@dataclass(frozen=True)
class CommandStats:
    calls: int
    usec: int


@dataclass(frozen=True)
class SlowCommand:
    at: int
    usec: int
    command: str


@dataclass(frozen=True)
class SlowLog:
    entries: int
    newest: list[SlowCommand]


@dataclass(frozen=True)
class LatencyEvent:
    event: str
    at: int
    latest_ms: int
    longest_ms: int


@dataclass(frozen=True)
class Latency:
    # latency-monitor-threshold in milliseconds. 0 disables the monitor.
    threshold: int
    events: list[LatencyEvent]
    # The output of LATENCY DOCTOR.
    doctor: str
    # The median.
    ping_usec: int


@dataclass(frozen=True)
class ServerFacts(Counters):
    """The counters are those since startup, and sizes are in bytes. Fields that Redis 6.0 may lack are optional."""

    version: str
    # A Unix time.
    at: int
    role: Literal["primary", "replica"]
    uptime: int
    used_memory: int
    rss: int
    peak: int
    dataset: int
    maxmemory: int
    policy: str
    fragmentation: float | None
    clients_memory: int | None
    clients: int
    maxclients: int | None
    blocked: int
    fork_usec: int | None
    # The directive `save`, or None if CONFIG GET is denied.
    snapshots: str | None
    snapshot_status: str
    aof: int
    aof_status: str
    keys: int
    with_ttl: int
    hit_rate: float | None
    interval: Interval
    by_command: dict[str, CommandStats]
    slow_log: SlowLog
    latency: Latency


def take_sample(client: LibraryClient) -> Sample:
    return Sample(time.time(), connection.query_info(client, "all"))


def gather_facts(client: LibraryClient, before: Sample, slow_log: SlowLog) -> ServerFacts:
    """Return a Redis server's current statistics, and their change since `before`."""
    after = take_sample(client)
    info, counters = after.info, read_counters(after.info)

    def get_optional(name: str) -> int | None:
        return info.get_int(name) if name in info else None

    return ServerFacts(
        **vars(counters),
        version=info.version,
        at=int(after.at),
        role="primary" if info.is_primary else "replica",
        uptime=info.get_int("uptime_in_seconds", 0),
        used_memory=info.get_int("used_memory", 0),
        rss=info.get_int("used_memory_rss", 0),
        peak=info.get_int("used_memory_peak", 0),
        dataset=info.get_int("used_memory_dataset", 0),
        maxmemory=info.get_int("maxmemory", 0),
        policy=info.get_text("maxmemory_policy", ""),
        fragmentation=info.get_float("mem_fragmentation_ratio", 0) or None,
        clients_memory=get_optional("mem_clients_normal"),
        clients=info.get_int("connected_clients", 0),
        maxclients=get_optional("maxclients"),
        blocked=info.get_int("blocked_clients", 0),
        fork_usec=get_optional("latest_fork_usec"),
        snapshots=read_setting(client, "save"),
        snapshot_status=info.get_text("rdb_last_bgsave_status", ""),
        aof=info.get_int("aof_enabled", 0),
        aof_status=info.get_text("aof_last_write_status", ""),
        keys=info.keys,
        with_ttl=info.expiring_keys,
        hit_rate=compute_hit_rate(counters.hits, counters.misses),
        interval=compare_samples(before, after),
        by_command=select_command_stats(info),
        slow_log=slow_log,
        latency=measure_latency(client),
    )


def read_counters(info: Info) -> Counters:
    return Counters(
        hits=count_hits(info),
        misses=info.get_int("keyspace_misses", 0),
        evicted=info.get_int("evicted_keys", 0),
        expired=info.get_int("expired_keys", 0),
        rejected=info.get_int("rejected_connections", 0),
        connections=info.get_int("total_connections_received", 0),
        commands=info.get_int("total_commands_processed", 0),
    )


def compare_samples(before: Sample, after: Sample) -> Interval:
    old, new = (dataclasses.astuple(read_counters(sample.info)) for sample in (before, after))
    changes = [now - earlier for earlier, now in zip(old, new)]
    if min(changes) < 0:  # The server was restarted.
        changes = [0] * len(changes)
    change, seconds = Counters(*changes), max(after.at - before.at, 1e-3)
    cpu = sum(
        after.info.get_float(name, 0) - before.info.get_float(name, 0) for name in ("used_cpu_user", "used_cpu_sys")
    )
    return Interval(
        **vars(change),
        seconds=round(seconds, 1),
        hit_rate=compute_hit_rate(change.hits, change.misses),
        cpu_ratio=round(max(0.0, cpu) / seconds, 4),
    )


def count_hits(info: Info) -> int:
    """Return the number of cache hits (keyspace_hits), without those caused by Cistern's own key scans.

    The scans run PTTL and TYPE, so the calls of these two commands are subtracted.
    """
    by_scans = sum(info.get_group(f"cmdstat_{name}").get_int("calls", 0) for name in ("pttl", "type"))
    return max(0, info.get_int("keyspace_hits", 0) - by_scans)


def compute_hit_rate(found: int, missed: int) -> float | None:
    """Return the hit rate from 0 to 1, or None without lookups."""
    return round(found / (found + missed), 4) if found + missed else None


def select_command_stats(info: Info) -> dict[str, CommandStats]:
    """Return the statistics of the commands that took the most total time.

    Some commands, such as KEYS, FLUSHALL, GET and SET, are included regardless of their time.
    """
    found = {
        name: CommandStats(each.get_int("calls"), each.get_int("usec"))
        for name, each in info.get_groups("cmdstat_").items()
    }
    slowest = sorted(found, key=lambda name: -found[name].usec)[:COMMANDS]
    required = ("keys", "flushdb", "flushall", "del", "unlink", "set", "setex", "psetex", "get", "mget")
    return {name: found[name] for name in dict.fromkeys([*slowest, *required]) if name in found}


def read_slow_log(client: LibraryClient) -> SlowLog:
    """Return the slow log's length and latest entries. Empty if SLOWLOG is denied."""
    try:
        # Use the raw reply, because some redis-py versions join the arguments.
        entries = client.execute_command("SLOWLOG", "GET", SLOW_ENTRIES)
        number = int(client.execute_command("SLOWLOG", "LEN"))
    except connection.redis.ResponseError:
        return SlowLog(0, [])
    # The scan's own script can appear here on an overloaded machine.
    others = [each for each in entries if SHA.encode() not in each[3]]
    return SlowLog(number, [_parse_slow_log_entry(each) for each in others])


def _parse_slow_log_entry(entry: Reply) -> SlowCommand:
    words = [word if isinstance(word, bytes) else str(word).encode() for word in entry[3]]
    name = format_key(words[0]).lower()
    rest = len(words) - 1
    text = name
    if name in KEYED and rest:
        key = format_key(words[1])
        text, rest = f"{name} {key[:LINE]}", rest - 1
    if rest:
        text += f" (and {rest} more argument{'s' if rest > 1 else ''})"
    return SlowCommand(int(entry[1]), int(entry[2]), text)


def measure_latency(client: LibraryClient) -> Latency:
    """Measure the median PING time and read the events of the Redis latency monitor."""
    threshold = read_setting(client, "latency-monitor-threshold")
    try:
        events = client.execute_command("LATENCY", "LATEST")
        doctor = client.execute_command("LATENCY", "DOCTOR").decode(errors="replace") if events else ""
    except connection.redis.ResponseError:
        events, doctor = [], ""
    durations = []
    for _ in range(PINGS):
        began = time.perf_counter()
        client.ping()
        durations.append(time.perf_counter() - began)
    return Latency(
        threshold=int(threshold or 0),
        events=[LatencyEvent(each[0].decode(), each[1], each[2], each[3]) for each in events],
        doctor=doctor,
        ping_usec=round(statistics.median(durations) * 1e6),
    )


def read_setting(client: LibraryClient, name: str) -> str | None:
    """Return the value of a setting, or None if CONFIG GET is denied."""
    try:
        reply = client.execute_command("CONFIG", "GET", name)
    except connection.redis.ResponseError:
        return None
    values = list(reply.values()) if isinstance(reply, dict) else reply[1::2]
    value = values[0] if values else None
    return value.decode() if isinstance(value, bytes) else value
