"""Sentinel planning and sentinel.conf handling. Each file in cases/redis/sentinel is one planning case.

`want` and `have` override usual(), a Sentinel without drift. `steps`, `notes` and `refused` contain the expected
message codes and values, and `phases` the phases of the steps.
"""

import copy

import pytest
from ansible_collections.cistern.core.plugins.module_utils.host.errors import Refused
from ansible_collections.cistern.core.plugins.module_utils.redis.sentinel import apply, conf, logins
from ansible_collections.cistern.core.plugins.module_utils.redis.sentinel.describe import (
    build_diffs,
    describe_pending_restart,
    describe_step,
    list_operator_warnings,
)
from ansible_collections.cistern.core.plugins.module_utils.redis.sentinel.plan import (
    PHASES,
    list_monitors_to_query,
    plan_sentinel_changes,
)
from case_files import Cases
from deep_merge import deep_merge
from messages import Message, parse_expected_messages, raises

CASES = Cases("redis/sentinel", "want", "have", "steps", "phases", "refused", "notes", "observed")
CONTENT = """# Written by Cistern
bind 127.0.0.1 10.0.0.1
port 26379
protected-mode yes
dir /var/lib/redis
logfile /var/log/redis/redis-sentinel.log
sentinel announce-ip 10.0.0.1
sentinel announce-port 26379
sentinel resolve-hostnames no
sentinel announce-hostnames no
"""
OPTIONS = {"down-after-milliseconds": "5000", "failover-timeout": "60000", "parallel-syncs": "1"}
HASH = conf.hash_password("sesame")
CACHE = {"name": "cache", "nodes": [], "sentinels": [], "settings": {}}


def usual():
    file = {"path": "/etc/redis/sentinel.conf", "owner": "redis", "group": "redis", "mode": "0640", "content": CONTENT}
    owner = {"owner": "root", "group": "root"}
    drop_in = {"path": "/etc/x.d/cistern.conf", "content": "u", "mode": "0644", "unit": True, **owner}
    hook = {"path": "/usr/local/lib/cistern/hook", "absent": True, "mode": "0755", **owner}
    want = {
        "unit": "redis-sentinel.service",
        "conf": file,
        "files": [drop_in, hook],
        "password": "sesame",
        "admin_password": "secret",
        "forget": False,
        "failed_hosts": [],
        "retired": [],
        "users": [],
        "certificate": None,
        "hooks": {"notification-script": "", "client-reconfig-script": ""},
        "deployments": [{**CACHE, "quorum": 2, "auth_pass": "open", "settings": OPTIONS}],
    }
    parsed = conf.parse_config(CONTENT)
    have = {
        "files": {
            file["path"]: {**file, "kind": "file", "mtime": 300, "text": "x"},
            drop_in["path"]: {**drop_in, "kind": "file", "mtime": 100, "text": "u"},
            hook["path"]: None,
        },
        "unit": {"active": "active", "enabled": "enabled", "reload": False, "pid": 7, "started": 200, "replaced": ""},
        "text": "x",
        "ours": True,
        "first": False,
        "version": "7.0.15",
        "running_version": "7.0.15",
        "settings": parsed["settings"],
        "own": {**conf.GLOBAL_DEFAULTS, **parsed["own"], "sentinel-user": "cistern-admin", "sentinel-pass": "secret"},
        "monitors": {"cache": {**conf.DEFAULTS, **OPTIONS, "quorum": "2", "auth-pass": "open", "flags": "master"}},
        "default": {"passwords": [HASH], "access": "discovery"},
        "admin": {"passwords": [conf.hash_password("secret")], "access": "full"},
        "peers": [],
        "knows": {"cache": {"replica": ["10.0.0.2 6379"], "sentinel": ["10.0.0.2 26379"]}},
        "open": [],
        "expected": {"cache": {"replica": ["10.0.0.1 6379", "10.0.0.2 6379"], "sentinel": ["10.0.0.2 26379"]}},
        "primaries": {"cache": "10.0.0.2 6379"},
        "blocked": {},
        "unknown": {},
        "stale": {},
        "no_password": [],
        "users": {},
        "users_running": {},
        "users_on_disk": True,
        "unmanaged_users": [],
        "certificate": "",
        "client_certificate": "",
        "unread": False,
    }
    return want, have


def test_yaml_test_cases_for_sentinel_exist():
    assert len(CASES) >= 20


