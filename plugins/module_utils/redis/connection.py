"""Every connection to Redis or Sentinel: redis-py, TLS and credentials.

* Client is for modules. It decodes replies and reconnects where that is safe.
* Connection is a single connection with replies as bytes, for pipelines and connection state.
* connect_to_first_address() returns a redis.Redis, for the backup and cache jobs.

All three use RESP2 and send nothing but AUTH and SELECT when they connect. They support redis-py 3.5 and later.
"""

from __future__ import annotations

import contextlib
import functools
import itertools
import re
import select
import socket
import sys
import threading
import time
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from typing import Any, TypeVar

from ..host import fs, packages, wait
from ..host.endpoint import convert_to_connect_address
from ..host.findings import Finding
from . import flavors, tls
from .info import Info
from .replies import Kind, classify

# A command may have to wait for a fork or a slow disk.
COMMAND_TIMEOUT_SECONDS = 120
CONNECT_TIMEOUT_SECONDS = 5
# The limits for one login to a local server, and for all attempts while they time out. A fork takes a few seconds.
LOGIN_TIMEOUT_SECONDS = 10
SILENCE_SECONDS = 30
# A run's limit for one command to a local server. It saves in the background, so no command copies the data.
LOCAL_COMMAND_TIMEOUT_SECONDS = 50
# Shorter than any sensible `timeout` setting of a server.
IDLE_SECONDS = 5
SNAPSHOT_BLOCK_BYTES = 1 << 18
# The ACL user that has redis_password if `default` is disabled. On a Sentinel, it always exists with its own password.
ADMIN_USER = "cistern-admin"
CONFIG_FILES = f"{flavors.LOCAL.config_directory}/*.conf"
# Client repeats these commands once if the connection is lost before the reply arrives.
READ_ONLY_COMMANDS = {
    *("INFO", "PING", "ROLE", "COMMAND", "COMMAND LIST", "CONFIG GET", "ACL LIST", "ACL GETUSER", "MODULE LIST"),
    *("SLOWLOG GET", "SLOWLOG LEN", "LATENCY LATEST", "LATENCY DOCTOR", "SENTINEL CONFIG GET"),
    *(f"SENTINEL {name}" for name in ("CKQUORUM", "MASTER", "MASTERS", "REPLICAS", "SENTINELS")),
    *(f"CLUSTER {name}" for name in ("COUNTKEYSINSLOT", "GETKEYSINSLOT", "INFO", "MYID", "NODES")),
}

LIBRARY_MISSING = Finding(
    "HOST_PYTHON_LIBRARY_MISSING",
    f"Cannot connect to Redis, because {sys.executable} cannot import redis-py",
    "Run cistern.core.redis, or install the package python3-redis.",
)

# The shape of a reply depends on the command, so callers convert it at once.
Reply = Any
# The redis-py package and a redis.Redis. The package is imported late, and its type information is incomplete.
Library = Any
LibraryClient = Any
T = TypeVar("T")

_IMPORT_LOCK = threading.Lock()


class LibraryMissing(Exception):
    """redis-py cannot be imported, so the state of the server is unknown.

    This must not be an OSError or a RuntimeError: callers would conclude that the server is down.
    """


class ErrorReply(Exception):
    """An error reply to a Connection. The text is complete, including prefixes such as ERR, NOAUTH and MOVED."""


class RedisError(RuntimeError):
    """An error reply to a Client. The text includes the error prefix, except for the generic ERR."""


def explain_uninspected(what: str) -> Finding:
    """Return the finding for a server that check mode cannot query without redis-py."""
    return Finding(
        "REDIS_NOT_INSPECTED",
        f"Check mode cannot inspect {what}, because it does not install python3-redis",
        "Install that package, or run without --check.",
    )


