"""The health check at the end of a run: the problems that each module reports, and the overall result."""

import pytest
from ansible_collections.cistern.core.plugins.module_utils.citus import health as citus_health
from ansible_collections.cistern.core.plugins.module_utils.host.errors import Refused
from ansible_collections.cistern.core.plugins.module_utils.redis.instance import connection_checks
from ansible_collections.cistern.core.plugins.module_utils.redis.instance import health as redis_health
from ansible_collections.cistern.core.plugins.module_utils.redis.topology import Decision
from ansible_collections.cistern.core.plugins.plugin_utils.citus.pending_changes import (
    has_problem_that_role_cannot_repair,
)
from ansible_collections.cistern.core.plugins.plugin_utils.common import health
from ansible_collections.cistern.core.plugins.plugin_utils.redis.host_selection import select_health_check_hosts
from messages import Message, raises

NODES = [{"host": name, "address": f"10.0.0.{number}", "port": 6379} for number, name in enumerate("abc", 1)]
DEPLOYMENT = {"name": "cache", "mode": "sentinel", "me": "10.0.0.2 6379", "nodes": NODES, "sentinels": []}
PRIMARY = {"answers": True, "role": "primary", "of": None, "loading": False, "syncs": False, "offset": 9, "link": False}
REPLICA = {**PRIMARY, "role": "replica", "of": "10.0.0.1 6379", "link": True}
HEALTHY = {"10.0.0.1 6379": PRIMARY, "10.0.0.2 6379": REPLICA, "10.0.0.3 6379": REPLICA}
NOT_RUNNING = {
    "version": "7.0.15",
    "running": None,
    "unsaved": {},
    "open": [],
    "decision": None,
    "seen": None,
    "node": None,
}


def instance(seen=None, decision=None, **more):
    settled = decision or Decision("10.0.0.1 6379", True, "the Sentinels say so")
    have = {
        "version": "7.0.15",
        "running": {},
        "unsaved": {},
        "open": [],
        "decision": settled,
        "node": None,
        "seen": {"nodes": seen or HEALTHY},
    }
    return redis_health.check_instance({"unit": "redis-server.service", "deployment": DEPLOYMENT}, {**have, **more})


def test_healthy_deployment_has_no_problems():
    assert instance() == {"instance": [], "deployment": []}


def test_replication_lag_is_not_a_health_problem():
    assert instance({**HEALTHY, "10.0.0.1 6379": {**PRIMARY, "offset": 1 << 40}})["deployment"] == []


def test_health_check_reports_replica_with_link_down():
    seen = {**HEALTHY, "10.0.0.3 6379": {**REPLICA, "link": False}}
    assert instance(seen)["deployment"] == [Message("REDIS_REPLICA_LINK_DOWN", ["c", "a"])]


def test_health_check_reports_unreachable_replica():
    seen = {**HEALTHY, "10.0.0.3 6379": {"answers": False, "why": "timed out"}}
    assert instance(seen)["deployment"] == [Message("REDIS_REPLICA_UNREACHABLE", "c", "timed out")]


def test_health_check_reports_why_the_primary_is_unknown():
    unsettled = Decision(None, False, "a failover of cache is in progress")
    assert instance(decision=unsettled)["deployment"] == [Message("REDIS_PRIMARY_UNKNOWN", unsettled.why)]


def test_health_check_reports_failed_persistence():
    [text] = instance(unsaved={"rdb_last_bgsave_status": "err"})["instance"]
    assert text == Message("REDIS_PERSISTENCE_FAILED", "rdb_last_bgsave_status", "err")


def test_health_check_reports_stopped_server_only_if_it_is_installed():
    want = {"unit": "redis-server.service", "deployment": {}}
    assert redis_health.check_instance(want, NOT_RUNNING)["instance"] == [
        Message("UNIT_NOT_RUNNING", "redis-server.service")
    ]
    assert redis_health.check_instance(want, {**NOT_RUNNING, "version": ""})["instance"] == []


def sentinel(**more):
    have = {
        "version": "7.0.15",
        "running_version": "7.0.15",
        "monitors": {"cache": {}},
        "flags": {"cache": ["master"]},
        "quorum": {"cache": ""},
        "lost": {"cache": {"replica": [], "sentinel": []}},
        "open": [],
        "expected": {"cache": {"replica": {"10.0.0.2 6379"}, "sentinel": {"10.0.0.3 26379"}}},
    }
    return redis_health.check_sentinel({"unit": "s.service", "deployments": [{"name": "cache"}]}, {**have, **more})


