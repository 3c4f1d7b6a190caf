"""Compare configuration validation with real Redis servers: every accepted configuration must start.

CISTERN_CONFORMANCE_HOSTS is a comma-separated list of servers: NAME for a running lab container, `podman:NAME` for any
other container, `chroot:/path` for a root directory with redis-server and python3 (requires root), or `local` for this
machine. By default, conftest.py starts two hosts. CISTERN_CONFORMANCE_COUNT sets the number of configurations per
server, and CISTERN_CONFORMANCE_SEED selects them.
"""

import collections
import inspect
import json
import os
import pathlib
import re
import subprocess

import pytest
import server_probe
from ansible_collections.cistern.core.plugins.plugin_utils.redis import directives, schema
from config_generator import SPECIAL_STRINGS, Generator

HERE = pathlib.Path(__file__).parent
SCHEMA = schema.load_directives()
COUNT = int(os.environ.get("CISTERN_CONFORMANCE_COUNT", "2400"))
SEED = int(os.environ.get("CISTERN_CONFORMANCE_SEED", "1"))
HOSTS = (os.environ.get("CISTERN_CONFORMANCE_HOSTS") or "cistern-conformance-redis7,cistern-conformance-redis8").split(
    ","
)

# Cases in which validation is deliberately stricter than the server, as {reason: (maximum fraction of configurations,
# pattern for format_signature())}. The generator mostly produces the first two.
STRICTER = {
    "non-canonical, obsolete or test-only directive name": (0.06, "REDIS_DIRECTIVE_(UNKNOWN|REMOVED)"),
    "duplicate directive, where the last one would silently win": (0.06, "REDIS_DIRECTIVE_(NOT_REPEATABLE|DUPLICATE)"),
    "the server would truncate or adjust the value, or resolve it against its working directory": (
        0.03,
        "VAR_TOO_LONG (?!addresses)|VAR_INVALID_FORMAT (path|locale)|VAR_INVALID_ADDRESS addresses|VAR_EMPTY template|"
        r"VAR_OUT_OF_RANGE \w+ min=1$|REDIS_MAXCLIENTS_TOO_LOW",
    ),
    "the server starts, but fails when the value is used": (
        0.03,
        "VAR_INVALID_CHOICE words|VAR_(INVALID_FORMAT|OUT_OF_RANGE) endpoint|VAR_EMPTY|CLUSTER_BIND_EMPTY|"
        "REDIS_NO_LISTENER addresses",
    ),
    "number or size with a sign, a leading zero or only a unit": (
        0.02,
        "VAR_INVALID_SIZE|VAR_WRONG_TYPE (?!bool)|VAR_INVALID_FORMAT (octal|output_limits)|VAR_OUT_OF_RANGE",
    ),
    "YAML would change the value's meaning": (0.01, "VAR_YAML_"),
    "a line break or NUL would inject another line": (0.01, "VAR_LINE_BREAK"),
    "malformed value": (0.01, "VAR_NOT_SCALAR|VAR_INVALID_FORMAT save|REDIS_RENAME_MALFORMED"),
}

# The controller has no list of commands, and a run rejects the directive `user` whatever its value.
LEFT_TO_SERVER = re.compile(r"No such command in rename|Target command name already exists|>>> 'user\b|loading ACLs")

# Test-only directives that Redis 6 lists. Later versions hide them, and the schema omits them.
FOR_TESTS = {"key-load-delay", "rdb-key-save-delay", "use-exit-on-panic", "watchdog-period"}


def format_signature(problem, version):
    """Return "CODE type min=N": the code of a problem, and the type and lower bound of its directive."""
    spec = directives.get_schema_entry(problem.key, SCHEMA, version) if problem.key in SCHEMA else None
    return f"{problem.finding.code} {spec and spec.type} min={spec and spec.min}"


def run_probe(host: str, request: dict) -> object:
    """Run the probe script on a host with this request, and return its result."""
    python = ["python3", "-c", inspect.getsource(server_probe)]
    transport, _, target = host.partition(":")
    start = {"local": [], "chroot": ["chroot", target], "podman": ["podman", "exec", "-i", target]}
    # Lab containers must be managed with the settings that they were started with.
    lab_exec = [str(HERE.parents[1] / "lab/podman"), "exec", "-i", host]
    done = subprocess.run(
        [*start.get(transport, lab_exec), *python],
        input=json.dumps(request),
        stdout=subprocess.PIPE,
        text=True,
        check=False,
    )
    assert done.returncode == 0, f"the probe failed on {host}; see its output above"
    return json.loads(done.stdout)


@pytest.fixture(scope="module", params=HOSTS)
def server(request):
    """Return {host, version, listed, known, set} for one server."""
    facts = run_probe(request.param, {"do": "facts", "names": sorted(SCHEMA)})
    return {"host": request.param, **facts}


def find_supported_directives(version: str) -> dict:
    """Return {directive: schema entry} for the directives that this version supports."""
    spec = {name: directives.get_schema_entry(name, SCHEMA, version) for name in SCHEMA}
    foreign = re.compile(r"\[REDIS_DIRECTIVE_(TOO_NEW|REMOVED|VALKEY_ONLY)\]")
    return {
        name: line
        for name, line in spec.items()
        if not any(
            foreign.match(str(one.finding))
            for one in directives.find_invalid_settings({name: "x"}, SCHEMA, version, together=False)
        )
    }


