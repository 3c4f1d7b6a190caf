"""Validation of redis.conf directives, and rendering them as lines."""

import pytest
from ansible_collections.cistern.core.plugins.module_utils.redis.configuration import split_arguments
from ansible_collections.cistern.core.plugins.plugin_utils.common import role_files
from ansible_collections.cistern.core.plugins.plugin_utils.redis import conf_syntax, directives, schema
from case_files import Cases
from messages import Message, parse_expected_messages, raises

SCHEMA = schema.load_directives()
LINES = role_files.load_yaml_file(schema.DATA)["__redis_directives"]
CASES = Cases("redis/directives", "versions", "config", "errors")
CASE_VERSIONS = [(name, version) for name, case in CASES.read_all().items() for version in case["versions"]]


@pytest.mark.parametrize(
    ("name", "version"), CASE_VERSIONS, ids=[f"{name}-{version}" for name, version in CASE_VERSIONS]
)
def test_directive_validation_reports_the_expected_errors(name, version):
    """The errors of a case are [CODE, directive, value, ...], sorted by directive."""
    case = CASES.read(name)
    found = sorted(directives.find_invalid_settings(case["config"], SCHEMA, version), key=lambda one: str(one.key))
    assert [one.finding.about(str(one.key)) for one in found] == parse_expected_messages(case["errors"])