@CASES.each
def test_sentinel_plan_has_the_expected_steps_or_refusals(path):
    case = CASES.read(path)
    want, have = usual()
    want, have = deep_merge(want, case.get("want", {})), deep_merge(have, case.get("have", {}))
    untouched = copy.deepcopy((want, have))
    if "refused" in case:
        with raises(Refused, *case["refused"]):
            plan_sentinel_changes(want, have)
    else:
        steps = plan_sentinel_changes(want, have)
        assert [describe_step(step) for step in steps] == parse_expected_messages(case["steps"])
        for step, message in zip(steps, parse_expected_messages(case["steps"]), strict=True):
            # Matching values does not rule out additional settings or restart reasons.
            if "want" in step:
                assert len(step["want"]) == len(message.values)
            if step["do"] in ("restart", "edit"):
                assert len(step["why"]) == len(message.values[1:])
            if "monitors" in step:
                assert bool(step["monitors"]) == (message.values != (step["path"],))
        phases = [step["phase"] for step in steps]
        assert phases == sorted(phases, key=PHASES.index)
        assert list(dict.fromkeys(phases)) == case.get("phases", ["change"] if steps else [])
    assert list_operator_warnings(want, have) == parse_expected_messages(case.get("notes"))
    assert list_monitors_to_query(want, have) == case["observed"] if "observed" in case else True
    assert (want, have) == untouched


def test_sentinel_announces_a_new_tls_port_only_after_sentinel_restarts():
    want, have = usual()
    running = CONTENT.replace("\nport 26379", "\nport 0\ntls-port 26379")
    have["settings"] = conf.parse_config(running)["settings"]
    want["conf"]["content"] = running.replace("26379", "26380")
    restart = Message("UNIT_RESTART", ["tls-port", 26379, 26380], ["announce-port", 26379, 26380])
    assert [describe_step(step) for step in plan_sentinel_changes(want, have)] == [restart]


# -- sentinel.conf

REWRITTEN = r"""# Written by Cistern
bind 127.0.0.1 10.0.0.1
port 26379
requirepass "o\\ld"
sentinel sentinel-pass o\ld
sentinel announce-ip "10.0.0.1"
sentinel monitor cache 10.0.0.2 6379 2
sentinel auth-pass cache a\b#c
sentinel down-after-milliseconds cache 5000
sentinel notification-script cache /usr/local/lib/cistern/gone

# Generated by CONFIG REWRITE
latency-tracking-info-percentiles 50 99 99.9
user default on #NEW #OLD ~* &* +@all
user other on nopass
sentinel myid 13aa82cd9dd8b5c7c17aa0fdbbbf4120f5e882a3
sentinel config-epoch cache 3
sentinel known-replica cache 10.0.0.1 6379
sentinel known-sentinel cache 10.0.0.3 26379 7a
sentinel current-epoch 3
""".replace("NEW", HASH).replace("OLD", conf.hash_password("o\\ld"))


def test_enabling_tls_changes_the_replica_and_sentinel_ports_in_sentinel_conf():
    """A replica that Sentinel already knows under its TLS port must not be listed twice."""
    nodes = [{"address": f"10.0.0.{n}", "port": 7379, "other": f"10.0.0.{n} 6379"} for n in (1, 2)]
    sentinels = [{"address": "10.0.0.3", "port": 27379, "other": "10.0.0.3 26379"}]
    twice = REWRITTEN + "sentinel known-replica cache 10.0.0.1 7379\nsentinel failover-timeout cache 86400000\n"
    text = conf.update_config(
        twice, CONTENT, [{**CACHE, "nodes": nodes, "sentinels": sentinels, "settings": OPTIONS}], {}
    )
    known = [
        line for line in text.splitlines() if any(word in line for word in (" monitor ", "known-", "epoch", "failover"))
    ]
    assert known == [
        "sentinel monitor cache 10.0.0.2 7379 2",
        "sentinel config-epoch cache 3",
        "sentinel known-replica cache 10.0.0.1 7379",
        "sentinel known-sentinel cache 10.0.0.3 27379 7a",
        "sentinel current-epoch 3",
        "sentinel failover-timeout cache 60000",
    ]


def test_parses_sentinel_conf_after_config_rewrite():
    parsed = conf.parse_config(REWRITTEN)
    assert parsed["own"]["sentinel-pass"] == "o\\ld" and parsed["own"]["announce-ip"] == "10.0.0.1"
    assert parsed["passwords"] == [HASH, conf.hash_password("o\\ld")]
    assert parsed["monitors"]["cache"]["auth-pass"] == "a\\b#c"
    assert parsed["monitors"]["cache"]["parallel-syncs"] == "1" and parsed["monitors"]["cache"]["quorum"] == "2"
    assert conf.parse_config("requirepass x\n")["passwords"] == [conf.hash_password("x")]
    assert conf.parse_config("user default on >x\n")["passwords"] == [conf.hash_password("x")]
    assert conf.parse_config("SENTINEL resolve-hostnames yes\n")["own"] == {"resolve-hostnames": "yes"}


