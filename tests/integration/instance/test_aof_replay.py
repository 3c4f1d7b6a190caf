"""A server replays the transactions in its AOF with the permissions of the user `default`."""

import hashlib

import pytest
import redis
import workload
from local_deployment import Deployment
from local_host import ModuleFailed
from local_redis import PASSWORD
from messages import Message, raises

CHECKLIST = {"redis_default_user": False, "redis_config": {"appendonly": True, "maxmemory-policy": "noeviction"}}
APP = {"name": "app", "password": "password of the application"}


@pytest.fixture
def store(network):
    return Deployment(network, **CHECKLIST).converge().instances[0]


def revoke_default_rules(server):
    """Put a server into the state in which release 1.0.0 left it."""
    server.call("ACL SETUSER", "default", "reset", "+hello")
    server.call("CONFIG REWRITE")


@pytest.mark.smoke
def test_restart_keeps_transactions_with_the_default_user_disabled(store):
    expected = workload.write(store)
    store.configure("restart", force_restart=True)
    workload.assert_content(store, expected)
    for password in (None, PASSWORD, ""):
        with pytest.raises(redis.AuthenticationError):
            store.client(username=None, password=password).ping()
    assert not store.configure()["changed"]


def test_run_grants_the_permissions_for_a_replay_without_a_restart(store):
    revoke_default_rules(store)
    expected, pid = workload.write(store), store.service.pid
    with raises(ModuleFailed, "REDIS_RESTART_UNSAFE", "default", "cistern.core.redis"):
        store.configure("restart", force_restart=True)
    assert not store.configure()["pending"]
    assert store.service.pid == pid and not store.configure()["changed"]
    store.call("CONFIG REWRITE")
    assert not store.configure()["changed"]
    store.service.kill()
    store.service.start()
    workload.assert_content(store, expected)


@pytest.mark.parametrize("fails", [False, True], ids=["start", "rollback"])
def test_run_starts_a_stopped_server_with_the_permissions_for_a_replay(store, fails):
    revoke_default_rules(store)
    expected = workload.write(store)
    store.service.stop()
    if fails:
        store.variables["redis_host_config"] = {"unixsocket": "/var/lib/redis/."}
        with raises(ModuleFailed, "REDIS_CONFIG_ROLLED_BACK"):
            store.configure()
    else:
        store.configure()
    workload.assert_content(store, expected)


def test_connection_of_the_disabled_user_is_closed_before_that_user_gains_permissions(instance):
    client = instance.client(single_connection_client=True)
    client.set("key", 1)
    instance.call("ACL SETUSER", "cistern-admin", "on", f">{PASSWORD}", "~*", "+@all")
    instance.call("ACL SETUSER", "default", "off", "-@all")
    instance.variables["redis_default_user"] = False
    instance.configure()
    with pytest.raises((redis.ConnectionError, redis.AuthenticationError)):
        client.get("key")


@pytest.mark.parametrize(
    ("rules", "users", "is_refused"),
    [
        ("~app:* &* +@all", [APP], True),
        ("~* &* +@all -flushdb", [APP], True),
        ("~* &* +@all -keys -debug", [APP], False),
        ("~* &* +@all -flushdb", [], False),
    ],
)
def test_refuses_an_aof_if_the_acl_file_denies_the_default_user_what_others_may_write(
    instance, rules, users, is_refused
):
    path = instance.host.path("/etc/redis/users.acl")
    rules = rules.replace(" &*", "") if instance.call("INFO")["redis_version"].startswith("6.0") else rules
    path.write_text(f"user default on #{hashlib.sha256(PASSWORD.encode()).hexdigest()} {rules}\n")
    instance.variables |= {"redis_users": users, "redis_config": {"aclfile": str(path)}}
    assert instance.observe().errors == []
    instance.variables["redis_config"]["appendonly"] = True
    assert instance.observe().errors == ([Message("ACL_FILE_DEFAULT_RESTRICTED", path)] if is_refused else [])
