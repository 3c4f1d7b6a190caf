"""An isolated temporary server that recovers a restored node to a restore point and then shuts down cleanly.

Citus metadata contains the addresses of the other nodes. With Citus loaded, the server would connect to them and
resolve their prepared transactions. It therefore runs without Citus, TCP or subscriptions.
"""

from __future__ import annotations

import contextlib
import math
import os
import re
import signal
import subprocess
from collections.abc import Mapping
from dataclasses import dataclass, field

from ...citus import client, errors, unlogged
from ...citus.spec import SUPERUSER, Connection, strip_public_schema
from ...host import fs, wait
from ...host.findings import Finding
from ...host.formatting import join_names
from ..errors import BackupFailed

# Settings that pgBackRest writes to postgresql.auto.conf for recovery only.
RECOVERY_SETTINGS = (
    *("restore_command", "recovery_target", "recovery_target_name"),
    *("recovery_target_action", "recovery_target_timeline"),
)
# Settings that load a library or run a command. pgBackRest overrides restore_command.
CODE_SETTINGS = (
    *("shared_preload_libraries", "session_preload_libraries", "local_preload_libraries"),
    *("archive_command", "archive_library", "archive_cleanup_command", "recovery_end_command"),
)
PORT = 5432
# The application's tables, including shards. Only heap tables are counted, because others may need an extension.
TABLES = """SELECT c.oid::regclass::text AS name, c.relname, c.relkind = 'r' AND a.amname = 'heap' AS is_countable
    FROM pg_catalog.pg_class c JOIN pg_catalog.pg_namespace n ON n.oid = c.relnamespace
    LEFT JOIN pg_catalog.pg_am a ON a.oid = c.relam
    WHERE c.relkind IN ('r', 'p', 'f') AND n.nspname NOT LIKE 'pg\\_%' AND n.nspname <> 'information_schema'
    AND NOT EXISTS (SELECT FROM pg_catalog.pg_depend d WHERE d.classid = 'pg_class'::regclass AND d.objid = c.oid
        AND d.deptype = 'e')"""
SHARDS = """SELECT s.shardid AS id, s.logicalrelid::regclass::text AS table,
    EXISTS (SELECT FROM pg_catalog.pg_dist_placement p, pg_catalog.pg_dist_local_group g
        WHERE p.shardid = s.shardid AND p.groupid = g.groupid AND p.shardstate = 1) AS is_local
    FROM pg_catalog.pg_dist_shard s"""


@dataclass(frozen=True)
class _TableRow:
    # Quoted, and with its schema.
    name: str
    relname: str
    is_countable: bool = False


@dataclass(frozen=True)
class _ShardRow:
    id: int
    table: str
    is_local: bool


@dataclass(frozen=True)
class _NodeRow:
    groupid: int
    nodename: str
    nodeport: int


@dataclass(frozen=True)
class RestoredData:
    group: int
    # {table: row count}
    tables: dict[str, int]
    missing_shards: list[str]
    # The differences from the data that was backed up.
    notes: list[Finding] = field(default_factory=list)


