"""Row sources for cache warming: a JSON Lines file or a read-only PostgreSQL query.

`iter_rows(position)` yields (row, position) and resumes after a previously yielded position. `digest` changes when the
source does.
"""

from __future__ import annotations

import codecs
import contextlib
import hashlib
import json
import re
from collections.abc import Generator, Iterator, Mapping
from typing import TYPE_CHECKING, Protocol

from ...host import fs
from ...host.findings import Finding
from ..key_patterns import Pattern
from ..policy import Warming
from .spec import Database, Job

if TYPE_CHECKING:
    import psycopg2.extensions

# {column: value}
Row = Mapping[str, object]
# Starts with the number of rows that have been read.
Position = tuple[int, ...]
# A row that cannot be read is a Finding.
Rows = Generator[tuple["Row | Finding", Position], None, None]

ROWS_AT_ONCE = 2000
# json.loads() takes twice as long for a short line, because it detects the encoding and searches for white space.
_JSON = json.JSONDecoder()
# psycopg2's parameter syntax, in which %% is a literal percent sign.
PARAMETER = re.compile(r"%(?:%|\((\w+)\)s|.?)", re.DOTALL)

# SQL comments, string literals and quoted identifiers.
QUOTED = re.compile(
    r"""--[^\n]*|/\*.*?\*/|\be'(?:[^'\\]|\\.|'')*'|'[^']*'|"[^"]*"|\$(\w*)\$.*?\$\1\$""", re.DOTALL | re.IGNORECASE
)


class Failed(Exception):
    """A source cannot be read."""

    def __init__(self, finding: Finding) -> None:
        super().__init__(finding)
        self.finding = finding


class SourceLost(Failed):
    """The connection to the data source was lost during cache warming. The next run resumes where this one stopped."""


class Source(Protocol):
    digest: str
    is_resumable: bool

    def iter_rows(self, position: Position | None = None) -> Rows: ...

    def count_rows(self) -> tuple[int, bool]:
        """Return the number of rows, and whether it is exact."""


def open_row_source(job: Job, name: str) -> Source:
    """Return the row source of the key family `name`: an SQL query or a JSON Lines file."""
    family = job.families[name]
    if not (family.warm and family.warm.sql):
        return File(job.get_data_file(name))
    if not job.database:
        raise Failed(Finding("CACHE_WARM_DATABASE_UNAVAILABLE", "cache_warm_database is not set"))
    return Query(family.key, family.warm, job.database, job.ca_file)


class File:
    """A warming source that reads rows from a JSON Lines file. A resume position is (rows, bytes)."""

    is_resumable = True

    def __init__(self, path: str) -> None:
        self.path = path
        try:
            self.digest = hash_file(path)
        except OSError as error:
            raise Failed(Finding("CACHE_WARM_FILE_UNREADABLE", f"{path} cannot be read: {error.strerror}")) from error

    def iter_rows(self, position: Position | None = None) -> Rows:
        count, offset = position or (0, 0)
        with fs.open(self.path, "rb") as file:
            file.seek(offset)
            for line in file:
                offset += len(line)
                count += 1
                if not line.isspace():
                    yield _parse_row(line), (count, offset)

    def count_rows(self) -> tuple[int, bool]:
        with fs.open(self.path, "rb") as file:
            return sum(not line.isspace() for line in file), True


def _parse_row(line: bytes) -> Row | Finding:
    try:
        text = line.removeprefix(codecs.BOM_UTF8).strip().decode()
        row, end = _JSON.raw_decode(text)
        if end < len(text):
            raise json.JSONDecodeError("Extra data", text, end)
    except ValueError as error:
        return Finding("CACHE_ROW_INVALID_JSON", f"this line of the data file is not valid JSON: {error}")
    return row if isinstance(row, dict) else Finding("CACHE_ROW_NOT_OBJECT", "this line is not a JSON object")


def hash_file(path: str) -> str:
    """Return the SHA-256 of a file, in hex."""
    digest = hashlib.sha256()
    with fs.open(path, "rb") as file:
        for piece in iter(lambda: file.read(1 << 20), b""):
            digest.update(piece)
    return digest.hexdigest()


