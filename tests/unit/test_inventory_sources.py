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
from messages import Message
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
    "production": ("production", FEATURES | PROXIES | {"redis_tls": "off"}, []),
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


@pytest.mark.parametrize(
    ("variant", "seeds"),
    [("lab-all", (1,)), *(pytest.param(name, range(1, 9), marks=pytest.mark.exhaustive) for name in VARIANTS)],
    ids=str,
)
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


# -- DNS names

DOMAIN = ".example.net"
NAMED_HOSTS = ["cache1", "cache2", "cache3", "db1", "db2", "db3", "db4", "watch1", "app1"]
ADDRESSES = {name: f"192.0.2.{number}" for number, name in enumerate(NAMED_HOSTS, 1)}
RECORDS = {name + DOMAIN: [address] for name, address in ADDRESSES.items()}


def describe_named_hosts(directory: Path, dns: dict[str, list[str]], **variables: Any) -> Request:
    """Return an inventory with every feature, in which no host has an IP address."""
    groups = {
        "redis": ["cache1", "cache2", "cache3"],
        "citus": ["db1", "db2", "db3", "db4"],
        "citus_coordinator": ["db1", "db2"],
        "citus_etcd": ["db1", "db2", "db3"],
        "monitoring": ["watch1"],
        "app": ["app1"],
    }
    inventory: dict[str, Any] = {name: {"hosts": dict.fromkeys(hosts)} for name, hosts in groups.items()}
    inventory["citus"]["hosts"] |= {name: {"citus_group": 1} for name in ("db3", "db4")}
    inventory["all"] = {"vars": {"ansible_host": "{{ inventory_hostname }}" + DOMAIN}}
    (directory / "hosts.json").write_text(json.dumps(inventory))
    shared = {
        **FEATURES,
        **TLS,
        **{f"{service}_ca_dir": str(directory / service) for service in ("redis", "citus")},
        "redis_mode": "sentinel",
        "citus_ha": True,
        "citus_database": "chat",
        "citus_user": "chat_app",
        "citus_client_networks": ["192.0.2.0/24"],
        "cistern_monitoring": True,
        "firewall_source_addresses": [],
        "redis_proxy_listeners": [{"deployment": "redis", "port": 6379}],
        "citus_proxy_port": 5432,
    }
    return Request([str(directory / "hosts.json")], shared | variables, dns=dns)


def test_dns_names_are_resolved_for_the_programs_that_need_addresses(tmp_path: Path) -> None:
    dual_stack = RECORDS | {f"db4{DOMAIN}": [ADDRESSES["db4"], "2001:db8::4", "127.0.1.1"]}
    announced = {"redis_address": "{{ ansible_host }}"}
    for result in render(*(describe_named_hosts(tmp_path, dual_stack, **each) for each in ({}, announced))):
        assert result["errors"] == []
        files = result["files"]
        for path, content in files.items():
            if path.endswith(("exporter.service.d/cistern.conf", "firewall.nft")):
                assert DOMAIN not in content, path
        exporter = files["db1 /etc/systemd/system/prometheus-node-exporter.service.d/cistern.conf"]
        assert f"IPAddressAllow=localhost {ADDRESSES['db1']} {ADDRESSES['watch1']}\n" in exporter
        assert f"{ADDRESSES['db1']}:9100" in exporter
        assert f"{ADDRESSES['db1']}:9100" in files["watch1 /etc/prometheus/targets/node.json"]
        rules = files["db1 /etc/cistern/firewall.nft"]
        assert f"2380 ip saddr {{ {ADDRESSES['db2']}, {ADDRESSES['db3']} }}" in rules
        assert "5432 ip6 saddr { 2001:db8::4 }" in rules and "127.0.1.1" not in rules
        assert ADDRESSES["app1"] in files["cache1 /etc/cistern/firewall.nft"]
        for service in ("redis", "citus"):
            assert f"src {ADDRESSES['watch1']} " in files[f"app1 /etc/cistern-{service}-proxy/haproxy.cfg"]
        # These programs resolve names themselves, so the certificates must have them.
        assert f"verifyhost 'db1{DOMAIN}'" in files["app1 /etc/cistern-citus-proxy/haproxy.cfg"]
        assert f"https://db1{DOMAIN}:2380" in files["db1 /etc/systemd/system/cistern-etcd.service"]
        for option in ("db1 node.tls", "db1 etcd.tls", "cache1 instance.certificate", "cache1 sentinel.certificate"):
            assert option.split()[0] + DOMAIN in json.loads(files[option])["names"]


def test_name_without_a_usable_address_is_refused_with_the_variable_to_set(tmp_path: Path) -> None:
    answers = [("watch1", []), ("db3", ["192.0.2.98", "192.0.2.99"]), ("db3", ["127.0.1.1"]), ("app1", [])]
    results = render(*(describe_named_hosts(tmp_path, RECORDS | {host + DOMAIN: each}) for host, each in answers))
    assert [each["errors"] for each in results] == [
        [Message("MONITORING_ADDRESS_UNRESOLVED", "monitoring_address", f"watch1{DOMAIN}")],
        *[[Message("MONITORING_ADDRESS_UNRESOLVED", "monitoring_address", f"db3{DOMAIN}")]] * 2,
        [Message("FIREWALL_PEER_ADDRESS_MISSING", "firewall_source_addresses", f"app1{DOMAIN}")],
    ]


def test_firewall_resolves_no_name_that_is_only_for_ssh(tmp_path: Path) -> None:
    private = "{{ '198.51.100.' ~ inventory_hostname[-1] }}"
    variables = dict.fromkeys(("citus_address", "etcd_address"), private)
    [result] = render(describe_named_hosts(tmp_path, RECORDS, **variables))
    assert "2380 ip saddr { 198.51.100.2, 198.51.100.3 }" in result["files"]["db1 /etc/cistern/firewall.nft"]
