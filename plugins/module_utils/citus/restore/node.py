"""Restore one Citus node from a backup, phase by phase. Progress is saved in a file, so that a rerun can resume."""

from __future__ import annotations

import contextlib
import glob
import time
from dataclasses import replace

from ...host import files, fs, systemd, wait
from ...host.errors import Failed, Refused
from ...host.findings import Finding, Severity
from ...host.programs import BackupJobRunner, JobResult
from .. import client, cluster, coverage, errors, extension, membership
from ..data_directory import format_timestamp_suffix
from ..password.apply import set_password
from ..server import startup
from ..server.spec import format_config_dir, format_log_path, format_unit_name
from ..spec import SUPERUSER, Connection
from . import journal, timeline
from .journal import Journal
from .points import BEFORE_RESTORE, FetchRequest, FetchResult, NamedPointRequest, StanzaRequest
from .spec import FORMER, RestorePlan, RestoreSpec

# Timeouts for a cleanly stopped server to start, and for all nodes to reach each other.
READY_SECONDS, VERIFY_TIMEOUT_SECONDS = 300, 120
ARCHIVER_FAILS_QUERY = """SELECT count(*) FROM pg_stat_archiver
    WHERE last_failed_time > coalesce(last_archived_time, '-infinity')"""

NEXT_XID_QUERY = "SELECT pg_catalog.txid_snapshot_xmax(pg_catalog.txid_current_snapshot())"


