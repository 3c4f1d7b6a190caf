"""Planning for a node under Patroni: the server's steps, their hazards, and the operations of citus_patroni."""

import runpy
from contextlib import nullcontext
from dataclasses import replace
from pathlib import Path
from unittest import mock

import pytest
from ansible_collections.cistern.core.plugins.module_utils.citus.ha.observe import observe_member
from ansible_collections.cistern.core.plugins.module_utils.citus.ha.plan import plan_operation
from ansible_collections.cistern.core.plugins.module_utils.citus.ha.spec import OperationSpec
from ansible_collections.cistern.core.plugins.module_utils.citus.ha.steps import SwitchOver
from ansible_collections.cistern.core.plugins.module_utils.citus.patroni import api
from ansible_collections.cistern.core.plugins.module_utils.citus.patroni.health import Group, evaluate_group_health
from ansible_collections.cistern.core.plugins.module_utils.citus.server import apply, control
from ansible_collections.cistern.core.plugins.module_utils.citus.server.observe import Server
from ansible_collections.cistern.core.plugins.module_utils.citus.server.patroni import Patroni, StateTimeout
from ansible_collections.cistern.core.plugins.module_utils.citus.server.plan import (
    PROXY_COMMENT,
    check_pause,
    is_open_to_proxies,
    list_warnings,
    plan_server_changes,
)
from ansible_collections.cistern.core.plugins.module_utils.citus.server.settings import build_access_query
from ansible_collections.cistern.core.plugins.module_utils.citus.server.state import (
    STANDBY_LIMITS,
    would_restart_lower_limits,
)
from ansible_collections.cistern.core.plugins.module_utils.citus.server.steps import (
    CreateCluster,
    CreateStandby,
    Restart,
    Start,
    StartPatroni,
    StartSocket,
    StorePatroniSettings,
)
from ansible_collections.cistern.core.plugins.module_utils.host import files, systemd, versions, wait
from ansible_collections.cistern.core.plugins.module_utils.host.errors import LosesData, Refused
from ansible_collections.cistern.core.plugins.module_utils.host.findings import Finding
from ansible_collections.cistern.core.plugins.module_utils.host.safety import refuse_unconfirmed_risks
from ansible_collections.cistern.core.plugins.plugin_utils.citus.high_availability import MINIMUM_PATRONI
from citus_servers import OWNERSHIP, build_server
from deep_merge import deep_merge
from messages import extract_codes, raises

CONFIG = "/etc/patroni/17-citus.yml"
HEALTHY = Group(leader="a", members=["a", "b"], streaming=["b"], candidates=["b"], is_paused=False, lock_holder="a")
STANDBY = {"running": {"is_standby": True}}
UNMANAGED = {"patroni": {"is_managed": False, "is_running": False}}
NO_DATA = {"exists": False, "running": None, "data": {"has_files": False}}
NEW_HOST = {**UNMANAGED, **NO_DATA, "configured_data": None}


def make_state(want=None, have=None):
    """Return (want, have) for the converged primary `a`, with overrides."""
    limits = dict.fromkeys(STANDBY_LIMITS, "100")
    settings = {
        "ttl": 30,
        "loop_wait": 5,
        "retry_timeout": 5,
        "synchronous_mode": True,
        "synchronous_mode_strict": False,
        "postgresql": {"parameters": limits},
    }
    service = {"unit": "patroni@17-citus.service", "config": CONFIG, "scope": "chat", "group": 1, "port": 8008}
    members = {"hosts": ["a", "b"], "members": ["a", "b"], "is_primary": True, "is_moving_shards": False}
    usual_want = {
        "host": "a",
        "files": [{"path": CONFIG, "content": "name: a", **OWNERSHIP}],
        "settings": limits,
        "phase": "restart",
        "patroni": {**service, **members, "settings": settings},
    }
    control = {"system_id": "7", "limits": dict.fromkeys(limits, 100)}
    usual_have = {
        "files": {CONFIG: {"kind": "file", "text": "name: a", **OWNERSHIP}},
        "running": {"settings": {name: {"setting": "100", "shown": "100"} for name in limits}},
        "patroni": {"is_managed": True, "is_running": True, "settings": settings, "control": control},
    }
    return build_server(deep_merge(usual_want, want or {}), deep_merge(usual_have, have or {}))


