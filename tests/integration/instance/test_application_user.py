"""A user with only a name and a password can run ordinary applications, and cannot administer or redirect anything."""

import contextlib
import re
from pathlib import Path

import chat_policy
import pytest
import redis
from local_deployment import Deployment
from redis.cluster import RedisCluster
from waiting import wait_for

LOGIN = {"username": "app", "password": "password-of-the-application"}
USER = {"name": "app", "password": LOGIN["password"]}
HELLO = "__sentinel__:hello"
PUBLISH = "return redis.call('PUBLISH', ARGV[1], ARGV[2])"
# What Celery, RQ, BullMQ, Sidekiq, redis-rb and Django send with their default options.
ALLOWED = [
    *("HELLO 2", "SELECT 1", "INFO", "ROLE", "TIME", "CLIENT SETNAME worker", "CLIENT LIST", "CLIENT ID", "WAIT 0 1"),
    *("LPUSH queue a b", "SORT queue ALPHA", "BRPOP queue 1", "ZADD delayed 1 a", "BZPOPMIN delayed 1", "KEYS *"),
    *("XADD events * a b", "SCAN 0", "WATCH a", "SCRIPT EXISTS a", "PUBSUB CHANNELS", "FLUSHDB"),
]
DENIED = [
    *("CONFIG GET requirepass", "CONFIG SET hz 11", "ACL LIST", "ACL SETUSER app +@all", "REPLICAOF NO ONE", "SAVE"),
    *("SLAVEOF NO ONE", "CLIENT KILL TYPE pubsub", "CLIENT PAUSE 1", "CLIENT UNBLOCK 1", "MONITOR", "SYNC", "FLUSHALL"),
    *("SWAPDB 0 1", "RESTORE a 0 a", "MIGRATE 127.0.0.1 1 a 0 1", "SCRIPT DEBUG YES", "SCRIPT FLUSH", "SLOWLOG GET"),
    *("MODULE LIST", "SHUTDOWN NOSAVE"),
]
DENIED_FROM_7 = ["FAILOVER", "FUNCTION LOAD x", "FUNCTION FLUSH"]


def start(network, size=1, **variables):
    deployment = Deployment(network, size, **{"redis_users": [USER], **variables}).converge()
    return deployment, deployment.instances[0]


def read_series(server):
    return tuple(map(int, server.call("INFO", "server")["redis_version"].split(".")[:2]))


def is_denied(server, *words):
    with server.client(**LOGIN) as client:
        try:
            client.execute_command(*words)
        except redis.exceptions.NoPermissionError:
            return True
    return False


def assert_delivers(client, pattern, channel):
    with contextlib.closing(client.pubsub()) as subscriber:
        subscriber.psubscribe(pattern)
        assert subscriber.get_message(timeout=30)["type"] == "psubscribe"
        client.publish(channel, "hi")
        assert subscriber.get_message(timeout=30)["data"] == "hi"


def assert_runs_applications_only(server):
    denied = DENIED + (DENIED_FROM_7 if read_series(server) >= (7, 0) else [])
    assert [text for text in ALLOWED + denied if is_denied(server, *text.split())] == denied
    with server.client(**LOGIN) as client, client.lock("lock", timeout=30) as lock:
        assert lock.extend(1)
        assert client.pipeline().set("a", 1).incr("a").execute() == [True, 2]
    server.call("CONFIG REWRITE")
    assert not server.configure()["changed"]


def test_default_rules_allow_applications_and_deny_administration(network):
    _deployment, server = start(network)
    assert_runs_applications_only(server)
    assert_delivers(server.client(**LOGIN), "__any*", "__anything")
    server.service.restart()
    assert_runs_applications_only(server)


