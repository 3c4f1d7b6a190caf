"""Observing the members and Sentinels of a deployment, and determining its primary."""

import dataclasses
import types
from unittest.mock import ANY

import pytest
from ansible_collections.cistern.core.plugins.module_utils.host import wait
from ansible_collections.cistern.core.plugins.module_utils.redis import (
    current_primary,
    login,
    replica_sync,
    topology_queries,
)
from ansible_collections.cistern.core.plugins.module_utils.redis.client import RedisError
from ansible_collections.cistern.core.plugins.module_utils.redis.current_primary import Reason
from ansible_collections.cistern.core.plugins.module_utils.redis.info import Info
from ansible_collections.cistern.core.plugins.module_utils.redis.topology import (
    Deployment,
    Node,
    NodeState,
    SentinelState,
    View,
)
from messages import Message, raises

NODE = Node("a", "10.0.0.1", 26379)


def monitor(flags):
    return {"ip": "10.0.0.2", "port": "6379", "flags": flags}


def flat(answer):
    return [word for pair in answer.items() for word in pair]


class Sentinel:
    """A fake Sentinel. Replies are flat lists of names and values, as the client returns them."""

    def __init__(self, answers):
        self.answers = answers

    def execute_command(self, *words):
        answer = self.answers[words[1]]
        if isinstance(answer, Exception):
            raise answer
        return answer


def test_parses_the_sentinel_view_of_a_deployment(monkeypatch):
    sentinel = Sentinel({"MASTER": flat(monitor("o_down,master")), "REPLICAS": [flat(monitor("slave"))]})
    monkeypatch.setattr(login, "connect_remote", lambda *_words, **_more: sentinel)
    state = topology_queries.query_sentinel_state(NODE, "cache", [])
    assert state == SentinelState(primary="10.0.0.2 6379", flags=["o_down", "master"], replicas=["10.0.0.2 6379"])


def test_sentinel_that_does_not_monitor_the_deployment_still_counts_as_reachable(monkeypatch):
    sentinel = Sentinel({"MASTER": RedisError("No such master")})
    monkeypatch.setattr(login, "connect_remote", lambda *_words, **_more: sentinel)
    state = topology_queries.query_sentinel_state(NODE, "cache", [])
    assert state == SentinelState(is_reachable=True, primary=None)


def test_unreachable_sentinel_reports_the_connection_error(monkeypatch):
    def reach(*_words, **_more):
        raise OSError("No route to host")

    monkeypatch.setattr(login, "connect_remote", reach)
    state = topology_queries.query_sentinel_state(NODE, "cache", [])
    assert state == SentinelState(is_reachable=False, error="No route to host", primary=None)


def test_topology_discovery_queries_peers_but_not_the_local_instance(monkeypatch):
    addresses = ["10.0.0.1", "10.0.0.2", "10.0.0.3"]
    nodes = [Node(address, address, 6379) for address in addresses]
    deployment = Deployment("cache", "replication", nodes, me="10.0.0.1 6379")
    monkeypatch.setattr(
        topology_queries, "query_instance_state", lambda node, _passwords: NodeState(run_id=node.address)
    )
    unreachable = NodeState(is_reachable=False, error=ANY)
    others = {"10.0.0.2 6379": NodeState(run_id="10.0.0.2"), "10.0.0.3 6379": NodeState(run_id="10.0.0.3")}
    assert topology_queries.query_deployment_state(deployment, [], "").nodes == {"10.0.0.1 6379": unreachable, **others}


def test_redis_instance_state_is_parsed_from_the_info_command(monkeypatch):
    info = Info({"role": "master", "master_repl_offset": "9", "redis_version": "7.0.15", "run_id": "abc"})
    client = types.SimpleNamespace(info=lambda: info)
    monkeypatch.setattr(login, "connect_remote", lambda *_words: client)
    assert topology_queries.query_instance_state(NODE, []) == topology_queries.parse_node_state(info)


def test_unreachable_instance_reports_the_connection_error(monkeypatch):
    def reach(*_words):
        raise OSError("No route to host")

    monkeypatch.setattr(login, "connect_remote", reach)
    assert topology_queries.query_instance_state(NODE, []) == NodeState(is_reachable=False, error="No route to host")