def test_editing_sentinel_conf_keeps_the_state_that_sentinel_discovered():
    hooks = {"notification-script": "/n", "client-reconfig-script": ""}
    text = conf.update_config(REWRITTEN, CONTENT, [CACHE], hooks)
    assert text.startswith(CONTENT)
    kept = [line for line in REWRITTEN.splitlines() if "epoch" in line or "known" in line or "my" in line]
    assert len(kept) == 5 and set(kept) <= set(text.splitlines())
    assert "user other on nopass" in text and "user default" not in text and "o\\ld" not in text
    assert "notification-script cache /n\n" in text and "gone" not in text
    # Redis 6.0 requires the monitor line before the monitor's options.
    assert text.index("sentinel monitor cache") < text.index("notification-script")
    assert conf.update_config(text, CONTENT, [CACHE], hooks) == text


def test_initial_sentinel_conf_contains_its_monitors():
    monitor = {
        "name": "cache",
        "address": "10.0.0.2",
        "port": "6379",
        "quorum": 2,
        "set": {"auth-pass": "p", **OPTIONS},
    }
    text = conf.build_initial_config(CONTENT, [monitor], {"notification-script": "/n", "client-reconfig-script": ""})
    assert conf.parse_config(text)["monitors"] == {
        "cache": {
            **conf.DEFAULTS,
            **OPTIONS,
            "auth-pass": "p",
            "notification-script": "/n",
            "quorum": "2",
            "address": "10.0.0.2",
            "port": "6379",
        }
    }


def test_auth_pass_value_is_masked_in_the_sentinel_log_and_other_lines_are_unchanged(tmp_path):
    log = tmp_path / "sentinel.log"
    before = "* +set master cache 10.0.0.1 6379 auth-pass n.w\n"
    log.write_text(before, encoding="utf-8")
    with log.open("a", encoding="utf-8") as server:
        server.write("# +set master cache 10.0.0.1 6379 auth-pass n.w\n# +set master cache 10.0.0.1 6379 quorum n.w\n")
    apply.mask_logged_password(str(log), len(before), "n.w")
    logged = log.read_text(encoding="utf-8")[len(before) :]
    assert (
        logged == before.replace("n.w", "***").replace("* +", "# +") + "# +set master cache 10.0.0.1 6379 quorum n.w\n"
    )


def test_omits_sentinel_directives_that_redis_6_0_does_not_support():
    assert conf.adapt_to_version(CONTENT, "7.0.15") == CONTENT
    old = conf.adapt_to_version(CONTENT, "6.0.16")
    assert "sentinel announce-ip" in old and "hostnames" not in old


@pytest.mark.parametrize("installed", ["6.0.16", "7.0.15"])
def test_sentinel_6_0_restarts_with_one_login_for_clients_and_peers(installed):
    want, have = usual()
    have |= {"running_version": "6.0.16", "version": installed}
    [line] = logins.format_config_lines({**want, "password": "a\\b"}, have)
    assert conf.parse_config(line)["passwords"] == [conf.hash_password("a\\b")]


@pytest.mark.parametrize(
    ("bind", "version", "written"),
    [
        ("127.0.0.1 10.0.0.1", "6.0.16", "10.0.0.1 127.0.0.1"),
        ("127.0.0.1 10.0.0.1", "6.2.14", "10.0.0.1 127.0.0.1"),
        ("127.0.0.1 10.0.0.1", "7.0.15", "127.0.0.1 10.0.0.1"),
        ("::1 127.0.0.1 192.168.0.1 10.0.0.1", "6.0.16", "10.0.0.1 192.168.0.1 ::1 127.0.0.1"),
        ("10.0.0.1", "6.0.16", "10.0.0.1"),
        ("localhost 10.0.0.9 10.0.0.1", "6.0.16", "10.0.0.1 10.0.0.9 localhost"),
    ],
)
def test_announced_address_comes_first_in_the_sentinel_bind_list_on_redis_6(bind, version, written):
    text = conf.adapt_to_version(CONTENT.replace("127.0.0.1 10.0.0.1", bind), version)
    assert conf.parse_config(text)["settings"]["bind"] == written.split()


