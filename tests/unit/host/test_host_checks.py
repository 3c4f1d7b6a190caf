"""Conflicts between the resources that a run requires and those in use on a machine.

Each file in cases/host/checks is one case. `redis`, `sentinels`, `citus` and `watched` are inventory hosts, each with
its variables (`says`), its `machine`, and its observed state (`found`), which overrides an empty machine. A host
without `found` was not observed. `errors` and `warnings` are [CODE, value, ...], in order. `origins` lists the
variables that are located at hosts.yml:1.
"""

from ansible_collections.cistern.core.plugins.module_utils.host.claims import conflicts
from ansible_collections.cistern.core.plugins.module_utils.host.network import TIMED_OUT
from ansible_collections.cistern.core.plugins.plugin_utils.citus import node as citus_node
from ansible_collections.cistern.core.plugins.plugin_utils.citus import schema as citus_schema
from ansible_collections.cistern.core.plugins.plugin_utils.common import role_files
from ansible_collections.cistern.core.plugins.plugin_utils.host import checks as host_checks
from ansible_collections.cistern.core.plugins.plugin_utils.host import claims as host_claims
from ansible_collections.cistern.core.plugins.plugin_utils.monitoring import host as monitoring_host
from ansible_collections.cistern.core.plugins.plugin_utils.redis import deployments as redis_deployments
from ansible_collections.cistern.core.plugins.plugin_utils.redis import instance, schema
from case_files import Cases
from messages import parse_expected_messages

CASES = Cases("host/checks", "redis", "citus", "watched", "sentinels", "errors", "warnings")
EMPTY_MACHINE = {
    **dict.fromkeys(("listeners", "servers", "at_boot", "unusable", "own", "lacks", "clusters"), []),
    **dict.fromkeys(("units", "overrides", "names"), {}),
}
ENTRY_DEFAULTS = {
    "listeners": {"port": 6379, "address": "0.0.0.0", "user": "redis", "suspects": [], "process": None},
    "servers": {
        "pid": 7,
        "program": "/usr/bin/redis-server",
        "name": "",
        "is_sentinel": False,
        "directory": "/",
        "unit": "",
    },
    "clusters": {"name": "15/main", "port": 5432, "directory": "/var/lib/postgresql/15/main", "start": "auto"},
}
PASSWORD = "long enough for all"


def found(reported):
    reported = {**EMPTY_MACHINE, **reported}
    for section, usual in ENTRY_DEFAULTS.items():
        reported[section] = [{**usual, **each} for each in reported[section]]
    for each in reported["listeners"]:
        each["process"] = each["process"] and {**ENTRY_DEFAULTS["servers"], **each["process"]}
    usual = {"addresses": [], "why": "", "in_hosts": False}
    reported["names"] = {name: {**usual, **answer} for name, answer in reported["names"].items()}
    for answer in reported["names"].values():
        answer["why"] = TIMED_OUT if answer["why"] == "TIMEOUT" else answer["why"]
    return reported


def make_host(kind, name, host, **more):
    values = {"redis_deployment": "cache", "redis_password": PASSWORD, **(host.get("says") or {})}
    return kind(
        name=name,
        machine=(host.get("machine", name), 22),
        values=values,
        origins=dict.fromkeys(host.get("origins", []), "hosts.yml:1"),
        broken={},
        **more,
    )


def claims_of_redis(case):
    """Return (required resources, instances, Sentinel hosts, deployments)."""
    usual = {"baseline": {}, "mode_baseline": {}}
    hosts_by_group = {
        group: [make_host(instance.Instance, name, host, **usual) for name, host in case.get(group, {}).items()]
        for group in ("redis", "sentinels")
    }
    instances, options = hosts_by_group["redis"], schema.load_role_argument_spec()
    by_name = {each.name: each for each in instances}
    sentinel_hosts = [by_name.get(each.name, each) for each in hosts_by_group["sentinels"]]
    deployments = redis_deployments.select_replicated_deployments(
        redis_deployments.build_deployments(instances, sentinel_hosts, options)
    )
    claims = host_claims.list_required_redis_resources(instances, sentinel_hosts, deployments, options)
    return claims, instances, sentinel_hosts, deployments


