"""Compute a Citus node's PostgreSQL settings from its hardware and the cluster's size. Does no I/O."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterable, Mapping
from dataclasses import dataclass

from .. import access
from ..session import STORED_SETTINGS
from ..spec import list_preloaded_libraries
from .spec import Database, ServerSpec

# From these minor versions, Citus's output plugin for non-blocking splits must be listed in output_plugin_libraries
# (CVE-2026-6471, August 2026). Older servers do not start with that setting.
PLUGIN_LIST_SINCE = {14: 24, 15: 19, 16: 15, 17: 11, 18: 6}
# The minimum connection pool between two nodes, and the target total of all pools to one node.
MIN_POOL_SIZE, MAX_INTERNAL_CONNECTIONS = 20, 1000
# Size settings for this many nodes, doubling as needed, so that adding a node rarely restarts the others.
MIN_NODE_CAPACITY = 8
# Connections for operators, monitoring and Cistern.
RESERVED = 10
# Concurrent shard moves: citus.max_background_task_executors.
MOVES = 4
GB = 1024
MILLISECONDS = {"us": 0.001, "ms": 1, "s": 1000, "min": 60_000, "h": 3_600_000, "d": 86_400_000}
# Patroni overrides these settings with the values that it stores in etcd, which apply to a primary and its standbys.
PATRONI_PARAMETERS = (
    *("max_connections", "max_prepared_transactions", "max_locks_per_transaction", "max_worker_processes"),
    *("max_wal_senders", "max_replication_slots", "wal_keep_size", "wal_log_hints", "track_commit_timestamp"),
    "shared_preload_libraries",
)
# With Patroni, max_worker_processes is sized for this many cores, because it must not depend on a member's hardware.
PATRONI_CORES = 32
# A backend that waits for a partitioned primary cannot be terminated, and blocks citus_update_node() after the
# failover. These libpq options close its connection after 20 s, which is the lowest ttl that Patroni allows.
# Linux also applies tcp_user_timeout to a live peer that reads nothing, so it must not be set on the server's side.
FAILOVER_CONNECTION_OPTIONS = "keepalives_idle=10 keepalives_interval=2 keepalives_count=5 tcp_user_timeout=20000"
FAILOVER_SETTINGS = {
    # Patroni misses a crash from which PostgreSQL recovers by itself within a few seconds, however often it recurs.
    "restart_after_crash": False,
    # A failover leaves prepared transactions, which keep their row locks until Citus completes them (default: 60 s).
    "citus.recover_2pc_interval": "2s",
    # The process that completes them also connects to the failed primary (default: 30 s). So do queries, and
    # citus_update_node() waits for them. A busy node can need several seconds to accept a connection.
    "citus.node_connection_timeout": "10s",
    # A session keeps the locks of a lost client until it closes that connection (default: after two hours).
    "tcp_keepalives_idle": "10",
    "tcp_keepalives_interval": "5",
    "tcp_keepalives_count": "4",
}


@dataclass(frozen=True)
class Machine:
    memory_mb: int
    cores: int
    # (major, minor) of the installed server.
    version: tuple[int, int]
    # The total size of the data directory's file system, or of the smallest one among a primary and its standbys.
    volume_mb: int = 128 * GB


def compute_mandatory_settings(spec: ServerSpec, machine: Machine) -> dict[str, object]:
    """Return the PostgreSQL settings that a Citus node requires and that the inventory cannot override."""
    tls = spec.tls
    conninfo = f"sslmode=verify-full sslrootcert={tls.ca} sslcert={tls.certificate} sslkey={tls.key}"
    found = {
        "listen_addresses": ", ".join(spec.addresses),
        "port": spec.port,
        "ssl": True,
        "ssl_ca_file": tls.peer_ca,
        "ssl_cert_file": tls.certificate,
        "ssl_key_file": tls.key,
        "password_encryption": "scram-sha-256",
        # Shard moves use logical replication.
        "wal_level": "logical",
        "citus.node_conninfo": f"{conninfo} {FAILOVER_CONNECTION_OPTIONS}" if spec.patroni else conninfo,
        # A node also verifies its certificate when it connects to itself, and the default, localhost, is not in it.
        "citus.local_hostname": spec.address,
    }
    if spec.archive_command:
        found.update(archive_mode=True, archive_command=spec.archive_command)
    if supports_output_plugin_libraries(machine.version):
        found["output_plugin_libraries"] = "pgoutput, test_decoding, citus"
    return found


def build_access_query(spec: ServerSpec) -> str:
    """Return the query for the node's access.Correction rows."""
    return access.build_query(spec.database.memberships, compute_connection_timeout_ms(spec))


