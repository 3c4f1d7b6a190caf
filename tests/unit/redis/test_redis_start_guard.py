"""Decisions of the start guard, and the controller's comparison of stopped members."""

from dataclasses import replace

import pytest
import redis_specs
from ansible_collections.cistern.core.plugins.module_utils.redis.data_sets import DataSet
from ansible_collections.cistern.core.plugins.module_utils.redis.start_guard import state
from ansible_collections.cistern.core.plugins.module_utils.redis.start_guard.decision import (
    Peer,
    Situation,
    decide_start_action,
    may_have_newer_data,
)
from ansible_collections.cistern.core.plugins.module_utils.redis.start_guard.peers import Peers
from ansible_collections.cistern.core.plugins.plugin_utils.redis.deployments import build_deployments
from ansible_collections.cistern.core.plugins.plugin_utils.redis.start_risks import find_data_loss_risks_on_start
from messages import extract_codes

EMPTY = DataSet(age=0)
RDB = DataSet(500, True, replication_id="x", offset=100, age=60)
AOF = DataSet(500, True, age=60, is_aof=True)
NEWER = replace(RDB, offset=200, age=1)
RESTARTED = DataSet(400, True, replication_id="y", offset=900)


def follower(data, host="b", **flags):
    return Peer(host, data, is_follower=True, **flags)


def primary(keys, **fields):
    return Peer("b", DataSet(keys, bool(keys), replication_id="y", **fields), is_primary=True, is_upstream=True)


def case(data, *peers, missing=(), **options):
    return Situation(data, list(peers), list(missing), **options)


def after_power_loss(data, replica, suspended_for, **options):
    peer = follower(replace(replica, age=None), suspended_for=suspended_for)
    return case(data, peer, **{"has_sentinels": True, "timeout": 60, **options})


