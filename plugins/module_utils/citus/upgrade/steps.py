"""The steps of a major upgrade on one node. A rerun can repeat each step from Seal on, and each step of a rollback."""

from __future__ import annotations

import itertools
from dataclasses import dataclass

from ...host import fs, wait
from ...host.errors import Failed, Refused
from ...host.findings import Finding
from ...host.programs import JobResult
from ...host.safety import HARMLESS, Effect, Hazard, Step
from .. import client, cluster
from ..data_directory import format_timestamp_suffix
from ..restore.points import NamedPointRequest, StanzaRequest
from ..spec import SUPERUSER, map_endpoints_to_hosts
from . import checks, metadata, services
from .node import Upgrade
from .observe import DATABASES, inspect_databases
from .programs import run_pg_upgrade
from .spec import write_journal

VERIFY_SECONDS = 30
_TABLES = "SELECT oid::regclass::text FROM pg_class WHERE relkind IN ('r', 'm', 'p') AND relpersistence <> 't'"
ROLLS_BACK = Hazard(Effect.BLOCKS_WRITES, "The operator has confirmed the outage, and a failure is rolled back.")


@dataclass(frozen=True)
class UpgradeStep(Step[object, object, Upgrade]):
    hazard = HARMLESS
    old: str
    new: str


class StopOld(UpgradeStep):
    code, hazard = "CITUS_UPGRADE_STOP", ROLLS_BACK

    def describe(self) -> str:
        return f"stop PostgreSQL {self.old}, and mask its unit"

    def apply(self, target: Upgrade) -> None:
        if target.journal.is_primary:
            with target.old.connect("postgres") as session:
                session.execute("CHECKPOINT")  # This shortens the shutdown.
        target.create_work_directory()
        target.save(progress="stopping")
        services.stop_old(target)
        target.save(progress="closed")
        target.old.stop()
        if target.journal.is_primary == fs.exists(f"{target.old.data_dir}/standby.signal"):
            target.save(is_primary=not target.journal.is_primary)
            raise Failed(Finding("CITUS_UPGRADE_FAILOVER", "the group had a failover while it was being stopped"))


class StartClosed(UpgradeStep):
    code = "CITUS_UPGRADE_CLOSE"

    def describe(self) -> str:
        return f"start PostgreSQL {self.old} without clients"

    def apply(self, target: Upgrade) -> None:
        target.old.start()


class Settle(UpgradeStep):
    """Each node completes the transactions that it has coordinated."""

    code = "CITUS_UPGRADE_SETTLE"

    def describe(self) -> str:
        return "complete the interrupted distributed transactions"

    def apply(self, target: Upgrade) -> None:
        with target.old.connect() as session:
            session.execute("SELECT recover_prepared_transactions()")
            is_coordinator = not cluster.read_local_node(session).group
        if is_coordinator and target.backups:
            request = NamedPointRequest(f"before-upgrade-{format_timestamp_suffix()}")
            target.notes.append(target.backups.run_backup_operation("point", JobResult, request).message.text)


class Prepare(UpgradeStep):
    code = "CITUS_UPGRADE_PREPARE"

    def describe(self) -> str:
        return "run citus_prepare_pg_upgrade()"

    def apply(self, target: Upgrade) -> None:
        if problems := [*checks.find_database_problems(target.spec, inspect_databases(target, is_serving=False))]:
            raise Refused(*problems)
        with target.old.connect() as session:
            checksums = metadata.compute_checksums(session)
            metadata.park(session, lambda undo: target.save(undo=undo, checksums=checksums))
        target.old.stop()


class RunPgUpgrade(UpgradeStep):
    code = "CITUS_UPGRADE_RUN"

    def describe(self) -> str:
        return f"run pg_upgrade from {self.old} to {self.new}"

    def apply(self, target: Upgrade) -> None:
        run_pg_upgrade(target.old, target.new, target.journal.uses_links)


class Unpark(UpgradeStep):
    code = "CITUS_UPGRADE_KEEP"

    def describe(self) -> str:
        return f"reverse citus_prepare_pg_upgrade() in PostgreSQL {self.old}, so that its data is a way back"

    def apply(self, target: Upgrade) -> None:
        _unpark(target)


def _unpark(target: Upgrade) -> None:
    target.old.start()
    with target.old.connect() as session:
        metadata.unpark(session, target.journal.undo)
    target.old.stop()


class Seal(UpgradeStep):
    code = "CITUS_UPGRADE_SEAL"
    hazard = Hazard(Effect.DESTROYS_DATA, "Hard links need a verified backup, which gets a restore point first.")

    def describe(self) -> str:
        return f"pass the point of no return: with hard links, PostgreSQL {self.old} can no longer use its data"

    def apply(self, target: Upgrade) -> None:
        target.save(progress="sealed")


class Finish(UpgradeStep):
    code = "CITUS_UPGRADE_FINISH"

    def describe(self) -> str:
        return f"start PostgreSQL {self.new} without clients, run citus_finish_pg_upgrade() and compare the metadata"

    def apply(self, target: Upgrade) -> None:
        target.new.start()
        with target.new.connect() as session:
            metadata.restore(session)
            found = metadata.compute_checksums(session)
        if changed := [name for name, value in target.journal.checksums.items() if found.get(name) != value]:
            raise Failed(Finding("CITUS_UPGRADE_MISMATCH", f"the upgrade has changed the {', the '.join(changed)}"))


