"""The client of Redis and Sentinel for modules. It decodes replies, and reconnects where that is safe."""

from __future__ import annotations

import contextlib
from collections.abc import Iterable, Iterator, Sequence

from .connection import CONNECT_TIMEOUT_SECONDS, Connection, ErrorReply, Reply, decode_reply, pack_command
from .info import Info
from .replies import Kind, classify

# A command may have to wait for a fork or a slow disk.
COMMAND_TIMEOUT_SECONDS = 120
# Client repeats these commands once if the connection is lost before the reply arrives.
READ_ONLY_COMMANDS = {
    *("INFO", "PING", "ROLE", "COMMAND", "COMMAND LIST", "CONFIG GET", "ACL LIST", "ACL GETUSER", "MODULE LIST"),
    *("SLOWLOG GET", "SLOWLOG LEN", "LATENCY LATEST", "LATENCY DOCTOR", "SENTINEL CONFIG GET"),
    *(f"SENTINEL {name}" for name in ("CKQUORUM", "MASTER", "MASTERS", "REPLICAS", "SENTINELS")),
    *(f"CLUSTER {name}" for name in ("COUNTKEYSINSLOT", "GETKEYSINSLOT", "INFO", "MYID", "NODES")),
}


class RedisError(RuntimeError):
    """An error reply to a Client. The text includes the error prefix, except for the generic ERR."""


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
        self._open = lambda seconds: Connection(host, port, username, password, seconds, socket, connect_seconds)
        self.login = (username, password)
        self._connection: Connection | None = None
        self._in_transaction = False

    def __del__(self) -> None:
        """The inspection of another member would take a forgotten connection for an application's."""
        self.close()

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
            self._connection = self._open(self._seconds)
        elif self._connection.is_idle():
            self._connection.reconnect_if_closed()
        return self._connection


def _raise_first_error(replies: Iterable[object]) -> None:
    for reply in replies:
        if isinstance(reply, ErrorReply):
            raise RedisError(str(reply).removeprefix("ERR "))


def _is_read_only_command(words: Sequence[object]) -> bool:
    return any(" ".join(map(str, words[:count])).upper() in READ_ONLY_COMMANDS for count in (1, 2, 3))


class Link:
    """A shared reference to the local Redis connection, which is replaced after a restart and None while it is down."""

    def __init__(self) -> None:
        self.client: Client | None = None

    def require_client(self) -> Client:
        """Return the connection. Raises ConnectionError while the server is down."""
        if self.client is None:
            raise ConnectionError("the server is not running")
        return self.client
