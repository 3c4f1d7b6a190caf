"""The Redis proxy answers or closes every connection, and passes on no error that a switchover causes."""

import contextlib
import http.client
import socket
import threading
import time
from concurrent.futures import ThreadPoolExecutor

import pytest
import redis
from local_proxy import PORT, READ_PORT, ProxiedDeployment
from waiting import wait_for

BACKLOG = 32


@pytest.fixture(scope="module")
def deployment(module_network):
    return ProxiedDeployment(module_network, redis_default_user=False, redis_config={"tcp-backlog": BACKLOG}).converge()


@pytest.fixture
def cache(deployment):
    """A healthy deployment and a new proxy. Stopped servers are started again afterwards."""
    variables = dict(deployment.proxy_variables)
    yield deployment.wait_until_healthy().start_proxy()
    deployment.proxy_variables = variables
    for server in deployment.sentinels + deployment.instances:
        server.service.start()


def is_answered(connection):
    """Send PING without a login. Return False if the proxy closes the connection, and raise TimeoutError on a hang."""
    with contextlib.suppress(ConnectionError):
        connection.sendall(b"PING\r\n")
        return connection.recv(100) != b""
    return False


@contextlib.contextmanager
def run_workers(cache):
    """Run clients that reconnect at once. Yield the error replies that they get, which would end an RQ worker."""
    errors, is_done = [], threading.Event()

    def work(*command):
        while not is_done.is_set():
            try:
                with cache.connect() as client:
                    while not is_done.wait(0.005):
                        client.execute_command(*command)
            except redis.ResponseError as error:
                errors.append(str(error))
            except redis.ConnectionError:
                continue

    with ThreadPoolExecutor() as pool:
        commands = (("BLPOP", "jobs", 3), ("INCR", "heartbeats"))
        workers = [pool.submit(work, *command) for command in commands]
        try:
            wait_for(lambda: cache.primary.call("INFO", "clients")["blocked_clients"])
            yield errors
            count = cache.primary.call("GET", "heartbeats")
            wait_for(lambda: cache.primary.call("GET", "heartbeats") != count)
        finally:
            is_done.set()
        for worker in workers:
            worker.result()


def probe_across(cache, fault, port=PORT):
    """Open a connection every 50 ms for 6 s, with `fault()` after the tenth. Return the set of answers."""

    def probe():
        with cache.open_socket(port) as connection:
            return is_answered(connection)

    with ThreadPoolExecutor(max_workers=120) as pool:
        probes = []
        for number in range(120):
            probes.append(pool.submit(probe))
            if number == 10:
                fault()
            time.sleep(0.05)
        return {each.result() for each in probes}


def test_connections_opened_across_a_crash_are_answered_or_closed(cache):
    old = cache.primary
    assert probe_across(cache, old.service.process.kill) == {True, False}
    wait_for(lambda: cache.find_server() not in (None, old), 60)


@pytest.mark.parametrize("port", [PORT, READ_PORT], ids=["primary", "replica"])
def test_connections_opened_while_a_server_goes_silent_are_answered_or_closed(cache, port):
    server = cache.primary if port == PORT else cache.replicas[0]
    with contextlib.ExitStack() as stack:

        def drop_packets():
            """The kernel ignores connection requests while the backlog of a stopped process is full."""
            stack.enter_context(server.service.frozen())
            for _ in range(BACKLOG + 2):
                filler = stack.enter_context(socket.socket())
                filler.setblocking(False)
                filler.connect_ex((server.address, server.port))

        assert probe_across(cache, drop_packets, port) == {True, False}


def test_read_port_serves_until_the_failover(cache):
    old = cache.primary
    reader = wait_for(lambda: cache.connect(READ_PORT))
    with contextlib.ExitStack() as stack:
        for sentinel in cache.sentinels:
            stack.enter_context(sentinel.service.frozen())
        old.service.kill()
        wait_for(lambda: reader.info("replication").get("master_link_down_since_seconds", 0) >= 3)
        assert cache.find_server(READ_PORT) not in (None, old)
    wait_for(lambda: cache.find_server() not in (None, old), 180)  # Sentinel repeats a split vote after 120 seconds.


def test_connection_from_before_a_reload_is_closed(cache):
    with cache.open_socket() as connection:
        assert is_answered(connection)
        cache.reload_proxy()
        with contextlib.suppress(ConnectionError):
            assert connection.recv(100) == b""
    assert wait_for(cache.find_server) is cache.primary


