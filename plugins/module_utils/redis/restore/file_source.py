"""Send an RDB file to a replica, as a primary does in a full synchronization, without loading the file.

The replica discards its data before it loads the file, so the machine needs memory for one copy. The handshake is that
of syncWithMaster() in src/replication.c.
"""

from __future__ import annotations

import contextlib
import hmac
import os
import re
import secrets
import socket
import ssl
import stat
import threading
from collections.abc import Mapping
from typing import IO

from ...host import fs
from ...host.errors import Refused
from ...host.findings import Finding
from .. import flavors
from .server import ADDRESS

HANDSHAKE_TIMEOUT_SECONDS = 60
CHUNK_BYTES = 1 << 20
# The header, the end marker, and a checksum of zero, which means none.
EMPTY_RDB = b"REDIS0009\xff" + bytes(8)
MAX_WORDS = 32
MAX_WORD_BYTES = 1 << 14


class FileSource:
    """A context manager that serves the file on the loopback port `link`.

    `settings` are those of the server that will replicate. They select the password and TLS.
    """

    def __init__(self, path: str, settings: Mapping[str, str]) -> None:
        self._path = path
        self._password = settings.get("masterauth", "").encode(errors="surrogateescape")
        self.replication_id = secrets.token_hex(20)
        self.offset = 0
        self.transfers = 0
        self._tls = None
        if settings.get("tls-replication") == "yes":
            self._tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
            # The server has reported the paths.
            with fs.as_user(flavors.USER):
                self._tls.load_cert_chain(
                    settings["tls-cert-file"], settings["tls-key-file"], settings.get("tls-key-file-pass", "")
                )

    def __enter__(self) -> FileSource:
        with contextlib.ExitStack() as stack:
            # The backup job's user has created the file.
            descriptor = fs.open_descriptor(self._path, os.O_RDONLY | os.O_NOFOLLOW | os.O_NONBLOCK)
            self._file = stack.enter_context(os.fdopen(descriptor, "rb"))
            status = os.fstat(descriptor)
            if not stat.S_ISREG(status.st_mode) or status.st_nlink != 1:
                raise Refused(Finding("BACKUP_DUMP_MISSING", f"{self._path} is not a regular file"))
            self._size = status.st_size
            listener = stack.enter_context(socket.create_server((ADDRESS, 0)))
            # Closing the socket would not interrupt accept().
            stack.callback(listener.shutdown, socket.SHUT_RDWR)
            self.link: int = listener.getsockname()[1]
            threading.Thread(target=self._accept_connections, args=(listener,), daemon=True).start()
            self._cleanup = stack.pop_all()
        return self

    def __exit__(self, *_: object) -> None:
        self._cleanup.close()

    def _accept_connections(self, listener: socket.socket) -> None:
        with contextlib.suppress(OSError):
            while True:
                threading.Thread(target=self._serve, args=(listener.accept()[0],), daemon=True).start()

    def _serve(self, connection: socket.socket) -> None:
        # The replica logs a failure, and connects again.
        with contextlib.suppress(OSError, ValueError), contextlib.ExitStack() as stack:
            stack.enter_context(connection).settimeout(HANDSHAKE_TIMEOUT_SECONDS)
            if self._tls:
                connection = stack.enter_context(self._tls.wrap_socket(connection, server_side=True))
            self._answer_handshake(connection, stack.enter_context(connection.makefile("rb")))
            self.transfers += 1
            connection.settimeout(None)
            connection.sendall(f"+FULLRESYNC {self.replication_id} {self.offset}\r\n${self._size}\r\n".encode())
            for offset in range(0, self._size, CHUNK_BYTES):
                # The replica would execute any bytes after the announced size as commands.
                connection.sendall(os.pread(self._file.fileno(), min(CHUNK_BYTES, self._size - offset), offset))
            # Keep the link up until the replica is promoted.
            while connection.recv(MAX_WORD_BYTES):
                pass

    def _answer_handshake(self, connection: socket.socket, reader: IO[bytes]) -> None:
        """Return when an authenticated client requests the data. Raises ValueError for invalid input."""
        is_authenticated = not self._password
        while True:
            count = _read_length(reader, MAX_WORDS)
            name, *arguments = [reader.read(_read_length(reader, MAX_WORD_BYTES) + 2)[:-2] for _each in range(count)]
            if name == b"AUTH" and arguments:
                is_authenticated = hmac.compare_digest(arguments[-1], self._password)
            if not is_authenticated:
                connection.sendall(b"-NOAUTH Authentication required.\r\n")
            elif name == b"PSYNC":
                return
            else:
                connection.sendall(b"+PONG\r\n" if name == b"PING" else b"+OK\r\n")


def _read_length(reader: IO[bytes], maximum: int) -> int:
    found = re.fullmatch(rb"[*$](\d+)\r\n", reader.readline(16))
    if not found or int(found[1]) > maximum:
        raise ValueError("invalid RESP header")
    return int(found[1])
