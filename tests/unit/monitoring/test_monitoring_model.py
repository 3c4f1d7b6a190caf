"""The files and units of a monitored machine."""

import json

import pytest
import yaml
from ansible_collections.cistern.core.plugins.module_utils.host import records
from ansible_collections.cistern.core.plugins.plugin_utils.common import role_files
from ansible_collections.cistern.core.plugins.plugin_utils.model.monitoring import SPECS
from local_role import render_file, resolve_host_variables
from messages import Message

TARGETS = [{"targets": ["10.0.0.1:9100"], "labels": {"instance": "a"}}]
MACHINE = {
    "is_owner": True,
    "address": "10.0.0.1",
    "runs_prometheus": True,
    "client_certificate": "",
    "redis_hosts": [],
    "redis": ["redis://127.0.0.1:6379"],
    "postgresql": {"port": 5432, "database": "chat"},
    "listen": {"node": "10.0.0.1:9100", "redis": "10.0.0.1:9121", "postgresql": "10.0.0.1:9187"},
}
CHECK = {
    "machines": {"a": MACHINE, "b": {**MACHINE, "is_owner": False}},
    "claims": {"a": {"host": "a", "prerequisites": [{"path": "password", "made_by": "redis.yml"}]}},
    "targets": {"node": TARGETS},
    **{key: [] for key in ("prometheus_addresses", "deployments", "instances", "families")},
    "backs_up_citus": False,
}


def resolve_host(host, results=None, **play):
    hosts = {name: {"inventory_dir": "/srv/prod"} for name in ("a", "b", "app")}
    registers = {name: {"__monitoring_check": CHECK, **(results or {})} for name in hosts}
    return resolve_host_variables("monitoring", host, hosts, {}, registers, **play)


@pytest.fixture(scope="module")
def contents(tmp_path_factory):
    rule = tmp_path_factory.mktemp("rules") / "mine.yml"
    rule.write_text("groups: []\n")
    variables = resolve_host("a", monitoring_rules=[str(rule)], monitoring_bind="::")
    files = [render_file("monitoring", variables, file) for file in records.dump(SPECS["units"](variables).files)]
    return {file["path"]: file.get("content") for file in files}


def test_writes_prometheus_targets_and_rules(contents):
    assert json.loads(contents["/etc/prometheus/targets/node.json"]) == TARGETS
    assert contents["/etc/prometheus/rules/own/mine.yml"] == "groups: []\n"
    shipped = {f"/etc/prometheus/rules/{path.name}" for path in role_files.ROLES.glob("monitoring/files/rules/*")}
    assert shipped and shipped <= contents.keys()


def test_prometheus_connects_over_loopback_if_alertmanager_listens_on_all_addresses(contents):
    assert "[::1]:9093" in contents["/etc/prometheus/prometheus.yml"]


def test_alertmanager_sends_no_notifications_by_default(contents):
    assert yaml.safe_load(contents["/etc/prometheus/alertmanager.yml"])["route"]["receiver"] == "nobody"


def test_check_mode_does_not_require_the_exporter_password_file_to_exist():
    found = [
        SPECS["guarded_units"](resolve_host("a", ansible_check_mode=mode)).claims.prerequisites
        for mode in (False, True)
    ]
    assert [[each.path for each in files] for files in found] == [["password"], []]


def test_monitoring_state_is_read_once_per_machine():
    assert [bool(SPECS["observation"](resolve_host(host))) for host in ("a", "b", "app")] == [True, False, False]
    assert SPECS["observation"](resolve_host("a", {"__monitoring_check": {"skipped": True}})) == {}


@pytest.mark.parametrize(("target", "hosts"), [("all", ["a"]), ("b", ["b"])])
def test_only_one_inventory_host_removes_monitoring_from_a_shared_machine(target, hosts):
    assert [host for host in ("a", "b", "app") if SPECS["removals"](resolve_host(host, cistern_target=target))] == hosts


@pytest.mark.parametrize(
    ("firewall", "group", "address", "is_removed"),
    [
        (True, "redis", "10.0.0.2", True),
        (False, "redis", "10.0.0.2", True),
        (None, "redis", "10.0.0.2", False),
        *((True, group, "10.0.0.1", False) for group in ("redis", "redis_sentinel", "citus", "citus_etcd")),
    ],
)
def test_removal_includes_the_firewall_only_on_a_machine_without_servers(firewall, group, address, is_removed):
    hosts = {"a": {"ansible_host": "10.0.0.1", "cistern_firewall": firewall}, "b": {"ansible_host": address}}
    registers = {"a": {"__monitoring_check": CHECK}}
    variables = resolve_host_variables("monitoring", "a", hosts, {group: ["b"]}, registers, cistern_target="all")
    assert bool(SPECS["firewall_removal"](variables)) == is_removed
    # Ansible continues a loop after a failed item, which would expose a service that could not be stopped.
    assert all("cistern-firewall.service" not in spec.removals[0].units for spec in SPECS["removals"](variables))


def test_monitoring_error_counts_and_lists_the_resource_conflicts():
    assert SPECS["conflicts"](resolve_host("a")) == ""
    summary, *lines = SPECS["conflicts"](
        resolve_host("a", {"__monitoring_configured": {"refused": ["x"]}})
    ).splitlines()
    assert summary == Message("INVENTORY_INVALID", 3) and lines == ["- x"] * 3


@pytest.mark.parametrize("group", [None, 0])
def test_postgres_exporter_has_replication_queries_only_with_high_availability(group):
    machine = {**MACHINE, "postgresql": {**MACHINE["postgresql"], "group": group}}
    variables = resolve_host("a", {"__monitoring_check": {**CHECK, "machines": {"a": machine}}})
    [file] = [
        each for each in records.dump(SPECS["units"](variables).files) if each["path"].endswith("exporter-citus.yml")
    ]
    queries = yaml.safe_load(render_file("monitoring", variables, file)["content"])
    assert "citus_node" in queries and ("citus_ha" in queries) == (group == 0)