def create_certificate(directory: pathlib.Path) -> dict:
    """Return {file name: PEM} with a key and a certificate for the TLS candidates."""
    subprocess.run(
        [
            "openssl",
            "req",
            "-x509",
            "-newkey",
            "rsa:2048",
            "-nodes",
            "-subj",
            "/CN=conformance",
            "-days",
            "2",
            "-keyout",
            directory / "key",
            "-out",
            directory / "crt",
        ],
        check=True,
        capture_output=True,
    )
    return {"tls.key": (directory / "key").read_text(), "tls.crt": (directory / "crt").read_text()}


def render_config(config: dict) -> str:
    """Render a configuration as redis.conf. Values that cannot be quoted are written as a naive template would."""
    try:
        return "\n".join(directives.format_config_lines(config, SCHEMA)) + "\n"
    except ValueError:
        return "".join(f"{name} {value}\n" for name, value in config.items() if value is not None)


def test_config_validation_agrees_with_redis_server_on_random_configs(server, tmp_path):
    """Every accepted configuration starts, and STRICTER explains every rejected one that starts."""
    host, version = server["host"], server["version"]
    configs = Generator(SCHEMA, find_supported_directives(version), SEED).candidates(COUNT)
    found = [directives.find_invalid_settings(config, SCHEMA, version) for config in configs]
    # Give each candidate its own port, because they run concurrently.
    texts = [render_config({"port": 20000 + number % 12000, **config}) for number, config in enumerate(configs)]
    print(f"\n{host}: {version}, {len(configs)} configurations, seed {SEED}", flush=True)
    files = {"users.acl": "", "more.conf": "# nothing\n", **create_certificate(tmp_path)}
    verdicts = run_probe(
        host,
        {
            "do": "start",
            "files": files,
            "candidates": [{"text": text, "ping": number % 8 == 1} for number, text in enumerate(texts)],
        },
    )

    fatal = [
        (config, text, verdict)
        for config, text, verdict, problems in zip(configs, texts, verdicts, found, strict=True)
        if verdict and not problems and not LEFT_TO_SERVER.search(verdict)
    ]
    stricter, unexplained = collections.Counter(), []
    for text, verdict, problems in zip(texts, verdicts, found, strict=True):
        if not verdict and problems:
            reason = next(
                (
                    explanation
                    for explanation, (_share, pattern) in STRICTER.items()
                    if any(re.match(pattern, format_signature(one, version)) for one in problems)
                ),
                None,
            )
            stricter[reason] += 1
            if reason is None:
                unexplained.append((text, problems))
    both = sum(1 for verdict, problems in zip(verdicts, found, strict=True) if verdict and problems)
    neither = sum(1 for verdict, problems in zip(verdicts, found, strict=True) if not verdict and not problems)
    print(
        f"{host}: accepted and started {neither}, rejected and failed {both}, accepted but failed {len(fatal)}, "
        f"rejected but started {sum(stricter.values())}"
    )
    for reason, number in stricter.most_common():
        print(f"  {number:4}  {reason}")
    for config, text, verdict in fatal[:20]:
        print(f"accepted but failed: {config}\n{text}-> {verdict}\n")
    for text, problems in unexplained[:20]:
        print(f"rejected for no listed reason: {[(one.key, one.value, str(one.finding)) for one in problems]}\n{text}")
    assert not fatal
    assert not unexplained
    assert {
        explanation: number
        for explanation, number in stricter.items()
        if number > max(3, STRICTER[explanation][0] * len(configs))
    } == {}
    assert min(both, neither) >= len(configs) // 5, "the generator must produce both valid and invalid configurations"


def test_redis_server_reads_special_characters_in_the_generated_config_unchanged(server):
    names = ["requirepass", "masterauth", "masteruser", "syslog-ident", "tls-ciphers", "dbfilename"]
    for text in SPECIAL_STRINGS:
        config = {"port": 0, **dict.fromkeys(names[:-1], text), "dbfilename": re.sub(r"[/\\]", "_", text)[:50]}
        assert directives.find_invalid_settings({**config, "unixsocket": "/x"}, SCHEMA, server["version"]) == []
        request = {"do": "read", "files": {}, "text": render_config(config), "password": text, "names": names}
        assert run_probe(server["host"], request) == {name: config[name] for name in names}


def test_directive_schema_lists_the_same_config_directives_as_a_real_redis_server(server):
    names = find_supported_directives(server["version"])
    missing = sorted(set(server["listed"]) - set(names) - FOR_TESTS)
    invented = sorted(name for name, line in names.items() if not line.file_only and name not in server["known"])
    assert not missing
    assert not invented


def test_directive_schema_defaults_match_redis_server(server):
    overridden = {"port", "unixsocket", "dir", "pidfile"}  # set by the probe
    wrong = {
        name: (line.default, server["known"].get(name))
        for name, line in find_supported_directives(server["version"]).items()
        if name not in overridden
        and line.default is not None
        and not line.file_only
        and line.default != server["known"].get(name)
    }
    assert not wrong


def test_directive_schema_agrees_with_redis_on_which_directives_config_set_can_change(server):
    """CONFIG SET with the current value fails for exactly those directives that the schema marks as not live."""
    refusal = re.compile("immutable|protected config|Unsupported CONFIG|Unknown option")
    refused = {name for name, reply in server["set"].items() if refusal.search(str(reply))}
    names = {name: line for name, line in find_supported_directives(server["version"]).items() if not line.file_only}
    wrong = {
        name: server["set"].get(name)
        for name in names
        if directives.is_changeable_at_runtime(name, SCHEMA, server["version"]) == (name in refused)
    }
    assert not wrong