def set_max_connections(value):
    return {"patroni": {"settings": {"postgresql": {"parameters": {"max_connections": str(value)}}}}}


LOWERED_ON_PRIMARY = {"patroni": {"control": {"limits": {"max_connections": 50}}}}
# {name: (want, have, steps)}
PLANS = {
    "converged": ({}, {}, []),
    "former primary after a failover": ({}, STANDBY, []),
    "recovery settings that Patroni has removed": (
        {},
        {"running": {"settings": {"recovery_target_timeline": {"setting": "latest", "pending_restart": True}}}},
        [],
    ),
    "paused by the operator": ({}, {"patroni": {"settings": {"pause": True}}}, []),
    "added Patroni setting": ({"patroni": {"settings": {"others": {"a": 1}}}}, {}, [StorePatroniSettings]),
    "stored Patroni setting": (
        {"patroni": {"settings": {"others": {"a": 1}}}},
        {"patroni": {"settings": {"a": 1}}},
        [],
    ),
    "removed Patroni setting": ({}, {"patroni": {"settings": {"a": 1}}}, [StorePatroniSettings]),
    "new primary": ({}, NEW_HOST, [CreateCluster, Start]),
    "new standby": ({"patroni": {"is_primary": False}}, NEW_HOST, [CreateStandby]),
    "member without data is never initialized": ({}, NO_DATA, []),
    "stopped member": ({}, {"running": None, "patroni": {"is_running": False}}, [StartPatroni]),
    "inactive socket is started without a restart": ({}, {"patroni": {"is_socket_inactive": True}}, [StartSocket]),
    "conversion leaves the restart to Patroni": ({}, {**UNMANAGED, "new_values": {"max_connections": "200"}}, []),
    "conversion loads a new library first": (
        {},
        {**UNMANAGED, "running": {"settings": {"shared_preload_libraries": {"setting": "", "pending_restart": True}}}},
        [Restart],
    ),
    "requested restart": ({"force": True}, {}, [Restart]),
    "higher limit on a primary": (set_max_connections(200), {}, [StorePatroniSettings, Restart]),
    "higher limit on a standby": (set_max_connections(200), STANDBY, [StorePatroniSettings, Restart]),
    "lower limit on a primary": (set_max_connections(50), {}, [StorePatroniSettings, Restart]),
    "lower limit on a standby before its primary": (set_max_connections(50), STANDBY, [StorePatroniSettings]),
    "lower limit on a standby after its primary": (
        set_max_connections(50),
        {**STANDBY, **deep_merge(LOWERED_ON_PRIMARY, set_max_connections(50))},
        [Restart],
    ),
}


@pytest.mark.parametrize(("want", "have", "steps"), PLANS.values(), ids=PLANS)
def test_plans_postgresql_changes_for_a_node_that_patroni_manages(want, have, steps):
    assert [type(step) for step in plan_server_changes(*make_state(want, have))] == steps


@pytest.mark.parametrize(
    ("want", "have", "code"),
    [
        ({"patroni": None}, {}, "CITUS_HA_DISABLE_UNSUPPORTED"),
        ({}, {"files": {CONFIG: {"text": "name: old"}}}, "CITUS_HA_IDENTITY_CHANGED"),
        ({}, {**UNMANAGED, **STANDBY}, "CITUS_SERVER_IS_STANDBY"),
    ],
)
def test_refuses_postgresql_changes_that_are_unsupported_with_patroni(want, have, code):
    with raises(Refused, code):
        plan_server_changes(*make_state(want, have))


