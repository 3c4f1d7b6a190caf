"""Changes to a Sentinel deployment that are refused before the run starts. Host a is the primary."""

import pytest
from ansible_collections.cistern.core.plugins.plugin_utils.redis import deployments, rollout
from deep_merge import deep_merge
from messages import extract_codes
from redis_specs import build_observation, build_spec, validate

ADDRESSES = {"a": "10.0.0.1", "b": "10.0.0.2", "c": "10.0.0.3"}
PRIMARY, *REPLICAS = (f"{address} 6379" for address in ADDRESSES.values())
RESTART, MOVED = {"restarts": True}, {"announced": ["10.0.0.9", "6379"]}
NO_SENTINEL = ["SWITCHOVER_NO_USABLE_SENTINEL"]


def make_hosts(prefix="", **variables):
    return {
        prefix + name: {"ansible_host": address, "redis_mode": "sentinel", **variables}
        for name, address in ADDRESSES.items()
    }


def observe(host, instance, sentinel):
    monitor = {"primary": PRIMARY, "replicas": REPLICAS, "has_quorum": True, "has_credentials": True}
    instance = {
        "running": True,
        "is_primary": host == "a",
        "is_unused": False,
        "announced": [ADDRESSES[host], "6379"],
        "restarts": False,
        "listens_after_restart": False,
        "wanted_priority": 100,
        "priorities": dict.fromkeys(REPLICAS, 100),
        "replicas": REPLICAS if host == "a" else [],
        "elected": [PRIMARY],
        **instance,
    }
    usual = {"running": True, "tls_port": None, "announced": [ADDRESSES[host], "26379"], "accepts_login": True}
    summary = deep_merge({**usual, "monitors": {"cache": monitor}}, sentinel)
    return build_observation({"rollout": instance}, {"summary": summary})


def find_codes(instance=None, sentinel=None, limit="abc", restarted="", **variables):
    """Return the error codes after applying the same overrides to every host in `limit`."""
    spec = build_spec(make_hosts(**variables))
    observed = {host: observe(host, instance or {}, sentinel or {}) for host in limit}
    found = rollout.find_unsafe_changes(
        spec, deployments.build_deployments(spec), observed, {*ADDRESSES} - {*limit}, restarted
    )
    return [each.code for each in found]


@pytest.mark.parametrize(
    ("instance", "sentinel", "codes"),
    [
        ({}, {}, []),
        ({"wanted_priority": 0}, {}, ["SWITCHOVER_NO_CANDIDATE"]),
        ({"priorities": dict.fromkeys(REPLICAS, 0)}, {}, []),
        ({}, {"running": False}, NO_SENTINEL),
        ({}, {"accepts_login": False}, NO_SENTINEL),
        ({}, MOVED, NO_SENTINEL),
        ({}, {"monitors": {"cache": {"has_quorum": False}}}, NO_SENTINEL),
        ({}, {"monitors": {"cache": {"has_credentials": False}}}, NO_SENTINEL),
        ({}, {"monitors": {"cache": {"replicas": ["10.0.0.9 6379"]}}}, NO_SENTINEL),
    ],
)
def test_inability_to_switch_over_is_an_error_only_if_the_primary_needs_a_restart(instance, sentinel, codes):
    assert find_codes(instance | RESTART, sentinel) == codes
    assert find_codes(instance | RESTART, sentinel, redis_restart_policy="report") == []
    assert find_codes(instance | RESTART, sentinel, limit="b") == []
    assert find_codes(instance, sentinel) == []


@pytest.mark.parametrize("run", [{"limit": "a"}, {"restarted": "cache"}])
def test_primary_restart_requires_a_promotable_replica_even_if_the_replicas_are_not_in_the_play(run):
    assert find_codes(RESTART, **run) == []
    assert find_codes(RESTART | {"priorities": dict.fromkeys(REPLICAS, 0)}, **run) == ["SWITCHOVER_NO_CANDIDATE"]
    assert find_codes(RESTART | {"priorities": {}, "replicas": REPLICAS[:1]}, **run) == ["REDIS_REPLICA_UNREACHABLE"]


def test_address_change_requires_all_affected_hosts_to_be_in_the_run():
    assert find_codes(MOVED, limit="b") == ["REDIS_ADDRESS_CHANGE_PARTIAL"]
    assert find_codes(MOVED, limit="b", redis_mode="replication") == []
    assert find_codes(MOVED, limit="a", redis_mode="replication") == ["REDIS_ADDRESS_CHANGE_PARTIAL"]


def test_refuses_to_change_the_address_of_a_primary_if_that_requires_a_restart():
    moved = MOVED | {"listens_after_restart": True}
    assert find_codes(moved, redis_mode="replication") == ["REDIS_ADDRESS_CHANGE_NEEDS_RESTART"]


def test_sentinel_tls_port_can_change_only_while_sentinel_is_stopped():
    sentinel, changed = {"tls_port": "27379"}, {"redis_tls": "required", "redis_sentinel_tls_port": 27380}
    assert find_codes({}, sentinel, redis_tls="required") == []
    assert find_codes({}, sentinel, **changed) == ["SENTINEL_TLS_PORT_CHANGED"] * 3
    assert find_codes({}, sentinel | {"running": False}, **changed) == []


def test_rejects_two_deployments_with_the_same_master_name_on_one_sentinel():
    hosts = make_hosts() | make_hosts("s", redis_deployment="sessions", redis_sentinel_master_name="cache")
    assert "SENTINEL_MONITOR_NAME_DUPLICATE" in extract_codes(validate(build_spec(hosts))[0])


@pytest.mark.parametrize(
    ("mode", "moved", "moved_sentinels", "codes"),
    [
        ("replication", "abc", "", ["PROXY_PORT_CHANGE_UNSAFE"]),
        ("replication", "bc", "", []),
        ("sentinel", "b", "b", []),
        ("sentinel", "", "abc", []),
        ("sentinel", "b", "abc", ["PROXY_PORT_CHANGE_UNSAFE"]),
    ],
)
def test_refuses_new_ports_with_which_the_proxies_would_find_no_primary(mode, moved, moved_sentinels, codes):
    spec, observed = build_spec(make_hosts(redis_mode=mode)), {}
    for host, address in ADDRESSES.items():
        old = {"announced": [address, "7000"]}
        observed[host] = observe(host, old if host in moved else {}, old if host in moved_sentinels else {})
    arguments = spec, deployments.build_deployments(spec), observed
    assert [each.code for each in rollout.find_unsafe_changes(*arguments, proxied=["cache"])] == codes
    assert not [*rollout.find_unsafe_changes(*arguments)]
