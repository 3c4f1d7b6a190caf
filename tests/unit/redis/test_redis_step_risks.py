"""The risks of single Redis steps, and the host that confirms each. The integration tier shows their effects."""

import re
from dataclasses import replace

import pytest
import redis_specs
from ansible_collections.cistern.core.plugins.module_utils.host import records
from ansible_collections.cistern.core.plugins.module_utils.host.systemd import UnitState
from ansible_collections.cistern.core.plugins.module_utils.redis import data_sets
from ansible_collections.cistern.core.plugins.module_utils.redis.backups import Backup, SizeDrop
from ansible_collections.cistern.core.plugins.module_utils.redis.cluster import failover
from ansible_collections.cistern.core.plugins.module_utils.redis.cluster import steps as cluster_steps
from ansible_collections.cistern.core.plugins.module_utils.redis.cluster.nodes import NodeEntry
from ansible_collections.cistern.core.plugins.module_utils.redis.cluster.risks import Transfer
from ansible_collections.cistern.core.plugins.module_utils.redis.cluster.spec import ClusterSpec, NodeRef
from ansible_collections.cistern.core.plugins.module_utils.redis.cluster.state import ClusterState, NodeView
from ansible_collections.cistern.core.plugins.module_utils.redis.current_primary import Reason
from ansible_collections.cistern.core.plugins.module_utils.redis.data_files import DataFiles
from ansible_collections.cistern.core.plugins.module_utils.redis.instance import replication_risks
from ansible_collections.cistern.core.plugins.module_utils.redis.instance.steps import RewriteAof
from ansible_collections.cistern.core.plugins.module_utils.redis.removal.spec import RemovalSpec, RemovalState
from ansible_collections.cistern.core.plugins.module_utils.redis.removal.steps import StopUnit
from ansible_collections.cistern.core.plugins.module_utils.redis.restore.observe import Journal
from ansible_collections.cistern.core.plugins.module_utils.redis.restore.risks import exceeds_maxmemory
from ansible_collections.cistern.core.plugins.module_utils.redis.restore.shards.observe import ClusterRestoreState
from ansible_collections.cistern.core.plugins.module_utils.redis.restore.shards.steps import FlushCluster
from ansible_collections.cistern.core.plugins.module_utils.redis.restore.spec import RestoreSpec
from ansible_collections.cistern.core.plugins.module_utils.redis.sentinel.conf import Monitor
from ansible_collections.cistern.core.plugins.module_utils.redis.sentinel.steps import AddMonitor
from ansible_collections.cistern.core.plugins.module_utils.redis.topology import Deployment, Node, NodeState
from ansible_collections.cistern.core.plugins.plugin_utils.redis.deployments import build_deployments
from ansible_collections.cistern.core.plugins.plugin_utils.redis.start_risks import (
    find_split_brain_errors,
    select_primary_to_start_first,
)
from converged_instance import load_instance, make_converged_instance
from deep_merge import deep_merge
from test_redis_sentinel import load as load_sentinel

A, B = NodeRef("10.0.0.1 6379", "a"), NodeRef("10.0.0.2 6379", "b")
DEPLOYMENT = Deployment(
    "cache", "replication", [Node("a", "10.0.0.1", 6379), Node("b", "10.0.0.2", 6379)], me=A.endpoint
)
CLUSTER = ClusterSpec("cache", [], 1, True)


def summarize(risks):
    return [(each.code, each.target) for each in risks]


def build_view(primary_id="", slots=(), **values):
    entry = NodeEntry(B.endpoint, primary_id=primary_id, slots=list(slots))
    return NodeView(True, id="b", entries={"b": entry}, **values)


# -- Instances


@pytest.mark.parametrize(("free_bytes", "expected"), [(0, [("REDIS_DISK_SPACE_LOW", None)]), (1 << 40, [])])
def test_aof_rewrite_needs_free_disk_space(free_bytes, expected):
    spec, state = make_converged_instance()
    spec, state = load_instance(spec, deep_merge(state, {"keys": 5, "data": {"free_bytes": free_bytes}}))
    assert summarize(RewriteAof().find_risks(spec, state)) == expected