def check_redis(case, reported):
    claims, *hosts = claims_of_redis(case)
    return host_checks.check_redis_host_conflicts_and_dns(claims, reported, *hosts)


def claims_of_citus(case):
    nodes = [make_host(citus_node.Node, name, host, coordinates=False) for name, host in case["citus"].items()]
    return host_claims.list_required_citus_resources(nodes, citus_schema.load_role_argument_spec()), nodes


def check_citus(case, reported):
    claims, nodes = claims_of_citus(case)
    return host_checks.check_citus_host_conflicts_and_dns(claims, reported, nodes)


def claims_of_monitoring(case):
    parts = ("watches", "instance", "sentinel", "node", "fallback")
    hosts = [
        make_host(monitoring_host.Host, name, host, **{part: host[part] for part in parts if part in host})
        for name, host in case["watched"].items()
    ]
    return host_claims.list_required_monitoring_resources(hosts, role_files.load_role_argument_spec("monitoring"))


def check_monitoring(case, reported):
    claims = claims_of_monitoring(case)
    return [
        text for host in reported for text in conflicts.find_host_resource_conflicts(claims[host], reported[host])
    ], []


def test_at_least_25_yaml_test_cases_for_host_resource_conflicts_are_loaded():
    assert len(CASES) >= 25


@CASES.each
def test_host_check_reports_the_expected_resource_conflicts(path):
    case = CASES.read(path)
    groups = {"redis": check_redis, "citus": check_citus, "watched": check_monitoring}
    check = next(each for group, each in groups.items() if group in case)
    hosts = {name: host for group in (*groups, "sentinels") for name, host in (case.get(group) or {}).items()}
    reported = {name: found(host["found"]) for name, host in hosts.items() if "found" in host}
    assert check(case, reported) == (
        parse_expected_messages(case.get("errors")),
        parse_expected_messages(case.get("warnings")),
    )


class HostVars(dict):
    def get_registered_result(self, name, register):
        return self[name].get(register, {})


def test_host_facts_are_found_at_the_top_level_or_nested_in_a_registered_task_result():
    hostvars = HostVars(a={"told": {"facts": {"of": "all"}, "redis": {"facts": {"of": "redis"}}}}, b={})
    assert host_checks.get_facts(hostvars, "a", "told") == {"of": "all"}
    assert host_checks.get_facts(hostvars, "a", "told", "redis") == {"of": "redis"}
    assert host_checks.get_facts(hostvars, "a", "told", "citus") == {} == host_checks.get_facts(hostvars, "b", "told")


def test_resource_usage_is_collected_only_from_requested_hosts_that_returned_facts():
    hostvars = HostVars(
        a={"told": {"facts": {"host": {"own": []}}}},
        b={"told": {"facts": {}}},
        c={"told": {"redis": {"facts": {"host": {"own": ["10.0.0.3"]}}}}},
        d={"told": {"facts": {"host": {"own": []}}}},
        e={},
    )
    required = dict.fromkeys("abce", {})
    assert host_checks.collect_observed_resource_usage(required, hostvars, "told") == {"a": {"own": []}}
    assert host_checks.collect_observed_resource_usage(required, hostvars, "told", "redis") == {
        "c": {"own": ["10.0.0.3"]}
    }


def test_no_port_or_path_conflicts_are_reported_for_empty_input():
    assert conflicts.find_host_resource_conflicts({}, {}) == []


# -- Required resources


