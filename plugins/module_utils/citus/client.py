"""Connect to a local PostgreSQL server over its Unix socket with peer authentication, and run queries."""

from __future__ import annotations

import contextlib
import json
import os
import pwd
import random
import secrets
import time
from collections.abc import Callable, Iterator, Mapping, Sequence
from concurrent import futures
from dataclasses import dataclass, replace
from typing import Any, TypeVar

from ..host import fs, records, wait
from ..host.errors import Failed, Refused
from ..host.findings import Finding
from .session import SETTINGS, STORED_SETTINGS, format_options
from .spec import SUPERUSER, Connection

try:
    import psycopg2
    import psycopg2.extras
except ImportError:  # A new host in check mode has neither the driver nor a server.
    psycopg2 = None  # type: ignore[assignment]  # None marks the missing library

T = TypeVar("T")

Error: type[Exception] = psycopg2.Error if psycopg2 else RuntimeError
# This lock keeps concurrent runs from invalidating each other's plans. A killed run holds it until the server finishes
# its last statement.
LOCK = "cistern"
# The session setting that gives a deadline to observations.
OBSERVE_TIMEOUT = "statement_timeout=2min"
# The application queues behind a statement that waits for a lock. YieldingSession cancels the statement at the
# second check, by which time PostgreSQL has cancelled any autovacuum. lock_timeout applies if the run is killed.
LOCK_CHECK_SECONDS, LOCK_TIMEOUT = 1.2, "lock_timeout=5s"
_OBSERVER_TIMEOUT = "statement_timeout=10s -c citus.node_connection_timeout=2s"
# The time between attempts, and the time after which they end: behind the same transactions, and in total.
LOCK_RETRY_SECONDS, LOCK_STALL_SECONDS, LOCK_TOTAL_SECONDS = 5, 60, 300
_QUERY_CANCELED, _LOCK_NOT_AVAILABLE = "57014", "55P03"
# The Blockers at the head of the lock queues in which the sessions that match {waiter} wait, as a JSON array.
# pg_blocking_pids() returns 0 for a prepared transaction.
_BLOCKERS = """
WITH RECURSIVE queue (pid) AS (
    SELECT unnest(pg_blocking_pids(pid)) FROM pg_stat_activity WHERE wait_event_type = 'Lock' AND {waiter}
    UNION SELECT unnest(pg_blocking_pids(pid)) FROM queue)
SELECT coalesce(json_agg(json_build_object(
    'pid', pid, 'user', coalesce(usename, ''), 'application', coalesce(application_name, ''),
    'began', coalesce(xact_start::text, ''), 'seconds', coalesce(extract(epoch FROM now() - xact_start)::int, 0))
    ORDER BY xact_start), '[]')
FROM queue LEFT JOIN pg_stat_activity USING (pid) WHERE cardinality(pg_blocking_pids(pid)) = 0"""
# The owner's planner settings can make a catalog query take minutes instead of milliseconds.
_RESET_PLANNER = """SELECT set_config(name, boot_val, false) FROM pg_settings
WHERE source = 'database' AND (category ~ '^Query Tuning' OR name = 'work_mem')"""
_LOCK_HOLDERS = """
SELECT a.pid, date_trunc('second', now() - a.query_start)::text AS since
FROM pg_locks l JOIN pg_stat_activity a USING (pid)
WHERE l.locktype = 'advisory' AND l.granted AND l.objsubid = 2 AND l.classid = hashtext(%s)::oid
    AND a.datname = current_database() AND a.usename = session_user AND a.pid <> pg_backend_pid()"""


class Absent(Exception):
    """The server, database or extension does not exist yet. This is expected in check mode on a new host."""


class Busy(Exception):
    """Another playbook run is changing this database and holds the PostgreSQL advisory lock."""


class Blocked(Failed):
    """Other sessions hold a lock that a statement needs. The statement was rolled back."""


class Incomplete(Failed):
    """A change failed. `result` is the module's result so far."""

    def __init__(self, finding: Finding, result: object) -> None:
        super().__init__(finding)
        self.result = result


