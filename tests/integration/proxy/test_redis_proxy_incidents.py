"""The Redis proxy passes on the errors of the elected primary, and leaves a former primary in any state."""

import contextlib
import dataclasses
from unittest import mock

import pytest
import redis
from ansible_collections.cistern.core.plugins.module_utils.host import haproxy
from ansible_collections.cistern.core.plugins.plugin_utils.model.redis_proxy import RedisProxy
from certificates import HOUR, Authority
from local_host import LocalNetwork
from local_proxy import ProxiedDeployment
from waiting import wait_for

ENDLESS_SCRIPT = ("EVAL", "redis.call('set', 'x', 1) while true do redis.call('time') end", 0)
TLS_PORT = 7479


def add_tls(cache):
    """Make the proxy reach the instances through a TLS port. The servers keep using plaintext among themselves."""
    authority, ca_file = Authority.unknown("test CA"), cache.network.directory / "ca.pem"
    ca_file.write_text(authority.pem())
    for each in cache.instances:
        pair = authority.certificate_for(cache.network.directory / f"tls-{each.name}", each.name, until=HOUR)
        files = ("tls-cert-file", str(pair["sslcert"]), "tls-key-file", str(pair["sslkey"]))
        each.call("CONFIG", "SET", *files, "tls-auth-clients", "no", "tls-port", TLS_PORT)
    describe = RedisProxy._describe_server

    def describe_with_tls(model, deployment, node):
        server, target = describe(model, deployment, node), f"{node.address}:{TLS_PORT} ssl ca-file {ca_file}"
        return dataclasses.replace(server, target=target) if node in deployment.nodes else server

    return mock.patch.object(RedisProxy, "_describe_server", describe_with_tls)


@pytest.fixture(params=["sentinel", "sentinel-tls", "replication"])
def cache(request, network):
    """The Sentinels fail over only on request."""
    mode = request.param.removesuffix("-tls")
    config = {"lua-time-limit": 100, "save": "3600 1", "stop-writes-on-bgsave-error": "yes"}
    cache = ProxiedDeployment(network, redis_mode=mode, redis_config=config).converge()
    if cache.sentinels:
        cache.wait_until_healthy()
    for sentinel in cache.sentinels:
        sentinel.call("SENTINEL", "SET", "cache", "down-after-milliseconds", 600000)
    cache.has_tls = mode != request.param
    with add_tls(cache) if cache.has_tls else contextlib.nullcontext():
        cache.start_proxy()
    yield cache
    for each in cache.instances:
        each.service.kill(power_loss=True)


def wait_for_checks(server):
    """Wait for more checks than the proxy needs to close its connections."""
    with server.client(single_connection_client=True) as client:
        goal = client.info("stats")["total_connections_received"] + 30
        wait_for(lambda: client.info("stats")["total_connections_received"] > goal, 60)


def promote(cache, replica):
    """Elect a replica without the primary's help."""
    replica.call("REPLICAOF", "NO", "ONE")
    for sentinel in cache.sentinels:
        sentinel.call("SENTINEL", "REMOVE", "cache")
        sentinel.call("SENTINEL", "MONITOR", "cache", replica.address, replica.port, 3)


def is_closed(client):
    try:
        client.get("key")
    except redis.ConnectionError as error:
        return "max number" not in str(error)
    except redis.ResponseError:
        return False
    return False


def test_proxy_passes_on_errors_until_another_primary_is_elected(cache):
    primary, successor = cache.primary, cache.replicas[0]
    client, admin = cache.connect(), primary.client(single_connection_client=True)
    identity = client.client_id()

    # A save cannot replace a directory.
    (primary.data_directory / "dump.rdb").unlink(missing_ok=True)
    (primary.data_directory / "dump.rdb").mkdir()
    wait_for(lambda: admin.bgsave())
    wait_for(lambda: admin.info("persistence")["rdb_last_bgsave_status"] == "err")
    wait_for_checks(successor)
    assert client.client_id() == identity and cache.connect().get("key") is None
    with pytest.raises(redis.ResponseError, match="MISCONF"):
        client.set("key", 1)
    admin.config_set("stop-writes-on-bgsave-error", "no")

    if not cache.has_tls:
        admin.config_set("maxclients", 1)
        wait_for_checks(successor)
        with cache.open_socket() as connection:
            assert connection.recv(100).startswith(b"-ERR max number of clients")
        assert client.client_id() == identity
        admin.config_set("maxclients", 1000)

    admin.connection.send_command(*ENDLESS_SCRIPT)
    wait_for_checks(successor)
    for each in (client, cache.connect()):
        with pytest.raises(redis.ResponseError, match="BUSY"):
            each.get("key")
    assert cache.list_problems() == []

    promote(cache, successor)
    wait_for(lambda: is_closed(client))
    wait_for(lambda: cache.find_server() is successor)


def test_proxy_leaves_a_silent_former_primary(cache):
    primary, successor = cache.primary, cache.replicas[0]
    with cache.open_socket() as connection:
        connection.sendall(b"PING\r\n")
        assert connection.recv(100)
        primary.service.freeze()
        promote(cache, successor)
        with contextlib.suppress(ConnectionError):
            assert connection.recv(100) == b""
    wait_for(lambda: cache.find_server() is successor)


def test_proxy_reports_a_failed_tls_handshake_by_its_check_status(network: LocalNetwork) -> None:
    cache = ProxiedDeployment(network, redis_mode="replication").converge()
    with add_tls(cache):
        cache.start_proxy()
    (network.directory / "ca.pem").write_text(Authority.unknown("another CA").pem())
    cache.proxy.restart()

    def list_statuses() -> set[str]:
        return {each.check_status for each in haproxy.query_servers("redis", str(cache.socket))}

    wait_for(lambda: cache.list_problems() == ["REDIS_PROXY_NO_PRIMARY"] and haproxy.TLS_FAILED in list_statuses())