def import_redis() -> Library:
    """Import and return redis-py, which takes about 0.1 s. Raises LibraryMissing.

    The import also searches the directory of apt's Python packages, so it works in a virtual environment and under
    `python3 -S`.
    """
    with _IMPORT_LOCK:
        is_searched = packages.PACKAGED in sys.path
        if not is_searched:
            sys.path.append(packages.PACKAGED)
        try:
            import redis.connection
        except Exception as error:  # A damaged installation can raise anything, including OSError.
            remedy = f"{LIBRARY_MISSING.remedy} Import error: {error}."
            raise LibraryMissing(Finding(LIBRARY_MISSING.code, LIBRARY_MISSING.problem, remedy)) from error
        finally:
            if not is_searched:
                sys.path.remove(packages.PACKAGED)
    return redis


def __getattr__(name: str) -> Library:
    """Provide the attribute `redis` on first use: the redis-py package, or None if it is missing."""
    if name != "redis":
        raise AttributeError(f"module {__name__!r} has no attribute {name!r}")
    try:
        return import_redis()
    except LibraryMissing:
        return None


def list_usernames_to_try(port: int) -> list[str]:
    """Return the ACL user names to try with `redis_password`, in order: "" (the user `default`), then cistern-admin.

    The order is reversed if the local instance on this port has `default` disabled, to avoid failed logins in the ACL
    log. If no local instance uses the port, the order is reversed if any local instance has `default` disabled.
    """
    is_default_off: dict[int, bool] = {}
    for path in fs.glob(CONFIG_FILES):
        try:
            with fs.open(path, encoding="utf-8", errors="replace") as file:
                text = file.read()
        except OSError:
            continue
        ports = map(int, re.findall(r"^(?:tls-)?port ([1-9]\d*)", text, re.MULTILINE))
        is_default_off.update(dict.fromkeys(ports, bool(re.search(r"^user default off\b", text, re.MULTILINE))))
    return [ADMIN_USER, ""] if is_default_off.get(int(port), any(is_default_off.values())) else ["", ADMIN_USER]


def _open_tcp_socket(
    host: str,
    port: int,
    connect_seconds: float,
    seconds: float,
    certificate: tuple[str, ...] = (),
    allow_expired: bool = False,
) -> socket.socket:
    """Return a connected socket, with TLS if the endpoint requires it.

    redis-py's SSLConnection is unsuitable: it trusts the system's CAs in addition to the deployment's.
    """
    sock = socket.create_connection((host, port), timeout=connect_seconds)
    if ca_file := tls.find_ca_file(host, port):
        sock = tls.wrap_socket(sock, host, ca_file, certificate, allow_expired)
    sock.settimeout(seconds)
    sock.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    return sock


@functools.cache
def build_resp2_option(redis: Library) -> dict[str, int]:
    """Return the option that selects RESP2. redis-py 4 and earlier have no other protocol, and no such option."""
    import inspect  # Slow, and needed only with redis-py.

    return {"protocol": 2} if "protocol" in inspect.signature(redis.Redis).parameters else {}


@functools.cache
def _define_connection_classes(redis: Library) -> tuple[Any, Any]:
    """Define and return two subclasses of redis.Connection: one for connection pools, one for an existing socket."""

    class PooledConnection(redis.Connection):
        def __init__(self, **kwargs: object) -> None:
            super().__init__(**kwargs)
            # Disables CLIENT SETINFO (redis-py 5 and later), which restricted ACL users may not run.
            self.lib_name = self.lib_version = self.driver_info = None

        def _connect(self) -> socket.socket:
            return _open_tcp_socket(self.host, self.port, self.socket_connect_timeout, self.socket_timeout)

    class Parser(redis.connection.DefaultParser):
        def parse_error(self, response: str) -> ErrorReply:
            """Return an error reply as an ErrorReply that keeps its prefix, such as ERR or NOAUTH.

            redis-py would strip some prefixes, and treat LOADING and NOAUTH as connection failures.
            """
            return ErrorReply(response)

    class SocketConnection(PooledConnection):
        """A redis-py connection on a socket that the caller opens and closes, so redis-py can never reconnect."""

        def __init__(self, sock: socket.socket, **kwargs: object) -> None:
            super().__init__(parser_class=Parser, **build_resp2_option(redis), **kwargs)
            self._connected_socket = sock
            self.connect()

        def _connect(self) -> socket.socket:
            return self._connected_socket

        def disconnect(self, *_args: object, **_kwargs: object) -> None:
            pass

    return PooledConnection, SocketConnection


