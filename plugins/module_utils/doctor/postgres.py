"""Test an application's DATABASE_URL: TCP connection, server certificate, login and queries."""

from __future__ import annotations

import contextlib
import itertools
import re
import shutil
import socket
import ssl
import subprocess
import threading
import time
from dataclasses import dataclass, replace
from typing import Literal
from urllib.parse import parse_qsl, unquote, urlsplit

from ..host.endpoint import Endpoint
from .redis_queries import TIMEOUT_SECONDS, describe_error

try:
    import psycopg2
except ImportError:
    psycopg2 = None  # type: ignore[assignment]  # None marks the missing library

# Connection errors have no SQLSTATE. These messages are from libpq's fe-secure-openssl.c and fe-secure-common.c.
TLS_ERRORS = r"SSL error(?!: unexpected eof)|root certificate file|server certificate for|server's host name"
INVALID_URL = "DATABASE_URL is not a valid PostgreSQL connection URI"
NO_TLS = "the server does not support TLS"
# The server's deadline for each statement is shorter, so that its error can be quoted.
DEADLINE_SECONDS = 8
NO_REPLY = f"no reply within {DEADLINE_SECONDS} s"
READ_ONLY = "the session is read-only"
MAX_ERROR_LENGTH = 400
# With transaction pooling, only SET LOCAL leaves no trace in a shared connection.
_BEGIN = """BEGIN; SET LOCAL statement_timeout = '5s'; SET LOCAL search_path = pg_catalog;
SET LOCAL citus.propagate_set_commands = 'local'; SET LOCAL lock_timeout = '50ms'"""
# A server that is close to wraparound refuses to assign a transaction ID.
_WRITE_TEST = """SELECT CASE WHEN pg_catalog.current_setting('transaction_read_only')::boolean THEN false
ELSE pg_catalog.pg_current_xact_id() IS NOT NULL END"""
# The workers evaluate this condition once for each shard, and then read no row. A read-only one fails at the cast.
_SHARD_TEST = """SELECT count(*) FROM {table}
WHERE nullif(current_setting('transaction_read_only'), 'off')::integer IS NOT NULL OR pg_current_xact_id() IS NULL"""
INVALID_TEXT_REPRESENTATION = "22P02"
# A policy may fail without the application's settings, such as its tenant.
_TABLE_QUERY = """SELECT logicalrelid::text FROM pg_dist_partition JOIN pg_class c ON c.oid = logicalrelid
WHERE partmethod = 'h' AND relkind = 'r' AND NOT relrowsecurity AND has_table_privilege(c.oid, 'SELECT')
AND has_schema_privilege(relnamespace, 'USAGE') ORDER BY c.oid LIMIT 1"""


@dataclass(frozen=True)
class DatabaseAttempt:
    """The result of connecting to PostgreSQL as the application does. It contains no password."""

    endpoint: str
    connects: bool = False
    error: str = ""
    # The TCP connection time.
    ms: float = 0
    # Each is "" if it was not tested.
    tls: Literal["", "verified", "refused"] = ""
    login: Literal["", "accepted", "refused"] = ""
    # Whether the queries succeeded. None without a login.
    serves: bool | None = None
    # Whether target_session_attrs rejected the server.
    is_standby: bool = False
    # The expiry of a verified certificate, as Unix time.
    expires: float | None = None
    # A package without which the test is incomplete.
    missing_package: str = ""


def convert_to_libpq(url: str) -> str:
    """Return a URL with libpq's names for the TLS options that the app_env role writes for SQLAlchemy with asyncpg."""
    if not url.startswith("postgresql+asyncpg:"):
        return url
    url = re.sub(r"(?<=[?&])ssl=", "sslmode=", url)
    return re.sub(r"(?<=[?&])dsn=([^&]*)", lambda found: unquote(found[1]).partition("?")[2], url)


def split_by_host(url: str) -> list[str]:
    """Return a URL for each host that a PostgreSQL URL lists, before its path or in `host` and `port`."""
    parts = re.fullmatch(r"([^/]*//(?:[^@/]*@)?)([^@/?]*)([/?].*)", url)
    if not parts:
        return [url]
    start, addresses, end = parts.groups()
    path, _mark, query = end.partition("?")
    options = {name: value for name, _sign, value in (each.partition("=") for each in query.split("&"))}
    hosts = [host.strip("[]") for host in unquote(options.pop("host", "")).split(",")]
    ports = unquote(options.pop("port", "5432")).split(",")
    if addresses or not all(hosts) or hosts[0].startswith("/") or not all(map(str.isdecimal, ports)):
        return [f"{start}{address}{end}" for address in addresses.split(",")]
    rest = "&".join(f"{name}={value}" for name, value in options.items())
    # libpq applies a single port to every host.
    return [f"{start}{Endpoint(host, int(port))}{path}?{rest}" for host, port in zip(hosts, itertools.cycle(ports))]