# Valid and invalid values of each type, including the bounds. The version is 7.2 unless a row ends with another.
ACCEPTED = [
    ("timeout", 0),
    ("timeout", 2147483647),
    ("acllog-max-len", 9223372036854775807),
    ("slowlog-log-slower-than", -1),
    ("hz", 1),
    ("hz", 500),
    ("port", 65535),
    ("maxmemory", 0),
    ("maxmemory", "9223372036854775807"),
    ("client-query-buffer-limit", 1048576),
    ("maxmemory-clients", "0%"),
    ("maxmemory-clients", "100%"),
    ("maxmemory-clients", "256mb"),
    ("unixsocketperm", "0770"),
    ("appendfsync", "EVERYSEC"),
    ("appendfsync", False),
    ("tls-protocols", ""),
    ("tls-protocols", "tlsv1.2 TLSv1.3"),
    ("notify-keyspace-events", ""),
    ("notify-keyspace-events", "KEA"),
    ("proc-title-template", "{title} {port}"),
    ("proc-title-template", "{port}"),
    ("proc-title-template", "{listen-addr}"),
    ("proc-title-template", "{tls-port}"),
    ("proc-title-template", "redis at {unixsocket}"),
    ("proc-title-template", "{{"),
    ("cluster-config-file", "x"),
    ("unixsocket", "/" + 106 * "x"),
    ("cluster-announce-hostname", "a-b.example.com"),
    ("cluster-announce-human-nodename", "node 1"),
    ("locale-collate", "C.UTF-8"),
    ("shutdown-on-sigterm", "save now"),
    ("shutdown-on-sigterm", ["NOSAVE", "force"]),
    ("bind", "-::1 127.0.0.1"),
    ("bind", 16 * ["10.0.0.1"]),
    ("latency-tracking-info-percentiles", []),
    ("latency-tracking-info-percentiles", ""),
    ("latency-tracking-info-percentiles", "0 100"),
    ("latency-tracking-info-percentiles", [50, 99.9]),
    ("oom-score-adj-values", "-2000 0 2000"),
    ("replicaof", "redis1 1"),
    ("replicaof", ["redis1", 65535]),
    ("save", "1 0"),
    ("client-output-buffer-limit", ["Replica 0 0 0", "slave 1mb 1mb 1", "pubsub 0 0 2147483647"]),
    ("loadmodule", "/usr/lib/redis/search.so THREADS 4"),
    ("gopher-enabled", False, "6.2.14"),
    ("io-threads-do-reads", True, "7.4"),
    ("set-max-listpack-value", 64, "7.2"),
    ("requirepass", 512 * "x", "6.0"),
    ("requirepass", 513 * "x", "6.2"),
    ("cluster-announce-client-ipv4", "10.0.0.1", "valkey 8.0"),
    ("cluster-announce-client-ipv4", "", "valkey 8.0"),
    ("cluster-announce-client-ipv6", "::1", "valkey 8.0"),
]
REFUSED = [
    ("timeout", 2147483648, Message("VAR_OUT_OF_RANGE", [0, 2147483647, 2147483648])),
    ("timeout", "-0", Message("VAR_WRONG_TYPE", "'-0'")),
    ("acllog-max-len", 9223372036854775808, Message("VAR_OUT_OF_RANGE", [0, 9223372036854775807, 9223372036854775808])),
    ("slowlog-log-slower-than", -2, Message("VAR_OUT_OF_RANGE", [-1, 9223372036854775807, -2])),
    ("hz", 0, Message("VAR_OUT_OF_RANGE", [1, 500, 0])),
    ("hz", 501, Message("VAR_OUT_OF_RANGE", [1, 500, 501])),
    ("maxmemory", "9223372036854775808", Message("VAR_OUT_OF_RANGE", [0, 9223372036854775807, 9223372036854775808])),
    ("client-query-buffer-limit", 1048575, Message("VAR_OUT_OF_RANGE", [1048576, 9223372036854775807, 1048575])),
    ("maxmemory-clients", "101%", Message("VAR_OUT_OF_RANGE", ["0%", "100%", "101%"])),
    ("maxmemory-clients", "some", Message("VAR_INVALID_SIZE", "256mb", "5%", "some")),
    ("unixsocketperm", 700, Message("VAR_YAML_AMBIGUOUS_NUMBER", 700, "0770")),
    ("tls-key-file-pass", 0.5, Message("VAR_YAML_UNQUOTED_NUMBER")),
    (
        "tls-protocols",
        "TLSv1.2  TLSv1.3",
        Message("VAR_INVALID_CHOICE", "TLSv1, TLSv1.1, TLSv1.2, TLSv1.3", "'TLSv1.2  TLSv1.3'"),
    ),
    ("notify-keyspace-events", "KqE!", Message("VAR_INVALID_CHOICE", "AKEg$lshzxetmdn", "'!q'")),
    ("proc-title-template", "{title}", Message("VAR_EMPTY")),
    ("proc-title-template", "{unixsocket} ", Message("VAR_EMPTY")),
    ("proc-title-template", "", Message("VAR_EMPTY")),
    (
        "proc-title-template",
        "redis {name}",
        Message(
            "VAR_INVALID_CHOICE",
            "{title}, {listen-addr}, {server-mode}, {config-file}, {port}, {tls-port}, {unixsocket}",
        ),
    ),
    ("cluster-config-file", "", Message("VAR_EMPTY")),
    ("unixsocket", "/" + 107 * "x", Message("VAR_TOO_LONG", [107, 108])),
    # The limit is in bytes.
    ("unixsocket", "/" + 54 * "é", Message("VAR_TOO_LONG", [107, 109])),
    ("unixsocket", "redis.sock", Message("VAR_INVALID_FORMAT", "redis.sock")),
    ("cluster-announce-hostname", "a_b", Message("VAR_INVALID_FORMAT", "a_b")),
    ("cluster-announce-human-nodename", "node!", Message("VAR_INVALID_FORMAT", "node!")),
    ("locale-collate", "utf-8", Message("VAR_INVALID_FORMAT", "C.UTF-8", "utf-8")),
    ("shutdown-on-sigterm", [], Message("VAR_INVALID_CHOICE", "default, save, nosave, now, force", "''")),
    ("shutdown-on-sigterm", "save later", Message("VAR_INVALID_CHOICE", "default, save, nosave, now, force", "later")),
    ("shutdown-on-sigterm", "SAVE NOSAVE", Message("REDIS_DIRECTIVE_CONFLICT", "nosave")),
    ("bind", [], Message("VAR_INVALID_ADDRESS", "''")),
    ("bind", "10.0.0.1 a/b c/d", Message("VAR_INVALID_ADDRESS", "'a/b c/d'")),
    ("bind", 17 * ["10.0.0.1"], Message("VAR_TOO_LONG", [16, 17])),
    ("bind", "", Message("VAR_EMPTY"), "6.2.14"),
    ("latency-tracking-info-percentiles", "50 100.5 x", Message("VAR_OUT_OF_RANGE", [0, 100, "'100.5 x'"])),
    ("oom-score-adj-values", "0 200 2001", Message("VAR_OUT_OF_RANGE", [-2000, 2000, 2001])),
    ("oom-score-adj-values", "-2001 200 800", Message("VAR_OUT_OF_RANGE", [-2000, 2000, -2001])),
    ("replicaof", "no ONE", Message("VAR_INVALID_FORMAT")),
    ("replicaof", ["", 6379], Message("VAR_INVALID_FORMAT")),
    ("replicaof", "redis1 6379 0", Message("VAR_INVALID_FORMAT")),
    ("replicaof", "redis1 0", Message("VAR_OUT_OF_RANGE", 0)),
    ("replicaof", "redis1 65536", Message("VAR_OUT_OF_RANGE", 65536)),
    ("save", "0 1", Message("VAR_OUT_OF_RANGE", [1, 0, "'0 1'"])),
    ("save", "1 -1", Message("VAR_OUT_OF_RANGE", [1, 0, "'1 -1'"])),
    ("client-output-buffer-limit", "master 0 0 0", Message("VAR_INVALID_CHOICE", "master")),
    ("client-output-buffer-limit", "normal 1t 0 0", Message("VAR_INVALID_SIZE", "256mb", "1t")),
    ("client-output-buffer-limit", "normal 0 1t 0", Message("VAR_INVALID_SIZE", "256mb", "1t")),
    ("client-output-buffer-limit", "normal 0 0 1s", Message("VAR_WRONG_TYPE", "1s")),
    ("client-output-buffer-limit", "normal 0 0 2147483648", Message("VAR_OUT_OF_RANGE", [0, 2147483647, 2147483648])),
    ("loadmodule", "search.so", Message("VAR_PATH_NOT_ABSOLUTE")),
    ("loadmodule", [[]], Message("VAR_PATH_NOT_ABSOLUTE")),
    ("rename-command", "KEYS a b", Message("REDIS_RENAME_MALFORMED")),
    ("rename-command", "KEYS", Message("REDIS_RENAME_MALFORMED", "''")),
    ("gopher-enabled", False, Message("REDIS_DIRECTIVE_REMOVED", ["6.2", "7.0"]), "7.0.15"),
    ("io-threads-do-reads", True, Message("REDIS_DIRECTIVE_REMOVED", ["7.4", "8.0"]), "8.0.2"),
    ("requirepass", 513 * "x", Message("VAR_TOO_LONG", [512, 513]), "6.0"),
    ("cluster-announce-client-ipv4", "::1", Message("VAR_INVALID_ADDRESS", "IPv4", "'::1'"), "valkey 8.0"),
    ("cluster-announce-client-ipv4", "redis1", Message("VAR_INVALID_ADDRESS", "IPv4", "redis1"), "valkey 8.0"),
    ("cluster-announce-client-ipv6", "10.0.0.1", Message("VAR_INVALID_ADDRESS", "IPv6", "10.0.0.1"), "valkey 8.0"),
]


