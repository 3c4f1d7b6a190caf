"""The risks of failovers and slot migrations in Redis Cluster, at the limits of each rule."""

from dataclasses import replace

import pytest
from ansible_collections.cistern.core.plugins.module_utils.redis.cluster import risks, steps
from ansible_collections.cistern.core.plugins.module_utils.redis.cluster.nodes import NodeEntry
from ansible_collections.cistern.core.plugins.module_utils.redis.cluster.spec import ClusterSpec, NodeRef
from ansible_collections.cistern.core.plugins.module_utils.redis.cluster.state import ClusterState, NodeView
from ansible_collections.cistern.core.plugins.module_utils.redis.successor import WriteLimits

A, B, C = (NodeRef(f"{host} 6379", host) for host in "abc")
CLUSTER = ClusterSpec("cache", [], 1, True)
MOVE = steps.MoveSlots(A, B, ["0"])
TOO_SMALL = [("CLUSTER_INSUFFICIENT_MEMORY", "b")]
LACKS_MEMORY, NOT_WRITABLE = [("REDIS_REPLICA_LACKS_MEMORY", "b")], [("REDIS_REPLICA_NOT_WRITABLE", "b")]


def build_view(node, primary_id="", slots=(), **values):
    entry = NodeEntry(node.endpoint, primary_id=primary_id, slots=list(slots))
    return NodeView(True, id=node.host, entries={node.host: entry}, **{"keys": 10, "memory": 1000, **values})


def assess(step, *views, leaving=()):
    state = ClusterState({f"{view.id} 6379": view for view in views})
    return [(each.code, each.target) for each in step.find_risks(replace(CLUSTER, leaving=list(leaving)), state)]


@pytest.mark.parametrize(
    ("source", "size"),
    [({"keys": 1, "slot_keys": {0: 1}}, 1000), ({"slot_keys": {0: 20}}, 1000), ({}, 1000), ({"keys": 0}, 0)],
    ids=str,
)
def test_only_slot_has_the_size_of_all_keys(source, size):
    assert risks.Transfer(build_view(A, slots=["0"], **source), [0]).estimate_bytes() == size


@pytest.mark.parametrize(
    ("primary_limit", "replica", "expected"),
    [
        (0, {"maxmemory": 1}, LACKS_MEMORY),
        (0, {"maxmemory": 1099}, LACKS_MEMORY),
        (1100, {"maxmemory": 1100, "limits": WriteLimits(can_evict=False)}, LACKS_MEMORY),
        (0, {"limits": WriteLimits(disk_error="aof_last_write_status")}, NOT_WRITABLE),
        (0, {"limits": WriteLimits(min_replicas=2)}, NOT_WRITABLE),
        (0, {"limits": WriteLimits(min_replicas=1)}, []),
        (0, {"maxmemory": 1100}, []),
        (1099, {"maxmemory": 1099}, []),
        (0, {"link_up": True}, []),
        (0, {"link_up": True, "keys": 0}, [("REDIS_REPLICA_LACKS_KEYS", None)]),
        (0, {"keys": 0}, []),
    ],
    ids=str,
)
def test_promoted_replica_needs_the_keys_and_the_memory_for_them(primary_limit, replica, expected):
    views = build_view(A, maxmemory=primary_limit), build_view(B, "a", overhead=100, **replica)
    assert assess(steps.FailOver(B, A), *views) == expected


@pytest.mark.parametrize(
    ("primary_id", "leaving", "needed"),
    [("", [], 2110), ("c", [], 1110), ("c", [C], 2110)],
    ids=["primary", "replica that is reset", "replica that takes over"],
)
def test_target_needs_memory_for_kept_keys_new_keys_and_buffers(primary_id, leaving, needed):
    source = build_view(A, slots=["0"], maxmemory=1000)
    for limit, expected in ((0, []), (1, TOO_SMALL), (needed - 1, TOO_SMALL), (needed, [])):
        target = build_view(B, primary_id, overhead=100, backlog_room=10, maxmemory=limit)
        assert assess(MOVE, source, target, build_view(C), leaving=leaving) == expected


@pytest.mark.parametrize(("second_target", "expected"), [(B, TOO_SMALL), (C, [])])
def test_migrations_to_the_same_target_add_up(second_target, expected):
    step = replace(MOVE, planned=[MOVE, steps.MoveSlots(A, second_target, ["1"])])
    assert assess(step, build_view(A, slots=["0-1"]), build_view(B, maxmemory=1500)) == expected


@pytest.mark.parametrize(("target", "needed"), [({"slots": ["1"]}, 1900), ({"primary_id": "a"}, 950)], ids=str)
def test_evicting_cache_needs_about_the_same_memory_per_slot(target, needed):
    source = build_view(A, slots=["0"], maxmemory=1000, evicted=1)
    assert assess(MOVE, source, build_view(B, maxmemory=needed, **target)) == []
    assert assess(MOVE, source, build_view(B, maxmemory=needed - 1, **target)) == TOO_SMALL


@pytest.mark.parametrize(
    ("source", "expected"),
    [
        ({"users": ["app"]}, []),
        ({"users": ["app", "jobs"]}, [("CLUSTER_USERS_MISSING", "cache")]),
        ({"libraries": None}, [("CLUSTER_FUNCTIONS_UNREADABLE", "cache")]),
    ],
    ids=str,
)
def test_target_needs_the_users_and_functions_of_the_source(source, expected):
    assert assess(MOVE, build_view(A, **source), build_view(B, users=["app"])) == expected


def test_forgetting_an_owner_of_slots_needs_confirmation():
    assert assess(steps.ForgetNode(A, "a", [])) == []
    assert assess(steps.ForgetNode(A, "a", ["0"])) == [("CLUSTER_SHARD_LOST", "cache")]


def test_conflicting_function_libraries_cannot_be_confirmed():
    assert assess(steps.CopyFunctions(A, B, ["lib"], [])) == []
    assert assess(steps.CopyFunctions(A, B, [], ["lib"])) == [("CLUSTER_FUNCTION_CONFLICT", None)]