class Connection:
    """A single connection to Redis, which is opened immediately and never reopened implicitly.

    Methods raise ErrorReply for an error reply and OSError for a network failure. After an OSError the connection is
    closed, so that a late reply cannot be mistaken for the reply to another command.

    `path` is a Unix socket to use instead of `host` and `port`. `seconds` limits each wait for the server. If `user` is
    None, list_usernames_to_try() are tried. `allow_expired` accepts an expired server certificate, for its renewal.

    redis-py is imported only after the server has accepted the connection. A host without the library can therefore
    still detect that a server is not running, as check mode does before the first installation.
    """

    # (certificate, key) to present instead of the machine's client certificate
    client_certificate: tuple[str, ...] = ()

    def __init__(
        self,
        host: str = "",
        port: int | str = 0,
        user: str | None = None,
        password: str | None = None,
        seconds: float = 10,
        path: str | None = None,
        connect_seconds: float | None = None,
        allow_expired: bool = True,
    ) -> None:
        self._host, self._port, self._path, self._allow_expired = host, int(port), path, allow_expired
        self._seconds, self._connect_seconds = seconds, connect_seconds or seconds
        self._user, self._password = user, password
        self._connect()

    def _connect(self) -> None:
        self._socket = self._open_socket()
        try:
            self._redis = import_redis()
            _pooled, connection_class = _define_connection_classes(self._redis)
            self._connection = connection_class(
                self._socket, host=self._path or self._host, port=self._port, socket_timeout=self._seconds
            )
            self._last_reply = time.monotonic()
            if self._password:
                self.log_in(self._password, list_usernames_to_try(self._port) if self._user is None else [self._user])
        except BaseException:
            self.close()
            raise

    def _open_socket(self) -> socket.socket:
        if not self._path:
            timeouts = self._connect_seconds, self._seconds
            return _open_tcp_socket(self._host, self._port, *timeouts, self.client_certificate, self._allow_expired)
        sock = socket.socket(socket.AF_UNIX)
        sock.settimeout(self._seconds)
        sock.connect(self._path)
        return sock

    def log_in(self, password: str, users: Sequence[str]) -> None:
        """Try AUTH with this password for each of `users`, until one succeeds. The name "" means the user `default`."""
        for user in users:
            try:
                self.call("AUTH", *filter(None, [user]), password)
                return
            except ErrorReply as error:
                if user == users[-1] or classify(error) is not Kind.WRONG_PASSWORD:
                    raise

    def __enter__(self) -> Connection:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def close(self) -> None:
        self._socket.close()

    def set_timeout(self, seconds: float) -> None:
        self._seconds = seconds
        self._socket.settimeout(seconds)

    def is_closed_by_server(self) -> bool:
        """Whether the server has closed the connection. Call this only when no reply is pending."""
        poller = select.poll()
        poller.register(self._socket, select.POLLIN)
        return bool(poller.poll(0))

    def is_idle(self) -> bool:
        """Whether the connection has been idle long enough for a server to close it."""
        return time.monotonic() - self._last_reply >= IDLE_SECONDS

    def reconnect_if_closed(self) -> bool:
        """Test the connection with PING, and reconnect if it is closed. Return whether it had to reconnect.

        Call this only when no reply is pending.
        """
        try:
            self.call("PING")
        except ErrorReply:  # For example MISCONF. The connection works.
            return False
        except OSError:
            self._connect()
            return True
        return False

    @contextlib.contextmanager
    def _close_on_failure(self) -> Iterator[None]:
        """Close the connection after a failure, and raise the socket's OSError instead of redis-py's wrapper."""
        unrelated = sys.exc_info()[1]
        try:
            yield
        except OSError:
            self.close()
            raise
        except self._redis.RedisError as error:
            self.close()
            if isinstance(error.__context__, OSError) and error.__context__ is not unrelated:
                raise error.__context__ from None
            if isinstance(error, self._redis.TimeoutError):  # redis-py 8.2 wraps a read timeout twice.
                raise socket.timeout("timed out") from None
            if isinstance(error, self._redis.InvalidResponse):
                raise ConnectionError("the peer is not a Redis server") from None
            raise ConnectionError("the server closed the connection") from None

    def send(self, commands: bytes) -> None:
        """Send commands that were encoded with pack_command() and concatenated, without waiting for replies."""
        with self._close_on_failure():
            self._connection.send_packed_command([commands])

    def read_replies(self, count: int) -> list[Reply]:
        """Read and return the next `count` replies. An error reply is returned as an ErrorReply, not raised."""
        with self._close_on_failure():
            replies = [self._connection.read_response() for _index in range(count)]
        self._last_reply = time.monotonic()
        return replies

    def call(self, *words: object) -> Reply:
        """Run one command and return its reply: bytes, an integer, None or a list."""
        self.send(pack_command(*words))
        [reply] = self.read_replies(1)
        if isinstance(reply, ErrorReply):
            raise reply
        return reply

    def info(self, section: str) -> Info:
        return Info.parse(self.call("INFO", section).decode(errors="replace"))

    def is_primary(self) -> bool:
        """Whether the server reports the primary role."""
        return self.call("ROLE")[0] == b"master"

    def stream_snapshot(self) -> Iterator[bytes]:
        """Yield the server's data in RDB format, with empty blocks while the server prepares it.

        redis-py cannot read the reply to SYNC: newlines precede it, it has no terminator, and it may exceed the memory.
        """
        self.send(pack_command("SYNC"))
        with self._close_on_failure(), self._socket.makefile("rb") as stream:
            while (header := stream.readline()) == b"\n":
                yield b""
            if header.startswith(b"-"):
                raise ErrorReply(header[1:].decode(errors="replace").strip())
            if delimited := re.fullmatch(rb"\$EOF:(.{40})\r\n", header):
                yield from _read_until_delimiter(stream.read1, delimited[1])
                return
            if not re.fullmatch(rb"\$\d+\r\n", header):
                raise ConnectionError("the server did not send a snapshot")
            remaining = int(header[1:])
            while remaining:
                if not (block := stream.read1(min(remaining, SNAPSHOT_BLOCK_BYTES))):
                    raise ConnectionError("the server closed the connection")
                remaining -= len(block)
                yield block