def summarize(claims):
    """Return a compact form of a host's required resources."""
    return {
        "ours": claims["ours"],
        "ports": {each["variable"]: (each["port"], each["addresses"]) for each in claims["ports"]},
        "directories": [each["path"] for each in claims["directories"]],
        "units": {each["unit"]: each.get("conf") for each in claims["units"]},
        "binds": {each["variable"]: (each["addresses"], each["is_list"]) for each in claims["binds"]},
        "names": claims["names"],
    }


def test_lists_the_ports_paths_and_units_that_redis_and_sentinel_need():
    own = {"redis_instance": "x", "redis_config": {"tls-port": 6390, "bind-source-addr": "10.0.0.1"}}
    shared = {"redis_mode": "sentinel"}
    claims, *_hosts = claims_of_redis(
        {
            "redis": {
                "a": {
                    "says": {
                        **shared, **own, "redis_address": "a.net",
                        "redis_bind": ["127.0.0.1", "-10.0.0.9", "-c.net", "*", "::*", "b.net", "localhost"],
                    }
                },
                "b": {
                    "machine": "a",
                    "says": {
                        **shared, "redis_address": "10.0.0.2", "redis_deployment": "b", "redis_data_dir": "/srv/b",
                    },
                },
                "d": {"says": {"redis_deployment": "d", "redis_address": "d.net", "redis_bind": ["127.0.0.1"]}},
            },
            "sentinels": {
                "a": {},
                "c": {"says": {"redis_address": "10.0.0.3", "redis_sentinel_port": 26380}},
            },
        }
    )  # fmt: skip
    ours = ["redis-sentinel.service", "redis-server.service", "redis-server@x.service"]
    bind = ["127.0.0.1", "-10.0.0.9", "-c.net", "*", "::*", "b.net", "localhost"]
    found = {host: summarize(each) for host, each in claims.items()}
    assert found["a"] == {
        "ours": ours,
        "ports": {
            "redis_port": (6379, bind),
            "tls-port": (6390, bind),
            "redis_sentinel_port": (26379, ["127.0.0.1", "a.net"]),
        },
        "directories": ["/var/lib/redis/x"],
        "units": {
            "redis-server@x.service": "/etc/redis/redis-x.conf", "redis-sentinel.service": "/etc/redis/sentinel.conf",
        },
        "binds": {
            "bind-source-addr": (["10.0.0.1"], False),
            # Optional addresses (prefixed with -) and wildcards need not exist.
            "redis_bind": (["127.0.0.1", "b.net", "localhost"], True),
            "redis_sentinel_bind": (["127.0.0.1", "a.net"], True),
        },
        "names": ["a.net", "b.net"],
    }  # fmt: skip
    assert found["b"] == {
        "ours": ours,
        "ports": {"redis_port": (6379, ["127.0.0.1", "10.0.0.2"])},
        "directories": ["/srv/b"],
        "units": {"redis-server.service": "/etc/redis/redis.conf"},
        "binds": {"redis_bind": (["127.0.0.1", "10.0.0.2"], True)},
        "names": ["a.net"],
    }
    assert found["c"] == {
        "ours": ["redis-sentinel.service"],
        "ports": {"redis_sentinel_port": (26380, ["127.0.0.1", "10.0.0.3"])},
        "directories": [],
        "units": {"redis-sentinel.service": "/etc/redis/sentinel.conf"},
        "binds": {"redis_sentinel_bind": (["127.0.0.1", "10.0.0.3"], True)},
        "names": ["a.net"],
    }
    # No peer needs to resolve the name of a standalone instance.
    assert found["d"]["names"] == []


def test_sentinel_host_that_monitors_nothing_needs_no_ports_or_paths():
    claims, *_hosts = claims_of_redis({"redis": {"a": {}}, "sentinels": {"s": {"says": {"redis_deployment": "cache"}}}})
    assert list(claims) == ["a"]