@pytest.mark.parametrize(
    ("step", "change", "code"),
    [
        (StorePatroniSettings(), {"settings": {"synchronous_mode": False}}, "CITUS_SETTING_REDUCES_DURABILITY"),
        (Restart("15/citus", []), {"is_moving_shards": True}, "CITUS_SHARD_MOVE_RUNNING"),
    ],
)
def test_refuses_patroni_steps_that_could_lose_data(step, change, code):
    assert refuse_unconfirmed_risks([step], *make_state()) == []
    with raises(LosesData, code):
        refuse_unconfirmed_risks([step], *make_state({"patroni": change}))


@pytest.mark.parametrize(
    ("restart", "want", "have", "is_refused"),
    [
        ("if_needed", set_max_connections(200), {}, True),
        ("if_needed", set_max_connections(200), {"patroni": {"settings": {"pause": False}}}, False),
        ("if_needed", {}, {}, False),
        ("never", set_max_connections(200), {}, False),
        ("always", {}, {}, True),
        ("always", {}, STANDBY, False),
    ],
)
def test_run_that_would_restart_a_paused_group_is_refused(restart, want, have, is_refused):
    paused = deep_merge({"patroni": {"settings": {"pause": True}}}, have)
    error = check_pause(*make_state(deep_merge(want, {"patroni": {"restart": restart}}), paused))
    assert extract_codes([error] if error else []) == ["CITUS_PATRONI_PAUSED"] * is_refused


@pytest.mark.parametrize(
    ("values", "expected"), [([], 10_000), (["5s", "1.5 min"], 90_000), ([4000], 4000), (["5s", None], 30_000)]
)
def test_superuser_gets_the_connection_timeout_of_the_inventory(values, expected):
    spec, _state = make_state({"layers": [{"citus.node_connection_timeout": value} for value in values]})
    assert f"('citus.node_connection_timeout', '{expected}')" in build_access_query(spec)


@pytest.mark.parametrize(
    ("value", "have", "expected"), [(50, {}, True), (200, {}, False), (50, STANDBY, False), (50, UNMANAGED, False)]
)
def test_lowering_max_connections_is_detected_only_on_a_primary(value, have, expected):
    assert would_restart_lower_limits(*make_state(set_max_connections(value), have)) is expected


@pytest.mark.parametrize(
    ("want", "expected"),
    [({}, "/switchover"), (set_max_connections(50), "/restart"), ({"patroni": {"members": ["a", "c"]}}, "/restart")],
)
def test_primary_restarts_without_a_switchover_if_max_connections_is_lowered_or_its_standby_is_being_removed(
    monkeypatch, want, expected
):
    paths = []
    monkeypatch.setattr(api.Api, "read_group", lambda *_args: HEALTHY)
    monkeypatch.setattr(api.Api, "send_request", lambda _api, _method, path, *_more: paths.append(path))
    for name in ("wait_for", "_wait_until_standbys_have_replayed"):
        monkeypatch.setattr(Patroni, name, lambda *_args: None)
    Patroni(Server(*make_state(want))).restart_server()
    assert paths == [expected]


@pytest.mark.parametrize("restart", [Patroni.restart_server, Patroni.restart_service])
@pytest.mark.parametrize(("leaders", "is_safe"), [(["b"], True), (["", "b"], True), ([""], False), (["", "a"], False)])
def test_standby_restarts_only_while_another_member_is_the_primary(monkeypatch, restart, leaders, is_safe):
    restarts = []
    groups = [replace(HEALTHY, leader=leader, streaming=[]) for leader in leaders]
    monkeypatch.setattr(api.Api, "read_group", lambda *_args: groups.pop(0) if groups[1:] else groups[0])
    monkeypatch.setattr(api.Api, "send_request", lambda *args: restarts.append(args))
    monkeypatch.setattr(systemd, "run_systemctl", lambda *args: restarts.append(args))
    monkeypatch.setattr(wait, "poll", lambda *_args: range(3))
    monkeypatch.setattr(Patroni, "wait_for", lambda *_args: None)
    with nullcontext() if is_safe else raises(RuntimeError, "CITUS_RESTART_UNSAFE"):
        restart(Patroni(Server(*make_state(have=STANDBY))))
    assert bool(restarts) == is_safe