def _read_until_delimiter(read: Callable[[int], bytes], delimiter: bytes) -> Iterator[bytes]:
    """Yield a snapshot of unknown size, which a server sends after REPLCONF capa eof."""
    end = b""
    while end != delimiter:
        if not (block := read(SNAPSHOT_BLOCK_BYTES)):
            raise ConnectionError("the server closed the connection")
        block = end + block
        end = block[-len(delimiter) :]
        yield block[: -len(delimiter)]


class Client:
    """A connection that opens with the first command, and reopens with the next command after it was lost.

    Methods raise RedisError for an error reply and OSError for a network failure. `socket` is the path of a Unix
    socket, and `seconds` is the command timeout.

    Sentinel closes all connections to a server whose role it changes (CLIENT KILL TYPE normal in sentinel.c), which may
    be the event that a run is waiting for. So each command checks the connection first, and READ_ONLY_COMMANDS are
    retried once. No other command is ever sent twice.
    """

    def __init__(
        self,
        host: str = "",
        port: int | str = 0,
        username: str | None = None,
        password: str | None = None,
        *,
        socket: str | None = None,
        seconds: float = COMMAND_TIMEOUT_SECONDS,
        connect_seconds: float = CONNECT_TIMEOUT_SECONDS,
    ) -> None:
        self._seconds = seconds
        self._open = lambda: Connection(host, port, username, password, self._seconds, socket, connect_seconds)
        self.login = (username, password)
        self._connection: Connection | None = None
        self._in_transaction = False

    def execute_command(self, *words: object) -> Reply:
        """Run one command and return its reply: a string, an integer, None or a list."""
        with self._translate_errors():
            connection = self._ensure_connection()
            try:
                return decode_reply(connection.call(*words), "surrogateescape")
            except ConnectionError:
                self.close()
                if self._in_transaction or not _is_read_only_command(words):
                    raise
            return decode_reply(self._ensure_connection().call(*words), "surrogateescape")

    def execute_transaction(self, *commands: Sequence[object]) -> None:
        """Run commands in a transaction, so that an interruption executes all or none. Raises the first error.

        A server above maxmemory refuses to queue any command (processCommand in src/server.c). It receives the
        commands as one pipeline instead.
        """
        self.execute_command("MULTI")
        self._in_transaction = True
        try:
            for words in [*commands, ("EXEC",)]:
                replies = self.execute_command(*words)
        except RedisError as error:
            self.close()  # Discards the transaction.
            if classify(error) is not Kind.OUT_OF_MEMORY:
                raise
            self._in_transaction = False
            replies = self.execute_pipeline(commands)
        finally:
            self._in_transaction = False
        _raise_first_error(replies)

    def execute_pipeline(self, commands: Sequence[Sequence[object]]) -> list[str]:
        """Run commands in a pipeline and return their scalar replies as strings, with "" for nil.

        All commands run even if one fails. Raises the first error.
        """
        with self._translate_errors():
            connection = self._ensure_connection()
            connection.send(b"".join(pack_command(*words) for words in commands))
            replies = connection.read_replies(len(commands))
        _raise_first_error(replies)
        return ["" if reply is None else str(reply) for reply in decode_reply(replies)]

    def info(self, section: str | None = None) -> Info:
        return Info.parse(self.execute_command("INFO", *([section] if section else [])))

    def set_timeout(self, seconds: float) -> None:
        """Change the command timeout."""
        self._seconds = seconds
        if self._connection is not None:
            self._connection.set_timeout(seconds)

    def close(self) -> None:
        if self._connection is not None:
            self._connection.close()
            self._connection = None

    @contextlib.contextmanager
    def _translate_errors(self) -> Iterator[None]:
        try:
            yield
        except ErrorReply as error:
            raise RedisError(str(error).removeprefix("ERR ")) from error
        except BaseException:  # After a signal, too, a reply may be outstanding.
            self.close()
            raise

    def _ensure_connection(self) -> Connection:
        if self._in_transaction:
            # A new connection would run the remaining commands outside the transaction.
            if self._connection is None:
                raise ConnectionError("the server closed the connection")
            return self._connection
        if self._connection is not None and self._connection.is_closed_by_server():
            self.close()
        if self._connection is None:
            self._connection = self._open()
        elif self._connection.is_idle():
            self._connection.reconnect_if_closed()
        return self._connection


