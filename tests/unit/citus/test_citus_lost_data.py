"""Refusals before a run changes any node, because a node has lost its data or holds other data."""

import citus_specs
import pytest
from ansible_collections.cistern.core.plugins.module_utils.citus import membership
from ansible_collections.cistern.core.plugins.module_utils.citus.inspection.spec import (
    CitusObservation,
    ClusterDrift,
    GroupMember,
    NodeDrift,
)
from ansible_collections.cistern.core.plugins.module_utils.citus.state import COORDINATOR, Metadata, Topology
from ansible_collections.cistern.core.plugins.module_utils.host import records
from ansible_collections.cistern.core.plugins.module_utils.host.facts import Facts
from ansible_collections.cistern.core.plugins.module_utils.host.findings import Finding
from ansible_collections.cistern.core.plugins.plugin_utils.citus.data_safety import (
    Maintain,
    Provision,
    check_for_lost_data,
)
from messages import Message, parse_expected_messages

HOSTS = ("c", "w1", "w2")
PLACEMENTS = {"0": "1", "1": "1 2 3", "2": "1 4 5"}
EMPTY, STOPPED, EXCLUDED = Metadata(), None, "excluded"


def member(group, addresses=HOSTS, **changes):
    nodes = [
        {"address": name, "port": 5432, "group": n, "id": n + 1, "synced": True} for n, name in enumerate(addresses)
    ]
    shards = {"placements": PLACEMENTS, "sole_copies": {"1": 2, "2": 2}, "shard_tables": PLACEMENTS.get(str(group), "")}
    return records.load(Metadata, {"group": group, "nodes": nodes, **shards, **changes})


def check(changes, step=Provision, confirm=(), absent=()):
    metadata = {host: member(group) for group, host in enumerate(HOSTS)} | changes
    nodes = [citus_specs.build_member(host, state="absent" if host in absent else "present") for host in metadata]
    reports = {host: NodeDrift(False, metadata=each) for host, each in metadata.items() if each != EXCLUDED}
    observed = {host: CitusObservation(Facts(), node=report) for host, report in reports.items()}
    return check_for_lost_data(nodes, observed, step(), confirm)


CLUSTERS = {
    "intact": ({}, []),
    "new cluster": (dict.fromkeys(HOSTS, EMPTY), []),
    "all stopped": (dict.fromkeys(HOSTS, STOPPED), []),
    "new worker": ({"w3": EMPTY, "w1": STOPPED}, []),
    "removed worker returns": ({"w3": member(3)}, []),
    "limit to intact worker": ({"c": EXCLUDED, "w2": EXCLUDED}, []),
    "empty worker": ({"w1": EMPTY}, [["CITUS_NODE_DATA_LOST", 2, "cistern_confirm=w1"]]),
    "empty coordinator": ({"c": EMPTY, "w1": STOPPED}, [["CITUS_COORDINATOR_DATA_LOST", "w2", "cistern_confirm=c"]]),
    "stopped workers": ({"c": EMPTY, "w1": STOPPED, "w2": EMPTY}, [["CITUS_MEMBERSHIP_UNKNOWN", "c", "w1"]]),
    "stopped coordinator": ({"c": STOPPED, "w1": EMPTY}, [["CITUS_MEMBERSHIP_UNKNOWN", "w1"]]),
    "limit to empty worker": ({"c": EXCLUDED, "w1": EMPTY}, [["CITUS_MEMBERSHIP_UNKNOWN", "w1"]]),
    "limit to empty coordinator": ({"c": EMPTY, "w1": EXCLUDED, "w2": EXCLUDED}, ["CITUS_MEMBERSHIP_UNKNOWN"]),
    "swapped workers": ({"w1": member(2), "w2": member(1)}, ["CITUS_NODE_IDENTITY_MISMATCH"] * 2),
    "swapped coordinator": ({"c": member(1), "w1": member(0)}, [["CITUS_NODE_IDENTITY_MISMATCH", "c", 0]]),
    "foreign worker added": ({"w3": member(1, ["x", "w3"])}, [["CITUS_NODE_FOREIGN", "w3", "x 5432"]]),
    "foreign worker in place": ({"w1": member(1, ["x", "y"])}, [["CITUS_NODE_FOREIGN", "w1"]]),
    "unregistered worker with shards": ({"w3": member(3, sole_copies={"3": 1})}, [["CITUS_NODE_FOREIGN", "w3"]]),
    "copy of the coordinator added": ({"w3": member(0)}, [["CITUS_NODE_FOREIGN", "w3"]]),
    "moved worker": ({"w2": EXCLUDED, "w3": member(2)}, [["CITUS_NODE_ADDRESS_CHANGED", "(3, 'w3', 5432)"]]),
}