class Query:
    """A warming source that reads rows from a PostgreSQL query.

    A resume position is (rows,). Only a query with ORDER BY can be resumed.
    """

    def __init__(self, key: str, warm: Warming, database: Database, ca_file: str = "") -> None:
        self._names = [*Pattern(key).names, "value"]
        self._parameters = warm.parameters or None
        self._database, self._ca_file = database, ca_file
        # PostgreSQL casts each column to text. The subquery makes it reject anything but a single query.
        columns = ", ".join(f'q."{name}"::text' for name in self._names)
        self.text = f"SELECT {columns} FROM (\n{warm.sql.strip().rstrip(';')}\n) q"
        self.is_resumable = has_order_by(warm.sql)
        where = [database.host, database.port, database.name]
        parts = [self.text, json.dumps(self._parameters, sort_keys=True, default=str), *where]
        self.digest = hashlib.sha256("\0".join(parts).encode()).hexdigest()

    def iter_rows(self, position: Position | None = None) -> Rows:
        done = position[0] if position and self.is_resumable else 0
        with self._connect_read_only() as connection, connection.cursor(name="cistern_cache_warm") as cursor:
            cursor.itersize = ROWS_AT_ONCE
            cursor.execute(self.text, self._parameters)
            for count, values in enumerate(cursor, 1):
                if count > done:
                    yield dict(zip(self._names, values)), (count,)

    def count_rows(self) -> tuple[int, bool]:
        """Estimate the query's row count with EXPLAIN."""
        with self._connect_read_only() as connection, connection.cursor() as cursor:
            cursor.execute(f"EXPLAIN (FORMAT JSON) {self.text}", self._parameters)
            [[plans]] = cursor.fetchall()
            return int(plans[0]["Plan"]["Plan Rows"]), False

    @contextlib.contextmanager
    def _connect_read_only(self) -> Iterator[psycopg2.extensions.connection]:
        """Yield a read-only connection to the PostgreSQL database, even if the database user has write privileges."""
        try:
            import psycopg2  # Not needed on hosts that warm from files.
        except ImportError as error:
            raise Failed(
                Finding("HOST_PYTHON_LIBRARY_MISSING", "python3-psycopg2 is not installed on this host")
            ) from error
        database = self._database
        try:
            connection = psycopg2.connect(
                host=database.host,
                port=database.port,
                dbname=database.name,
                user=database.user,
                password=database.password,
                sslmode=database.sslmode,
                connect_timeout=10,
                application_name="cistern-cache-warm",
                # Unlike `read-write`, `primary` accepts a role that has default_transaction_read_only.
                target_session_attrs="primary" if "," in database.host else None,
                # Only if configured: with a root certificate, libpq also verifies in `require` mode.
                sslrootcert=self._ca_file or None,
            )
        except psycopg2.Error as error:
            raise Failed(
                Finding(
                    "CACHE_WARM_DATABASE_UNAVAILABLE",
                    f"cannot connect to the database at {database.host}: {format_database_error(error)}",
                )
            ) from error
        try:
            connection.set_session(readonly=True, isolation_level="REPEATABLE READ")
            with connection.cursor() as cursor:
                cursor.execute("SET default_transaction_read_only = on")
                cursor.execute("SET statement_timeout = %s", (database.query_timeout * 1000,))
            yield connection
        except psycopg2.OperationalError as error:
            lost = connection.closed and not getattr(error, "pgcode", None)
            raise (SourceLost if lost else Failed)(
                Finding("CACHE_WARM_QUERY_FAILED", f"the query failed: {format_database_error(error)}")
            ) from error
        except psycopg2.Error as error:
            raise Failed(
                Finding("CACHE_WARM_QUERY_FAILED", f"the query failed: {format_database_error(error)}")
            ) from error
        finally:
            connection.close()


def format_database_error(error: Exception) -> str:
    """Return a database error on one line, without the parts that quote the query."""
    text = str(error).strip() or error.__class__.__name__
    return " ".join(re.split(r"\nLINE \d|\nCONTEXT|\nQUERY", text)[0].split()).rstrip(".")


def has_order_by(sql: str) -> bool:
    """Return whether the query has a top-level ORDER BY, ignoring any in parentheses."""
    bare, depth = QUOTED.sub(" ", sql), 0
    if re.search(r"/\*|\*/|['\"]", bare):
        # Nested comments are not parsed, so assume that the query is unordered.
        return False
    for found in re.finditer(r"[()]|\border\s+by\b", bare, re.IGNORECASE):
        depth += {"(": 1, ")": -1}.get(found[0], 0)
        if depth == 0 and found[0] != ")":
            return True
    return False


def parse_sql_parameters(sql: str) -> tuple[list[str], bool]:
    """Return (parameter names, whether the query contains an unescaped percent sign)."""
    found = list(PARAMETER.finditer(sql))
    return [each[1] for each in found if each[1]], any(not each[1] and each[0] != "%%" for each in found)