class TemporaryServer:
    """A context manager that runs an isolated PostgreSQL server on a restored data directory.

    `binaries` is PostgreSQL's bin directory; `work` holds the socket and configuration.
    """

    def __init__(self, directory: str, binaries: str, work: str, database: str) -> None:
        self.directory, self._binaries, self._work, self._database = directory, binaries, work, database

    def __enter__(self) -> TemporaryServer:
        fs.rmtree(self._work, ignore_errors=True)
        fs.makedirs(self._work, 0o700)
        for name, text in (("hba.conf", f"local all {SUPERUSER} peer\n"), ("ident.conf", ""), ("postgresql.conf", "")):
            fs.write_text(os.path.join(self._work, name), text)
        self._log = os.path.join(self._work, "log")
        with fs.open(self._log, "w", encoding="utf-8") as log:
            command = [os.path.join(self._binaries, "postgres"), "-D", self.directory, *self._list_options()]
            self._server = subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=log, stderr=log, cwd="/")
        try:
            self._wait_until_promoted()
        except BaseException:
            self.__exit__()
            raise
        return self

    def __exit__(self, *_error: object) -> None:
        if self._server.poll() is None:
            # Fast shutdown, which ends with a checkpoint.
            self._server.send_signal(signal.SIGINT)
        self._server.wait()
        fs.rmtree(self._work, ignore_errors=True)

    def _list_options(self) -> list[str]:
        """Return the settings as command-line options, which override the backup's postgresql.auto.conf."""
        settings = {
            "config_file": os.path.join(self._work, "postgresql.conf"),
            "external_pid_file": os.path.join(self._work, "pid"),
            "data_directory": self.directory,
            "hba_file": os.path.join(self._work, "hba.conf"),
            "ident_file": os.path.join(self._work, "ident.conf"),
            "unix_socket_directories": self._work,
            "port": PORT,
            "listen_addresses": "",
            "ssl": "off",
            "logging_collector": "off",
            "log_destination": "stderr",
            **dict.fromkeys(CODE_SETTINGS, ""),
            "max_logical_replication_workers": 0,
            "hot_standby": "off",
            "autovacuum": "off",
            "jit": "off",
            # Keep the new timeline's WAL, so that the real server can archive it later.
            "archive_mode": "on",
            "wal_level": "logical",
            **_read_max_settings_from_controldata(self._binaries, self.directory),
        }
        return [f"--{name}={value}" for name, value in settings.items()]

    def _wait_until_promoted(self) -> None:
        for _elapsed in wait.poll(math.inf, 0.3):
            if self._server.poll() is not None:
                raise BackupFailed(_describe_server_exit(self._log))
            with contextlib.suppress(errors.Error, errors.Absent), self.database("postgres") as session:
                if not session.is_in_recovery():
                    return

    def database(self, name: str = "") -> client.Session:
        """Connect to a database of the temporary server, by default the application's."""
        return client.connect(Connection(name or self._database, PORT, self._work))

    def reconfigure_restored_node(self, addresses: Mapping[str, tuple[str, int]]) -> None:
        """Prepare a restored node for use: reset recovery settings, disable subscriptions, update node addresses.

        `addresses` is {group: (address, port)}. The Citus catalogs are updated directly, because the Citus functions
        would connect to the other nodes.
        """
        with self.database("postgres") as session:
            for name in RECOVERY_SETTINGS:
                session.execute(f"ALTER SYSTEM RESET {name}")
            databases = session.fetch_column(str, "SELECT datname FROM pg_catalog.pg_database WHERE datallowconn")
        for database in databases:
            with self.database(database) as session:
                _disable_subscriptions(session)
        with self.database() as session:
            session.execute("SET session_replication_role = replica")
            known = session.fetch_rows(_NodeRow, "SELECT groupid, nodename, nodeport FROM pg_catalog.pg_dist_node")
            if all(addresses.get(str(row.groupid)) == (row.nodename, row.nodeport) for row in known):
                return
            session.execute("DELETE FROM pg_catalog.pg_dist_poolinfo")
            # Use temporary names first, because two nodes may have swapped addresses.
            session.execute("UPDATE pg_catalog.pg_dist_node SET nodename = 'restored-' || nodeid")
            for group, (address, port) in addresses.items():
                session.execute(
                    "UPDATE pg_catalog.pg_dist_node SET nodename = %s, nodeport = %s WHERE groupid = %s"
                    " AND noderole = 'primary'",
                    [address, port, int(group)],
                )

    def read_locale(self) -> str | None:
        """Return LC_COLLATE of the application's database, also if this host lacks it, or None without the database."""
        with self.database("postgres") as session:
            query = "SELECT datcollate FROM pg_catalog.pg_database WHERE datname = %s"
            return session.fetch_optional(str, query, [self._database])

    def inspect_data(self) -> RestoredData:
        """Count the rows of each restored table, and list the shards that are missing from this node."""
        with self.database() as session:
            shards = {str(shard.id): shard for shard in session.fetch_rows(_ShardRow, SHARDS)}
            tables: dict[str, int] = {}
            found: set[str] = set()
            for table in session.fetch_rows(_TableRow, TABLES):
                number = table.relname.rpartition("_")[2]
                name = strip_public_schema(shards[number].table if number in shards else table.name)
                found |= {number} & shards.keys()
                if table.is_countable:
                    # COPY bypasses the planner. Planning a query would run the functions in index expressions.
                    tables[name] = tables.get(name, 0) + session.execute(f"COPY {table.name} TO '/dev/null'")
            group = session.fetch_value(int, "SELECT groupid FROM pg_catalog.pg_dist_local_group")
            # The coordinator has every table's definition.
            emptied = [] if group else unlogged.list_tables(session)
        problem = f"backups lack the rows of unlogged tables, so these come back empty: {join_names(emptied)}"
        notes = [Finding("RESTORE_UNLOGGED_TABLES_EMPTY", problem).as_warning()] if emptied else []
        missing = [
            f"{strip_public_schema(shard.table)}_{number}"
            for number, shard in shards.items()
            if shard.is_local and number not in found
        ]
        return RestoredData(group, tables, missing if found else [], notes)


def _disable_subscriptions(session: client.Session) -> None:
    """Disable all logical replication subscriptions in the restored database.

    Otherwise, the restored copy would read from replication slots that belong to the original database or no longer
    exist.
    """
    in_db = "subdbid = (SELECT oid FROM pg_catalog.pg_database WHERE datname = pg_catalog.current_database())"
    for name in session.fetch_column(str, f"SELECT subname FROM pg_catalog.pg_subscription WHERE {in_db}"):
        session.execute(f"ALTER SUBSCRIPTION {session.quote_identifier(name)} DISABLE")
        if name.startswith("citus_"):
            session.execute(f"ALTER SUBSCRIPTION {session.quote_identifier(name)} SET (slot_name = NONE)")


def _read_max_settings_from_controldata(binaries: str, directory: str) -> dict[str, str]:
    """Return the max_* settings from pg_controldata. PostgreSQL refuses to run recovery with lower values."""
    names = {
        "max_connections": "max_connections",
        "max_worker_processes": "max_worker_processes",
        "max_wal_senders": "max_wal_senders",
        "max_prepared_xacts": "max_prepared_transactions",
        "max_locks_per_xact": "max_locks_per_transaction",
    }
    command = [os.path.join(binaries, "pg_controldata"), directory]
    output = subprocess.run(command, capture_output=True, text=True, check=True, env={"LC_ALL": "C"}).stdout
    return {
        names[name]: value
        for name, value in re.findall(r"^(max_\w+) setting:\s+(\d+)$", output, re.MULTILINE)
        if name in names
    }


def _describe_server_exit(log: str) -> Finding:
    with fs.open(log, encoding="utf-8", errors="replace") as file:
        lines = re.findall(r"(?:FATAL|PANIC|ERROR):  (.*)", file.read())
    lines = [line for line in lines if "the database system is" not in line]
    text = (lines or ["no error was logged"])[-1]
    if "recovery ended before configured recovery target" in text:
        return Finding(
            "RESTORE_WAL_INCOMPLETE",
            "the archived WAL ends before the restore point",
            "To restore, select another restore point. After a test restore, see "
            "docs/alerts/CitusBackupVerificationFailed.md",
        )
    problem = f"the temporary PostgreSQL server that recovers the backup exited: {text}"
    return Finding("RESTORE_TEMPORARY_SERVER_FAILED", problem)
