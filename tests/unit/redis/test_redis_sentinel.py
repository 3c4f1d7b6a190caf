"""Sentinel planning and sentinel.conf handling. The planning cases are in cases/redis/sentinel.

`spec` and `state` override usual(), a Sentinel without drift. `steps`, `notes` and `refused` contain the expected
message codes and values, and `phases` the phases of the steps.
"""

import copy
from dataclasses import replace

import pytest
from ansible_collections.cistern.core.plugins.module_utils.host import records
from ansible_collections.cistern.core.plugins.module_utils.host.errors import Refused
from ansible_collections.cistern.core.plugins.module_utils.redis.restarts import RestartReason
from ansible_collections.cistern.core.plugins.module_utils.redis.sentinel import conf, logins, steps
from ansible_collections.cistern.core.plugins.module_utils.redis.sentinel.apply import build_diffs
from ansible_collections.cistern.core.plugins.module_utils.redis.sentinel.drift import list_operator_warnings
from ansible_collections.cistern.core.plugins.module_utils.redis.sentinel.plan import (
    list_monitors_to_query,
    plan_sentinel_changes,
)
from ansible_collections.cistern.core.plugins.module_utils.redis.sentinel.spec import (
    PHASES,
    MonitoredDeployment,
    SentinelSpec,
)
from ansible_collections.cistern.core.plugins.module_utils.redis.sentinel.state import LocalSentinelState
from ansible_collections.cistern.core.plugins.module_utils.redis.topology import Node
from case_files import Cases
from deep_merge import deep_merge
from messages import Message, parse_expected_messages, raises

CASES = Cases("redis/sentinel", "spec", "state", "steps", "phases", "refused", "notes", "observed")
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
CACHE = MonitoredDeployment("cache", "cache", "sentinel", 2, "open", "open", "10.0.0.1 6379", [], [])
CONF, DROP_IN, HOOK = "/etc/redis/sentinel.conf", "/etc/x.d/cistern.conf", "/usr/local/lib/cistern/hook"
ROOT = {"owner": "root", "group": "root"}


def usual():
    of_conf, of_drop_in = {"owner": "redis", "group": "redis", "mode": "0640"}, {**ROOT, "mode": "0644"}
    spec = {
        "unit": "redis-sentinel.service",
        "conf": {"path": CONF, "content": CONTENT, **of_conf},
        "files": [
            {"path": DROP_IN, "content": "u", "needs_restart": True, **of_drop_in},
            {"path": HOOK, "absent": True, "mode": "0755", **ROOT},
        ],
        "password": "sesame",
        "admin_password": "secret",
        "hooks": {"notification-script": "", "client-reconfig-script": ""},
        "deployments": [{"settings": OPTIONS}],
    }
    parsed, login = conf.parse_config(CONTENT), {"sentinel-user": "cistern-admin", "sentinel-pass": "secret"}
    state = {
        "files": {
            CONF: {"kind": "file", "mtime": 300, "text": "x", **of_conf},
            DROP_IN: {"kind": "file", "mtime": 100, "text": "u", **of_drop_in},
            HOOK: None,
        },
        "unit": {"active": "active", "enabled": "enabled", "pid": 7, "started": 200},
        "text": "x",
        "is_written_by_cistern": True,
        "version": "7.0.15",
        "running_version": "7.0.15",
        "settings": parsed.settings,
        "options": {**conf.GLOBAL_DEFAULTS, **parsed.options, **login},
        "monitors": {"cache": {**conf.DEFAULTS, **OPTIONS, "quorum": "2", "auth-pass": "open", "flags": "master"}},
        "default": {"passwords": [HASH], "access": "discovery"},
        "admin": {"passwords": [conf.hash_password("secret")], "access": "full"},
        "known": {"cache": {"replicas": ["10.0.0.2 6379"], "sentinels": ["10.0.0.2 26379"]}},
        "expected": {"cache": {"replicas": ["10.0.0.1 6379", "10.0.0.2 6379"], "sentinels": ["10.0.0.2 26379"]}},
        "primaries": {"cache": "10.0.0.2 6379"},
    }
    return spec, state


def load(spec=None, state=None):
    """Return the records of usual() with these overrides. A case may omit the fields that do not matter to it."""
    spec, state = map(deep_merge, usual(), (spec or {}, state or {}))
    spec["deployments"] = [{**records.dump(CACHE), **each} for each in spec["deployments"]]
    for each in spec["deployments"]:
        for kind in ("nodes", "sentinels"):
            each[kind] = [{"host": "a", "address": "10.0.0.1", "port": 6379, **node} for node in each[kind]]
    state["settings"] = {name: words for name, words in state["settings"].items() if words is not None}
    return records.load(SentinelSpec, spec), records.load(LocalSentinelState, state)


