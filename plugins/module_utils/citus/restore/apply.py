"""One phase of a restore on one node. What a run that was killed has done already is not done again."""

import contextlib
import glob
import os
import pwd
import shutil
import time

from ansible_collections.cistern.core.plugins.module_utils.citus import client as citus_sql
from ansible_collections.cistern.core.plugins.module_utils.citus import health as citus_health
from ansible_collections.cistern.core.plugins.module_utils.citus import roles as citus_roles
from ansible_collections.cistern.core.plugins.module_utils.citus.restore import journal as journals
from ansible_collections.cistern.core.plugins.module_utils.citus.restore.contract import FORMER, Journal, Plan, is_open
from ansible_collections.cistern.core.plugins.module_utils.host import files, folders, systemd, unit_start
from ansible_collections.cistern.core.plugins.module_utils.host.codes import with_default
from ansible_collections.cistern.core.plugins.module_utils.host.errors import Failed, Refused

USER, SOCKETS = "postgres", "/var/run/postgresql"
# A server that was stopped in order answers at once; the nodes find each other when all do.
READY_SECONDS, TOGETHER_SECONDS = 300, 120


class Restore:
    """The restore of a node: `node` is {version, cluster, data_dir, port, database, roles}, `programs` are of backups.

    `hba` are the files that let clients in (`open`) and that do not (`closed`).
    """

    def __init__(self, node, programs, plan: Plan, hba):
        self.node, self.programs, self.plan, self.hba = node, programs, plan, hba
        self.journal = journals.read(programs.state)
        self.unit = f"postgresql@{node['version']}-{node['cluster']}.service"

    def _begin(self, **of_now):
        """Remember a new restore, and nothing of one before: its former data is none of this one."""
        self.journal = journals.write(self.programs.state, Journal(**of_now))  # type: ignore[typeddict-item]

    def _note(self, **more):
        self._begin(**{**self.journal, **more})

    @property
    def _state(self):
        return self.journal.get("state", "")

    def _begun(self):
        """Whether the journal is about what is asked for, and not of a restore that has ended on all nodes."""
        ended = self._state == "done" and not self.plan.get("goes_on")
        return not ended and self.journal.get("point") == self.plan["point"]

    # -- the phases, in their order

    def fetch(self, source):
        """Restore beside the data that is there; nobody notices it. `source` is the repository of another cluster.

        Returns what was found in it, as notes.
        """
        if self._begun() and self._state != "fetching":
            return []
        if self.plan["point"] == FORMER:
            former = self._former()
            self._throw_away()
            self._begin(state="fetched", point=FORMER, incoming=former)
            return []
        data = self.node["data_dir"].rstrip("/")
        if not self._begun():
            self._throw_away()
            # links within the data will name it for good
            tablespaces = f"{data}.tablespaces-{_stamp()}"
            self._begin(state="fetching", point=self.plan["point"], incoming=f"{data}.restore", tablespaces=tablespaces)
        folder, tablespaces = self.journal["incoming"], self.journal["tablespaces"]
        owner = pwd.getpwnam(USER)
        for path in (folder, tablespaces):
            folders.make(path)
            os.chown(path, owner.pw_uid, owner.pw_gid)
            os.chmod(path, 0o700)
        found = self.programs.run(
            "fetch", {**self.plan, "source": source, "folder": folder, "tablespaces": tablespaces}
        )
        with contextlib.suppress(OSError):  # there are none
            os.rmdir(tablespaces)
        self._note(state="fetched", tables=found["tables"])
        return [
            f"[RESTORE_ROW_COUNT] {len(found['tables'])} tables with {sum(found['tables'].values())} rows are restored"
        ]

    def _former(self):
        """Return where the data of before the last restore lies; that of an older one is of another moment."""
        beside = glob.glob(f"{glob.escape(self.node['data_dir'].rstrip('/'))}.before-*")
        former = self.journal.get("former") or max(beside, default="")
        if not os.path.isdir(former):
            raise Refused("[RESTORE_PREVIOUS_DATA_MISSING] there is no former data beside that of now")
        return former

    def _throw_away(self):
        """Remove what a restore to another point has left that had not replaced anything."""
        if self._state in ("fetching", "fetched") and self.journal["point"] != FORMER:
            for path in (self.journal["incoming"], self.journal["tablespaces"]):
                shutil.rmtree(path, ignore_errors=True)

    def close(self):
        """Stop the server; when it starts again, it answers nodes alone."""
        if self._state in ("replaced", "done"):
            return
        # the restored data has the roles of another time, and a run that goes on cannot see those of before
        self._note(state="closed", role=self.plan.get("role") or self.journal.get("role", ""))
        files.write(self.hba["closed"])
        systemd.do("stop", self.unit)

    def replace(self):
        """Put the restored data in the place of that of now, which stays beside it, and start."""
        data = self.node["data_dir"].rstrip("/")
        if self._state == "closed":
            incoming, former = self.journal["incoming"], f"{data}.before-{_stamp()}"
            # a run that was killed between the two has left a name without a folder
            if os.path.isdir(data) and os.path.isdir(incoming):
                self._note(former=former)
                os.rename(data, former)
            if os.path.isdir(incoming):
                os.rename(incoming, data)
            self._note(state="replaced")
        if self._state != "done":
            self._start()

    def prove(self):
        """Return what is not whole of the cluster, as sentences; asked of its coordinator."""
        until = time.monotonic() + TOGETHER_SECONDS
        while True:
            try:
                with self._database() as connection:
                    problems = self._problems(connection)
            except citus_sql.Error as error:
                problems = [with_default("[RESTORE_QUERY_FAILED]", citus_sql.sentence(error))]
            if not problems or time.monotonic() > until:
                return problems
            time.sleep(1)

    def _problems(self, connection):
        refused = citus_health.refused(connection, {})
        if refused:
            return [f"[RESTORE_NODES_DISCONNECTED] nodes do not reach each other: {', '.join(refused)}"]
        # those that were prepared at the restore point are settled by what the coordinator noted
        citus_sql.run(connection, "SELECT pg_catalog.recover_prepared_transactions()")
        open_ones = citus_sql.rows(
            connection,
            "SELECT nodename, result FROM pg_catalog.run_command_on_all_nodes('SELECT count(*) FROM pg_prepared_xacts"
            " WHERE gid LIKE ''citus_%''') JOIN pg_catalog.pg_dist_node USING (nodeid)"
            " WHERE NOT success OR result <> '0'",
        )
        if open_ones:
            return [
                f"[RESTORE_PREPARED_TRANSACTIONS_REMAIN] {row['nodename']} has prepared transactions: {row['result']}"
                for row in open_ones
            ]
        for row in citus_sql.rows(
            connection, "SELECT logicalrelid::regclass::text AS name FROM pg_catalog.pg_dist_partition"
        ):
            citus_sql.run(connection, f"SELECT 1 FROM {row['name']} LIMIT 1")
        return []

    def finish(self, password):
        """Let clients in; return notes: where the data of before lies, and why no backups go on, if so.

        The data has the logins of another time, so the application gets its own before, with the `password` of now.
        """
        with self._database("postgres") as connection:
            role = self.plan.get("role") or self.journal.get("role", "")
            citus_roles.give(connection, self.node["roles"], role, password)
        files.write(self.hba["open"])
        self._reload()
        self._note(state="done", role="")
        former = self.journal.get("former")
        notes = (
            [f"[RESTORE_PREVIOUS_DATA_KEPT] the data of before is in {former}, until somebody removes it"]
            if former
            else []
        )
        try:
            self.programs.run("stanza", {"upgrade": True})
        except Refused as error:
            notes.append(f"[RESTORE_BACKUPS_NOT_RESUMED] clients are in, and no backups go on: {error}")
        return notes

    def take_back(self):
        """Have everything as it was before, clients among it; what was restored is thrown away."""
        if self._state in ("", "done"):
            return
        data, incoming = self.node["data_dir"].rstrip("/"), self.journal["incoming"]
        if not is_open(self.journal):
            # the next run may be one that restores: it puts the folders into their places again
            self._note(state="closed")
            former = self.journal.get("former", "")
            if former and os.path.isdir(former):
                systemd.do("stop", self.unit)
                if os.path.isdir(data):
                    os.rename(data, incoming)
                os.rename(former, data)
            files.write(self.hba["open"])
            self._start()
            self._note(state="fetched")
        self._throw_away()
        journals.forget(self.programs.state)

    # -- the server

    def _start(self):
        log = f"/var/log/postgresql/postgresql-{self.node['version']}-{self.node['cluster']}.log"
        if systemd.observe(self.unit)["active"] != "active":
            unit_start.run("start", self.unit, log)
        until = time.monotonic() + READY_SECONDS
        while True:
            try:
                with self._database("postgres") as connection:
                    if not citus_sql.value(connection, "SELECT pg_catalog.pg_is_in_recovery()"):
                        return
                    why = "it is in recovery"
            except (citus_sql.Error, citus_sql.Absent) as error:
                why = citus_sql.sentence(error)
            if time.monotonic() > until:
                raise Failed(f"[RESTORE_START_TIMEOUT] {self.unit} does not answer after {READY_SECONDS} s: {why}")
            time.sleep(0.2)

    def _reload(self):
        with self._database("postgres") as connection:
            citus_sql.run(connection, "SELECT pg_catalog.pg_reload_conf()")

    def _database(self, name=None):
        where = {
            "port": self.node["port"],
            "socket_dir": SOCKETS,
            "user": USER,
            "database": name or self.node["database"],
        }
        return contextlib.closing(citus_sql.connect(where))


def _stamp():
    return time.strftime("%Y%m%dT%H%M%SZ", time.gmtime())
