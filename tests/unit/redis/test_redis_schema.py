"""Checks the directive schema against facts taken independently from the Redis and Valkey sources."""

import pytest
from ansible_collections.cistern.core.plugins.plugin_utils.redis import directives, schema
from messages import Message, extract_error_code

SCHEMA = schema.load_directives()

# IMMUTABLE_CONFIG in src/config.c, and directives that CONFIG SET does not support.
CPU_LISTS = ["aof-rewrite-cpulist", "bgsave-cpulist", "bio-cpulist", "server-cpulist"]
IMMUTABLE = [
    *["aclfile", "always-show-logo", "aof_rewrite_cpulist", "appendfilename", "bgsave_cpulist", "bio_cpulist"],
    *["cluster-config-file", "cluster-enabled", "daemonize", "databases", "include", "io-threads"],
    *["loadmodule", "logfile", "pidfile", "rdbchecksum", "rename-command", "replicaof", "server_cpulist", "slaveof"],
    *["supervised", "syslog-enabled", "syslog-facility", "syslog-ident", "tcp-backlog", "unixsocket"],
    *["unixsocketperm", "user"],
]
UP_TO_7_4 = "io-threads-do-reads"
SINCE_6_2 = ["set-proc-title"]
SINCE_7_0 = [
    *["appenddirname", "cluster-port", "dbfilename", "dir", "disable-thp", "enable-debug-command"],
    *["enable-module-command", "enable-protected-configs", "socket-mark-id"],
]


@pytest.mark.parametrize(
    ("version", "names"),
    [
        ("6.0", [*IMMUTABLE, UP_TO_7_4, "bind", "port", "tls-port"]),
        ("6.2", [*IMMUTABLE, UP_TO_7_4, *SINCE_6_2]),
        ("7.0", [*IMMUTABLE, UP_TO_7_4, *SINCE_6_2, *SINCE_7_0]),
        ("7.4", [*IMMUTABLE, UP_TO_7_4, *SINCE_6_2, *SINCE_7_0, *CPU_LISTS]),
        ("8.0", [*IMMUTABLE, *SINCE_6_2, *SINCE_7_0, *CPU_LISTS]),
        ("valkey 8.0", [*IMMUTABLE, UP_TO_7_4, *SINCE_6_2, *SINCE_7_0, *CPU_LISTS, "unixsocketgroup"]),
    ],
)
def test_schema_lists_the_directives_that_need_a_restart(version, names):
    found = {
        name
        for name in SCHEMA
        if is_known(name, version) and not directives.is_changeable_at_runtime(name, SCHEMA, version)
    }
    assert found == {*names}


def is_known(name, version):
    found = directives.find_invalid_settings({name: "x"}, SCHEMA, version, together=False)
    unsupported = {"REDIS_DIRECTIVE_TOO_NEW", "REDIS_DIRECTIVE_REMOVED", "REDIS_DIRECTIVE_VALKEY_ONLY"}
    return not any(extract_error_code(one.finding) in unsupported for one in found)


# Minimum and maximum, where they are narrower than the range of the type.
BOUNDS = {
    "active-defrag-cycle-max": (1, 99),
    "active-defrag-cycle-min": (1, 99),
    "active-defrag-ignore-bytes": (1, None),
    "active-defrag-max-scan-fields": (1, None),
    "active-defrag-threshold-lower": (0, 1000),
    "active-defrag-threshold-upper": (0, 1000),
    "active-expire-effort": (1, 10),
    "client-query-buffer-limit": (1048576, None),
    "cluster-announce-bus-port": (0, 65535),
    "cluster-announce-port": (0, 65535),
    "cluster-announce-tls-port": (0, 65535),
    "cluster-compatibility-sample-ratio": (0, 100),
    "cluster-port": (0, 65535),
    "databases": (1, 65536),
    "hz": (1, 500),
    "io-threads": (1, 128),
    "list-max-listpack-size": (-2147483648, None),
    "max-new-connections-per-cycle": (1, 1000),
    "max-new-tls-connections-per-cycle": (1, 1000),
    "maxclients": (1, 1048544),
    "maxmemory-eviction-tenacity": (0, 100),
    "maxmemory-samples": (1, 64),
    "port": (0, 65535),
    "prefetch-batch-max-size": (0, 128),
    "proto-max-bulk-len": (1048576, None),
    "repl-backlog-size": (1, None),
    "repl-ping-replica-period": (1, None),
    "repl-timeout": (1, None),
    "replica-announce-port": (0, 65535),
    "slowlog-log-slower-than": (-1, None),
    "socket-mark-id": (0, 4294967295),
    "tls-port": (0, 65535),
}
# String lengths in bytes, limited by the maximum file name length and by sockaddr_un.
LENGTHS = {
    "appenddirname": (1, 255),
    "appendfilename": (1, 200),
    "cluster-config-file": (1, None),
    "dbfilename": (0, 255),
    "dir": (1, None),
    "include": (1, None),
    "unixsocket": (0, 107),
}


def is_accepted(name, value):
    version = "valkey 8.0" if SCHEMA[name].valkey == "only" else "8.0.2"
    return directives.find_invalid_settings({name: value}, SCHEMA, version, together=False) == []


@pytest.mark.parametrize("name", BOUNDS)
def test_enforces_bounds_of_numeric_directives(name):
    minimum, maximum = BOUNDS[name]
    assert is_accepted(name, minimum) and not is_accepted(name, minimum - 1)
    assert maximum is None or (is_accepted(name, maximum) and not is_accepted(name, maximum + 1))