class Restore:
    """Runs the phases of a restore on one Citus node, and collects their notes and problems."""

    def __init__(self, spec: RestoreSpec, programs: BackupJobRunner) -> None:
        self.spec, self.programs, self.plan = spec, programs, spec.plan or RestorePlan()
        self.journal = journal.read_journal(programs.state)
        journal.validate_paths(self.journal, programs.state, spec.node.data_dir)
        self.notes: list[Finding | str] = []
        self.problems: list[Finding] = []
        self._data = spec.node.data_dir.rstrip("/")
        self._unit = format_unit_name(spec.node.version, spec.node.cluster)

    def _save(self, progress: Journal) -> None:
        journal.write_journal(self.programs.state, progress)
        self.journal = progress

    def _is_in_progress(self) -> bool:
        """Whether this node has an unfinished restore whose target is the requested restore point.

        A restore is unfinished until all nodes of the cluster have completed it.
        """
        is_resumed = self.plan.is_resumed and self.journal.id == self.plan.id
        # Clients have used the cluster since an earlier run fetched its data, so the node addresses in it may be stale.
        has_ended = self.journal.state in ("fetched", "done") and not is_resumed
        return not has_ended and self.journal.point == self.plan.point

    def _has_switched(self) -> bool:
        """Whether the restored data is in place. That `incoming` is gone is no proof, because it can be deleted."""
        progress = self.journal
        if progress.state != "closed":
            return progress.state in ("replaced", "done")
        if fs.isdir(progress.incoming) or not fs.isdir(self._data):
            return False
        return bool(progress.former and fs.isdir(progress.former)) or fs.stat(self._data).st_ino == progress.inode

    # -- Phases, in order

    def fetch(self) -> None:
        """Restore the backup into a directory next to the live data directory, without affecting clients.

        A new restore starts a new journal, which carries the record of the last finished restore until it is done.
        """
        plan = self.plan
        self._prepare_start()
        if self._is_in_progress() and self.journal.state != "fetching":
            if not self._has_switched():
                self._require_restored_data()
            return
        if plan.point == FORMER:
            former = self._find_previous_data_directory()
            self._delete_unused_restored_directory()
            self._save_as_fetched(Journal(point=FORMER, incoming=former, earlier=self.journal.finished))
            return
        if not self._is_in_progress():
            self._delete_unused_restored_directory()
            # Symbolic links in the restored data keep this path permanently.
            tablespaces = f"{self._data}.tablespaces-{format_timestamp_suffix()}"
            incoming, earlier = f"{self._data}.restore", self.journal.finished
            self._save(Journal("fetching", plan.point, incoming=incoming, tablespaces=tablespaces, earlier=earlier))
        request = FetchRequest(
            directory=self.journal.incoming,
            tablespaces=self.journal.tablespaces,
            label=plan.label,
            point=plan.point,
            timeline=plan.timeline,
            stanza=plan.stanza,
            group=plan.group,
            addresses=plan.addresses,
            locale=self.spec.node.locale,
            roles=self.spec.node.roles,
            source=self.spec.source,
            replaces_source=self.spec.node.replaces_source,
        )
        for path in (request.directory, request.tablespaces):
            fs.makedirs(path)
            fs.set_attributes(path, fs.get_owner(SUPERUSER), 0o700)
        fetched = self.programs.run_backup_operation("fetch", FetchResult, request)
        tables = fetched.tables
        with contextlib.suppress(OSError):  # It is not empty if the node has tablespaces.
            fs.rmdir(request.tablespaces)
        self._save_as_fetched(replace(self.journal, tables=tables))
        self.notes += [f"restored {len(tables)} tables with {sum(tables.values())} rows", *fetched.notes]
        if plan.has_damaged_pages:
            problem = f"the backup {plan.label} has pages with invalid checksums, and no other one reaches {plan.point}"
            remedy = 'See "Damaged pages" in docs/recovery/citus-recovery.md'
            self.notes.append(Finding("RESTORE_PAGES_DAMAGED", problem, remedy).as_warning())

    def _save_as_fetched(self, progress: Journal) -> None:
        self._save(
            replace(
                progress,
                state="fetched",
                id=self.plan.id,
                node_count=self.plan.node_count,
                inode=fs.stat(progress.incoming).st_ino,
                is_reversible=self.plan.is_reversible,
            )
        )

    def _prepare_start(self) -> None:
        """Repair the log file, and raise Refused if the server could not start with the restored data."""
        names = self.spec.node.version, self.spec.node.cluster
        # Patroni's nodes keep this unit masked until the restore needs it.
        units = {} if self.plan.has_ha else systemd.read_unit_states([self._unit])
        log, hba = format_log_path(*names), self.spec.hba.open.path
        check = startup.check_start(units, format_config_dir(*names), "", log, startup.describe_log(log), [hba])
        if check.obstacles:
            raise Refused(*check.obstacles)
        for step in check.repairs:
            step.apply(self)
            self.notes.append(step.describe())

    def _find_previous_data_directory(self) -> str:
        """Return the path of the data directory that the restore to undo replaced. Raises Refused if it is gone."""
        last = self.journal.finished
        former = find_previous_data(self._data, self.journal) if last and last.id == self.plan.undoes else ""
        if not former:
            problem = "the data directory from before the last restore does not exist"
            raise Refused(
                Finding("RESTORE_PREVIOUS_DATA_MISSING", problem, "Set citus_restore_to to a restore point instead")
            )
        if self.plan.has_ha and not timeline.read_newest_timeline(self._data):
            problem = f"{self._data} has no timeline history, so the previous data could reuse an archived timeline"
            raise Refused(
                Finding("RESTORE_TIMELINE_UNKNOWN", problem, "Set citus_restore_to to a restore point instead")
            )
        return former

    def _delete_unused_restored_directory(self) -> None:
        """Delete a data directory that was restored from a backup but never put into use, and its tablespaces."""
        if self.journal.state in ("fetching", "fetched") and self.journal.point != FORMER:
            # A later run must not use a directory that is partly deleted.
            self._save(replace(self.journal, state="fetching"))
            for path in filter(None, (self.journal.incoming, self.journal.tablespaces)):
                fs.rmtree(path, ignore_errors=True)

    def create_point(self) -> None:
        """Create a restore point of the data that is about to be replaced. This node must be the coordinator.

        A failure is only a warning: a damaged cluster must stay restorable, and the data directories are kept.
        """
        request = NamedPointRequest(f"{BEFORE_RESTORE}{format_timestamp_suffix()}")
        try:
            with self._connect(self.spec.node.database) as session:
                reason = explain_why_point_would_fail(session)
            if not reason:
                self.programs.run_backup_operation("stanza", JobResult, StanzaRequest())
                self.notes.append(self.programs.run_backup_operation("point", JobResult, request).message.text)
                return
        except (Refused, Failed, errors.Error, errors.Absent) as error:
            reason = errors.format_error(error) or "the coordinator is not running"
        problem = f"the current data gets no restore point, and is kept only in the data directories: {reason}"
        self.notes.append(Finding("RESTORE_POINT_SKIPPED", problem, severity=Severity.WARNING))

    def close(self) -> None:
        """Stop PostgreSQL, and install a pg_hba.conf that admits only other Citus nodes after the next start."""
        if self.journal.state in ("replaced", "done"):
            return
        self._require_restored_directory()
        stopped_at = int(time.time()) if self.journal.admits_clients else self.journal.stopped_at
        # Record the current role: the restored data has older roles, and a rerun could no longer query it.
        role = self.plan.role or self.journal.role
        self._save(replace(self.journal, state="closed", role=role, stopped_at=stopped_at))
        files.write_managed_file(self.spec.hba.closed)
        systemd.run_systemctl("stop", self._unit)

    def _require_restored_directory(self) -> str:
        if not self.journal.incoming:
            problem = f"{self.programs.state}/{journal.NAME} names no restored data directory"
            raise Refused(Finding("RESTORE_JOURNAL_INVALID", problem, "Delete that file and rerun the restore"))
        return self.journal.incoming

    def _require_restored_data(self) -> str:
        incoming = self._require_restored_directory()
        if not fs.isdir(incoming):
            problem = f"{incoming} was deleted during the restore"
            raise Refused(Finding("RESTORE_DIRECTORY_MISSING", problem, "Rerun the restore after its rollback"))
        return incoming

    def replace_data(self) -> None:
        """Swap in the restored data directory and start the server. The previous directory is kept."""
        if self.journal.state == "closed":
            if not self._has_switched():
                incoming = self._require_restored_data()
                # After an interruption between the two renames, the data directory does not exist.
                if fs.isdir(self._data):
                    self._save(replace(self.journal, former=f"{self._data}.before-{format_timestamp_suffix()}"))
                    fs.rename(self._data, self.journal.former)
                fs.rename(incoming, self._data)
            self._save(replace(self.journal, state="replaced"))
        if self.journal.state != "done":
            self._start_server()

    def verify(self) -> None:
        """On the coordinator, update and verify the restored cluster. Collect the problems that outlast the timeout."""
        self.problems += wait.until_empty(self._try_to_verify, VERIFY_TIMEOUT_SECONDS, 1)

    def _try_to_verify(self) -> list[Finding]:
        try:
            self.notes += extension.update_cluster(Connection(self.spec.node.database, self.spec.node.port))
            with self._connect(self.spec.node.database) as session:
                return find_restored_cluster_problems(session)
        except Failed as error:
            return [Finding.from_error("RESTORE_QUERY_FAILED", error)]
        except errors.Error as error:
            return [Finding("RESTORE_QUERY_FAILED", errors.format_error(error))]

    def finish(self) -> None:
        """Complete a restore: update the roles, let clients connect again and resume backups.

        The restored data contains the passwords and privileges of its time, which may be those of an older release.
        """
        if self.plan.has_ha and self.plan.point == FORMER:
            # Not earlier, because after a rollback the other data directory would take the same timeline.
            used = timeline.read_newest_timeline(self.journal.former)
            timeline.skip_timelines(self._data, used, self._connect, self._restart_server)
        with self._connect() as session:
            set_password(session, self.spec.node.roles, self.plan.role or self.journal.role, self.spec.password)
            if self.plan.has_ha:
                # The fetch job suspended WAL archiving.
                session.execute("ALTER SYSTEM RESET archive_command")
        with self._connect(self.spec.node.database) as session:
            for statement in self.spec.repairs:
                session.execute(statement)
        files.write_managed_file(self.spec.hba.open)
        with self._connect() as session:
            session.execute("SELECT pg_catalog.pg_reload_conf()")
        if self.spec.source and self.spec.node.is_backed_up:
            coverage.request_backup(self.programs.state)
        progress = self.journal
        if progress.state != "done":
            progress = replace(progress, finished_at=int(time.time()), next_xid=read_next_xid(self.spec.node.port))
        self._save(replace(progress, state="done", role="", earlier=None))
        if self.journal.former:
            self.notes.append(f"the previous data is kept in {self.journal.former} until you delete it")
        if not self.spec.node.is_backed_up:
            return
        try:
            self.programs.run_backup_operation("stanza", JobResult, StanzaRequest(upgrade=True))
        except Refused as error:
            text = f"clients can connect, but backups could not be resumed: {error}"
            self.notes.append(
                Finding(
                    "RESTORE_BACKUPS_NOT_RESUMED",
                    text,
                    "Fix the cause, then run cistern.core.citus and "
                    "cistern.core.citus_backup -e cistern_target=<database>",
                    severity=Severity.WARNING,
                )
            )

    def roll_back(self) -> None:
        """Undo the restore: put the original data directory back, admit clients and delete the restored data."""
        if self.journal.state in ("", "done"):
            return
        incoming = self._require_restored_directory()
        if not self.journal.admits_clients:
            former = self.journal.former
            has_former = bool(former) and fs.isdir(former)
            if self._has_switched() and not has_former:
                raise Failed(
                    Finding(
                        "RESTORE_ROLLBACK_REFUSED",
                        f"Cannot roll back because {former or 'the previous data directory'} does not exist",
                        f"If a rerun cannot finish either, delete {journal.NAME} and {journal.CLOSED} in "
                        f"{self.programs.state}, and restore to a restore point",
                    )
                )
            # If the rollback is interrupted, this state lets the next run continue the restore instead.
            self._save(replace(self.journal, state="closed"))
            if has_former:
                systemd.run_systemctl("stop", self._unit)
                if fs.isdir(self._data):
                    fs.rename(self._data, incoming)
                fs.rename(former, self._data)
            files.write_managed_file(self.spec.hba.open)
            self._start_server()
            self._save(replace(self.journal, state="fetched"))
        self._delete_unused_restored_directory()
        journal.discard_progress(self.programs.state, self.journal)

    # -- Server control

    def _restart_server(self) -> None:
        systemd.run_systemctl("stop", self._unit)
        self._start_server()

    def _start_server(self) -> None:
        if systemd.read_unit_state(self._unit).active != "active":
            log = format_log_path(self.spec.node.version, self.spec.node.cluster)
            systemd.start_or_restart_unit("start", self._unit, log)
        if reason := wait.until_empty(self._explain_why_not_ready, READY_SECONDS, 0.2):
            raise Failed(
                Finding("RESTORE_START_TIMEOUT", f"{self._unit} is not ready after {READY_SECONDS} s: {reason}")
            )

    def _explain_why_not_ready(self) -> str:
        try:
            with self._connect() as session:
                return "it is in recovery" if session.is_in_recovery() else ""
        except (errors.Error, errors.Absent) as error:
            return errors.format_error(error) or type(error).__name__

    def _connect(self, database: str = "postgres") -> client.Session:
        return client.connect(Connection(database, self.spec.node.port))


