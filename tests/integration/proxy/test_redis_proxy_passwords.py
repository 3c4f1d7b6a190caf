"""A proxy that has not been updated yet keeps working after the passwords of its deployment change."""

import dataclasses
import re
import time

import pytest
import redis
from ansible_collections.cistern.core.plugins.module_utils.host.errors import Refused
from ansible_collections.cistern.core.plugins.module_utils.redis.sentinel.spec import PHASES
from ansible_collections.cistern.core.plugins.module_utils.units.listeners import refuse_closing_ports
from local_host import ModuleFailed
from local_proxy import PORT, READ_PORT, ProxiedDeployment
from messages import extract_codes, raises
from waiting import wait_for

USER = {"name": "app", "password": "the-application's-own"}
KEPT = "REDIS_PROXY_OLD_PASSWORD"


def connect(cache, port=PORT):
    login = {"username": USER["name"], "password": USER["password"]}
    return redis.Redis(cache.app.address, port, **login, socket_timeout=60, single_connection_client=True, retry=None)


def apply(cache, **variables):
    """Change the variables, and run the Redis role without updating the proxy."""
    cache.variables |= {**variables, "cistern_confirm": "cache"}
    cache.validate()
    cache.configure()
    for phase in PHASES:
        cache.configure_sentinels(phase)


def list_notes(cache):
    return {code for each in cache.instances for code in extract_codes(each.observe().notes)}


def count_passwords(cache):
    servers = cache.instances + cache.sentinels
    return {len(each.client().acl_getuser("cistern-proxy")["passwords"]) for each in servers}


@pytest.mark.parametrize("has_default_user", [True, False])
def test_outdated_proxy_serves_and_follows_a_failover_until_a_rotation(network, has_default_user):
    cache = ProxiedDeployment(network, redis_users=[USER], redis_default_user=has_default_user)
    client = connect(cache.converge().wait_until_healthy().start_proxy())
    identity = client.client_id()
    for number in (1, 2):
        apply(cache, redis_password=f"throw-away-server-{number}", redis_sentinel_password=f"throw-away-other-{number}")
    # Longer than the checks need to mark a server as down.
    time.sleep(3)
    assert client.client_id() == identity and cache.list_problems() == []
    assert connect(cache, READ_PORT).ping()
    cache.wait_until_healthy().assert_unchanged()
    assert list_notes(cache) == {KEPT}

    old = cache.primary
    old.service.kill()
    wait_for(lambda: cache.find_server() not in (None, old), 180)  # Sentinel repeats a split vote after 120 seconds.
    old.service.start()
    cache.wait_until_healthy().start_proxy()

    apply(cache, __cistern_operation="redis_rotate")
    del cache.variables["__cistern_operation"]
    cache.assert_unchanged()
    assert count_passwords(cache) == {1} and list_notes(cache) == set()
    assert cache.list_problems() == [] and connect(cache).set("key", 1)


def test_switchover_drains_an_outdated_proxy(network):
    cache = ProxiedDeployment(network, redis_mode="replication", redis_users=[USER]).converge().start_proxy()
    apply(cache, redis_password="throw-away-server-1")
    cache.switch_over(cache.replicas[0])
    # HAProxy logs the step at which a check fails.
    assert re.search("comment: '?switchover", cache.proxy.journal.read_text())
    wait_for(lambda: cache.find_server() is cache.primary)


def test_previous_password_is_kept_in_an_acl_file(network):
    cache = ProxiedDeployment(network, redis_mode="replication", redis_config={"aclfile": "/etc/redis/users.acl"})
    for each in cache.instances:
        (each.host.make_directory("/etc/redis") / "users.acl").write_text(
            f"user default on >{each.password} ~* &* +@all\n"
        )
    apply(cache.converge(), redis_password="throw-away-server-1")
    cache.assert_unchanged()
    assert count_passwords(cache) == {2}


def test_run_that_deletes_the_login_reports_the_remaining_proxies(network):
    cache = ProxiedDeployment(network, redis_mode="replication").converge()
    del cache.proxy_variables["redis_proxy_listeners"]
    with pytest.raises(ModuleFailed, match="PROXY_VARIABLE_DELETED"):
        cache.validate()
    cache.proxy_variables["redis_proxy_listeners"] = []
    assert list_notes(cache) == {"PROXY_UNDECLARED"}
    apply(cache)
    del cache.proxy_variables["redis_proxy_listeners"]
    cache.validate()
    assert list_notes(cache) == set()


def test_new_password_is_refused_if_the_limit_excludes_a_running_member(network):
    cache = ProxiedDeployment(network, redis_mode="replication").converge()
    _first, *others = cache.instances
    cache.variables |= {"redis_password": "throw-away-server-1", "cistern_confirm": "cache"}
    with pytest.raises(ModuleFailed) as refusal:
        cache.validate(excluded=[others[1].name])
    assert [each.code for each in refusal.value.result["errors"]] == ["REDIS_ROTATION_PARTIAL"]
    with others[1].service.frozen():
        assert cache.instances[0].observe().outdated_members == [others[0].name]
    # A member that has missed the change may catch up alone.
    for each in cache.instances[:2]:
        each.configure()
    cache.validate(excluded=[each.name for each in cache.instances[:2]])


def test_proxy_in_use_keeps_its_port_and_its_login(network):
    cache = ProxiedDeployment(network, redis_mode="replication").converge().start_proxy()
    client = cache.connect()
    cache.proxy_variables["redis_proxy_listeners"] = []
    with raises(ModuleFailed, "ACCESS_IN_USE", "running proxy"):
        cache.validate()
    units = cache.build_model().describe_units()
    listeners = dataclasses.replace(units.proxy_listeners, config=str(cache.config))
    with raises(Refused, "ACCESS_IN_USE", f"{cache.app.address}:{PORT}", "cistern_confirm=app1"):
        refuse_closing_ports(listeners, units)
    refuse_closing_ports(dataclasses.replace(listeners, confirm=["app1"]), units)
    client.connection.disconnect()
    cache.proxy.stop()
    refuse_closing_ports(listeners, units)
    cache.validate()