# The expected errors of an operation on a database.
FAILURES = (Absent, Busy, Error, Failed, Refused, OSError, RuntimeError)


class Session:
    """A database connection whose queries return typed values. As a context manager, it closes the connection."""

    def __init__(self, connection: Any) -> None:
        self._connection = connection

    def __enter__(self) -> Session:
        return self

    def __exit__(self, *_error: object) -> None:
        self._connection.close()

    def is_lost(self) -> bool:
        """Whether a statement has failed because the connection has ended."""
        return bool(self._connection.closed)

    def execute(self, statement: str, parameters: Sequence[object] | None = None) -> int:
        """Execute a statement and return the number of rows that it affected."""
        with self._connection.cursor() as cursor:
            self._run(cursor, statement, parameters)
            return cursor.rowcount

    def _run(self, cursor: Any, statement: str, parameters: Sequence[object] | None) -> None:
        cursor.execute(statement, parameters)

    def fetch_rows(self, row_type: type[T], query: str, parameters: Sequence[object] | None = None) -> list[T]:
        """Return a query's rows as records whose fields are the columns."""
        return [records.load(row_type, row) for row in self._fetch(query, parameters)]

    def fetch_column(self, value_type: type[T], query: str, parameters: Sequence[object] | None = None) -> list[T]:
        """Return the values in a query's first column that are not NULL. A JSON value can be loaded as a record."""
        values = (next(iter(row.values())) for row in self._fetch(query, parameters))
        return [records.load(value_type, value) for value in values if value is not None]

    def fetch_mapping(
        self, value_type: type[T], query: str, parameters: Sequence[object] | None = None
    ) -> dict[str, T]:
        """Return {first column: second column}."""
        pairs = (row.values() for row in self._fetch(query, parameters))
        return {key: records.load(value_type, value) for key, value in pairs}

    def fetch_optional(self, value_type: type[T], query: str, parameters: Sequence[object] | None = None) -> T | None:
        """Return a query's single value, or None if it is NULL or there is no row."""
        return next(iter(self.fetch_column(value_type, query, parameters)), None)

    def fetch_value(self, value_type: type[T], query: str, parameters: Sequence[object] | None = None) -> T:
        """Return the value of a query that always has one."""
        return records.load(value_type, self.fetch_optional(value_type, query, parameters))

    def _fetch(self, query: str, parameters: Sequence[object] | None) -> list[dict[str, Any]]:
        with self._connection.cursor() as cursor:
            self._run(cursor, query, parameters)
            return cursor.fetchall()

    def is_in_recovery(self) -> bool:
        return self.fetch_value(bool, "SELECT pg_catalog.pg_is_in_recovery()")

    def quote_identifier(self, name: str) -> str:
        return psycopg2.extensions.quote_ident(name, self._connection)

    def bind(self, statement: str, parameters: Sequence[object]) -> str:
        """Return a statement with its parameters as literals."""
        with self._connection.cursor() as cursor:
            return cursor.mogrify(statement, parameters).decode()

    def hash_password(self, role: str, password: str) -> str:
        """Return the SCRAM hash of a password, so that no statement contains the plain text."""
        return psycopg2.extensions.encrypt_password(password, role, scope=self._connection, algorithm="scram-sha-256")


def switch_os_user(name: str) -> contextlib.AbstractContextManager[None]:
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


def restrict_remote_query(query: str) -> str:
    """Wrap a query for one value, so that Citus runs it on another node with only the built-in functions and operators.

    Citus opens a new superuser session, and accepts only one statement. That session has the database owner's
    search_path until a run has stored the fixed settings. query_to_xml() parses `query` after set_config().
    """
    restrict = "pg_catalog.set_config('search_path', 'pg_catalog', true)"
    text = f"CASE WHEN {restrict} IS NOT NULL THEN $query${query}$query$ END"
    return (
        f"SELECT value FROM XMLTABLE('/row' PASSING pg_catalog.query_to_xml({text}, false, true, '') "
        "COLUMNS value pg_catalog.text PATH '*')"
    )


