"""The exporter's ACL user on Redis and Sentinel: its permissions, persistence and repair."""

import pytest
import redis
from local_deployment import Deployment
from messages import Message
from waiting import wait_for

USER = "cistern-exporter"
PASSWORD_FILE = f"/etc/cistern/{USER}.password"
DENIED_ON_REDIS = (
    *("GET a", "SET a b", "KEYS *", "SCAN 0", "EVAL return 0", "FLUSHALL", "SUBSCRIBE a", "MONITOR"),
    *("CONFIG GET requirepass", "CONFIG SET maxmemory 1mb", "ACL LIST", f"ACL SETUSER {USER} +@all"),
    *("SHUTDOWN", "REPLICAOF NO ONE", "SLOWLOG RESET", "CLIENT LIST"),
)
DENIED_ON_SENTINEL = (
    *("SENTINEL FAILOVER cache", "SENTINEL SET cache quorum 1", "SENTINEL REMOVE cache", "SENTINEL RESET *"),
    *("SENTINEL MONITOR other 127.0.0.1 6379 1", "SENTINEL CONFIG GET *", "ACL LIST", "SHUTDOWN"),
)


@pytest.fixture(scope="module")
def deployment(module_network):
    groups = {"redis": ["cache1", "cache2", "cache3"], "monitoring": ["prometheus1"]}
    # A slow test machine must not cause a failover.
    settings = {"down-after-milliseconds": 60000}
    return Deployment(
        module_network, 3, redis_mode="sentinel", redis_sentinel_config=settings, groups=groups, cistern_monitoring=True
    ).converge()


@pytest.fixture(params=["instances", "sentinels"])
def server(deployment, request):
    """A replica or the Sentinel on its host."""
    return getattr(deployment, request.param)[1]


def log_in(server):
    return server.client(username=USER, password=server.host.path(PASSWORD_FILE).read_text().strip())


def rewrite_config(server):
    server.call("SENTINEL FLUSHCONFIG" if server.kind == "sentinel" else "CONFIG REWRITE")


def assert_denied(client, commands):
    for command in commands:
        with pytest.raises(redis.exceptions.NoPermissionError):
            client.execute_command(*command.split())


def test_exporter_user_can_only_read_redis_statistics(deployment):
    for client in map(log_in, deployment.instances):
        assert client.ping() and client.info()["redis_version"] and client.slowlog_len() >= 0
        assert_denied(client, DENIED_ON_REDIS)


def test_exporter_user_can_only_read_sentinel_state(deployment):
    for client in map(log_in, deployment.sentinels):
        assert client.ping() and client.execute_command("SENTINEL", "MASTERS")
        assert_denied(client, DENIED_ON_SENTINEL)


def test_exporter_user_survives_config_rewrite_and_restart(server):
    rewrite_config(server)
    assert f"user {USER} " in server.config_file.read_text()
    server.service.restart()
    wait_for(lambda: log_in(server).ping(), 60)
    # The start guard restores the priority a moment after the synchronization.
    wait_for(lambda: server.kind == "sentinel" or server.get_config("replica-priority") != "0", 60)
    assert not server.configure()["changed"]


def test_manual_changes_to_the_exporter_acl_user_are_reverted_and_other_users_are_kept(server):
    server.call("ACL", "SETUSER", USER, "+@all", "~*", ">another")
    server.call("ACL", "SETUSER", "operator", "on", ">theirs", "+ping")
    server.call("ACL", "SETUSER", "cistern-obsolete", "on", ">x", "+ping")
    rewrite_config(server)
    server.host.path(PASSWORD_FILE).chmod(0o644)

    steps = server.configure()["steps"]

    assert steps.count(Message("ACL_SET_USER", USER)) == 1
    assert steps.count(Message("ACL_REMOVE_USER", "cistern-obsolete")) == 1
    assert server.host.path(PASSWORD_FILE).stat().st_mode & 0o777 == 0o600
    users = {name: rules for _user, name, *rules in map(str.split, server.call("ACL", "LIST"))}
    assert "+@all" not in users[USER] and users["operator"][0] == "on"
    assert "cistern-obsolete" not in server.config_file.read_text()
    with pytest.raises(redis.AuthenticationError):
        server.client(username=USER, password="another").ping()
    assert not server.configure()["changed"]


def test_check_mode_does_not_create_the_exporter_password(deployment):
    replica = deployment.instances[1]
    path = replica.host.path(PASSWORD_FILE)
    saved = path.rename(path.with_suffix(".saved"))
    try:
        assert Message("ACL_GENERATE_PASSWORD", USER) in replica.configure(check=True)["steps"]
        assert not path.exists()
    finally:
        saved.rename(path)
