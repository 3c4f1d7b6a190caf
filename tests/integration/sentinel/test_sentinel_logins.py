"""Clients can only discover servers, and Sentinels that share one login with their clients convert at runtime."""

import socket

import pytest
import redis
from ansible_collections.cistern.core.plugins.module_utils.redis.sentinel import conf
from ansible_collections.cistern.core.plugins.plugin_utils.redis import acl
from local_host import ModuleFailed
from local_sentinel import SentinelDeployment
from messages import extract_codes, raises
from sentinel_health import QuorumProbe
from waiting import wait_for

HELLO, CLIENTS = "__sentinel__:hello", r"throw-away#2\of$the{Sentinels}"
PHASES = ("change", "rotate", "restart", "finish")
DISCOVERY = (
    *("PING", "ROLE", "INFO", "HELLO 2", "CLIENT SETNAME app", "CLIENT ID", "SENTINEL MASTERS"),
    *(f"SENTINEL {name} cache" for name in ("get-master-addr-by-name", "master", "replicas", "slaves", "sentinels")),
)
FORBIDDEN = (
    *("SENTINEL SET cache quorum 1", "SENTINEL MONITOR other 127.0.0.1 1 1", "SENTINEL REMOVE cache"),
    *("SENTINEL FAILOVER cache", "SENTINEL RESET *", "SENTINEL CONFIG GET *", "SENTINEL CONFIG SET announce-port 1"),
    *("SENTINEL is-master-down-by-addr 127.0.0.1 1 9 *", "SENTINEL FLUSHCONFIG", "SENTINEL INFO-CACHE cache"),
    *("SENTINEL SIMULATE-FAILURE help", "ACL LIST", "ACL SETUSER default +@all", "ACL LOG", "CLIENT LIST"),
    *("CLIENT KILL TYPE normal", "CLIENT PAUSE 1", "CLIENT UNBLOCK 1", f"PUBLISH {HELLO} x", "SHUTDOWN"),
)


@pytest.fixture(scope="module")
def deployment(module_network):
    timeouts = {"down-after-milliseconds": 3000, "failover-timeout": 10000}
    return SentinelDeployment(module_network, redis_sentinel_config=timeouts).converge()


@pytest.fixture
def cache(deployment):
    return deployment.wait_until_healthy()


def connect(sentinel, password=CLIENTS, **options):
    return sentinel.client(username=None, password=password, **options)


def call(client, command):
    """Send a command without redis-py's parsing of the reply."""
    return client.execute_command(*[word.encode() for word in command.split()])


def assert_only_discovery(cache, password=CLIENTS):
    for sentinel in cache.sentinels:
        client = connect(sentinel, password)
        for command in DISCOVERY:
            assert call(client, command)
        for command in FORBIDDEN:
            with pytest.raises(redis.exceptions.NoPermissionError):
                call(client, command)


def run_phases(cache, phases=PHASES):
    return [result for phase in phases for result in cache.configure_sentinels(phase)]


def share_login(cache):
    """Give the Sentinels one login for clients and peers, with all permissions."""
    clients = [sentinel.client() for sentinel in cache.sentinels]
    for client in clients:
        client.execute_command("ACL", "SETUSER", "default", "+@all")
    for sentinel in cache.sentinels:
        client = connect(sentinel)
        call(client, "SENTINEL CONFIG SET sentinel-pass " + CLIENTS)
        client.execute_command("SENTINEL", "CONFIG", "SET", "sentinel-user", "")
    for sentinel in cache.sentinels:
        for command in ("ACL DELUSER cistern-admin", "SENTINEL FLUSHCONFIG"):
            call(connect(sentinel), command)


def announce_primary(client, address, port):
    """Publish the message with which a Sentinel announces a new primary."""
    client.publish(HELLO, f"{address},1,{'f' * 40},999,cache,{address},{port},999")


def test_client_login_cannot_publish_a_forged_hello_message(cache):
    with pytest.raises(redis.exceptions.NoPermissionError):
        announce_primary(connect(cache.sentinels[0]), f"{cache.network.prefix}.200", 1)


