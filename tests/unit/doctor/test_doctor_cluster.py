"""Findings for combined faults in a Redis Cluster. Single faults are in cases/doctor/findings."""

import pytest
from doctor_cluster import HOSTS, PORTS, format_endpoint, make_healthy_cluster
from doctor_evidence import STOPPED, assert_finding, evaluate_changes

UNKNOWN_NODE = {
    "endpoint": "192.0.2.99 6379", "flags": ["master"], "primary_id": "", "epoch": 4, "connected": True, "slots": [],
}  # fmt: skip


def stopped(*hosts):
    """Return the evidence for stopped servers that their peers have flagged as failed."""
    gone = {f"id-{host}": {"flags": ["fail"], "connected": False} for host in hosts}
    have = {host: {"redis": {"node": {"entries": gone}}} for host in HOSTS}
    for host in hosts:
        silent = {each: {"connects": False} for each in (f"127.0.0.1 {PORTS[host]}", format_endpoint(host))}
        have[host] = {"redis": {**STOPPED, "node": "gone", "endpoints": silent}}
    return have


def node(host, **state):
    return {host: {"redis": {"node": state}}}


def config(**settings):
    names = {name.replace("_", "-"): value for name, value in settings.items()}
    return {host: {"redis": {"config": names}} for host in HOSTS}


def diagnose(have, want=None):
    return {
        f"{each.subject} {each.code}": each
        for each in evaluate_changes({"have": have, "want": want or {}}, make_healthy_cluster)[0]
    }


def test_doctor_reports_uncovered_slots_when_a_shard_is_stopped():
    seen = diagnose(stopped("feed2", "feed4"))
    assert set(seen) == {"feed2 REDIS_STOPPED", "feed4 REDIS_STOPPED", "feed1 CLUSTER_SLOTS_UNCOVERED"}
    finding = seen["feed1 CLUSTER_SLOTS_UNCOVERED"]
    assert_finding(finding, message=["feed", 5462, "5461-10922"], evidence=["feed2"], evidence_count=2)
    assert "cluster-require-full-coverage" not in str(finding.evidence)


@pytest.mark.parametrize(
    "primary",
    [{"state": "unreachable", "redis": "gone"}, {"needs_redis_py": ["redis"], "redis": "gone"}],
    ids=["dead", "reinstalled"],
)
def test_doctor_prints_the_promotion_of_a_replica_without_a_primary(primary):
    have = stopped("feed2") | {"feed2": primary}
    have["feed4"]["redis"]["later"] = {"master_link_status": "down"}
    seen = diagnose(have)
    assert_finding(
        seen["feed4 REDIS_REPLICA_NOT_PROMOTED"], evidence=[["redis_switchover_to=feed4", "cistern_confirm=feed2"]]
    )
    assert not [name for name in seen if name.endswith("CLUSTER_BUS_BLOCKED")]


def test_doctor_names_the_wrong_clock_of_the_replica_to_promote():
    have = stopped("feed2")
    have["feed4"]["redis"]["later"] = {"master_link_status": "down"}
    have["feed4"]["clock"] = {"least": 7200, "most": 7201}
    assert_finding(diagnose(have)["feed4 REDIS_REPLICA_NOT_PROMOTED"], evidence=["cistern_confirm=feed2,feed4"])


def test_doctor_suggests_no_promotion_while_the_start_guard_of_the_primary_waits():
    have = stopped("feed2")
    unit = {"active": "activating", "sub": "start-pre", "journal": ["REDIS_START_DELAYED"], "log": ["old"]}
    have["feed2"]["redis"] = {**STOPPED, "unit": {**STOPPED["unit"], **unit}}
    have["feed4"]["redis"]["later"] = {"master_link_status": "down"}
    seen = diagnose(have)
    assert_finding(seen["feed2 REDIS_STOPPED"], evidence=["REDIS_START_DELAYED"])
    assert "feed4 REDIS_REPLICA_NOT_PROMOTED" not in seen


def test_doctor_reports_unserved_slots_as_the_root_cause_and_omits_the_clusterdown_finding():
    have = stopped("feed2", "feed4")
    for host in ("feed1", "feed3", "feed5", "feed6"):
        have[host]["redis"]["node"]["ok"] = False
        have[host]["redis"]["config"] = {"cluster-require-full-coverage": "yes"}
    seen = diagnose(have)
    assert_finding(seen["feed1 CLUSTER_SLOTS_UNCOVERED"], evidence=["cluster-require-full-coverage"])
    assert not [name for name in seen if name.endswith("CLUSTER_STATE_FAIL")]


def test_doctor_reports_the_stopped_services_and_uncovered_slots_if_the_whole_cluster_is_stopped():
    assert set(diagnose(stopped(*HOSTS))) == {
        "feed1 CLUSTER_SLOTS_UNCOVERED",
        *(f"{host} REDIS_STOPPED" for host in HOSTS),
    }


def test_doctor_ignores_the_cluster_view_of_an_isolated_node():
    others = {f"id-{host}": {"flags": ["fail?"], "connected": False} for host in HOSTS if host != "feed3"}
    cut_off = {"id-feed3": {"flags": ["master", "fail"], "connected": False}}
    have = {host: {"redis": {"node": {"entries": cut_off}}} for host in HOSTS}
    have.update(node("feed3", ok=False, entries=others))
    assert set(diagnose(have)) == {"feed1 CLUSTER_BUS_BLOCKED", "feed3 CLUSTER_STATE_FAIL"}


@pytest.mark.parametrize(("address", "known"), [("feed6.example.com", True), ("192.0.2.23", False)])
def test_unresponsive_node_with_dns_name_is_not_reported_as_unknown(address, known):
    """Its peers list it by IP address, which is not in the inventory."""
    have = stopped("feed6")
    for host in HOSTS[:5]:
        have[host]["redis"]["node"]["entries"]["id-feed6"] = {"endpoint": "192.0.2.99 6380", "flags": ["slave"]}
    seen = diagnose(have, {"hosts": {"feed6": {"redis_address": address}}})
    assert ("feed1 CLUSTER_UNKNOWN_NODE" in seen) is not known


def test_doctor_reports_a_single_finding_when_a_node_outside_the_inventory_owns_slots():
    taken = {"id-unknown": {**UNKNOWN_NODE, "slots": ["0-5460"]}}
    assert set(diagnose(node("feed1", entries=taken))) == {"feed1 CLUSTER_UNKNOWN_NODE"}


def test_doctor_reports_an_exposed_cluster_bus_if_redis_was_built_without_tls():
    assert "feed1 CLUSTER_BUS_OPEN" in diagnose(config(tls_cluster="gone"))


def test_doctor_checks_the_loaded_firewall_rules_to_decide_if_the_cluster_bus_is_protected():
    opened = config(tls_cluster="no")
    assert "feed1 CLUSTER_BUS_OPEN" in diagnose(opened, {"hosts": {host: {"cistern_firewall": True} for host in HOSTS}})
    for host in opened:
        opened[host]["machine"] = {"firewalled_ports": [6379, 16379, 16380]}
    assert diagnose(opened) == {}


def test_doctor_reports_chained_replica_in_a_cluster():
    wrong = {"feed4": {"redis": {"later": {"master_host": "192.0.2.22", "master_port": 6380}}}}
    assert set(diagnose(wrong)) == {"feed4 REDIS_REPLICA_DETACHED"}


def test_doctor_reports_broken_replication_link_in_a_cluster():
    assert set(diagnose({"feed4": {"redis": {"later": {"master_link_status": "down"}}}})) == {
        "feed4 REDIS_REPLICA_LINK_DOWN"
    }
