"""The Citus model: module arguments, rendered files and task conditions."""

import json

import citus_specs
import local_role
import pytest
from ansible.errors import AnsibleError
from ansible_collections.cistern.core.plugins.module_utils.citus.password.spec import Rotation
from ansible_collections.cistern.core.plugins.module_utils.citus.server.spec import Upgrade
from ansible_collections.cistern.core.plugins.module_utils.citus.server.state import DatabaseState
from ansible_collections.cistern.core.plugins.module_utils.host import certificate
from ansible_collections.cistern.core.plugins.module_utils.host.certificate import CertificateState
from ansible_collections.cistern.core.plugins.module_utils.host.packages import Package
from ansible_collections.cistern.core.plugins.module_utils.host.repositories import Source
from ansible_collections.cistern.core.plugins.plugin_utils.citus import check
from ansible_collections.cistern.core.plugins.plugin_utils.common import certificates
from ansible_collections.cistern.core.plugins.plugin_utils.model import citus_package as package_model
from ansible_collections.cistern.core.plugins.plugin_utils.model import citus_server as server_model

# The play also has the host `cache`, which is not a node.
NODES = [
    citus_specs.build_member("db1", True, address="10.0.0.1"),
    citus_specs.build_member("db2", address="10.0.0.2", port=6432),
    citus_specs.build_member("db3", address="10.0.0.3", state="absent"),
]
CHECK = citus_specs.dump_check(NODES)
HOSTS = ["db1", "db2", "db3", "cache"]
BACKUP = {"repository": {"path": "/srv/backup"}, "password": "repository password", "verify": ""}
BACKUP_AND_USERS = {"node_backup", "node_backup_probe", "node_backup_directory", "coverage", "catalog"}
ROLE = Rotation("chat_app", "chat_app_b", is_converged=False)


def resolve(host="db1", registers=None, **play):
    """Return a host's variables. `registers` is {host: {name: result}}, in addition to the results of the checks."""
    checks = {"__citus_check": CHECK, "__citus_validated": CHECK}
    results = {name: {**checks, **(registers or {}).get(name, {})} for name in HOSTS}
    play = {**citus_specs.NAMES, "citus_password": "application password", "citus_ca_dir": "/nonexistent", **play}
    return local_role.resolve_host_variables(
        "citus", host, {name: {} for name in HOSTS}, {"citus": HOSTS[:3]}, results, **play
    )


def derive(part, *args, **play):
    return citus_specs.derive(part, resolve(*args, **play))


def observed(is_due=False, renewal=None, role=ROLE, **more):
    node = {"tls": CertificateState(renewal=renewal), "database": DatabaseState(True, "chat_app", role), **more}
    return {"__citus_observed": citus_specs.dump_observation(node, needs_changes={"node": is_due})}


def format_hba_rule(entry):
    node = citus_specs.build_node(citus_hba=[entry])
    return server_model.format_hba_rule(*node.hba, node)


IN_SYNC = {host: observed() for host in HOSTS[:3]}


@pytest.mark.parametrize(
    ("host", "parts"),
    [
        ("db1", {"node", "citus_facts", "needs_changes", "cluster", "tables", *BACKUP_AND_USERS}),
        ("db2", {"node", "citus_facts", "needs_changes", *BACKUP_AND_USERS}),
        ("db3", {"node", "citus_facts", "needs_changes"}),
        ("cache", set()),
    ],
)
def test_host_inspection_covers_only_the_components_that_the_host_runs(host, parts):
    request = derive("observation", host, citus_backup=BACKUP, citus_tables={"t": {"type": "reference"}})
    assert {name for name, value in request.items() if value} == parts


def test_a_worker_checks_the_health_of_the_cluster_only_if_the_coordinator_is_not_in_the_play():
    assert not derive("observation", "db2")["citus_health"]
    assert derive("observation", "db2", ansible_play_batch=["db2", "db3"])["citus_health"]["database"] == "chat"


def test_citus_role_fails_if_its_inventory_validation_task_was_skipped():
    skipped = {"db1": {"__citus_check": {"skipped": True}}}
    assert not any(derive("observation", "db1", skipped).values())
    with pytest.raises(AnsibleError, match="ROLE_TASKS_SKIPPED"):
        derive("server", "db1", skipped)


def test_play_hosts_become_the_citus_nodes_if_the_inventory_has_no_citus_group():
    groups = local_role.resolve_host_variables("citus", "db", {"db": {}})["groups"]
    assert groups["citus"] == groups["citus_coordinator"] == ["db"]