LARGER = replace(RESTARTED, keys=600)
SWITCHED = replace(RESTARTED, restores_id=True)
SUCCESSOR = primary(490, previous_id="x", fork_offset=150)
UNELECTABLE = follower(NEWER, has_voters=False)
CLEAN = replace(RDB, origin="complete")
FOLLOWS_C = Peer("b", AOF, follows_named=True)
PATIENT = {"is_overdue": True, "may_wait_longer": True, "timeout": 600}
UNCOUNTED = replace(RDB, keys=0, exact=False)
# The header has the count of a small first database.
LARGE = replace(UNCOUNTED, keys=3, memory=1 << 30)
CASES = {
    "uncounted replica": (case(UNCOUNTED, primary(3), is_replica=True), "BLOCK"),
    "uncounted replica is behind": (case(UNCOUNTED, SUCCESSOR, is_replica=True), "JOIN b"),
    "uncounted previous primary": (case(UNCOUNTED, primary(3, fork_offset=1), is_cluster=True), "BLOCK"),
    "primary has only the first database": (case(LARGE, primary(3, memory=1 << 20), is_replica=True), "BLOCK"),
    "primary is as large": (case(replace(LARGE, keys=0), primary(3, memory=1 << 29), is_replica=True), "JOIN b"),
    "large cache has expired": (case(LARGE, primary(3, expired=490), is_replica=True), "JOIN b"),
    "second primary is loading": (case(CLEAN, replace(primary(0), is_loading=True)), "WAIT_FOR_LOAD"),
    "current files": (case(NEWER, follower(RDB)), "START"),
    "newest of two replicas": (case(EMPTY, follower(RDB), follower(NEWER, "c")), "RECOVER c"),
    "deletions are newer data": (case(RDB, follower(replace(NEWER, keys=1))), "RECOVER b"),
    "Redis 6 forgot its ID": (case(RDB, follower(replace(NEWER, replication_id="y", offset=5))), "RECOVER b"),
    "AOF after a crash": (case(replace(AOF, origin="complete"), follower(NEWER)), "START"),
    "AOF after a power loss": (case(AOF, follower(NEWER)), "RECOVER b"),
    "all members after a power loss": (case(AOF, follower(RESTARTED)), "START"),
    "replaced files": (case(replace(AOF, origin="replaced"), follower(replace(AOF, age=None))), "BLOCK"),
    "loss of the files confirmed": (case(AOF, follower(RESTARTED), request=state.RECOVER), "RECOVER b"),
    "replica disconnected long ago": (case(AOF, follower(replace(NEWER, age=900, keys=600))), "START"),
    "loading replica": (case(RDB, follower(EMPTY, is_loading=True), is_overdue=True), "WAIT_FOR_LOAD"),
    "missing replica": (case(RDB, missing="b"), "WAIT"),
    "replica stays down": (case(RDB, missing="b", is_overdue=True), "START"),
    "store waits for a late replica": (case(RDB, missing="b", **PATIENT), "WAIT"),
    "store that has lost its files": (case(EMPTY, missing="b", **PATIENT), "BLOCK"),
    "store whose replica kept running": (case(RDB, follower(RDB), missing="c", **PATIENT), "START"),
    "run waits in a cluster": (case(RDB, missing="b", is_cluster=True, request=state.START, **PATIENT), "WAIT"),
    "confirmed run does not": (case(RDB, missing="b", is_cluster=True, request=state.CONFIRMED, **PATIENT), "START"),
    "store's replica is not yet promotable": (after_power_loss(RDB, RDB, 569, missing="c", **PATIENT), "WAIT"),
    "store's replica is promotable soon": (after_power_loss(RDB, RDB, 570, missing="c", **PATIENT), "START"),
    "replaced before the power loss": (case(AOF, FOLLOWS_C, missing="c", named_primary="c"), "JOIN c"),
    "only the Sentinel names another primary": (case(AOF, missing="bc", named_primary="c"), "WAIT"),
    "only a replica follows another primary": (case(AOF, Peer("b", AOF), missing="c", named_primary="a"), "WAIT"),
    "stopped before its replicas": (case(CLEAN, missing="bc", may_be_replaced=True), "WAIT"),
    "still has a replica": (case(CLEAN, follower(replace(RDB, age=None)), missing="c", may_be_replaced=True), "START"),
    "clean shutdown": (case(replace(RDB, origin="complete"), missing="b"), "START"),
    "no data and no replica": (case(EMPTY, missing="b", is_overdue=True), "BLOCK"),
    "cache without persistence": (case(EMPTY, missing="b", is_overdue=True, is_persistent=False), "START"),
    "first run": (case(EMPTY, missing="b", request=state.START), "START"),
    "recovery source vanished": (case(RDB, missing="b", request=state.RECOVER, is_overdue=True), "BLOCK"),
    "failover expected": (case(RDB, follower(NEWER), has_sentinels=True), "WAIT"),
    "no Sentinel quorum": (case(RDB, follower(NEWER), has_sentinels=True, is_overdue=True), "RECOVER b"),
    "newer replica cannot be promoted": (after_power_loss(RDB, NEWER, 5), "RECOVER b"),
    "newest replica may still return": (after_power_loss(RDB, RDB, 29, missing="c"), "WAIT"),
    "older replica can be promoted soon": (after_power_loss(NEWER, RDB, 30, missing="c"), "START"),
    "older replica can be promoted now": (after_power_loss(NEWER, RDB, None, missing="c"), "START"),
    "replica saved after a switchover": (after_power_loss(RDB, SWITCHED, 5), "RECOVER b"),
    "primary saved after a switchover": (after_power_loss(replace(RDB, offset=901), SWITCHED, 5), "START"),
    "offset may have been reset": (after_power_loss(RDB, replace(SWITCHED, restores_id=False), 5), "START"),
    "failover done": (case(AOF, primary(490, fork_offset=9, uptime=900), has_sentinels=True), "JOIN b"),
    "empty replica was promoted": (case(RDB, primary(0, fork_offset=1), has_sentinels=True), "BLOCK"),
    "unrelated primary": (case(RDB, primary(9), follower(RDB, "c")), "START"),
    "replaced without Sentinel": (case(AOF, primary(490, fork_offset=9, uptime=900)), "JOIN b"),
    "second primary without Sentinel": (case(AOF, primary(9)), "BLOCK"),
    "promoted peer is empty now": (case(AOF, primary(0, fork_offset=9, uptime=900)), "BLOCK"),
    "peer follows an unknown primary": (case(AOF, Peer("b", RESTARTED, linked_to="192.0.2.9 6379")), "BLOCK"),
    "new empty peer without Sentinel": (case(AOF, primary(0)), "START"),
    "replica boots first": (case(RDB, is_replica=True), "JOIN"),
    "emptied primary": (case(RDB, primary(3), is_replica=True), "BLOCK"),
    "flushed primary": (case(RDB, primary(0, previous_id="x", fork_offset=150), is_replica=True), "JOIN b"),
    "expired keys": (case(RDB, primary(3, expired=490), is_replica=True), "JOIN b"),
    "missed two failovers": (case(RDB, primary(3, fork_offset=900, uptime=900), is_replica=True), "JOIN b"),
    "drained queue": (case(AOF, primary(0, uptime=900), is_replica=True), "JOIN b"),
    "empty replica": (case(EMPTY, is_replica=True), "START"),
    "replica of another primary": (case(RDB, Peer("b", EMPTY, is_primary=True), is_replica=True), "JOIN"),
    "restarted primary lacks many keys": (case(replace(AOF, keys=100), primary(3), is_replica=True), "BLOCK"),
    "restarted primary lacks a few keys": (case(replace(AOF, keys=99), primary(3), is_replica=True), "BLOCK"),
    "cluster failover expected": (case(RDB, follower(NEWER), is_cluster=True), "WAIT"),
    "no majority of primaries": (case(RDB, UNELECTABLE, is_cluster=True), "RECOVER b"),
    "no majority and no files": (case(EMPTY, UNELECTABLE, is_cluster=True), "RECOVER b"),
    "no majority and current files": (case(NEWER, UNELECTABLE, is_cluster=True), "START"),
    "possible partition": (case(RDB, UNELECTABLE, missing="c", is_cluster=True), "WAIT"),
    "lasting partition": (case(RDB, UNELECTABLE, missing="c", is_cluster=True, is_overdue=True), "BLOCK"),
    "election overdue": (case(RDB, follower(NEWER, is_election_overdue=True), is_cluster=True), "RECOVER b"),
    "cluster replica restarted": (case(RDB, follower(replace(NEWER, age=None)), is_cluster=True), "RECOVER b"),
    "current files with Sentinel": (case(NEWER, follower(RDB), has_sentinels=True), "START"),
    "unrelated primary with Sentinel": (case(RDB, primary(9), follower(RDB, "c"), has_sentinels=True), "JOIN"),
    "peer promoted at offset 0": (case(AOF, primary(490, fork_offset=0, uptime=900)), "JOIN b"),
    "peer was never promoted": (case(AOF, primary(490, uptime=900)), "BLOCK"),
    "successor has all writes": (case(RDB, SUCCESSOR), "JOIN b"),
    "run selects the primary": (case(RDB, SUCCESSOR, request=state.START), "START"),
    "Sentinel overrules the run": (case(RDB, SUCCESSOR, request=state.START, has_sentinels=True), "JOIN b"),
    "cluster overrules the run": (case(RDB, SUCCESSOR, request=state.START, is_cluster=True), "JOIN b"),
    "one replica kept running": (case(RDB, follower(RDB), missing="c"), "START"),
    "one replica restarted": (case(RDB, follower(replace(RDB, age=None)), missing="c"), "WAIT"),
    "larger replica with a higher offset": (case(AOF, follower(replace(LARGER, offset=2))), "RECOVER b"),
    "larger replica that loaded an AOF": (case(AOF, follower(replace(LARGER, offset=1))), "START"),
    "larger replica after a clean shutdown": (case(replace(AOF, origin="complete"), follower(LARGER)), "START"),
    "larger replica that the run compared": (case(AOF, follower(LARGER), request=state.START), "START"),
}