def errors_for(config, version="7.2", **more):
    return [str(one.finding) for one in directives.find_invalid_settings(config, SCHEMA, version, **more)]


@pytest.mark.parametrize("row", ACCEPTED, ids=lambda row: f"{row[0]} {row[1]!s:.30}")
def test_accepts_valid_directive_value(row):
    name, value, *version = row
    assert errors_for({name: value}, *version, together=False) == []


@pytest.mark.parametrize("row", REFUSED, ids=lambda row: f"{row[0]} {row[1]!s:.30}")
def test_rejects_invalid_directive_value(row):
    name, value, message, *version = row
    [found] = errors_for({name: value}, *version, together=False)
    assert found == message


KEY_PAIR = {"tls-cert-file": "/c", "tls-key-file": "/k"}
TLS = {**KEY_PAIR, "tls-ca-cert-file": "/a"}
CA_MISSING = Message("TLS_DIRECTIVE_MISSING", "tls-ca-cert-file", "tls-ca-cert-dir")
BUS_PORT_TOO_HIGH = Message("CLUSTER_BUS_PORT_INVALID", 55535, "cluster-port")


@pytest.mark.parametrize(
    ("config", "found"),
    [
        ({"cluster-enabled": True, "port": 55535}, []),
        ({"cluster-enabled": True, "port": 55536}, [("port", BUS_PORT_TOO_HIGH)]),
        ({"cluster-enabled": True, "port": 60000, "cluster-port": 7000}, []),
        ({"cluster-enabled": True, "port": 60000, "tls-port": 6390, "tls-cluster": True, **TLS}, []),
        ({"cluster-enabled": True, "tls-port": 55536, "tls-cluster": True, **TLS}, [("tls-port", BUS_PORT_TOO_HIGH)]),
        ({"cluster-enabled": False, "port": 60000, "replicaof": "redis1 6379"}, []),
        ({"cluster-enabled": True, "bind": "", "unixsocket": "/s"}, [("bind", Message("CLUSTER_BIND_EMPTY"))]),
        ({"port": 0, "unixsocket": "/s"}, []),
        ({"port": 0, "tls-port": 0, "unixsocket": "/s"}, []),
        ({"port": 0, "tls-port": 6390, **TLS}, []),
        ({"port": 0, "unixsocket": ""}, [("port", Message("REDIS_NO_LISTENER"))]),
        ({"bind": "", "unixsocket": "/s"}, []),
        ({"bind": ""}, [("bind", Message("REDIS_NO_LISTENER"))]),
        ({"tls-port": 6379, **TLS}, [("tls-port", Message("TLS_PORT_CONFLICT", 6379))]),
        ({"port": 6390, "tls-port": 6390, **TLS}, [("tls-port", Message("TLS_PORT_CONFLICT", 6390))]),
        ({"tls-port": 6390, **TLS}, []),
        ({"tls-port": 6390, **KEY_PAIR}, [("tls-port", CA_MISSING)]),
        ({"tls-port": 6390, **KEY_PAIR, "tls-ca-cert-dir": "/d"}, []),
        ({"tls-port": 6390, **KEY_PAIR, "tls-auth-clients": "no"}, []),
        ({"tls-port": 6390, **KEY_PAIR, "tls-auth-clients": "optional"}, [("tls-port", CA_MISSING)]),
        # Outgoing TLS connections need a CA even if clients are not authenticated.
        ({"tls-replication": True, **KEY_PAIR, "tls-auth-clients": "no"}, [("tls-replication", CA_MISSING)]),
        ({"tls-cluster": True, **KEY_PAIR, "tls-auth-clients": "no"}, [("tls-cluster", CA_MISSING)]),
        ({"tls-port": 6390, "tls-replication": True, **KEY_PAIR}, [("tls-replication", CA_MISSING)]),
        ({"tls-cluster": False, "tls-replication": False}, []),
        ({"io-threads": 82, "maxclients": 182}, []),
        ({"io-threads": 82, "maxclients": 181}, [("maxclients", Message("REDIS_MAXCLIENTS_TOO_LOW", 182, 82))]),
        ({"io-threads": 128}, []),
        ({"user": "app on", "aclfile": ""}, []),
        ({"aclfile": "/etc/redis/users.acl"}, []),
    ],
)
def test_rejects_inconsistent_combinations_of_directives(config, found):
    assert [(one.key, str(one.finding)) for one in directives.find_invalid_settings(config, SCHEMA, "8.0.2")] == found


