"""The firewall's desired state, and the selection of the host that applies it."""

import pytest
from ansible_collections.cistern.core.plugins.module_utils.host import records
from ansible_collections.cistern.core.plugins.module_utils.host.facts import FIREWALL
from ansible_collections.cistern.core.plugins.plugin_utils.common import hostvars, role_files
from ansible_collections.cistern.core.plugins.plugin_utils.model.firewall import SPECS
from local_role import render_file, resolve_host_variables

PORT_RULES = [{"port": 6379, "description": "a, redis_port", "networks": {"ip": ["192.0.2.8"]}}]
HOSTS = {"a": {"ansible_host": "192.0.2.1"}, "b": {"ansible_host": "192.0.2.1"}, "app": {}}


def resolve_host(host, port_rules=PORT_RULES, **registers):
    check = {"machines": {name: {"is_owner": name == "a", "protected_ports": port_rules} for name in "ab"}}
    results = {name: {"__firewall_check": check, **registers.get(name, {})} for name in HOSTS}
    return resolve_host_variables("firewall", host, HOSTS, {"redis": ["a", "b"]}, results)


@pytest.mark.parametrize(
    ("host", "variables", "expected"),
    [
        ("b", {"cistern_firewall": True}, True),
        ("b", {"cistern_firewall": False}, True),
        ("b", {"firewall_enabled": True}, False),
        ("app", {"cistern_firewall": True}, False),
    ],
)
def test_firewall_role_runs_if_any_server_sets_cistern_firewall(host, variables, expected):
    assert (
        SPECS["is_enabled"](resolve_host_variables("firewall", "a", {**HOSTS, host: variables}, {"redis": ["a", "b"]}))
        is expected
    )


def test_firewall_ruleset_is_rendered_in_nftables_syntax():
    variables = resolve_host("a")
    rules = render_file("firewall", variables, records.dump(SPECS["units"](variables).files[-1]))["content"]
    assert rules.startswith("# Written") and "tcp dport 6379 ip saddr { 192.0.2.8 } accept" in rules


def test_firewall_state_is_read_once_per_machine():
    assert [SPECS["observation"](resolve_host(host)).get("needs_changes") for host in HOSTS] == [
        {"firewall": {}},
        None,
        None,
    ]
    assert SPECS["observation"](resolve_host("a", [])) == {"needs_changes": {"firewall_left": {}}}
    assert SPECS["observation"](resolve_host_variables("firewall", "a", HOSTS)) == {}


@pytest.mark.parametrize(("programs", "expected"), [(None, True), ([FIREWALL], True), ([], False)])
def test_disabling_the_firewall_runs_the_removal_tasks_unless_no_firewall_is_known_to_be_installed(programs, expected):
    observed = {} if programs is None else {"__observed": {"facts": {"programs": programs}}}
    state = SPECS["state"](resolve_host("a", [], a=observed))
    assert (state.is_needed, state.needs_inspection) == (expected, programs is None)


@pytest.mark.parametrize(("running", "winner"), [("ab", "a"), ("b", "b")])
def test_only_one_inventory_host_applies_the_firewall_on_a_shared_machine(running, winner):
    tickets = {host: {"__firewall_ticket": records.dump(SPECS["election"](resolve_host(host)))} for host in running}
    assert [host for host in running if SPECS["election"](resolve_host(host, **tickets)).is_winner] == [winner]


@pytest.mark.parametrize(("parent", "expected"), [(role_files.ROLES / "redis", "redis"), ("/srv/roles/redis", None)])
def test_firewall_role_detects_which_other_role_included_it(parent, expected):
    task_vars = {"role_path": str(role_files.ROLES / "firewall"), "ansible_parent_role_paths": [str(parent)]}
    assert hostvars._find_calling_role(task_vars) == expected


REFUSING = {"differs": True, "refusals": ["[FIREWALL_WOULD_BLOCK_CLIENT] 192.0.2.9"]}


@pytest.mark.parametrize(("drift", "may_differ"), [(REFUSING, True), ({"differs": False}, False), (None, True)])
def test_new_rules_are_checked_on_all_machines_before_any_loads_them(drift, may_differ):
    variables = resolve_host("a", a={"__firewall_observed": {"facts": {}, "firewall": drift}})
    state = SPECS["state"](variables)
    assert state.needs_inspection and state.may_differ == may_differ
    assert ("FIREWALL_WOULD_BLOCK_CLIENT" in SPECS["refusal"](variables)) == (drift == REFUSING)
