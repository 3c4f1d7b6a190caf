"""Refusals and reports for variables that change on a running cluster."""

import dataclasses
from unittest import mock

import citus_specs
import pytest
from ansible_collections.cistern.core.plugins.module_utils.citus.server import identity, plan
from ansible_collections.cistern.core.plugins.module_utils.citus.server.state import PatroniState
from ansible_collections.cistern.core.plugins.module_utils.citus.state import Metadata
from ansible_collections.cistern.core.plugins.module_utils.etcd import plan as etcd_plan
from ansible_collections.cistern.core.plugins.module_utils.etcd.spec import UNIT_FILE, EtcdSpec
from ansible_collections.cistern.core.plugins.module_utils.etcd.state import EtcdState
from ansible_collections.cistern.core.plugins.module_utils.host import fs, records
from ansible_collections.cistern.core.plugins.module_utils.host.claims.observe import list_postgres_clusters
from ansible_collections.cistern.core.plugins.module_utils.host.errors import Refused
from ansible_collections.cistern.core.plugins.module_utils.host.facts import Facts
from ansible_collections.cistern.core.plugins.module_utils.host.files import File, FileState, Fingerprint
from ansible_collections.cistern.core.plugins.module_utils.host.findings import Finding
from ansible_collections.cistern.core.plugins.plugin_utils.citus import check, spec
from ansible_collections.cistern.core.plugins.plugin_utils.common.results import Register
from ansible_collections.cistern.core.plugins.plugin_utils.model import citus_observation
from ansible_collections.cistern.core.plugins.plugin_utils.model.citus import SPECS
from citus_servers import DIRECTORY, OWNERSHIP, build_server
from messages import Message

HOSTS = {"c": {"ansible_host": "192.0.2.1"}, "w": {"ansible_host": "192.0.2.2"}}
HA = {"citus_ha": True, "citus_etcd_endpoints": ["e1:2379", "e2:2379", "e3:2379"]}
BACKUP = {"citus_backup": {"repository": {"path": "/srv/backup"}, "password": "repository-password"}}
CITUS = {"citus": {"name": "citus", "installed_version": "13.2-1"}}


def resolve(**variables):
    """Return the variables of a single coordinator after the validation."""
    nodes = citus_specs.build_cluster({"c": HOSTS["c"]}, **variables).members
    registers = {"c": {"__citus_check": citus_specs.dump_check(nodes)}}
    return citus_specs.build_inventory({"c": HOSTS["c"]}, registers=registers, **variables)["c"]


def render(suffix, **variables):
    resolved = resolve(**variables)
    return citus_specs.render(resolved, citus_specs.derive("server", resolved)["files"], suffix)


def list_refusals(want, have):
    try:
        plan.plan_server_changes(want, have)
    except Refused as refusal:
        return list(refusal.args)
    return []


def change_names(name="chat", user="chat_app", **have):
    files = {f"{DIRECTORY}/pg_hba.conf": {"text": render("pg_hba.conf")}}
    want = {"database": {"name": name, "roles": [user, f"{user}_b"]}}
    return list_refusals(*build_server(want, {"files": files, **have}))


@pytest.mark.parametrize("have", [{}, {"running": None}])
def test_refuses_a_new_user_or_database_even_if_the_server_is_stopped(have):
    assert change_names(**have) == []
    assert change_names(user="shop", **have) == [Message("CITUS_NAME_CHANGED", "citus_user", "shop", "chat_app")]
    assert change_names(name="shop", **have) == [Message("CITUS_NAME_CHANGED", "citus_database", "shop", "chat")]


@pytest.mark.parametrize(
    "have", [{"data": {"has_databases": False}}, {"database": {"exists": True, "owner": "shop", "extensions": CITUS}}]
)
def test_accepts_new_names_before_the_database_exists_or_if_it_has_them(have):
    assert change_names("shop", "shop", **have) == []


def change_patroni(**changes):
    request = SPECS["server"](resolve(**{**HA, **changes}))
    path = request.patroni.config
    want, have = build_server()
    new = File(path, content=render("17-citus.yml", **{**HA, **changes}), **OWNERSHIP)
    old = records.load(FileState, {"kind": "file", "text": render("17-citus.yml", **HA), **OWNERSHIP})
    want = dataclasses.replace(want, patroni=request.patroni, files=[new])
    return want, dataclasses.replace(have, running=None, patroni=PatroniState(True, True), files={path: old})