@pytest.mark.parametrize(
    ("config", "version", "vendor", "is_valid"),
    [
        ({"activedefrag": True}, "7.0", True, True),
        ({"activedefrag": "YES"}, "7.0", False, False),
        ({"activedefrag": False}, "7.0", False, True),
        # Without a version, the origin of the package is unknown too.
        ({"activedefrag": True}, None, False, True),
    ],
)
def test_activedefrag_requires_the_package_from_packages_redis_io(config, version, vendor, is_valid):
    assert (errors_for(config, version, vendor=vendor) == []) is is_valid


@pytest.mark.parametrize("name", ["threads", "search threads", "search/threads"])
def test_rejects_malformed_module_directive_name(name):
    [message] = errors_for({name: 4, "loadmodule": "/usr/lib/redis/search.so"})
    assert message == Message("REDIS_DIRECTIVE_UNKNOWN")


@pytest.mark.parametrize(
    ("name", "value", "is_certain"),
    [
        *[(name, 1, True) for name in ("Port", "max_clients", "maxmemory-polcy", "tiemout", "a b", "sentinel", 6379)],
        ("new-directive", "two\nlines", True),
        ("availability-zone", "two\nlines", True),
        ("databases", 10**6, True),
        ("appendonly", "maybe", True),
        *[(name, 1, False) for name in ("active-defrag-cycle-us", "cluster-announce-client-port", "cluster-databases")],
        ("search.threads", 4, False),
        ("notify-keyspace-events", "Eoc", False),
    ],
)
def test_only_the_server_can_reject_what_a_newer_version_may_support(name, value, is_certain):
    [problem] = directives.find_invalid_settings({name: value}, SCHEMA, "8.4", together=False)
    assert directives.is_certain(problem, SCHEMA, "8.4") is is_certain


