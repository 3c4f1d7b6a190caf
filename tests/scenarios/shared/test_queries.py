"""Every rule and dashboard query returns data from the monitoring group's Prometheus. These tests change nothing.

Alerts return data only while they fire, so for alerts each series selector is checked instead.

Set PROMETHEUS_URL=http://localhost:9090 to query that server without SSH or an inventory. Queries about an absent
component (keys, lookups, replicas, Citus) are skipped. Set EVERY_PART=1 to require all components, or
EVERY_PART="1,Redis Cluster" to require all except the listed ones.
"""

import base64
import json
import os
import re
import subprocess
import sys
import time

import pytest
import queries
from inventory import connect_over_ssh, read_host_vars

# {reason: patterns of queries that return no data on a healthy deployment}
EXPECTED_EMPTY = {
    "the exporter has all required permissions": [r"redis_exporter_last_scrape_error\{.*NOPERM"],
    "caches use an allkeys eviction policy": [r"^redis_instance_info\{.*(noeviction|volatile)"],
    "the exporter in Debian 12 and Ubuntu 24.04 lacks this metric": [r"^redis_max_clients"],
    "no write is rejected": [r"^redis_errors_total\{.*NOREPLICAS"],
    "no alert is firing": [r"^ALERTS\{"],
    "no shard is being moved": [r"pg_replication_slots_pg_wal_lsn_diff", r"^citus_slot_usage_ratio"],
    "no transaction is prepared": [r"^citus_prepared_age_seconds"],
}
# {optional component: (pattern of the queries that need it, query that detects it)}
OPTIONAL_COMPONENTS = {
    "Citus": (r"\bpg_|citus_|postgresql", 'up{job="postgresql"}'),
    "Citus standby": (
        r"citus_ha_|citus_group!=|patroni@|\b(patroni|etcd)_|job=~?.(patroni|etcd)",
        'up{job="postgresql", citus_group!=""}',
    ),
    "PgBouncer": (r"citus_pool_", "cistern:citus_pool_size"),
    "proxy": (r'job="proxy"', 'up{job="proxy"}'),
    "Sentinel": (r"sentinel", 'up{job="sentinel"}'),
    "Redis Cluster": (r"redis_(cluster|nodes|slots|shard)_|redis_nodes", "cistern:redis_nodes"),
    "replica": (r"slave|master_link_up|redis_lag|good_replicas", "cistern:redis_replicas > 0"),
    "external primary": (r"^deployment:redis_follower\S+$|slave_priority\S* == 0", "redis_slave_priority == 0"),
    "lookup in the last minutes": (r"hit_rate|redis_lookups:rate5m > 0", "deployment:redis_lookups:rate5m > 0"),
    "verified backup": (
        r"redis_backup",
        "cistern_redis_backup_previous_keys and on (deployment) cistern_redis_backup_verified_timestamp_seconds > 0",
    ),
    "verified backup of Citus": (
        r"citus_backup",
        "cistern_citus_backup_previous_bytes and on (instance) cistern_citus_backup_verified_timestamp_seconds > 0",
    ),
    "server with a certificate": (r"cistern_certificate_", "cistern_certificate_expiry_timestamp_seconds"),
    "key family": (r"cache_(?!hit)", "cistern:cache_family_ttl_seconds"),
    "scanned key": (
        r"cache_\w+:ratio|cache_(keys|bytes):max(\{[^}]*\})?\)* > 0|cache_scan_keys\)* > 0|pttl",
        "cistern_cache_scan_keys > 0",
    ),
}
QUERIES = dict(queries.iter_queries())
TIMEOUT = 120  # A rate needs two scrapes, and a recording rule based on it needs one more evaluation.

QUERY_SCRIPT = """
import base64, json, sys, urllib.parse, urllib.request
url, asked = sys.argv[1], json.loads(base64.b64decode(sys.argv[2]))
def series(expr):
    body = urllib.parse.urlencode({"query": expr}).encode()
    try:
        with urllib.request.urlopen(url + "/api/v1/query", body) as answer:
            return len(json.load(answer)["data"]["result"])
    except urllib.error.HTTPError as refused:
        return json.load(refused)["error"]
print(json.dumps({expr: series(expr) for expr in asked}))
"""