def connect_to_first_address(
    addresses: Sequence[str],
    port: int,
    password: str | None,
    username: str | None = None,
    db: int = 0,
    seconds: float = 10,
) -> LibraryClient:
    """Return a redis.Redis client for the first address that responds. Replies are bytes; commands are not retried.

    Without `username`, try the users `default` and cistern-admin. Raises redis.ConnectionError if no address responds,
    and redis.AuthenticationError or redis.ResponseError if the login fails.
    """
    redis = import_redis()
    connection_class, _socket = _define_connection_classes(redis)
    options: dict[str, object] = {"port": port, "db": db, "password": password or None, **build_resp2_option(redis)}
    options |= {"socket_connect_timeout": min(CONNECT_TIMEOUT_SECONDS, seconds), "socket_timeout": seconds}
    users, last_error = [username or ""] if username or not password else list_usernames_to_try(port), None
    for address in map(convert_to_connect_address, addresses):
        for user in users:
            pool = redis.ConnectionPool(connection_class, host=address, username=user or None, **options)
            client = redis.Redis(connection_pool=pool)
            try:
                client.ping()
                return client
            # redis-py 4.3 and earlier report WRONGPASS as a ResponseError.
            except (redis.AuthenticationError, redis.ResponseError) as error:
                if user == users[-1] or not is_login_refused(error):
                    raise
            except redis.ConnectionError as error:
                last_error = error
                break
    raise redis.ConnectionError(f"cannot connect to {' or '.join(addresses)} port {port}: {last_error}")