def load_stopped_primary(replica, **observed):
    """Return the Spec and State of the primary a, whose files have 500 keys. `replica` is the state of b."""
    spec, state = make_converged_instance()
    spec |= {"host": "a", "deployment": records.dump(DEPLOYMENT)}
    state |= {
        "running": None,
        "data": {"has_data": True, "keys": 500, "replication_id": "old", "offset": 10, "age_seconds": 60},
        "view": {"nodes": {B.endpoint: {"role": "replica", "upstream": A.endpoint, **replica}}},
        "decision": {"primary": A.endpoint, "settled": True, "reason": Reason.HAS_REPLICAS.value},
    }
    return load_instance(spec, deep_merge(state, observed))


@pytest.mark.parametrize(
    ("observed", "source"),
    [({}, "b"), ({"running": {}}, None), ({"decision": {"primary": B.endpoint}}, None)],
    ids=["stopped primary", "running primary", "stopped replica"],
)
def test_only_a_stopped_primary_recovers_the_newer_data_of_a_replica(observed, source):
    spec, state = load_stopped_primary({"keys": 600, "replication_id": "old", "offset": 20}, **observed)
    assert replication_risks.find_replica_to_recover_from(spec, state)[0] == source


@pytest.mark.parametrize(("age", "target"), [(None, "b"), (600, None)])
def test_replica_with_unrelated_data_must_be_stopped_unless_it_has_kept_a_copy(age, target):
    spec, state = load_stopped_primary({"keys": 5000, "replication_id": "other", "age": age})
    (risk,) = replication_risks.find_risks_of_starting_server(spec, state)
    assert (risk.code, risk.target) == ("REDIS_PRIMARY_MAY_BE_STALE", target)
    assert ("stop b" in risk.alternative) is (target is None)
    assert "cistern_confirm=a" in risk.alternative


def test_replica_that_was_linked_last_has_the_newest_data():
    ages = {"earlier": (1, 900), "last": (0, 500)}
    replicas = {name: data_sets.DataSet(keys, True, age=age) for name, (age, keys) in ages.items()}
    assert data_sets.select_replica_with_newest_data(replicas) == "last"


@pytest.mark.parametrize(("confirmed", "codes"), [(False, ["REDIS_PRIMARY_HIDDEN"]), (True, [])])
def test_instances_with_data_that_cannot_see_each_other_are_not_linked_without_confirmation(confirmed, codes):
    candidate = {"data": "5 keys", "running": True, "is_elected": True, "is_hidden": True, "confirmed": confirmed}
    observed = dict.fromkeys("ab", redis_specs.build_observation({"candidate": candidate}))
    deployments = build_deployments(redis_specs.build_spec(dict.fromkeys("ab"), redis_mode="replication"))
    assert [each.code for each in find_split_brain_errors(deployments, observed)] == codes


@pytest.mark.parametrize(
    ("primary", "expected"),
    [
        (NodeState(role="primary", keys=500, replication_id="x"), []),
        (NodeState(role="primary", keys=3, replication_id="y"), [("REDIS_REMOVAL_LAST_COPY", "b")]),
        (NodeState.unreachable("refused"), [("REDIS_REMOVAL_LAST_COPY", "b")]),
    ],
    ids=["in sync", "emptied", "down"],
)
def test_replica_is_removed_only_if_its_primary_has_the_data(primary, expected):
    spec = RemovalSpec("redis-server.service", "/etc/redis/redis.conf", "b", deployment=DEPLOYMENT)
    state = RemovalState(UnitState(), server=NodeState(role="replica", keys=500, replication_id="x"), primary=primary)
    assert summarize(StopUnit(spec.unit).find_risks(spec, state)) == expected


@pytest.mark.parametrize(
    ("name", "address", "expected"),
    [
        ("new", "10.0.0.1", [("SENTINEL_MONITOR_NAME_CONFLICT", None)]),
        ("new", "10.0.0.9", []),
        ("cache", "10.0.0.1", []),
    ],
    ids=["same servers", "other servers", "existing monitor"],
)
def test_sentinel_does_not_monitor_servers_under_a_second_name(name, address, expected):
    observed = {
        "monitors": {"mymaster": {"ip": address, "port": "6379"}},
        "expected": {name: {"replicas": [A.endpoint]}},
    }
    spec, state = load_sentinel(state=observed)
    step = AddMonitor(name, Monitor(name, "10.0.0.1", "6379", 2, {}))
    assert summarize(step.find_risks(spec, state)) == expected


