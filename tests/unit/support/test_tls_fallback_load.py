"""The load client that can use TLS or plaintext: its choice of connection, and when a request counts as failed."""

import types

import pytest
import redis
from tls_fallback_load import TlsFallbackClusterLoad


class FakeTransport:
    """A fake connection method that is up or down, and records its clients."""

    def __init__(self, is_open=True):
        self.is_open, self.clients = is_open, []

    def client(self, _timeout):
        self.clients.append(types.SimpleNamespace(ping=self.ping, close=lambda: None))
        return self.clients[-1]

    def ping(self):
        if not self.is_open:
            raise redis.ConnectionError("closed")
        return True


@pytest.fixture
def load():
    return TlsFallbackClusterLoad((), None)


def test_load_generator_reports_an_error_only_if_every_connection_method_fails(load):
    load.ways = [FakeTransport(is_open=False), FakeTransport()]
    client = load.client()
    assert client.ping()
    load.ways[1].is_open = False
    with pytest.raises(redis.ConnectionError):
        client.ping()
    load.ways[0].is_open = True
    assert client.ping()


def test_load_generator_uses_one_persistent_client_and_one_that_reconnects_per_request(load):
    first = load.ways = [FakeTransport()]
    persistent, reconnecting = load.client(), load.client()
    for _request in range(3):
        persistent.ping()
    assert len(first[0].clients) == 1
    for _request in range(3):
        reconnecting.ping()
    assert len(first[0].clients) == 4
    load.ways = [FakeTransport()]
    persistent.ping()
    assert len(load.ways[0].clients) == 1
