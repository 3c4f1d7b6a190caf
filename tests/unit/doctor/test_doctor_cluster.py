"""What the doctor finds of a Redis Cluster where several things come together; each by itself has its case file."""

import pytest
from ansible_collections.cistern.core.plugins.plugin_utils.redis import advisories
from doctor_cluster import HOSTS, PORTS, endpoint, usual
from doctor_evidence import STOPPED, assert_finding, judged
from messages import Message

STRANGER = {
    "endpoint": "192.0.2.99 6379", "flags": ["master"], "of": "", "epoch": 4, "linked": True, "slots": [],
}  # fmt: skip


def stopped(*hosts):
    """These servers do not run, and the others hold them for failed."""
    gone = {f"id-{host}": {"flags": ["fail"], "linked": False} for host in hosts}
    have = {host: {"redis": {"node": {"knows": gone}}} for host in HOSTS}
    for host in hosts:
        silent = {each: {"connects": False} for each in (f"127.0.0.1 {PORTS[host]}", endpoint(host))}
        have[host] = {"redis": {**STOPPED, "node": "gone", "endpoints": silent}}
    return have


def node(host, **state):
    return {host: {"redis": {"node": state}}}


def config(**settings):
    names = {name.replace("_", "-"): value for name, value in settings.items()}
    return {host: {"redis": {"config": names}} for host in HOSTS}


def found(have, want=None):
    return {f"{each.host} {each.id}": each for each in judged({"have": have, "want": want or {}}, usual)[0]}


def test_a_shard_that_is_down_is_what_clients_lack():
    seen = found(stopped("feed2", "feed4"))
    assert set(seen) == {"feed2 redis-stopped", "feed4 redis-stopped", "feed1 cluster-slots-unserved"}
    finding = seen["feed1 cluster-slots-unserved"]
    assert_finding(finding, message=[5462, "5461-10922", "feed"], evidence=["feed2"], evidence_count=2)
    assert "cluster-require-full-coverage" not in str(finding.evidence)


def test_where_all_slots_have_to_be_there_the_others_are_refused_too():
    have = stopped("feed2", "feed4")
    for host in ("feed1", "feed3", "feed5", "feed6"):
        have[host]["redis"]["node"]["ok"] = False
        have[host]["redis"]["config"] = {"cluster-require-full-coverage": "yes"}
    seen = found(have)
    assert_finding(seen["feed1 cluster-slots-unserved"], evidence=["cluster-require-full-coverage"])
    assert not [name for name in seen if name.endswith("cluster-down")]


def test_a_cluster_of_which_nobody_answers_is_left_to_its_services():
    assert set(found(stopped(*HOSTS))) == {f"{host} redis-stopped" for host in HOSTS}


def test_one_that_is_cut_off_says_more_of_itself_than_of_the_others():
    others = {f"id-{host}": {"flags": ["fail?"], "linked": False} for host in HOSTS if host != "feed3"}
    cut_off = {"id-feed3": {"flags": ["master", "fail"], "linked": False}}
    have = {host: {"redis": {"node": {"knows": cut_off}}} for host in HOSTS}
    have.update(node("feed3", ok=False, knows=others))
    assert set(found(have)) == {"feed1 cluster-bus-blocked", "feed3 cluster-down"}


def test_two_servers_with_one_nodes_conf_are_told():
    finding = found(node("feed5", id="id-feed4"))["feed4 cluster-foreign"]
    assert finding.message == Message("CLUSTER_DUPLICATE_NODE_ID", "feed4", "feed5")


@pytest.mark.parametrize(("address", "known"), [("feed6.example.com", True), ("192.0.2.23", False)])
def test_a_node_that_does_not_answer_is_no_stranger_where_its_address_is_a_name(address, known):
    """The others know it by its number, which the inventory does not have."""
    want, _evidence = usual()
    nodes = want["deployments"]["feed"]["nodes"]
    nodes[5] = {**nodes[5], "address": address, "endpoint": f"{address} 6380"}
    have = stopped("feed6")
    for host in HOSTS[:5]:
        have[host]["redis"]["node"]["knows"]["id-feed6"] = {"endpoint": "192.0.2.99 6380", "flags": ["slave"]}
    seen = found(have, {"deployments": {"feed": {"nodes": nodes}}})
    assert ("feed1 cluster-stranger" in seen) is not known


def test_a_primary_that_a_stranger_took_slots_from_has_its_replica_still():
    taken = {"id-stranger": {**STRANGER, "slots": ["0-5460"]}}
    assert set(found(node("feed1", knows=taken))) == {"feed1 cluster-stranger"}


def test_a_server_without_tls_has_an_open_bus():
    assert "feed1 cluster-bus-open" in found(config(tls_cluster="gone"))


def test_a_bus_is_closed_by_the_rules_that_are_loaded_and_not_by_those_of_the_inventory():
    want = usual()[0]["deployments"]["feed"]
    guarded = {**want, "nodes": [{**each, "guarded": True} for each in want["nodes"]]}
    opened = config(tls_cluster="no")
    assert "feed1 cluster-bus-open" in found(opened, {"deployments": {"feed": guarded}})
    for host in opened:
        opened[host]["machine"] = {"guarded": [6379, 16379, 16380]}
    assert found(opened) == {}


def test_a_replica_that_follows_a_replica_is_found_as_elsewhere():
    wrong = {"feed4": {"redis": {"later": {"master_host": "192.0.2.22", "master_port": 6380}}}}
    assert set(found(wrong)) == {"feed4 replication-wrong-primary"}


def test_a_replica_without_link_is_found_as_elsewhere():
    assert set(found({"feed4": {"redis": {"later": {"master_link_status": "down"}}}})) == {
        "feed4 replication-link-down"
    }


def test_a_hole_of_the_bus_is_told_where_others_reach_it():
    """Its distribution has closed all but that, so that an upgrade would not help."""
    closed = [each["id"] for each in advisories.load()["advisories"] if each["id"] != "CVE-2026-92925"]
    package = {"version": "5:8.0.2-3+deb13u3", "offered": "", "closed": closed}
    have = {HOSTS[0]: {"redis": {"package": package}}}
    assert found(have) == {}
    have[HOSTS[0]]["redis"]["config"] = {"tls-cluster": "no"}
    assert found(have)[f"{HOSTS[0]} redis-holes"].fix == "nft list ruleset"
    have[HOSTS[0]]["machine"] = {"guarded": [16379]}
    assert found(have) == {}
