"""The Redis proxy keeps its connections to servers that are slow, and abandons no TLS handshake."""

import pytest
import redis
from local_proxy import PORT, READ_PORT, starve
from redis_sites import PASSWORD, USER, RedisSite
from waiting import wait_for

# A check takes up to three of these: for the handshake, the login and the reply.
PAUSES = [0.7] * 10 + [1.2]


@pytest.mark.parametrize("tls", [True, False], ids=["tls", "plaintext"])
def test_slow_servers_keep_their_connections(network, tls):
    cache = RedisSite(network, "sentinel", tls=tls, proxy=True).deployment
    servers = cache.instances + cache.sentinels
    for sentinel in cache.sentinels:
        sentinel.call("SENTINEL", "SET", "cache", "down-after-milliseconds", 600000)

    def connect(port):
        options = {"username": USER, "password": PASSWORD, "socket_timeout": 60, "retry": None}
        return redis.Redis(cache.app.address, port, single_connection_client=True, **options)

    def count_abandoned():
        return sum(each.log_file.read_text().count("Error accepting") for each in servers)

    clients = [wait_for(lambda port=port: connect(port)) for port in (PORT, READ_PORT)]
    identities, abandoned = [each.client_id() for each in clients], count_abandoned()
    starve([each.service.process for each in servers], PAUSES)
    starve([cache.primary.service.process], PAUSES)
    assert count_abandoned() == abandoned
    wait_for(lambda: cache.list_problems() == [])
    # Longer than the timeout of a check.
    starve([each.service.process for each in servers], [5])
    wait_for(lambda: cache.list_problems() == [])
    assert [each.client_id() for each in clients] == identities
