"""Inventory validation. The cases are in cases/citus/inventory.

`hosts` gives each node its variables (`says`), `machine`, variable locations (`origins`), variables that fail to
evaluate (`broken`) and unset variables (`lacks`). `common` applies to all nodes. The first host is the coordinator
unless `coordinators` is given. `errors` and `warnings` list the expected codes and values in order.
"""

import copy
import dataclasses
import os
import re

import citus_specs
import pytest
from ansible._internal._datatag._tags import Origin
from ansible.template import trust_as_template
from ansible_collections.cistern.core.plugins.module_utils.citus.inspection.spec import NodeDrift
from ansible_collections.cistern.core.plugins.plugin_utils.citus import backup, inventory, settings, spec, variables
from case_files import Cases
from messages import Message, extract_codes, parse_expected_messages, sort_as_expected
from sampling import each_combination

HOST = ("says", "machine", "origins", "broken", "lacks")
CASES = Cases("citus/inventory", "common", "coordinators", "errors", "warnings", hosts=HOST)
# A made-up setting, because no Citus series has removed one yet.
REMOVED_SETTINGS = {"citus.gone_setting": settings.Availability(until="13.1")}
ORIGIN = Origin(path=os.path.abspath("hosts.yml"), line_num=1)


def build_cluster(case):
    hosts = {name: build_variables(case, name, host or {}) for name, host in (case.get("hosts") or {}).items()}
    return citus_specs.build_cluster(hosts, case.get("coordinators"))


def build_variables(case, name, host):
    values = {"ansible_host": host.get("machine", name), **copy.deepcopy(case.get("common", {}) | host.get("says", {}))}
    values |= dict.fromkeys(host.get("lacks", []), ...)
    values |= {each: trust_as_template(f"{{{{ vault_{each} }}}}") for each in host.get("broken", [])}
    # An origin is a variable name, or a layer and a setting such as `citus_config work_mem`.
    for variable, _space, key in (words.partition(" ") for words in host.get("origins", [])):
        if key:
            values[variable] = {
                ORIGIN.tag(each) if each == key else each: value for each, value in values[variable].items()
            }
        else:
            values[variable] = ORIGIN.tag(values[variable])
    return values


def list_errors(hosts):
    return [*map(str, citus_specs.list_errors(build_cluster({"hosts": hosts})))]


@CASES.each
def test_citus_inventory_validation_reports_the_expected_errors_and_warnings(case_name, monkeypatch):
    case = CASES.read(case_name)
    monkeypatch.setattr(settings, "KNOWN_SETTINGS", settings.KNOWN_SETTINGS | REMOVED_SETTINGS)
    cluster = build_cluster(case)
    findings = inventory.validate_inventory(cluster)
    errors = [str(each) for each in findings if each.is_critical]
    warnings = [str(each) for each in findings if not each.is_critical]
    errors = sort_as_expected(errors, case.get("errors"))
    warnings = sort_as_expected(warnings, case.get("warnings"))
    assert errors == parse_expected_messages(case.get("errors"))
    assert warnings == parse_expected_messages(case.get("warnings"))
    # A message that applies to all nodes must not list hosts.
    for text, entry in zip(errors + warnings, case.get("errors", []) + case.get("warnings", [])):
        if hosts := re.search(r"\[\w+(, \w+)*\]$", text):
            assert hosts[0] == entry[-1]
    passwords = [node.declared.values.get("citus_password") for node in cluster.nodes]
    assert not [password for password in passwords if password and str(password) in " ".join(errors + warnings)]


@each_combination(
    variable=sorted(spec.OPTIONS.keys() - {"cistern_target"}),
    value=[None, 5, -1.5, True, "", "words", [], [None], [[]], {}, {"a": None}, {1: 2}],
)
def test_citus_validation_does_not_crash_on_a_variable_of_any_type(variable, value):
    hosts = {"a": {"says": {variable: value}}, "b": {"says": {variable: value}}}
    errors = list_errors(hosts)
    assert all(extract_codes(text) for text in errors)
    kinds = {"str": str, "path": str, "dict": dict, "list": list, "bool": bool, "int": int}
    kind = kinds[spec.OPTIONS[variable]["type"]]
    if value == "words" and spec.OPTIONS[variable].get("elements") in ("str", "path"):
        assert errors == list_errors({name: {"says": {variable: [value]}} for name in hosts})
    elif not isinstance(value, kind) or (kind is int and isinstance(value, bool)):
        assert Message("VAR_YAML_KEY_NOT_STRING" if value == {1: 2} else "VAR_WRONG_TYPE", variable) in errors


