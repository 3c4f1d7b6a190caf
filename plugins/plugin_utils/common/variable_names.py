"""Distinguish mistakes in variable names from the variables of other roles, which share prefixes such as redis_."""

import functools

_TARGET_VARIABLES = (
    *("cache_invalidate", "cache_report", "cache_warm", "monitoring_remove"),
    *("citus_backup_now", "citus_remove", "citus_restore", "citus_rotate", "citus_upgrade"),
    *("redis_backup_now", "redis_drill", "redis_failover", "redis_rebalance", "redis_remove", "redis_restart"),
    *("redis_restore", "redis_restore_test", "redis_rotate"),
)
REPLACED_VARIABLES = {
    **dict.fromkeys(_TARGET_VARIABLES, "cistern_target"),
    "cache_metrics_every": "cache_metrics_interval",
    "cache_report_seconds": "cache_report_sample_seconds",
    "cache_warm_memory": "cache_warm_maxmemory_ratio",
    "cache_warm_query_seconds": "cache_warm_query_timeout",
    "cache_warm_seconds": "cache_warm_timeout",
    "citus_backup_point": "citus_backup_restore_point",
    "citus_client_connections": "citus_max_client_connections",
    "citus_clients": "citus_client_networks",
    "citus_move_seconds": "citus_shard_move_timeout",
    "citus_rebalance": "citus_auto_rebalance",
    "citus_role": "citus_user",
    "citus_rotate_seconds": "citus_rotate_grace_seconds",
    "doctor_seconds": "doctor_timeout",
    "firewall_addresses": "firewall_source_addresses",
    "firewall_strangers": "firewall_on_blocked_clients",
    "monitoring_node_port": "monitoring_node_exporter_port",
    "monitoring_postgresql_port": "monitoring_postgresql_exporter_port",
    "monitoring_redis_port": "monitoring_redis_exporter_port",
    "monitoring_sentinels": "monitoring_scrape_sentinels",
    "redis_drill_source": "redis_restore_test_source",
    "redis_failover_force": "-e cistern_confirm=<lost primary>",
    "redis_kernel": "redis_tune_kernel",
    "redis_memory_headroom": "redis_memory_headroom_percent",
    "redis_memory_policy": "redis_insufficient_memory_action",
    "redis_replace": "redis_cluster_replaces",
    "redis_restore_from": "redis_restore_to",
    "redis_rotate_seconds": "redis_rotate_grace_seconds",
}
# Keys inside a variable, and choices. An entry applies only where its replacement is valid.
REPLACED_KEYS = {
    "backup_shrunk_share": "backup_shrunk_ratio",
    "cache_share_over_ttl": "cache_over_ttl_ratio",
    "cache_share_unknown": "cache_unknown_ratio",
    "cache_share_without_ttl": "cache_without_ttl_ratio",
    "cache_walk_age_seconds": "cache_scan_age_seconds",
    "certificate_seconds": "certificate_expiry_seconds",
    "clients_share": "clients_ratio",
    "clock_seconds": "clock_skew_seconds",
    "connections_share": "connections_ratio",
    "cpu_share": "cpu_ratio",
    "disk_critical_share": "disk_critical_ratio",
    "disk_free_share": "disk_free_ratio",
    "disk_full_share": "disk_full_ratio",
    "disk_low_share": "disk_low_ratio",
    "former_password": "previous_password",
    "keys_without_ttl_share": "keys_without_ttl_ratio",
    "machine_memory_share": "machine_memory_ratio",
    "memory_available_share": "memory_available_ratio",
    "memory_share": "memory_ratio",
    "replica_behind_mb": "replica_lag_mb",
    "replica_silent_seconds": "replica_last_contact_seconds",
    "slot_bytes": "replication_slot_bytes",
}
REPLACED_CHOICES = {"both": "mtls"}
# Close to one of our names, but widely used for something else.
UNRELATED_VARIABLES = ("redis_user", "redis_node")