def test_topology_discovery_reuses_the_known_state_of_the_local_instance(monkeypatch):
    nodes = [Node("a", "10.0.0.1", 6379)]
    deployment = Deployment("cache", "replication", nodes, me="10.0.0.1 6379")
    own = NodeState(role="primary")
    assert topology_queries.query_deployment_state(deployment, [], "", own).nodes == {"10.0.0.1 6379": own}


def test_topology_discovery_from_a_non_member_host_queries_every_redis_server_and_sentinel(monkeypatch):
    deployment = Deployment("cache", "sentinel", [Node("a", "10.0.0.1", 6379)], [NODE])
    monkeypatch.setattr(topology_queries, "query_instance_state", lambda _node, passwords: {"asked with": passwords})
    monkeypatch.setattr(topology_queries, "query_sentinel_state", lambda _each, name, passwords: {name: passwords})
    assert topology_queries.query_deployment_state(deployment, ["one", "other"], ["new"]) == View(
        nodes={"10.0.0.1 6379": {"asked with": ["one", "other"]}},
        sentinels={"10.0.0.1 26379": {"cache": ["new", "one", "other"]}},
    )


# -- Parsing INFO


def test_node_state_has_defaults_for_missing_info_fields():
    info = Info({"role": "master", "master_repl_offset": "9", "redis_version": "7.0.15", "run_id": "abc"})
    assert dataclasses.asdict(topology_queries.parse_node_state(info)) == {
        "memory": 0,
        "min_replicas": 0,
        "work": None,
        "source": None,
        "age": 0,
        "expired": 0,
        "uptime": 0,
        "restores_id": True,
        "is_recovery_source": False,
        "is_reachable": True,
        "is_refusing": False,
        "reply": "",
        "error": "",
        "role": "primary",
        "upstream": None,
        "is_link_up": False,
        "is_syncing": False,
        "is_loading": False,
        "offset": 9,
        "keys": 0,
        "replication_id": None,
        "previous_id": None,
        "fork_offset": -1,
        "priority": 100,
        "replicas": [],
        "version": "7.0.15",
        "run_id": "abc",
    }


def test_node_state_of_a_replica_has_its_primary_and_offset():
    info = {
        "redis_version": "7.0.15",
        "run_id": "abc",
        "role": "slave",
        "master_host": "10.0.0.9",
        "master_port": 6380,
        "master_link_status": "up",
        "master_sync_in_progress": 1,
        "loading": 1,
        "slave_repl_offset": 5,
        "master_repl_offset": 7,
        "slave_priority": 0,
        "master_replid": "one",
        "master_replid2": "zero",
        "second_repl_offset": 4,
        "slave0": {"ip": "10.0.0.2", "port": 6379, "state": "online"},
        "slave1": {"ip": "10.0.0.3", "port": 6379, "state": "wait_bgsave"},
        "db0": {"keys": 3},
        "db12": {"keys": 4},
        "dbsize": 99,
    }
    assert dataclasses.asdict(topology_queries.parse_node_state(Info.from_parsed(info))) == {
        "memory": 0,
        "min_replicas": 0,
        "work": dataclasses.asdict(Info.from_parsed(info).sync_work),
        "age": 0,
        "expired": 0,
        "uptime": 0,
        "restores_id": True,
        "is_recovery_source": False,
        "is_reachable": True,
        "is_refusing": False,
        "reply": "",
        "error": "",
        "role": "replica",
        "upstream": "10.0.0.9 6380",
        "source": None,
        "is_link_up": True,
        "is_syncing": True,
        "is_loading": True,
        "offset": 5,
        "keys": 7,
        "replication_id": "one",
        "previous_id": "zero",
        "fork_offset": 4,
        "priority": 0,
        "replicas": ["10.0.0.2 6379"],
        "version": "7.0.15",
        "run_id": "abc",
    }


# -- Determining the primary

A, B, C = (f"10.0.0.{number} 6379" for number in (1, 2, 3))
DEPLOYMENT = Deployment(
    "cache", "sentinel", [Node(host, f"10.0.0.{n}", 6379) for n, host in enumerate("abc", 1)], initial=A
)


def primary(history=("x", "-"), **more):
    return NodeState(role="primary", replication_id=history[0], previous_id=history[1], **more)


def replica(upstream, **more):
    return NodeState(role="replica", upstream=upstream, replication_id="one", previous_id="zero", **more)


