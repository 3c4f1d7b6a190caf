"""The allowed sources of each port, and the open connections that new rules would block."""

import dataclasses
import runpy

import pytest
from ansible_collections.cistern.core.plugins.plugin_utils.common import role_files
from ansible_collections.cistern.core.plugins.plugin_utils.firewall import port_rules, spec
from ansible_collections.cistern.core.plugins.plugin_utils.firewall.spec import Port
from local_role import resolve_host_variables
from messages import Message

REDIS, BUS, CITUS = Port("redis_port", 6379), Port("cluster-port", 16379), Port("citus_port", 5432)


def host(name, address, *ports, callers=(), networks=None, cistern_firewall=True, **values):
    variables = resolve_host_variables("firewall", name, {name: values})
    return spec.Host(
        name=name,
        machine=(address, 22),
        addresses=[address],
        ports=[
            dataclasses.replace(port, clients=list(callers), networks=(networks or {}).get(port.variable, []))
            for port in ports
        ],
        is_enabled=cistern_firewall,
        settings=spec.read_settings(variables),
        declared=variables.inventory.read(name, "firewall", ("firewall_",)),
    )


def allowed_sources(hosts, name="a"):
    """Return {port: allowed networks} for the machine of a host."""
    found = port_rules.build_port_rules(hosts, [each.name for each in hosts])
    return {rule.port: rule.networks for rule in found[name].protected_ports}


def test_firewall_omits_networks_that_another_one_contains():
    allow = ["10.0.0.0/24", "10.0.0.0/8", "10.255.255.255", "11.0.0.0", "9.255.255.255", "::1"]
    hosts = [
        host("a", "192.0.2.1", REDIS, firewall_allow=allow),
        host("b", "192.0.2.2", CITUS, networks={"citus_port": ["all", *allow]}),
    ]
    assert allowed_sources(hosts) == {6379: {"ip": ["9.255.255.255", "10.0.0.0/8", "11.0.0.0"], "ip6": ["::1"]}}
    assert allowed_sources(hosts, "b") == {5432: {"ip": ["0.0.0.0/0"], "ip6": ["::/0"]}}


def test_firewall_admits_peers_and_the_configured_networks():
    allow = ["198.51.100.0/24", "198.51.100.7", "2001:db8::/32"]
    hosts = [
        host("a", "192.0.2.1", REDIS, BUS, callers="abc", firewall_allow=allow),
        host("b", "192.0.2.2"),
        host("c", "db.example.com", firewall_source_addresses=["192.0.2.3", "192.0.2.4"]),
        host("d", "192.0.2.9"),
    ]
    assert port_rules.validate_firewall_variables(hosts) == []
    peers = ["192.0.2.2", "192.0.2.3", "192.0.2.4"]
    # The cluster bus has no authentication, so only nodes may reach it.
    assert allowed_sources(hosts) == {
        6379: {"ip": [*peers, "198.51.100.0/24"], "ip6": ["2001:db8::/32"]},
        16379: {"ip": peers},
    }


def test_firewall_has_no_rules_for_the_ports_of_a_host_with_the_firewall_disabled():
    hosts = [
        host("a", "192.0.2.1", REDIS),
        host("b", "192.0.2.1", Port("redis_port", 6380), cistern_firewall=False),
        host("c", "192.0.2.1", CITUS, networks={"citus_port": ["198.51.100.0/24"]}),
    ]
    assert allowed_sources(hosts) == allowed_sources(hosts, "b") == {6379: {}, 5432: {"ip": ["198.51.100.0/24"]}}
    found = port_rules.build_port_rules(hosts, ["b", "c"])
    assert [each.is_owner for each in found.values()] == [False, True, False]


def test_firewall_rejects_a_port_above_65535_but_ignores_an_unused_tls_port():
    spare = Port("redis_tls_port", 66535, is_spare=True)
    assert port_rules.validate_firewall_variables([host("a", "192.0.2.1", Port("redis_port", 65535), spare)]) == []
    assert port_rules.validate_firewall_variables([host("a", "192.0.2.1", Port("redis_port", 65536), spare)]) == [
        Message("VAR_OUT_OF_RANGE", "redis_port", "a", [65536, 65535])
    ]