def find_previous_data(data_dir: str, progress: Journal) -> str:
    """Return the data directory that the last restore replaced, or "" if it is gone, incomplete or a standby's."""
    last = progress.finished
    if not (last and last.is_reversible and last.former and fs.isdir(last.former)):
        return ""
    # A later restore does not update the journal of a standby, but sets its data aside.
    of_standbys = fs.glob(f"{glob.escape(data_dir)}.before-[0-9]*T*Z/standby.signal")
    return "" if any(path > last.former for path in of_standbys) else last.former


def read_next_xid(port: int) -> int:
    """Return the next transaction ID, which counts the transactions that write, or 0 if the server does not answer."""
    try:
        with client.connect(Connection("postgres", port)) as session:
            return session.fetch_value(int, NEXT_XID_QUERY)
    except (Refused, Failed, errors.Error, errors.Absent):
        return 0


def explain_why_point_would_fail(session: client.Session) -> str:
    """Return why the cluster cannot get a usable restore point, or "". The job would wait long for a failed archive."""
    if not membership.are_all_nodes_up_with_their_shards(cluster.read_topology(session)):
        return "a node is down or lacks shards"
    failing = [reply.address for reply in client.query_all_nodes(session, ARCHIVER_FAILS_QUERY) if reply.result != "0"]
    return f"WAL archiving fails on {', '.join(failing)}" if failing else ""


def find_restored_cluster_problems(session: client.Session) -> list[Finding]:
    """Test the connections between the nodes, resolve prepared transactions, and look for missing shards."""
    if failed := cluster.find_failed_connections(session, {}):
        return [Finding("RESTORE_NODES_DISCONNECTED", f"connections between nodes fail: {', '.join(failed)}")]
    # Resolve the transactions that were prepared at the restore point, using the coordinator's records.
    session.execute("SELECT pg_catalog.recover_prepared_transactions()")
    replies = client.query_all_nodes(session, "SELECT count(*) FROM pg_prepared_xacts WHERE gid LIKE 'citus_%'")
    if unresolved := [reply for reply in replies if not reply.success or reply.result != "0"]:
        return [
            Finding(
                "RESTORE_PREPARED_TRANSACTIONS_REMAIN",
                f"{reply.address} has unresolved prepared transactions: {reply.result}",
            )
            for reply in unresolved
        ]
    # Querying the tables instead would run the application's index expressions as the superuser.
    damage = membership.find_damage(cluster.read_topology(session).metadata, {})
    return [Finding(risk.code, risk.loss) for risk in damage.values()]
