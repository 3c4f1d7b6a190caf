"""The addresses that a node admits to its Cluster bus."""

import pytest
from ansible_collections.cistern.core.plugins.module_utils.redis.cluster.sources import Sources, parse_node_addresses
from ansible_collections.cistern.core.plugins.plugin_utils.redis import cluster_bus
from ansible_collections.cistern.core.plugins.plugin_utils.redis.cluster_bus import Admission

DECLARED = {"a": ["10.0.0.1"], "b": ["10.0.0.2"], "c": ["fd00::3"]}
DIRECT = {member: sources[0] for member, sources in DECLARED.items()}
NOTHING_OBSERVED = dict.fromkeys(DECLARED, "")


def plan(seen, nodes=(), leaving=None, live=()):
    """`seen` is {member: its address as the node `a` sees it}."""
    addresses = [*DIRECT.values(), *nodes], [*DIRECT.values(), *live]
    results = {member: Sources({"a": address}, *addresses) for member, address in seen.items()}
    return cluster_bus.plan_admission("a", DECLARED, leaving or {}, results)


def test_addresses_in_the_inventory_need_no_further_rules():
    assert plan(DIRECT) == Admission(NOTHING_OBSERVED, [], is_complete=True)


def test_admits_the_translated_address_of_a_member():
    assert plan(DIRECT | {"b": "192.0.2.9"}) == Admission(NOTHING_OBSERVED | {"b": "192.0.2.9"}, [], is_complete=True)


@pytest.mark.parametrize("reply", [{}, {"c": "10.0.0.3 accept; flush ruleset"}, {"c": "0.0.0.0/0"}])
def test_member_without_a_valid_address_keeps_its_earlier_one_and_postpones_the_first_rules(reply):
    assert plan({"a": "10.0.0.1", "b": "10.0.0.2", **reply}) == Admission({"a": "", "b": ""}, [], is_complete=False)


def test_admits_a_joined_node_that_the_inventory_lacks():
    assert plan(DIRECT, ["10.0.0.4", "0.0.0.0", "not an address"]).undeclared == ["10.0.0.4"]


@pytest.mark.parametrize(
    ("source", "live", "is_complete"),
    [("10.0.0.2", ["10.0.0.4"], True), ("192.0.2.9", [], True), ("192.0.2.9", ["10.0.0.4"], False)],
)
def test_replaced_node_postpones_the_first_rules_only_while_it_runs_behind_nat(source, live, is_complete):
    admission = plan(DIRECT | {"b": source}, ["10.0.0.4"], {"old": "10.0.0.4"}, live)
    assert (admission.undeclared, admission.is_complete) == ([], is_complete)


def test_wildcard_and_loopback_bind_addresses_are_no_sources():
    bind = ["0.0.0.0", "::", "*", "-::*", "127.0.0.1", "-::1", "cache.example.com", "-10.0.0.1", "FD00::0:3"]
    assert cluster_bus.list_own_addresses(bind) == ["10.0.0.1", "fd00::3"]


def test_node_addresses_omit_nodes_without_an_address_or_in_a_handshake():
    reply = """\
1 10.0.0.1:6379@16379,cache1 myself,master - 0 0 1 connected 0-16383
2 fd00::3:6379@16379 slave,fail 1 0 0 1 disconnected
3 :0@0 master,noaddr - 0 0 2 disconnected
4 10.0.0.9:6379@16379 handshake - 0 0 0 connected
"""
    assert parse_node_addresses(reply) == ["10.0.0.1", "fd00::3"]
    assert parse_node_addresses(reply, ["fail"]) == ["10.0.0.1"]
