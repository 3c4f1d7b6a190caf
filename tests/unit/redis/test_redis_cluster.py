"""The Redis Cluster planner. The cases are in cases/redis/cluster.

A case overrides USUAL: six servers on three machines, with the primaries r1, r2 and r3 and their replicas r4, r5 and
r6. `servers` maps a name to the fields that differ, or to null if the server does not exist. An entry with `host` is a
different server at that host's endpoint. `want` is the declared cluster, with host names in `nodes` and `leaving`.
`steps` and `refused` are message codes with their values. `unknown_nodes` lists the members that are not in the
inventory.

The steps of each case are also applied to a simulated cluster until the plan is empty.
"""

import itertools
import random
import re
from dataclasses import replace

import messages
import pytest
from ansible_collections.cistern.core.plugins.module_utils.host.errors import LosesData, Refused
from ansible_collections.cistern.core.plugins.module_utils.host.facts import Facts
from ansible_collections.cistern.core.plugins.module_utils.redis.cluster import moves, placement
from ansible_collections.cistern.core.plugins.module_utils.redis.cluster import slots as redis_slots
from ansible_collections.cistern.core.plugins.module_utils.redis.cluster.plan import (
    NodesUnreachable,
    plan_cluster_changes,
    refuse_unconfirmed_risks,
)
from ansible_collections.cistern.core.plugins.module_utils.redis.cluster.spec import ClusterSpec, Member, NodeRef
from ansible_collections.cistern.core.plugins.module_utils.redis.cluster.state import ClusterState, NodeView
from ansible_collections.cistern.core.plugins.module_utils.redis.cluster.steps import (
    AssignSlots,
    CopyFunctions,
    FailOver,
    MoveSlots,
)
from ansible_collections.cistern.core.plugins.module_utils.redis.cluster.topology import find_nodes_not_in_inventory
from ansible_collections.cistern.core.plugins.module_utils.redis.inspection.spec import RedisObservation
from ansible_collections.cistern.core.plugins.module_utils.redis.instance.results import InstanceReport
from ansible_collections.cistern.core.plugins.module_utils.redis.successor import WriteLimits
from ansible_collections.cistern.core.plugins.plugin_utils.redis.clusters import (
    compare_clusters_with_inventory,
    list_topology_drift,
)
from ansible_collections.cistern.core.plugins.plugin_utils.redis.deployments import Deployment
from case_files import Cases
from simulated_cluster import Server, SimulatedCluster

CASES = Cases(
    "redis/cluster",
    "want",
    "steps",
    "refused",
    "loses_data",
    "unknown_nodes",
    servers=["host", "up", "failed", "of", "epoch", "slots", "marks", "keys", "knows", "machine", "zone", "limits"],
)
THIRDS = ["0-5460", "5461-10922", "10923-16383"]
USUAL = {
    **{f"r{number + 1}": {"epoch": number + 1, "slots": [slots]} for number, slots in enumerate(THIRDS)},
    **{f"r{number + 3}": {"of": f"r{number}"} for number in (1, 2, 3)},
}


def endpoint_of(host):
    # A member without an address has port 0.
    return f"192.0.2.{host[1:]} 6379" if host else " 0"


def member(host, changed):
    """Return a declared node. By default, each replica is on the machine of the next primary (r4 with r2)."""
    number = int(host[1:])
    machine = (number - 1 if number <= 3 else number) % 3
    placed = {"machine": changed.get("machine", f"m{machine + 1}"), "zone": changed.get("zone", "")}
    return Member(host, f"192.0.2.{number}", 6379, bus_port=16379, **placed)