@dataclass(frozen=True)
class Reply:
    """A node's reply to a query for one value. `result` is the value, or else the error."""

    address: str
    port: int
    success: bool
    result: str = ""
    # Only query_all_nodes() sets this.
    group: int = 0

    @property
    def endpoint(self) -> str:
        return f"{self.address} {self.port}"


def read_citus_version(session: Session) -> str | None:
    """Return the version of the citus extension, or None if the database lacks it."""
    return session.fetch_optional(str, "SELECT extversion FROM pg_catalog.pg_extension WHERE extname = 'citus'")


def query_all_nodes(session: Session, query: str) -> list[Reply]:
    """Run a single-value query on every active primary."""
    return session.fetch_rows(
        Reply,
        'SELECT nodename AS address, nodeport AS port, groupid AS "group", success, result'
        " FROM pg_catalog.run_command_on_all_nodes(%s) JOIN pg_catalog.pg_dist_node USING (nodeid)",
        [restrict_remote_query(query)],
    )


def _open_session(timeout: str, settings: Mapping[str, str], **parameters: Any) -> Session:
    """Open an autocommit session with these settings and libpq parameters."""
    options = " ".join([os.environ.get("PGOPTIONS", ""), format_options(settings), timeout and f"-c {timeout}"])
    connection = psycopg2.connect(
        connect_timeout=10,
        application_name="cistern",
        options=options.strip(),
        cursor_factory=psycopg2.extras.RealDictCursor,
        **parameters,
    )
    connection.autocommit = True
    session = Session(connection)
    # Before PostgreSQL 17, this option would prevent the connection.
    if connection.server_version >= 170000:
        session.execute("SET transaction_timeout = 0")
    session.execute(_RESET_PLANNER)
    return session


def connect(where: Connection, timeout: str = "", settings: Mapping[str, str] = SETTINGS) -> Session:
    """Connect to the local PostgreSQL server. `timeout` is a setting for the session, such as LOCK_TIMEOUT.

    Raises Absent if psycopg2 is not installed, the server is not running or the database does not exist.
    """
    if psycopg2 is None:
        raise Absent(Finding("CITUS_DRIVER_MISSING", "python3-psycopg2 is not installed"))
    socket = os.path.join(where.socket_dir, f".s.PGSQL.{where.port}")
    if not fs.exists(socket):
        problem = f"no server is listening on port {where.port}: {socket} does not exist"
        raise Absent(Finding("CITUS_SERVER_NOT_RUNNING", problem))
    try:
        with switch_os_user(where.user):
            return _open_session(
                timeout, settings, host=where.socket_dir, port=where.port, dbname=where.database, user=where.user
            )
    except Error as error:
        # libpq reports no SQLSTATE for a failed connection.
        text = format_error(error)
        if f'database "{where.database}" does not exist' in text:
            raise Absent(Finding("CITUS_DATABASE_MISSING", text)) from error
        raise


def connect_to_node(local: Session, address: str, port: int | str, database: str, **options: str) -> Session:
    """Connect to another node as Citus does, with this node's certificate. `options` are further libpq parameters."""
    parameters = {**_read_node_parameters(local), **options}
    return _open_session("", SETTINGS, host=address, port=port, dbname=database, user=SUPERUSER, **parameters)


def _read_node_parameters(local: Session) -> dict[str, str]:
    conninfo = local.fetch_value(str, "SELECT pg_catalog.current_setting('citus.node_conninfo')")
    return psycopg2.extensions.parse_dsn(conninfo)


@dataclass(frozen=True)
class Blocker:
    """A transaction that holds a lock. Its query is not read, because it can contain secrets."""

    pid: int
    user: str
    application: str
    began: str
    seconds: int
    node: str = "this node"

    @property
    def transaction(self) -> tuple[str, int, str]:
        return self.node, self.pid, self.began

    def describe(self) -> str:
        if not self.pid:
            return f"a prepared transaction on {self.node} (see pg_prepared_xacts)"
        client = f"user {self.user!r}, application {self.application!r}"
        return f"process {self.pid} on {self.node} ({client}, in a transaction for {self.seconds} s)"