UNREACHABLE = NodeState.unreachable("no route")


def decided(nodes, *reported, flags=()):
    """Return the decision. `reported` has each Sentinel's primary, or None if it does not monitor the deployment."""
    sentinels = {
        f"10.0.0.{n} 26379": SentinelState(primary=each, flags=["master", *flags]) for n, each in enumerate(reported)
    }
    decision = current_primary.determine_primary(DEPLOYMENT, View(nodes, sentinels))
    return decision.primary, decision.settled, decision.reason, decision.named


@pytest.mark.parametrize(
    ("nodes", "reported", "decision"),
    [
        ({A: replica(B), B: primary()}, [B, B], (B, True, Reason.NAMED_BY_SENTINELS, B)),
        ({A: replica(B), B: primary()}, [None, B, None], (B, True, Reason.NAMED_BY_SENTINELS, B)),
        (
            {A: primary(), B: primary()},
            [B, A, B],
            (None, False, Message("SENTINEL_PRIMARY_DISAGREEMENT", "cache", "a, b"), None),
        ),
        (
            {A: primary()},
            ["10.0.0.9 6379"],
            (None, True, Message("SENTINEL_PRIMARY_NOT_IN_INVENTORY", "cache", "10.0.0.9 6379"), None),
        ),
        ({A: primary(), B: replica(A)}, [B], (None, False, Message("SENTINEL_PROMOTION_PENDING", "cache", "b"), None)),
        (
            {A: UNREACHABLE, B: replica(A)},
            [A],
            (None, False, Message("SENTINEL_FAILOVER_PENDING", "a", "cache", "no route"), A),
        ),
    ],
)
def test_current_primary_is_taken_from_the_sentinels(nodes, reported, decision):
    assert decided(nodes, *reported) == decision


def test_current_primary_is_unknown_during_a_failover():
    found = decided({A: primary()}, A, flags=["failover_in_progress"])
    assert found == (None, False, Message("SENTINEL_FAILOVER_IN_PROGRESS", "cache"), None)


@pytest.mark.parametrize(
    ("nodes", "endpoint", "settled", "reason"),
    [
        ({A: primary(), B: primary(replicas=[C])}, B, True, Reason.HAS_REPLICAS),
        ({A: primary(keys=9), B: primary(), C: replica(B)}, B, True, Reason.HAS_REPLICAS),
        (
            {A: primary(replicas=["10.0.0.9 6379"]), B: primary(), C: replica(B)},
            None,
            False,
            Message("REDIS_MULTIPLE_PRIMARIES", "cache", ["a", "b"]),
        ),
        # The primary is down.
        ({A: UNREACHABLE, B: replica(A), C: replica(A)}, A, True, Reason.AWAITED_BY_REPLICAS),
        ({A: replica("10.0.0.8 6379"), B: replica("10.0.0.9 6379")}, None, True, Reason.AWAITED_BY_REPLICAS),
        ({A: UNREACHABLE, B: UNREACHABLE, C: replica(B)}, B, True, Reason.AWAITED_BY_REPLICAS),
        # The replicas point to different primaries.
        ({A: replica(B), B: replica(A)}, None, True, Reason.AWAITED_BY_REPLICAS),
        # A node with the replicas' history was promoted.
        ({A: UNREACHABLE, B: replica(A), C: primary(history=["two", "one"])}, C, True, Reason.PROMOTED),
        ({A: UNREACHABLE, B: replica(A), C: primary(history=["zero", "-"])}, A, True, Reason.AWAITED_BY_REPLICAS),
        (
            {A: primary(history=["two", "one"]), B: replica("10.0.0.9 6379"), C: primary(history=["three", "one"])},
            None,
            True,
            Reason.AWAITED_BY_REPLICAS,
        ),
        # No replication yet.
        ({A: primary(), B: primary(keys=1), C: primary()}, B, True, Reason.ONLY_ONE_WITH_KEYS),
        ({A: primary(), B: primary(keys=1), C: primary(keys=1)}, A, True, Reason.NEW_DEPLOYMENT),
        ({A: UNREACHABLE, B: primary(), C: primary()}, A, True, Reason.NEW_DEPLOYMENT),
    ],
)
def test_current_primary_is_taken_from_the_replication_state_without_sentinels(nodes, endpoint, settled, reason):
    assert decided(nodes) == decided(nodes, None) == (endpoint, settled, reason, None)


