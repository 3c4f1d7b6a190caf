"""The plan for one etcd member, and etcd's health."""

import pytest
from ansible_collections.cistern.core.plugins.module_utils.etcd import api, plan
from ansible_collections.cistern.core.plugins.module_utils.etcd.health import evaluate_health
from ansible_collections.cistern.core.plugins.module_utils.etcd.spec import UNIT_FILE, EtcdSpec, Peer
from ansible_collections.cistern.core.plugins.module_utils.etcd.state import EtcdState, Member
from ansible_collections.cistern.core.plugins.module_utils.etcd.steps import (
    Bootstrap,
    InstallCertificate,
    Join,
    RemoveMember,
    Restart,
    Start,
    Stop,
    WriteFile,
)
from ansible_collections.cistern.core.plugins.module_utils.host import certificate, records
from ansible_collections.cistern.core.plugins.plugin_utils.doctor import verdict
from messages import Message, extract_codes

CA = "/ca.crt"


def describe_members(numbers="123"):
    addresses = {f"e{number}": f"192.0.2.{number}" for number in numbers}
    return [Peer(name, ip, 2379, 2380, f"https://{ip}:2379", f"https://{ip}:2380") for name, ip in addresses.items()]


def list_members(numbers="123", down=""):
    peers = zip(numbers, describe_members(numbers))
    return [Member(number, peer.name, peer.peer_url, peer.client_url, number not in down) for number, peer in peers]


def build_states(want=None, unit=None, ca=None, **have):
    ownership = {"owner": "root", "group": "root", "mode": "0644"}
    found = {path: {"kind": "file", "text": "x", "mtime": 1, **ownership} for path in (CA, UNIT_FILE)}
    found[CA].update(ca or {})
    spec = {
        "name": "e1",
        "members": describe_members(),
        "bind": "192.0.2.1",
        "ports": [2379, 2380],
        "files": [{"path": path, "content": "x", **ownership} for path in found],
        "tls": {"ca": CA, "certificate": "/member.crt", "key": "/member.key"},
    }
    service = {"pid": 7, "started": 5, "enabled": "enabled", **(unit or {})}
    state = {"unit": service, "files": found, "renewal": None, "has_data": True, "members": list_members(), **have}
    return records.load(EtcdSpec, {**spec, **(want or {})}), records.load(EtcdState, state)


@pytest.mark.parametrize(
    ("changes", "steps"),
    [
        ({}, []),
        ({"unit": {"pid": 0}}, [("prepare", Start)]),
        ({"ca": {"text": "old"}}, [("prepare", WriteFile), ("restart", Restart)]),
        ({"ca": {"mtime": 9}}, [("restart", Restart)]),
        ({"renewal": certificate.EXPIRED}, [("prepare", InstallCertificate)]),
        ({"renewal": certificate.OTHER_CA}, [("certificate", InstallCertificate)]),
        ({"has_data": False, "want": {"empty": ["e1"]}}, [("prepare", Stop), ("join", Join), ("remove", RemoveMember)]),
        ({"has_data": False, "unit": {"pid": 0}, "want": {"new_cluster_id": "x"}}, [("bootstrap", Bootstrap)]),
        ({"members": list_members("1234")}, []),
        ({"members": list_members("1234"), "want": {"confirm": ["e4"]}}, [("remove", RemoveMember)]),
        ({"want": {"confirm": ["e2"]}}, []),
    ],
)
def test_etcd_member_plan_has_the_expected_steps(changes, steps):
    assert [(step.phase, type(step)) for step in plan.plan_member_changes(*build_states(**changes))] == steps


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
def test_etcd_member_problems_fail_the_run_only_if_quorum_is_lost(views, codes, fails):
    result = verdict.decide(
        [verdict.HostHealth(etcd=evaluate_health(describe_members(), view)) for view in views], False
    )
    assert (extract_codes(result.findings), bool(result.failures)) == (codes, fails)


@pytest.mark.parametrize(
    ("alarms", "expected"),
    [
        ([{"memberID": "2", "alarm": "NOSPACE"}], Message("ETCD_NO_SPACE", "NOSPACE", ["compact", "defrag", "disarm"])),
        # An alarm outlasts the member that raised it.
        ([{"memberID": "9", "alarm": "NOSPACE"}], Message("ETCD_NO_SPACE")),
        ([{"memberID": "2", "alarm": "CORRUPT"}], Message("ETCD_ALARM", "CORRUPT", "e2", "disarm")),
        # The query for alarms needs a quorum.
        (None, Message("ETCD_NO_QUORUM")),
    ],
)
def test_etcd_alarm_is_not_reported_as_a_lost_quorum(monkeypatch, alarms, expected):
    """With an alarm, /health fails on every member (checkHealth in etcd's etcdhttp package)."""
    listed = [{"ID": each.id, "name": each.name, "peerURLs": [each.peer_url]} for each in list_members()]

    def respond(_tls, _url, path, *_more):
        if path == "/health" or alarms is None:
            raise api.Rejected("503")
        return {"/v3/maintenance/alarm": {"alarms": alarms}, "/v3/cluster/member/list": {"members": listed}}[path]

    monkeypatch.setattr(api, "send_request", respond)
    [finding] = evaluate_health(describe_members(), api.list_members(build_states()[0].tls, describe_members()))
    assert finding == expected and finding.is_critical
