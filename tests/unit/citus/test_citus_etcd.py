"""Validation of the etcd members, the plans for the cluster and for one member, and etcd's health."""

import pytest
from ansible_collections.cistern.core.plugins.module_utils.etcd import plan
from ansible_collections.cistern.core.plugins.module_utils.etcd.options import UNIT_FILE
from ansible_collections.cistern.core.plugins.module_utils.host import certificate
from messages import extract_error_code
from ansible_collections.cistern.core.plugins.plugin_utils.citus import etcd
from ansible_collections.cistern.core.plugins.plugin_utils.common import health

CA = "/ca.crt"
EMPTY = {"has_data": False, "is_running": False, "differs": True, "members": []}


def describe_members(numbers="123"):
    return [etcd.describe_member(f"e{number}", f"192.0.2.{number}", {}) for number in numbers]


def list_members(numbers="123", down=""):
    members = zip(numbers, describe_members(numbers))
    return [{**member, "id": number, "is_healthy": number not in down} for number, member in members]


def list_codes(messages):
    return [extract_error_code(text) for text in messages]


def plan_cluster(changes, numbers="123", listed=None, confirm=()):
    """`changes` is {name: differences from a healthy member's report, or None if the run excludes it}."""
    healthy = {"has_data": True, "is_running": True, "differs": False, "why": "", "listen_errors": []}
    healthy |= {"version": "3.4.23-4", "release": "bookworm", "members": list_members() if listed is None else listed}
    own = {f"e{number}": changes.get(f"e{number}", {}) for number in numbers}
    reports = {name: {**healthy, **change} for name, change in own.items() if change is not None}
    result, errors = etcd.plan_cluster(describe_members(numbers), reports, list(confirm), "unique")
    return result, list_codes(errors)


def build_states(want=None, unit=None, ca=None, **have):
    files = [
        {"path": path, "content": "x", "owner": "root", "group": "root", "mode": "0644"} for path in (CA, UNIT_FILE)
    ]
    found = {file["path"]: {**file, "text": "x", "mtime": 1} for file in files}
    found[CA].update(ca or {})
    desired = {"name": "e1", "members": describe_members(), "files": files, "tls": {"ca": CA}}
    service = {"pid": 7, "started": 5, "enabled": "enabled", "reload": False, "replaced": "", **(unit or {})}
    return (
        {**desired, "confirm": [], "empty": [], "new_cluster_id": "", **(want or {})},
        {"unit": service, "files": found, "why": "", "has_data": True, "members": list_members(), **have},
    )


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
    members = [*describe_members("1"), etcd.describe_member("e9", address, values)]
    assert list_codes(etcd.validate_members(members, {"e1": "first", "e9": machine})) == codes


@pytest.mark.parametrize("changes", [{}, {"e3": None}])
def test_etcd_cluster_without_drift_needs_no_changes_even_if_a_member_is_down(changes):
    assert plan_cluster(changes, listed=list_members(down="3")) == (etcd.NO_CHANGES, [])


def test_new_etcd_cluster_is_created_if_no_member_has_data():
    result, errors = plan_cluster({"e1": EMPTY, "e2": EMPTY, "e3": EMPTY})
    assert (result["new_cluster_id"], result["empty"], result["remover"], errors) == ("unique", [], "", [])


def test_reinstalled_member_joins_the_existing_cluster():
    result, errors = plan_cluster({"e1": EMPTY}, listed=list_members(down="1"))
    assert (result["new_cluster_id"], result["empty"], result["remover"], errors) == ("", ["e1"], "e2", [])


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


@pytest.mark.parametrize(
    ("changes", "steps"),
    [
        ({}, []),
        ({"unit": {"pid": 0}}, ["prepare start"]),
        ({"ca": {"text": "old"}}, ["prepare write", "restart restart"]),
        ({"ca": {"mtime": 9}}, ["restart restart"]),
        ({"why": certificate.EXPIRED}, ["prepare certificate"]),
        ({"why": certificate.OTHER_CA}, ["certificate certificate"]),
        ({"has_data": False, "want": {"empty": ["e1"]}}, ["prepare stop", "join join", "remove remove"]),
        ({"has_data": False, "unit": {"pid": 0}, "want": {"new_cluster_id": "x"}}, ["bootstrap bootstrap"]),
        ({"members": list_members("1234")}, []),
        ({"members": list_members("1234"), "want": {"confirm": ["e4"]}}, ["remove remove"]),
        ({"want": {"confirm": ["e2"]}}, []),
    ],
)
def test_etcd_member_plan_has_the_expected_steps(changes, steps):
    assert [f"{step.phase} {step.operation}" for step in plan.plan_member_changes(*build_states(**changes))] == steps


@pytest.mark.parametrize(
    ("numbers", "down", "is_safe"), [("123", "", True), ("123", "2", False), ("123", "1", True), ("12345", "2", True)]
)
def test_etcd_member_may_restart_only_if_the_cluster_keeps_its_quorum(numbers, down, is_safe):
    assert plan.is_restart_safe(build_states()[0], list_members(numbers, down)) is is_safe


@pytest.mark.parametrize(
    ("views", "codes", "fails"),
    [
        ([list_members(), list_members()], [], False),
        ([[], list_members(down="1")], ["ETCD_MEMBER_DOWN"], False),
        ([list_members("1234")], ["ETCD_MEMBER_UNKNOWN"], False),
        ([[], []], ["ETCD_NO_QUORUM"], True),
    ],
)
def test_etcd_health_problems_fail_the_run_only_if_quorum_is_lost(views, codes, fails):
    hosts = {
        f"e{index}": {"__observed": {"etcd": {"health": plan.find_health_problems(*build_states(members=view))}}}
        for index, view in enumerate(views)
    }
    result = health.build_health_check_result(hosts, False)
    assert (list_codes(result["health"]), result.get("failed", False)) == (codes, fails)