def test_masks_secrets_in_sentinel_conf():
    shown = conf.mask_secrets(REWRITTEN)
    assert "o\\ld" not in shown and "o\\\\ld" not in shown and "a\\b#c" not in shown and HASH not in shown
    assert "sentinel auth-pass cache (hidden)" in shown and "sentinel monitor cache 10.0.0.2 6379 2" in shown


@pytest.mark.parametrize("password", ["a b", 'a"b', "a'b", "", "a\tb"])
def test_rejects_passwords_that_sentinel_would_rewrite_without_quotes(password):
    assert not conf.is_password_safe_without_quotes(password)


@pytest.mark.parametrize("password", ["a\\b", "#a", "ä$%{}", "a;b"])
def test_accepts_passwords_that_need_no_quotes(password):
    assert conf.is_password_safe_without_quotes(password)


def test_sentinel_setting_diff_shows_old_and_new_values_without_secrets():
    want, have = usual()
    step = {"do": "set", "name": "cache", "have": {"quorum": "1"}, "want": {"quorum": "2", "auth-pass": "sesame"}}
    [found] = build_diffs([step, {"do": "forget"}], want, have)
    assert (found["before_header"], found["before"]) == ("sentinel cache", "quorum 1\n")
    assert found["after"].splitlines()[0] == "quorum 2" and "sesame" not in found["after"]
    [found] = build_diffs([{**step, "do": "set own"}], want, have)
    assert found["after_header"] == "sentinel"


def test_sentinel_conf_diff_masks_passwords():
    want, have = usual()
    have["files"][want["conf"]["path"]]["text"] = have["text"] = REWRITTEN
    for do in ("edit", "restart"):
        [found] = build_diffs([{"do": do, "path": want["conf"]["path"]}], want, have)
        assert (found["before_header"], found["before"]) == (want["conf"]["path"], conf.mask_secrets(REWRITTEN))
        assert found["after"] == conf.mask_secrets(
            conf.update_config(REWRITTEN, logins.build_config(want, have), want["deployments"], want["hooks"])
        )
    # No diff once the file is up to date.
    have["text"] = conf.update_config(REWRITTEN, logins.build_config(want, have), want["deployments"], want["hooks"])
    assert build_diffs([{"do": "restart"}], want, have) == []


def test_initial_sentinel_conf_diff_includes_monitors():
    want, have = usual()
    have = {**have, "text": None, "files": {**have["files"], want["conf"]["path"]: None}}
    [step] = [
        step
        for step in plan_sentinel_changes(want, {**have, "first": True, "running_version": None, "users_on_disk": True})
        if "monitors" in step
    ]
    [found] = build_diffs([step], want, have)
    assert found["before"] == "" and "sentinel monitor cache 10.0.0.2 6379 2\n" in found["after"]
    assert "secret" not in found["after"] and "sentinel auth-pass cache (hidden)\n" in found["after"]


def test_sentinel_diff_includes_auxiliary_files_that_are_written_or_removed():
    want, have = usual()
    path = "/etc/x.d/cistern.conf"
    want["files"][0]["content"] = "new"
    [found] = build_diffs([{"do": "write", "path": path}, {"do": "start", "unit": "x"}], want, have)
    assert (found["before_header"], found["before"], found["after"]) == (path, "u", "new")
    have["files"][want["files"][1]["path"]] = {**want["files"][1], "text": "gone"}
    [found] = build_diffs([{"do": "remove", "path": want["files"][1]["path"]}], want, have)
    assert (found["before"], found["after"]) == ("gone", "")


def test_pending_sentinel_restart_lists_its_reasons():
    why = [
        {"name": "port", "have": "26380", "want": "26379"},
        {"name": "sentinel-pass", "have": "old", "want": "new"},
        {"name": "cache notification-script", "have": "", "want": "/n"},
        {"name": "/etc/x.d/cistern.conf"},
    ]
    assert describe_pending_restart({"do": "restart", "unit": "redis-sentinel.service", "why": why}) == Message(
        "SENTINEL_RESTART_PENDING",
        "redis-sentinel.service",
        ["port", 26380, 26379],
        ["sentinel-pass", "(hidden)", "(hidden)"],
        ["cache", "notification-script", '""', "/n"],
        "/etc/x.d/cistern.conf",
    )


@pytest.mark.parametrize(
    ("version", "live", "calls_from_bind", "logs_passwords"),
    [
        ("6.0.16", False, True, True),
        ("6.2.0", True, True, True),
        ("7.0.15", True, False, False),
        ("8.0.2", True, False, False),
        # Not installed yet: assume a recent version.
        ("", True, False, False),
    ],
)
def test_sentinel_capabilities_depend_on_the_version(version, live, calls_from_bind, logs_passwords):
    found = (
        conf.supports_runtime_config_changes(version),
        conf.uses_bind_address_as_source_address(version),
        conf.version_logs_passwords(version),
    )
    assert found == (live, calls_from_bind, logs_passwords)