# -- Clusters


def test_slots_without_keys_add_nothing_to_the_size_of_a_migration():
    source = build_view(keys=10, memory=1000, slot_keys={1: 4, 2: 6})
    assert Transfer(source, [1, 7, 8]).estimate_bytes() == 400


@pytest.mark.parametrize(("known", "target"), [({A.endpoint: NodeView(False)}, "a"), ({}, "cache")])
def test_forced_failover_is_confirmed_with_the_primary_or_else_with_the_cluster(known, target):
    state = ClusterState({B.endpoint: build_view("a"), **known})
    risks = failover.Takeover(B, A, "TAKEOVER", "cache").find_risks(None, state)
    assert summarize(risks) == [("CLUSTER_PRIMARY_UNREACHABLE", target)]


@pytest.mark.parametrize(
    ("view", "expected"),
    [
        (build_view(keys=3, open_slot_keys={7: 2}), [("CLUSTER_ORPHANED_KEYS", None)]),
        (build_view(keys=2, open_slot_keys={7: 2}), []),
        (build_view("a", keys=3, open_slot_keys={}), []),
        (build_view(slots=["7"], keys=3, open_slot_keys={}), []),
    ],
    ids=["orphaned key", "keys of an open slot", "replica", "owner"],
)
def test_node_with_orphaned_keys_does_not_become_a_replica(view, expected):
    assert summarize(cluster_steps.Replicate(B, A).find_risks(CLUSTER, ClusterState({B.endpoint: view}))) == expected


def find_restore_risks(backup, journal=None, **values):
    spec, state = RestoreSpec(DEPLOYMENT, backup, **values), ClusterRestoreState(ClusterState({}), False, {}, journal)
    return list(FlushCluster().find_risks(spec, state))


@pytest.mark.parametrize(
    ("journal", "expected"), [(None, [("RESTORE_MODULE_STATE_LOST", "cache")]), (Journal("3810fb4c"), [])]
)
def test_restore_that_loses_module_state_needs_confirmation_unless_it_is_resumed(journal, expected):
    verified = Backup("5e21aa07", "3810fb4c", 0)
    assert summarize(find_restore_risks(verified, journal, module_state=["search"])) == expected


@pytest.mark.parametrize(("memory", "limit", "expected"), [(102, 100, False), (103, 100, True), (2, 1, True)])
def test_backup_may_exceed_maxmemory_by_two_percent(memory, limit, expected):
    assert exceeds_maxmemory(memory, limit) is expected


@pytest.mark.parametrize(
    ("journal", "expected"), [(None, [("RESTORE_BACKUP_SHRUNK", "cache")]), (Journal("3810fb4c"), [])]
)
def test_restore_of_a_shrunk_backup_needs_confirmation_unless_it_is_resumed(journal, expected):
    drop = SizeDrop(measure="keys", before=500, after=3, earlier="0a1b2c3d")
    assert summarize(find_restore_risks(Backup("3810fb4c", "", 0, shrunk=drop), journal)) == expected


# -- Removal

