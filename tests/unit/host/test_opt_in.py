"""The firewall and monitoring need an opt-in, and a missing opt-in never removes them."""

import pytest
from ansible_collections.cistern.core.plugins.module_utils.host import facts
from ansible_collections.cistern.core.plugins.plugin_utils.common.results import Register
from ansible_collections.cistern.core.plugins.plugin_utils.host import opt_in
from local_role import resolve_host_variables
from messages import Message

INSTALLED = {"facts": {"programs": [facts.FIREWALL, facts.EXPORTERS]}}
FIREWALL = Message("FIREWALL_OPT_IN_MISSING", "cistern_firewall", "true", "false", "[a]")
MONITORING = Message("MONITORING_OPT_IN_MISSING", "cistern_monitoring", "true", "cistern.core.monitoring_remove", "[a]")
LEFT = Message("MONITORING_STILL_INSTALLED", "cistern_monitoring", "cistern.core.monitoring_remove", "[a]")
EXTERNAL = {"cistern_monitoring": True, "monitoring_external_addresses": ["192.0.2.9"]}


def find_refusals(result, variables, **others):
    hosts = {"a": {"ansible_host": "192.0.2.1", **variables}, **others}
    inventory = resolve_host_variables(
        "redis", "a", hosts, {"redis": list(hosts)}, {"a": {"__observed": result}}
    ).inventory
    return opt_in.find_services_installed_without_opt_in(inventory, list(hosts), [Register.OBSERVED])


@pytest.mark.parametrize(("value", "members"), [(None, []), (False, []), ("false", []), (True, ["m"]), ("yes", ["m"])])
def test_monitoring_group_is_ignored_unless_cistern_monitoring_is_set(value, members):
    variables = resolve_host_variables(
        "redis", "a", {"a": {"cistern_monitoring": value}, "m": {}}, {"monitoring": ["m"]}
    )
    assert variables["groups"]["monitoring"] == members


@pytest.mark.parametrize(
    ("result", "variables", "errors"),
    [
        (INSTALLED, {}, [FIREWALL, MONITORING]),
        (INSTALLED, {"firewall_enabled": True, **EXTERNAL}, [FIREWALL]),
        (INSTALLED, {"cistern_firewall": True}, [MONITORING]),
        (INSTALLED, {"cistern_firewall": False, "cistern_monitoring": "false"}, [LEFT]),
        # The inventory no longer has a Prometheus.
        (INSTALLED, {"cistern_firewall": False, "cistern_monitoring": True}, [LEFT]),
        ({"facts": {"programs": []}}, {"cistern_monitoring": False}, []),
        ({"facts": {"programs": []}}, {}, []),
        ({"facts": {"programs": [facts.CERTIFICATE_METRICS]}}, {}, [MONITORING]),
        ({"unreachable": True}, {}, []),
    ],
)
def test_installed_firewall_or_exporters_must_be_explicitly_enabled_or_disabled(result, variables, errors):
    assert find_refusals(result, variables) == errors


@pytest.mark.parametrize(("address", "errors"), [("192.0.2.1", []), ("192.0.2.2", [FIREWALL])])
def test_enabling_the_firewall_on_one_inventory_host_covers_its_whole_machine(address, errors):
    other = {"ansible_host": address, "cistern_firewall": True}
    assert find_refusals(INSTALLED, EXTERNAL, b=other) == errors