def test_shared_port_gets_one_rule_with_all_allowed_sources():
    """The hosts of a machine share its exporter port. A spare port yields to the server that uses that port."""
    exporter = Port("monitoring_node_exporter_port", 9100)
    hosts = [
        host(
            "a",
            "192.0.2.1",
            exporter,
            Port("redis_tls_port", 7379, is_spare=True),
            Port("redis_tls_port", 66000, is_spare=True),
            callers="c",
        ),
        host("b", "192.0.2.1", exporter, Port("redis_port", 7379), callers="d", firewall_allow=["198.51.100.7"]),
        host("c", "192.0.2.3"),
        host("d", "192.0.2.4"),
    ]
    assert allowed_sources(hosts) == {
        9100: {"ip": ["192.0.2.3", "192.0.2.4", "198.51.100.7"]},
        7379: {"ip": ["192.0.2.4", "198.51.100.7"]},
    }


@pytest.mark.parametrize(
    ("more", "error"),
    [
        (
            {"firewall_allow": ["10.0.0.5/8"]},
            ["FIREWALL_INVALID_NETWORK", "firewall_allow", ["10.0.0.5/8", "10.0.0.0/8"]],
        ),
        (
            {"firewall_allow": ["fe80::1%eth0"]},
            ["FIREWALL_INVALID_NETWORK", "firewall_allow", ["fe80::1%eth0", "fe80::1/128"]],
        ),
        (
            {"firewall_source_addresses": ["app"]},
            ["FIREWALL_INVALID_NETWORK", "firewall_source_addresses", "app", "198.51.100.0/24"],
        ),
        ({"firewall_allow": None}, ["VAR_WRONG_TYPE", "firewall_allow", "None"]),
        (
            {"firewall_on_blocked_clients": "kill"},
            ["VAR_INVALID_CHOICE", "firewall_on_blocked_clients", "refuse", "drop", "kill"],
        ),
        (
            {"networks": {"citus_port": ["app.example.com"]}},
            ["FIREWALL_CLIENT_NETWORK_REQUIRED", "citus_port", "app.example.com"],
        ),
        ({"callers": "ab"}, ["FIREWALL_PEER_ADDRESS_MISSING", "firewall_source_addresses", ["b", "b.example.com"]]),
    ],
)
def test_rejects_invalid_firewall_variables(more, error):
    hosts = [host("a", "192.0.2.1", CITUS, **more), host("b", "b.example.com")]
    assert port_rules.validate_firewall_variables(hosts) == [Message(*error)]


# -- The firewall script on the host

PATH = str(role_files.ROLES / "firewall/files/usr/local/lib/cistern/firewall.py")
RULES = """
		tcp dport 6379 ip saddr { 192.0.2.1, 198.51.100.0/24 } accept
		tcp dport 6379 ip6 saddr { 2001:db8::1 } accept
		tcp dport 6379 counter reject with tcp reset
		tcp dport 16379 counter reject with tcp reset
"""


@pytest.mark.parametrize(
    ("port", "address", "refused"),
    [
        (6379, "192.0.2.1", False),
        (6379, "198.51.100.77", False),
        (6379, "[::ffff:192.0.2.1]", False),
        (6379, "[2001:db8::1]", False),
        (6379, "192.0.2.10", True),
        (6379, "[2001:db8::2]", True),
        (6379, "[fe80::2]%eth0", True),
        (16379, "192.0.2.1", True),
        # The machine itself, from another of its addresses.
        (16379, "127.0.0.1", False),
        (22, "203.0.113.1", False),
    ],
)
def test_finds_open_connections_that_the_rules_would_block(port, address, refused):
    program = runpy.run_path(PATH)
    lines = [f"0 0 192.0.2.9:{port} {address}:40000", "0 0 127.0.0.1:40000 192.0.2.9:16379"]
    found = program["find_blocked_clients"](RULES, lines)
    assert found == ([(address.partition("%")[0].strip("[]"), port)] if refused else [])