@pytest.mark.parametrize("name", LENGTHS)
def test_enforces_length_of_string_directives(name):
    minimum, maximum = LENGTHS[name]
    start = "/" if SCHEMA[name].type == "path" else "x"
    assert is_accepted(name, start[:minimum]) and (is_accepted(name, "") is not bool(minimum))
    assert maximum is None or (
        is_accepted(name, start + (maximum - 1) * "x") and not is_accepted(name, start + maximum * "x")
    )


def test_every_numeric_limit_in_the_directive_schema_has_a_test():
    others = {"bind", "oom-score-adj-values", "requirepass"}
    named = {name for name, line in SCHEMA.items() if line.min or line.max}
    assert named == {*BOUNDS, *LENGTHS, *others}


@pytest.mark.parametrize(
    ("names", "words"),
    [
        (["appendfsync"], "everysec, always, no"),
        (["acl-pubsub-default"], "allchannels, resetchannels"),
        (["cluster-preferred-endpoint-type"], "ip, hostname, unknown-endpoint"),
        (["enable-debug-command", "enable-module-command", "enable-protected-configs"], "no, yes, local"),
        (["loglevel"], "debug, verbose, notice, warning, nothing"),
        (
            ["maxmemory-policy"],
            "volatile-lru, volatile-lfu, volatile-random, volatile-ttl, allkeys-lru, allkeys-lfu, allkeys-random, "
            "noeviction",
        ),
        (["oom-score-adj"], "no, yes, relative, absolute"),
        (["propagation-error-behavior"], "ignore, panic, panic-on-replicas"),
        (["repl-diskless-load"], "disabled, on-empty-db, swapdb"),
        (["sanitize-dump-payload"], "no, yes, clients"),
        (["shutdown-on-sigint", "shutdown-on-sigterm"], "default, save, nosave, now, force"),
        (["supervised"], "upstart, systemd, auto, no"),
        (["syslog-facility"], "user, local0, local1, local2, local3, local4, local5, local6, local7"),
        (["tls-auth-clients"], "no, yes, optional"),
    ],
)
def test_schema_lists_the_choices_of_enum_directives(names, words):
    for name in names:
        [found] = directives.find_invalid_settings({name: "other"}, SCHEMA, "8.0", together=False)
        assert found.finding == Message("VAR_INVALID_CHOICE", words, "'other'")
        assert directives.get_schema_entry(name, SCHEMA, "8.0").values == words.split(", ")


def test_setting_loglevel_to_nothing_is_rejected_before_redis_7_2():
    [found] = directives.find_invalid_settings({"loglevel": "nothing"}, SCHEMA, "6.0")
    assert found.finding == Message("VAR_INVALID_CHOICE", "debug, verbose, notice, warning", "'nothing'")


@pytest.mark.parametrize(
    ("name", "text"),
    [
        ("appenddirname", "appendonlydir"),
        ("appendfilename", "appendonly.aof"),
        ("appendfsync", "everysec"),
        ("cluster-config-file", "nodes.conf"),
        ("cluster-preferred-endpoint-type", "ip"),
        ("dbfilename", "dump.rdb"),
        ("loglevel", "notice"),
        ("maxmemory-policy", "noeviction"),
        ("propagation-error-behavior", "ignore"),
        ("repl-diskless-load", "disabled"),
        ("shutdown-on-sigint", "default"),
        ("shutdown-on-sigterm", "default"),
        ("syslog-facility", "local0"),
    ],
)
def test_schema_has_the_defaults_of_string_directives(name, text):
    assert directives.get_default(name, SCHEMA, "8.0") == text


def test_schema_marks_secret_directives():
    assert {name for name in SCHEMA if directives.is_secret(name, SCHEMA)} == {
        "masterauth",
        "primaryauth",
        "rename-command",
        "requirepass",
        "tls-client-key-file-pass",
        "tls-key-file-pass",
        "user",
    }


def test_schema_lists_the_directives_that_valkey_added():
    """Valkey 8 forked from Redis 7.2. It has some directives of Redis 7.4 and some of its own."""
    both = {*CPU_LISTS, "hide-user-data-from-log", "max-new-connections-per-cycle", "max-new-tls-connections-per-cycle"}
    own = {
        *["availability-zone", "cluster-announce-client-ipv4", "cluster-announce-client-ipv6", "cluster-blacklist-ttl"],
        *["cluster-slot-stats-enabled", "dual-channel-replication-enabled", "events-per-io-thread"],
        *["extended-redis-compatibility", "prefetch-batch-max-size", "primaryauth", "primaryuser", "unixsocketgroup"],
    }
    valkey_names = {name for name in SCHEMA if is_known(name, "valkey 8.0")}
    assert valkey_names - {name for name in SCHEMA if is_known(name, "7.2")} == both | own
    assert valkey_names - {name for name in SCHEMA if is_known(name, "7.4")} == own


@pytest.mark.parametrize(
    ("name", "values"),
    [
        ("client-output-buffer-limit", ["normal 0 0 0", "pubsub 0 0 0"]),
        ("include", ["/a", "/b"]),
        ("loadmodule", ["/a", "/b"]),
        ("rename-command", ['KEYS ""', 'GET ""']),
        ("save", ["900 1", "60 2"]),
        ("user", ["a on", "b off"]),
    ],
)
def test_repeatable_directive_renders_one_line_per_item(name, values):
    assert directives.format_config_lines({name: values}, SCHEMA) == [f"{name} {value}" for value in values]


def test_schema_lists_the_directives_that_can_be_set_only_in_redis_conf():
    in_6, in_7 = (
        {name for name in SCHEMA if directives.get_schema_entry(name, SCHEMA, series).file_only}
        for series in ("6.2", "7.0")
    )
    assert in_7 == {"include", "loadmodule", "rename-command", "user"} and in_6 == {*in_7, "cluster-config-file"}
