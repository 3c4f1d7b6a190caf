"""Test a login from an application host, which need not have redis-py."""

from __future__ import annotations

import contextlib
import socket
from collections.abc import Sequence
from concurrent.futures import ThreadPoolExecutor

from ..host import fs
from ..host.endpoint import Endpoint
from . import replies, tls
from .connection import CONNECT_TIMEOUT_SECONDS, pack_command

MAX_REPLY_BYTES = 1024


def try_login(endpoints: Sequence[str], user: str, password: str, ca: str, certificate: Sequence[str]) -> bool | None:
    """Return whether at least half of the responding servers accept the login, or None if none responds.

    `ca` has the CAs in PEM format, or is "" for plaintext. `certificate` is [] or the paths of a certificate and a key.
    """
    # Sentinel 6.0 takes no user name.
    login = [password] if user == "default" else [user, password]
    with fs.temporary_directory("cistern-login-") as directory, ThreadPoolExecutor(16) as pool:
        path = f"{directory}/{tls.CA_FILE}"
        fs.write_text(path, ca)
        results = pool.map(lambda each: _send(Endpoint.parse(each), login, ca and path, certificate), endpoints)
        verdicts = [each for each in results if each is not None]
    return 2 * sum(verdicts) >= len(verdicts) if verdicts else None


def _send(endpoint: Endpoint, login: Sequence[str], ca_file: str, certificate: Sequence[str]) -> bool | None:
    with contextlib.suppress(OSError), socket.create_connection(endpoint[:2], CONNECT_TIMEOUT_SECONDS) as plain:
        with tls.wrap_socket(plain, endpoint.address, ca_file, (*certificate,)) if ca_file else plain as sock:
            sock.sendall(pack_command("AUTH", *login))
            reply = sock.recv(MAX_REPLY_BYTES).decode(errors="replace")
        if reply.startswith("+OK") or replies.classify(reply[1:]).is_login_refused:
            return reply.startswith("+OK")
    return None
