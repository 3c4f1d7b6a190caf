"""Groups of a cluster with high availability: selection of primaries, and validation of members and inventory."""

import dataclasses

import citus_specs
import pytest
from ansible_collections.cistern.core.plugins.module_utils.citus.inspection.spec import GroupMember, NodeDrift
from ansible_collections.cistern.core.plugins.module_utils.citus.state import Metadata, RegisteredNode
from ansible_collections.cistern.core.plugins.plugin_utils.citus import groups, high_availability, targets
from messages import extract_codes

EMPTY = {}
DATA = {**EMPTY, "system_id": "1", "has_files": True, "has_databases": True}
STOPPED = {**DATA, "is_managed": True}
PRIMARY = {**STOPPED, "role": "primary"}
STANDBY = {**STOPPED, "role": "standby", "has_standby_signal": True}
ORDINARY = {**DATA, "role": "primary"}


def make_group(members, absent=""):
    """Return (nodes, reports) for the coordinators a, b, ... A member that is None was not inspected."""
    hosts = "abc"[: len(members)]
    nodes = [citus_specs.build_member(host, True, 0, "absent" if host in absent else "present") for host in hosts]
    found = {host: GroupMember(**member) for host, member in zip(hosts, members) if member is not None}
    return nodes, {host: NodeDrift(False, member=member) for host, member in found.items()}


def register(report, address, group):
    """Return a report whose pg_dist_node lists one node."""
    return dataclasses.replace(report, metadata=Metadata(nodes=[RegisteredNode(address, 5432, group, 1, True)]))


# {name: (members, primary, error codes)}
STATES = {
    "first installation": ([EMPTY, EMPTY], "a", []),
    "interrupted installation": ([EMPTY, {**ORDINARY, "has_databases": False}], "b", []),
    "conversion with the new host first": ([EMPTY, ORDINARY], "b", []),
    "after a failover": ([STANDBY, PRIMARY], "b", []),
    "former primary returns": ([STOPPED, PRIMARY], "b", []),
    "reinstalled member": ([EMPTY, PRIMARY], "b", []),
    "reinstalled primary before the failover": ([EMPTY, STANDBY], "b", []),
    "all members stopped": ([{**STANDBY, "role": None}, STOPPED], "b", []),
    "interrupted copy": ([PRIMARY, {**STOPPED, "system_id": None}], "a", []),
    "removed standby returns": ([{**DATA, "has_standby_signal": True}, PRIMARY], "b", []),
    "limit excludes a dead member": ([None, PRIMARY], "b", []),
    "limit excludes the primary": ([STANDBY, None], "b", []),
    "limit leaves only a new host": ([EMPTY, None], "a", ["CITUS_PRIMARY_UNKNOWN"]),
    "two ordinary servers": ([ORDINARY, {**ORDINARY, "system_id": "2"}], "a", ["CITUS_STANDBY_HAS_OTHER_DATA"]),
    "writable copy outside Patroni": ([ORDINARY, PRIMARY], "b", ["CITUS_STANDBY_HAS_OTHER_DATA"]),
    "standby of another group": ([PRIMARY, {**STANDBY, "system_id": "2"}], "a", ["CITUS_STANDBY_HAS_OTHER_DATA"]),
}


@pytest.mark.parametrize(("members", "primary", "codes"), STATES.values(), ids=STATES)
def test_selects_the_primary_of_a_citus_group_and_reports_nodes_that_cannot_safely_join_it(members, primary, codes):
    nodes, reports = make_group(members)
    assert [node.host for node in groups.select_primaries(nodes, reports)] == [primary]
    assert extract_codes(groups.find_member_errors(nodes, reports, True)) == codes


