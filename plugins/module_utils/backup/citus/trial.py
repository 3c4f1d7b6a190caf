"""A restored node, brought to a restore point by a server that reaches nobody, and left as a server that was stopped.

The data of a Citus node knows where the others are. A server with Citus in it would ask them as soon as it runs, and
settle transactions that are prepared there: this one runs without Citus, without a port, without subscriptions.
"""

import contextlib
import os
import re
import shutil
import signal
import subprocess
import time

from ...citus import client
from ..errors import BackupFailed
from .job import USER

# What a restore writes into postgresql.auto.conf, which nobody needs afterwards.
OF_RECOVERY = (
    *("restore_command", "recovery_target", "recovery_target_name"),
    *("recovery_target_action", "recovery_target_timeline"),
)
PORT = 5432
# Tables of the application, shards among them. Rows are counted of those that need no library: ordinary ones in a heap.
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


class Trial:
    """The server of a restored folder; `bin` has the programs of PostgreSQL, `work` is for its socket and settings."""

    def __init__(self, folder, binaries, work, database):
        self.folder, self._binaries, self._work, self._database = folder, binaries, work, database

    def __enter__(self):
        shutil.rmtree(self._work, ignore_errors=True)
        os.makedirs(self._work, mode=0o700)
        path = os.path.join(self._work, "postgresql.conf")
        for name, text in (
            ("hba.conf", f"local all {USER} peer\n"),
            ("ident.conf", ""),
            ("postgresql.conf", self._settings()),
        ):
            with open(os.path.join(self._work, name), "w", encoding="utf-8") as file:
                file.write(text)
        self._log = os.path.join(self._work, "log")
        with open(self._log, "w", encoding="utf-8") as log:
            words = [os.path.join(self._binaries, "postgres"), "-D", self.folder, "-c", f"config_file={path}"]
            self._server = subprocess.Popen(words, stdin=subprocess.DEVNULL, stdout=log, stderr=log, cwd="/")
        try:
            self._wait_promoted()
        except BaseException:
            self.__exit__()
            raise
        return self

    def __exit__(self, *_):
        if self._server.poll() is None:
            # fast: it ends its sessions and writes everything down
            self._server.send_signal(signal.SIGINT)
        self._server.wait()
        shutil.rmtree(self._work, ignore_errors=True)

    def _settings(self):
        yields = {
            "data_directory": self.folder,
            "hba_file": os.path.join(self._work, "hba.conf"),
            "ident_file": os.path.join(self._work, "ident.conf"),
            "unix_socket_directories": self._work,
            "port": PORT,
            "listen_addresses": "",
            "shared_preload_libraries": "",
            "max_logical_replication_workers": 0,
            "hot_standby": "off",
            "autovacuum": "off",
            "jit": "off",
            # the new timeline is put into the repository by the server that goes on with this folder
            "archive_mode": "on",
            "archive_command": "",
            "wal_level": "logical",
            **_limits(self._binaries, self.folder),
        }
        return "".join(f"{name} = '{value}'\n" for name, value in yields.items())

    def _wait_promoted(self):
        while True:
            if self._server.poll() is not None:
                raise BackupFailed(_reason(self._log))
            with contextlib.suppress(client.Error, client.Absent), self.database("postgres") as connection:
                if not client.value(connection, "SELECT pg_catalog.pg_is_in_recovery()"):
                    return
            time.sleep(0.3)

    def database(self, name=None):
        """Return a connection, which closes at the end of a with statement."""
        where = {"port": PORT, "socket_dir": self._work, "user": USER, "database": name or self._database}
        return contextlib.closing(client.connect(where))

    def settle(self, addresses):
        """Take away what leads elsewhere: recovery, subscriptions, and the addresses of the nodes, for these.

        `addresses` are {group: [address, port]}. The tables of Citus are written as such: its own functions would ask
        the other nodes.
        """
        with self.database("postgres") as connection:
            for name in OF_RECOVERY:
                client.run(connection, f"ALTER SYSTEM RESET {name}")
            databases = client.rows(connection, "SELECT datname AS name FROM pg_catalog.pg_database WHERE datallowconn")
        for row in databases:
            with self.database(row["name"]) as connection:
                _unsubscribe(connection)
        with self.database() as connection:
            client.run(connection, "SET session_replication_role = replica")
            known = client.rows(connection, "SELECT nodeid, groupid, nodename, nodeport FROM pg_catalog.pg_dist_node")
            wanted = {int(group): tuple(each) for group, each in addresses.items()}
            if all(wanted.get(row["groupid"]) == (row["nodename"], row["nodeport"]) for row in known):
                return
            client.run(connection, "DELETE FROM pg_catalog.pg_dist_poolinfo")
            # two nodes may have changed places
            client.run(connection, "UPDATE pg_catalog.pg_dist_node SET nodename = 'restored-' || nodeid")
            for group, (address, port) in wanted.items():
                client.run(
                    connection,
                    "UPDATE pg_catalog.pg_dist_node SET nodename = %s, nodeport = %s WHERE groupid = %s"
                    " AND noderole = 'primary'",
                    [address, port, group],
                )

    def count(self):
        """Return {group, tables: {name: rows}, missing: [shard, ...]} of what was restored; each row is read for it."""
        with self.database() as connection:
            shards = {str(row["id"]): row for row in client.rows(connection, SHARDS)}
            tables: dict = {}
            found = set()
            for row in client.rows(connection, TABLES):
                number = row["table"].rpartition("_")[2]
                name = client.short(shards[number]["of"] if number in shards else row["name"])
                found |= {number} & shards.keys()
                if row["counts"]:
                    rows = client.value(connection, f"SELECT pg_catalog.count(*) FROM {row['name']}")
                    tables[name] = tables.get(name, 0) + rows
            group = client.value(connection, "SELECT groupid FROM pg_catalog.pg_dist_local_group")
        lacks = [
            f"{client.short(each['of'])}_{number}"
            for number, each in shards.items()
            if each["here"] and number not in found
        ]
        return {"group": group, "tables": tables, "missing": lacks if found else []}


