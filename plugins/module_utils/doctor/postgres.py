"""Test an application's DATABASE_URL: TCP connection, server certificate and login."""

import contextlib
import re
import shutil
import socket
import ssl
import subprocess
import time
from urllib.parse import urlsplit

from .redis_queries import TIMEOUT_SECONDS, describe_error

try:
    import psycopg2
except ImportError:
    psycopg2 = None  # type: ignore[assignment]  # None marks the missing library

# Connection errors have no SQLSTATE. These messages are from libpq's fe-secure-openssl.c and fe-secure-common.c.
TLS_ERRORS = r"SSL error(?!: unexpected eof)|root certificate file|server certificate for|server's host name"
INVALID_URL = "[DOCTOR_DATABASE_URL_INVALID] DATABASE_URL is not a valid PostgreSQL connection URI"


def probe_postgres_url(url):
    """Test the TCP connection, TLS certificate and login of a PostgreSQL URL, and return the results.

    The result is {endpoint, connects, ms, tls, login, ends}, with `why` after a failure. No password is included.

    `ms` is the TCP connection time. `tls` is "verified" or "refused", `login` is "accepted" or "refused", and both are
    empty if untested. `ends` is the expiry time of a verified certificate in seconds since the epoch, otherwise None.
    `missing_package` names a package without which the test is incomplete.
    """
    try:
        parts = urlsplit(url)
        host, port = parts.hostname or "", parts.port or 5432
    except ValueError:
        return {"endpoint": "", "connects": False, "why": INVALID_URL}
    result = {"endpoint": f"{host} {port}", "connects": False, "tls": "", "ends": None, "login": ""}
    started = time.monotonic()
    try:
        socket.create_connection((host, port), timeout=TIMEOUT_SECONDS).close()
    except (OSError, ValueError) as error:
        return {**result, "why": describe_error(error)}
    result.update(connects=True, ms=round((time.monotonic() - started) * 1000, 2))
    if psycopg2 is None:
        return {**result, "missing_package": "python3-psycopg2"}
    options = _parse_url(url, host)
    if not options:
        return {**result, "login": "refused", "why": INVALID_URL}
    result.update(_probe_login(options))
    if result["tls"] == "verified" and options.get("sslmode", "").startswith("verify"):
        if not shutil.which("openssl"):
            return {**result, "missing_package": "openssl"}
        result["ends"] = _fetch_certificate_expiry(host, port)
    return result


def _parse_url(url, host):
    """Parse a PostgreSQL URL into libpq connection options, or return None if it is invalid.

    libpq's error messages are discarded because they can quote passwords.
    """
    try:
        # SQLAlchemy adds the driver to the scheme.
        options = psycopg2.extensions.parse_dsn(re.sub(r"^(\w+)\+\w+:", r"\1:", url))
    except (psycopg2.Error, ValueError):
        return None
    # libpq reads the part of a password after an unencoded @ as the host name.
    return options if options.get("host", "").lower() == host else None


def _probe_login(options):
    try:
        psycopg2.connect(
            **{**options, "connect_timeout": TIMEOUT_SECONDS, "application_name": "cistern doctor"}
        ).close()
    except psycopg2.Error as error:
        message = " ".join(str(error).split())
        if re.search(TLS_ERRORS, message):
            return {"tls": "refused", "why": message}
        if "does not support SSL" in message:
            return {"login": "refused", "why": "[DOCTOR_DATABASE_NO_TLS] the server does not support TLS"}
        return {"tls": "" if "timeout expired" in message else "verified", "login": "refused", "why": message}
    return {"tls": "verified", "login": "accepted"}


def _fetch_certificate_expiry(host, port):
    """Return the expiry time of the server's certificate, or None. psycopg2 does not expose the certificate."""

    def run_openssl(*arguments, stdin=b""):
        command = ["openssl", *arguments]
        return subprocess.run(command, input=stdin, capture_output=True, timeout=TIMEOUT_SECONDS, check=False).stdout

    address = f"[{host}]:{port}" if ":" in host else f"{host}:{port}"
    with contextlib.suppress(subprocess.TimeoutExpired, ValueError):
        certificate = run_openssl("s_client", "-starttls", "postgres", "-connect", address)
        output = run_openssl("x509", "-noout", "-enddate", stdin=certificate).decode()
        return ssl.cert_time_to_seconds(output.strip().partition("=")[2])
    return None