@pytest.mark.parametrize(("situation", "expected"), CASES.values(), ids=CASES)
def test_startup_check_decides_from_local_data_and_peer_state_whether_redis_may_start(situation, expected):
    decision = decide_start_action(situation)
    assert f"{decision.action.name} {decision.peer or ''}".strip() == expected


@pytest.mark.parametrize(
    ("own", "peers", "expected"),
    [
        (RDB, [], False),
        (RDB, [follower(RDB)], False),
        (NEWER, [follower(RDB)], False),
        (EMPTY, [follower(EMPTY)], False),
        (RDB, [follower(RDB), follower(NEWER, "c")], True),
        (EMPTY, [follower(RDB)], True),
        (NEWER, [follower(EMPTY, is_loading=True)], True),
    ],
)
def test_restarted_replica_yields_only_to_one_that_may_be_newer(own, peers, expected):
    assert may_have_newer_data(peers, own) is expected


@pytest.mark.parametrize(
    ("first", "second", "primary_of_second", "confirmed", "codes"),
    [
        (NEWER, RDB, "a", False, []),
        (AOF, AOF, "a", False, []),
        (RDB, NEWER, "a", False, ["REDIS_STOPPED_REPLICA_NEWER"]),
        (RDB, NEWER, "a", True, []),
        (AOF, replace(AOF, keys=400), "a", False, ["REDIS_STOPPED_REPLICA_NEWER"]),
        (AOF, replace(AOF, keys=400, expired=100), "a", False, []),
        (replace(AOF, origin="complete"), replace(AOF, keys=400), "a", False, []),
        (replace(AOF, origin="replaced"), EMPTY, "a", False, []),
        (EMPTY, EMPTY, "b", False, []),
        (EMPTY, RDB, "b", True, ["REDIS_STOPPED_PRIMARIES"]),
    ],
)
def test_refuses_to_start_stopped_instances_with_conflicting_data(first, second, primary_of_second, confirmed, codes):
    observed = {
        host: redis_specs.build_observation(
            {"stopped": {"primary": name, "data": data, "unit": "u", "confirmed": confirmed}}
        )
        for host, name, data in (("a", "a", first), ("b", primary_of_second, second))
    }
    deployments = build_deployments(redis_specs.build_spec(dict.fromkeys("abc"), redis_mode="replication"))
    assert extract_codes(list(find_data_loss_risks_on_start(deployments, observed))) == codes


