"""ACL users from the inventory, from an ACL file, and created manually."""

import hashlib

import chat_policy
import pytest
import redis
from local_host import ModuleFailed
from local_redis import PASSWORD
from messages import Message, raises

CART_RULES = "~cart:* &cart:* +@read +@write +@connection -@dangerous"
CART = {"name": "cart", "rules": CART_RULES, "password": "password of the $cart"}
CHAT = {"name": "chat", "cache": True, "password": "password of the chat"}
APP_ACL_LINE = "user app on >app-password ~app:* +@read\n"


def log_in(server, user):
    return server.client(username=user["name"], password=user["password"])


def assert_denied(client, *commands):
    for command in commands:
        with pytest.raises(redis.exceptions.NoPermissionError):
            client.execute_command(*command.split())


def assert_login_fails(client):
    with pytest.raises(redis.AuthenticationError):
        client.ping()


def declare_users(instance, *users):
    instance.variables["redis_users"] = list(users)
    instance.configure()


def test_acl_user_is_limited_to_its_rules_on_primary_and_replicas(deployment):
    for instance in deployment.instances:
        declare_users(instance, CART)
        cart = log_in(instance, CART)
        assert cart.get("cart:1") is None
        assert_denied(cart, "GET session:1", "FLUSHALL", "CONFIG GET requirepass", "ACL LIST", "REPLICAOF NO ONE")


def test_cache_acl_user_can_access_only_the_declared_key_families(instance):
    instance.variables |= chat_policy.VARIABLES
    declare_users(instance, CHAT)
    chat = log_in(instance, CHAT)
    assert chat.set("user_profile:7", "Ada", ex=60) and chat.mget("user_profile:7", "message:1") == ["Ada", None]
    assert chat.pipeline().incr("unread_count:7").expire("unread_count:7", 60).delete("unread_count:7").execute()
    assert "keyspace_hits" in chat.info("stats")
    assert_denied(chat, "SET cart:1 x", "KEYS *", "FLUSHDB", "EVAL return 0", "DBSIZE")


def test_cache_acl_user_can_invalidate_by_pattern_unless_its_rules_deny_scan(instance):
    instance.variables |= chat_policy.VARIABLES
    declare_users(instance, CHAT)
    chat = log_in(instance, CHAT)
    instance.call("MSET", "user:42:settings", "x", "user:42:a:b", "x", "user:421:settings", "x", "cart:1", "x")
    assert chat.unlink(*chat.scan_iter("user:42:*")) == 2
    # The documented limit: SCAN ignores key patterns.
    assert sorted(chat.scan_iter()) == ["cart:1", "user:421:settings"]
    assert_denied(chat, "GET cart:1", "UNLINK cart:1")
    declare_users(instance, {**CHAT, "rules": "-scan"})
    assert_denied(chat, "SCAN 0")
    assert chat.get("user:421:settings") == "x"


def test_reverts_manual_changes_to_a_declared_acl_user(instance):
    declare_users(instance, CART)
    instance.call("ACL SETUSER", "cart", "allkeys", "+@all")
    assert instance.configure()["steps"] == [Message("ACL_SET_USER", "cart")]
    assert_denied(log_in(instance, CART), "FLUSHALL")


def test_keeps_undeclared_acl_users_unless_redis_users_policy_is_set_to_exact(instance, reconfigure):
    declare_users(instance, CART, CHAT)
    instance.call("ACL SETUSER", "reader", "on", ">reader-secret", "+get", "~*")
    instance.call("CONFIG REWRITE")
    assert reconfigure({}) == []
    reconfigure({"hz": 20})
    instance.service.restart()
    assert "reader" in instance.call("ACL USERS")

    instance.variables["redis_users_policy"] = "exact"
    assert Message("ACL_REMOVE_USER", "reader") in reconfigure({})
    assert instance.call("ACL USERS") == ["cart", "chat", "default"]
    del instance.variables["redis_users_policy"]
    assert reconfigure({}) == []


def test_rotates_a_password_and_disconnects_a_removed_user(instance):
    rotated = {**CART, "password": "another password of the $cart"}
    declare_users(instance, CART)
    declare_users(instance, {**rotated, "previous_password": CART["password"]})
    clients = [log_in(instance, CART), log_in(instance, rotated)]
    assert all(client.ping() for client in clients)

    declare_users(instance, rotated)
    assert log_in(instance, rotated).ping()
    assert_login_fails(log_in(instance, CART))

    declare_users(instance, {"name": "cart", "state": "absent"})
    for client in clients:
        with pytest.raises(redis.ConnectionError):
            client.ping()


@pytest.fixture
def acl_file(instance, reconfigure):
    """The ACL file that the instance uses."""
    path = instance.host.path("/etc/redis/users.acl")
    path.write_text(f"user default on #{hashlib.sha256(PASSWORD.encode()).hexdigest()} ~* &* +@all\n{APP_ACL_LINE}")
    instance.variables["redis_users"] = [CART]
    reconfigure({"aclfile": str(path)})
    return path


def test_adds_declared_users_to_the_acl_file(instance, acl_file):
    assert instance.get_config("aclfile") == str(acl_file)
    assert_login_fails(instance.client(password=None))
    assert log_in(instance, CART).get("cart:1") is None
    assert not instance.configure()["changed"]


def test_changes_the_password_of_the_default_user_in_the_acl_file(instance, acl_file):
    instance.variables["redis_password"] = "another default password"
    assert Message("ACL_SET_DEFAULT_PASSWORD") in instance.configure()["steps"]
    instance.service.restart()
    assert "app" in instance.call("ACL USERS")


def test_removes_a_manually_added_nopass_from_the_default_user(instance, acl_file):
    instance.call("ACL SETUSER", "default", "nopass")
    assert instance.client(password=None).ping()
    assert instance.configure()["changed"]
    assert not instance.configure()["changed"]
    assert_login_fails(instance.client(password=None))


def test_rejects_an_acl_file_that_disables_authentication(instance, acl_file, reconfigure):
    acl_file.write_text(APP_ACL_LINE)
    assert instance.observe().errors == [Message("ACL_FILE_DEFAULT_NOPASS", acl_file)]
    with raises(ModuleFailed, "ACL_FILE_DEFAULT_NOPASS"):
        instance.configure()
    assert acl_file.read_text() == APP_ACL_LINE

    reconfigure({})
    assert instance.get_config("aclfile") == ""
    assert_login_fails(instance.client(password=None))


@pytest.mark.parametrize("is_stopped", [False, True], ids=["running", "stopped"])
@pytest.mark.parametrize("uses_acl_file", [False, True], ids=["redis.conf", "aclfile"])
def test_deleting_an_entry_removes_only_that_user(request, instance, uses_acl_file, is_stopped):
    if uses_acl_file:
        request.getfixturevalue("acl_file")
    declare_users(instance, CART, CHAT)
    connected = log_in(instance, CART)
    assert connected.ping()
    instance.call("ACL SETUSER", "reader", "on", ">reader-secret", "+get", "~*")
    instance.call("ACL SAVE" if uses_acl_file else "CONFIG REWRITE")
    if is_stopped:
        instance.service.stop()
    declare_users(instance, CHAT)
    with pytest.raises(redis.ConnectionError):
        connected.ping()
    instance.service.restart()
    assert {"cart", "chat", "reader"} & {*instance.call("ACL USERS")} == {"chat", "reader"}

    # The name is free for the operator again.
    instance.call("ACL SETUSER", "cart", "on", ">own-secret")
    assert not instance.configure()["changed"]