@pytest.mark.parametrize("value", [None, 5, True, "", [], [None], {}, {1: 2}], ids=repr)
@pytest.mark.parametrize("key", ["work_mem", "citus.shard_count", "port", 1, None, True, "shared_preload_libraries"])
def test_citus_validation_does_not_crash_on_a_setting_of_any_type(key, value):
    hosts = {"a": {"says": {"citus_config": {key: value}}}}
    errors = list_errors(hosts)
    plain = value is None or isinstance(value, (bool, int, str)) or value == []
    assert bool(errors) == (not plain or key not in ("work_mem", "citus.shard_count"))


@pytest.mark.parametrize("table", [None, 5, "", [], {}, {1: 2}, {"type": []}, {"type": "local", 1: {}}], ids=repr)
def test_reports_malformed_table_entry(table):
    hosts = {"a": {"says": {"citus_tables": {"messages": table, 1: table}}}}
    errors = list_errors(hosts)
    assert [text for text in errors if re.search(r"citus_tables\b.*\bmessages\b", text)]


@pytest.mark.parametrize(
    "value", [None, 5, True, "", "x", [], [None], {}, {1: 2}, {"type": []}, {"type": {}}], ids=repr
)
@pytest.mark.parametrize("key", sorted(spec.OPTIONS["citus_backup"]["options"]))
def test_backup_settings_of_any_type_are_validated_without_leaking_the_password(key, value):
    declared = {"repository": {"type": "gcs", "gcs-bucket": "x"}, "password": "geheim-geheim-geheim", key: value}
    hosts = {"a": {"says": {"citus_backup": declared}}}
    errors = list_errors(hosts)
    assert all("citus_backup" in text and "geheim" not in text for text in errors)
    kinds = {"str": str, "dict": dict, "bool": bool}
    assert errors or isinstance(value, kinds[spec.OPTIONS["citus_backup"]["options"][key]["type"]])


def test_citus_node_endpoint_defaults_to_the_host_address_and_port_5432():
    cluster = build_cluster({"hosts": {"a": {"machine": "10.0.0.1"}, "b": {"says": {"citus_port": 6432}}}})
    assert cluster.members == [
        spec.Member("a", "10.0.0.1", 5432, "present", is_coordinator=True, group=None),
        spec.Member("b", "b", 6432, "present", is_coordinator=False, group=None),
    ]


@pytest.mark.parametrize(
    ("version", "takes"),
    [
        ("12.0.1", ["14", "15"]),
        ("12.1", ["14", "15", "16"]),
        ("12.1.12", ["14", "15", "16"]),
        ("13.0.5", ["15", "16", "17"]),
        ("14.0", ["16", "17", "18"]),
        ("14.2", ["16", "17", "18"]),
        ("14.9", None),
        ("15.0", ["17", "18", "19"]),
    ],
)
def test_lists_supported_postgresql_versions(version, takes):
    assert variables.list_supported_postgresql_versions(version) == takes


@pytest.mark.parametrize(
    ("is_mounted", "uid", "has_ha", "codes"),
    [
        (True, 105, True, []),
        (True, None, True, []),
        (True, 106, True, ["BACKUP_REPOSITORY_UIDS_DIFFER"]),
        (False, 105, False, ["BACKUP_REPOSITORY_LOCAL"]),
        (False, 105, True, ["BACKUP_REPOSITORY_LOCAL", "BACKUP_REPOSITORY_NOT_SHARED"]),
    ],
)
def test_warns_unless_all_nodes_can_share_the_backup_directory(is_mounted, uid, has_ha, codes):
    node = citus_specs.build_node(citus_ha=has_ha, citus_backup={"repository": {"path": "/srv/backup"}})
    reports = {
        "a": NodeDrift(False, has_network_repository=True, postgres_uid=105),
        "b": NodeDrift(False, has_network_repository=is_mounted, postgres_uid=uid),
    }
    assert [each.code for each in backup.find_backup_warnings(node, reports)] == codes


def test_application_on_the_coordinator_needs_no_client_network():
    cluster = dataclasses.replace(
        citus_specs.build_cluster({"c": {}}, citus_client_networks=[]), has_local_application=True
    )
    assert inventory.validate_inventory(cluster) == []