def build_state(case):
    """Return (desired state, simulated cluster) for a case."""
    described = {**USUAL, **case.get("servers", {})}
    described = {name: {**USUAL.get(name, {}), **each} for name, each in described.items() if each is not None}
    servers = []
    for name, each in described.items():
        server = Server(name, endpoint_of(each.get("host", name)), up=each.get("up", True), of=each.get("of") or "")
        server.failed, server.epoch = each.get("failed", not server.up), each.get("epoch", 0)
        server.slots = set(redis_slots.expand_ranges(each.get("slots", []))) if not server.of else set()
        server.marks = {slot: tuple(mark) for slot, mark in each.get("marks", {}).items()}
        server.data = {slot: {f"{slot} {key}": name for key in keys} for slot, keys in each.get("keys", {}).items()}
        server.limits = WriteLimits(**each.get("limits", {}))
        server.knows = {*each.get("knows", described)} - {name}
        servers.append(server)
    wanted = {"nodes": ["r1", "r2", "r3", "r4", "r5", "r6"], "leaving": [], **case.get("want", {})}
    for name in ("nodes", "leaving"):
        wanted[name] = [member(host, described.get(host, {})) for host in wanted[name]]
    return ClusterSpec(**{"name": "feed", "replicas": 1, "rebalance": True, **wanted}), SimulatedCluster(servers)


def guarded_plan(want, have, confirm=()):
    steps = plan_cluster_changes(want, have)
    refuse_unconfirmed_risks(steps, want, have, confirm)
    return steps


@CASES.each
def test_cluster_plan_has_the_expected_steps_or_refusals(case_name):
    case = CASES.read(case_name)
    want, cluster = build_state(case)
    have = cluster.observe(want)
    if "unknown_nodes" in case:
        found = [[each.id, each.endpoint, each.lost, *each.slots] for each in find_nodes_not_in_inventory(want, have)]
        assert found == case["unknown_nodes"]
    if "refused" in case:
        with messages.raises(Refused, *case["refused"]) as caught:
            guarded_plan(want, have)
        assert isinstance(caught.value, LosesData) == case.get("loses_data", False)
        return
    steps = guarded_plan(want, have)
    assert list(map(str, steps)) == messages.parse_expected_messages(case["steps"])
    for step, entry in zip(steps, case["steps"]):
        # A message also matches if it contains additional nodes.
        assert {node.host for node in getattr(step, "nodes", [])} <= set(re.findall(r"r\d+", str(entry)))
    for _round in range(8):
        if not steps:
            break
        for _command in cluster.take(steps):
            pass
        steps = plan_cluster_changes(want, cluster.observe(want))
    assert not steps


def test_refuses_duplicate_node_ids():
    """This happens when a machine is cloned together with its nodes.conf."""
    want, cluster = build_state({})
    have = cluster.observe(want)
    have.nodes[endpoint_of("r6")] = have.nodes[endpoint_of("r5")]
    with messages.raises(Refused, "CLUSTER_DUPLICATE_NODE_ID", "r5", "r6", "nodes.conf"):
        plan_cluster_changes(want, have)


def test_slot_ownership_is_taken_from_what_each_node_reports_about_itself():
    """A node that was down when a slot was unassigned still reports the previous owner."""
    want, cluster = build_state({})
    have = cluster.observe(want)
    entries = have.nodes[endpoint_of("r2")].entries
    entries["r2"] = replace(entries["r2"], slots=["5462-10922"])
    [step] = plan_cluster_changes(want, have)
    assert (type(step), step.slots) == (AssignSlots, ["5461"])


def test_cluster_node_that_was_not_inspected_is_reported_as_unreachable():
    want, cluster = build_state({"servers": {"r5": {"of": None}}})
    have = cluster.observe(want)
    del have.nodes[endpoint_of("r4")]
    with messages.raises(NodesUnreachable, "CLUSTER_NODE_UNREACHABLE", "r4"):
        plan_cluster_changes(want, have)


def test_no_cluster_node_is_reported_as_missing_from_the_inventory_if_no_server_is_running():
    want, _cluster = build_state({})
    assert find_nodes_not_in_inventory(want, ClusterState({})) == []