def test_client_login_allows_only_discovery(cache):
    assert_only_discovery(cache)
    sentinel = cache.sentinels[0]
    for protocol in (2, 3):
        endpoints, options = [(sentinel.address, sentinel.port)], {"password": CLIENTS, "protocol": protocol}
        client = redis.Sentinel(endpoints, sentinel_kwargs={**options, "client_name": "app"})
        assert client.discover_master("cache") == (cache.primary.address, cache.primary.port)
        assert len(client.discover_slaves("cache")) == 2
    for user, password in (("cistern-admin", CLIENTS), ("cistern-admin", cache.primary.password), (None, None)):
        with pytest.raises(redis.AuthenticationError):
            sentinel.client(username=user, password=password).ping()


def test_client_login_receives_no_event_with_a_password(cache):
    sentinel, events = cache.sentinels[0], connect(cache.sentinels[0]).pubsub()
    events.psubscribe("*")
    try:
        assert events.get_message(timeout=30)["type"] == "psubscribe"
    except redis.exceptions.NoPermissionError:
        assert sentinel.client().info()["redis_version"].startswith("6.")
        return
    sentinel.call("SENTINEL", "SET", "cache", "auth-pass", cache.primary.password)
    event = wait_for(lambda: (message := events.get_message(timeout=0.1)) and message["channel"] == "+set" and message)
    assert cache.primary.password not in event["data"]


def test_reports_a_user_that_is_not_in_the_inventory(cache):
    sentinel = cache.sentinels[0]
    sentinel.call("ACL", "SETUSER", "planted", "on", ">secret", "+@all")
    assert extract_codes(sentinel.configure()["notes"]) == ["SENTINEL_UNMANAGED_USER"]
    sentinel.call("ACL", "DELUSER", "planted")
    sentinel.call("SENTINEL", "FLUSHCONFIG")
    assert sentinel.configure()["notes"] == []


def test_conversion_keeps_clients_and_quorum_and_resumes(cache):
    share_login(cache)
    assert all(sentinel.observe().summary.accepts_login for sentinel in cache.sentinels)
    first, pids = cache.sentinels[0], [sentinel.service.pid for sentinel in cache.sentinels]
    events = connect(first).pubsub()
    events.subscribe("+switch-master")
    subscriber = events.connection._sock
    with QuorumProbe({each.name: [connect(each)] for each in cache.sentinels}, ["cache"]) as probe:
        # As with --limit, or after an interruption, the other Sentinels are not ready for the next phase.
        assert extract_codes(first.configure()["steps"]) == ["SENTINEL_SET_ADMIN"]
        for phase, others in (("rotate", "change"), ("finish", "rotate")):
            result = first.configure(phase)
            assert (result["steps"], extract_codes(result["notes"])) == ([], ["SENTINEL_LOGIN_CHANGE_DEFERRED"])
            cache.configure_sentinels(others)
        run_phases(cache)
    assert probe.checks > 0 and probe.failures == []
    assert [sentinel.service.pid for sentinel in cache.sentinels] == pids
    assert_only_discovery(cache)
    cache.wait_until_healthy().assert_unchanged()

    old = cache.primary
    old.service.kill()
    wait_for(lambda: (events.get_message(timeout=0.1) or {}).get("channel") == "+switch-master", 120)
    assert events.connection._sock is subscriber
    old.service.start()


def test_restart_during_conversion_keeps_the_shared_login(cache, monkeypatch, tmp_path):
    share_login(cache)
    first = cache.sentinels[0]
    with monkeypatch.context() as patch:
        patch.setitem(first.variables, "redis_sentinel_log_file", str(tmp_path / "sentinel.log"))
        assert [first.configure(phase)["changed"] for phase in PHASES] == [True, False, True, False]
        assert call(connect(first), "SENTINEL CONFIG GET sentinel-pass")[1] == CLIENTS
    first.service.stop()
    first.configure()
    assert call(connect(first), "SENTINEL CONFIG GET sentinel-pass")[1] == CLIENTS
    run_phases(cache)
    for sentinel in cache.sentinels:
        sentinel.service.restart()
    assert_only_discovery(cache)
    cache.wait_until_healthy().assert_sentinels_unchanged()