def test_rejects_numeric_directive_name():
    assert errors_for({6379: "x"}) == [Message("REDIS_DIRECTIVE_UNKNOWN")]


def test_directive_error_includes_the_invalid_value():
    assert [(one.key, one.value) for one in directives.find_invalid_settings({"maxmemory": "x"}, SCHEMA, "7.0")] == [
        ("maxmemory", "x")
    ]


def test_rejects_invalid_version_string():
    with raises(ValueError, "REDIS_VERSION_INVALID", "newest"):
        directives.get_schema_entry("maxmemory", SCHEMA, "newest")


@pytest.mark.parametrize(
    ("config", "lines"),
    [
        (
            {"appendonly": True, "rdbcompression": False, "port": 6379},
            ["appendonly yes", "port 6379", "rdbcompression no"],
        ),
        ({"save": []}, ['save ""']),
        ({"save": ""}, ['save ""']),
        ({"save": "900 1 300 10"}, ["save 900 1", "save 300 10"]),
        ({"save": ["900 1", [300, 10]]}, ["save 900 1", "save 300 10"]),
        ({"maxmemory": None}, []),
        ({"logfile": ""}, ['logfile ""']),
        ({"latency-tracking-info-percentiles": "50 99 99.9"}, ["latency-tracking-info-percentiles 50 99 99.9"]),
        ({"bind": ["127.0.0.1", "-::1"]}, ["bind 127.0.0.1 -::1"]),
        ({"bind": "127.0.0.1 -::1"}, ["bind 127.0.0.1 -::1"]),
        (
            {"rename-command": ['CONFIG ""', ["KEYS", "my keys"]]},
            ['rename-command CONFIG ""', 'rename-command KEYS "my keys"'],
        ),
        ({"user": 'app on ">pa ss" ~*'}, ['user app on ">pa ss" ~*']),
        ({"user": [["app", "on", '>"']]}, ['user app on ">\\""']),
        ({"requirepass": 'a "b" \\ #'}, ['requirepass "a \\"b\\" \\\\ #"']),
        ({"requirepass": "#é"}, ['requirepass "#é"']),
        (
            {"client-output-buffer-limit": "normal 0 0 0 replica 256mb 64mb 60"},
            ["client-output-buffer-limit normal 0 0 0", "client-output-buffer-limit replica 256mb 64mb 60"],
        ),
        ({"include": ["/b", "/a"], "appendonly": "no"}, ["include /b", "include /a", "appendonly no"]),
        # Save points precede the includes; otherwise Redis 7.0 keeps only the last one.
        (
            {"appendonly": "no", "include": "/a", "save": ["900 1", "300 10"]},
            ["save 900 1", "save 300 10", "include /a", "appendonly no"],
        ),
        ({"save": "900 1", "include": None, "appendonly": "no"}, ["appendonly no", "save 900 1"]),
        # Module directives.
        (
            {"search.threads": 4, "search.path": ["/a 1", "/b"], "timeout": 1},
            ["timeout 1", 'search.path "/a 1"', "search.path /b", "search.threads 4"],
        ),
        ({"masteruser": "a\x01\x7f b"}, ['masteruser "a\\x01\\x7f b"']),
        ({"oom-score-adj-values": "0 200 800"}, ["oom-score-adj-values 0 200 800"]),
    ],
)
def test_renders_directives_as_conf_lines(config, lines):
    assert directives.format_config_lines(config, SCHEMA) == lines


@pytest.mark.parametrize(
    "argument", ["", " ", "a b", '"', "'", "\\", "\\x41", "a\\", '\\"', "tab\t", "\x01", "#x", "é☃", "a\nb", "\udcff"]
)
def test_quoted_argument_is_parsed_back_unchanged(argument):
    assert split_arguments(directives.quote_argument(argument)) == [argument]
    assert split_arguments(f"x {directives.quote_argument(argument)} y") == ["x", argument, "y"]


