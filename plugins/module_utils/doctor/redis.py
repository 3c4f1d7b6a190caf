"""Inspect a Redis instance: its unit, its redis.conf and two samples of INFO. Read-only."""

import functools
import re
import time

from ..host import logs, secrets
from ..host.errors import ConfigRejected
from ..redis import acl, configuration, flavors, temporary_server
from . import cluster, machine, redis_queries, service, startup

SAMPLE_SECONDS = 1
HOUR = 3600
# The INFO fields and the settings that the findings use.
INFO = re.compile(
    r"((redis|valkey)_version|process_id|uptime_in_seconds|used_cpu_(sys|user)|loading|role|used_memory(_rss)?"
    r"|maxmemory|maxmemory_policy|mem_fragmentation_(ratio|bytes)|evicted_keys|expired_keys|keyspace_(hits|misses)"
    r"|mem_not_counted_for_evict"
    r"|connected_clients|blocked_clients|maxclients|rejected_connections|total_commands_processed"
    r"|total_net_output_bytes|latest_fork_usec|rdb_(last_bgsave_status|changes_since_last_save|last_save_time)"
    r"|aof_(enabled|last_write_status|last_bgrewrite_status)|master_(host|port|link_status|sync_in_progress"
    r"|link_down_since_seconds|last_io_seconds_ago|repl_offset)|slave_repl_offset|connected_slaves"
    r"|min_slaves_good_slaves|(slave|db)\d+|cmdstat_(del|unlink))"
)
CONFIG = (
    "bind",
    "port",
    "protected-mode",
    "maxmemory",
    "maxmemory-policy",
    "maxclients",
    "save",
    "appendonly",
    "dir",
    "stop-writes-on-bgsave-error",
    "min-replicas-to-write",
    "min-replicas-max-lag",
    "slowlog-log-slower-than",
    "latency-monitor-threshold",
    "tcp-backlog",
    "cluster-node-timeout",
    "cluster-require-full-coverage",
    "tls-cluster",
)
# Excluded when the running configuration is compared with redis.conf. Topology and passwords have their own findings.
_NOT_DRIFT = {
    "replicaof",
    "slaveof",
    *secrets.REDIS,
    "logfile",
    "dir",
    "loadmodule",
    "daemonize",
    "supervised",
    "cluster-config-file",
    "pidfile",
    "maxclients",
}


def collect_instance_state(want, sockets):
    """Return the state of a local Redis instance, without secrets. `sockets` lists the listening TCP sockets."""
    unit = service.collect_unit_state_and_logs(want["unit"], want["log"])
    file = service.read_config_file(want["conf"])
    text = file.pop("text")
    meaning = _parse_config_with_temporary_server(text, file, want["module_lines"])
    file["password"] = configuration.get_directive_value(text, "requirepass", "") == want["password"]
    found = {
        "unit": unit,
        "file": file,
        "sockets": [each for each in sockets if each["port"] == want["port"] or each["pid"] == unit["pid"] > 0],
        "endpoints": {},
        "installed": flavors.read_installed_version(),
        "updates": service.query_redis_updates(),
        "certificates": {path: service.read_certificate_expiry(path) for path in want["certificates"]},
        "may_write": machine.is_writable_by(want["directory"], flavors.USER),
        "swapped": machine.read_swap_usage(unit["pid"]),
        "login": "",
        "answers": False,
        "why": "",
    }
    if unit["active"] != "active":
        found["blocked"] = startup.find_why_start_was_blocked(want["unit"])
        found["corruption"] = startup.find_corrupt_data_file_in_log(want, meaning, unit.get("journal", []))
    passwords = list(dict.fromkeys([want["password"], configuration.get_directive_value(text, "requirepass", "")]))
    read = functools.partial(_query_running_server_state, meaning=meaning)
    for address in want["addresses"]:
        endpoint = f"{address} {want['port']}"
        found["endpoints"][endpoint] = redis_queries.probe_endpoint(found, address, want["port"], passwords, read)
    configured_port = configuration.get_directive_value(text, "port", str(want["port"]))
    if not found["answers"] and found["login"] != "refused" and unit["active"] == "active":
        # The server may be listening on a different address or port than the inventory declares.
        for address, port in dict.fromkeys([("127.0.0.1", want["port"]), ("127.0.0.1", configured_port)]):
            redis_queries.probe_endpoint(found, address, port, passwords, read)
    return found


def _parse_config_with_temporary_server(text, file, module_lines):
    """Parse the text of a redis.conf by starting a temporary Redis server with it, and return the settings.

    If parsing fails, return {} and store the error message in the argument `file`, under the key "problem".
    """
    file["problem"] = ""
    if not text or not flavors.is_redis_installed():
        return {}
    try:
        return temporary_server.parse_settings(text, declared=module_lines)
    except (ConfigRejected, configuration.IncludeUnreadable, acl.Unusable, OSError, RuntimeError) as error:
        file["problem"] = " ".join(logs.extract_last_lines(str(error)))
    return {}


def _query_running_server_state(connection: redis_queries.Connection, meaning):
    """Return a running server's INFO, settings, latency, slow log, cluster state and differences from redis.conf.

    INFO is read twice, about a second apart, and returned as `info` and `later`.
    """
    pings = []
    for _number in range(5):
        started = time.monotonic()
        connection.call_or_none("PING")
        pings.append((time.monotonic() - started) * 1000)
    first, started = _read_info(connection), time.monotonic()
    settings = redis_queries.parse_pairs(connection.call_or_none("CONFIG", "GET", "*"))
    state = {
        "info": first,
        "config": {name: settings[name] for name in CONFIG if name in settings},
        "ping_ms": round(min(pings), 3),
        "slow": _read_slowlog(connection),
        "latency": _read_latency_events(connection),
        "node": cluster.collect_cluster_node_state(connection),
        "drift": sorted(
            name
            for name, value in meaning.items()
            if name in settings and name not in _NOT_DRIFT and str(value) != settings[name]
        ),
    }
    time.sleep(max(0, SAMPLE_SECONDS - (time.monotonic() - started)))
    connection.reset_deadline()
    state.update(later=_read_info(connection), seconds=round(time.monotonic() - started, 2))
    return state


def _read_info(connection: redis_queries.Connection):
    read = redis_queries.parse_info(connection.call("INFO", "all"))
    return {name: _parse_number(text) for name, text in read.items() if INFO.fullmatch(name)}


def _parse_number(text):
    """Convert a numeric string to int or float. Return other strings unchanged."""
    for kind in (int, float):
        try:
            return kind(text)
        except ValueError:
            pass
    return text


def _read_slowlog(connection: redis_queries.Connection):
    """Return the slow commands of the last hour, without their arguments."""
    [now, _micro] = connection.call_or_none("TIME") or [0, 0]
    entries = connection.call_or_none("SLOWLOG", "GET", "25") or []
    return [
        {"ms": entry[2] / 1000, "seconds_ago": int(now) - entry[1], "command": str(entry[3][0])[:40]}
        for entry in entries
        if int(now) - entry[1] < HOUR
    ]


def _read_latency_events(connection: redis_queries.Connection):
    """Return the events that the Redis latency monitor recorded in the last hour."""
    [now, _micro] = connection.call_or_none("TIME") or [0, 0]
    events = connection.call_or_none("LATENCY", "LATEST") or []
    return {
        event[0]: {"max_ms": event[3], "latest_ms": event[2], "seconds_ago": int(now) - event[1]}
        for event in events
        if int(now) - event[1] < HOUR
    }
