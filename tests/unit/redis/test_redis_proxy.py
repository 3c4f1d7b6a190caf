"""The validation and the health rules of the Redis proxy."""

import local_role
import pytest
from ansible_collections.cistern.core.plugins.module_utils.host.haproxy import Server
from ansible_collections.cistern.core.plugins.module_utils.redis.proxy import ProxiedDeployment, evaluate_deployment
from ansible_collections.cistern.core.plugins.plugin_utils.model.redis_proxy import RedisProxy
from ansible_collections.cistern.core.plugins.plugin_utils.redis import proxies
from ansible_collections.cistern.core.plugins.plugin_utils.redis.spec import Spec

CACHE = {"deployment": "cache"}
SENTINEL, SHARED = {"redis_mode": "sentinel"}, ["REDIS_PROXY_SENTINEL_PASSWORD_SHARED"]


def validate(listeners, redis=None, **application):
    servers = {"redis_deployment": "cache", "redis_mode": "replication", "redis_password": "x" * 20, **(redis or {})}
    hosts = {f"cache{number}": {**servers, "ansible_host": f"192.0.2.{number}"} for number in (1, 2)}
    hosts["app1"] = {"ansible_host": "192.0.2.9", "redis_proxy_listeners": listeners, **application}
    groups = {"redis": ["cache1", "cache2"], "redis_sentinel": ["cache1", "cache2"], "app": ["app1"]}
    inventory = local_role.resolve_host_variables("redis", "cache1", hosts, groups).inventory
    return [each.code for each in proxies.validate_proxies(inventory, Spec.read(inventory))]


@pytest.mark.parametrize(
    ("listeners", "redis", "application", "codes"),
    [
        ([{**CACHE, "read_port": "6380"}], {}, {}, []),
        ([CACHE], {}, {"redis_proxy_bind": "0.0.0.0"}, []),
        ([CACHE], {"redis_mode": "cluster"}, {}, ["REDIS_PROXY_MODE_UNSUPPORTED"]),
        ([CACHE], {"redis_mode": "standalone"}, {}, ["REDIS_PROXY_MODE_UNSUPPORTED"]),
        ([{"deployment": "cach"}], {}, {}, ["REDIS_PROXY_DEPLOYMENT_UNKNOWN"]),
        ([CACHE, {**CACHE, "port": 6390}], {}, {}, ["REDIS_PROXY_DEPLOYMENT_REPEATED"]),
        ([{**CACHE, "read_port": 6379}], {}, {}, ["REDIS_PROXY_PORT_DUPLICATE"]),
        ([CACHE], {}, {"ansible_host": "192.0.2.1"}, ["REDIS_PROXY_PORT_DUPLICATE"]),
        ([{**CACHE, "port": 80}], {}, {}, ["VAR_OUT_OF_RANGE"]),
        ([{**CACHE, "prot": 6390}], {}, {}, ["VAR_UNKNOWN_KEY"]),
        ([CACHE], {}, {"redis_proxy_max_connections": 0, "redis_proxy_drain_seconds": 0}, ["VAR_OUT_OF_RANGE"] * 2),
        ([CACHE], SENTINEL, {}, SHARED),
        ([CACHE], {**SENTINEL, "redis_sentinel_password": "x" * 20}, {}, SHARED),
        ([CACHE], {**SENTINEL, "redis_sentinel_password": "y" * 20}, {}, []),
        ([CACHE], {**SENTINEL, "redis_sentinel_anonymous_discovery": True}, {}, []),
        ([], SENTINEL, {}, []),
        ("cache", {}, {}, ["VAR_WRONG_TYPE"]),
        ([CACHE], {}, {"redis_proxy_bind": "localhost\n  evil"}, ["VAR_INVALID_FORMAT"]),
        ([CACHE], {"redis_tls": "required"}, {"redis_proxy_bind": "0.0.0.0"}, ["REDIS_PROXY_BIND_UNENCRYPTED"]),
    ],
)
def test_validation(listeners, redis, application, codes):
    assert validate(listeners, redis, **application) == codes


@pytest.mark.parametrize(
    ("primaries", "has_replica", "codes"),
    [
        ({"a": True, "b": False}, True, []),
        ({"a": True, "b": False}, False, ["REDIS_PROXY_NO_REPLICA"]),
        ({"a": False, "b": False}, True, ["REDIS_PROXY_NO_PRIMARY"]),
        ({"a": True, "b": True}, True, ["REDIS_PROXY_NO_PRIMARY"]),
        ({"a": True}, True, ["REDIS_PROXY_OUTDATED"]),
    ],
)
def test_health(primaries, has_replica, codes):
    # A replica that has reached maxclients is up in its primary backend.
    servers = [Server(f"cache:primary:{name}", name, True) for name in primaries]
    servers += [Server(f"cache:votes:{name}", name, is_up) for name, is_up in primaries.items()]
    servers += [Server("cache:replicas", "b", has_replica), Server("cache2:primary:c", "c", True)]
    found = evaluate_deployment(ProxiedDeployment("cache", ["a", "b"], has_read_listener=True), servers)
    assert [each.code for each in found] == codes


@pytest.mark.parametrize(
    ("votes", "is_followed", "codes"),
    [(2, False, []), (1, True, ["REDIS_PROXY_NO_MAJORITY"]), (1, False, ["REDIS_PROXY_NO_PRIMARY"])],
)
def test_health_under_sentinel(votes, is_followed, codes):
    servers = [Server("cache:primary:a", "a", True), Server("cache:followed:a", "a", is_followed)]
    servers += [Server("cache:votes:a", f"sentinel{number}", number < votes) for number in range(3)]
    assert [each.code for each in evaluate_deployment(ProxiedDeployment("cache", ["a"]), servers)] == codes


@pytest.mark.parametrize(("address", "is_removed"), [("192.0.2.9", False), ("192.0.2.8", True)])
def test_host_without_listeners_keeps_the_proxy_of_another_host_on_its_machine(address, is_removed):
    hosts = {"app1": {"ansible_host": "192.0.2.9", "redis_proxy_listeners": [CACHE]}, "app2": {"ansible_host": address}}
    proxy = RedisProxy(local_role.resolve_host_variables("redis_proxy", "app2", hosts, {"app": [*hosts]}))
    assert any(unit.absent for unit in proxy.describe_units().units) == is_removed