@pytest.mark.parametrize(
    ("batch", "active", "is_refused"),
    [
        (HOSTS, HOSTS, False),
        (["db1"], HOSTS, True),
        (["db3", "cache"], HOSTS, True),
        (["db1", "db2", "db3"], HOSTS, False),
        (["cache"], HOSTS, False),
        # --limit and failures remove a host from both lists.
        (["db1"], ["db1"], False),
    ],
)
def test_refuses_serial_that_splits_the_cluster(batch, active, is_refused):
    errors = check.check_nodes_share_serial_batch(
        HOSTS[:3], {"ansible_play_batch": batch, "ansible_play_hosts": active}
    )
    assert [error.code for error in errors] == ["PLAY_SERIAL_UNSUPPORTED"] * is_refused


@pytest.mark.parametrize(
    ("changes", "expected"),
    [
        ({}, False),
        ({"db2": observed(is_due=True)}, True),
        ({"db2": {}}, True),
        ({"db1": {**observed(), "__citus_validated": {**CHECK, "lost": ["db2"]}}}, True),
    ],
)
def test_role_runs_on_all_citus_nodes_if_one_needs_changes(changes, expected):
    assert derive("needs_run", "db1", IN_SYNC | changes) is expected
    assert not derive("needs_run", "cache", IN_SYNC | changes)


@pytest.mark.parametrize(("failed", "stops"), [("db2", True), ("cache", False)])
def test_citus_role_stops_when_a_citus_node_fails_but_not_when_an_unrelated_host_fails(failed, stops):
    active = [host for host in HOSTS if host != failed]
    assert derive("needs_run", ansible_play_hosts=active) is not stops
    assert derive("node", ansible_play_hosts=active)["has_failed_peer"] is stops


@pytest.mark.parametrize(("policy", "restarts"), [("rolling", ["db2", "db1"]), ("report", [])])
def test_restarts_the_coordinator_last(policy, restarts):
    pending = {host: {**observed(), "__citus_configured": {"pending": ["port"]}} for host in ("db1", "db2")}
    assert derive("changes", "db1", pending, citus_restart_policy=policy)["restarts"] == restarts


@pytest.mark.parametrize(
    ("own", "peer", "reverts"),
    [(["port"], {"failed": True}, True), ([], {"failed": True}, False), (["port"], {"failed": False}, False)],
)
def test_pending_postgresql_config_change_is_rolled_back_if_another_node_fails(own, peer, reverts):
    registers = {"db1": {**observed(), "__citus_configured": {"pending": own}}, "db2": {"__citus_configured": peer}}
    assert derive("changes", "db1", registers)["needs_revert"] is reverts


def test_all_hosts_agree_on_where_the_cluster_lock_is_stored():
    assert derive("locks", "cache") == [{"name": "citus-cluster", "host": host} for host in HOSTS[:3]]


def test_topology_passed_to_the_citus_node_module_includes_the_free_disk_space_of_reachable_nodes():
    registers = {"db1": observed(free_bytes=0), "db2": {"__citus_observed": {"unreachable": True}}}
    topology = derive("topology", "db1", registers)
    assert topology["free_bytes"] == {"10.0.0.1 5432": 0}
    assert topology["coordinator"] == {"host": "db1", "address": "10.0.0.1", "port": 5432}
    assert [node["state"] for node in topology["nodes"]] == ["present", "absent"]


def test_certificates_are_signed_only_for_nodes_that_need_one():
    signed = {"__certificates_signed": {"certificate": "PEM"}}
    registers = {"db1": observed() | signed, "db2": observed(renewal=certificate.EXPIRED) | signed}
    plans = [derive("certificates", host, registers) for host in ("db1", "db2")]
    assert [(plan["needs_authority"], plan["needs_signature"]) for plan in plans] == [(True, False), (True, True)]
    assert [derive("server", host, registers)["tls"]["certificate_content"] for host in ("db1", "db2")] == ["", "PEM"]
    assert not derive("certificates", "db2", registers, ansible_check_mode=True)["needs_authority"]


def test_citus_variables_given_as_strings_are_converted_to_their_types():
    variables = resolve(citus_package_hold="false", citus_port="6432", citus_backup=BACKUP)
    request = citus_specs.derive("observation", variables)
    assert request["needs_changes"]["node"]["packages"]["hold"] is False
    assert (
        json.loads(citus_specs.render(variables, request["node_backup"]["files"], ".json").partition("\n")[2])["port"]
        == 6432
    )


