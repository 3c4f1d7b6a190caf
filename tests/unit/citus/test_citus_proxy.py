"""The validation and the health rules of the Citus proxy, and the access that the cluster gives it."""

import citus_specs
import local_role
import pytest
from ansible_collections.cistern.core.plugins.module_utils.citus.proxy import evaluate_servers
from ansible_collections.cistern.core.plugins.module_utils.host.haproxy import Server
from ansible_collections.cistern.core.plugins.plugin_utils.citus import proxies, spec
from ansible_collections.cistern.core.plugins.plugin_utils.firewall.spec import read_hosts


def build_inventory(application, second=None, has_ha=True):
    nodes = {"db1": 0, "db2": 0, "db3": 1}
    hosts = {name: {**citus_specs.VARIABLES, "citus_ha": has_ha, "citus_group": group} for name, group in nodes.items()}
    hosts |= {"app1": {"ansible_host": "192.0.2.9", **application}, "app2": second or {}}
    groups = {"citus": [*nodes], "citus_coordinator": ["db1", "db2"], "app": ["app1", "app2"]}
    return local_role.resolve_host_variables("citus", "db1", hosts, groups).inventory


@pytest.mark.parametrize(
    ("application", "second", "has_ha", "codes"),
    [
        ({"citus_proxy_port": "5432"}, {}, True, []),
        ({}, {}, False, []),
        ({"citus_proxy_port": 5432}, {}, False, ["CITUS_PROXY_NEEDS_HA"]),
        ({"citus_proxy_port": 80}, {}, True, ["VAR_OUT_OF_RANGE"]),
        ({"citus_proxy_port": 5432, "citus_proxy_drain_seconds": 0}, {}, True, ["VAR_OUT_OF_RANGE"]),
        ({"citus_proxy_port": "5432\n  evil"}, {}, True, ["VAR_WRONG_TYPE"]),
        ({"citus_proxy_prot": 5432}, {}, True, ["VAR_UNKNOWN"]),
        ({"citus_proxy_port": 5432}, {"ansible_host": "192.0.2.9", "citus_proxy_port": 5432}, True, []),
        ({"citus_proxy_port": 5432}, {"ansible_host": "192.0.2.9"}, True, ["CITUS_PROXY_MACHINE_SHARED"]),
    ],
)
def test_validation(application, second, has_ha, codes):
    inventory = build_inventory(application, second, has_ha)
    assert [each.code for each in proxies.validate_proxies(inventory, spec.read_cluster(inventory))] == codes


def test_firewall_opens_patroni_only_on_coordinators_and_only_to_hosts_with_a_proxy():
    hosts = read_hosts(build_inventory({"citus_proxy_port": 5432}))
    clients = {host.name: port.clients for host in hosts for port in host.ports if port.number == 8008}
    assert {name: {*each} & {"app1", "app2"} for name, each in clients.items()} == {
        "db1": {"app1"},
        "db2": {"app1"},
        "db3": set(),
    }


@pytest.mark.parametrize(
    ("primaries", "codes"),
    [
        ({"a": True, "b": False}, []),
        ({"a": False, "b": False}, ["CITUS_PROXY_NO_PRIMARY"]),
        ({"a": True, "b": True}, ["CITUS_PROXY_NO_PRIMARY"]),
        ({"a": True}, ["CITUS_PROXY_OUTDATED"]),
    ],
)
def test_health(primaries, codes):
    servers = [Server("citus:primary", name, is_up) for name, is_up in primaries.items()]
    assert [each.code for each in evaluate_servers(["a", "b"], servers)] == codes