def test_conversion_does_not_wait_for_a_stopped_sentinel(cache):
    share_login(cache)
    *running, stopped = cache.sentinels
    stopped.service.stop()
    assert all(each.configure(phase)["changed"] for phase in ("change", "rotate", "finish") for each in running)
    stopped.configure()
    assert_only_discovery(cache)
    cache.wait_until_healthy().assert_sentinels_unchanged()


@pytest.mark.parametrize("rule", ["+publish", "+sentinel|set", "+@all", "nopass", "off", ">another"])
def test_reverts_manual_changes_to_the_client_login(cache, rule):
    sentinel = cache.sentinels[0]
    sentinel.call("ACL", "SETUSER", "default", rule)
    assert sentinel.observe().differs
    run_phases(cache, ("change", "finish"))
    assert call(connect(sentinel), "PING")
    for password in (None, "another"):
        with pytest.raises(redis.AuthenticationError):
            connect(sentinel, password).ping()
    assert_only_discovery(cache)


def test_switchover_with_only_the_client_login_changes_nothing(cache):
    primary, arguments = cache.primary, {**cache.switchover_arguments(), "sentinel_passwords": [CLIENTS]}
    with pytest.raises(ModuleFailed, match="cistern-admin"):
        primary.host.run("redis_switchover", arguments, True)
    assert cache.primary is primary


def test_subscribers_do_not_receive_the_password_of_the_instances(cache, monkeypatch):
    """Only early 6.2 releases publish it, so this also checks that the subscriber was disconnected."""
    monkeypatch.setattr(conf, "version_logs_passwords", lambda _version: True)
    sentinel = cache.sentinels[0]
    sentinel.call("SENTINEL", "SET", "cache", "auth-pass", "wrong")
    with socket.create_connection((sentinel.address, sentinel.port), 60) as subscriber:
        subscriber.sendall(f"AUTH {CLIENTS}\r\nPSUBSCRIBE *\r\n".encode())
        wait_for(lambda: "cmd=psubscribe" in call(sentinel.client(), "CLIENT LIST"))
        sentinel.configure()
        assert cache.primary.password.encode() not in subscriber.makefile("rb").read()


def test_reconnects_to_a_machine_that_missed_a_password_change(cache):
    replica = cache.replicas[0]
    late, *peers = sorted(cache.sentinels, key=lambda sentinel: sentinel.address != replica.address)
    logins = {"default": replica.client(), "cistern-admin": late.client()}
    for user, client in logins.items():
        call(client, f"ACL SETUSER {user} off")
        call(client, "CLIENT KILL TYPE normal")
    wait_for(lambda: all("s_down" in str(call(connect(each), "SENTINEL REPLICAS cache")) for each in cache.sentinels))
    wait_for(lambda: all("s_down" in str(call(connect(each), "SENTINEL SENTINELS cache")) for each in peers))
    for user, client in logins.items():
        call(client, f"ACL SETUSER {user} on")
    assert not any(result.get("health") for result in cache.configure_sentinels("verify"))
    cache.wait_until_healthy()


def test_anonymous_discovery_can_be_enabled_and_disabled(cache, monkeypatch):
    with monkeypatch.context() as patch:
        patch.setitem(cache.variables, "redis_sentinel_anonymous_discovery", True)
        run_phases(cache, ("change", "finish"))
        assert_only_discovery(cache)
        run_phases(cache, (*PHASES, "verify"))
        cache.sentinels[0].service.restart()
        assert_only_discovery(cache, None)
        cache.wait_until_healthy().assert_unchanged()
        assert cache.switch_over()["changed"]
        cache.wait_until_healthy()
    run_phases(cache, (*PHASES, "verify"))
    assert_only_discovery(cache)
    with pytest.raises(redis.AuthenticationError):
        connect(cache.sentinels[0], None).ping()


