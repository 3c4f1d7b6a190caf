"""A client that keeps writing while a server switches between TLS and plain text."""

import redis
from background import Background
from redis.backoff import NoBackoff
from redis.retry import Retry


def build_connection_options(server, user, password, **tls_overrides):
    """Return the redis-py options for [TLS, plain text]. `tls_overrides` apply to TLS only."""
    common = {"host": server.address, "username": user, "password": password}
    common.update(retry=Retry(NoBackoff(), 0), socket_timeout=10)
    tls = {"port": int(server.vars["redis_tls_port"]), **server.encrypted(), **tls_overrides}
    return [{**common, **tls}, {**common, "port": int(server.vars["redis_port"])}]


class TlsFallbackClient(Background):
    """Opens a new connection for each write, trying TLS first and then plain text.

    `tls_overrides` replace TLS options from the inventory. `failed` lists the errors of writes for which both failed.
    """

    def __init__(self, server, **tls_overrides):
        super().__init__()
        self.ways = build_connection_options(server, "chat", "throw-away of the chat", **tls_overrides)
        self.failed, self.succeeded, self.ports_used = [], 0, set()

    def _run(self):
        while not self._stop.wait(0.05):
            errors = []
            for options in self.ways:
                try:
                    with redis.Redis(**options) as client:
                        client.incr("unread_count:1")
                except redis.RedisError as error:
                    errors.append(repr(error))
                    continue
                self.succeeded += 1
                self.ports_used.add(options["port"])
                break
            else:
                self.failed.append(errors)
