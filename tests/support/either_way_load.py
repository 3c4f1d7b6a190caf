"""A load that may speak TLS or plain text, as of an application that goes by its .env: told of another, it connects."""

import functools
import random
import time

import redis
from cluster_load import ClusterLoad
from load import PATIENCE, RETRY_AFTER, Load
from redis.exceptions import RedisClusterException


class EitherWay:
    """The load of any kind by several `ways`: loads of that kind which do not run, the one that the .env names first.

    A request fails when each way has failed.
    """

    ways = ()

    def client(self, patience=PATIENCE):
        """Return a client; every other one connects for each request, as some languages do."""
        self._clients = getattr(self, "_clients", 0) + 1
        return _Client(self, patience, keeps=self._clients % 2)

    def _failed(self, error, client):
        self.errors.note(error, time.monotonic())
        self._stop.wait(random.uniform(*RETRY_AFTER))


class EitherWayLoad(EitherWay, Load):
    """Of what Sentinels call the primary."""


class EitherWayClusterLoad(EitherWay, ClusterLoad):
    """Of a cluster."""


class _Client:
    """Each of its methods is that of redis-py's client, by what worked last, or else by each way."""

    def __init__(self, load, patience, keeps):
        self._load, self._patience, self._keeps = load, patience, keeps
        self._connected, self._by = None, ()

    def __getattr__(self, method):
        return functools.partial(self._request, method)

    def _request(self, method, *args, **options):
        ways, errors = self._load.ways, []
        if self._connected and self._by is not ways:
            self._leave()
        for way in [None, *ways] if self._connected else ways:
            try:
                client = self._connected if way is None else way.client(self._patience)
                answer = getattr(client, method)(*args, **options)
            except (redis.RedisError, RedisClusterException, OSError) as error:
                errors.append(error)
                self._leave()
                continue
            self._connected, self._by = client, ways
            if not self._keeps:
                self._leave()
            return answer
        print(f"    {time.strftime('%H:%M:%S')} {method} failed:", *errors, sep="\n      ", flush=True)
        raise errors[-1]

    def _leave(self):
        if self._connected:
            self._connected.close()
        self._connected = None