def is_login_refused(error: Exception) -> bool:
    """Whether an error of redis-py, which removes some prefixes from replies, is a refused login."""
    return isinstance(error, import_redis().AuthenticationError) or classify(error).is_login_refused


def query_info(client: LibraryClient, section: str) -> Info:
    """Return a section of INFO from a client of connect_to_first_address()."""
    return Info.from_parsed(client.info(section))


def pack_command(*words: object) -> bytes:
    """Return a command in wire format. Strings may contain surrogate escapes, as file names do.

    Unlike redis-py's pack_command(), this needs no connection. Cache warming calls it for every key.
    """
    parts = [word if isinstance(word, bytes) else str(word).encode(errors="surrogateescape") for word in words]
    return b"*%d\r\n" % len(parts) + b"".join(b"$%d\r\n%b\r\n" % (len(part), part) for part in parts)


def decode_reply(reply: Reply, errors: str = "replace") -> Reply:
    """Return a reply with strings instead of bytes."""
    if isinstance(reply, list):
        return [decode_reply(item, errors) for item in reply]
    return reply.decode(errors=errors) if isinstance(reply, bytes) else reply


def parse_pairs(reply: Sequence[T]) -> dict[T, T]:
    """Return a reply of alternating names and values as a dictionary."""
    return dict(zip(reply[::2], reply[1::2]))


def _raise_first_error(replies: Iterable[object]) -> None:
    for reply in replies:
        if isinstance(reply, ErrorReply):
            raise RedisError(str(reply).removeprefix("ERR "))


def _is_read_only_command(words: Sequence[object]) -> bool:
    return any(" ".join(map(str, words[:count])).upper() in READ_ONLY_COMMANDS for count in (1, 2, 3))


# -- Find a server and a login that it accepts


class Link:
    """A shared reference to the local Redis connection, which is replaced after a restart and None while it is down."""

    def __init__(self) -> None:
        self.client: Client | None = None

    def require_client(self) -> Client:
        """Return the connection. Raises ConnectionError while the server is down."""
        if self.client is None:
            raise ConnectionError("the server is not running")
        return self.client


class WrongPassword(Exception):
    """A server responds but rejects all candidate passwords."""


class Rejected(RedisError):
    """A running server rejects new connections for a reason other than the password. The text is its reply."""


class NoResponse(ConnectionError):
    """No endpoint returned a reply. `errors` has the network error of each."""

    def __init__(self, errors: Mapping[tuple[str, int], OSError]) -> None:
        tried = (f"{host} port {port} ({error})" for (host, port), error in errors.items())
        super().__init__("no response from " + " or ".join(tried))
        self.errors = list(errors.values())

    @property
    def is_timeout(self) -> bool:
        return any(isinstance(error, socket.timeout) for error in self.errors)

    @property
    def is_closed(self) -> bool:
        """Whether a server accepted the connection and closed it. With TLS, it does so at maxclients."""
        return any(
            type(error).__name__ in ("SSLEOFError", "SSLZeroReturnError")
            or (isinstance(error, ConnectionError) and not isinstance(error, ConnectionRefusedError))
            for error in self.errors
        )


# The errors of a server that is unreachable, rejects the login or rejects a command.
ERRORS = (RedisError, WrongPassword, OSError)


def connect_remote(
    host: str, port: int | str, passwords: Iterable[str], seconds: float, sentinel: bool = False
) -> Client:
    """Return a client of a remote server or Sentinel, with a timeout of `seconds` for each command.

    Raises WrongPassword if it rejects all passwords, Rejected for another refusal, and NoResponse.
    """
    return _connect_to_first_available([(host, int(port))], _list_logins(passwords, sentinel), seconds, seconds)


