"""The defaults and the validation of citus_pgbouncer_config. PgBouncer checks names and values on the host. Pure."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping

from ...module_utils.host.findings import Finding
from ..common.validation import Declared

VARIABLE = "citus_pgbouncer_config"
DEFAULTS: dict[str, object] = {
    "max_client_conn": 10000,
    # A password rotation waits until the previous role has no sessions.
    "server_idle_timeout": 30,
    # The JDBC driver sends this parameter.
    "ignore_startup_parameters": "extra_float_digits",
    "log_connections": 0,
    "log_disconnections": 0,
    "log_stats": 0,
}
# {pattern: remedy}
MANAGED = {
    "listen_addr": "Set citus_bind instead",
    "listen_port": "Set citus_pgbouncer_port instead",
    "pool_mode": "Set citus_pgbouncer_pool_mode instead",
    "default_pool_size": "Set citus_pgbouncer_pool_size instead",
    "auth_.*": "Remove it. citus_client_networks, citus_users and citus_hba determine who can log in",
    "client_tls_(sslmode|cert_file|key_file)": "Remove it, because PgBouncer requires TLS with the node's certificate",
    "unix_socket_.*|admin_users|stats_users": "Remove it, because the admin console is not accessible",
    "user|pidfile|logfile|conffile": "Remove it, because systemd runs PgBouncer and collects its log",
}
# A reload ignores these (CF_NO_RELOAD in PgBouncer's src/main.c).
NEED_RESTART = ("disable_pqexec", "listen_backlog", "pkt_buf", "resolv_conf", "so_reuseport", "track_extra_parameters")


def resolve_settings(config: Mapping[str, object]) -> dict[str, str]:
    """Return the valid keys of citus_pgbouncer_config, merged over the defaults, in PgBouncer's syntax."""
    found = DEFAULTS | {name: value for name, value in config.items() if not _find_error(name, value)}
    return {name: _format_value(value) for name, value in sorted(found.items()) if value is not None}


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