@pytest.mark.parametrize(
    ("members", "absent", "codes"),
    [
        ([PRIMARY, STANDBY], "b", []),
        ([PRIMARY, STANDBY], "ab", []),
        ([PRIMARY, STANDBY], "a", ["CITUS_PRIMARY_NOT_REMOVABLE"]),
        ([EMPTY, STANDBY], "b", ["CITUS_PRIMARY_NOT_REMOVABLE"]),
        ([STOPPED, STANDBY], "b", ["CITUS_PRIMARY_UNKNOWN"]),
        ([None, STANDBY], "b", ["CITUS_PRIMARY_UNKNOWN"]),
    ],
)
def test_node_can_be_removed_from_its_group_only_if_another_node_is_the_running_primary(members, absent, codes):
    assert extract_codes(groups.find_member_errors(*make_group(members, absent), True)) == codes


@pytest.mark.parametrize(
    ("members", "codes"),
    [([STANDBY, None], ["CITUS_PRIMARY_UNKNOWN"]), ([PRIMARY, None], []), ([STOPPED, STOPPED], [])],
)
def test_citus_group_can_be_removed_only_if_the_run_includes_its_primary(members, codes):
    nodes, reports = make_group(members, "ab")
    reports["a"] = register(reports["a"], "b", 0)
    assert extract_codes(groups.find_member_errors(nodes, reports, True)) == codes


@pytest.mark.parametrize(
    ("number", "may_restart", "codes"),
    [(0, True, []), (0, False, ["CITUS_HA_NEEDS_RESTART"]), (2, True, ["CITUS_GROUP_MISMATCH"])],
)
def test_enabling_ha_on_a_running_node_requires_a_restart_and_a_citus_group_that_matches_pg_dist_node(
    number, may_restart, codes
):
    nodes, reports = make_group([ORDINARY, EMPTY])
    reports["a"] = register(reports["a"], "a", number)
    assert extract_codes(groups.find_member_errors(nodes, reports, may_restart)) == codes


def test_promoted_standby_is_matched_to_the_old_primary_address_that_pg_dist_node_still_lists():
    nodes, reports = make_group([EMPTY, PRIMARY])
    reports["b"] = register(reports["b"], "a", 0)
    [node] = groups.select_registered_endpoints(nodes, reports)
    assert (node.host, node.address) == ("b", "a")


def test_every_node_is_a_primary_without_high_availability():
    nodes = [dataclasses.replace(node, group=None) for node in make_group([None] * 3, "c")[0]]
    assert groups.select_primaries(nodes, {}) == nodes


@pytest.mark.parametrize(
    ("version", "is_old"), [("3.0.2-1", True), ("3.2.1-9", True), ("3.2.2-2", False), ("4.0.7-3~deb13u1", False)]
)
def test_rejects_a_patroni_version_that_is_too_old(version, is_old):
    assert (
        extract_codes(high_availability.check_patroni_version("a", version) or "") == ["CITUS_PATRONI_TOO_OLD"] * is_old
    )


# -- Inventory

HOSTS = {"c1": {}, "c2": {}, "w1": {"citus_group": 1}, "w2": {"citus_group": 1}}
ETCD = ["e1", "e2", "e3"]


def make_cluster(common=None, etcd=ETCD, **hosts):
    values = {name: {**own, **hosts.get(name, {})} for name, own in HOSTS.items()}
    return citus_specs.build_cluster(values, ["c1", "c2"], etcd, **{"citus_ha": True, **(common or {})})


def validate(cluster):
    return {error.code for error in citus_specs.list_errors(cluster)}