def probe_postgres_url(url: str) -> DatabaseAttempt:
    """Test the TCP connection, TLS certificate, login and queries of a PostgreSQL URL."""
    try:
        parts = urlsplit(url)
        query = dict(parse_qsl(parts.query))
        host, port = parts.hostname or query.get("host", ""), parts.port or int(query.get("port", 5432))
    except ValueError:
        return DatabaseAttempt("", error=INVALID_URL)
    endpoint, started = f"{host} {port}", time.monotonic()
    try:
        _test_connection(host, port)
    except (OSError, ValueError) as error:
        return DatabaseAttempt(endpoint, error=describe_error(error))
    attempt = DatabaseAttempt(endpoint, connects=True, ms=round((time.monotonic() - started) * 1000, 2))
    if psycopg2 is None:
        return replace(attempt, missing_package="python3-psycopg2")
    options = _parse_url(url, host)
    if not options:
        return replace(attempt, login="refused", error=INVALID_URL)
    attempt = _probe_login(attempt, options)
    if attempt.tls != "verified" or not options.get("sslmode", "").startswith("verify"):
        return attempt
    if not shutil.which("openssl"):
        return replace(attempt, missing_package="openssl")
    return replace(attempt, expires=_fetch_certificate_expiry(host, port))


def _test_connection(host: str, port: int) -> None:
    """`host` may be the directory of a Unix socket. Raises OSError."""
    if not host.startswith("/"):
        socket.create_connection((host, port), timeout=TIMEOUT_SECONDS).close()
        return
    with socket.socket(socket.AF_UNIX) as connection:
        connection.settimeout(TIMEOUT_SECONDS)
        connection.connect(f"{host}/.s.PGSQL.{port}")


def _parse_url(url: str, host: str) -> dict[str, str] | None:
    """Parse a PostgreSQL URL into libpq connection options, or return None if it is invalid.

    libpq's error messages are discarded because they can quote passwords.
    """
    try:
        # SQLAlchemy adds the driver to the scheme.
        options = psycopg2.extensions.parse_dsn(re.sub(r"^(\w+)\+\w+:", r"\1:", url))
    except (psycopg2.Error, ValueError):
        return None
    # libpq reads the part of a password after an unencoded @ as the host name.
    return options if options.get("host", "").lower() == host.lower() else None


def _probe_login(attempt: DatabaseAttempt, options: dict[str, str]) -> DatabaseAttempt:
    own = {"connect_timeout": str(TIMEOUT_SECONDS), "application_name": "cistern doctor"}
    try:
        connection = psycopg2.connect(psycopg2.extensions.make_dsn(**options | own))
    except psycopg2.Error as error:
        message = " ".join(str(error).split())
        if re.search(TLS_ERRORS, message):
            return replace(attempt, tls="refused", error=message)
        if "does not support SSL" in message:
            return replace(attempt, login="refused", error=NO_TLS)
        attempt = replace(attempt, login="refused", error=message, is_standby="read-only" in message)
        return attempt if "timeout expired" in message else replace(attempt, tls="verified")
    with contextlib.closing(connection):
        problem = _probe_queries(connection)[:MAX_ERROR_LENGTH]
    return replace(attempt, tls="verified", login="accepted", serves=not problem, error=problem)


def _probe_queries(connection: psycopg2.extensions.connection) -> str:
    """Return the reason why the connection cannot read or write, or "".

    A pooler accepts a login and then holds the first query, so the client needs its own deadline.
    """
    expired = threading.Event()
    with socket.fromfd(connection.fileno(), socket.AF_INET, socket.SOCK_STREAM) as channel:

        def interrupt() -> None:
            expired.set()
            with contextlib.suppress(OSError):
                channel.shutdown(socket.SHUT_RDWR)

        timer = threading.Timer(DEADLINE_SECONDS, interrupt)
        timer.start()
        try:
            connection.autocommit = True
            return _run_queries(connection.cursor())
        except psycopg2.Error as error:
            # A table may be locked for a moment. The nodes report lasting locks, with their holders.
            if error.pgcode == "55P03":
                return ""
            text = READ_ONLY if error.pgcode == INVALID_TEXT_REPRESENTATION else error.diag.message_primary
            # Citus names the worker in the context.
            text = " ".join(filter(None, (text or str(error), error.diag.context)))
            return NO_REPLY if expired.is_set() else " ".join(text.split())
        finally:
            # PgBouncer would close a server connection that is left in a transaction.
            with contextlib.suppress(psycopg2.Error):
                connection.cursor().execute("ROLLBACK")
            timer.cancel()


def _run_queries(cursor: psycopg2.extensions.cursor) -> str:
    cursor.execute(_BEGIN)
    cursor.execute(f"{_WRITE_TEST}, to_regclass('pg_dist_node') IS NOT NULL")
    [(is_writable, has_citus)] = cursor.fetchall()
    if not is_writable or not has_citus:
        return "" if is_writable else READ_ONLY
    cursor.execute(_TABLE_QUERY)
    for (table,) in cursor.fetchall():
        cursor.execute(_SHARD_TEST.format(table=table))
    return ""


def _fetch_certificate_expiry(host: str, port: int) -> float | None:
    """Return the expiry time of the server's certificate, or None. psycopg2 does not expose the certificate."""

    def run_openssl(*arguments: str, stdin: bytes = b"") -> bytes:
        command = ["openssl", *arguments]
        return subprocess.run(command, input=stdin, capture_output=True, timeout=TIMEOUT_SECONDS, check=False).stdout

    address = f"[{host}]:{port}" if ":" in host else f"{host}:{port}"
    with contextlib.suppress(subprocess.TimeoutExpired, ValueError):
        certificate = run_openssl("s_client", "-starttls", "postgres", "-connect", address)
        output = run_openssl("x509", "-noout", "-enddate", stdin=certificate).decode()
        return ssl.cert_time_to_seconds(output.strip().partition("=")[2])
    return None