def find_blockers(session: Session, pid: int) -> list[Blocker]:
    """Return the transactions that block the local process `pid`, or its connections to other nodes."""
    local = session.fetch_value(list[Blocker], _BLOCKERS.format(waiter=f"pid = {pid:d}"))
    if local or not read_citus_version(session):
        return local
    # Citus names its connections after the global process ID, whose last ten digits are the local one.
    query = _BLOCKERS.format(waiter=f"application_name ~ '^citus_.* gpid=[0-9]+{pid:010d}$'")
    return [
        replace(blocker, node=reply.endpoint)
        for reply in query_all_nodes(session, query)
        if reply.success
        for blocker in records.load(list[Blocker], json.loads(reply.result))
    ]


class YieldingSession(Session):
    """A session whose statements leave a lock queue to let the application pass, and then try again.

    A second session finds the blockers, because lock_timeout neither names them nor applies on other nodes.
    A statement within a transaction block has one attempt. Queries raise Blocked when the attempts end.
    """

    def __init__(self, session: Session, connect_observer: Callable[[], Session], retries: bool) -> None:
        super().__init__(session._connection)
        self._connect_observer = connect_observer
        self._seconds = LOCK_TOTAL_SECONDS if retries else 0

    def _run(self, cursor: Any, statement: str, parameters: Sequence[object] | None) -> None:
        first_seen: dict[tuple[str, int, str], float] = {}
        is_idle = self._connection.get_transaction_status() == psycopg2.extensions.TRANSACTION_STATUS_IDLE
        for elapsed in wait.poll(self._seconds if is_idle else 0, LOCK_RETRY_SECONDS):
            blockers = self._attempt(cursor, statement, parameters)
            if blockers is None:
                return
            since = [first_seen.setdefault(each.transaction, elapsed) for each in blockers]
            if since and elapsed - min(since) >= LOCK_STALL_SECONDS:
                break
        holders = "; ".join(each.describe() for each in (blockers or [])[:3]) or "another session"
        remedy = (
            "Rerun when the transaction has ended. To end it, run SELECT pg_terminate_backend(<process>) on its node"
        )
        raise Blocked(Finding("CITUS_LOCK_WAIT", f"a required lock is held by {holders}", remedy))

    def _attempt(self, cursor: Any, statement: str, parameters: Sequence[object] | None) -> list[Blocker] | None:
        """Run a statement once. Return None if it has finished, or else its blockers as far as they are known."""
        pid = self._connection.get_backend_pid()
        blockers: list[Blocker] = []
        with futures.ThreadPoolExecutor(1) as pool:
            running = pool.submit(cursor.execute, statement, parameters)
            while not futures.wait([running], LOCK_CHECK_SECONDS).done:
                previous = {each.transaction for each in blockers}
                blockers = self._find_blockers(pid)
                if any(each.transaction in previous for each in blockers):
                    self._connection.cancel()
                    break
        error = running.exception()
        code = getattr(error, "pgcode", None)
        if code == _LOCK_NOT_AVAILABLE or (code == _QUERY_CANCELED and blockers):
            return blockers
        if error:
            raise error
        return None

    def _find_blockers(self, pid: int) -> list[Blocker]:
        try:
            with self._connect_observer() as observer:
                return find_blockers(observer, pid)
        except (Absent, Error):
            return []


def connect_yielding(where: Connection, timeout: str = LOCK_TIMEOUT, retries: bool = True) -> Session:
    """Like connect(), for statements that may need a lock on the application's tables."""
    return YieldingSession(connect(where, timeout), lambda: connect(where, _OBSERVER_TIMEOUT), retries)


