"""A workload that falls back between TLS and plain text, and reconnects when its connection settings change."""

import functools
import random
import time

import redis
from cluster_load import ClusterLoad
from load import RETRY_AFTER
from redis.exceptions import RedisClusterException

# In seconds. No host is paused under this workload, and a stall of the test machine must not count as a failed request.
TIMEOUT = 2


class TlsFallbackClusterLoad(ClusterLoad):
    """`ways` are idle Load objects that provide clients, in order of preference.

    A request fails only if it fails with all of them.
    """

    ways = ()

    def client(self, timeout=TIMEOUT):
        """Return a client. Every second client reconnects for each request, as some client libraries do."""
        self._clients = getattr(self, "_clients", 0) + 1
        return _Client(self, timeout, keeps=self._clients % 2)

    def _failed(self, error, client):
        self.errors.note(error, time.monotonic())
        self._stop.wait(random.uniform(*RETRY_AFTER))


class _Client:
    """A redis-py proxy that tries the current connection first and then each of the workload's `ways`."""

    def __init__(self, load, timeout, keeps):
        self._load, self._timeout, self._keeps_connection = load, timeout, keeps
        self._connected, self._connected_ways = None, ()

    def __getattr__(self, method):
        return functools.partial(self._request, method)

    def _request(self, method, *args, **options):
        ways, errors = self._load.ways, []
        if self._connected and self._connected_ways is not ways:
            self._disconnect()
        for way in [None, *ways] if self._connected else ways:
            try:
                client = self._connected if way is None else way.client(self._timeout)
                reply = getattr(client, method)(*args, **options)
            except (redis.RedisError, RedisClusterException, OSError) as error:
                errors.append(error)
                self._disconnect()
                continue
            self._connected, self._connected_ways = client, ways
            if not self._keeps_connection:
                self._disconnect()
            return reply
        print(f"    {time.strftime('%H:%M:%S')} {method} failed:", *errors, sep="\n      ", flush=True)
        raise errors[-1]

    def _disconnect(self):
        if self._connected:
            self._connected.close()
        self._connected = None
