"""Validation of the etcd members, and the plan for the etcd cluster as a whole."""

import citus_specs
import pytest
from ansible_collections.cistern.core.plugins.module_utils.citus.inspection.spec import EtcdDrift
from ansible_collections.cistern.core.plugins.module_utils.etcd.state import Member
from ansible_collections.cistern.core.plugins.plugin_utils.citus import etcd, spec
from ansible_collections.cistern.core.plugins.plugin_utils.citus.result import EtcdPlan

EMPTY = {"has_data": False, "is_running": False, "differs": True, "members": []}


def describe_peers(numbers="123"):
    return [spec.EtcdMember(f"e{number}", f"192.0.2.{number}", 2379, 2380, 2381).peer for number in numbers]


def list_members(numbers="123", down=""):
    return [
        Member(number, peer.name, peer.peer_url, peer.client_url, is_healthy=number not in down)
        for number, peer in zip(numbers, describe_peers(numbers))
    ]


def plan_cluster(changes, numbers="123", listed=None, confirm=()):
    """`changes` is {name: differences from a healthy member's report, or None if the run excludes it}."""
    healthy = {"has_data": True, "is_running": True, "differs": False, "version": "3.4.23-4"}
    healthy["members"] = list_members() if listed is None else listed
    reports, errors = {}, []
    for name in (f"e{number}" for number in numbers):
        if (change := changes.get(name, {})) is not None:
            fields = {**healthy, **change}
            release = fields.pop("release", "bookworm")
            reports[name] = EtcdDrift(**fields)
            errors += etcd.check_host(name, reports[name], release)
    result, refusals = etcd.plan_cluster(describe_peers(numbers), reports, confirm, "unique")
    return result, [error.code for error in errors + refusals]


@pytest.mark.parametrize(
    ("address", "values", "machine", "codes"),
    [
        ("2001:db8::9", {}, "other", []),
        ("192.0.2.9", {}, "first", ["ETCD_MEMBERS_SHARE_MACHINE"]),
        ("192.0.2.1", {}, "other", ["ETCD_MEMBERS_SHARE_MACHINE"]),
        ("127.0.0.1", {}, "other", ["ETCD_ADDRESS_INVALID"]),
        ("192.0.2.9", {"etcd_peer_port": "2379"}, "other", ["VAR_OUT_OF_RANGE"]),
    ],
)
def test_validates_the_addresses_ports_and_machines_of_etcd_members(address, values, machine, codes):
    hosts = {
        "e1": {"ansible_host": "first", "etcd_address": "192.0.2.1"},
        "e9": {"ansible_host": machine, "etcd_address": address, **values},
    }
    inventory = citus_specs.build_inventory(hosts, etcd=hosts, citus_ha=True)
    assert [
        error.code for error in etcd.validate_members(spec.read_cluster(inventory).etcd_members, inventory)
    ] == codes


@pytest.mark.parametrize("changes", [{}, {"e3": None}])
def test_etcd_cluster_without_drift_needs_no_changes_even_if_a_member_is_down(changes):
    assert plan_cluster(changes, listed=list_members(down="3")) == (EtcdPlan(), [])


def test_new_etcd_cluster_is_created_if_no_member_has_data():
    result, errors = plan_cluster({"e1": EMPTY, "e2": EMPTY, "e3": EMPTY})
    assert (result.new_cluster_id, result.empty, result.remover, errors) == ("unique", [], "", [])


def test_reinstalled_member_joins_the_existing_cluster():
    result, errors = plan_cluster({"e1": EMPTY}, listed=list_members(down="1"))
    assert (result.new_cluster_id, result.empty, result.remover, errors) == ("", ["e1"], "e2", [])


@pytest.mark.parametrize(
    ("changes", "listed", "code"),
    [
        ({"e1": EMPTY, "e2": EMPTY, "e3": None}, [], "ETCD_MEMBERS_EXCLUDED"),
        ({"e1": EMPTY, "e2": EMPTY}, [], "ETCD_NO_QUORUM"),
        ({}, list_members("12"), "ETCD_MEMBER_MISMATCH"),
        ({"e1": {"listen_errors": ["in use"]}}, None, "ETCD_PORT_UNAVAILABLE"),
        ({"e1": {"version": "3.3.25+dfsg-7"}}, None, "ETCD_TOO_OLD"),
        ({"e1": {"version": "", "release": "jammy"}}, None, "ETCD_TOO_OLD"),
    ],
)
def test_unsafe_etcd_changes_are_refused_during_planning(changes, listed, code):
    assert plan_cluster(changes, listed=listed)[1] == [code]


@pytest.mark.parametrize(("confirm", "codes"), [([], ["ETCD_JOIN_BLOCKED"]), (["e3"], [])])
def test_replacing_a_dead_member_needs_confirmation(confirm, codes):
    assert plan_cluster({"e4": EMPTY}, "124", list_members(down="3"), confirm)[1] == codes