def _unsubscribe(connection):
    """Let no subscription go on: its slot is elsewhere, and that of a shard which was moving is gone."""
    of_here = "subdbid = (SELECT oid FROM pg_catalog.pg_database WHERE datname = pg_catalog.current_database())"
    query = f"SELECT subname, pg_catalog.quote_ident(subname) AS name FROM pg_catalog.pg_subscription WHERE {of_here}"
    for row in client.rows(connection, query):
        client.run(connection, f"ALTER SUBSCRIPTION {row['name']} DISABLE")
        if row["subname"].startswith("citus_"):
            client.run(connection, f"ALTER SUBSCRIPTION {row['name']} SET (slot_name = NONE)")


def _limits(binaries, folder):
    """Return the settings that a server needs as high as they were, by what its data says of them."""
    names = {
        "max_connections": "max_connections",
        "max_worker_processes": "max_worker_processes",
        "max_wal_senders": "max_wal_senders",
        "max_prepared_xacts": "max_prepared_transactions",
        "max_locks_per_xact": "max_locks_per_transaction",
    }
    words = [os.path.join(binaries, "pg_controldata"), folder]
    shown = subprocess.run(words, capture_output=True, text=True, check=True, env={"LC_ALL": "C"}).stdout
    return {
        names[name]: value
        for name, value in re.findall(r"^(max_\w+) setting:\s+(\d+)$", shown, re.MULTILINE)
        if name in names
    }


def _reason(log):
    with open(log, encoding="utf-8", errors="replace") as file:
        lines = re.findall(r"(?:FATAL|PANIC|ERROR):  (.*)", file.read())
    lines = [line for line in lines if "the database system is" not in line]
    text = (lines or ["it says nothing"])[-1]
    if "recovery ended before configured recovery target" in text:
        return "[RESTORE_WAL_INCOMPLETE] the WAL in the repository does not reach the restore point"
    return f"[RESTORE_TEMPORARY_SERVER_FAILED] the restored server ended: {text}"