def test_override_file_for_the_redis_startup_check_works_only_once_and_expires(tmp_path, monkeypatch):
    monkeypatch.setattr(state, "DIRECTORY", str(tmp_path))
    (tmp_path / "unit.override").touch()
    assert [state.consume_start_override_file("unit") for _ in range(2)] == [state.OVERRIDE, None]
    monkeypatch.setattr(state, "OVERRIDE_LIFETIME_SECONDS", -1)
    (tmp_path / "unit.override").touch()
    assert state.consume_start_override_file("unit") is None


@pytest.mark.parametrize("port", ["6379@16379", "0@16379,,tls-port=6379,shard-id=s"], ids=["7.0", "7.2 with TLS"])
def test_startup_check_of_a_cluster_primary_finds_its_replica_in_nodes_conf(tmp_path, monkeypatch, port):
    (tmp_path / "nodes.conf").write_text(
        f"a 127.0.0.1:{port} myself,master - 0 0 1 connected 0-99\n"
        f"b 127.0.0.2:{port} slave a 0 0 1 connected\n"
        f"c 127.0.0.3:{port} master - 0 0 2 connected 100-16383\n"
    )
    members = {name: [f"127.0.0.{number} 6379"] for number, name in enumerate("abc", 1)}
    peers = Peers("a", members, {"cluster-enabled": "yes", "dir": str(tmp_path), "replicaof": None})
    monkeypatch.setattr(peers, "_query_instance", lambda _host: None)
    assert peers.query_other_instances() == ([], ["b"])
