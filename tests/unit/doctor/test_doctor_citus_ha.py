"""The doctor on a Citus cluster with high availability, in which db2 and db4 are the primaries."""

import pytest
from ansible_collections.cistern.core.plugins.module_utils.citus.patroni import api
from ansible_collections.cistern.core.plugins.module_utils.doctor import citus as probe
from ansible_collections.cistern.core.plugins.module_utils.host.findings import Finding
from doctor_evidence import build_model, evaluate_changes, make_healthy_citus_groups

STOPPED = {"unit": {"active": "inactive"}, "metadata": None, "member": {"role": None, "group": None}}
NO_LEADER = {"citus": {"member": {"group": {"leader": ""}}}}


@pytest.mark.parametrize(
    ("have", "findings"),
    [
        ({}, []),
        ({"db1": {"citus": STOPPED}}, ["warning db1 CITUS_STOPPED"]),
        ({"db1": {"citus": {**STOPPED, "data": {"is_initialized": False}}}}, ["warning db1 CITUS_STOPPED"]),
        (
            {"db3": NO_LEADER, "db4": {"citus": STOPPED}},
            ["critical db4 CITUS_STOPPED", "critical db3 CITUS_NO_PRIMARY"],
        ),
        (
            {"db2": {"citus": {"topology": {"192.0.2.18 5432": {"read_only": True}}}}},
            ["critical db4 CITUS_NODE_READ_ONLY"],
        ),
        ({"db4": {"citus": {"metadata": {"group": 2}}}}, ["critical db4 CITUS_NODE_IDENTITY_MISMATCH"]),
        ({"db1": "gone", "db2": "gone"}, []),
    ],
    ids=["healthy", "stopped standby", "empty standby", "stopped primary", "read-only", "other data", "limit"],
)
def test_doctor_findings_are_based_on_the_current_primary_of_each_citus_group(have, findings):
    found, _evidence = evaluate_changes({"have": have}, make_healthy_citus_groups)
    assert [f"{each.severity.value} {each.subject} {each.code}" for each in found] == findings


@pytest.mark.parametrize(("restarts", "cause"), [(0, "CITUS_NOT_LISTENING"), (7, "CITUS_FAILED")])
def test_patroni_in_a_restart_loop_has_failed_although_its_unit_is_active(restarts, cause):
    member = {"role": None, "group": None, "api_error": "Connection refused"}
    unit = {"restarts": restarts, "journal": ["yaml.parser.ParserError"] * restarts}
    have = {"db1": {"citus": {"unit": unit, "sockets": [], "endpoints": "gone", "metadata": None, "member": member}}}
    found, _evidence = evaluate_changes({"have": have}, make_healthy_citus_groups)
    causes = [each for each in found if not each.cause]
    assert causes[0].code == cause and causes[0].remedy.endswith("cistern.core.citus")
    assert not restarts or (len(causes) == 1 and "ParserError" in str(causes[0].evidence))


@pytest.mark.parametrize(("failing", "error"), [("", None), ("/patroni", "api_error"), ("/cluster", "etcd_error")])
def test_doctor_distinguishes_a_patroni_api_failure_from_an_etcd_failure(monkeypatch, failing, error):
    def send_request(_api, _method, path):
        if path == failing:
            raise api.ApiError(Finding("CITUS_PATRONI_UNAVAILABLE", "timed out"))
        return '{"members": [{"name": "a", "role": "leader", "state": "running"}]}'

    monkeypatch.setattr(api.Api, "send_request", send_request)
    monkeypatch.setattr(probe, "run_json_query", lambda *_: False)
    server = build_model(make_healthy_citus_groups()[0], "db1").describe_probe().citus
    assert (server.unit, server.log, server.addresses) == ("patroni@17-citus.service", "", ["192.0.2.15"])
    state = probe._read_member_state(server, server.patroni)
    assert [key for key in ("api_error", "etcd_error") if getattr(state, key)] == ([error] if error else [])
    assert (state.role, state.group and state.group.leader) == ("primary", None if error else "a")


def test_doctor_suggests_starting_a_stopped_etcd_member():
    have = {host: {"etcd": {"members": {"db3": {"is_healthy": False}}}} for host in ("db1", "db2", "db3")}
    have["db3"]["etcd"]["unit"] = {"active": "inactive", "sub": "dead"}
    [finding], _evidence = evaluate_changes({"have": have}, make_healthy_citus_groups)
    assert (finding.subject, finding.remedy) == ("db3", "systemctl start cistern-etcd.service")


def test_doctor_blames_a_firewall_if_only_the_coordinator_cannot_reach_a_worker():
    have = {"db2": {"citus": {"topology": {"192.0.2.18 5432": {"reachable": False, "error": "timed out"}}}}}
    [finding], _evidence = evaluate_changes({"have": have}, make_healthy_citus_groups)
    assert (finding.code, finding.subject) == ("CITUS_NODE_UNREACHABLE", "db4") and "ufw" in str(finding.evidence)


@pytest.mark.parametrize(
    ("host", "severity", "playbook"), [("db4", "critical", "citus_switchover"), ("db3", "warning", "citus_rebuild")]
)
def test_member_with_damaged_pages_is_rebuilt_once_it_is_a_standby(host, severity, playbook):
    have = {host: {"citus": {"activity": {"checksum_failures": 2, "is_standby": host == "db3"}}}}
    [finding], _evidence = evaluate_changes({"have": have}, make_healthy_citus_groups)
    assert (finding.code, finding.severity.value) == ("CITUS_PAGES_DAMAGED", severity)
    assert finding.remedy.endswith(f"cistern.core.{playbook} -e cistern_target={host}")


def test_doctor_closes_the_connections_to_a_former_primary_that_is_still_registered():
    nodes = [
        {"address": "192.0.2.16", "port": 5432, "group": 0, "id": 1, "synced": True},
        {"address": "192.0.2.17", "port": 5432, "group": 1, "id": 2, "synced": True},
    ]
    have = {"db2": {"citus": {"metadata": {"nodes": nodes}}}}
    [finding], _evidence = evaluate_changes({"have": have}, make_healthy_citus_groups)
    assert (finding.code, finding.subject) == ("CITUS_NODE_ADDRESS_CHANGED", "db2")
    assert "ss --tcp --kill dst '[192.0.2.17]' dport = :5432" in finding.remedy
    assert "db3" in str(finding.evidence) and "citus_address" not in str(finding.evidence)


@pytest.mark.parametrize("can_close", [True, False])
def test_lock_queue_behind_a_former_primary_is_not_left_to_pg_terminate_backend(can_close):
    nodes = [
        {"address": "192.0.2.16", "port": 5432, "group": 0, "id": 1, "synced": True},
        {"address": "192.0.2.17", "port": 5432, "group": 1, "id": 2, "synced": True},
    ]
    sessions = [{"pid": 7, "seconds": 60}, {"pid": 8, "seconds": 30, "blockers": [7], "lock_seconds": 30}]
    state = {
        "metadata": {"nodes": nodes},
        "activity": {"transactions": sessions},
        "member": {"can_close_connections": can_close},
    }
    findings, _evidence = evaluate_changes({"have": {"db2": {"citus": state}}}, make_healthy_citus_groups)
    [queue] = [each for each in findings if each.code == "CITUS_LOCK_QUEUE"]
    assert "db3" in str(queue.evidence)
    assert "ss --tcp --kill dst '[192.0.2.17]'" in queue.remedy if can_close else queue.remedy == ""
