"""Members whose address is a DNS name."""

import socket

import pytest
import redis_specs
from ansible_collections.cistern.core.plugins.plugin_utils.redis import claims
from ansible_collections.cistern.core.plugins.plugin_utils.redis.check import Check, Request
from messages import Message

ADDRESSES = {"a.test": "10.0.0.1", "b.test": "10.0.0.2", "c.test": "10.0.0.3"}
MODES = ("replication", "sentinel", "cluster")


@pytest.fixture(autouse=True)
def dns(monkeypatch):
    """The controller's DNS records."""
    records = {name: [address] for name, address in ADDRESSES.items()}
    resolve = socket.getaddrinfo

    def getaddrinfo(name, port, **options):
        addresses = records.get(name) or [name]
        return [answer for each in addresses for answer in resolve(each, port, flags=socket.AI_NUMERICHOST, **options)]

    monkeypatch.setattr(socket, "getaddrinfo", getaddrinfo)
    return records


def build_check(mode, first=None, **shared):
    hosts = {**dict.fromkeys(ADDRESSES), "a.test": first}
    shared |= {"redis_mode": mode, "redis_cluster_replicas": 0, "redis_password": "long-enough-for-all"}
    return Check(redis_specs.build_inventory(hosts, **shared), Request())


def list_errors(check):
    return [each for each in check.find_problems() if each.is_critical]


@pytest.mark.parametrize("mode", MODES)
def test_members_announce_and_bind_the_address_of_their_name(mode):
    check = build_check(mode)
    assert list_errors(check) == []
    assert {node.host: node.address for node in check.deployments["cache"].nodes} == ADDRESSES
    for server in check.spec.servers:
        assert (server.address, server.bind) == (ADDRESSES[server.name], ["127.0.0.1", ADDRESSES[server.name]])


@pytest.mark.parametrize(("mode", "announced"), [("sentinel", "a.test"), ("cluster", "10.0.0.1")])
def test_name_in_redis_address_is_announced_except_in_a_cluster(mode, announced):
    instance = build_check(mode, {"redis_address": "a.test"}).spec.instances["a.test"]
    assert (instance.address, instance.bind) == (announced, ["127.0.0.1", "10.0.0.1"])


@pytest.mark.parametrize(
    ("answers", "address"), [(["127.0.1.1", "2001:db8::1", "10.0.0.1"], "10.0.0.1"), (["2001:db8::1"], "2001:db8::1")]
)
def test_prefers_ipv4_and_ignores_loopback(dns, answers, address):
    dns["a.test"] = answers
    assert build_check("replication").spec.instances["a.test"].address == address


@pytest.mark.parametrize("mode", MODES)
def test_unknown_loopback_and_ambiguous_names_cause_one_error(dns, mode):
    dns.update({"a.test": [], "b.test": ["127.0.1.1"], "c.test": ["10.0.0.3", "10.0.0.4"]})
    assert list_errors(build_check(mode)) == [Message("REDIS_ADDRESS_UNRESOLVED", *ADDRESSES, "10.0.0.4")]


@pytest.mark.parametrize(
    ("mode", "variables"),
    [
        ("standalone", {}),
        ("sentinel", {"redis_address": "10.0.0.1"}),
        ("sentinel", {"redis_address": "a.test", "redis_bind": "10.0.0.1", "redis_sentinel_bind": "10.0.0.1"}),
    ],
)
def test_controller_need_not_resolve_a_name_whose_address_is_not_needed(dns, mode, variables):
    del dns["a.test"]
    assert list_errors(build_check(mode, variables)) == []


def test_run_keeps_the_validated_address_if_the_record_changes(dns):
    registers = {"a.test": {"__redis_check": redis_specs.check(build_check("replication").inventory)}}
    dns["b.test"] = ["10.9.9.9"]
    assert build_check("replication", registers=registers).spec.instances["b.test"].address == "10.0.0.2"


def test_machine_must_have_the_resolved_address_even_with_a_wildcard_bind():
    binds = claims.list_claims(build_check("replication", redis_bind="*").spec)["a.test"].binds
    assert [address for each in binds for address in each.addresses] == ["10.0.0.1"]
