"""Planning for a node under Patroni: the server's steps, their hazards, and the operations of citus_patroni."""

import pytest
from ansible_collections.cistern.core.plugins.module_utils.citus.patroni import api, apply, drift, observe
from ansible_collections.cistern.core.plugins.module_utils.citus.patroni.contract import Group
from ansible_collections.cistern.core.plugins.module_utils.citus.server.hazards import STEP_HAZARDS
from ansible_collections.cistern.core.plugins.module_utils.citus.server.plan import plan_server_changes
from ansible_collections.cistern.core.plugins.module_utils.host.errors import LosesData, Refused
from ansible_collections.cistern.core.plugins.module_utils.host.safety import refuse_unconfirmed_risks
from ansible_collections.cistern.core.plugins.modules import citus_patroni
from deep_merge import deep_merge
from messages import extract_codes, raises

CONFIG = "/etc/patroni/17-citus.yml"
HEALTHY = Group(leader="a", members=["a", "b"], streaming=["b"], candidates=["b"], is_paused=False)
STANDBY = {"running": {"standby": True}}
UNMANAGED = {"patroni": {"is_managed": False, "is_running": False}}
NO_DATA = {"exists": False, "running": None, "data": {"has_files": False}}
NEW_HOST = {**UNMANAGED, **NO_DATA, "configured_data": None}


def make_state(want=None, have=None):
    """Return (want, have) for the converged primary `a`, with overrides."""
    limits = dict.fromkeys(observe.STANDBY_LIMITS, "100")
    settings = {"synchronous_mode": True, "postgresql": {"parameters": limits}}
    attributes = {"owner": "root", "group": "root", "mode": "0644"}
    files = [{"path": path, "content": "name: a", **attributes} for path in ("/50-cistern.conf", CONFIG)]
    data = {"path": "/nonexistent", "has_files": True, "has_databases": True}
    service = {"config": CONFIG, "settings": settings, "group": 1, "members": ["a", "b"]}
    usual_want = {
        "host": "a",
        "cluster": "citus",
        "data_dir": data["path"],
        "database": {"name": "chat"},
        "confirm": [],
        "conf": files[0],
        "files": files[1:],
        "settings": limits,
        "restart": True,
        "patroni": {**service, "is_primary": True, "is_moving_shards": False},
    }
    rows = {name: {"setting": "100", "shown": "100", "pending_restart": False} for name in limits}
    control = {"limits": dict.fromkeys(limits, 100)}
    usual_have = {
        "exists": True,
        "data": data,
        "configured_data": data,
        "files": {file["path"]: {**file, "kind": "file", "text": file["content"]} for file in files},
        "tls": {"why": ""},
        "running": {"standby": False, "settings": rows},
        "unread": False,
        "meant": {},
        "versions": {},
        "patroni": {"is_managed": True, "is_running": True, "settings": settings, "control": control},
    }
    return deep_merge(usual_want, want or {}), deep_merge(usual_have, have or {})


def set_max_connections(value):
    return {"patroni": {"settings": {"postgresql": {"parameters": {"max_connections": str(value)}}}}}


LOWERED_ON_PRIMARY = {"patroni": {"control": {"limits": {"max_connections": 50}}}}
# {name: (want, have, steps)}
PLANS = {
    "converged": ({}, {}, []),
    "former primary after a failover": ({}, STANDBY, []),
    "paused by the operator": ({}, {"patroni": {"settings": {"pause": True}}}, []),
    "new primary": ({}, NEW_HOST, ["create cluster", "start"]),
    "new standby": ({"patroni": {"is_primary": False}}, NEW_HOST, ["create configuration"]),
    "member without data is never initialized": ({}, NO_DATA, []),
    "stopped member": ({}, {"running": None, "patroni": {"is_running": False}}, ["start patroni"]),
    "conversion leaves the restart to Patroni": ({}, {**UNMANAGED, "meant": {"max_connections": "200"}}, []),
    "requested restart": ({"force": True}, {}, ["restart"]),
    "higher limit on a primary": (set_max_connections(200), {}, ["store settings", "restart"]),
    "higher limit on a standby": (set_max_connections(200), STANDBY, ["store settings", "restart"]),
    "lower limit on a primary": (set_max_connections(50), {}, ["store settings", "restart"]),
    "lower limit on a standby before its primary": (set_max_connections(50), STANDBY, ["store settings"]),
    "lower limit on a standby after its primary": (
        set_max_connections(50),
        {**STANDBY, **deep_merge(LOWERED_ON_PRIMARY, set_max_connections(50))},
        ["restart"],
    ),
}