def test_pg_hba_during_a_restore_blocks_clients_but_allows_citus_nodes():
    variables = resolve(
        citus_client_networks=["192.0.2.0/24"], citus_hba=[{"user": "ops", "address": "198.51.100.0/24"}]
    )
    texts = {
        state: citus_specs.render(variables, [file], "")
        for state, file in citus_specs.derive("restore", variables)["hba"].items()
    }
    assert all(
        "postgres,chat_app,chat_app_b,cistern-data,cistern-data_b,ops   10.0.0.3/32   cert" in text
        for text in texts.values()
    )
    for network in ("192.0.2.0/24", "198.51.100.0/24"):
        assert network in texts["open"] and network not in texts["closed"]


def test_restore_errors_are_prefixed_with_their_host():
    result = {"changed": False}
    registers = {
        host: {"__citus_restore_observed": result, "__citus_restore_fetched": {"problems": problems}}
        for host, problems in (("db1", []), ("db2", [{"code": "RESTORE_FAILED", "problem": "no room"}]))
    }
    assert derive("restore_status", "db1", registers, citus_restore_to="latest")["problems"] == [
        "[RESTORE_FAILED] db2: no room"
    ]


def test_reports_all_errors_of_a_restore_request():
    errors = derive("restore_errors", ansible_play_hosts_all=["db1"], citus_restore_backup={"password": "x"})
    codes = ["[RESTORE_TARGET_INVALID]", "[RESTORE_LIMIT_NOT_ALLOWED]", "[VAR_MISSING]"]
    assert [error.split()[0] for error in errors] == codes


@pytest.mark.parametrize(
    ("role", "code"),
    [
        (ROLE, ""),
        (None, "[CITUS_ROLE_MISSING]"),
        (Rotation("chat_app", "chat_app_b", is_converged=True), "[CITUS_PASSWORD_UNCHANGED]"),
        (Rotation("chat_app", "", is_converged=False), "[CITUS_ROTATION_IN_PROGRESS]"),
    ],
)
def test_password_rotation_is_refused_for_a_missing_role_or_unchanged_password_or_unfinished_rotation(role, code):
    assert derive("rotation_error", "db1", dict.fromkeys(HOSTS, observed(role=role))).partition(" ")[0] == code


@pytest.mark.parametrize(
    ("host", "stanza"), [("db1", "db1"), ("db-1.prod.example.net", "db-1.prod.example.net"), ("db 1/ä", "db-1--")]
)
def test_pgbackrest_stanza_is_the_sanitized_host_name(host, stanza):
    assert citus_specs.build_node().format_stanza_name(citus_specs.build_member(host)) == stanza


@pytest.mark.parametrize(
    ("host", "backup", "timers"),
    [
        ("db1", BACKUP, ["full", "differential", "check", "point"]),
        ("db2", BACKUP, ["full", "differential", "check"]),
        ("db3", BACKUP, []),
        ("db1", {}, []),
    ],
)
def test_systemd_timers_are_installed_only_for_the_backup_jobs_scheduled_on_the_node(host, backup, timers):
    args = derive("backup_units", host, citus_backup=backup)
    paths = [f"/etc/systemd/system/cistern-citus-backup-citus@{timer}.timer" for timer in timers]
    assert [file["path"] for file in args["files"] if file["path"].endswith(".timer") and not file["absent"]] == paths
    assert [unit["files"][0] for unit in args["units"][1:] if not unit["absent"]] == paths
    assert [check["files"][0] for check in args["checks"]] == paths


@pytest.mark.parametrize(
    ("address", "network", "name"),
    [
        ("10.0.0.1", "10.0.0.1/32", "IP:10.0.0.1"),
        ("2001:db8::1", "2001:db8::1/128", "IP:2001:db8::1"),
        ("2001:DB8:0::1", "2001:db8::1/128", "IP:2001:db8::1"),
        ("db.example.org", "db.example.org", "DNS:db.example.org"),
        ("worker1", "worker1", "DNS:worker1"),
    ],
)
def test_formats_addresses_for_pg_hba_conf_and_for_certificates(address, network, name):
    assert server_model.format_pg_hba_address(address) == network
    assert certificates.format_subject_alternative_name(address) == name


@pytest.mark.parametrize(
    ("rule", "line"),
    [
        ({"user": "ops", "address": "10.0.0.0/8"}, "hostssl   all   ops   10.0.0.0/8   scram-sha-256"),
        # Columns are ordered regardless of the key order.
        (
            {"options": "map=ops", "method": "cert", "address": "10.0.0.0/8", "user": "ops,dba", "database": "chat"},
            "hostssl   chat   ops,dba   10.0.0.0/8   cert   map=ops",
        ),
        ({"type": "local", "user": "ops", "method": "peer"}, "local   all   ops   peer"),
        ({"type": "host", "user": "all", "address": "all", "method": "reject"}, "host   all   all   all   reject"),
        ({"user": "ops", "options": ""}, "hostssl   all   ops   scram-sha-256"),
    ],
)
def test_pg_hba_rules_are_rendered_from_inventory_entries(rule, line):
    assert format_hba_rule(rule) == line