def test_refuses_a_sentinel_with_an_acl_file(cache):
    sentinel = cache.sentinels[0]
    content = sentinel.config_file.read_text()
    sentinel.config_file.write_text(content + "aclfile /dev/null\n")
    with raises(ModuleFailed, "SENTINEL_ACL_FILE_UNSUPPORTED"):
        sentinel.configure()
    sentinel.config_file.write_text(content)


@pytest.mark.parametrize(
    "rules",
    [
        *("&* +@pubsub", "allchannels +@all -@dangerous", "&__sentinel__:* +publish", "&*hello +@fast", "+publish"),
        *("&[^a]* +PUBLISH", "&[!_]* +publish", r"&\_* +publish", "&chat:* +@pubsub", "&* +@pubsub -publish"),
        *("&* +@read +@write +@connection", "allchannels resetchannels allcommands", "+get (&* +publish)"),
        *("&* (+publish)", "+@slow", "+config", "+config|get", "+@all -@admin", "+@all -config", "(+@dangerous)"),
        *("+@write -@scripting", "+@scripting", "+@write -function|load", "+@all -function", "+get (+@write)"),
    ],
)
def test_validation_predicts_the_permissions_of_a_user(deployment, rules):
    server = deployment.replicas[0]
    server.call("ACL", "SETUSER", "app", "reset", "on", *rules.split())

    def is_allowed(command):
        return call(server.client(), f"ACL DRYRUN app {command}") == "OK"

    assert acl.can_announce_primary(rules, False) == is_allowed(f"PUBLISH {HELLO} x")
    commands = ("CONFIG GET x", "CONFIG SET x y", "ACL SETUSER x", "DEBUG x", "MODULE LOAD x", "REPLICAOF x 1")
    allowed = [each for each in (*commands, "SLAVEOF x 1", "PSYNC x 1", "SYNC", "CLUSTER MEET x 1") if is_allowed(each)]
    assert acl.list_admin_commands(rules) == [each.partition(" x")[0] for each in allowed]
    commands = ("FUNCTION LOAD x", "FUNCTION RESTORE x", "FUNCTION DELETE x", "FUNCTION FLUSH")
    assert acl.list_function_commands(rules) == [each.removesuffix(" x") for each in commands if is_allowed(each)]
    server.call("ACL", "DELUSER", "app")


def test_user_that_may_publish_on_an_instance_obtains_the_password(network):
    """The reason for the warning ACL_USER_CAN_REDIRECT_SENTINELS."""
    users = [{"name": "app", "rules": "&* +@pubsub", "password": "the-application's-own"}]
    cache = SentinelDeployment(network, redis_users=users).converge()
    with socket.create_server((f"{network.prefix}.200", 0)) as listener:
        listener.settimeout(60)
        announce_primary(cache.primary.client(username="app", password=users[0]["password"]), *listener.getsockname())
        connection, _address = listener.accept()
        with connection:
            assert cache.instances[0].password.encode() in connection.recv(4096)


def test_user_that_may_replicate_obtains_the_password(network):
    """A documented limit: the backup job has these permissions."""
    users = [{"name": "copy", "rules": "+sync +replconf", "password": "the-backup-job's-own"}]
    cache = SentinelDeployment(network, redis_users=users).converge().wait_until_healthy()
    with (
        socket.create_server((f"{network.prefix}.200", 0)) as listener,
        socket.create_connection((cache.primary.address, cache.primary.port), 60) as replica,
    ):
        listener.settimeout(60)
        announce = "REPLCONF ip-address {} listening-port {}".format(*listener.getsockname())
        replica.sendall(f'AUTH copy "{users[0]["password"]}"\r\n{announce}\r\n'.encode())
        with replica.makefile("rb") as replies:
            assert [replies.readline(), replies.readline()] == [b"+OK\r\n"] * 2
        replica.sendall(b"SYNC\r\n")
        connection, _address = listener.accept()
        with connection:
            assert cache.instances[0].password.encode() in connection.recv(4096)