@pytest.mark.parametrize(
    ("operation", "want", "have", "group", "codes"),
    [
        ("start", {}, {}, {}, []),
        ("start", {}, UNMANAGED, {}, ["CITUS_PATRONI_TAKE_OVER"]),
        (
            "start",
            {"patroni": {"is_primary": False}},
            NEW_HOST,
            {},
            ["UNIT_START", "CITUS_STANDBY_CLONE", "CITUS_STANDBY_WAIT"],
        ),
        ("switchover", {}, {}, {}, ["CITUS_SWITCHOVER"]),
        ("switchover", {"host": "b"}, {}, {}, []),
        ("switchover", {}, {}, {"candidates": []}, ["CITUS_SWITCHOVER_NO_CANDIDATE"]),
        ("switchover", {}, {}, {"is_paused": True}, ["CITUS_PATRONI_PAUSED"]),
        ("switchover", {}, UNMANAGED, {}, ["CITUS_PATRONI_NOT_RUNNING"]),
        ("switchover", {"patroni": {"is_moving_shards": True}}, {}, {}, ["CITUS_SHARD_MOVE_RUNNING"]),
        ("rebuild", {"host": "b"}, {}, {}, ["CITUS_STANDBY_REBUILD"]),
        ("rebuild", {}, {}, {}, ["CITUS_REBUILD_UNSAFE"]),
        ("rebuild", {"host": "b"}, {}, {"leader": ""}, ["CITUS_REBUILD_UNSAFE"]),
        ("rebuild", {"host": "b", "data_dir": "/proc/self"}, {}, {}, ["CITUS_REBUILD_UNSAFE"]),
        ("pause", {}, {}, {}, ["CITUS_PATRONI_PAUSE"]),
        ("pause", {}, {"patroni": {"settings": {"pause": True}}}, {}, []),
        ("detach", {}, {}, {}, ["CITUS_PATRONI_DETACH"]),
        ("detach", {}, UNMANAGED, {}, []),
        ("stop", {}, {}, {}, ["UNIT_STOP"]),
    ],
)
def test_each_patroni_operation_has_the_expected_steps_or_refusal(monkeypatch, operation, want, have, group, codes):
    monkeypatch.setattr(api.Api, "read_group", lambda *_args: replace(HEALTHY, **group))
    patroni = Patroni(Server(*make_state(want, have)))
    spec = OperationSpec(patroni.node, operation)
    try:
        texts = plan_operation(spec, patroni.spec, observe_member(spec, patroni))
    except Refused as refusal:
        texts = refusal.args
    assert extract_codes(texts) == codes


@pytest.mark.parametrize(("is_synchronous", "candidates"), [(True, ["b"]), (False, ["b", "c"])])
def test_only_synchronous_standbys_can_be_promoted_in_synchronous_mode(is_synchronous, candidates):
    rows = ["a leader running", "b sync_standby streaming", "c replica streaming", "d replica starting"]
    members = [dict(zip(("name", "role", "state"), row.split())) for row in rows]
    expected = Group("a", [*"abcd"], [*"bc"], candidates, False, lock_holder="a", synchronous=["b"])
    assert api.parse_group({"members": members}, is_synchronous) == expected


@pytest.mark.parametrize(
    ("group", "codes"),
    [
        ({}, []),
        ({"is_paused": True}, ["CITUS_FAILOVER_UNAVAILABLE"]),
        ({"streaming": [], "candidates": []}, ["CITUS_STANDBY_NOT_STREAMING", "CITUS_FAILOVER_UNAVAILABLE"]),
    ],
)
def test_health_check_warns_if_a_citus_group_has_reduced_redundancy(group, codes):
    assert extract_codes(evaluate_group_health(replace(HEALTHY, **group), 1, ["a", "b"])) == codes


