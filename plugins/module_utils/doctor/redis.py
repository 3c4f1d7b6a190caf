"""Inspect a Redis instance: its unit, its redis.conf, two samples of INFO, its users and its deployment. Read-only."""

from __future__ import annotations

import contextlib
import dataclasses
import functools
import re
import time
from collections.abc import Mapping
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field
from typing import Literal

from ..host import fs, logs, secrets
from ..host.endpoint import convert_to_connect_address
from ..host.errors import ConfigRejected
from ..host.findings import Finding
from ..host.programs import SizeDrop
from ..redis import acl, acl_file, configuration, flavors, health, incomplete, source, temporary_server
from ..redis.availability.health import find_problems
from ..redis.availability.observe import HealthSpec, query_state
from ..redis.connection import list_usernames_to_try, parse_pairs
from ..redis.info import Info
from ..redis.source_spec import Following
from ..redis.start_guard.state import BlockedStart, read_blocked_start
from ..redis.topology_queries import query_instance_state
from . import clients, cluster, machine, redis_queries, service
from .clients import Client, SlowCommand
from .redis_queries import Connection
from .spec import RedisServer

SAMPLE_SECONDS = 1
HOUR = 3600
# The time for reading the slow log of a server that has timed out.
SLOW_SERVER_SECONDS = 10
MAX_LARGE_CLIENTS = 100
# The settings that the findings use. Others may be secret.
CONFIG = (
    *health.WRITE_SETTINGS,
    *("bind", "port", "protected-mode", "maxmemory", "maxmemory-policy", "maxclients", "appendonly", "dir"),
    *("min-replicas-max-lag", "slowlog-log-slower-than", "latency-monitor-threshold", "tcp-backlog"),
    *("cluster-node-timeout", "cluster-require-full-coverage", "tls-cluster", "tls-replication"),
)
# The INFO fields that are omitted because they are numerous.
_UNUSED_INFO = re.compile(r"cmdstat_(?!del$|unlink$)|latency_percentiles_|errorstat_")
# Excluded when the running configuration is compared with redis.conf. Topology and passwords have their own findings.
_NOT_DRIFT = {
    *("replicaof", "slaveof", "logfile", "dir", "loadmodule", "daemonize", "supervised", "cluster-config-file"),
    *("pidfile", "maxclients", *secrets.REDIS),
}


@dataclass(frozen=True)
class LatencyEvent:
    max_ms: int
    seconds_ago: int


@dataclass(frozen=True)
class AclUser:
    enabled: bool
    nopass: bool
    # Sorted, and without password hashes.
    rules: list[str] = field(default_factory=list)


@dataclass(frozen=True)
class Denial:
    """An entry of ACL LOG."""

    user: str
    # auth, tls-cert, command, key or channel
    reason: str
    # The command. The names of keys and channels are omitted, because they can contain session IDs.
    target: str
    count: int
    address: str = ""


@dataclass(frozen=True)
class DeploymentView:
    """The result of a run's health check, made from this host."""

    health: list[Finding] = field(default_factory=list)
    # {endpoint: error} for the instances and Sentinels that did not respond.
    unreachable: dict[str, str] = field(default_factory=dict)
    # The host that follows an external primary, or "", and its link as seen from this host.
    follower: str = ""
    following: Following | None = None
    # Whether that external primary has the write block of a promotion.
    is_source_retired: bool = False


@dataclass(frozen=True)
class LastBackup:
    """The newest backup that the last job on this host found."""

    at: float
    shrunk: SizeDrop | None = None