@CASES.each
def test_sentinel_plan_has_the_expected_steps_or_refusals(case_name):
    case = CASES.read(case_name)
    spec, state = load(case.get("spec"), case.get("state"))
    untouched = copy.deepcopy((spec, state))
    if "refused" in case:
        with raises(Refused, *case["refused"]):
            plan_sentinel_changes(spec, state)
    else:
        planned = plan_sentinel_changes(spec, state)
        assert planned == parse_expected_messages(case["steps"])
        for step, message in zip(planned, parse_expected_messages(case["steps"]), strict=True):
            # Matching values does not rule out additional settings or restart reasons.
            if isinstance(step, (steps.SetMonitor, steps.SetOptions)):
                assert len(step.after) == len(message.values)
            if isinstance(step, (steps.Restart, steps.EditConfig)):
                assert len(step.reasons) == len(message.values[1:])
            if isinstance(step, steps.WriteConfig):
                assert bool(step.monitors) == (message.values != (step.path,))
        phases = [*map(steps.get_phase, planned)]
        assert phases == sorted(phases, key=PHASES.index)
        assert list(dict.fromkeys(phases)) == case.get("phases", ["change"] if planned else [])
    assert list_operator_warnings(spec, state) == parse_expected_messages(case.get("notes"))
    assert list_monitors_to_query(spec, state) == case["observed"] if "observed" in case else True
    assert (spec, state) == untouched