def test_connections_above_the_limit_are_closed(cache):
    cache.proxy_variables["redis_proxy_max_connections"] = 3
    cache.start_proxy()
    with contextlib.ExitStack() as stack:
        assert all(is_answered(stack.enter_context(cache.open_socket())) for _ in range(3))
        assert cache.find_server() is None
    wait_for(cache.find_server)


def test_primary_stays_reachable_without_sentinels_only_while_all_replicas_follow_it(cache):
    primary, client = cache.primary, cache.connect()
    identity = client.client_id()
    for sentinel in cache.sentinels[1:]:
        sentinel.service.stop()
    wait_for(lambda: cache.list_problems() == ["REDIS_PROXY_NO_MAJORITY"])
    assert cache.find_server() is primary and client.client_id() == identity
    # Sentinels that the proxy cannot reach could have promoted this replica.
    with cache.replicas[0].service.frozen():
        wait_for(lambda: cache.list_problems() == ["REDIS_PROXY_NO_PRIMARY"], 60)
        wait_for(lambda: cache.find_server() is None)
        with pytest.raises(redis.ConnectionError):
            client.blpop("none", 30)


def test_switchover_sends_no_error_replies_to_workers(cache):
    with run_workers(cache) as errors:
        cache.switch_over()
    assert errors == []


def test_switchover_without_sentinel_sends_no_error_replies_to_workers(network):
    cache = ProxiedDeployment(network, redis_mode="replication").converge().start_proxy()
    with run_workers(cache) as errors:
        cache.switch_over(cache.replicas[0])
    assert errors == []


def test_subscribers_cannot_close_the_proxy(cache):
    """A client subscribes on every server: by pattern, to guessed names, and to the names that a switchover shows."""
    period, seen = int(time.time()) // 30, set()
    with contextlib.ExitStack() as stack, ThreadPoolExecutor() as pool:
        watcher, switchover = cache.primary.client(), pool.submit(cache.switch_over)
        while not switchover.done():
            with contextlib.suppress(redis.ConnectionError):
                seen.update(watcher.pubsub_channels("cistern:*"))
            time.sleep(0.05)
        assert switchover.result()["changed"] and seen
        wait_for(lambda: cache.find_server() is cache.primary, 60)
        client = stack.enter_context(cache.connect())
        before = client.client_id()
        for server in cache.instances:
            subscriber = stack.enter_context(server.client().pubsub())
            subscriber.subscribe(*seen, *(f"cistern:switchover:{period + offset}" for offset in range(-1, 5)))
            subscriber.psubscribe("*", "cistern:switchover:*")
        time.sleep(3)
        assert client.client_id() == before and cache.find_server() is cache.primary


def test_proxy_configuration_contains_no_password_of_an_administrator(cache):
    text = cache.config.read_text()
    for secret in (cache.primary.password, cache.sentinels[0].passwords[0]):
        assert secret not in text and secret.encode().hex() not in text


def test_switchover_closes_the_connection_of_a_blocked_direct_client(cache):
    primary = cache.primary
    with ThreadPoolExecutor() as pool, primary.client() as client:
        blocked = pool.submit(client.blpop, "jobs", 0)
        wait_for(lambda: primary.call("INFO", "clients")["blocked_clients"])
        cache.switch_over()
        assert isinstance(blocked.exception(), redis.ConnectionError)


def test_only_prometheus_gets_the_metrics_that_the_alert_uses(network):
    cache = ProxiedDeployment(network, redis_mode="replication").converge()
    prometheus, other, _third = cache.instances
    with socket.create_server(("", 0)) as unused:
        port = cache.proxy_variables["redis_proxy_metrics_port"] = unused.getsockname()[1]
    cache.variables |= {"cistern_monitoring": True, "groups": {"app": ["app1"], "monitoring": [prometheus.name]}}
    cache.start_proxy()

    def scrape(source):
        connection = http.client.HTTPConnection(cache.app.address, port, 30, (source.address, 0))
        with contextlib.closing(connection):
            connection.request("GET", "/metrics?scope=backend")
            return connection.getresponse().read().decode()

    assert f'haproxy_backend_active_servers{{proxy="cache:primary:{cache.primary.name}"}} 1' in scrape(prometheus)
    with pytest.raises(ConnectionError):
        scrape(other)