def test_default_rules_cannot_redirect_the_sentinels(network):
    deployment, server = start(network, 3, redis_mode="sentinel")
    assert_runs_applications_only(server)
    series, client = read_series(server), server.client(**LOGIN)
    sentinel, name = deployment.sentinels[0], deployment.name
    forged = f"127.0.0.1,1,{'a' * 40},1000,{name},127.0.0.1,2,1000"
    attempts = [("PUBLISH", HELLO, forged), ("EVAL", PUBLISH, 0, HELLO, forged)]
    if series >= (7, 0):
        function = "redis.register_function('send', function(_, a) return redis.call('PUBLISH', a[1], a[2]) end)"
        server.call("FUNCTION", "LOAD", f"#!lua name=library\n{function}")
        assert client.fcall("send", 0, "news", "hi") == 0
        attempts.append(("FCALL", "send", 0, HELLO, forged))
        assert_delivers(client, "/0.celeryev/worker.*", "/0.celeryev/worker.heartbeat")
        assert_delivers(client, "*internal", "_action_cable_internal")
    assert is_denied(server, "PUBLISH", "news", "hi") == (series < (6, 2))
    for words in attempts:
        with pytest.raises(redis.ResponseError, match=r"(?i)permission|can't (publish|run)|ACL"):
            client.execute_command(*words)

    def read_primary_port():
        with sentinel.client(username=None, password=sentinel.passwords[1]) as discovery:
            return discovery.sentinel_master(name)["port"]

    assert read_primary_port() == server.port
    # The same message from an administrator does redirect them.
    server.call("PUBLISH", HELLO, forged)
    wait_for(lambda: read_primary_port() == 2, 30)


@pytest.mark.parametrize("access", [{}, {"cache": True}, {"rules": "+ping +role"}])
def test_channels_allow_only_the_listed_patterns(network, access):
    deployment, server = start(network)
    if read_series(server) < (6, 2):
        pytest.skip("this server has no channel rules")
    deployment.variables["redis_users"] = [{**USER, **access, "channels": ["chat:*"]}]
    deployment.variables |= chat_policy.VARIABLES
    server.configure()
    assert_delivers(server.client(**LOGIN), "chat:*", "chat:1")
    assert is_denied(server, "PUBLISH", "news", "hi") and is_denied(server, "SUBSCRIBE", "news")
    assert not is_denied(server, "ROLE")


def test_restricted_users_cannot_change_functions(network):
    page = (Path(__file__).parents[3] / "docs/redis/configure.md").read_text()
    [documented] = re.findall(r"rules: '(.*)'", page)
    deployment, server = start(network, cache_families={"cart": {"key": "cart:{id}", "ttl": 60, "type": "any"}})
    commands = ["SCRIPT FLUSH"]
    if read_series(server) >= (7, 0):
        commands += ["FUNCTION LOAD REPLACE x", "FUNCTION RESTORE x", "FUNCTION DELETE x", "FUNCTION FLUSH"]
    scripts = {"rules": f"{documented} +eval +evalsha +script|load"}
    for access in ({}, {"rules": documented}, {"cache": True}, {"cache": True, "rules": "+eval"}, scripts):
        deployment.variables["redis_users"] = [{**USER, **access}]
        server.configure()
        assert [text for text in commands if not is_denied(server, *text.split())] == [], access
        assert server.client(**LOGIN).set("cart:1", "a")
    assert server.client(**LOGIN).register_script("return redis.call('GET', KEYS[1])")(["cart:1"]) == "a"


def test_default_rules_allow_cluster_clients(network):
    _deployment, server = start(network, redis_mode="cluster")
    wait_for(lambda: "cluster_state:ok" in server.call("CLUSTER", "INFO"), 60)
    with RedisCluster(server.address, server.port, **LOGIN) as client, client.lock("lock", timeout=30):
        assert client.incr("a") == 1
    # ioredis waits for cluster_state:ok.
    assert not is_denied(server, "CLUSTER", "INFO")
    assert is_denied(server, "CLUSTER", "FAILOVER") and is_denied(server, "CLUSTER", "MEET", "127.0.0.1", 1)
