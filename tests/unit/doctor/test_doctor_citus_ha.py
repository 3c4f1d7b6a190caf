"""The doctor on a Citus cluster with high availability, in which db2 and db4 are the primaries."""

import local_role
import pytest
from ansible_collections.cistern.core.plugins.module_utils.citus.patroni import api
from ansible_collections.cistern.core.plugins.module_utils.doctor import citus as probe
from ansible_collections.cistern.core.plugins.plugin_utils.doctor import expected
from doctor_evidence import evaluate_changes, make_healthy_citus_groups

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
            ["critical db3 CITUS_NO_PRIMARY", "critical db4 CITUS_STOPPED"],
        ),
        ({"db2": {"citus": {"nodes": {"192.0.2.18 5432": {"reply": "on"}}}}}, ["critical db4 CITUS_NODE_READ_ONLY"]),
        ({"db4": {"citus": {"metadata": {"group": 2}}}}, ["critical db4 CITUS_NODE_IDENTITY_MISMATCH"]),
        ({"db1": "gone", "db2": "gone"}, []),
    ],
    ids=["healthy", "stopped standby", "empty standby", "stopped primary", "read-only", "other data", "limit"],
)
def test_doctor_findings_are_based_on_the_current_primary_of_each_citus_group(have, findings):
    found, _evidence = evaluate_changes({"have": have}, make_healthy_citus_groups)
    assert [f"{each.severity} {each.subject} {each.code}" for each in found] == findings


@pytest.mark.parametrize(("failing", "error"), [("", None), ("/patroni", "api_error"), ("/cluster", "etcd_error")])
def test_doctor_distinguishes_a_patroni_api_failure_from_an_etcd_failure(monkeypatch, failing, error):
    def send_request(_want, _method, path):
        if path == failing:
            raise api.ApiError("[CITUS_PATRONI_UNAVAILABLE] timed out")
        return '{"members": [{"name": "a", "role": "leader", "state": "running"}]}'

    monkeypatch.setattr(api, "send_request", send_request)
    monkeypatch.setattr(probe, "run_json_query", lambda *_: "primary")
    variables = local_role.resolve_host_variables("doctor", "a", {"a": {"ansible_host": "192.0.2.1", "citus_ha": True}})
    want = expected.describe_expected_citus_node(variables)
    assert (want["unit"], want["log"], want["addresses"]) == ("patroni@17-citus.service", "", ["192.0.2.1"])
    state = probe._read_member_state(want)
    assert [key for key in ("api_error", "etcd_error") if state[key]] == ([error] if error else [])
    assert (state["group"] or {}).get("leader") == (None if error else "a")