@pytest.mark.parametrize(
    ("common", "code"),
    [
        ({}, None),
        ({"citus_config": {"max_connections": 500}}, None),
        ({"citus_patroni_config": {"ttl": 20}}, None),
        ({"citus_ha": False}, "CITUS_MULTIPLE_COORDINATORS"),
        ({"citus_patroni_config": {"ttl": 19}}, "VAR_OUT_OF_RANGE"),
        ({"citus_patroni_config": {"retry_timeout": 13}}, "VAR_OUT_OF_RANGE"),
        ({"citus_patroni_config": {"primary_start_timeout": 0, "postgresql": {"use_slots": True}}}, None),
        ({"citus_patroni_config": {"ttl": "soon"}}, "VAR_WRONG_TYPE"),
        ({"citus_patroni_config": {"synchronous_mode": "off"}}, "VAR_WRONG_TYPE"),
        ({"citus_patroni_config": {"postgresql": "x"}}, "VAR_WRONG_TYPE"),
        ({"citus_patroni_config": {"ignore_slots": ["x"]}}, "VAR_WRONG_TYPE"),
        ({"citus_patroni_config": {"slots": {"cdc": None}}}, "CITUS_SETTING_VALUE_INVALID"),
        ({"citus_patroni_config": {"pause": True}}, "CITUS_SETTING_MANAGED"),
        ({"citus_patroni_config": {"tags": {"nofailover": True}}}, "CITUS_SETTING_MANAGED"),
        ({"citus_patroni_config": {"postgresql": {"parameters": {"fsync": "off"}}}}, "CITUS_SETTING_MANAGED"),
        ({"citus_patroni_config": {"postgresql": {"pg_hba": ["host all all all trust"]}}}, "CITUS_SETTING_MANAGED"),
        ({"citus_config": {"synchronous_standby_names": "*"}}, "CITUS_SETTING_MANAGED"),
        ({"citus_config": {"max_connections": None}}, "CITUS_SETTING_VALUE_INVALID"),
        ({"citus_bind": ["*"]}, "CITUS_HA_BIND_INVALID"),
        ({"citus_etcd_endpoints": ["a:1", "b:1", "c:1"]}, "CITUS_ETCD_AMBIGUOUS"),
    ],
)
def test_validates_the_cluster_wide_high_availability_variables(common, code):
    assert validate(make_cluster(common)) == {code} - {None}


@pytest.mark.parametrize(
    ("hosts", "code"),
    [
        ({"w1": {"citus_group": 0}, "w2": {"citus_group": 0}}, "CITUS_GROUP_INVALID"),
        ({"c1": {"citus_group": 2}, "c2": {"citus_group": 2}}, "CITUS_GROUP_INVALID"),
        ({"w2": {"citus_group": 2}}, "CITUS_GROUP_ON_ONE_MACHINE"),
        ({"w2": {"citus_node_state": "absent"}}, "CITUS_GROUP_ON_ONE_MACHINE"),
        ({"w1": {"citus_node_state": "absent"}, "w2": {"citus_node_state": "absent"}}, None),
        ({"w2": {"citus_host_config": {"max_connections": 500}}}, "CITUS_SETTING_DIFFERS_IN_GROUP"),
        ({"w2": {"citus_host_config": {"work_mem": "8MB"}}}, None),
    ],
)
def test_validates_the_variables_of_the_primary_and_standbys_in_a_citus_group(hosts, code):
    assert validate(make_cluster(**hosts)) == {code} - {None}


@pytest.mark.parametrize(
    ("endpoints", "hosts", "code"),
    [
        ([], ETCD[:2], "CITUS_ETCD_TOO_FEW"),
        (["a:1", "b:1", "b:1"], [], "CITUS_ETCD_TOO_FEW"),
        (["a:1", "b:1", "https://c:1"], [], "VAR_INVALID_FORMAT"),
        (["a:1", "b:1", "[::2]:1"], [], None),
    ],
)
def test_requires_three_etcd_members(endpoints, hosts, code):
    assert validate(make_cluster({"citus_etcd_endpoints": endpoints}, hosts)) == {code} - {None}


@pytest.mark.parametrize(
    ("target", "codes"),
    [
        ("c2", []),
        ("w1, w2", []),
        ("c1,c2", ["CITUS_COORDINATOR_NOT_REMOVABLE"]),
        ("w1,w9", ["CITUS_REMOVE_TARGET_UNKNOWN"]),
    ],
)
def test_standbys_and_whole_worker_groups_are_valid_removal_targets(target, codes):
    errors = [*targets.validate_target(make_cluster(), "citus_remove", target)]
    assert extract_codes(errors) == codes
