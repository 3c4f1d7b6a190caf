"""Conflicts between the resources that a run requires and those in use on a machine.

The cases are in cases/host/checks. `redis`, `sentinels`, `citus` and `watched` are inventory hosts, each with
its variables (`says`), its `machine`, and its observed state (`found`), which overrides an empty machine. A host
without `found` was not observed. `errors` and `warnings` are [CODE, value, ...], in order. `origins` lists the
variables that are located at hosts.yml:1.
"""

import os

import citus_specs
import redis_specs
from ansible_collections.cistern.core.plugins.module_utils.host import records
from ansible_collections.cistern.core.plugins.module_utils.host.claims.observe import Usage
from ansible_collections.cistern.core.plugins.module_utils.host.network import TIMED_OUT
from ansible_collections.cistern.core.plugins.plugin_utils.ansible_compat import Origin
from ansible_collections.cistern.core.plugins.plugin_utils.citus import claims as citus_claims
from ansible_collections.cistern.core.plugins.plugin_utils.host.claims import find_resource_problems
from ansible_collections.cistern.core.plugins.plugin_utils.monitoring import services
from ansible_collections.cistern.core.plugins.plugin_utils.monitoring import spec as monitoring_spec
from ansible_collections.cistern.core.plugins.plugin_utils.redis import claims as redis_claims
from case_files import Cases
from local_role import resolve_host_variables
from messages import parse_expected_messages

CASES = Cases("host/checks", "redis", "citus", "watched", "sentinels", "errors", "warnings")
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


def load_usage(reported):
    reported = dict(reported)
    for section, usual in ENTRY_DEFAULTS.items():
        reported[section] = [{**usual, **each} for each in reported.get(section, [])]
    for each in reported["listeners"]:
        each["process"] = each["process"] and {**ENTRY_DEFAULTS["servers"], **each["process"]}
    reported["names"] = {name: {"addresses": [], **answer} for name, answer in reported.get("names", {}).items()}
    for answer in reported["names"].values():
        answer["error"] = TIMED_OUT if answer.get("error") == "TIMEOUT" else answer.get("error")
    return records.load(Usage, reported)


def list_variables(hosts):
    origin, found = Origin(path=os.path.abspath("hosts.yml"), line_num=1), {}
    for name, host in hosts.items():
        own = {**({"ansible_host": host["machine"]} if "machine" in host else {}), **(host.get("says") or {})}
        found[name] = {
            key: origin.tag(value) if key in host.get("origins", []) else value for key, value in own.items()
        }
    return found


def claims_of_redis(case):
    """Return (required resources, machines, servers with host names), as do the next two functions."""
    spec = redis_specs.build_spec(list_variables(case["redis"]), list_variables(case.get("sentinels", {})))
    machines = {name: host.machine for name, host in spec.hosts.items()}
    return redis_claims.list_claims(spec), machines, redis_claims.list_named_servers(spec)


def claims_of_citus(case):
    nodes = citus_specs.build_cluster(list_variables(case["citus"])).nodes
    machines = {node.host: node.machine for node in nodes}
    return citus_claims.build_claims(nodes), machines, citus_claims.list_named_servers(nodes)


def claims_of_monitoring(case):
    hosts = []
    for name, host in case["watched"].items():
        variables = resolve_host_variables("monitoring", name, list_variables({name: host}))
        settings = monitoring_spec.read_settings(variables)
        hosts.append(
            monitoring_spec.Host(
                *(name, (host.get("machine", name), 22), settings.address or host["fallback"], settings),
                variables.inventory.read(name, "monitoring", ("monitoring_",)),
                runs_prometheus=host.get("watches", False),
                instance=monitoring_spec.RedisTarget(name, "cache", "redis://a", 1, 1) if "instance" in host else None,
                sentinel="redis://s" if "sentinel" in host else "",
                node=monitoring_spec.PostgresqlTarget(5432, "chat") if "node" in host else None,
            )
        )
    return services.list_claims(hosts), {host.name: host.machine for host in hosts}, []


@CASES.each
def test_host_check_reports_the_expected_resource_conflicts(case_name):
    case = CASES.read(case_name)
    groups = {"redis": claims_of_redis, "citus": claims_of_citus, "watched": claims_of_monitoring}
    claims, machines, servers = next(read(case) for group, read in groups.items() if group in case)
    hosts = {name: host for group in (*groups, "sentinels") for name, host in (case.get(group) or {}).items()}
    usage = {name: load_usage(host["found"]) for name, host in hosts.items() if "found" in host}
    assert redis_specs.split_findings(find_resource_problems(claims, usage, machines, servers)) == (
        parse_expected_messages(case.get("errors")),
        parse_expected_messages(case.get("warnings")),
    )


# -- Required resources


def summarize(claims):
    """Return a compact form of a host's required resources."""
    return {
        "ours": claims.managed_units,
        "ports": {each.variable: (each.port, each.addresses) for each in claims.ports},
        "directories": [each.path for each in claims.directories],
        "units": {each.unit: each.conf or None for each in claims.units},
        "binds": {each.variable: (each.addresses, each.is_list) for each in claims.binds},
        "names": claims.names,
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
    claims, *_hosts = claims_of_citus(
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
                        "citus_instance": "b",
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
    assert claims["a"].clusters == claims["b"].clusters == ["17/citus", "17/b"]


def test_single_citus_node_requires_no_name_resolution():
    alone = {"citus_address": "a.net", "citus_bind": ["10.0.0.1"]}
    claims, *_hosts = claims_of_citus({"citus": {"a": {"says": alone}}})
    assert claims["a"].names == []


def test_lists_the_ports_and_units_that_monitoring_needs():
    node = "prometheus-node-exporter.service"
    exporters = {
        "monitoring_node_exporter_port": (9100, ["10.0.0.1"]), "monitoring_redis_exporter_port": (9121, ["10.0.0.1"]),
        "monitoring_postgresql_exporter_port": (9187, ["10.0.0.1"]),
    }  # fmt: skip
    claims, *_hosts = claims_of_monitoring(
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
    required_files = {host: [each.path for each in claim.prerequisites] for host, claim in claims.items()}
    assert required_files == {
        "a": ["/etc/cistern/cistern-exporter.password"],
        "b": required_files["a"],
        "c": [],
        "d": [],
    }