@pytest.mark.parametrize(("changes", "errors"), CLUSTERS.values(), ids=CLUSTERS)
def test_detects_citus_nodes_that_were_wiped_or_swapped_or_belong_to_another_cluster(changes, errors):
    assert check(changes) == (parse_expected_messages(errors), [])


@pytest.mark.parametrize("host", ["c", "w1"])
def test_data_loss_confirmation_applies_only_to_the_named_host(host):
    assert check({host: EMPTY}, confirm=[host]) == ([], [host])
    assert check({host: EMPTY}, confirm=["w2", "chat"])[0]
    assert check({host: EMPTY}, Maintain, [host], absent=["w1", "w2"])[0]


def test_missing_shard_blocks_maintenance_operations_but_not_provisioning():
    damaged = {"w1": member(1, shard_tables="1 2")}
    assert check(damaged) == check(damaged, Maintain, absent=HOSTS) == ([], [])
    assert check(damaged, Maintain)[0] == [Message("CITUS_SHARDS_MISSING", "w1", 3)]


def test_shard_that_a_rebalance_moves_while_the_nodes_are_read_is_not_missing():
    moved, rebalancing = member(1, shard_tables="1 2", placements={"1": "1 2"}), member(0, is_rebalancing=True)
    assert check({"c": rebalancing, "w1": moved}, Maintain) == ([], [])
    missing = [Message("CITUS_SHARDS_MISSING", "w1", 3)]
    assert check({"w1": moved}, Maintain)[0] == missing
    assert check({"c": rebalancing, "w1": member(1, shard_tables="1 2")}, Maintain)[0] == missing


def test_refusal_to_create_a_database_cluster_applies_only_to_a_primary():
    refusals = [Finding("CITUS_DATA_DIR_MISSING", "is missing"), Finding("CITUS_DATA_DIR_CHANGED", "has moved")]
    nodes = [citus_specs.build_member(host, True, 0) for host in ("c1", "c2")]
    for refusing, expected in (("c1", refusals), ("c2", refusals[1:])):
        reports = {
            host: NodeDrift(True, refused=refusals * (host == refusing), member=GroupMember(role, is_managed=True))
            for host, role in (("c1", "primary"), ("c2", None))
        }
        observed = {host: CitusObservation(Facts(), node=report) for host, report in reports.items()}
        assert check_for_lost_data(nodes, observed, Provision(), []) == (expected, [])


@pytest.mark.parametrize("replaces_data", [False, True])
def test_refusals_of_the_coordinator_apply_unless_it_awaits_a_restore(replaces_data):
    refusals, node = [Finding("CITUS_NODE_DATA_LOST", "is empty")], NodeDrift(True, replaces_data=replaces_data)
    observed = {"c": CitusObservation(Facts(), node=node, cluster=ClusterDrift(True, refused=refusals))}
    found = check_for_lost_data([citus_specs.build_member("c", True)], observed, Provision(), [])
    assert found == (([], ["c"]) if replaces_data else (refusals, []))


@pytest.mark.parametrize(("worker", "errors"), [(STOPPED, ["CITUS_MEMBERSHIP_UNKNOWN"]), (EXCLUDED, [])])
def test_absent_worker_may_hold_the_cluster_only_if_it_was_observed(worker, errors):
    assert check({"c": EMPTY, "w1": EMPTY, "w2": worker}, absent=["w2"]) == (parse_expected_messages(errors), [])


@pytest.mark.parametrize(("shards", "expected"), [("1 2 3", True), ("1 2", False)])
def test_cluster_is_intact_only_if_its_workers_have_their_shards(shards, expected):
    topology = Topology(metadata={COORDINATOR: member(0), "w1 5432": member(1, shard_tables=shards)})
    assert membership.are_all_nodes_up_with_their_shards(topology) is expected