@pytest.mark.parametrize(
    ("size", "number"),
    [
        ("256mb", 268435456),
        ("1k", 1000),
        ("1KB", 1024),
        (5, 5),
        ("2g", 2000000000),
        ("0", 0),
        ("7b", 7),
        ("3m", 3000000),
        ("3gb", 3221225472),
    ],
)
def test_parses_memory_sizes_like_the_server(size, number):
    assert conf_syntax.parse_size(size) == number


@pytest.mark.parametrize("size", ["", "mb", "1t", "1.5gb", "-1", "1 mb", True, "٣"])
def test_rejects_invalid_memory_size(size):
    with raises(ValueError, "VAR_INVALID_SIZE", repr(size)):
        conf_syntax.parse_size(size)


@pytest.mark.parametrize(
    ("name", "version", "live"),
    [
        ("maxmemory", "6.0", True),
        ("port", "6.0", False),
        ("port", "6.2", True),
        ("bind", "7.0.15", True),
        ("disable-thp", "6.2", True),
        ("disable-thp", "7.0", False),
        ("dir", "6.2", True),
        ("dir", "7.0", False),
        ("slaveof", "7.0", False),
        ("rename-command", "8.0", False),
        ("lua-time-limit", "7.0", True),
        ("io-threads", None, False),
        ("nonsense", "7.0", False),
        ("databases", "valkey 8.0", False),
    ],
)
def test_identifies_directives_that_config_set_can_change(name, version, live):
    assert directives.is_changeable_at_runtime(name, SCHEMA, version) is live


@pytest.mark.parametrize(
    ("name", "version", "value"),
    [
        ("repl-diskless-sync", "6.2", "no"),
        ("repl-diskless-sync", "7.0", "yes"),
        ("repl-backlog-size", "8.0", "1048576"),
        ("repl-backlog-size", "valkey 8.0", "10485760"),
        ("slave-priority", "7.0", "100"),
        ("user", "7.0", None),
        ("maxmemory", None, "0"),
        # An unknown version gets the default of the newest Redis series.
        ("repl-backlog-size", None, "1048576"),
    ],
)
def test_returns_directive_default_for_the_version(name, version, value):
    """The default is what CONFIG GET returns if redis.conf does not set the directive."""
    assert directives.get_default(name, SCHEMA, version) == value


def test_tls_port_without_a_certificate_is_accepted_when_a_config_variable_is_validated_on_its_own():
    """Another layer of the inventory may provide them."""
    assert directives.find_invalid_settings({"tls-port": 6380}, SCHEMA, "7.0", together=False) == []


def test_directive_errors_contain_no_secrets():
    found = directives.find_invalid_settings(
        {"requirepass": "hunter2\n", "user": "a >hunter2 '", "rename-command": "keys hunter2 x"}, SCHEMA, "7.0"
    )
    assert len(found) == 3
    assert "hunter2" not in str(found)


def test_directive_schema_is_sorted_and_has_only_known_keys():
    keys = {
        "alias",
        "type",
        "secret",
        "values",
        "count",
        "min",
        "max",
        "default",
        "live",
        "since",
        "until",
        "valkey",
        "many",
        "file_only",
        "package",
    }
    assert list(SCHEMA) == sorted(SCHEMA)
    for name, line in LINES.items():
        assert set(line) <= keys, name
        assert line.get("alias", name) in SCHEMA
        assert "alias" in line or {"type", "live"} <= set(line), name


def series_of(line):
    """Yield the release series that a schema entry refers to."""
    for key, value in line.items():
        if isinstance(value, dict):
            yield from value
        elif key in ("since", "until") or (key == "live" and isinstance(value, str)):
            yield value


def test_directive_schema_refers_only_to_supported_redis_versions():
    """With an unsupported series, every directive would be rejected on a host whose version is unknown."""
    named = {series for line in LINES.values() for series in series_of(line)}
    assert len(named) > 3 and named <= {*schema.SERIES, "valkey"}


def test_directive_schema_file_lists_the_supported_redis_versions():
    covered = f"Redis {', '.join(schema.SERIES)} and Valkey 8.0"
    assert covered in schema.DATA.read_text(encoding="utf-8")


def test_directive_alias_never_points_to_another_alias():
    aliases = schema.get_directive_aliases()
    assert aliases["slave-priority"] == "replica-priority" and len(aliases) > 10
    assert all(not SCHEMA[name].alias for name in aliases.values())