def pytest_generate_tests(metafunc):
    """Generate no test cases if the inventory has no monitoring group."""
    has_prometheus = os.environ.get("PROMETHEUS_URL") or read_prometheus_hosts(metafunc.config)
    for fixture, values in (("name", QUERIES), ("selector", queries.index_selectors())):
        if fixture in metafunc.fixturenames:
            metafunc.parametrize(fixture, values if has_prometheus else [])


def read_prometheus_hosts(config):
    """Return {name: variables} for the hosts in the monitoring group."""
    inventory = config.getoption("ansible_inventory")
    if not inventory:
        raise pytest.UsageError("specify --ansible-inventory=inventories/<environment>")
    if not hasattr(config, "_watchers"):
        config._watchers = read_host_vars(inventory, "monitoring", "monitoring", ("monitoring_",))
    return config._watchers


@pytest.fixture(scope="session")
def count_series(pytestconfig):
    """A function that takes expressions and returns {expression: number of series, or the error message}."""
    url = os.environ.get("PROMETHEUS_URL")
    if url:
        return lambda expressions: json.loads(
            subprocess.check_output([sys.executable, "-c", QUERY_SCRIPT, url, encode_expressions(expressions)])
        )
    name, host_vars = next(iter(read_prometheus_hosts(pytestconfig).items()))
    host = connect_over_ssh(host_vars, host_vars.get("ansible_host", name))
    address = {"0.0.0.0": "127.0.0.1", "::": "::1"}.get(host_vars["monitoring_bind"], host_vars["monitoring_bind"])
    url = f"http://{f'[{address}]' if ':' in address else address}:{host_vars['monitoring_prometheus_port']}"
    return lambda expressions: json.loads(
        host.check_output("python3 -c %s %s %s", QUERY_SCRIPT, url, encode_expressions(expressions))
    )


def encode_expressions(expressions):
    return base64.b64encode(json.dumps(list(expressions)).encode()).decode()


@pytest.fixture(scope="session")
def series_counts(count_series):
    """The series count of every query and selector. Queries without data are retried until a timeout."""
    counts = {}
    missing = {
        *QUERIES.values(),
        *queries.index_selectors(),
        *(detection_query for _pattern, detection_query in OPTIONAL_COMPONENTS.values()),
    }
    deadline = time.monotonic() + TIMEOUT
    while True:
        counts.update(count_series(sorted(missing)))
        missing = {expr for expr, count in counts.items() if count == 0 and not find_empty_reason(expr)}
        missing -= {expr for expr in missing if find_absent_component(expr, counts)}
        if not missing or time.monotonic() > deadline:
            return counts
        time.sleep(5)


def find_empty_reason(expr):
    return next(
        (reason for reason, patterns in EXPECTED_EMPTY.items() if any(re.search(each, expr) for each in patterns)), None
    )


def find_absent_component(expr, counts):
    named = os.environ.get("EVERY_PART", ",".join(OPTIONAL_COMPONENTS)).split(",")
    parts = ((part, *OPTIONAL_COMPONENTS[part]) for part in named if part in OPTIONAL_COMPONENTS)
    return next(
        (part for part, pattern, detection_query in parts if re.search(pattern, expr) and not counts[detection_query]),
        None,
    )


def assert_has_data(expr, counts):
    part = find_absent_component(expr, counts)
    if part:
        pytest.skip(f"there is no {part}")
    assert isinstance(counts[expr], int), f"{counts[expr]}: {expr}"
    if not counts[expr] and find_empty_reason(expr):
        pytest.skip(find_empty_reason(expr))
    assert counts[expr], f"no data: {expr}"


def test_dashboard_panel_or_recording_rule_returns_data(name, series_counts):
    assert_has_data(QUERIES[name], series_counts)


def test_every_promql_selector_matches_a_time_series(selector, series_counts):
    assert_has_data(selector, series_counts)


def test_list_of_promql_queries_allowed_to_return_no_data_is_short_and_has_no_unused_entries():
    expressions = [*QUERIES.values(), *queries.index_selectors()]
    patterns = [pattern for each in EXPECTED_EMPTY.values() for pattern in each]
    assert [pattern for pattern in patterns if not any(re.search(pattern, expr) for expr in expressions)] == []
    assert len(EXPECTED_EMPTY) <= 7 and sum(bool(find_empty_reason(expr)) for expr in expressions) <= 0.1 * len(
        expressions
    )