# -- Replicas out of sync

IN_SYNC = {"is_link_up": True, "is_loading": False, "is_syncing": False, "offset": 5000000}


@pytest.mark.parametrize(
    ("replica_state", "problems"),
    [
        ({}, []),
        ({"offset": 5000000 - 1048576}, []),
        ({"offset": 5000000 - 1048577}, [Message("REDIS_REPLICA_LAGGING", ["b", "a"], "1.0 MiB")]),
        (dataclasses.asdict(UNREACHABLE), [Message("REDIS_REPLICA_UNREACHABLE", "b", "no route")]),
        ({"is_loading": True}, [Message("REDIS_REPLICA_LOADING", "b")]),
        ({"is_syncing": True, "is_link_up": False}, [Message("REDIS_REPLICA_LOADING", "b")]),
        ({"role": "primary", "upstream": None}, [Message("REDIS_REPLICA_DETACHED", ["b", "a"])]),
        ({"upstream": C}, [Message("REDIS_REPLICA_DETACHED", ["b", "a"])]),
        ({"is_link_up": False}, [Message("REDIS_REPLICA_LINK_DOWN", ["b", "a"])]),
    ],
)
def test_reports_why_a_replica_is_out_of_sync_with_its_primary(replica_state, problems):
    nodes = {A: primary(**IN_SYNC), B: dataclasses.replace(replica(A, **IN_SYNC), **replica_state)}
    found = replica_sync.find_replication_problems(DEPLOYMENT, View(nodes), A)
    assert found == problems and all(each.values == {"host": "b"} and not each.is_critical for each in found)


@pytest.mark.parametrize(
    ("nodes", "primary_endpoint", "host"),
    [({A: UNREACHABLE}, A, "a"), ({A: replica(B)}, A, "a"), ({}, "10.0.0.9 6379", "10.0.0.9 6379"), ({}, None, None)],
)
def test_sync_check_reports_an_unavailable_primary(nodes, primary_endpoint, host):
    found = replica_sync.find_replication_problems(DEPLOYMENT, View(nodes), primary_endpoint)
    assert found == [Message("REDIS_PRIMARY_UNAVAILABLE", host)]


# -- Polling


@pytest.fixture
def clock(monkeypatch):
    """A fake clock that advances only on sleep()."""
    now = [0.0]
    monkeypatch.setattr(wait.time, "monotonic", lambda: now[0])
    monkeypatch.setattr(wait.time, "sleep", lambda seconds: now.__setitem__(0, now[0] + seconds))
    return now


UNSETTLED = View({A: primary(replicas=[C]), B: primary(replicas=[C])})
SETTLED = View({A: primary(**IN_SYNC), B: replica(A, **IN_SYNC)})


def test_polls_until_the_primary_is_determined(clock):
    observations = [UNSETTLED, UNSETTLED, SETTLED]
    seen, decision = current_primary.wait_for_primary(lambda: observations.pop(0), DEPLOYMENT)
    assert (seen, decision.primary, observations) == (SETTLED, A, [])


def test_stops_waiting_for_a_primary_after_30_seconds(clock):
    seen, decision = current_primary.wait_for_primary(lambda: UNSETTLED, DEPLOYMENT)
    assert seen is UNSETTLED and not decision.settled and 30 <= clock[0] < 31


def test_polls_until_all_replicas_are_in_sync(clock):
    observations = [View({A: UNREACHABLE}), SETTLED]
    replica_sync.wait_until_replicas_in_sync(lambda: observations.pop(0), DEPLOYMENT, A, 5)
    assert observations == []


def test_timeout_while_waiting_for_replicas_names_each_replica_that_is_out_of_sync(clock):
    late = View({A: primary(**IN_SYNC), B: replica(A, **IN_SYNC | {"is_link_up": False}), C: UNREACHABLE})
    with raises(
        TimeoutError, "REDIS_SYNC_TIMEOUT", 5, ["REDIS_REPLICA_LINK_DOWN", "b", "REDIS_REPLICA_UNREACHABLE", "c"]
    ):
        replica_sync.wait_until_replicas_in_sync(lambda: late, DEPLOYMENT, A, 5)
    assert 5 <= clock[0] < 6