def test_sentinel_announces_a_new_tls_port_only_after_sentinel_restarts():
    running = CONTENT.replace("\nport 26379", "\nport 0\ntls-port 26379")
    spec, state = load(
        {"conf": {"content": running.replace("26379", "26380")}}, {"settings": conf.parse_config(running).settings}
    )
    restart = Message("UNIT_RESTART", ["tls-port", 26379, 26380], ["announce-port", 26379, 26380])
    assert plan_sentinel_changes(spec, state) == [restart]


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
    nodes = [Node(str(n), f"10.0.0.{n}", 7379, f"10.0.0.{n} 6379") for n in (1, 2)]
    sentinels = [Node("3", "10.0.0.3", 27379, "10.0.0.3 26379")]
    twice = REWRITTEN + "sentinel known-replica cache 10.0.0.1 7379\nsentinel failover-timeout cache 86400000\n"
    text = conf.update_config(twice, CONTENT, [replace(CACHE, nodes=nodes, sentinels=sentinels, settings=OPTIONS)], {})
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
    assert parsed.options["sentinel-pass"] == "o\\ld" and parsed.options["announce-ip"] == "10.0.0.1"
    assert parsed.passwords == [HASH, conf.hash_password("o\\ld")]
    assert parsed.monitors["cache"]["auth-pass"] == "a\\b#c"
    assert parsed.monitors["cache"]["parallel-syncs"] == "1" and parsed.monitors["cache"]["quorum"] == "2"
    assert conf.parse_config("requirepass x\n").passwords == [conf.hash_password("x")]
    assert conf.parse_config("user default on >x\n").passwords == [conf.hash_password("x")]
    assert conf.parse_config("SENTINEL resolve-hostnames yes\n").options == {"resolve-hostnames": "yes"}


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
    monitor = conf.Monitor("cache", "10.0.0.2", "6379", 2, {"auth-pass": "p", **OPTIONS})
    text = conf.build_initial_config(CONTENT, [monitor], {"notification-script": "/n", "client-reconfig-script": ""})
    assert conf.parse_config(text).monitors == {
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
    steps.mask_logged_password(str(log), len(before), "n.w")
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
    [line] = logins.format_config_lines(
        *load({"password": "a\\b"}, {"running_version": "6.0.16", "version": installed})
    )
    assert conf.parse_config(line).passwords == [conf.hash_password("a\\b")]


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
    assert conf.parse_config(text).settings["bind"] == written.split()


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
    spec, state = load()
    values = {"quorum": "1"}, {"quorum": "2", "auth-pass": "sesame"}
    [found] = build_diffs([steps.SetMonitor("cache", *values), steps.ForgetMembers("cache", [])], spec, state)
    assert (found.before_header, found.before) == ("sentinel cache", "quorum 1\n")
    assert found.after.splitlines()[0] == "quorum 2" and "sesame" not in found.after
    [found] = build_diffs([steps.SetOptions(*values)], spec, state)
    assert found.after_header == "sentinel"


def test_sentinel_conf_diff_masks_passwords():
    spec, state = load(state={"text": REWRITTEN, "files": {CONF: {"text": REWRITTEN}}})
    updated = conf.update_config(REWRITTEN, logins.build_config(spec, state), spec.deployments, spec.hooks)
    for step in (steps.EditConfig(CONF, []), steps.Restart(spec.unit, [])):
        [found] = build_diffs([step], spec, state)
        assert (found.before_header, found.before) == (CONF, conf.mask_secrets(REWRITTEN))
        assert found.after == conf.mask_secrets(updated)
    # No diff once the file is up to date.
    assert build_diffs([steps.Restart(spec.unit, [])], spec, replace(state, text=updated)) == []


def test_new_sentinel_reports_its_monitors_as_a_step_without_a_diff():
    spec, state = load(state={"text": None, "files": {CONF: None}, "is_new": True, "running_version": None})
    [step] = [step for step in plan_sentinel_changes(spec, state) if isinstance(step, steps.WriteConfig)]
    assert build_diffs([step], spec, state) == []
    assert "10.0.0.2 6379" in step.describe() and "secret" not in step.describe()
    assert "sentinel auth-pass cache (hidden)\n" in conf.mask_secrets(step.build_text(spec, state))


def test_sentinel_diff_includes_auxiliary_files_that_are_written_or_removed():
    spec, state = load(state={"files": {HOOK: {"kind": "file", "text": "gone", "mode": "0755", **ROOT}}})
    drop_in, hook = spec.files
    [found] = build_diffs([steps.WriteFile(drop_in.with_text("new")), steps.Start("x")], spec, state)
    assert (found.before_header, found.before, found.after) == (DROP_IN, "u", "new")
    [found] = build_diffs([steps.RemoveFile(hook)], spec, state)
    assert (found.before, found.after) == ("gone", "")


def test_pending_sentinel_restart_lists_its_reasons():
    reasons = [
        RestartReason.for_setting("port", "26380", "26379"),
        RestartReason.for_setting("sentinel-pass", "old", "new"),
        RestartReason.for_setting("cache notification-script", "", "/n"),
        RestartReason("/etc/x.d/cistern.conf"),
    ]
    assert steps.Restart("redis-sentinel.service", reasons).describe_as_pending() == Message(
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
    assert parsed.settings == {"sentinel": [], "requirepass": ['a"b'], "user": ["other", "on", ">x"]}
    assert parsed.passwords == [conf.hash_password('a"b')] and parsed.options == {}
    assert parsed.monitors == {
        "cache": {**conf.DEFAULTS, "monitor": "10.0.0.2"},
        "other": {**conf.DEFAULTS, "quorum": "2"},
    }
    assert conf.parse_config(None) == conf.SentinelConfig()
    assert conf.parse_config("user default on nopass\nrequirepass x\n").passwords == []


def test_editing_sentinel_conf_keeps_the_scripts_of_masters_not_in_the_inventory():
    text = (
        "sentinel monitor cache 10.0.0.2 6379 2\nsentinel monitor mine 10.0.0.3 6379 2\n"
        "sentinel notification-script mine /mine\nsentinel client-reconfig-script cache /old\n"
        "requirepass x\nuser app on\nuser default on\n"
    )
    assert conf.update_config(text, "port 1\n", [CACHE, replace(CACHE, name="new")], {"notification-script": "/n"}) == (
        "port 1\nsentinel monitor cache 10.0.0.2 6379 2\nsentinel monitor mine 10.0.0.3 6379 2\n"
        "sentinel notification-script mine /mine\nuser app on\nsentinel notification-script cache /n\n"
    )


def test_sentinel_conf_omits_empty_hook_script_settings():
    monitor = conf.Monitor("cache", "10.0.0.2", "6379", 2, {"auth-pass": "p"})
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


@pytest.mark.parametrize(
    ("tls_port", "codes"), [("27400", []), ("0", ["SENTINEL_UNKNOWN_REPLICA", "SENTINEL_UNKNOWN_PEER"])]
)
def test_reports_no_unknown_members_while_tls_is_being_disabled(tls_port, codes):
    known = {"cache": {"replicas": ["10.0.0.2 7400"], "sentinels": ["10.0.0.2 27400"]}}
    spec, state = load({}, {"settings": {"tls-port": [tls_port]}, "known": known})
    assert list_operator_warnings(spec, state) == [*map(Message, codes)]