@pytest.mark.parametrize(
    ("variable", "new", "old"),
    [
        ("citus_patroni_scope", "shop", "chat"),
        ("citus_group", 7, 0),
        ("citus_port", 5433, 5432),
        ("citus_patroni_port", 8009, 8008),
        ("citus_address", "192.0.2.9", "192.0.2.1"),
    ],
)
def test_refusal_under_patroni_names_the_variable_and_both_values(variable, new, old):
    refusals = list_refusals(*change_patroni(**{variable: new}))
    assert refusals == [Message("CITUS_HA_IDENTITY_CHANGED", variable, new, old)]


def test_detects_a_move_to_another_etcd_cluster():
    assert not plan.check_etcd_hosts(*change_patroni(citus_etcd_endpoints=["e1:2379", "f2:2379", "f3:2379"]))
    moved = plan.check_etcd_hosts(*change_patroni(citus_etcd_endpoints=["f1:2379", "f2:2379", "f3:2379"]))
    assert moved == Message("CITUS_ETCD_CHANGED", "f1", "e1")


@pytest.mark.parametrize(
    ("changes", "expected"),
    [
        ({}, []),
        ({"client_port": 12379}, [Message("ETCD_MEMBER_CHANGED", "etcd_client_port", 12379, 2379)]),
        ({"peer_port": 12380}, [Message("ETCD_MEMBER_CHANGED", "etcd_peer_port", 12380, 2380)]),
        ({"address": "e1"}, [Message("ETCD_MEMBER_CHANGED", "etcd_address", "e1", "2001:db8::1")]),
    ],
)
def test_etcd_member_keeps_its_address_and_ports_while_it_has_data(changes, expected):
    old = spec.EtcdMember("e1", "2001:db8::1", 2379, 2380, 2381)
    text = f"--advertise-client-urls={old.peer.client_url} \\\n--initial-advertise-peer-urls={old.peer.peer_url} \\\n"
    files = {UNIT_FILE: records.load(FileState, {"kind": "file", "text": text, **OWNERSHIP})}
    member = EtcdSpec("e1", [dataclasses.replace(old, **changes).peer], "", [], [], None)
    assert etcd_plan.find_changed_endpoints(member, EtcdState(None, files, None, True, [])) == expected
    assert etcd_plan.find_changed_endpoints(member, EtcdState(None, files, None, False, [])) == []


def validate(node=None, parts=None, request=None, hosts=HOSTS, **variables):
    """Return (findings, result) for a new cluster. `node` and `parts` are plain data for the coordinator's report."""
    observed = {host: citus_specs.dump_observation({"metadata": Metadata()}) for host in hosts}
    observed["c"]["node"].update(node or {})
    observed["c"].update(records.dump(parts or {}))
    registers = {host: {"__citus_observed": each} for host, each in observed.items()}
    inventory = citus_specs.build_inventory(hosts, registers=registers, **variables)
    findings, result = check.validate(inventory["c"], check.Request(observed=Register.CITUS_OBSERVED, **request or {}))
    return [each for each in findings if each.code not in ("BACKUP_REPOSITORY_LOCAL", "TLS_CA_NEW")], result


def describe_installed(**changes):
    found = {"version": "17", "cluster": "citus", "port": 5432, "data_dir": "/data", "database": "chat"}
    return {"other_clusters": [{**found, **changes}]}


@pytest.mark.parametrize(
    ("variables", "values"),
    [
        ({"citus_instance": "second"}, ("citus_instance", "second", "citus")),
        ({"citus_instance": "second", "citus_port": 5433}, ("citus_instance", "second", "citus")),
        ({"postgresql_version": "16"}, ("postgresql_version", 16, 17)),
    ],
)
def test_refuses_to_create_an_empty_cluster_next_to_the_one_that_the_node_had(variables, values):
    assert validate(describe_installed(), **variables) == ([Message("CITUS_NAME_CHANGED", *values)], None)


def upgrade(report, confirmed=("chat",), parts=None, **variables):
    """Validate the upgrade of a single node."""
    request = {"operation": "citus_upgrade", "target": "chat", "confirmed": [*confirmed]}
    return validate(report, parts, request=request, hosts={"c": HOSTS["c"]}, **variables)


def test_only_a_confirmed_upgrade_accepts_a_newer_major_version():
    older = describe_installed(version="15", user="chat_app")
    assert validate(older) == ([Message("CITUS_UPGRADE_REQUIRED", "cistern_confirm=chat")], None)
    assert upgrade(older, confirmed=()) == ([Message("CITUS_UPGRADE_UNCONFIRMED")], None)
    assert upgrade(older)[1].major_upgrade == "begin"
    assert upgrade(describe_installed(version="18")) == ([Message("CITUS_NAME_CHANGED")], None)


@pytest.mark.parametrize("change", [{"port": 5433}, {"user": "shop"}, {"has_patroni": True}])
def test_major_upgrade_refuses_another_change(change):
    older = describe_installed(**{"version": "15", "user": "chat_app", **change})
    assert upgrade(older) == ([Message("CITUS_UPGRADE_OTHER_CHANGE")], None)


