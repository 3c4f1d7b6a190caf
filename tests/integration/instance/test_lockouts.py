"""A routine run takes no password, user or port from a working client without a confirmation."""

import pytest
from ansible_collections.cistern.core.plugins.module_utils.host import access
from local_deployment import Deployment
from local_host import ModuleFailed
from local_redis import PASSWORD
from local_sentinel import SentinelDeployment
from messages import Message, raises

OLD, NEW = "the-old-password-of-app", "the-new-password-of-app"
APP = {"name": "app", "password": OLD}
VAULT = "ACCESS_PASSWORD_REVOKED"


def list_errors(deployment, operation="", **variables):
    """Return the errors of a run with these variables, and restore the inventory."""
    before = deployment.variables
    deployment.variables = before | variables
    try:
        deployment.validate(operation)
    except ModuleFailed as error:
        return error.result["errors"]
    finally:
        deployment.variables = before
    return []


def connect(server, username="app", password=OLD):
    client = server.client(username=username, password=password, single_connection_client=True)
    client.get("key")
    return client


@pytest.fixture
def cache(network):
    return Deployment(network, redis_users=[APP]).converge()


@pytest.mark.parametrize("is_stopped", [False, True], ids=["running", "stopped"])
def test_other_secrets_need_a_rotation_or_a_confirmation(cache, is_stopped):
    if is_stopped:
        cache.instances[0].service.stop()
    secrets = {"redis_password": "another-administrator-password", "redis_users": [APP | {"password": NEW}]}
    expected = Message(VAULT, "right vault", "app, default", "cistern_target=cache", "cistern_confirm=cache")
    assert list_errors(cache, **secrets) == [expected]
    assert list_errors(cache, **secrets, cistern_confirm="cache") == []
    # A misspelled name takes the password from clients that are not connected now.
    assert list_errors(cache, redis_users=[APP | {"name": "ap"}]) == [Message("ACCESS_IN_USE", "app", "ap")]
    assert list_errors(cache, redis_users=[]) == []


def test_connected_user_is_not_removed_even_by_a_rotation(cache):
    client = connect(cache.instances[0])
    for variables in ({"redis_users": []}, {"redis_users": [{"name": "app", "state": "absent"}]}):
        assert list_errors(cache, **variables) == [Message("ACCESS_IN_USE", "remove the user app", "127.")]
    for rules in ("off ~* +@read", "+@read +@write"):
        disabled = [APP | {"rules": rules}]
        assert list_errors(cache, redis_users=disabled) == [Message("ACCESS_IN_USE", "all keys from the user app")]
    assert list_errors(cache, "redis_rotate", redis_users=[]) == [Message("ACCESS_IN_USE")]
    assert list_errors(cache, "redis_rotate", redis_users=[APP | {"password": NEW}]) == []
    assert client.get("key") is None


def test_only_a_previous_password_is_revoked_unasked(cache):
    cache.variables["redis_users"] = [APP | {"password": NEW, "previous_password": OLD}]
    cache.converge()
    assert list_errors(cache, redis_users=[APP]) == [Message(VAULT, "app")]
    cache.variables["redis_users"] = [APP | {"password": NEW}]
    assert not cache.converge().instances[0].configure()["changed"]
    # An unfinished rotation leaves two passwords, and either may be in use.
    cache.instances[0].call("ACL SETUSER", "app", f">{OLD}")
    assert list_errors(cache) == list_errors(cache, redis_users=[APP]) == [Message(VAULT, "app")]


def test_port_and_address_close_only_without_clients(cache):
    instance = cache.instances[0]
    port, other = instance.port, f"{cache.network.prefix}.200"
    assert list_errors(cache, redis_port=port + 1) == []
    client = connect(instance)
    expected = [Message("ACCESS_IN_USE", f"close {instance.address}:{port}")]
    assert list_errors(cache, redis_port=port + 1) == list_errors(cache, redis_bind=[other]) == expected
    assert list_errors(cache, redis_bind=[instance.address, other]) == []
    assert client.get("key") is None


def test_first_password_of_an_open_server_needs_a_confirmation_while_it_has_clients(network):
    cache = Deployment(network).converge()
    instance = cache.instances[0]
    instance.call("CONFIG SET", "requirepass", "")
    instance.config_file.write_text(f"bind {instance.address}\nport {instance.port}\n")
    client = connect(instance, None, None)
    assert Message("ACCESS_IN_USE", "require a password") in list_errors(cache)
    assert client.get("key") is None


def test_member_that_missed_a_rotation_follows_but_a_minority_decides_nothing(network):
    cache = Deployment(network, 3, redis_mode="replication").converge()
    primary, first, second = cache.instances
    cache.variables["redis_password"] = NEW
    first.configure()
    assert list_errors(cache) == [Message(VAULT, "default on cache1, cache3")]
    primary.configure()
    assert list_errors(cache) == []
    second.service.stop()
    assert list_errors(cache) == []
    assert list_errors(cache, redis_password=PASSWORD) == [Message(VAULT, "default on cache1, cache2")]


def test_sentinels_keep_their_password_and_their_plaintext_port(network):
    cache = SentinelDeployment(network).converge()
    assert list_errors(cache, redis_sentinel_password=NEW) == [Message(VAULT, "Sentinels", "cache1, cache2, cache3")]
    assert list_errors(cache, redis_sentinel_anonymous_discovery=True) == [Message("ACCESS_IN_USE", "Sentinel")]
    sentinel = cache.sentinels[0]
    client = sentinel.client(username=None, password=sentinel.passwords[1], single_connection_client=True)
    assert client.sentinel_get_master_addr_by_name("cache")
    assert list_errors(cache, redis_sentinel_port=sentinel.port + 1) == [Message("ACCESS_IN_USE", sentinel.port)]


def rotate(instance, phase, **options):
    arguments = instance.arguments()
    shared = {name: arguments[name] for name in ("addresses", "port", "password", "default_user", "users")}
    shared |= {"conf": arguments["conf"]["path"], "deployment": "cache"}
    return instance.host.run("redis_password", {**shared, "phase": phase, **options})


@pytest.mark.parametrize("restarted", [False, True])
def test_rotation_keeps_the_old_password_until_its_clients_have_left(cache, monkeypatch, restarted):
    monkeypatch.setattr(access, "CLOSING_SECONDS", 1)
    instance = cache.instances[0]
    client = connect(instance)
    cache.variables["redis_users"] = [APP | {"password": NEW}]
    rotate(instance, "accept")
    if not restarted:  # It has not read the new password, so its new connection is no better.
        client.connection.disconnect()
        client.get("key")
    for _run in range(2):
        rotate(instance, "accept")
        with raises(ModuleFailed, "ACCESS_OLD_PASSWORD_IN_USE", "app from", "app_env_restart", "cistern_confirm=cache"):
            rotate(instance, "wait", restarted=restarted)
    for consent in ({"grace_seconds": 0}, {"confirm": ["cache"]}):
        assert "app from" in rotate(instance, "wait", **consent)["old_connections"]
    client.connection.disconnect()
    client = connect(instance, password=NEW)
    assert "app from" in rotate(instance, "wait", restarted=restarted)["old_connections"]


def test_new_sentinel_password_affects_every_client(cache):
    client = connect(cache.instances[0])
    assert rotate(cache.instances[0], "wait")["old_connections"] == ""
    with raises(ModuleFailed, "ACCESS_OLD_PASSWORD_IN_USE"):
        rotate(cache.instances[0], "wait", rotates_sentinels=True, sentinel_password=NEW)
    assert client.get("key") is None