@pytest.mark.parametrize(
    ("more", "message"),
    [
        (
            {"flags": {"cache": ["master", "s_down", "disconnected"]}},
            Message("SENTINEL_PRIMARY_UNREACHABLE", "s_down, disconnected"),
        ),
        ({"quorum": {"cache": "NOQUORUM 1 usable Sentinels"}}, Message("SENTINEL_NO_QUORUM", "NOQUORUM 1 usable")),
        ({"open": ["10.0.0.1"]}, Message("SENTINEL_AUTH_DISABLED", "10.0.0.1")),
        ({"lost": {"cache": {"replica": ["10.0.0.2 6379"]}}}, Message("SENTINEL_REPLICA_UNREACHABLE", "10.0.0.2 6379")),
        ({"lost": {"cache": {"sentinel": ["10.0.0.3 26379"]}}}, Message("SENTINEL_PEER_UNREACHABLE", "10.0.0.3 26379")),
        ({"running_version": None}, Message("UNIT_NOT_RUNNING", "s.service")),
    ],
)
def test_health_check_reports_sentinel_problems(more, message):
    [text] = sentinel(**more)["cache"]
    assert text == message


def test_healthy_sentinel_has_no_problems():
    assert sentinel() == {}
    # A removed peer that this Sentinel still remembers.
    assert sentinel(lost={"cache": {"sentinel": ["10.0.0.9 26379"]}}) == {}


def test_connection_check_logs_in_to_peers_as_the_replication_user():
    want = {"deployment": DEPLOYMENT, "users": [], "addresses": ["*"], "port": 6379, "password": "new"}
    checks = connection_checks.list_instance_connections_to_test(
        want, {"running": {"masteruser": "replicator"}}, ["a", "b"]
    )
    # The instance itself and hosts outside this run are skipped.
    assert [(check["address"], check["user"], check["password"]) for check in checks] == [
        ("10.0.0.1", "replicator", "new")
    ]


def test_failed_connection_check_names_the_role_endpoint_and_error():
    check = {"as": "a replica", "address": "127.0.0.1", "port": 1, "user": "", "password": "x", "words": [["PING"]]}
    with raises(Refused, "REDIS_CONNECTION_CHECK_FAILED", check["as"], ["127.0.0.1", 1, "refused"]):
        connection_checks.verify_connections([check], timeout=0)


def test_health_check_reports_citus_nodes_that_are_inactive_or_unreachable_or_have_unsynced_metadata():
    node = {"group": 1, "active": True, "synced": True, "takes": True}
    answer = {"ok": True, "message": ""}
    have = {
        "nodes": {"w1 5432": node, "w2 5432": {**node, "active": False}, "w3 5432": node, "w4 5432": node},
        "answers": {
            "w1 5432": answer,
            "w2 5432": answer,
            "w3 5432": {"ok": False, "message": "timeout"},
            "w4 5432": answer,
        },
    }
    have["nodes"]["w4 5432"] = {**node, "synced": False}
    assert citus_health.evaluate_health({**have, "metadata": {}}, {"w2 5432": "two"}) == [
        Message("CITUS_NODE_INACTIVE", "two"),
        Message("CITUS_NODE_UNREACHABLE", "w3 5432", "timeout"),
        Message("CITUS_METADATA_NOT_SYNCED", "w4 5432"),
    ]


def test_health_summary_uses_the_latest_result_of_each_host_and_lists_each_problem_once():
    lost = {"instance": [], "deployment": ["[REDIS_REPLICA_LINK_DOWN] c"]}
    hosts = {
        "a": {"redis_deployment": "cache", "__redis_observed": {"instance": {"health": lost}}},
        "b": {"redis_deployment": "cache", "__redis_observed": {"instance": {"health": lost}}},
        "c": {
            "redis_deployment": "cache",
            "__redis_observed": {
                "instance": {"health": {"instance": ["does not run"], "deployment": []}},
                "sentinel": {"health": {"cache": ["[SENTINEL_NO_QUORUM] NOQUORUM"]}},
            },
            "__redis_connections_verified": {"health": {"instance": [], "deployment": []}},
            # A skipped task contributes no result.
            "__redis_sentinel_verified": {"skipped": True},
        },
        "d": {
            "__citus_joined": {"health": ["[CITUS_NODE_INACTIVE] w3"]},
            "__monitoring_configured": {"health": ["[UNIT_NOT_RUNNING] u"]},
        },
        "e": {},
    }
    assert health.build_health_check_result(hosts, strict=False)["warnings"] == [
        Message("REDIS_REPLICA_LINK_DOWN", "cache", "c"),
        Message("SENTINEL_ISOLATED", "cache", "c", "NOQUORUM"),
        Message("CITUS_NODE_INACTIVE", "w3"),
        Message("UNIT_NOT_RUNNING", "d", "u"),
    ]


NO_QUORUM, NO_PRIMARY, FULL = "[SENTINEL_NO_QUORUM] x", "[REDIS_PRIMARY_UNAVAILABLE] x", "[REDIS_OUT_OF_MEMORY] x"