def test_health_check_quotes_an_unknown_state_and_suggests_no_rebuild():
    members = [{"name": "a", "role": "leader", "state": "running"}, {"name": "b", "role": "replica", "state": "dozing"}]
    found = evaluate_group_health(api.parse_group({"members": members}, True), 1, ["a", "b"])
    assert [("state 'dozing'" in each.problem, each.remedy) for each in found] == [(True, "")] * 2


def set_synchronous_standbys(names):
    return {"running": {"settings": {"synchronous_standby_names": {"setting": names}}}}


CONVERTING = {**UNMANAGED, "files": {CONFIG: None}, "data": {"has_databases": True}}


@pytest.mark.parametrize("is_strict", [True, False])
@pytest.mark.parametrize(
    ("have", "blocks"),
    [
        (CONVERTING, True),
        (CONVERTING | NEW_HOST, False),
        (set_synchronous_standbys(""), True),
        (set_synchronous_standbys("b") | {"files": {CONFIG: None}, "data": {"has_databases": True}}, False),
        (deep_merge(set_synchronous_standbys(""), STANDBY), False),
    ],
    ids=["conversion", "new cluster", "standby down", "standby streaming", "on a standby"],
)
def test_strict_synchronous_mode_needs_a_synchronous_standby(have, blocks, is_strict):
    spec, state = make_state({"patroni": {"settings": {"synchronous_mode_strict": is_strict}}}, have)
    risks = refuse_unconfirmed_risks(plan_server_changes(spec, state), spec, state, [spec.database.name])
    assert [risk.code for risk in risks] == (["CITUS_SETTING_BLOCKS_WRITES"] if blocks and is_strict else [])


SYNCHRONOUS, BEHIND = "b sync_standby in archive recovery", "b replica streaming"