LINKED = NodeState(role="replica", keys=500, replication_id="x", offset=100, upstream=A.endpoint, is_link_up=True)
PRIMARY = NodeState(role="primary", keys=499, replication_id="x", offset=100)
PROMOTED = replace(PRIMARY, replication_id="y", previous_id="x", fork_offset=101)
DOWN = NodeState.unreachable("refused")
STORED = {"server": None, "stored": DataFiles(has_data=True, keys=1)}
LAST_COPY = ["REDIS_REMOVAL_LAST_COPY"]
REMOVALS = {
    "key was deleted": ({}, []),
    "key was deleted after a failover": ({"primary": PROMOTED}, []),
    "write was lost in a failover": ({"primary": replace(PROMOTED, fork_offset=100)}, LAST_COPY),
    "stopped, as many keys": (STORED | {"primary": replace(PRIMARY, keys=1)}, []),
    "stopped, empty primary": (STORED | {"primary": replace(PRIMARY, keys=0)}, LAST_COPY),
    "stopped, not counted": (STORED | {"stored": DataFiles(has_data=True, exact=False)}, LAST_COPY),
    "loading": ({"server": NodeState(keys=1, is_loading=True, replication_id="z")}, LAST_COPY),
    "does not respond": ({"server": None, "stored": DataFiles(), "unit": UnitState(active="active")}, LAST_COPY),
    "no data": ({"server": NodeState(), "primary": DOWN}, []),
    "primary is down": ({"primary": DOWN}, LAST_COPY),
    "primary leaves": (
        {"primary": DOWN, "server": replace(LINKED, upstream="10.0.0.9 6379")},
        ["REDIS_REMOVAL_PRIMARY_LEAVES"],
    ),
    "enough replicas remain": ({"required_replicas": 1, "remaining_replicas": 1}, []),
    "too few replicas remain": ({"required_replicas": 1}, ["REDIS_REMOVAL_BLOCKS_WRITES"]),
}


@pytest.mark.parametrize(("observed", "codes"), REMOVALS.values(), ids=REMOVALS)
def test_removal_that_loses_data_or_blocks_writes_is_confirmed_with_the_host(observed, codes):
    spec = RemovalSpec("redis-server.service", host="cache2", deployment=DEPLOYMENT)
    state = RemovalState(**{"unit": UnitState(), "server": LINKED, "primary": PRIMARY, **observed})
    risks = list(StopUnit(spec.unit).find_risks(spec, state))
    assert summarize(risks) == [(code, "cache2") for code in codes]
    assert all("cache2" in each.loss for each in risks)


@pytest.mark.parametrize(("name", "expected"), [("cache", []), ("other", [("SENTINEL_REMOVAL_HAS_MONITORS", None)])])
def test_sentinel_with_a_foreign_monitor_is_not_removed(name, expected):
    spec = RemovalSpec("redis-sentinel.service", monitors=["cache"])
    assert summarize(StopUnit(spec.unit).find_risks(spec, RemovalState(UnitState(), monitors=[name]))) == expected


# -- The first primary

VISIBLE = {"data": "5 keys", "running": True, "is_elected": True, "is_hidden": False, "confirmed": False}
HIDDEN = VISIBLE | {"is_hidden": True}


def observe_candidates(candidates):
    """Return the deployments and observations of the hosts a (the initial primary), b and c. None is an empty host."""
    observed = {host: redis_specs.build_observation({"candidate": each}) for host, each in candidates.items()}
    return build_deployments(redis_specs.build_spec(dict.fromkeys("abc"), redis_mode="replication")), observed


ELECTIONS = {
    "visible data": ({"a": None, "b": VISIBLE}, "", False),
    "stopped host with data": ({"a": None, "b": VISIBLE | {"running": False}}, "b", False),
    "hidden data on the initial primary": ({"a": HIDDEN, "b": None}, "a", False),
    "hidden data on another host": ({"a": None, "b": HIDDEN}, "b", True),
    "no peer in the run": ({"a": HIDDEN}, "", False),
    "rival of the initial primary": ({"a": VISIBLE, "b": VISIBLE}, "a", True),
    "two other rivals": ({"b": VISIBLE, "c": VISIBLE}, "", True),
}


@pytest.mark.parametrize(("candidates", "first", "is_refused"), ELECTIONS.values(), ids=ELECTIONS)
def test_host_with_data_starts_first_and_must_be_the_only_primary(candidates, first, is_refused):
    deployments, observed = observe_candidates(candidates)
    assert [select_primary_to_start_first(each, observed) for each in deployments.values()] == [first]
    assert bool(find_split_brain_errors(deployments, observed)) is is_refused


def test_remedy_for_two_primaries_confirms_the_host_whose_data_is_not_kept():
    (error,) = find_split_brain_errors(*observe_candidates({"a": HIDDEN, "b": HIDDEN}))
    options = re.findall("`(.*?)`", error.remedy)
    assert options == ["-e cistern_confirm=b", "redis_initial_primary: b", "-e cistern_confirm=a"]