class Verify(UpgradeStep):
    code = "CITUS_UPGRADE_VERIFY"

    def describe(self) -> str:
        return "check that all nodes reach each other and have their shards"

    def apply(self, target: Upgrade) -> None:
        hosts = map_endpoints_to_hosts(target.spec.nodes)

        def find_problems() -> list[Finding]:
            return [each for each in cluster.find_health_problems(target.new.where, hosts) if each.is_critical]

        if problems := wait.until_empty(find_problems, VERIFY_SECONDS):
            raise Refused(*problems)


class Commit(UpgradeStep):
    code, hazard = (
        "CITUS_UPGRADE_COMMIT",
        Hazard(Effect.DESTROYS_DATA, "All nodes are verified, and the old data is kept."),
    )

    def describe(self) -> str:
        return f"replace PostgreSQL {self.old} with {self.new}"

    def apply(self, target: Upgrade) -> None:
        target.save(progress="committed")
        services.retire_old(target)
        if target.keeps_path and not fs.exists(target.kept_data_dir):
            fs.rename(target.old.data_dir, target.kept_data_dir)
        if fs.exists(target.new.data_dir):
            target.new.stop()
            # Debian keeps these in /etc.
            for name in ("postgresql.conf", "pg_hba.conf", "pg_ident.conf"):
                fs.unlink(f"{target.new.data_dir}/{name}", missing_ok=True)
            fs.rename(target.new.data_dir, target.spec.node.data_dir.rstrip("/"))
        if target.journal.is_primary:
            services.start_new(target)
        target.save(progress="active")


class Analyze(UpgradeStep):
    code = "CITUS_UPGRADE_ANALYZE"

    def describe(self) -> str:
        return "collect the planner's statistics"

    def apply(self, target: Upgrade) -> None:
        """A first pass with small samples gives the planner something soon. No table may delay the standbys."""
        with target.new.connect() as session:
            databases = session.fetch_column(str, DATABASES)
        failed: dict[str, set[str]] = {}
        for samples, database in itertools.product(("1", "DEFAULT"), databases):
            with target.new.connect(database) as session:
                session.execute(f"SET default_statistics_target = {samples}; SET lock_timeout = '5s'")
                for table in session.fetch_column(str, _TABLES):
                    try:
                        session.execute(f"ANALYZE {table}")
                    except client.Error as error:
                        failed.setdefault(client.format_error(error), set()).add(table)
        remedy = "Run ANALYZE later. From PostgreSQL 17, a function in an index may need its own SET search_path"
        for reason, tables in failed.items():
            others = f" and {len(tables) - 1} more tables or shards" if len(tables) > 1 else ""
            problem = f"cannot analyze {min(tables)}{others}: {reason}"
            target.notes.append(Finding("CITUS_UPGRADE_ANALYZE_FAILED", problem, remedy).as_warning())


class UpgradeStanza(UpgradeStep):
    code = "CITUS_UPGRADE_STANZA"

    def describe(self) -> str:
        return "resume WAL archiving with pgbackrest stanza-upgrade"

    def apply(self, target: Upgrade) -> None:
        if target.backups:
            target.backups.run_backup_operation("stanza", JobResult, StanzaRequest(upgrade=True))


class DeleteOld(UpgradeStep):
    code = "CITUS_UPGRADE_DELETE_OLD"
    hazard = Hazard(Effect.DESTROYS_DATA, "Hard links need a verified backup, and the new primaries serve clients.")

    def describe(self) -> str:
        return f"delete the standby's data of PostgreSQL {self.old}, to make room for a new copy"

    def apply(self, target: Upgrade) -> None:
        # The path comes from a file that this user can write.
        with fs.as_user(SUPERUSER):
            for path in fs.glob(f"{target.kept_data_dir}/*"):
                fs.rmtree(path)


class End(UpgradeStep):
    code = "CITUS_UPGRADE_END"

    def describe(self) -> str:
        return "delete the upgrade's temporary files"

    def apply(self, target: Upgrade) -> None:
        target.remove_work_directory()
        write_journal(target.journal_path, None)


class Undo(UpgradeStep):
    code, hazard = "CITUS_UPGRADE_UNDO", Hazard(Effect.DESTROYS_DATA, "No client has used the new version.")

    def describe(self) -> str:
        return f"discard the data of PostgreSQL {self.new}, and reverse citus_prepare_pg_upgrade()"

    def apply(self, target: Upgrade) -> None:
        old = target.old
        # This frees the space of the new cluster, which may have filled the disk.
        target.create_work_directory()
        old.stop()
        # pg_upgrade --link renames this file, so that nobody starts both versions.
        if fs.exists(f"{old.data_dir}/global/pg_control.old"):
            fs.rename(f"{old.data_dir}/global/pg_control.old", f"{old.data_dir}/global/pg_control")
        if target.journal.checksums:
            _unpark(target)
        target.save(progress="stopping", undo=[], checksums={})


class StartOld(UpgradeStep):
    code = "UNIT_START"

    def describe(self) -> str:
        return f"start PostgreSQL {self.old} again"

    def apply(self, target: Upgrade) -> None:
        services.start_old(target)