@pytest.mark.parametrize(("want", "have", "steps"), PLANS.values(), ids=PLANS)
def test_plans_postgresql_changes_for_a_node_that_patroni_manages(want, have, steps):
    assert [step["do"] for step in plan_server_changes(*make_state(want, have))] == steps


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
        ("store settings", {"settings": {"synchronous_mode": False}}, "CITUS_SETTING_REDUCES_DURABILITY"),
        ("restart", {"is_moving_shards": True}, "CITUS_SHARD_MOVE_RUNNING"),
    ],
)
def test_refuses_patroni_steps_that_could_lose_data(step, change, code):
    assert refuse_unconfirmed_risks([{"do": step}], STEP_HAZARDS, *make_state()) == []
    with raises(LosesData, code):
        refuse_unconfirmed_risks([{"do": step}], STEP_HAZARDS, *make_state({"patroni": change}))


@pytest.mark.parametrize(
    ("value", "have", "expected"), [(50, {}, True), (200, {}, False), (50, STANDBY, False), (50, UNMANAGED, False)]
)
def test_lowering_max_connections_is_detected_only_on_a_primary(value, have, expected):
    assert drift.would_restart_lower_limits(*make_state(set_max_connections(value), have)) is expected


@pytest.mark.parametrize(
    ("want", "expected"),
    [({}, "/switchover"), (set_max_connections(50), "/restart"), ({"patroni": {"members": ["a", "c"]}}, "/restart")],
)
def test_primary_restarts_without_a_switchover_if_max_connections_is_lowered_or_its_standby_is_being_removed(
    monkeypatch, want, expected
):
    paths = []
    monkeypatch.setattr(api, "read_group", lambda _want: HEALTHY)
    monkeypatch.setattr(api, "send_request", lambda _want, _method, path, *_more: paths.append(path))
    for name in ("wait_for", "_wait_until_standbys_have_replayed"):
        monkeypatch.setattr(apply, name, lambda *_args: None)
    apply.restart_member(*make_state(want))
    assert paths == [expected]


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
    monkeypatch.setattr(api, "read_group", lambda _want: HEALTHY._replace(**group))
    try:
        texts = [text for text, _apply in citus_patroni.PLANNERS[operation](*make_state(want, have), "")]
    except Refused as refusal:
        texts = refusal.args
    assert extract_codes(texts) == codes


@pytest.mark.parametrize(("is_synchronous", "candidates"), [(True, ["b"]), (False, ["b", "c"])])
def test_only_synchronous_standbys_can_be_promoted_in_synchronous_mode(is_synchronous, candidates):
    rows = ["a leader running", "b sync_standby streaming", "c replica streaming", "d replica starting"]
    members = [dict(zip(("name", "role", "state"), row.split())) for row in rows]
    assert api.parse_group({"members": members}, is_synchronous) == Group("a", [*"abcd"], [*"bc"], candidates, False)


@pytest.mark.parametrize(
    ("group", "codes"),
    [
        ({}, []),
        ({"is_paused": True}, ["CITUS_FAILOVER_UNAVAILABLE"]),
        ({"streaming": [], "candidates": []}, ["CITUS_STANDBY_NOT_STREAMING", "CITUS_FAILOVER_UNAVAILABLE"]),
    ],
)
def test_health_check_warns_if_a_citus_group_has_reduced_redundancy(group, codes):
    assert extract_codes(observe.evaluate_group_health(HEALTHY._replace(**group), 1, ["a", "b"])) == codes
