"""Collect a server's memory, lookup, connection and slow log statistics for the cache report.

Command arguments can contain application data, so only the name and key of a slow command are reported.
"""

import statistics
import time

from ...redis import flavors
from ...redis.connection import redis
from ..key_names import format_key
from .key_scan import SHA

SLOW_ENTRIES, COMMANDS, PINGS, LINE = 10, 12, 20, 80
# Counters that are also reported as a difference over the sampling interval.
COUNTERS = {
    "hits": "keyspace_hits",
    "misses": "keyspace_misses",
    "evicted": "evicted_keys",
    "expired": "expired_keys",
    "rejected": "rejected_connections",
    "connections": "total_connections_received",
    "commands": "total_commands_processed",
}
GAUGES = {
    "uptime": "uptime_in_seconds",
    "used_memory": "used_memory",
    "rss": "used_memory_rss",
    "peak": "used_memory_peak",
    "dataset": "used_memory_dataset",
    "maxmemory": "maxmemory",
    "policy": "maxmemory_policy",
    "fragmentation": "mem_fragmentation_ratio",
    "clients_memory": "mem_clients_normal",
    "clients": "connected_clients",
    "maxclients": "maxclients",
    "blocked": "blocked_clients",
    "fork_usec": "latest_fork_usec",
    "snapshot_status": "rdb_last_bgsave_status",
    "aof": "aof_enabled",
    "aof_status": "aof_last_write_status",
}
# Commands whose first argument is a key. Only the name of other commands is reported.
_KEYED = """
append bitcount decr decrby del dump exists expire expireat get getdel getex getrange getset hdel hexists hget
hgetall hincrby hkeys hlen hmget hmset hscan hset hsetnx hvals incr incrby lindex linsert llen lpop lpush lrange
lrem lset ltrim mget mset persist pexpire pexpireat psetex pttl rpop rpush sadd scard set setex setnx setrange
sismember smembers sort spop srandmember srem sscan strlen touch ttl type unlink xadd xlen xrange xrevrange zadd
zcard zcount zincrby zrange zrangebyscore zrank zrem zrevrange zscan zscore
"""
KEYED = set(_KEYED.split())


def read_info_with_timestamp(client):
    """Run INFO ALL and return its output with the current Unix time, as {at, info}."""
    return {"at": time.time(), "info": client.info("all")}


def compute_stats_from_info_samples(before, after):
    """Return a Redis server's current statistics and, under "interval", their change between two INFO samples."""
    info = after["info"]
    gauges = {name: info.get(field) for name, field in {**GAUGES, **COUNTERS}.items()}
    seconds = max(after["at"] - before["at"], 1e-3)
    gauges["hits"] = count_hits(info)
    deltas = {name: info.get(field, 0) - before["info"].get(field, 0) for name, field in COUNTERS.items()}
    deltas["hits"] = count_hits(info) - count_hits(before["info"])
    if any(value < 0 for value in deltas.values()):  # The server was restarted.
        deltas = dict.fromkeys(COUNTERS, 0)
    cpu = sum(info.get(name, 0) - before["info"].get(name, 0) for name in ("used_cpu_user", "used_cpu_sys"))
    return {
        **gauges,
        "version": flavors.get_server_version(info),
        "at": int(after["at"]),
        "role": "primary" if info["role"] == "master" else "replica",
        "keys": sum(db["keys"] for db in _get_keyspace_entries(info)),
        "with_ttl": sum(db["expires"] for db in _get_keyspace_entries(info)),
        "hit_rate": compute_hit_rate(gauges["hits"], gauges["misses"]),
        "interval": {
            "seconds": round(seconds, 1),
            **deltas,
            "hit_rate": compute_hit_rate(deltas["hits"], deltas["misses"]),
            "cpu_ratio": round(max(0.0, cpu) / seconds, 4),
        },
        "by_command": select_command_stats(info),
    }