def test_pg_hba_rule_for_the_app_user_covers_both_login_roles_used_in_password_rotation():
    rule = {"user": "ops,chat_app", "address": "10.0.0.0/8", "method": "reject"}
    line = "hostssl   all   ops,chat_app,chat_app_b,cistern-data,cistern-data_b   10.0.0.0/8   reject"
    assert format_hba_rule(rule) == line


PACKAGE = "postgresql-15-citus-13.2"


@pytest.mark.parametrize(
    ("installed", "version", "other"),
    [
        ({}, "13.2", ""),
        ({PACKAGE: "13.2.1.citus-1"}, "13.2", ""),
        ({PACKAGE: "13.2.1.citus-1"}, "13.2.1", ""),
        ({PACKAGE: "13.2.10.citus-1"}, "13.2.1", f"{PACKAGE} 13.2.10.citus-1"),
        ({PACKAGE: "13.2.1.citus-1"}, "13.2.2", f"{PACKAGE} 13.2.1.citus-1"),
        ({"postgresql-15-citus-12.1": "12.1.12.citus-1"}, "13.2", "postgresql-15-citus-12.1 12.1.12.citus-1"),
        ({"postgresql-15-citus": "14.4.0"}, "13.2", "postgresql-15-citus 14.4.0"),
        # Packages for another PostgreSQL version, and packages that are not Citus.
        ({"postgresql-16-citus-12.1": "12.1.12.citus-1", "postgresql-15": "15.20"}, "13.2", ""),
        ({"postgresql-15-citus-tools": "1.0"}, "13.2", ""),
    ],
)
def test_detects_installed_citus_version_that_differs_from_the_inventory(installed, version, other):
    packages = {name: Package(text) for name, text in installed.items()}
    node = citus_specs.build_node(citus_version=version, postgresql_version="15")
    assert check.find_version_mismatch(node, packages) == other


def test_apt_repository_key_can_be_a_url_or_a_controller_file(tmp_path):
    def attach(key):
        source = package_model.attach_signing_key(Source("citus", "u", "s", ["main"], "/k", key))
        return source.key_url, source.key_content

    (tmp_path / "key.asc").write_text("KEY", encoding="utf-8")
    for address in ("https://example.org/key", "http://example.org/key"):
        assert attach(address) == (address, "")
    assert attach(str(tmp_path / "key.asc")) == ("", "KEY\n")


def test_upgrade_list_omits_packages_whose_version_is_unchanged():
    installed = {name: Package("13.2.1.citus-1") for name in ("one", "two")}
    offered = ["one=13.2.2.citus-1", "two=13.2.1.citus-1", "three=15.20-0+deb12u1"]
    found = package_model.find_upgrades(offered, installed)
    assert found == {"one": Upgrade("13.2.1.citus-1", "13.2.2.citus-1"), "three": Upgrade("", "15.20-0+deb12u1")}
    assert package_model.find_downgrades(found) == []


@pytest.mark.parametrize(
    ("has", "gets", "down"),
    [
        ("13.2.1.citus-1", "13.2.2.citus-1", False),
        ("13.2.9.citus-1", "13.2.10.citus-1", False),
        ("13.2.10.citus-1", "13.2.9.citus-1", True),
        ("17.11-1.pgdg24.04+1", "17.10-1.pgdg24.04+1", True),
        ("2:17.11-1", "2:17.11-2", False),
    ],
)
def test_detects_package_downgrades(has, gets, down):
    assert bool(package_model.find_downgrades({"package": Upgrade(has, gets)})) is down


def test_ca_can_be_supplied_in_variables_instead_of_a_directory():
    ca, registers = (
        {"citus_ca_certificate": "CERTIFICATE", "citus_ca_key": "SECRET"},
        {"db1": observed(renewal=certificate.CERTIFICATE_MISSING)},
    )
    plan, server = (derive(part, "db1", registers, **ca) for part in ("certificates", "server"))
    assert plan["needs_signature"] and not plan["needs_authority"] and plan["authority"]["key"] == "SECRET"
    assert server["tls"]["ca_content"] == "CERTIFICATE\n" and "SECRET" not in str(server)