@dataclass(frozen=True)
class RedisState(service.ServerState):
    last_backup: LastBackup | None = None
    deployment: DeploymentView | None = None
    # Whether the server's user may write to the data directory. None if either is missing.
    may_write: bool | None = None
    # Bytes.
    swapped: int = 0
    # Of the last hour; see count_full_syncs().
    full_syncs: int = 0
    # Of a server that is not running.
    blocked: BlockedStart | None = None
    # From redis.conf: `maxclients`, and what keeps the data across a restart, if anything.
    max_clients: int = 0
    persistence: Literal["", "rdb", "aof"] = ""
    # Whether redis.conf has the inventory's addresses and port.
    has_current_endpoints: bool = False
    # The Unix time of the RDB file, or 0.
    saved_at: float = 0
    # Of a server that does not respond: whether CLIENT PAUSE holds back all commands.
    is_paused: bool = False
    # Of the last hour. A server that responds too slowly for the other queries can have them too.
    slow: list[SlowCommand] = field(default_factory=list)
    # The remaining fields require a login. `later` was read `seconds` after `info`.
    info: Info = field(default_factory=Info)
    later: Info = field(default_factory=Info)
    seconds: float = 0
    config: dict[str, str] = field(default_factory=dict)
    # The directives whose values differ from redis.conf.
    drift: list[str] = field(default_factory=list)
    # Whether `masterauth` differs from redis.conf.
    has_other_replication_password: bool = False
    ping_ms: float = 0
    node: cluster.ClusterView | None = None
    # By name. Empty if the server does not list them.
    users: dict[str, AclUser] = field(default_factory=dict)
    # The rules that a run would give back to the user `default`.
    revoked_rules: list[str] = field(default_factory=list)
    # What the server has lacked since its last start.
    loss: incomplete.Loss | None = None
    # The clients, other than replication links, whose buffers were large in both samples. The largest is first.
    large_clients: list[Client] = field(default_factory=list)
    # Of the last hour.
    latency: dict[str, LatencyEvent] = field(default_factory=dict)
    denied: list[Denial] = field(default_factory=list)


def collect_instance_state(server: RedisServer, sockets: list[service.Socket]) -> RedisState:
    """Raises LibraryMissing if a server is running and redis-py is not installed."""
    unit = service.collect_unit_state_and_logs(server.unit, server.log)
    file, text = service.read_config_file(server.conf)
    settings, problem = parse_with_temporary_server(text, server.module_lines)
    password = configuration.get_directive_value(text, "requirepass", "")
    state = RedisState(
        unit=unit,
        file=dataclasses.replace(file, problem=problem, has_password=password == server.password),
        sockets=service.select_sockets(sockets, server.port, unit),
        installed=flavors.read_installed_version(),
        updates=service.query_redis_updates(),
        series=service.query_redis_series(),
        certificates={path: service.read_certificate_file(path) for path in server.certificates},
        last_backup=read_last_backup(server.backup_state_dir) if server.backup_state_dir else None,
        may_write=machine.is_writable_by(server.directory, flavors.USER),
        swapped=machine.read_swap_usage(unit.pid),
        full_syncs=count_full_syncs(logs.read_file_tail(server.log, 1 << 18, flavors.USER), unit.pid, time.time()),
        blocked=None if unit.is_active else read_blocked_start(server.unit),
        max_clients=int(limit) if (limit := settings.get("maxclients", "")).isdecimal() else 0,
        persistence="aof" if settings.get("appendonly") == "yes" else "rdb" if settings.get("save") else "",
        has_current_endpoints=_has_endpoints(text, server),
        saved_at=_read_modification_time(f"{server.directory}/{settings.get('dbfilename', 'dump.rdb')}"),
    )
    passwords = list(dict.fromkeys([server.password, password]))
    read = functools.partial(_query_server, declared=settings)
    state = redis_queries.probe_addresses(state, server.addresses, server.port, passwords, read)
    if not state.responds and state.error == service.TIMED_OUT:
        is_paused = redis_queries.is_paused(server.addresses[0], server.port, server.password)
        state = dataclasses.replace(state, is_paused=is_paused)
    elif not state.responds and state.login != "refused" and unit.is_active:
        # The server may be listening on a different address or port than the inventory declares.
        for port in dict.fromkeys(
            [str(server.port), configuration.get_directive_value(text, "port", str(server.port))]
        ):
            state, _attempt = redis_queries.probe_endpoint(state, "127.0.0.1", port, passwords, read)
    if default := state.users.get(acl.DEFAULT):
        # An unreadable file has its own finding.
        with contextlib.suppress(acl_file.Unusable, configuration.IncludeUnreadable):
            # The rules are sorted, which can put a selector or a reset in the wrong place.
            rules = [rule for rule in default.rules if not rule.startswith(("(", "reset"))]
            state = dataclasses.replace(
                state, revoked_rules=acl_file.list_revoked_default_rules(rules, text, state.version)
            )
    loss = incomplete.find_loss(server.unit, {"dir": server.directory, "logfile": server.log}, state.info)
    state = dataclasses.replace(state, loss=loss)
    state = service.add_process_state(state, server.port)
    is_stopped = state.reached_limit or state.process in ("", "T")
    if state.responds or state.error != service.TIMED_OUT or is_stopped:
        return dataclasses.replace(state, deployment=check_deployment(server))
    with ThreadPoolExecutor(max_workers=1) as pool:
        waiting, view = pool.submit(_wait_for_slowlog, server), check_deployment(server)
    slow = waiting.result()
    # A login that queues behind slow commands looks like one that CLIENT PAUSE holds back.
    is_paused = state.is_paused and all(each.seconds_ago > SLOW_SERVER_SECONDS for each in slow)
    return dataclasses.replace(state, deployment=view, slow=slow, is_paused=is_paused)