@pytest.mark.parametrize(
    ("operation", "rows", "candidate", "codes"),
    [
        ("failover", ["a leader running", SYNCHRONOUS], "", ["CITUS_SWITCHOVER"]),
        ("failover", ["a leader crashed", SYNCHRONOUS, "c replica running"], "", ["CITUS_SWITCHOVER"]),
        ("switchover", ["a leader starting", SYNCHRONOUS], "", ["CITUS_SWITCHOVER"]),
        ("switchover", ["a leader starting", BEHIND], "", ["CITUS_PRIMARY_STILL_RUNNING"]),
        ("failover", ["a leader running", BEHIND], "", ["CITUS_PRIMARY_STILL_RUNNING"]),
        ("failover", ["a leader crashed", "b sync_standby stopped"], "", ["CITUS_PRIMARY_STILL_RUNNING"]),
        ("failover", ["a leader crashed", SYNCHRONOUS, "c replica running"], "c", ["CITUS_SWITCHOVER_NO_CANDIDATE"]),
        ("failover", ["a replica stopped", "b leader running"], "", []),
        ("failover", ["a replica stopped", "b replica running", "c leader starting"], "", []),
        ("failover", ["a replica stopped", "b replica running"], "", ["CITUS_FORCE_FAILOVER"]),
        ("failover", ["b replica running", "c replica running"], "", ["VAR_MISSING"]),
        ("failover", ["b replica running", "c replica running"], "b", ["CITUS_FORCE_FAILOVER"]),
        ("failover", [SYNCHRONOUS], "", ["CITUS_PROMOTE_STANDBY"]),
        ("failover", ["b replica running", "c sync_standby running"], "", ["CITUS_PROMOTE_STANDBY"]),
        ("failover", ["b replica running", "c sync_standby running"], "b", ["CITUS_SWITCHOVER_NO_CANDIDATE"]),
        ("failover", ["b sync_standby starting"], "", ["CITUS_SWITCHOVER_NO_CANDIDATE"]),
        ("failover", ["b replica running", "c sync_standby stopped"], "b", ["CITUS_SWITCHOVER_NO_CANDIDATE"]),
        ("failover", ["b replica running"], "c", ["VAR_MISSING"]),
        ("failover", ["a replica stopped", "b promoted running"], "", []),
        ("failover", ["b replica running", "c promoted running"], "b", []),
        ("failover", ["a promoted running", BEHIND], "", ["CITUS_PATRONI_STATE_UNCLEAR"]),
        ("failover", ["a replica stopped", "b chief running"], "", ["CITUS_PATRONI_STATE_UNCLEAR"]),
        ("failover", ["b quorum_standby running"], "", ["CITUS_PATRONI_STATE_UNCLEAR"]),
        ("failover", ["b sync_standby dozing"], "", ["CITUS_PATRONI_STATE_UNCLEAR"]),
        ("switchover", ["a leader dozing", BEHIND], "", ["CITUS_PATRONI_STATE_UNCLEAR"]),
        ("failover", ["a leader running", SYNCHRONOUS, "c replica dozing"], "", ["CITUS_SWITCHOVER"]),
        ("switchover", ["a replica running", "b replica running"], "", ["CITUS_SWITCHOVER_NO_CANDIDATE"]),
    ],
)
def test_failing_primary_is_replaced_only_by_a_standby_with_every_commit(
    monkeypatch, operation, rows, candidate, codes
):
    members = [dict(zip(("name", "role", "state"), row.split(maxsplit=2))) for row in rows]
    monkeypatch.setattr(api.Api, "read_group", lambda *_args: api.parse_group({"members": members}, True))
    monkeypatch.setattr(Patroni, "wait_for_automatic_failover", lambda *_args: None)
    patroni = Patroni(Server(*make_state({"host": "b"}, STANDBY)))
    spec = OperationSpec(patroni.node, operation, candidate, primary="a")
    try:
        texts = plan_operation(spec, patroni.spec, observe_member(spec, patroni))
    except Refused as refusal:
        texts = refusal.args
    assert extract_codes(texts) == codes


def test_failed_takeover_starts_postgresql_as_a_primary_with_its_own_configuration(monkeypatch, tmp_path):
    spec, state = make_state({"data_dir": str(tmp_path)}, UNMANAGED)
    config = tmp_path / "postgresql.conf"
    config.write_text("original")
    calls = []

    def run_systemctl(*words):
        calls.append(words)
        if words == ("start", spec.patroni.unit):
            config.rename(tmp_path / "postgresql.base.conf")
            config.write_text("written by Patroni")
            (tmp_path / "standby.signal").touch()
            raise RuntimeError("Patroni has exited")
        if words == ("start", spec.unit):
            assert {path.name: path.read_text() for path in tmp_path.iterdir()} == {config.name: "original"}

    monkeypatch.setattr(type(spec), "config_dir", str(tmp_path))
    monkeypatch.setattr(systemd, "run_systemctl", run_systemctl)
    monkeypatch.setattr(systemd, "clear_failure", lambda unit: calls.append(("reset-failed", unit)))
    monkeypatch.setattr(api, "list_registered_members", lambda _config: [])
    monkeypatch.setattr(api, "run_patronictl", lambda *_args, **_options: "")
    with raises(RuntimeError, "CITUS_HA_ROLLED_BACK", "Patroni has exited"):
        Patroni(Server(spec, state)).take_over()
    assert calls[-4:-2] == [("disable", "--now", spec.patroni.unit), ("reset-failed", spec.patroni.unit)]
    assert calls[-2:] == [("unmask", spec.unit), ("start", spec.unit)]


