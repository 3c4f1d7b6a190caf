"""An isolated temporary server that recovers a restored node to a restore point and then shuts down cleanly.

Citus metadata contains the addresses of the other nodes. With Citus loaded, the server would connect to them and
resolve their prepared transactions. It therefore runs without Citus, TCP or subscriptions.
"""

import contextlib
import os
import re
import signal
import subprocess
import time

from ...citus import client
from ...host import fs
from ..errors import BackupFailed
from .job import USER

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
TABLES = """SELECT c.oid::regclass::text AS name, c.relname AS table, c.relkind = 'r' AND a.amname = 'heap' AS counts
    FROM pg_catalog.pg_class c JOIN pg_catalog.pg_namespace n ON n.oid = c.relnamespace
    LEFT JOIN pg_catalog.pg_am a ON a.oid = c.relam
    WHERE c.relkind IN ('r', 'p', 'f') AND n.nspname NOT LIKE 'pg\\_%' AND n.nspname <> 'information_schema'
    AND NOT EXISTS (SELECT FROM pg_catalog.pg_depend d WHERE d.classid = 'pg_class'::regclass AND d.objid = c.oid
        AND d.deptype = 'e')"""
SHARDS = """SELECT s.shardid AS id, s.logicalrelid::regclass::text AS of,
    EXISTS (SELECT FROM pg_catalog.pg_dist_placement p, pg_catalog.pg_dist_local_group g
        WHERE p.shardid = s.shardid AND p.groupid = g.groupid AND p.shardstate = 1) AS here
    FROM pg_catalog.pg_dist_shard s"""


class TemporaryServer:
    """A context manager that runs an isolated PostgreSQL server on a restored data directory.

    `binaries` is PostgreSQL's bin directory; `work` holds the socket and configuration.
    """

    def __init__(self, directory, binaries, work, database):
        self.directory, self._binaries, self._work, self._database = directory, binaries, work, database

    def __enter__(self):
        fs.rmtree(self._work, ignore_errors=True)
        fs.makedirs(self._work, 0o700)
        for name, text in (("hba.conf", f"local all {USER} peer\n"), ("ident.conf", ""), ("postgresql.conf", "")):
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

    def __exit__(self, *_):
        if self._server.poll() is None:
            # Fast shutdown, which ends with a checkpoint.
            self._server.send_signal(signal.SIGINT)
        self._server.wait()
        fs.rmtree(self._work, ignore_errors=True)

    def _list_options(self):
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

    def _wait_until_promoted(self):
        while True:
            if self._server.poll() is not None:
                raise BackupFailed(_format_server_exit_error(self._log))
            with contextlib.suppress(client.Error, client.Absent), self.database("postgres") as connection:
                if not client.fetch_value(connection, "SELECT pg_catalog.pg_is_in_recovery()"):
                    return
            time.sleep(0.3)

    def database(self, name=None):
        """Return a context manager that connects to a database of the temporary server and closes the connection."""
        where = {"port": PORT, "socket_dir": self._work, "user": USER, "database": name or self._database}
        return contextlib.closing(client.connect_to_local_server(where))

    def reconfigure_restored_node(self, addresses):
        """Prepare a restored node for use: reset recovery settings, disable subscriptions, update node addresses.

        `addresses` is {group: [address, port]}. The Citus catalogs are updated directly, because the Citus functions
        would connect to the other nodes.
        """
        with self.database("postgres") as connection:
            for name in RECOVERY_SETTINGS:
                client.execute_statement(connection, f"ALTER SYSTEM RESET {name}")
            databases = client.fetch_rows(
                connection, "SELECT datname AS name FROM pg_catalog.pg_database WHERE datallowconn"
            )
        for row in databases:
            with self.database(row["name"]) as connection:
                _disable_subscriptions(connection)
        with self.database() as connection:
            client.execute_statement(connection, "SET session_replication_role = replica")
            known = client.fetch_rows(
                connection, "SELECT nodeid, groupid, nodename, nodeport FROM pg_catalog.pg_dist_node"
            )
            wanted = {int(group): tuple(each) for group, each in addresses.items()}
            if all(wanted.get(row["groupid"]) == (row["nodename"], row["nodeport"]) for row in known):
                return
            client.execute_statement(connection, "DELETE FROM pg_catalog.pg_dist_poolinfo")
            # Use temporary names first, because two nodes may have swapped addresses.
            client.execute_statement(connection, "UPDATE pg_catalog.pg_dist_node SET nodename = 'restored-' || nodeid")
            for group, (address, port) in wanted.items():
                client.execute_statement(
                    connection,
                    "UPDATE pg_catalog.pg_dist_node SET nodename = %s, nodeport = %s WHERE groupid = %s"
                    " AND noderole = 'primary'",
                    [address, port, group],
                )

    def count_rows_and_find_missing_shards(self):
        """Count the rows of each restored table, and list the shards that are missing from this node.

        Return {group, tables: {name: rows}, missing: [shard name, ...]}.
        """
        with self.database() as connection:
            shards = {str(row["id"]): row for row in client.fetch_rows(connection, SHARDS)}
            tables: dict = {}
            found = set()
            for row in client.fetch_rows(connection, TABLES):
                number = row["table"].rpartition("_")[2]
                name = client.strip_public_schema(shards[number]["of"] if number in shards else row["name"])
                found |= {number} & shards.keys()
                if row["counts"]:
                    tables[name] = tables.get(name, 0) + _count_rows(connection, row["name"])
            group = client.fetch_value(connection, "SELECT groupid FROM pg_catalog.pg_dist_local_group")
        missing = [
            f"{client.strip_public_schema(each['of'])}_{number}"
            for number, each in shards.items()
            if each["here"] and number not in found
        ]
        return {"group": group, "tables": tables, "missing": missing if found else []}


def _count_rows(connection, table: str) -> int:
    """Count with COPY, which bypasses the planner. Planning a query would run the functions in index expressions."""
    with connection.cursor() as cursor:
        cursor.execute(f"COPY {table} TO '/dev/null'")
        return cursor.rowcount


def _disable_subscriptions(connection):
    """Disable all logical replication subscriptions in the restored database.

    Otherwise, the restored copy would read from replication slots that belong to the original database or no longer
    exist.
    """
    in_db = "subdbid = (SELECT oid FROM pg_catalog.pg_database WHERE datname = pg_catalog.current_database())"
    query = f"SELECT subname, pg_catalog.quote_ident(subname) AS name FROM pg_catalog.pg_subscription WHERE {in_db}"
    for row in client.fetch_rows(connection, query):
        client.execute_statement(connection, f"ALTER SUBSCRIPTION {row['name']} DISABLE")
        if row["subname"].startswith("citus_"):
            client.execute_statement(connection, f"ALTER SUBSCRIPTION {row['name']} SET (slot_name = NONE)")


def _read_max_settings_from_controldata(binaries, directory):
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


def _format_server_exit_error(log):
    with fs.open(log, encoding="utf-8", errors="replace") as file:
        lines = re.findall(r"(?:FATAL|PANIC|ERROR):  (.*)", file.read())
    lines = [line for line in lines if "the database system is" not in line]
    text = (lines or ["no error was logged"])[-1]
    if "recovery ended before configured recovery target" in text:
        return "[RESTORE_WAL_INCOMPLETE] the archived WAL ends before the restore point"
    return f"[RESTORE_TEMPORARY_SERVER_FAILED] the temporary PostgreSQL server that recovers the backup exited: {text}"
