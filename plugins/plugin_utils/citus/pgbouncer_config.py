"""The defaults and the validation of citus_pgbouncer_config. PgBouncer checks names and values on the host. Pure."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping

from ...module_utils.host.findings import Finding
from ..common.validation import Declared, parse_integer_or_default

VARIABLE = "citus_pgbouncer_config"
DEFAULTS: dict[str, object] = {
    "max_client_conn": 10000,
    # A password rotation waits until the previous role has no sessions.
    "server_idle_timeout": 30,
    # After a failed or aborted server login, PgBouncer may reject clients for this long. The server is local.
    "server_login_retry": 1,
    # The JDBC driver sends this parameter.
    "ignore_startup_parameters": "extra_float_digits",
    "log_connections": 0,
    "log_disconnections": 0,
    "log_stats": 0,
}
# In transaction mode, the next client would inherit a session's settings, such as the empty search_path of pg_dump.
# Tracking search_path needs PgBouncer 1.20 and misses pg_dump's other settings.
# DISCARD ALL would drop prepared statements.
TRANSACTION_DEFAULTS: dict[str, object] = {"server_reset_query": "RESET ALL", "server_reset_query_always": 1}
# Patroni, standbys, the exporter, backups, runs and operators count towards citus.max_client_connections.
OWN_SESSIONS = 15
# A full pool leaves these connections for auth_query and for other roles.
SPARE_CONNECTIONS = 5
# {pattern: remedy}
MANAGED = {
    "listen_addr": "Set citus_bind instead",
    "listen_port": "Set citus_pgbouncer_port instead",
    "pool_mode": "Set citus_pgbouncer_pool_mode instead",
    "default_pool_size": "Set citus_pgbouncer_pool_size instead",
    "auth_.*": "Remove it. citus_client_networks, citus_users and citus_hba determine who can log in",
    "client_tls_(sslmode|cert_file|key_file)": "Remove it, because PgBouncer requires TLS with the node's certificate",
    "unix_socket_.*|admin_users|stats_users": "Remove it, because Cistern reserves the admin console",
    "user|pidfile|logfile|conffile": "Remove it, because systemd runs PgBouncer and collects its log",
}
# A reload ignores these (CF_NO_RELOAD in PgBouncer's src/main.c).
NEED_RESTART = ("disable_pqexec", "listen_backlog", "pkt_buf", "resolv_conf", "so_reuseport", "track_extra_parameters")


def compute_client_limit(clients: int) -> int:
    """Return citus.max_client_connections for a node with PgBouncer, so that one role's pool can hold `clients`.

    The further sessions use the part of max_connections that is sized for other nodes, so no restart is needed.
    """
    return clients + OWN_SESSIONS + SPARE_CONNECTIONS


def compute_capacity(clients: int, settings: Mapping[str, object]) -> int:
    """Return how many connections all pools together may open. `settings` are the inventory's PostgreSQL settings."""
    override = parse_integer_or_default(settings.get("citus.max_client_connections"), 0)
    return override - min(OWN_SESSIONS, override // 2) if override > 0 else clients + SPARE_CONNECTIONS


def compute_pool_size(capacity: int) -> int:
    """Return the default size of one role's pool."""
    return capacity - min(SPARE_CONNECTIONS, capacity // 2)


def resolve_settings(config: Mapping[str, object], pool_mode: str, capacity: int) -> dict[str, str]:
    """Return the valid keys of citus_pgbouncer_config, merged over the defaults, in PgBouncer's syntax."""
    # max_db_connections covers the pools of all roles, including their reserve pools.
    found = DEFAULTS | {"max_db_connections": capacity} | (TRANSACTION_DEFAULTS if pool_mode == "transaction" else {})
    found |= {name: value for name, value in config.items() if not _find_error(name, value)}
    settings = {name: _format_value(value) for name, value in sorted(found.items()) if value is not None}
    # PgBouncer 1.20 to 1.26.0 searches this list forever for an empty name, which any client can send
    # (CVE-2026-107349). With a trailing comma, the search ends there.
    if settings.get("ignore_startup_parameters"):
        settings["ignore_startup_parameters"] += ","
    return settings


def validate_config(declared: Declared) -> Iterator[Finding]:
    config = declared.values.get(VARIABLE)
    for name, value in config.items() if isinstance(config, dict) else ():
        if error := _find_error(str(name), value):
            yield error.about(declared.locate(VARIABLE, f"{name} in {VARIABLE}"))


def _format_value(value: object) -> str:
    if isinstance(value, list):
        return ",".join(map(_format_value, value))
    return str(int(value) if isinstance(value, bool) else value)


def _find_error(name: str, value: object) -> Finding | None:
    if not re.fullmatch(r"[a-z][a-z0-9_]*", name):
        return Finding("CITUS_SETTING_NAME_INVALID", "is not a valid setting name")
    for pattern, remedy in MANAGED.items():
        if re.fullmatch(pattern, name):
            return Finding("CITUS_SETTING_MANAGED", "this setting is managed by Cistern", remedy)
    parts = value if isinstance(value, list) else [value]
    if value is not None and not all(isinstance(part, (str, int, float)) and str(part).isprintable() for part in parts):
        return Finding("CITUS_SETTING_VALUE_INVALID", "must be a plain value or a list of them, on one line")
    return None