@pytest.mark.parametrize(
    ("member", "is_stopped"), [("a", True), ("b", True), ("b", False), ("foreign", False), ("foreign", True)]
)
def test_takeover_waits_until_stopped_members_expire_and_refuses_all_others(monkeypatch, tmp_path, member, is_stopped):
    spec, state = make_state({"data_dir": str(tmp_path)}, UNMANAGED)
    registered, clock, commands = api.RegisteredMember(member=member, group=1), [0.0], []

    def poll(seconds, _interval):
        for clock[0] in range(int(seconds) + 1):
            yield clock[0]

    def list_members(_config):
        return [] if is_stopped and clock[0] > spec.patroni.settings.ttl else [registered]

    monkeypatch.setattr(wait, "poll", poll)
    monkeypatch.setattr(api, "list_registered_members", list_members)
    monkeypatch.setattr(api, "run_patronictl", lambda _config, command, *_args, **_options: commands.append(command))
    monkeypatch.setattr(Patroni, "start", lambda _self: commands.append("start"))
    monkeypatch.setattr(Patroni, "wait_for", lambda *_args: None)
    is_free = is_stopped and member != "foreign"
    with nullcontext() if is_free else raises(Refused, "CITUS_PATRONI_SCOPE_IN_USE", member):
        Patroni(Server(spec, state)).take_over()
    assert commands == ["remove", "start"] * is_free


@pytest.mark.parametrize(
    ("member", "role", "status", "is_group_stopped", "waits"),
    [
        ("b", "Replica", "stopped", True, False),
        ("b", "Replica", "stopped", False, True),
        ("b", "Replica", "streaming", True, True),
        ("a", "Leader", "stopped", True, True),
        ("foreign", "Replica", "stopped", True, True),
    ],
)
def test_takeover_ignores_only_members_that_this_run_has_shut_down(
    monkeypatch, tmp_path, member, role, status, is_group_stopped, waits
):
    spec, state = make_state({"data_dir": str(tmp_path)}, UNMANAGED)
    registered, commands = api.RegisteredMember(member=member, group=1, role=role, state=status), []
    monkeypatch.setattr(wait, "poll", lambda *_args: iter([0]))
    monkeypatch.setattr(api, "list_registered_members", lambda _config: [registered])
    monkeypatch.setattr(api, "run_patronictl", lambda _config, command, *_args, **_options: commands.append(command))
    monkeypatch.setattr(Patroni, "start", lambda _self: commands.append("start"))
    monkeypatch.setattr(Patroni, "wait_for", lambda *_args: None)
    with raises(Refused, "CITUS_PATRONI_SCOPE_IN_USE", member) if waits else nullcontext():
        Patroni(Server(spec, state)).take_over(is_group_stopped)
    assert commands == ([] if waits else ["remove", "start"])


@pytest.mark.parametrize("looks_active", [False, True])
def test_run_waits_for_patroni_after_repairing_the_file_that_kept_it_in_a_restart_loop(monkeypatch, looks_active):
    broken = {"running": None, "patroni": {"is_running": looks_active}, "files": {CONFIG: {"mode": "0600"}}}
    haves = [broken]
    monkeypatch.setattr(apply, "inspect_server", lambda *_, **__: Server(*make_state({"phase": "change"}, haves[-1])))
    monkeypatch.setattr(
        apply, "apply_steps", lambda *_: haves.append({"running": None, "patroni": {"is_running": False}})
    )
    monkeypatch.setattr(Patroni, "wait_until_ready", lambda _self: haves.append({}))
    monkeypatch.setattr(apply.rollback, "discard_settings_backup", lambda _spec: None)
    result = apply.run_phase(make_state({"phase": "change"})[0], False, lambda: None)
    assert result.changed and haves[2:] == [{}]


