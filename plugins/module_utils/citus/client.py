"""Connect to a local PostgreSQL server over its Unix socket with peer authentication, and run queries."""

import contextlib
import os
import pwd
import time

from ..host import fs
from ..host.codes import add_default_error_code
from ..host.findings import Finding

try:
    import psycopg2
    import psycopg2.extras
except ImportError:  # A new host in check mode has neither the driver nor a server.
    psycopg2 = None  # type: ignore[assignment]  # None marks the missing library

Error = psycopg2.Error if psycopg2 else RuntimeError
# This advisory lock keeps concurrent runs from invalidating each other's plans. A killed run holds it until the server
# finishes its last statement.
LOCK = "pg_catalog.hashtext('cistern')"
# Session settings that give a deadline to observations, and to changes that wait for another session's lock.
OBSERVE_TIMEOUT, LOCK_TIMEOUT = {"timeout": "statement_timeout=2min"}, {"timeout": "lock_timeout=5min"}


class Absent(Exception):
    """The server, database or extension does not exist yet. This is expected in check mode on a new host."""


class Busy(Exception):
    """Another playbook run is changing this database and holds the PostgreSQL advisory lock."""


def switch_os_user(name):
    """Return a context manager that switches to an OS user, for peer authentication."""
    try:
        uid = pwd.getpwnam(name).pw_uid
    except KeyError:
        raise Absent(Finding("CITUS_OS_USER_MISSING", f"OS user {name} does not exist on this host")) from None
    if os.getuid() not in (0, uid):
        raise RuntimeError(
            Finding("CITUS_BECOME_REQUIRED", f"this module must run as root or {name}; set become: true")
        )
    return fs.as_user(name)


def build_session_options():
    """Return the libpq options for a superuser session.

    search_path is restricted because the database owner could define functions and operators that mask built-in ones.
    """
    return f"{os.environ.get('PGOPTIONS', '')} -c search_path=pg_catalog".strip()


def restrict_remote_query(query: str) -> str:
    """Wrap a query for one value, so that Citus runs it on another node with only the built-in functions and operators.

    Citus opens a new superuser session, which has the database owner's search_path, and accepts only one statement.
    query_to_xml() parses `query` after set_config() has changed the search_path.
    """
    restrict = "pg_catalog.set_config('search_path', 'pg_catalog', true)"
    text = f"CASE WHEN {restrict} IS NOT NULL THEN $query${query}$query$ END"
    return (
        f"SELECT value FROM XMLTABLE('/row' PASSING pg_catalog.query_to_xml({text}, false, true, '') "
        "COLUMNS value pg_catalog.text PATH '*')"
    )


def strip_public_schema(name):
    """Return a table name without the `public` schema."""
    return name.removeprefix("public.")


def connect_to_local_server(params):
    """Open an autocommit connection to the local PostgreSQL server over its Unix socket.

    `params` has socket_dir, port, database and user. It may also have `timeout`, a setting for the session such as
    "lock_timeout=5min". Raises Absent if psycopg2 is not installed, the server is not running or the database does not
    exist.
    """
    if psycopg2 is None:
        raise Absent(Finding("CITUS_DRIVER_MISSING", "python3-psycopg2 is not installed"))
    socket = os.path.join(params["socket_dir"], f".s.PGSQL.{params['port']}")
    if not fs.exists(socket):
        raise Absent(
            Finding(
                "CITUS_SERVER_NOT_RUNNING", f"no server is listening on port {params['port']}: {socket} does not exist"
            )
        )
    try:
        with switch_os_user(params["user"]):
            connection = psycopg2.connect(
                host=params["socket_dir"],
                port=params["port"],
                dbname=params["database"],
                user=params["user"],
                connect_timeout=10,
                application_name="cistern",
                options=f"{build_session_options()} -c {params['timeout']}"
                if "timeout" in params
                else build_session_options(),
                cursor_factory=psycopg2.extras.RealDictCursor,
            )
    except Error as error:
        text = format_error(error)
        if f'database "{params["database"]}" does not exist' in text:
            raise Absent(Finding("CITUS_DATABASE_MISSING", f"{text}")) from error
        raise
    connection.autocommit = True
    return connection


@contextlib.contextmanager
def connect_with_advisory_lock(module):
    """Yield a PostgreSQL connection with an advisory lock that excludes other playbook runs (no lock in check mode)."""
    connection = connect_to_local_server({**module.params, **LOCK_TIMEOUT})
    try:
        if not module.check_mode:
            acquire_advisory_lock(connection)
        yield connection
    finally:
        connection.close()


def fetch_rows(connection, query, parameters=None):
    """Run a query and return its rows as dictionaries."""
    with connection.cursor() as cursor:
        cursor.execute(query, parameters)
        return [dict(row) for row in cursor.fetchall()]


def fetch_value(connection, query, parameters=None):
    """Return the first column of a query's first row, or None if there are no rows."""
    found = fetch_rows(connection, query, parameters)
    return next(iter(found[0].values())) if found else None


def execute_statement(connection, statement, parameters=None):
    """Execute a statement and discard its result."""
    with connection.cursor() as cursor:
        cursor.execute(statement, parameters)


def quote_identifier(connection, name):
    """Quote an SQL identifier."""
    return psycopg2.extensions.quote_ident(name, connection)


def hash_password(connection, role, password):
    """Return the SCRAM hash of a password, so that no statement contains the plain text."""
    return psycopg2.extensions.encrypt_password(password, role, scope=connection, algorithm="scram-sha-256")


def acquire_advisory_lock(connection, seconds=60):
    """Take the advisory lock that excludes other playbook runs. Raise Busy if it is still taken after `seconds`.

    The lock is held until the connection closes.
    """
    until = time.monotonic() + seconds
    while not fetch_value(connection, f"SELECT pg_catalog.pg_try_advisory_lock({LOCK})"):
        if time.monotonic() > until:
            other = fetch_rows(
                connection,
                "SELECT a.pid, left(a.query, 200) AS query, date_trunc('second', now() - a.query_start)::text AS since"
                " FROM pg_catalog.pg_locks l JOIN pg_catalog.pg_stat_activity a USING (pid)"
                f" WHERE l.locktype = 'advisory' AND l.granted AND l.objid::bigint = {LOCK} & 4294967295::bigint",
            )
            queries = "; ".join(f"process {each['pid']}, for {each['since']}: {each['query']}" for each in other)
            raise Busy(
                Finding(
                    "CITUS_RUN_IN_PROGRESS",
                    f"another Cistern run is changing this database ({queries}); retry when it has finished",
                )
            )
        time.sleep(1)


def format_error_with_code(error):
    """Format an exception as one line that starts with an error code, such as [CITUS_SQL_ERROR]."""
    return add_default_error_code(
        "[CITUS_SQL_ERROR]" if isinstance(error, Error) else "[CITUS_OPERATION_FAILED]", format_error(error)
    )


def format_error(error):
    """Return a database error's message, detail and hint on one line."""
    diagnostics = getattr(error, "diag", None)
    parts = (
        [diagnostics.message_primary, diagnostics.message_detail, diagnostics.message_hint]
        if diagnostics and diagnostics.message_primary
        else []
    )
    return " ".join(" ".join(part.split()) for part in parts if part).rstrip(".") or " ".join(
        str(error).split()
    ).rstrip(".")
