"""Inventory validation. Each file in cases/citus/inventory is one case.

`hosts` gives each node its variables (`says`), `machine`, variable locations (`origins`), variables that fail to
evaluate (`broken`) and unset variables (`lacks`). `common` applies to all nodes. The first host is the coordinator
unless `coordinators` is given. `errors` and `warnings` list the expected codes and values in order.
"""

import re

import pytest
from ansible_collections.cistern.core.plugins.plugin_utils.citus import inventory as citus_inventory
from ansible_collections.cistern.core.plugins.plugin_utils.citus import node as citus_node
from ansible_collections.cistern.core.plugins.plugin_utils.citus import schema as citus_schema
from case_files import Cases
from messages import Message, extract_codes, parse_expected_messages

HOST = ("says", "machine", "origins", "broken", "lacks")
CASES = Cases("citus/inventory", "common", "coordinators", "errors", "warnings", hosts=HOST)
DEFAULT_VARIABLES = {"citus_password": "long enough for all", "citus_client_networks": ["192.0.2.0/24"]}
# A made-up setting, because no Citus series has removed one yet.
REMOVED_SETTINGS = {"citus.gone_setting": {"until": "13.1"}}


def nodes(case):
    hosts = case.get("hosts") or {}
    coordinators = case.get("coordinators", list(hosts)[:1])
    found = []
    for name, host in hosts.items():
        host = host or {}
        values = {**DEFAULT_VARIABLES, **case.get("common", {}), **host.get("says", {})}
        found.append(
            citus_node.Node(
                name=name,
                coordinates=name in coordinators,
                machine=(host.get("machine", name), 22),
                values={variable: value for variable, value in values.items() if variable not in host.get("lacks", [])},
                origins={parse_origin_key(words): "hosts.yml:1" for words in host.get("origins", [])},
                broken=host.get("broken", {}),
            )
        )
    return found


def parse_origin_key(words):
    """Parse a variable name, or a layer and a setting such as `citus_config work_mem`."""
    return tuple(words.split()) if " " in words else words


def test_yaml_test_cases_for_citus_inventory_exist():
    assert len(CASES) >= 25


@CASES.each
def test_citus_inventory_validation_reports_the_expected_errors_and_warnings(path):
    case = CASES.read(path)
    known = {**citus_schema.load_known_settings(), **REMOVED_SETTINGS}
    errors, warnings = citus_inventory.validate_inventory(nodes(case), citus_schema.load_role_argument_spec(), known)
    assert errors == parse_expected_messages(case.get("errors"))
    assert warnings == parse_expected_messages(case.get("warnings"))
    # A message that applies to all nodes must not list hosts.
    for text, entry in zip(errors + warnings, case.get("errors", []) + case.get("warnings", [])):
        if hosts := re.search(r"\[\w+(, \w+)*\]$", text):
            assert hosts[0] == entry[-1]
    passwords = [node.values.get("citus_password") for node in nodes(case)]
    assert not [password for password in passwords if password and str(password) in " ".join(errors + warnings)]


@pytest.mark.parametrize("variable", sorted(citus_schema.load_role_argument_spec()))
@pytest.mark.parametrize(
    "value", [None, 5, -1.5, True, "", "words", [], [None], [[]], {}, {"a": None}, {1: 2}], ids=repr
)
def test_citus_validation_does_not_crash_on_a_variable_of_any_type(variable, value):
    hosts = {"a": {"says": {variable: value}}, "b": {"says": {variable: value}}}
    errors, _warnings = citus_inventory.validate_inventory(
        nodes({"hosts": hosts}), citus_schema.load_role_argument_spec(), citus_schema.load_known_settings()
    )
    assert all(extract_codes(text) for text in errors)
    kinds = {"str": str, "path": str, "dict": dict, "list": list, "bool": bool, "int": int}
    kind = kinds[citus_schema.load_role_argument_spec()[variable]["type"]]
    if not isinstance(value, kind) or (kind is int and isinstance(value, bool)):
        assert Message("VAR_WRONG_TYPE", variable) in errors


@pytest.mark.parametrize("value", [None, 5, True, "", [], [None], {}, {1: 2}], ids=repr)
@pytest.mark.parametrize("key", ["work_mem", "citus.shard_count", "port", 1, None, True, "shared_preload_libraries"])
def test_citus_validation_does_not_crash_on_a_setting_of_any_type(key, value):
    hosts = {"a": {"says": {"citus_config": {key: value}}}}
    errors, _warnings = citus_inventory.validate_inventory(
        nodes({"hosts": hosts}), citus_schema.load_role_argument_spec(), citus_schema.load_known_settings()
    )
    plain = value is None or isinstance(value, (bool, int, str)) or value == []
    assert bool(errors) == (not plain or key not in ("work_mem", "citus.shard_count"))


@pytest.mark.parametrize("spec", [None, 5, "", [], {}, {1: 2}, {"type": []}, {"type": "local", 1: {}}], ids=repr)
def test_reports_malformed_table_entry(spec):
    hosts = {"a": {"says": {"citus_tables": {"messages": spec, 1: spec}}}}
    errors, _warnings = citus_inventory.validate_inventory(
        nodes({"hosts": hosts}), citus_schema.load_role_argument_spec(), citus_schema.load_known_settings()
    )
    assert [text for text in errors if re.search(r"citus_tables\b.*\bmessages\b", text)]


@pytest.mark.parametrize(
    "value", [None, 5, True, "", "x", [], [None], {}, {1: 2}, {"type": []}, {"type": {}}], ids=repr
)
@pytest.mark.parametrize("key", sorted(citus_schema.load_role_argument_spec()["citus_backup"]["options"]))
def test_backup_settings_of_any_type_are_validated_without_leaking_the_password(key, value):
    declared = {"repository": {"type": "gcs", "gcs-bucket": "x"}, "password": "geheim-geheim-geheim", key: value}
    hosts = {"a": {"says": {"citus_backup": declared}}}
    errors, _warnings = citus_inventory.validate_inventory(
        nodes({"hosts": hosts}), citus_schema.load_role_argument_spec(), citus_schema.load_known_settings()
    )
    assert all("citus_backup" in text and "geheim" not in text for text in errors)
    kinds = {"str": str, "dict": dict, "bool": bool}
    assert errors or isinstance(
        value, kinds[citus_schema.load_role_argument_spec()["citus_backup"]["options"][key]["type"]]
    )


def test_citus_node_endpoint_defaults_to_the_host_address_and_port_5432():
    [coordinator, worker] = nodes({"hosts": {"a": {"machine": "10.0.0.1"}, "b": {"says": {"citus_port": 6432}}}})
    options = citus_schema.load_role_argument_spec()
    assert coordinator.describe_endpoint(options) == {
        "host": "a",
        "is_coordinator": True,
        "group": None,
        "address": "10.0.0.1",
        "port": 5432,
        "state": "present",
    }
    assert (worker.describe_endpoint(options)["is_coordinator"], worker.describe_endpoint(options)["port"]) == (
        False,
        6432,
    )


@pytest.mark.parametrize(
    ("version", "takes"),
    [
        ("12.0.1", ["14", "15"]),
        ("12.1", ["14", "15", "16"]),
        ("12.1.12", ["14", "15", "16"]),
        ("13.0.5", ["15", "16", "17"]),
        ("14.0", ["16", "17", "18"]),
        ("14.2", None),
        ("15.0", None),
    ],
)
def test_lists_supported_postgresql_versions(version, takes):
    assert citus_schema.list_supported_postgresql_versions(version) == takes