@pytest.mark.parametrize(("had", "has"), [(True, False), (True, True), (False, True), (False, False)])
def test_reports_the_remaining_proxies_when_the_last_one_leaves_the_inventory(had, has):
    spec, state = make_state({}, {"files": {CONFIG: {"text": PROXY_COMMENT * had}}})
    spec = replace(spec, files=[each.with_text(PROXY_COMMENT * has) for each in spec.files])
    assert [each.code for each in list_warnings(spec, state)] == ["PROXY_UNDECLARED"] * (had and not has)
    assert is_open_to_proxies(spec, state) == had


@pytest.mark.parametrize("is_failing", [True, False])
def test_only_a_planned_switchover_waits_for_a_long_shutdown(monkeypatch, is_failing):
    clock = [0]

    def poll(seconds, _interval=0):
        for elapsed in range(int(seconds) + 1):
            clock[0] += 1
            yield elapsed

    promoted = replace(HEALTHY, leader="c", lock_holder="c", streaming=["a"])
    monkeypatch.setattr(wait, "poll_while_progressing", lambda _measure, seconds, _interval: poll(seconds))
    monkeypatch.setattr(systemd, "read_journal_tail", lambda _unit: "")
    monkeypatch.setattr(api.Api, "request_switchover", lambda *_arguments: False)
    monkeypatch.setattr(Patroni, "read_group", lambda _self: promoted if clock[0] > 600 else HEALTHY)
    patroni = Patroni(Server(*make_state({"host": "b"})))
    with raises(StateTimeout, "CITUS_PRIMARY_NOT_STOPPING", patroni.spec.unit) if is_failing else nullcontext():
        SwitchOver("a", "", ["c"], awaits_return=not is_failing).apply(patroni)


@pytest.mark.parametrize(("changed", "is_restarted"), [("/etc/patroni/17-citus.bin/patroni", True), (CONFIG, False)])
def test_rolling_restart_includes_a_patroni_whose_launcher_has_changed(monkeypatch, changed, is_restarted):
    monkeypatch.setattr(files, "is_any_modified_after", lambda paths, _started: changed in paths)
    monkeypatch.setattr(systemd, "read_unit_state", mock.Mock())
    monkeypatch.setattr(Patroni, "restart_server", mock.Mock())
    monkeypatch.setattr(Patroni, "restart_service", mock.Mock())
    control.restart_through_patroni_or_roll_back(Server(*make_state({})))
    assert Patroni.restart_service.called == is_restarted


def test_oldest_tested_patroni_is_the_oldest_accepted_one():
    script = runpy.run_path(str(Path(__file__).parents[2] / "oldest_patroni.py"))
    assert versions.parse(script["PATRONI"]) == MINIMUM_PATRONI


@pytest.mark.parametrize("reply", ["<html>Sign in</html>", '{"nodes": ["a"]}', '[{"Name": "a"}]'])
def test_unknown_reply_of_patroni_is_quoted(monkeypatch, reply):
    monkeypatch.setattr(api.Api, "send_request", lambda *_arguments: reply)
    monkeypatch.setattr(api, "run_patronictl", lambda *_arguments: reply)
    for read in (Patroni(Server(*make_state({}))).read_group, lambda: api.list_registered_members(CONFIG)):
        with raises(api.ApiError, "CITUS_PATRONI_REQUEST_FAILED", reply):
            read()


@pytest.mark.parametrize(
    "operation", [lambda each: each.request_switchover("a", "", 1), lambda each: each.request_failover("b", 1)]
)
@pytest.mark.parametrize(("reply", "continues"), [("Failover status unknown", True), ("Failover failed", False)])
def test_role_change_continues_only_after_patroni_has_stopped_waiting_for_it(monkeypatch, operation, reply, continues):
    error = api.ApiError(Finding("CITUS_PATRONI_REQUEST_FAILED", reply), reply)
    monkeypatch.setattr(api.Api, "send_request", mock.Mock(side_effect=error))
    with nullcontext() if continues else raises(api.ApiError, "CITUS_PATRONI_REQUEST_FAILED", reply):
        operation(Patroni(Server(*make_state({}))).api)