def test_slot_counts_assigned_to_weighted_shards_add_up_to_16384():
    assert moves.divide_slots_by_weight({"a": 1, "b": 1, "c": 1}) == {"a": 5462, "b": 5461, "c": 5461}
    assert moves.divide_slots_by_weight({"a": 3, "b": 1}) == {"a": 12288, "b": 4096}


def test_rebalancing_moves_the_fewest_slots():
    """Slots move only to nodes below their share. Slots can have different weights."""
    owned = {"a": [0, 1, 2, 3, 4, 5], "b": [6, 7, 8], "c": []}
    assert moves.compute_slot_moves(owned, {"a": 3, "b": 3, "c": 3}) == [moves.Move("a", "c", [3, 4, 5])]
    assert moves.compute_slot_moves(owned, {"b": 5, "c": 4}) == [
        moves.Move("a", "c", [0, 1, 2, 3]),
        moves.Move("a", "b", [4, 5]),
    ]
    weights = {0: 6, 1: 1, 2: 1, 3: 1}
    assert moves.compute_slot_moves({"a": [0, 1, 2, 3], "b": []}, {"a": 4.5, "b": 4.5}, weights.get) == [
        moves.Move("a", "b", [1, 2, 3])
    ]


@pytest.mark.parametrize("seed", range(40))
def test_replica_placement_is_optimal(seed):
    """Compare the result with every possible placement."""
    rng = random.Random(seed)
    nodes = [Member(f"r{n}", f"192.0.2.{n}", 6379, machine=f"m{rng.randrange(4)}") for n in range(8)]
    primaries = [each.endpoint for each in nodes[:4]]
    present = {each.endpoint: rng.choice(["", *primaries]) for each in nodes[4:]}

    def cost(follows):
        colocated = len(placement.find_replicas_in_failure_domain_of_primary(nodes, follows, "machine"))
        return colocated, sum(present[replica] != primary for replica, primary in follows.items())

    found = placement.assign_replicas(nodes, primaries, 1, present)
    others = [dict(zip(present, each)) for each in itertools.permutations(primaries)]
    assert sorted(found.values()) == primaries
    assert cost(found) == min(map(cost, others))


SHRINKING = {"want": {"nodes": ["r2", "r3", "r5", "r6"], "leaving": ["r1", "r4"]}}
GROWING = {"want": {"nodes": [*USUAL, "r7", "r8"]}, "servers": {"r7": {}, "r8": {}}}


def with_data(case, **fields):
    """Return (want, have) of a case in which each node holds 100 MiB."""
    want, cluster = build_state(case)
    have = cluster.observe(want)
    for endpoint, view in have.nodes.items():
        have.nodes[endpoint] = replace(view, memory=100 << 20, keys=int(view.id in USUAL), **fields)
    return want, have


@pytest.mark.parametrize(
    ("case", "limit", "evicted", "refused"),
    [
        (SHRINKING, 140, 0, True),
        (SHRINKING, 100, 1, True),
        (SHRINKING, 160, 0, False),
        (SHRINKING, 0, 0, False),
        # Each of three sources sends 25 MiB.
        (GROWING, 150, 0, True),
        # Clients of a full cache fill the new shard during the migration.
        (GROWING, 100, 1, False),
    ],
)
def test_refuses_slot_migration_to_a_node_with_too_little_memory(case, limit, evicted, refused):
    want, have = with_data(case, maxmemory=limit << 20, evicted=evicted)
    if refused:
        with messages.raises(LosesData, "CLUSTER_INSUFFICIENT_MEMORY", limit):
            guarded_plan(want, have)
    else:
        assert MoveSlots in {type(step) for step in guarded_plan(want, have)}


