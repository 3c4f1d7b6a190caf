"""The files on the hosts depend on the content of the inventory, and not on its order or its source."""

import json
from pathlib import Path
from typing import Any

import pytest
from ansible_collections.cistern.core.plugins.module_utils.host import records
from ansible_collections.cistern.core.plugins.plugin_utils.citus.groups import select_primaries
from ansible_collections.cistern.core.plugins.plugin_utils.citus.spec import Member
from ansible_collections.cistern.core.plugins.plugin_utils.monitoring.services import assign_services_to_hosts
from ansible_collections.cistern.core.plugins.plugin_utils.monitoring.spec import read_spec
from ansible_collections.cistern.core.plugins.plugin_utils.redis.deployments import build_deployments, list_sentinels
from ansible_collections.cistern.core.plugins.plugin_utils.redis.spec import Spec
from citus_specs import build_cluster
from example_passwords import OWN_PASSWORDS
from inventory_files import ROOT, Request, render
from redis_specs import build_inventory, build_spec

# The examples leave out the features that need a choice. The dictionaries have several keys, so that order matters.
FEATURES = {
    **json.loads(OWN_PASSWORDS),
    "cistern_firewall": True,
    "firewall_source_addresses": ["203.0.113.1"],
    "redis_backup": {
        "repository": "s3:https://s3.example.com/{{ redis_deployment }}",
        "password": "of-the-redis-backups",
        "environment": {"AWS_ACCESS_KEY_ID": "key", "AWS_SECRET_ACCESS_KEY": "secret", "AWS_DEFAULT_REGION": "eu"},
        "keep": {"hourly": 24, "daily": 7, "weekly": 4},
    },
    "redis_sentinel_config": {"down-after-milliseconds": 6000, "failover-timeout": 70000, "parallel-syncs": 2},
    "citus_config": {"work_mem": "8MB", "log_min_duration_statement": "1s", "max_wal_size": "2GB"},
    "citus_backup": {
        "repository": {"type": "s3", "path": "/citus", "s3-bucket": "b", "s3-endpoint": "s3.example.com"}
        | {"s3-region": "eu", "s3-key": "key", "s3-key-secret": "secret"},
        "password": "of-the-citus-backups",
        "options": {"process-max": 2, "compress-level": 4},
    },
    "citus_pgbouncer": True,
    "citus_pgbouncer_config": {"server_lifetime": 600, "query_wait_timeout": 30, "client_idle_timeout": 900},
    "monitoring_route": {"group_wait": "10s", "repeat_interval": "1h"},
}
PROXIES = {
    "redis_proxy_listeners": [{"deployment": "sessions", "port": 6380}, {"deployment": "cache", "port": 6379}],
    "citus_proxy_port": 5432,
}
TLS = {"redis_tls": "required"}
CLUSTER = {"redis_mode": "cluster", "redis_cluster_replicas": 0, "redis_sentinel_config": {}}
# {name: (example, extra variables, groups whose order has a documented meaning)}
VARIANTS = {
    "production": ("production", FEATURES | PROXIES, []),
    "production-tls": ("production", FEATURES | PROXIES | TLS, ["cache", "sessions"]),
    "production-cluster": ("production", FEATURES | TLS | CLUSTER, []),
    "staging": ("staging", FEATURES | TLS | {"redis_tls_clients": "mtls"}, []),
    "lab-all": ("lab-all", {}, []),
    "dev": ("dev", json.loads(OWN_PASSWORDS), []),
}


def describe_example(variant: str, directory: Path, seed: int | None = None) -> Request:
    name, variables, fixed = VARIANTS[variant]
    authorities = {f"{service}_ca_dir": str(directory / service) for service in ("redis", "citus")}
    return Request([str(ROOT / "inventories" / name)], variables | authorities, seed, fixed)


def list_differing_files(one: dict[str, Any], other: dict[str, Any]) -> list[str]:
    assert one["errors"] == other["errors"] == []
    return sorted({path for path, _content in one["files"].items() ^ other["files"].items()})


@pytest.mark.parametrize("variant", VARIANTS)
@pytest.mark.parametrize("seeds", [(1, 2), pytest.param(range(3, 9), marks=pytest.mark.exhaustive)], ids=str)
def test_order_of_hosts_groups_and_keys_changes_no_file(variant: str, seeds: list[int], tmp_path: Path) -> None:
    listed, *shuffled = render(*(describe_example(variant, tmp_path, seed) for seed in (None, *seeds)))
    assert [list_differing_files(listed, each) for each in shuffled] == [[]] * len(seeds)
    assert {"redis.conf", "pg_hba.conf"} <= {Path(path).name for path in listed["files"]}


def test_hosts_are_sorted_by_name_with_numbers_by_value() -> None:
    assert build_spec({"db10": {}, "db2": {}, "cache": {}}).deployments["cache"].instance_hosts == [
        "cache",
        "db2",
        "db10",
    ]


def test_first_listed_host_is_the_primary_of_a_new_deployment() -> None:
    assert build_spec({"b": {}, "a": {}}, redis_mode="replication").deployments["cache"].initial_primary == "b"
    hosts = {"d": {}, "c": {}, "b": {"citus_group": 1}, "a": {"citus_group": 1}}
    members = build_cluster(hosts, ["d", "c"], citus_ha=True).members
    assert [each.host for each in select_primaries(records.load(list[Member], records.dump(members)), {})] == ["d", "b"]


def build_shared_machine(**variables: Any) -> dict[str, dict[str, Any]]:
    """Return two instances on one machine. The first one listed, which has `variables`, is not the first by name."""
    shared = {"ansible_host": "192.0.2.1", "redis_mode": "sentinel"}
    return {"web1": {**shared, "redis_deployment": "web", "redis_instance": "web", **variables}, "cache1": shared}


@pytest.mark.parametrize(
    ("variables", "owner"),
    [
        ({}, "cache1"),
        ({"redis_sentinel_quorum": 1}, "cache1"),
        ({"redis_password": "also the Sentinel's password"}, "web1"),
        ({"redis_sentinel_port": 26380}, "web1"),
        ({"redis_tls": "required"}, "web1"),
        ({"redis_ca_dir": str(ROOT)}, "web1"),
    ],
)
def test_shared_sentinel_stays_with_the_first_listed_host_if_that_matters(
    variables: dict[str, Any], owner: str
) -> None:
    assert list(build_spec(build_shared_machine(**variables)).sentinels) == [owner]


def test_certificates_of_a_shared_sentinel_and_exporter_stay_with_the_first_listed_deployment() -> None:
    mtls = {"redis_tls": "required", "redis_tls_clients": "mtls"}
    inventory = build_inventory(build_shared_machine(), {"sentinel1": {}}, **mtls)
    assert list_sentinels(build_deployments(Spec.read(inventory)))["sentinel1"].deployments == ["web", "cache"]
    machines = assign_services_to_hosts(read_spec(inventory).hosts, [])
    assert {each.client_certificate for each in machines.values()} == {"/etc/ssl/cistern-redis/web/client"}