def _get_keyspace_entries(info):
    return [value for name, value in info.items() if name.startswith("db") and name[2:].isdigit()]


def count_hits(info):
    """Return the number of cache hits (keyspace_hits), without those caused by Cistern's own key scans.

    The scans run PTTL and TYPE, so the calls of these two commands are subtracted.
    """
    by_scans = sum(info.get(f"cmdstat_{name}", {}).get("calls", 0) for name in ("pttl", "type"))
    return max(0, info.get("keyspace_hits", 0) - by_scans)


def compute_hit_rate(found, missed):
    """Return the hit rate from 0 to 1, or None without lookups."""
    return round(found / (found + missed), 4) if found + missed else None


def select_command_stats(info):
    """Return {command: {calls, usec}} from INFO commandstats for the commands that took the most total time.

    Some commands, such as KEYS, FLUSHALL, GET and SET, are included regardless of their time.
    """
    found = {
        name[8:]: {"calls": each["calls"], "usec": each["usec"]}
        for name, each in info.items()
        if name.startswith("cmdstat_")
    }
    slowest = sorted(found, key=lambda name: -found[name]["usec"])[:COMMANDS]
    required = ("keys", "flushdb", "flushall", "del", "unlink", "set", "setex", "psetex", "get", "mget")
    return {name: found[name] for name in dict.fromkeys([*slowest, *required]) if name in found}


def read_slow_log(client):
    """Return the slow log's length (`entries`) and latest entries (`newest`). Empty if SLOWLOG is denied."""
    try:
        # Use the raw reply, because some redis-py versions join the arguments.
        entries = client.execute_command("SLOWLOG", "GET", SLOW_ENTRIES)
        number = int(client.execute_command("SLOWLOG", "LEN"))
    except redis.ResponseError:
        return {"entries": 0, "newest": []}
    # The scan's own script can appear here on an overloaded machine.
    others = [each for each in entries if SHA.encode() not in each[3]]
    return {"entries": number, "newest": [_parse_slow_log_entry(each) for each in others]}


def _parse_slow_log_entry(entry):
    words = [word if isinstance(word, bytes) else str(word).encode() for word in entry[3]]
    name = format_key(words[0]).lower()
    rest = len(words) - 1
    text = name
    if name in KEYED and rest:
        key = format_key(words[1])
        text, rest = f"{name} {key[:LINE]}", rest - 1
    if rest:
        text += f" (and {rest} more argument{'s' if rest > 1 else ''})"
    return {"at": int(entry[1]), "usec": int(entry[2]), "command": text}


def measure_latency(client):
    """Measure the median PING time and read the events of the Redis latency monitor.

    Return {threshold, events, doctor, ping_usec}. `threshold` is latency-monitor-threshold in milliseconds (0 disables
    the monitor), and `doctor` is the output of LATENCY DOCTOR.
    """
    threshold = read_setting(client, "latency-monitor-threshold")
    try:
        events = client.execute_command("LATENCY", "LATEST")
        doctor = client.execute_command("LATENCY", "DOCTOR").decode(errors="replace") if events else ""
    except redis.ResponseError:
        events, doctor = [], ""
    durations = []
    for _ in range(PINGS):
        began = time.perf_counter()
        client.ping()
        durations.append(time.perf_counter() - began)
    return {
        "threshold": int(threshold or 0),
        "events": [
            {"event": each[0].decode(), "at": each[1], "latest_ms": each[2], "longest_ms": each[3]} for each in events
        ],
        "doctor": doctor,
        "ping_usec": round(statistics.median(durations) * 1e6),
    }


def read_setting(client, name):
    """Return the value of a setting, or None if CONFIG GET is denied."""
    try:
        reply = client.execute_command("CONFIG", "GET", name)
    except redis.ResponseError:
        return None
    values = list(reply.values()) if isinstance(reply, dict) else reply[1::2]
    value = values[0] if values else None
    return value.decode() if isinstance(value, bytes) else value
