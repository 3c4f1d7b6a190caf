"""Restore one Citus node from a backup, phase by phase. Progress is saved in a file, so that a rerun can resume."""

import contextlib
import glob
import time

from ...host import files, fs, systemd, systemd
from ...host.codes import add_default_error_code
from ...host.errors import Failed, Refused
from ...host.findings import Finding
from .. import client, roles
from .. import health as citus_health
from . import journal
from .contract import FORMER, Journal, Plan, are_client_connections_allowed

USER, SOCKETS = "postgres", "/var/run/postgresql"
# Timeouts for a cleanly stopped server to start, and for all nodes to reach each other.
READY_SECONDS, VERIFY_TIMEOUT_SECONDS = 300, 120


class Restore:
    """Runs the phases of a restore on one Citus node.

    `node` is {version, cluster, data_dir, port, database, roles}.
    `programs` runs the backup jobs. `hba` has two versions of pg_hba.conf: `open` admits clients and `closed` does not.
    """

    def __init__(self, node, programs, plan: Plan, hba):
        self.node, self.programs, self.plan, self.hba = node, programs, plan, hba
        self.journal = journal.read_journal(programs.state)
        journal.validate_paths(self.journal, programs.state, node["data_dir"])
        self.unit = f"postgresql@{node['version']}-{node['cluster']}.service"

    def _create_restore_journal(self, **entries):
        """Create the file that records this restore's progress, replacing the file of any earlier restore.

        The old file names a data directory from the earlier restore, which this restore must not use.
        """
        # mypy cannot check the keys of **entries against Journal.
        self.journal = journal.write_journal(self.programs.state, Journal(**entries))  # type: ignore[typeddict-item]

    def _update_journal(self, **more):
        self._create_restore_journal(**{**self.journal, **more})

    @property
    def _restore_state(self):
        return self.journal.get("state", "")

    def _is_in_progress(self):
        """Whether this node has an unfinished restore whose target is the requested restore point.

        A restore is unfinished until all nodes of the cluster have completed it.
        """
        # After a failover, data that an earlier run fetched has the addresses of nodes that are now standbys.
        outdated = ("fetched", "done") if self.plan.get("has_ha") else ("done",)
        ended = self._restore_state in outdated and not self.plan.get("is_resumed")
        return not ended and self.journal.get("point") == self.plan["point"]

    # -- Phases, in order

    def fetch(self, source):
        """Restore the backup into a directory next to the live data directory, without affecting clients.

        Return messages for the operator.
        `source` is the configuration of another cluster's repository, if any.
        """
        if self._is_in_progress() and self._restore_state != "fetching":
            return []
        if self.plan["point"] == FORMER:
            former = self._find_previous_data_directory()
            self._delete_unused_restored_directory()
            self._create_restore_journal(state="fetched", point=FORMER, incoming=former)
            return []
        data = self.node["data_dir"].rstrip("/")
        if not self._is_in_progress():
            self._delete_unused_restored_directory()
            # Symbolic links in the restored data keep this path permanently.
            tablespaces = f"{data}.tablespaces-{_format_current_timestamp()}"
            self._create_restore_journal(
                state="fetching", point=self.plan["point"], incoming=f"{data}.restore", tablespaces=tablespaces
            )
        directory, tablespaces = self.journal["incoming"], self.journal["tablespaces"]
        for path in (directory, tablespaces):
            fs.makedirs(path)
            fs.set_attributes(path, fs.get_owner(USER), 0o700)
        found = self.programs.run_backup_operation(
            "fetch", {**self.plan, "source": source, "folder": directory, "tablespaces": tablespaces}
        )
        with contextlib.suppress(OSError):  # It is not empty if the node has tablespaces.
            fs.rmdir(tablespaces)
        self._update_journal(state="fetched", tables=found["tables"])
        return [f"[RESTORE_ROW_COUNT] restored {len(found['tables'])} tables with {sum(found['tables'].values())} rows"]

    def _find_previous_data_directory(self):
        """Return the path of the data directory that the last restore replaced. Raises Refused if it is gone."""
        candidates = fs.glob(f"{glob.escape(self.node['data_dir'].rstrip('/'))}.before-*")
        former = self.journal.get("former") or max(candidates, default="")
        if not fs.isdir(former):
            raise Refused(
                Finding(
                    "RESTORE_PREVIOUS_DATA_MISSING", "the data directory from before the last restore does not exist"
                )
            )
        return former

    def _delete_unused_restored_directory(self):
        """Delete a data directory that was restored from a backup but never put into use, and its tablespaces."""
        if self._restore_state in ("fetching", "fetched") and self.journal["point"] != FORMER:
            for path in (self.journal["incoming"], self.journal["tablespaces"]):
                fs.rmtree(path, ignore_errors=True)

    def close(self):
        """Stop PostgreSQL, and install a pg_hba.conf that admits only other Citus nodes after the next start."""
        if self._restore_state in ("replaced", "done"):
            return
        # Record the current role: the restored data has older roles, and a rerun could no longer query it.
        self._update_journal(state="closed", role=self.plan.get("role") or self.journal.get("role", ""))
        files.write_managed_file(self.hba["closed"])
        systemd.run_systemctl("stop", self.unit)

    def replace(self):
        """Swap in the restored data directory and start the server. The previous directory is kept."""
        data = self.node["data_dir"].rstrip("/")
        if self._restore_state == "closed":
            incoming, former = self.journal["incoming"], f"{data}.before-{_format_current_timestamp()}"
            # After an interruption between the two renames, the data directory does not exist.
            if fs.isdir(data) and fs.isdir(incoming):
                self._update_journal(former=former)
                fs.rename(data, former)
            if fs.isdir(incoming):
                fs.rename(incoming, data)
            self._update_journal(state="replaced")
        if self._restore_state != "done":
            self._start_server()

    def verify_restored_cluster(self):
        """Verify the restored cluster on its coordinator. Return the problems that persist until the timeout."""
        until = time.monotonic() + VERIFY_TIMEOUT_SECONDS
        while True:
            try:
                with self._connect_to_database() as connection:
                    problems = self._find_restored_cluster_problems(connection)
            except (client.Error, Failed) as error:
                problems = [add_default_error_code("[RESTORE_QUERY_FAILED]", client.format_error(error))]
            if not problems or time.monotonic() > until:
                return problems
            time.sleep(1)

    def _find_restored_cluster_problems(self, connection):
        refused = citus_health.find_failed_connections(connection, {})
        if refused:
            return [f"[RESTORE_NODES_DISCONNECTED] connections between nodes fail: {', '.join(refused)}"]
        # Resolve the transactions that were prepared at the restore point, using the coordinator's records.
        client.execute_statement(connection, "SELECT pg_catalog.recover_prepared_transactions()")
        prepared = client.fetch_rows(
            connection,
            "SELECT nodename, result FROM pg_catalog.run_command_on_all_nodes(%s)"
            " JOIN pg_catalog.pg_dist_node USING (nodeid) WHERE NOT success OR result <> '0'",
            [client.restrict_remote_query("SELECT count(*) FROM pg_prepared_xacts WHERE gid LIKE 'citus_%'")],
        )
        if prepared:
            return [
                f"[RESTORE_PREPARED_TRANSACTIONS_REMAIN] {row['nodename']} has unresolved prepared transactions: "
                f"{row['result']}"
                for row in prepared
            ]
        # Querying the tables instead would run the application's index expressions as the superuser.
        return citus_health.find_missing_data(connection)

    def finish(self, password):
        """Complete a restore: set the application's password, let clients connect again and resume backups.

        The password must be set because the restored data contains the old one. Return messages that state where the
        previous data is kept and whether resuming backups failed.
        """
        with self._connect_to_database("postgres") as connection:
            role = self.plan.get("role") or self.journal.get("role", "")
            roles.set_password(connection, self.node["roles"], role, password)
            if self.plan.get("has_ha"):
                # The fetch job suspended WAL archiving.
                client.execute_statement(connection, "ALTER SYSTEM RESET archive_command")
        files.write_managed_file(self.hba["open"])
        self._reload_config()
        self._update_journal(state="done", role="")
        former = self.journal.get("former")
        notes = (
            [f"[RESTORE_PREVIOUS_DATA_KEPT] the previous data is kept in {former} until you delete it"]
            if former
            else []
        )
        try:
            self.programs.run_backup_operation("stanza", {"upgrade": True})
        except Refused as error:
            notes.append(
                f"[RESTORE_BACKUPS_NOT_RESUMED] clients can connect, but backups could not be resumed: {error}"
            )
        return notes

    def roll_back(self):
        """Undo the restore: put the original data directory back, admit clients and delete the restored data."""
        if self._restore_state in ("", "done"):
            return
        data, incoming = self.node["data_dir"].rstrip("/"), self.journal["incoming"]
        if not are_client_connections_allowed(self.journal):
            # If the rollback is interrupted, this state lets the next run continue the restore instead.
            self._update_journal(state="closed")
            former = self.journal.get("former", "")
            if former and fs.isdir(former):
                systemd.run_systemctl("stop", self.unit)
                if fs.isdir(data):
                    fs.rename(data, incoming)
                fs.rename(former, data)
            files.write_managed_file(self.hba["open"])
            self._start_server()
            self._update_journal(state="fetched")
        self._delete_unused_restored_directory()
        journal.delete_journal(self.programs.state)

    # -- Server control

    def _start_server(self):
        log = f"/var/log/postgresql/postgresql-{self.node['version']}-{self.node['cluster']}.log"
        if systemd.read_unit_state(self.unit)["active"] != "active":
            systemd.start_or_restart_unit("start", self.unit, log)
        until = time.monotonic() + READY_SECONDS
        while True:
            try:
                with self._connect_to_database("postgres") as connection:
                    if not client.fetch_value(connection, "SELECT pg_catalog.pg_is_in_recovery()"):
                        return
                    why = "it is in recovery"
            except (client.Error, client.Absent) as error:
                why = client.format_error(error)
            if time.monotonic() > until:
                raise Failed(
                    Finding("RESTORE_START_TIMEOUT", f"{self.unit} is not ready after {READY_SECONDS} s: {why}")
                )
            time.sleep(0.2)

    def _reload_config(self):
        with self._connect_to_database("postgres") as connection:
            client.execute_statement(connection, "SELECT pg_catalog.pg_reload_conf()")

    def _connect_to_database(self, name=None):
        where = {
            "port": self.node["port"],
            "socket_dir": SOCKETS,
            "user": USER,
            "database": name or self.node["database"],
        }
        return contextlib.closing(client.connect_to_local_server(where))


def set_standby_data_aside(want):
    """Rename the data directory of a standby whose Patroni is stopped, and leave an empty one for a new copy."""
    data = want["data_dir"].rstrip("/")
    # The unit is running if the host has rebooted since Patroni was stopped.
    systemd.run_systemctl("mask", "--now", f"postgresql@{want['version']}-{want['cluster']}.service")
    fs.rename(data, f"{data}.before-{_format_current_timestamp()}")
    fs.mkdir(data, 0o700, fs.get_owner(USER))


def _format_current_timestamp():
    return time.strftime("%Y%m%dT%H%M%SZ", time.gmtime())