def compute_connection_timeout_ms(spec: ServerSpec) -> int:
    """Return the server's citus.node_connection_timeout, which the superuser's stored settings repeat."""
    name = "citus.node_connection_timeout"
    layers = [FAILOVER_SETTINGS if spec.patroni else {}, *spec.layers]
    value = next((layer[name] for layer in reversed(layers) if name in layer), None)
    # PostgreSQL rejects an invalid value when the settings are validated.
    found = re.fullmatch(r"\s*(\d+(?:\.\d*)?)\s*(us|ms|s|min|h|d)?\s*", str(value))
    return round(float(found[1]) * MILLISECONDS[found[2] or "ms"]) if found else int(STORED_SETTINGS[name])


def supports_output_plugin_libraries(version: tuple[int, int]) -> bool:
    """Whether a server of version (major, minor) supports output_plugin_libraries."""
    major, minor = version
    return minor >= PLUGIN_LIST_SINCE[major] if major in PLUGIN_LIST_SINCE else major > max(PLUGIN_LIST_SINCE)


def compute_default_settings(
    machine: Machine, nodes: int, clients: int, has_patroni: bool = False
) -> dict[str, object]:
    """Return Cistern's default PostgreSQL settings for a Citus node, which the inventory may override."""
    limits = compute_connection_limits(nodes, clients)
    return {
        "shared_preload_libraries": "citus",
        **_compute_memory_settings(machine.memory_mb, limits["max_connections"]),
        **limits,
        **_compute_background_worker_settings(machine.cores, nodes),
        **({**compute_patroni_parameters(nodes, clients, []), **FAILOVER_SETTINGS} if has_patroni else {}),
        # Otherwise the workers ignore SET LOCAL, such as the tenant of a row-level security policy.
        "citus.propagate_set_commands": "local",
        # Otherwise the statement of a killed client runs to its end, with its locks.
        "client_connection_check_interval": "2s",
        "checkpoint_completion_target": 0.9,
        **_compute_wal_settings(machine.volume_mb),
        "random_page_cost": 1.1,
        "effective_io_concurrency": 200,
        "log_min_duration_statement": "1s",
        "log_checkpoints": True,
        "log_lock_waits": True,
        "log_autovacuum_min_duration": "10s",
        "log_temp_files": "64MB",
    }


def compute_extension_settings(libraries: Collection[str], database: Database) -> dict[str, object]:
    """Return the defaults without which the background workers of the preloaded `libraries` would do nothing."""
    found: dict[str, object] = {}
    if "pg_cron" in libraries:
        # By default, a job connects to localhost without a password or a certificate, which pg_hba.conf rejects.
        found.update({"cron.database_name": database.name, "cron.use_background_workers": True})
    if "pg_partman_bgw" in libraries:
        # The default role is the superuser in pg_partman 4, which would run the application's triggers.
        found.update({"pg_partman_bgw.dbname": database.name, "pg_partman_bgw.role": database.roles[0]})
    return found


def compute_patroni_parameters(nodes: int, clients: int, layers: Iterable[Mapping[str, object]]) -> dict[str, str]:
    """Return the PostgreSQL settings that Patroni stores in etcd for all members, as {name: string}.

    `nodes` includes the coordinator and excludes standbys. `layers` are the inventory's overrides.
    """
    found: dict[str, object] = {
        "shared_preload_libraries": "citus",
        **compute_connection_limits(nodes, clients),
        **_compute_background_worker_settings(PATRONI_CORES, nodes),
    }
    for layer in layers:
        found.update(layer)
    return {name: format_value(found[name]) for name in PATRONI_PARAMETERS if name in found}