def _wait_for_slowlog(server: RedisServer) -> list[SlowCommand]:
    with contextlib.suppress(OSError), Connection(server.addresses[0], server.port) as client:
        client.reset_deadline(SLOW_SERVER_SECONDS)
        user = list_usernames_to_try(server.port)[0] or acl.DEFAULT
        return _select_recent(clients.take_sample(client, [user, server.password]))
    return []


def _has_endpoints(text: str, server: RedisServer) -> bool:
    found = {name: args or [] for name, args, _line in configuration.parse_directives(text)}
    addresses = {convert_to_connect_address(each) for each in found.get("bind", [])}
    return addresses >= {*server.addresses} and [str(server.port)] in (found.get("port"), found.get("tls-port"))


def _read_modification_time(path: str) -> float:
    try:
        return fs.stat(path, follow=False).st_mtime
    except (OSError, fs.UnsafePath):
        return 0


def read_last_backup(state_dir: str) -> LastBackup | None:
    from ..backup.redis.listing import read_cached_backups  # Only hosts with backups need it.

    return next((LastBackup(each.at, each.shrunk) for each in read_cached_backups(state_dir)), None)


def count_full_syncs(log: str, pid: int, now: float) -> int:
    """Return how often a replica has begun to copy its primary's current data set in the hour before `now`.

    sync_full in INFO has no times, and includes backups. A restart changes `pid`, and a restore or failover changes
    the replication ID, so these start a new count. So does a disk error, which has its own findings while it lasts.
    """
    ids = []
    log = re.split(r"(?:dump|temp) file needed for \w+ <-> REPLICA sync|No space left on device", log)[-1]
    for logged, name in re.findall(rf"(?m)^{pid}:S ([\w :]{{20}})\.\d+ \* Full resync from \w+: (\w+):", log):
        with contextlib.suppress(ValueError, OverflowError):
            if now - time.mktime(time.strptime(logged, "%d %b %Y %H:%M:%S")) < HOUR:
                ids.append(name)
    return ids.count(ids[-1]) if ids else 0


def check_deployment(server: RedisServer) -> DeploymentView:
    """Make the same check as the module redis_health, without waiting for problems to clear."""
    login = server.password, server.sentinel_passwords
    spec = HealthSpec(server.host, server.addresses, server.port, *login, server.deployment)
    state = query_state(spec)
    follower = next((node for node in spec.members.nodes if state.nodes[node.endpoint].source), None)
    following = found = None
    if follower and follower.host == server.host and server.source:
        found = source.query_state(server.source)
        following = source.describe_link(server.source, found, query_instance_state(spec.local, [server.password]))
    unreachable = {endpoint: each.error for endpoint, each in state.nodes.items() if not each.is_reachable}
    unreachable |= {endpoint: each.error for endpoint, each in state.sentinels.items() if not each.is_reachable}
    return DeploymentView(
        health=find_problems(spec.members, state),
        unreachable=unreachable,
        follower=follower.host if follower else "",
        following=following,
        is_source_retired=bool(found and found.is_retired),
    )