def test_does_not_promote_a_replica_with_too_little_memory():
    want, have = with_data({})
    have.nodes[endpoint_of("r4")] = replace(have.nodes[endpoint_of("r4")], maxmemory=50 << 20)
    with messages.raises(LosesData, "REDIS_REPLICA_LACKS_MEMORY", "cistern_confirm=r4"):
        refuse_unconfirmed_risks(
            [FailOver(NodeRef(endpoint_of("r4"), "r4"), NodeRef(endpoint_of("r1"), "r1"))], want, have
        )


def test_replicas_that_become_primaries_receive_the_function_libraries():
    want, have = with_data({"want": {"replicas": 0}}, libraries={"shop": "v1"})
    targets = [step.target.endpoint for step in guarded_plan(want, have) if isinstance(step, CopyFunctions)]
    assert sorted(targets) == [endpoint_of(host) for host in ("r4", "r5", "r6")]


def observe(want, have, stopped, confirm=()):
    """Return the controller's deployment and observations. `stopped` has the observations of stopped nodes by host."""
    views = {node.host: have.nodes[node.endpoint] for node in want.nodes}
    views |= {host: NodeView(reachable=False, error="stopped", **fields) for host, fields in stopped.items()}
    observed = {
        host: RedisObservation(facts=Facts(), instance=InstanceReport(node=view, confirm=list(confirm)))
        for host, view in views.items()
    }
    feed = Deployment(
        "feed",
        "cluster",
        want.nodes,
        replicas=want.replicas,
        initial_primary="r1",
        cluster_nodes=want.nodes,
        rebalance=True,
    )
    return feed, observed


@pytest.mark.parametrize(
    ("case", "stopped", "warnings", "has_drift"),
    [
        ({}, [], [], False),
        ({}, ["r1"], [], False),
        ({"want": {"replicas": 0}}, [], [], True),
        (CASES.read("spreads_primaries_again_after_failover"), [], ["CLUSTER_MACHINE_MAJORITY"], False),
        (CASES.read("spreads_primaries_again_after_failover"), ["r1"], ["CLUSTER_MACHINE_MAJORITY"], False),
    ],
)
def test_controller_reports_crowded_machines_and_topology_drift(case, stopped, warnings, has_drift):
    want, cluster = build_state(case)
    feed, observed = observe(want, cluster.observe(want), dict.fromkeys(stopped, {"is_member": True}))
    findings = compare_clusters_with_inventory({"feed": feed}, observed).findings
    assert [each.code for each in findings if not each.is_critical] == warnings
    assert bool(list_topology_drift(feed, observed)) is has_drift


def validate(want, have, stopped, confirm=()):
    """Return the controller's errors."""
    feed, observed = observe(want, have, stopped, confirm)
    return [each for each in compare_clusters_with_inventory({"feed": feed}, observed).findings if each.is_critical]


def test_cluster_check_distinguishes_a_stopped_shard_from_a_reinstalled_one():
    want, have = with_data({})
    assert validate(want, have, {host: {"is_member": True} for host in ("r1", "r4")}) == []
    reinstalled = {host: {"is_member": False} for host in ("r1", "r4")}
    assert validate(want, have, reinstalled) == [messages.Message("CLUSTER_SHARD_LOST", "r1", "0-5460")]
    assert validate(want, have, reinstalled, ["feed"]) == []


def test_new_cluster_node_is_rejected_if_it_has_keys_or_too_little_memory():
    want, cluster = build_state({"want": GROWING["want"]})
    have = ClusterState(cluster.observe(want).nodes | with_data({})[1].nodes)
    assert validate(want, have, {}) == []
    errors = validate(want, have, {"r7": {"is_member": False, "keys": 5000}})
    assert errors == [messages.Message("CLUSTER_JOINING_NODE_HAS_KEYS", "r7", 5000)]
    want.nodes[-2:] = [replace(node, maxmemory=50 << 20) for node in want.nodes[-2:]]
    assert validate(want, have, {}) == [messages.Message("CLUSTER_INSUFFICIENT_MEMORY", 50)]