def _compute_memory_settings(total: int, clients: int) -> dict[str, str]:
    """Compute the PostgreSQL memory settings from the host's memory (`total`, in MB) and the connection limit.

    shared_buffers gets 25% of the memory. Another 25% is divided up as work_mem, on the assumption that a quarter of
    the clients run a sort at the same time.
    """
    return {
        "shared_buffers": _format_megabytes(max(128, total // 4)),
        "effective_cache_size": _format_megabytes(max(64, total * 3 // 4)),
        "maintenance_work_mem": _format_megabytes(min(2 * GB, max(64, total // 16))),
        # Otherwise each of the three autovacuum workers may use maintenance_work_mem.
        "autovacuum_work_mem": _format_megabytes(min(GB, max(64, total // 64))),
        # A distributed query uses several backends, each of which may sort.
        "work_mem": _format_megabytes(min(64, max(4, total // 4 // max(1, clients // 4)))),
    }


def round_down_volume(megabytes: int) -> int:
    """The total size varies on ZFS and Btrfs. Rounding down to a power of two keeps the settings stable."""
    return 1 << (max(megabytes, 256).bit_length() - 1)


def _compute_wal_settings(volume_mb: int) -> dict[str, str]:
    """Return limits for the WAL that fit the volume, so that the slot of a stalled standby or move cannot fill it."""
    volume = round_down_volume(volume_mb)
    # PostgreSQL applies the slots' limit only at a checkpoint, which max_wal_size triggers.
    between_checkpoints = min(4 * GB, volume // 4)
    return {
        "max_wal_size": _format_megabytes(between_checkpoints),
        "min_wal_size": _format_megabytes(min(512, between_checkpoints // 2)),
        # A shard move needs the WAL that is written while it copies, and a large volume has large shards.
        "max_slot_wal_keep_size": _format_megabytes(min(volume // 4, max(10 * GB, volume // 8))),
    }


def compute_connection_limits(nodes: int, clients: int) -> dict[str, int]:
    """Return max_connections and the related PostgreSQL settings for the number of nodes and clients.

    Every Citus node opens connections to every node, including itself. max_connections must cover these internal
    connections, the node's own clients and a reserve for superusers.
    """
    nodes = round_up_node_count(nodes)
    pool = max(MIN_POOL_SIZE, min(clients, MAX_INTERNAL_CONNECTIONS // nodes))
    max_connections = clients + nodes * pool + RESERVED
    return {
        "max_connections": max_connections,
        "superuser_reserved_connections": RESERVED,
        "citus.max_shared_pool_size": pool,
        "citus.max_client_connections": clients,
        # Each distributed commit uses a prepared transaction.
        "max_prepared_transactions": max_connections,
        # A query locks every shard of its tables.
        "max_locks_per_transaction": 128,
    }


def round_up_node_count(nodes: int) -> int:
    """Round the node count up to a power of two (at least 8), for sizing the connection and replication limits."""
    found = MIN_NODE_CAPACITY
    while found < nodes:
        found *= 2
    return found


def _compute_background_worker_settings(cores: int, nodes: int) -> dict[str, int]:
    """Return the background worker settings for parallel queries and shard moves."""
    slots = 10 + MOVES * round_up_node_count(nodes)
    return {
        "max_parallel_workers": max(2, cores),
        "max_parallel_workers_per_gather": max(1, min(4, cores // 2)),
        "max_logical_replication_workers": 2 * MOVES + 4,
        "citus.max_background_task_executors": MOVES,
        # Parallel and replication workers, each database's maintenance daemon, and move executors with their helpers.
        "max_worker_processes": max(2, cores) + 2 * MOVES + 4 + 3 * MOVES + 8,
        "max_replication_slots": slots,
        "max_wal_senders": slots,
    }


def _format_megabytes(megabytes: int) -> str:
    return f"{megabytes}MB"


# -- Inventory overrides and file syntax


def compute_settings(spec: ServerSpec, machine: Machine) -> dict[str, object]:
    """Merge the inventory's PostgreSQL settings over the defaults, and return the final settings.

    None removes a setting. The settings of compute_mandatory_settings() cannot be overridden.
    """
    found = compute_default_settings(machine, spec.nodes, spec.clients, bool(spec.patroni))
    if spec.archive_command:
        # Otherwise a quiet server archives its last commits only when the WAL segment is full.
        found["archive_timeout"] = "1min"
    for layer in spec.layers:
        found.update(layer)
    libraries = list_preloaded_libraries(found["shared_preload_libraries"])
    found = {**compute_extension_settings(libraries, spec.database), **found}
    found.update(compute_mandatory_settings(spec, machine))
    return {name: value for name, value in found.items() if value is not None}


def render_settings(values: Mapping[str, object]) -> str:
    """Render settings in postgresql.conf syntax, sorted by name for stable diffs."""
    return "".join(f"{name} = {quote_value(value)}\n" for name, value in sorted(values.items()))


def format_value(value: object) -> str:
    """Convert an inventory value to PostgreSQL's syntax, without quotes."""
    if isinstance(value, bool):
        return "on" if value else "off"
    if isinstance(value, (list, tuple)):
        return ", ".join(str(each) for each in value)
    return str(value)


def parse_settings(text: str) -> dict[str, str]:
    """Return the settings in a file that render_settings() has written."""
    return dict(re.findall(r"^(\S+) = '?(.*?)'?$", text, re.MULTILINE))


def quote_value(value: object) -> str:
    """Format a value for postgresql.conf, in quotes unless it is a number or a single word."""
    text = format_value(value)
    if re.fullmatch(r"-?\d+(\.\d+)?|[a-z_]+", text):
        return text
    escaped = text.replace("\\", "\\\\").replace("'", "''")
    return f"'{escaped}'"