def parse_with_temporary_server(text: str, module_lines: str) -> tuple[dict[str, str], Finding | None]:
    """Return (the settings in the text of a redis.conf, None), or ({}, the error)."""
    if not text or not flavors.is_redis_installed():
        return {}, None
    try:
        return temporary_server.parse_settings(text, declared=module_lines), None
    except (ConfigRejected, configuration.IncludeUnreadable, acl_file.Unusable, OSError, RuntimeError) as error:
        cause = Finding.from_error("REDIS_CONFIG_REJECTED", error)
        return {}, Finding(cause.code, " ".join(logs.extract_last_lines(cause.text)))


def _query_server(client: Connection, state: RedisState, declared: Mapping[str, str]) -> RedisState:
    pings = []
    for _number in range(5):
        started = time.monotonic()
        client.call_or_none("PING")
        pings.append((time.monotonic() - started) * 1000)
    info, started = _read_info(client), time.monotonic()
    settings: dict[str, str] = parse_pairs(client.call_or_none("CONFIG", "GET", "*") or [])
    now = int((client.call_or_none("TIME") or [0])[0])
    users, sample = read_users(client), clients.take_sample(client)
    state = dataclasses.replace(
        state,
        version=info.version,
        info=info,
        config={name: settings[name] for name in CONFIG if name in settings},
        drift=sorted(
            name for name in settings.keys() & declared.keys() - _NOT_DRIFT if declared[name] != settings[name]
        ),
        has_other_replication_password=any(
            settings[name] != declared[name] for name in {"masterauth"} & settings.keys() & declared.keys()
        ),
        clients=service.count_clients(client.port) if info.is_set("rejected_connections") else {},
        ping_ms=round(min(pings), 3),
        node=cluster.collect_cluster_view(client),
        users=users,
        slow=_select_recent(sample),
        latency=_read_latency_events(client, now),
        denied=_read_denials(client, users),
    )
    time.sleep(max(0, SAMPLE_SECONDS - (time.monotonic() - started)))
    client.reset_deadline()
    state = dataclasses.replace(state, later=_read_info(client), seconds=round(time.monotonic() - started, 2))
    # A client that is reading a large reply has a large buffer only for a moment.
    suspects = {each.id for each in _select_large(sample)}
    large = [each for each in _select_large(clients.take_sample(client)) if each.id in suspects] if suspects else []
    return dataclasses.replace(state, large_clients=large[:MAX_LARGE_CLIENTS])


def _read_info(client: Connection) -> Info:
    return Info({name: text for name, text in client.info("all").fields.items() if not _UNUSED_INFO.match(name)})


def _select_recent(sample: clients.Sample) -> list[SlowCommand]:
    return [each for each, _words in sample.slow if each.seconds_ago < HOUR]


def _select_large(sample: clients.Sample) -> list[Client]:
    return [each for each in sample.clients if each.memory >= clients.LARGE_BUFFER_BYTES and not each.is_replication]


def _read_latency_events(client: Connection, now: int) -> dict[str, LatencyEvent]:
    events = client.call_or_none("LATENCY", "LATEST") or []
    return {event[0]: LatencyEvent(event[3], now - event[1]) for event in events if now - event[1] < HOUR}


def read_users(client: Connection) -> dict[str, AclUser]:
    users = {}
    for entry in client.call_or_none("ACL", "LIST") or []:
        _keyword, name, *words = entry.split(" ")
        rules = [word for word in words if word[:1] != "#" and word not in ("on", "off", "nopass", "sanitize-payload")]
        # Names that are not UTF-8 can look the same, and a disabled user must not hide an enabled one.
        if name not in users or "on" in words:
            users[name] = AclUser("on" in words, "nopass" in words, acl.sort_rules(rules))
    return users


def _read_denials(client: Connection, users: Mapping[str, AclUser]) -> list[Denial]:
    found = []
    for reply in client.call_or_none("ACL", "LOG", "128") or []:
        entry: dict[str, str] = parse_pairs(reply)
        # The name in a failed login may be a password that was sent in its place.
        is_named = entry["username"] in users or entry["reason"] == "tls-cert"
        address = re.search(r"\baddr=(\S+):\d+", entry["client-info"])
        if is_named and float(entry["age-seconds"]) < HOUR:
            user, reason = entry["username"], entry["reason"]
            target = f"a {reason}" if reason in ("key", "channel") else entry["object"][:100]
            found.append(Denial(user, reason, target, int(entry["count"]), address[1] if address else ""))
    return found