def registers(observed=(), verified=(), pending=()):
    return {
        "redis_deployment": "cache",
        "__redis_observed": {"instance": {"health": {"instance": [], "deployment": list(observed)}}},
        "__redis_configured": {"pending": list(pending)},
        "__redis_verified": {"scope": "deployment cache", "health": list(verified)},
    }


@pytest.mark.parametrize(
    ("hosts", "fails", "fails_if_strict"),
    [
        pytest.param([registers()], False, False, id="healthy"),
        pytest.param([registers(["[REDIS_REPLICA_LINK_DOWN] x"])], False, True, id="reduced redundancy"),
        pytest.param([registers(verified=[NO_QUORUM])], True, True, id="no quorum"),
        pytest.param([registers([NO_PRIMARY])], False, False, id="repaired by the run"),
        pytest.param([registers([NO_QUORUM], [NO_QUORUM]), registers()], False, True, id="one host is partitioned"),
        pytest.param([registers([], [NO_PRIMARY], ["port"])], False, False, id="new port awaits a restart"),
        pytest.param([registers([], [FULL], ["port"])], True, True, id="full and awaiting a restart"),
        pytest.param(
            [{"__redis_observed": {"sentinel": {"health": {"cache": [NO_QUORUM]}}}}],
            True,
            True,
            id="limited to a Sentinel",
        ),
    ],
)
def test_run_always_fails_on_critical_problems_and_fails_on_warnings_only_in_strict_mode(hosts, fails, fails_if_strict):
    for strict, expected in ((False, fails), (True, fails_if_strict)):
        result = health.build_health_check_result(dict(zip("ab", hosts, strict=False)), strict)
        assert result.get("failed", False) is expected
        assert not expected or result["msg"] == Message("HEALTH_CHECK_FAILED", "cache")


STEADY, UNAVAILABLE = {"may_recover": False}, {"may_recover": False, "unavailable": [FULL]}


@pytest.mark.parametrize(
    ("instances", "applies", "verifiers"),
    [
        pytest.param([STEADY] * 3, True, "", id="unchanged"),
        pytest.param([STEADY, {"may_recover": True}, STEADY], True, "c", id="changed"),
        pytest.param([UNAVAILABLE, STEADY, STEADY], True, "abc", id="unavailable"),
        pytest.param([UNAVAILABLE], False, "a", id="check mode with a limit"),
        pytest.param([UNAVAILABLE, {"may_recover": True}, STEADY], False, "", id="check mode with a pending repair"),
        pytest.param([{"may_recover": True}] * 3, False, "", id="check mode on fresh hosts"),
        pytest.param([UNAVAILABLE, None, None], True, "a", id="peers dropped out"),
    ],
)
def test_final_health_check_runs_only_for_changed_or_unavailable_deployments(instances, applies, verifiers):
    observed = {host: each and {"instance": each} for host, each in zip("abc", instances, strict=False)}
    changing = {"instances": [] if instances == [STEADY] * 3 else list(observed), "sentinels": [], "clusters": []}
    assert "".join(select_health_check_hosts({"cache": DEPLOYMENT}, observed, changing, applies)) == verifiers


@pytest.mark.parametrize(
    ("code", "differs", "lasts"),
    [
        ("CITUS_NODE_UNREACHABLE", False, True),
        ("CITUS_NODE_UNREACHABLE", True, False),
        ("CITUS_NODE_INACTIVE", False, False),
        ("CITUS_SHARDS_MISSING", True, True),
    ],
)
def test_check_mode_ignores_citus_health_problems_that_a_real_run_would_repair(code, differs, lasts):
    node = {"differs": differs, "tls": {"why": ""}, "database": {"extensions": {"citus": {"has": "13.0-1"}}}}
    assert has_problem_that_role_cannot_repair([{"cluster": {"health": [f"[{code}] x"]}}, {"node": node}]) is lasts


@pytest.mark.parametrize(
    "code", ["REDIS_REPLICA_LINK_DOWN", "REDIS_REPLICA_LOADING", "CLUSTER_REPLICA_LINK_DOWN", "CLUSTER_NODE_LOADING"]
)
def test_health_summary_drops_the_warning_about_a_replica_that_has_since_synchronized(code):
    earlier = {"instance": [], "deployment": [f"[{code}] b is not ready", f"[{code}] c is not ready"]}
    hosts = {
        "a": {"redis_deployment": "cache", "__redis_connections_verified": {"health": earlier}},
        "c": {"__redis_verified": {"scope": "deployment cache", "health": [], "synchronized": ["a", "b"]}},
    }
    assert health.build_health_check_result(hosts, strict=False)["warnings"] == [Message(code, "c")]