def connect_as(role: str, local: Session, where: Connection) -> Session:
    """Like connect_yielding(), for statements that evaluate the code of `role`. `local` is a superuser's session.

    That code could undo SET ROLE, so this logs in as the role, with the node's certificate.
    """
    query = "SELECT name FROM unnest(%s) name WHERE current_setting(name, true) IS NOT NULL"
    known = {name: STORED_SETTINGS[name] for name in local.fetch_column(str, query, [[*STORED_SETTINGS]])}
    address = local.fetch_value(str, "SHOW citus.local_hostname")
    parameters = {**_read_node_parameters(local), "host": address, "port": where.port, "dbname": where.database}
    with switch_os_user(where.user):
        session = _open_session(LOCK_TIMEOUT, {**SETTINGS, **known}, user=role, **parameters)
    return YieldingSession(session, lambda: connect(where, _OBSERVER_TIMEOUT), retries=True)


@contextlib.contextmanager
def connect_with_advisory_lock(where: Connection, check_mode: bool) -> Iterator[Session]:
    """Yield a session with an advisory lock that excludes other playbook runs (no lock in check mode)."""
    with connect_yielding(where) as session:
        if not check_mode:
            acquire_advisory_lock(session)
        yield session


@dataclass(frozen=True)
class _LockHolder:
    pid: int
    since: str | None


def try_lock(session: Session, name: str) -> bool:
    """Take a named lock until the session ends, unless another session of the superuser holds it.

    Any client can take any advisory lock. Each session therefore takes its own, with a random second key, and then
    looks for those of others. If two sessions do so at the same time, at least one of them fails.
    """
    keys = [name, secrets.randbits(31)]
    if not session.fetch_value(bool, "SELECT pg_try_advisory_lock(hashtext(%s), %s)", keys):
        return False
    if is_taken := bool(session.fetch_rows(_LockHolder, _LOCK_HOLDERS, [name])):
        session.execute("SELECT pg_advisory_unlock(hashtext(%s), %s)", keys)
        time.sleep(random.uniform(0, 0.2))  # Otherwise two jobs with the same schedule could collide again.
    return not is_taken


def acquire_advisory_lock(session: Session, seconds: float = 60) -> None:
    """Take the advisory lock that excludes other playbook runs. Raise Busy if it is still taken after `seconds`.

    The lock is held until the connection closes.
    """
    if not wait.until(lambda: try_lock(session, LOCK), seconds, 1):
        holders = session.fetch_rows(_LockHolder, _LOCK_HOLDERS, [LOCK])
        processes = "; ".join(f"process {each.pid}, for {each.since}" for each in holders)
        problem = f"another Cistern run is changing this database ({processes}); retry when it has finished"
        raise Busy(Finding("CITUS_RUN_IN_PROGRESS", problem))


def has_finding(error: BaseException) -> bool:
    return bool(error.args) and isinstance(error.args[0], Finding)


def describe_error(error: BaseException) -> Finding:
    """Return the finding that an exception carries, or else its message on one line with a general code."""
    if has_finding(error):
        return Finding.from_error("CITUS_OPERATION_FAILED", error)
    if isinstance(error, Error):
        return Finding("CITUS_SQL_ERROR", format_error(error))
    return Finding("CITUS_OPERATION_FAILED", format_error(error))


def describe_failed_step(description: str, error: BaseException, remedy: str = "") -> Finding:
    """Return the error of the step with this description."""
    cause = describe_error(error)
    return Finding(cause.code, cause.text, remedy, subject=f"Failed to {description}")


def describe_refusal(refusal: Refused) -> Finding:
    """Combine the reasons why a change was refused into one error that states that nothing was changed."""
    if len(refusal.args) == 1:
        return describe_error(refusal).about("Nothing was changed")
    reasons = "".join(f"\n- {reason}" for reason in refusal.args)
    return Finding("CITUS_CHANGE_REFUSED", f"Nothing was changed, for these reasons:{reasons}")


def format_error(error: BaseException) -> str:
    """Return an error without a code. A database error's message, detail and hint are on one line."""
    if has_finding(error):
        return describe_error(error).text
    diagnostics = getattr(error, "diag", None)
    if diagnostics and diagnostics.message_primary:
        parts = [diagnostics.message_primary, diagnostics.message_detail, diagnostics.message_hint]
    else:
        parts = [str(error)]
    return " ".join(" ".join(filter(None, parts)).split()).rstrip(".")