_DIRECTIVES = (
    *("appendfilename", "appendfsync", "appendonly", "auto-aof-rewrite-min-size", "auto-aof-rewrite-percentage"),
    *("databases", "dbfilename", "hz", "loglevel", "lua-time-limit", "maxclients", "maxmemory", "maxmemory-policy"),
    *("maxmemory-samples", "no-appendfsync-on-rewrite", "notify-keyspace-events", "protected-mode", "rdbchecksum"),
    *("rdbcompression", "repl-backlog-size", "save", "slowlog-log-slower-than", "slowlog-max-len"),
    *("stop-writes-on-bgsave-error", "syslog-enabled", "syslog-facility", "syslog-ident", "tcp-backlog"),
    *("tcp-keepalive", "timeout", "unixsocket"),
)
# Variables of geerlingguy.redis and DavidWittman.redis that configure the server: the directive in redis_config.
FOREIGN_DIRECTIVES = {
    **{f"redis_{name.replace('-', '_')}": name for name in _DIRECTIVES},
    **{
        f"redis_client_output_buffer_limit_{kind}": "client-output-buffer-limit"
        for kind in ("normal", "slave", "pubsub")
    },
    "redis_db_filename": "dbfilename",
    "redis_disabled_commands": "rename-command",
    "redis_includes": "include",
    "redis_min_slaves_max_lag": "min-replicas-max-lag",
    "redis_min_slaves_to_write": "min-replicas-to-write",
    "redis_rename_commands": "rename-command",
    "redis_slave_priority": "replica-priority",
    "redis_slave_read_only": "replica-read-only",
    "redis_socket_path": "unixsocket",
    "redis_socket_perm": "unixsocketperm",
}
FOREIGN_VARIABLES = {
    **{name: f"{directive} in redis_config" for name, directive in FOREIGN_DIRECTIVES.items()},
    "redis_bind_interface": "redis_bind",
    "redis_config_additional": "redis_config",
    "redis_dbdir": "redis_data_dir",
    "redis_dir": "redis_data_dir",
    "redis_extra_config": "redis_config",
    "redis_logfile": "redis_log_file",
    "redis_requirepass": "redis_password",
    "redis_sentinel": "redis_mode: sentinel",
    "redis_sentinel_logfile": "redis_sentinel_log_file",
    "redis_sentinel_monitors": "redis_sentinel_master_name, redis_sentinel_quorum and redis_sentinel_config",
    "redis_slaveof": "redis_mode: replication and redis_initial_primary",
}


@functools.cache
def describe_unknown_variable(name, known):
    """Return the error for a variable name that is not in `known`, or None if the variable belongs to another role."""
    if name in REPLACED_VARIABLES:
        return f"[VAR_REPLACED] no longer exists; use {REPLACED_VARIABLES[name]}"
    remedy = "If another role uses it, add it to cistern_ignore_variables"
    if name in FOREIGN_VARIABLES:
        return f"[VAR_OF_OTHER_ROLE] this variable has no effect in Cistern; use {FOREIGN_VARIABLES[name]}. {remedy}"
    meant = [each for each in known if name not in UNRELATED_VARIABLES and _is_typo(name, each)]
    if meant:
        nearest = min(meant, key=lambda each: _count_edits(name, each))
        return f"[VAR_UNKNOWN] there is no such variable; did you mean {nearest}? {remedy}"
    return None


def _is_typo(name, known):
    """Whether `name` is probably a misspelling of the valid variable name `known`.

    A misspelling is one edit away from the valid name. Two edits are allowed if the misspelled words have at least
    eight characters.
    """
    if abs(len(name) - len(known)) > 2:
        return False
    differing = "_".join(word for word in known.split("_") if word not in name.split("_"))
    return _count_edits(name.lower(), known) <= (2 if len(differing) >= 8 else 1)


def _count_edits(first, second):
    """Return the number of insertions, deletions, substitutions and transpositions between two strings."""
    rows = [list(range(len(second) + 1))]
    for i, left in enumerate(first, 1):
        row = [i]
        for j, right in enumerate(second, 1):
            cost = min(rows[-1][j] + 1, row[-1] + 1, rows[-1][j - 1] + (left != right))
            if i > 1 and j > 1 and (left, first[i - 2]) == (second[j - 2], right):
                cost = min(cost, rows[-2][j - 2] + 1)
            row.append(cost)
        rows.append(row)
    return rows[-1][-1]