def test_major_upgrade_refuses_a_cluster_that_is_being_restored():
    """It would admit clients to nodes whose data is from different times."""
    facts = Facts(files={"/var/lib/cistern/citus-backup/citus/restoring": Fingerprint("", "", "", "")})
    older = describe_installed(version="15", user="chat_app")
    assert upgrade(older, parts={"facts": facts}) == ([Message("CITUS_RESTORE_IN_PROGRESS", 15)], None)


@pytest.mark.parametrize(
    ("progress", "stage"),
    [("stopping", "roll_back"), ("closed", "roll_back"), ("sealed", "verify"), ("committed", "activate")],
)
def test_only_the_same_upgrade_runs_after_an_interrupted_one(progress, stage):
    journal = {"old_version": "15", "old_data_dir": "/old", "is_primary": True, "uses_links": False}
    report = {"upgrade": {**journal, "progress": progress, "new_version": "17"}}
    assert validate(report) == ([Message("CITUS_UPGRADE_IN_PROGRESS")], None)
    assert upgrade(report)[1].major_upgrade == stage
    report["upgrade"]["new_version"] = "16"
    assert upgrade(report) == ([Message("CITUS_UPGRADE_IN_PROGRESS", 16)], None)


def test_upgrade_does_not_finish_without_the_primary_of_a_group():
    journal = {"old_version": "15", "new_version": "17", "old_data_dir": "/old", "uses_links": True}
    standby = {"upgrade": {**journal, "progress": "committed", "is_primary": False}}
    assert upgrade(standby) == ([Message("CITUS_PRIMARY_UNKNOWN")], None)


def test_undo_needs_the_previous_version_and_a_confirmation():
    newer = describe_installed(version="18", user="chat_app")
    assert upgrade(newer, citus_upgrade_undo=True)[1].major_upgrade == "undo"
    refusal = Message("CITUS_UPGRADE_UNCONFIRMED", "loses every write", "citus_upgrade_undo=true")
    assert upgrade(newer, confirmed=(), citus_upgrade_undo=True) == ([refusal], None)
    for report in ({}, describe_installed(version="15", user="chat_app")):
        assert upgrade(report, citus_upgrade_undo=True) == ([Message("CITUS_UNDO_UNSAFE", "postgresql_version")], None)


@pytest.mark.parametrize(("progress", "stage"), [("stopping", "undo"), ("committed", "undo"), ("active", "follow_up")])
@pytest.mark.parametrize("has_option", [False, True])
def test_interrupted_undo_is_finished(progress, stage, has_option):
    journal = {"old_version": "18", "new_version": "17", "old_data_dir": "/18", "is_primary": True, "uses_links": False}
    report = {"upgrade": {**journal, "progress": progress}}
    assert upgrade(report, citus_upgrade_undo=has_option)[1].major_upgrade == stage


def test_accepts_an_unrelated_cluster_on_the_same_machine():
    assert validate(describe_installed(cluster="other", port=5433, database="shop"))[1]


def test_refuses_a_redistribution_before_any_change_but_only_if_the_run_distributes_tables():
    parts = {"tables": {"differs": True, "refused": [Finding("CITUS_SHARD_COUNT_MISMATCH", "details")]}}
    assert validate(parts=parts) == ([Message("CITUS_SHARD_COUNT_MISMATCH")], None)
    assert validate(parts=parts, request={"operation": "citus_restart", "target": "chat"})[1]
    assert validate(parts=parts, request={"tags": ["citus_install", "citus_configure"]})[1]


def test_reports_values_that_an_existing_node_does_not_use():
    assert validate({"postgres_uid": 105})[0] == []
    assert validate({"postgres_uid": 105}, citus_postgres_uid=600)[0] == [Message("CITUS_UID_NOT_APPLIED", 600, 105)]
    mirror = {"uri": "https://mirror.example", "suite": "stable", "components": ["main"], "key": "https://key.example"}
    variables = {"postgresql_package_source": "distribution", "citus_apt_repository": mirror}
    assert validate({"package_sources": [mirror["uri"]], "version": [17, 1]}, **variables)[0] == []
    assert validate({"package_sources": ["https://old.example"], "version": [17, 1]}, **variables)[0] == [
        Message("CITUS_PACKAGE_SOURCE_CHANGED", mirror["uri"], "https://old.example", "citus_upgrade")
    ]


