"""Validation of the monitoring variables, the exporters of each machine, and the scrape targets.

The cases are in cases/monitoring/inventory. `all` has the variables of every host, and `hosts` overrides the
four hosts in USUAL. `errors` are the expected codes and values, in order.
"""

from dataclasses import replace

import pytest
from ansible_collections.cistern.core.plugins.module_utils.host import records
from ansible_collections.cistern.core.plugins.module_utils.host.endpoint import Endpoint
from ansible_collections.cistern.core.plugins.module_utils.host.findings import format_all
from ansible_collections.cistern.core.plugins.plugin_utils.monitoring import services, spec, validation
from ansible_collections.cistern.core.plugins.plugin_utils.monitoring.spec import PostgresqlTarget, RedisTarget
from case_files import Cases
from deep_merge import deep_merge
from local_role import resolve_host_variables
from messages import Message, parse_expected_messages, sort_as_expected

CASES = Cases("monitoring/inventory", "all", "hosts", "errors", "hidden")
REDIS = RedisTarget("redis1", "cache", "redis://127.0.0.1:6379", max_clients=10000, snapshots=1)
USUAL = {
    "redis1": {"fallback": "10.0.0.1", "instance": REDIS, "sentinel": "redis://127.0.0.1:26379"},
    "sessions1": {
        "fallback": "10.0.0.1",
        "instance": replace(REDIS, deployment="sessions", uri="redis://127.0.0.1:6380"),
    },
    "db1": {"fallback": "10.0.0.2", "node": PostgresqlTarget(5432, "chat")},
    "watch1": {"fallback": "10.0.0.3", "runs_prometheus": True},
}


def hosts(case):
    found = []
    for name, usual in deep_merge(USUAL, case.get("hosts", {})).items():
        own = dict(usual)
        variables = resolve_host_variables("monitoring", name, {name: {**case.get("all", {}), **own.pop("values", {})}})
        settings, fallback = spec.read_settings(variables), own.pop("fallback")
        declared = variables.inventory.read(name, "monitoring", ("monitoring_",), spec.LAYERS)
        found.append(spec.Host(name, (fallback, 22), settings.address or fallback, settings, declared, **own))
    return found


def validate(all_hosts):
    return format_all(validation.validate_monitoring_variables(all_hosts))


def build_scrape_targets(all_hosts):
    return records.dump(services.build_scrape_targets(all_hosts))


@CASES.each
def test_monitoring_validation_reports_the_expected_errors(case_name):
    case = CASES.read(case_name)
    errors = validate(hosts(case))
    errors = sort_as_expected(errors, case.get("errors"))
    assert errors == parse_expected_messages(case["errors"])
    for word in case.get("hidden", []):
        assert word not in " ".join(errors)


@pytest.mark.parametrize(
    ("number", "named"), [(1, ["redis1"]), (2, []), (4, [])], ids=["one host", "both of two", "all of several"]
)
def test_error_that_affects_all_hosts_omits_the_host_list(number, named):
    all_hosts = hosts({"all": {"monitoring_bind": "localhost"}})[:number]
    [error] = validate(all_hosts)
    assert error == Message("VAR_INVALID_ADDRESS", "monitoring_bind", "localhost")
    assert [name for name in USUAL if name in error] == named


def test_scrape_targets_are_labeled_with_inventory_hostnames():
    found = build_scrape_targets(hosts({}))
    assert found["redis"] == [
        {
            "targets": ["10.0.0.1:9121"],
            "labels": {"instance": name, "deployment": deployment, "__param_target": f"redis://127.0.0.1:{port}"},
        }
        for name, deployment, port in (("redis1", "cache", 6379), ("sessions1", "sessions", 6380))
    ]
    assert [each["labels"]["instance"] for each in found["sentinel"]] == ["redis1"]
    # One per machine, without a deployment label: Prometheus would rename that label in textfile metrics.
    assert [each["labels"] for each in found["node"]] == [{"instance": name} for name in ("redis1", "db1", "watch1")]
    assert found["postgresql"] == [{"targets": ["10.0.0.2:9187"], "labels": {"instance": "db1", "deployment": "citus"}}]
    assert "redis" not in build_scrape_targets([hosts({})[3]])


def test_only_one_inventory_host_configures_the_exporters_on_a_shared_machine():
    found = services.assign_services_to_hosts(hosts({}), ["sessions1", "watch1"])
    assert {name: each.is_owner for name, each in found.items()} == {
        "redis1": False,
        "sessions1": True,
        "db1": False,
        "watch1": True,
    }
    assert found["sessions1"].redis == [f"redis://127.0.0.1:{port}" for port in (6379, 6380, 26379)]
    assert found["watch1"].redis == [] and found["watch1"].runs_prometheus
    assert found["db1"].postgresql.database == "chat"


