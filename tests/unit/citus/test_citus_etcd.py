"""Validation of the etcd members, the plans for the cluster and for one member, and etcd's health."""

import pytest
from ansible_collections.cistern.core.plugins.module_utils.etcd import plan
from ansible_collections.cistern.core.plugins.module_utils.etcd.options import UNIT_FILE
from ansible_collections.cistern.core.plugins.module_utils.host import certificate
from messages import extract_error_code
from ansible_collections.cistern.core.plugins.plugin_utils.citus import etcd
from ansible_collections.cistern.core.plugins.plugin_utils.common import health

CA = "/ca.crt"


def describe_members(numbers="123"):
    return [etcd.describe_member(f"e{number}", f"192.0.2.{number}", {}) for number in numbers]


def list_members(numbers="123", down=""):
    members = zip(numbers, describe_members(numbers))
    return [{**member, "id": number, "is_healthy": number not in down} for number, member in members]


def list_codes(messages):
    return [extract_error_code(text) for text in messages]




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