@pytest.mark.parametrize(
    ("unit", "variables", "expected"),
    [
        (
            "cistern-pgbouncer-citus.service",
            {"citus_pgbouncer": True},
            Message("CITUS_PGBOUNCER_DISABLED", 'DROP ROLE "cistern-pgbouncer"'),
        ),
        ("cistern-citus-backup-citus@.service", BACKUP, Message("BACKUP_DISABLED")),
    ],
)
def test_reports_what_remains_of_a_disabled_feature(unit, variables, expected):
    parts = {"facts": Facts(programs=[f"/etc/systemd/system/{unit}"])}
    assert validate(parts=parts)[0] == [expected]
    assert validate(parts=parts, **variables)[0] == []


@pytest.mark.parametrize(
    ("parts", "policy", "is_archiving", "expected"),
    [
        ({}, "rolling", True, False),
        ({"coverage": {"differs": True}}, "rolling", False, True),
        ({"coverage": {"differs": True}}, "report", False, False),
        ({"node_backup_probe": [Finding("BACKUP_REPOSITORY_CHANGED", "").as_warning()]}, "rolling", True, True),
    ],
)
def test_run_takes_a_backup_if_none_covers_the_cluster_and_archiving_can_start(parts, policy, is_archiving, expected):
    node = {"awaits_archiving": not is_archiving}
    assert validate(node, parts, citus_restart_policy=policy, **BACKUP)[1].needs_backup is expected


def test_inspects_the_tables_unless_citus_tables_is_explicitly_empty():
    assert citus_observation.build_request(resolve()).tables
    assert not citus_observation.build_request(resolve(citus_tables={})).tables


@pytest.fixture
def install_cluster(tmp_path, monkeypatch):
    monkeypatch.setattr(identity, "list_postgres_clusters", lambda: list_postgres_clusters(f"{tmp_path}/*/*/*.conf"))
    monkeypatch.setattr(identity, "format_config_dir", lambda *names: str(tmp_path.joinpath(*names)))

    def install(name):
        (tmp_path / name).mkdir(parents=True)
        (tmp_path / name / "pg_hba.conf").write_text(render("pg_hba.conf"))

    return install


def test_ignores_cluster_names_that_an_operator_must_not_paste(install_cluster):
    for name in ("17/old", "17/{{ lookup('pipe', 'id') }}", "{{ 17 }}/old"):
        install_cluster(name)
    assert [(each.version, each.cluster) for each in identity.list_installed_clusters()] == [("17", "old")]


def test_unsafe_link_in_another_cluster_does_not_block_a_new_node(install_cluster, monkeypatch):
    install_cluster("17/other")
    clusters = identity.list_postgres_clusters()
    monkeypatch.setattr(identity, "list_postgres_clusters", lambda: clusters)
    monkeypatch.setattr(fs, "open", mock.Mock(side_effect=fs.UnsafePath()))
    assert [*identity.list_installed_clusters()] == []


def test_disabling_backups_removes_the_record_of_the_last_restore_point():
    """Otherwise, the rerun of an interrupted run that enables them again would take no backup."""
    record = citus_observation.build_request(resolve(**BACKUP)).coverage.state_file
    assert record in [file.path for file in SPECS["backup_units"](resolve()).files if file.absent]
    assert record not in [file.path for file in SPECS["backup_units"](resolve(**BACKUP)).files]


@pytest.mark.parametrize(
    ("installed", "is_enabled", "proxy_hosts", "is_refused"),
    [
        (6432, True, ["app1"], True),
        (6432, True, [], False),
        (6433, True, ["app1"], False),
        (6432, False, ["app1"], False),
        (None, True, ["app1"], False),
    ],
)
def test_refuses_a_new_pgbouncer_port_only_behind_proxies(installed, is_enabled, proxy_hosts, is_refused, monkeypatch):
    monkeypatch.setattr(check.proxies, "list_proxy_hosts", lambda _inventory: proxy_hosts)
    monkeypatch.setattr(check.proxies, "validate_proxies", lambda *_args: [])
    findings, result = validate({"pgbouncer_port": installed}, citus_pgbouncer=is_enabled, citus_pgbouncer_port=6433)
    refusal = Message("CITUS_PGBOUNCER_PORT_CHANGED", "citus_pgbouncer_port", 6433, 6432, "citus_pgbouncer: false")
    assert findings == ([refusal] if is_refused else [])
    assert (result is None) == is_refused


def test_reads_the_port_of_pgbouncer_from_its_unit(monkeypatch):
    variables = resolve(citus_pgbouncer=True, citus_pgbouncer_port=6433)
    files = citus_specs.derive("pgbouncer", variables)["files"]
    texts = {file["path"]: citus_specs.render(variables, [file]) for file in files}
    monkeypatch.setattr(fs, "read_text_or_empty", lambda path: texts.get(path, ""))
    assert identity.read_pgbouncer_port("citus") == 6433
    assert identity.read_pgbouncer_port("other") is None