def test_machine_with_several_inventory_names_gets_its_prometheus_config_from_the_monitoring_host():
    """Only its variables configure the alert receivers."""
    both = [replace(each, machine=("m", 22), address="10.0.0.1") for each in hosts({}) if each.name != "db1"]
    for playing, owner in ((["redis1", "sessions1", "watch1"], "watch1"), (["watch1"], "watch1"), (["redis1"], None)):
        found = services.assign_services_to_hosts(both, playing)
        assert [name for name, each in found.items() if each.is_owner] == ([owner] if owner else [])
    assert validation.list_warnings(both, ["redis1"]) == [Message("MONITORING_HOST_SKIPPED", ["redis1", "watch1"])]
    assert validation.list_warnings(both, ["redis1", "watch1"]) == []


def test_redis_exporter_is_allowed_to_connect_to_redis_on_non_loopback_addresses():
    [one, *_others] = hosts({})
    far = replace(
        one, instance=replace(REDIS, uri="redis://[2001:db8::5]:6379"), sentinel="redis://198.51.100.13:26379"
    )
    assert services.assign_services_to_hosts([far], [])["redis1"].redis_hosts == ["198.51.100.13", "2001:db8::5"]
    assert services.assign_services_to_hosts([one], [])["redis1"].redis_hosts == []


def test_second_postgresql_server_on_a_machine_is_not_scraped_and_causes_a_warning():
    [_redis1, _sessions1, first, _watch1] = hosts({})
    two = [first, replace(first, name="db2", node=replace(first.node, port=5433))]
    assert [each["labels"]["instance"] for each in build_scrape_targets(two)["postgresql"]] == ["db1"]
    assert validation.list_warnings(two, ["db1", "db2"]) == [Message("MONITORING_POSTGRESQL_NOT_SCRAPED", "db2")]


def test_ipv6_listen_address_is_in_brackets():
    [node] = [replace(host, address="2001:db8::1") for host in hosts({})[:1]]
    assert services.assign_services_to_hosts([node], [])["redis1"].listen.node == "[2001:db8::1]:9100"


@pytest.mark.parametrize(
    ("bind", "address"),
    [([], "127.0.0.1"), (["*"], "127.0.0.1"), (["::"], "[::1]"), (["-10.0.0.1", "::1"], "10.0.0.1")],
)
def test_derives_the_scrape_address_from_the_bind_addresses(bind, address):
    assert f"{Endpoint(spec.select_connect_address(bind), 1)}" == f"{address}:1"


def test_sentinel_scrape_target_is_labeled_with_the_deployment_of_the_redis_on_the_same_host():
    alone = replace(hosts({})[0], instance=None)
    [target] = build_scrape_targets([alone])["sentinel"]
    assert target["labels"] == {"instance": "redis1", "__param_target": "redis://127.0.0.1:26379"}
    [target] = build_scrape_targets(hosts({})[:1])["sentinel"]
    assert target["labels"]["deployment"] == "cache"


def test_monitoring_hosts_excluded_from_the_run_cause_no_warning():
    both = [replace(each, machine=("m", 22), address="10.0.0.1") for each in hosts({}) if each.name != "db1"]
    assert validation.list_warnings(both, []) == []
    assert validation.list_warnings(hosts({}), ["redis1"]) == []


def test_unset_exporter_ports_use_their_defaults():
    [host] = hosts({"all": {"monitoring_node_exporter_port": 9200, "monitoring_redis_exporter_port": None}})[:1]
    found = services.assign_services_to_hosts([host], ["redis1"])["redis1"]
    assert found.listen == services.Listeners("10.0.0.1:9200", "10.0.0.1:9121", "10.0.0.1:9187")
    assert (found.is_owner, found.runs_prometheus, found.postgresql) == (True, False, None)


@pytest.mark.parametrize(("is_synchronous", "mode"), [(True, "sync"), (False, "async")])
def test_scrape_target_of_a_citus_ha_node_is_labeled_with_its_group_and_replication_mode(is_synchronous, mode):
    [host] = [each for each in hosts({}) if each.node]
    member = replace(host, node=replace(host.node, group=0, is_synchronous=is_synchronous))
    [target] = build_scrape_targets([member])["postgresql"]
    assert target["labels"] == {"instance": "db1", "deployment": "citus", "citus_group": "0", "citus_replication": mode}