def test_lists_the_ports_paths_and_units_that_citus_nodes_need():
    variables = {"postgresql_version": "17", "citus_port": "5433"}
    claims, _nodes = claims_of_citus(
        {
            "citus": {
                "a": {
                    "machine": "m",
                    "says": {**variables, "citus_address": "a.net", "citus_bind": ["10.0.0.1", "*", "c.net"]},
                },
                "b": {
                    "machine": "m",
                    "says": {
                        **variables,
                        "citus_address": "10.0.0.2",
                        "citus_cluster": "b",
                        "citus_data_dir": "/srv/b",
                    },
                },
                "c": {"says": {**variables, "citus_address": "gone.net", "citus_node_state": "absent"}},
            }
        }
    )
    ours = [f"{service}@17-{name}.service" for name in ("citus", "b") for service in ("postgresql", "patroni")]
    assert {host: summarize(each) for host, each in claims.items()} == {
        "a": {
            "ours": ours,
            "ports": {"citus_port": (5433, ["10.0.0.1", "*", "c.net"])},
            "directories": ["/var/lib/postgresql/17/citus"],
            "units": {"postgresql@17-citus.service": None},
            "binds": {"citus_bind": (["10.0.0.1", "c.net"], True)},
            "names": ["a.net", "c.net"],
        },
        "b": {
            "ours": ours,
            "ports": {"citus_port": (5433, ["127.0.0.1", "10.0.0.2"])},
            "directories": ["/srv/b"],
            "units": {"postgresql@17-b.service": None},
            "binds": {"citus_bind": (["127.0.0.1", "10.0.0.2"], True)},
            "names": ["a.net"],
        },
    }
    assert claims["a"]["clusters"] == claims["b"]["clusters"] == ["17/citus", "17/b"]


def test_single_citus_node_requires_no_name_resolution():
    alone = {"citus_address": "a.net", "citus_bind": ["10.0.0.1"]}
    claims, _nodes = claims_of_citus({"citus": {"a": {"says": alone}}})
    assert claims["a"]["names"] == []


def test_lists_the_ports_and_units_that_monitoring_needs():
    node = "prometheus-node-exporter.service"
    exporters = {
        "monitoring_node_exporter_port": (9100, ["10.0.0.1"]), "monitoring_redis_exporter_port": (9121, ["10.0.0.1"]),
        "monitoring_postgresql_exporter_port": (9187, ["10.0.0.1"]),
    }  # fmt: skip
    claims = claims_of_monitoring(
        {
            "watched": {
                "a": {"machine": "m", "fallback": "10.0.0.1", "sentinel": True},
                "b": {"machine": "m", "fallback": "10.0.0.1", "node": True},
                "c": {"fallback": "10.0.0.3"},
                "d": {"fallback": "10.0.0.4", "watches": True, "says": {"monitoring_bind": "10.0.0.5"}},
            }
        }
    )
    found = {host: summarize(each) for host, each in claims.items()}
    assert found["a"]["ports"] == found["b"]["ports"] == exporters
    assert found["a"]["ours"] == [node, "prometheus-redis-exporter.service", "prometheus-postgres-exporter.service"]
    assert found["c"]["ports"] == {"monitoring_node_exporter_port": (9100, ["10.0.0.3"])}
    assert found["c"]["binds"] == {"monitoring_address": (["10.0.0.3"], False)}
    assert found["d"]["ports"] == {
        "monitoring_node_exporter_port": (9100, ["10.0.0.4"]),
        "monitoring_prometheus_port": (9090, ["10.0.0.5"]),
        "monitoring_alertmanager_port": (9093, ["10.0.0.5"]),
    }
    assert found["d"]["binds"] == {
        "monitoring_address": (["10.0.0.4"], False),
        "monitoring_bind": (["10.0.0.5"], False),
    }
    assert found["d"]["ours"] == [node, "prometheus.service", "prometheus-alertmanager.service"]
    required_files = {host: [each["path"] for each in claim["needs"]] for host, claim in claims.items()}
    assert required_files == {
        "a": ["/etc/cistern/cistern-exporter.password"],
        "b": required_files["a"],
        "c": [],
        "d": [],
    }
