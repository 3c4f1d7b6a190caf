"""With default settings, only members reach the Cluster bus. The tests depend on each other and run in order."""

import re
import socket

import apt_archive
import pytest
import redis
from messages import Message, extract_messages
from projects import Project
from waiting import wait_for

PORT, BUS_PORT = 6390, 16390
PASSWORD = "a-password-of-the-cluster"
VARIABLES = {
    "redis_password": PASSWORD,
    "redis_mode": "cluster",
    "redis_cluster_replicas": 0,
    "redis_deployment": "feed",
    "redis_instance": "feed",
    "redis_port": PORT,
    "redis_config": {"maxmemory": "32mb"},
}
PLAY = {"hosts": "cache_servers", "become": True, "gather_facts": False, "roles": ["cistern.core.redis"]}


@pytest.fixture(scope="module")
def hosts(inventory):
    return apt_archive.read_hosts(inventory, "cache_servers")


@pytest.fixture(scope="module")
def run(tmp_path_factory, inventory):
    project = Project(tmp_path_factory.mktemp("cluster_bus"), inventory, {})

    def run_play(*options, fails=False, **variables):
        return project.run([{**PLAY, "vars": VARIABLES | variables}], *options, fails=fails)

    return run_play


def is_bus_open(host):
    """Whether the controller, which is no member, can connect."""
    with socket.socket() as connection:
        return connection.connect_ex((host.address, BUS_PORT)) == 0


def has_all_links(host):
    nodes = redis.Redis(host.address, PORT, password=PASSWORD, protocol=2).cluster("nodes")
    return [node["connected"] for node in nodes.values()] == [True] * 3


def change_source_address(hosts, address):
    """Make the last host connect to the others from an address that is not in the inventory."""
    *others, last = hosts
    last.run(f"ip address add {address}/32 dev eth0")
    for other in others:
        last.run(f"ip route replace {other.address} dev eth0 src {address}")


@pytest.fixture(scope="module", autouse=True)
def other_source_address(hosts):
    change_source_address(hosts, "10.213.19.113")
    yield
    for other in hosts[:-1]:
        hosts[-1].run(f"ip route delete {other.address}")


def test_disabled_firewall_leaves_the_bus_open_with_a_warning(run, hosts):
    assert Message("CLUSTER_BUS_UNPROTECTED") in extract_messages(run(cistern_firewall=False))
    assert all(map(is_bus_open, hosts))


def test_run_fails_if_nftables_cannot_be_installed(run, hosts):
    pin = "/etc/apt/preferences.d/no-nftables"
    hosts[0].run(f"dpkg --remove nftables; printf 'Package: nftables\\nPin: version *\\nPin-Priority: -1\\n' > {pin}")
    try:
        assert Message("CLUSTER_BUS_UNPROTECTED", "cannot install") in extract_messages(
            run("--limit", "h1", fails=True)
        )
    finally:
        hosts[0].run(f"rm {pin}")


def test_first_rules_wait_until_all_members_are_in_the_run(run, hosts):
    assert Message("CLUSTER_BUS_UNPROTECTED", "h1") in extract_messages(run("--limit", "h1"))
    assert is_bus_open(hosts[0])


def test_one_run_closes_the_bus_without_a_restart_and_admits_a_member_with_another_source_address(run, hosts):
    pids = [host.run("pidof redis-server") for host in hosts]
    assert Message("CLUSTER_BUS_UNPROTECTED") not in extract_messages(run())
    assert not any(map(is_bus_open, hosts)) and pids == [host.run("pidof redis-server") for host in hosts]
    hosts[-1].run("systemctl restart redis-server@feed")
    wait_for(lambda: all(map(has_all_links, hosts)))
    assert not re.search("changed=[1-9]", run())


def test_rules_return_after_nftables_has_flushed_them(run, hosts):
    for operation in ("start", "reload"):
        hosts[0].run(f"systemctl {operation} nftables")
        wait_for(lambda: not is_bus_open(hosts[0]))
    hosts[0].run("nft flush ruleset")
    assert is_bus_open(hosts[0])
    run("--limit", "h1")
    assert not is_bus_open(hosts[0])
    hosts[-1].run("systemctl restart redis-server@feed")
    wait_for(lambda: all(map(has_all_links, hosts)))


def test_run_admits_a_member_whose_source_address_has_changed(run, hosts):
    change_source_address(hosts, "10.213.19.123")
    hosts[-1].run("systemctl restart redis-server@feed")
    assert not has_all_links(hosts[-1])
    run()
    wait_for(lambda: all(map(has_all_links, hosts)))


def test_disabling_the_firewall_removes_the_rules(run, hosts):
    run(cistern_firewall=False)
    assert all(map(is_bus_open, hosts))
    assert hosts[0].run("find /etc /var/lib/cistern -path '*cluster-bus*' ! -type d") == ""
