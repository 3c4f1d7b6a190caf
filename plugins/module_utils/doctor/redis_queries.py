"""Query Redis and Sentinel for the diagnostic playbook doctor.yml, with a time limit and decoded replies."""

import socket
import time

from ..redis import connection
from ..redis.connection import ErrorReply, list_usernames_to_try

# A reply normally takes milliseconds. A server that hangs is reported, not waited for.
TIMEOUT_SECONDS = 3
# {error prefix: login result}. A server returns NOPERM, MASTERDOWN and MISCONF only after it has accepted the password.
LOGIN_RESULTS = {
    "NOPERM": "accepted",
    "DENIED": "protected",
    "LOADING": "loading",
    "MASTERDOWN": "accepted",
    "MISCONF": "accepted",
    "BUSY": "busy",
}


class _DeadlineSocket:
    """A socket proxy that limits each transfer to the time left until `deadline`, a time.monotonic() value."""

    def __init__(self, sock):
        self._socket, self.deadline = sock, 0.0

    def __getattr__(self, name):
        if name in ("recv", "recv_into", "sendall"):
            if (remaining := self.deadline - time.monotonic()) <= 0:
                raise socket.timeout("timed out")
            self._socket.settimeout(remaining)
        return getattr(self._socket, name)


class Connection(connection.Connection):
    """A Redis connection with one time limit for all its commands. `shown` is the mTLS client (certificate, key)."""

    def __init__(self, address, port, seconds=TIMEOUT_SECONDS, shown=()):
        self.client_certificate = shown
        super().__init__(address, port, seconds=seconds)
        self.reset_deadline(seconds - self.connect_ms / 1000)

    def _open_socket(self):
        started = time.monotonic()
        sock = super()._open_socket()
        self.connect_ms = (time.monotonic() - started) * 1000
        return _DeadlineSocket(sock)

    def reset_deadline(self, seconds=TIMEOUT_SECONDS):
        """Set the deadline to `seconds` from now."""
        self._socket.deadline = time.monotonic() + seconds

    def call(self, *words):
        """Run a command and return its reply: a string, an integer, a list or None. Raises ErrorReply or OSError."""
        return connection.decode_reply(super().call(*words))

    def call_or_none(self, *words):
        """Run a command and return its reply, or None for an error reply, as from a renamed or unknown command."""
        try:
            return self.call(*words)
        except ErrorReply:
            return None


def parse_pairs(reply):
    """Return a reply of alternating names and values as a dictionary, which is empty for None."""
    return connection.parse_pairs(reply or [])


def parse_info(text):
    """Return the output of INFO as {name: string}."""
    lines = (line.partition(":") for line in (text or "").splitlines() if line and not line.startswith("#"))
    return {name: value for name, _sep, value in lines}


def try_login(connection: Connection, password, users=("",)):
    """Try a password for each of `users` ("" is `default`), and return (result, the server's error message).

    The result is accepted, refused, protected, loading, busy, or "not needed" if the server has no password.
    """
    try:
        if password:
            connection.log_in(password, users)
        connection.call("PING")
        return "accepted", ""
    except ErrorReply as error:
        return _classify_login_error(str(error)), str(error)


def _classify_login_error(message):
    for prefix, result in LOGIN_RESULTS.items():
        if message.startswith(prefix):
            return result
    return "not needed" if "without any password" in message or "no password is set" in message else "refused"


def describe_error(error):
    """Return a short description of a connection error."""
    if isinstance(error, socket.timeout):
        return "timed out"
    return getattr(error, "strerror", None) or str(error) or type(error).__name__


def probe_endpoint(state, address, port, passwords, read):
    """Test whether a Redis server or Sentinel accepts a connection and a login at one address and port.

    Return {connects, login}, or {connects, why} after an error. `passwords` lists the inventory's password, optionally
    followed by a fallback.

    Pass the same dict as `state` for all addresses of one server. After the first successful login, `read(connection)`
    queries the server, and its result is added to that dict.
    """
    connects, users = False, list_usernames_to_try(port)
    try:
        with Connection(address, port) as connection:
            connects = True
            result, message = try_login(connection, passwords[0], users)
            if not state["login"]:
                state.update(login=result, words=message)
            if result == "loading":
                state.update(answers=True, info={"loading": 1})
            if result == "refused" and passwords[1:] and try_login(connection, passwords[1], users)[0] == "accepted":
                result = "accepted"
            if result in ("accepted", "not needed") and not state["answers"]:
                state.update(read(connection), answers=True)
            return {"connects": True, "login": result}
    except (OSError, ErrorReply) as error:
        state["why"] = state["why"] or describe_error(error)
        return {"connects": connects, "why": describe_error(error)}