def connect_to_server(
    addresses: Iterable[str],
    ports: Iterable[int | str],
    passwords: Collection[str],
    seconds: float = 10,
    sentinel: bool = False,
) -> Client:
    """Return a client for the first combination of address, port and password that works.

    During a change, the configuration file, the inventory and the server may disagree, so all candidates are tried.
    Attempts continue for `seconds`, because not every unit waits until its server is ready, and for SILENCE_SECONDS if
    they time out.

    Raises WrongPassword if a server rejects all passwords, Rejected for another refusal, and NoResponse.
    """
    endpoints = list(dict.fromkeys(itertools.product(map(convert_to_connect_address, addresses), map(int, ports))))
    logins = _list_logins(passwords, sentinel)
    failure, deadline = NoResponse({}), time.monotonic() + SILENCE_SECONDS
    for elapsed in wait.poll(max(seconds, SILENCE_SECONDS)):
        try:
            client = _connect_to_first_available(endpoints, logins, LOGIN_TIMEOUT_SECONDS, CONNECT_TIMEOUT_SECONDS)
        except NoResponse as error:
            failure = error
            if time.monotonic() >= deadline if error.is_timeout else elapsed >= seconds:
                break
        else:
            client.set_timeout(LOCAL_COMMAND_TIMEOUT_SECONDS)
            return client
    raise failure


def require_sentinel_admin(client: Client) -> Client:
    """Return a Sentinel's client, or raise WrongPassword if its login can only discover servers."""
    try:
        client.execute_command("ACL", "WHOAMI")
    except RedisError as error:
        # Sentinel 6.0 lacks the command, and allows all others.
        if classify(error) is Kind.NO_PERMISSION:
            raise WrongPassword(f"the Sentinel rejects the password of {ADMIN_USER}") from error
    return client


def _list_logins(passwords: Iterable[str], sentinel: bool) -> list[tuple[str | None, str]]:
    """Return the (user, password) pairs to try. On a Sentinel, `default` ("") is last: it may have few permissions."""
    users: list[str | None] = [ADMIN_USER, ""] if sentinel else [None]
    pairs = itertools.product(users, dict.fromkeys(passwords))
    return [(user, password) for user, password in pairs if password or not user]


def _connect_to_first_available(
    endpoints: Iterable[tuple[str, int]],
    logins: Sequence[tuple[str | None, str]],
    seconds: float,
    connect_seconds: float,
) -> Client:
    login_error = rejection = None
    network_errors: dict[tuple[str, int], OSError] = {}
    for host, port in endpoints:
        for user, password in logins:
            client = Client(host, port, user, password or None, seconds=seconds, connect_seconds=connect_seconds)
            try:
                client.execute_command("PING")
                return client
            except RedisError as error:
                kind = classify(error)
                # A user that may not run PING cannot manage the server.
                if kind.is_login_refused or kind is Kind.NO_PERMISSION:
                    login_error = error
                elif kind.is_logged_in:
                    return client
                else:
                    rejection = error
                client.close()
            except OSError as error:
                network_errors[host, port] = error
                break
    if rejection:
        raise Rejected(str(rejection))
    if login_error:
        raise WrongPassword(str(login_error))
    raise NoResponse(network_errors)


def is_error_after_successful_login(error: Exception) -> bool:
    """Whether an error reply shows that the user may run the command, but that the server cannot serve it now."""
    kind = classify(error)
    return kind.is_logged_in and kind is not Kind.NO_PERMISSION


def find_addresses_without_authentication(addresses: Iterable[str], port_numbers: Iterable[int]) -> list[str]:
    """Return the addresses at which a server accepts commands without a password on one of `port_numbers`."""
    open_addresses = []
    for address, port in itertools.product(dict.fromkeys(map(convert_to_connect_address, addresses)), port_numbers):
        client = Client(address, port, connect_seconds=2, seconds=2)
        try:
            client.execute_command("PING")
            open_addresses.append(address)
        except RedisError as error:
            if is_error_after_successful_login(error):
                open_addresses.append(address)
        except OSError:
            continue
        finally:
            client.close()
    return open_addresses
