"""A connection to the server of this machine, for programs that run beside it."""

import functools
import inspect
import sys

from ..host.endpoint import connectable
from . import login, trust

try:
    import redis
except ImportError:  # nothing of the toolkit has been installed there
    redis = None  # type: ignore[assignment]

MISSING = (
    f"[HOST_PYTHON_LIBRARY_MISSING] {sys.executable} of this host has no redis-py; "
    "playbooks/cache.yml installs python3-redis for /usr/bin/python3, "
    "which ansible_python_interpreter has to name"
)


def connect(addresses, port, password, username=None, db=0, seconds=10):
    """Return a client of the server that listens on one of these addresses; answers are bytes.

    Without a user, a password is that of `default` or, where that is off, of the toolkit's own user. Raises
    redis.ConnectionError where none answers, redis.AuthenticationError or redis.ResponseError where it refuses.
    """
    last = None
    for address in map(connectable, addresses):
        user, *others = [username] if username or not password else login.users(port)
        client = _client(address, port, password, user, db, seconds)
        try:
            try:
                client.ping()
            # to the redis-py of Debian 12, WRONGPASS is no matter of authentication
            except (redis.exceptions.AuthenticationError, redis.exceptions.ResponseError):
                if not others:
                    raise
                client = _client(address, port, password, others[0], db, seconds)
                client.ping()
            return client
        except redis.exceptions.AuthenticationError:
            raise
        except redis.exceptions.ConnectionError as error:
            last = error
    raise redis.ConnectionError(f"nothing answers on {' or '.join(addresses)} port {port}: {last}")


def _client(address, port, password, username, db, seconds):
    # newer versions of redis-py tell the server who they are, which not every user may
    known = inspect.signature(redis.Redis).parameters
    silent: dict = {name: None for name in ("lib_name", "lib_version") if name in known}
    client = redis.Redis(
        host=address,
        port=port,
        db=db,
        username=username or None,
        password=password or None,
        socket_connect_timeout=min(5, seconds),
        socket_timeout=seconds,
        **silent,
    )
    client.connection_pool.connection_class = _connection_class()
    return client


@functools.lru_cache(maxsize=1)
def _connection_class():
    """Return a connection of redis-py that speaks TLS where trust.py says so.

    Its own SSLConnection trusts the CAs of the machine beside those that it is given, and reads them all each time.
    """

    class Connection(redis.Connection):
        def _connect(self):
            plain, path = super()._connect(), trust.authorities(self.host, self.port)
            return trust.encrypted(plain, self.host, path) if path else plain

    return Connection