@pytest.mark.parametrize(
    ("line", "shown"),
    [
        ("sentinel sentinel-pass s3cret word", "sentinel sentinel-pass (hidden)"),
        ("SENTINEL Auth-Pass cache s3cret", "SENTINEL Auth-Pass cache (hidden)"),
        ("sentinel auth-user cache app", "sentinel auth-user cache app"),
        ("sentinel sentinel-pass", "sentinel sentinel-pass"),
        ("# sentinel auth-pass cache x", "# sentinel auth-pass cache x"),
        ("requirepass s3cret", "requirepass (hidden)"),
    ],
)
def test_masks_only_sentinel_lines_that_contain_a_password(line, shown):
    assert conf.mask_secrets(f"port 1\n{line}\n") == f"port 1\n{shown}\n"


def test_parses_truncated_or_malformed_sentinel_conf_lines():
    parsed = conf.parse_config(
        "sentinel\nsentinel monitor cache 10.0.0.2\nsentinel auth-pass cache\nsentinel quorum other 2\n"
        'requirepass a"b\nuser other on >x\nsentinel known-replica gone 10.0.0.9 6379\n'
    )
    # A line with an unclosed quote is split on whitespace. An incomplete monitor line yields no address or port.
    assert parsed["settings"] == {"sentinel": [], "requirepass": ['a"b'], "user": ["other", "on", ">x"]}
    assert parsed["passwords"] == [conf.hash_password('a"b')] and parsed["own"] == {}
    assert parsed["monitors"] == {
        "cache": {**conf.DEFAULTS, "monitor": "10.0.0.2"},
        "other": {**conf.DEFAULTS, "quorum": "2"},
    }
    assert conf.parse_config(None) == {"settings": {}, "own": {}, "monitors": {}, "passwords": []}
    assert conf.parse_config("user default on nopass\nrequirepass x\n")["passwords"] == []


def test_editing_sentinel_conf_keeps_the_scripts_of_masters_not_in_the_inventory():
    text = (
        "sentinel monitor cache 10.0.0.2 6379 2\nsentinel monitor mine 10.0.0.3 6379 2\n"
        "sentinel notification-script mine /mine\nsentinel client-reconfig-script cache /old\n"
        "requirepass x\nuser app on\nuser default on\n"
    )
    assert conf.update_config(text, "port 1\n", [CACHE, {**CACHE, "name": "new"}], {"notification-script": "/n"}) == (
        "port 1\nsentinel monitor cache 10.0.0.2 6379 2\nsentinel monitor mine 10.0.0.3 6379 2\n"
        "sentinel notification-script mine /mine\nuser app on\nsentinel notification-script cache /n\n"
    )


def test_sentinel_conf_omits_empty_hook_script_settings():
    monitor = {"name": "cache", "address": "10.0.0.2", "port": "6379", "quorum": 2, "set": {"auth-pass": "p"}}
    assert conf.format_monitor(monitor, {"notification-script": "", "client-reconfig-script": "/c"}) == [
        "sentinel monitor cache 10.0.0.2 6379 2",
        "sentinel auth-pass cache p",
        "sentinel client-reconfig-script cache /c",
    ]


@pytest.mark.parametrize(
    ("name", "wanted", "found", "version", "same"),
    [
        ("bind", ["127.0.0.1", "10.0.0.1"], ["10.0.0.1", "127.0.0.1"], "7.0.15", True),
        ("bind", ["127.0.0.1", "10.0.0.1"], ["10.0.0.1", "127.0.0.1"], "6.2.14", False),
        ("bind", ["10.0.0.1"], ["10.0.0.1", "127.0.0.1"], "7.0.15", False),
        ("bind", ["10.0.0.1"], None, "7.0.15", False),
        ("loglevel", ["a", "b"], ["b", "a"], "7.0.15", False),
        ("port", ["26379"], ["26379"], "7.0.15", True),
    ],
)
def test_order_of_sentinel_bind_addresses_matters_on_redis_6_but_not_on_redis_7(name, wanted, found, version, same):
    assert conf.is_same_setting(name, wanted, found, version) is same


def test_reads_the_log_path_from_sentinel_conf():
    assert conf.get_log_file(CONTENT) == "/var/log/redis/redis-sentinel.log"
    assert conf.get_log_file("port 1\n") == conf.get_log_file('logfile ""\n') == ""
