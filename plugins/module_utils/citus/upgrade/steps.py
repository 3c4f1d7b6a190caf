"""The steps of a major upgrade on one node. A rerun can repeat each step from Seal on, and each step of a rollback."""

from __future__ import annotations

import contextlib
from dataclasses import dataclass
from typing import ClassVar

from ...host import fs, wait
from ...host.errors import Failed, Refused
from ...host.findings import Finding
from ...host.programs import JobResult
from ...host.safety import HARMLESS, Effect, Hazard, Step
from .. import cluster, errors
from ..data_directory import format_timestamp_suffix, read_postmaster_status
from ..restore import journal as restore_journal
from ..restore.points import NamedPointRequest, StanzaRequest
from ..spec import SUPERUSER, map_endpoints_to_hosts
from . import checks, metadata, services, statistics, undo
from .node import Upgrade
from .observe import inspect_databases
from .programs import run_pg_upgrade
from .spec import write_journal

VERIFY_SECONDS, CHECKPOINT_SECONDS = 30, 300
ROLLS_BACK = Hazard(Effect.BLOCKS_WRITES, "The operator has confirmed the outage, and a failure is rolled back.")


@dataclass(frozen=True)
class UpgradeStep(Step[object, object, Upgrade]):
    hazard = HARMLESS
    # Whether the watchdog may kill the node's servers if the step stalls.
    is_watched: ClassVar[bool] = True
    old: str
    new: str


class ServingStep(UpgradeStep):
    """A step during which a server can have clients. Its waits have their own limits."""

    is_watched = False


class StopOld(UpgradeStep):
    code, hazard = "CITUS_UPGRADE_STOP", ROLLS_BACK

    def describe(self) -> str:
        return f"stop PostgreSQL {self.old}, and mask its unit"

    def apply(self, target: Upgrade) -> None:
        if target.journal.is_primary:
            # This only shortens the shutdown. The watchdog would take the clients' work for its progress.
            with target.old.connect("postgres") as session, contextlib.suppress(errors.Error):
                session.execute(f"SET statement_timeout = '{CHECKPOINT_SECONDS}s'")
                session.execute("CHECKPOINT")
        target.create_work_directory()
        target.write_new_settings()
        target.save(progress="stopping")
        services.stop_old(target)
        target.save(progress="closed")
        target.old.stop()
        if target.journal.is_primary == fs.exists(f"{target.old.data_dir}/standby.signal"):
            target.save(is_primary=not target.journal.is_primary)
            raise Failed(Finding("CITUS_UPGRADE_FAILOVER", "the group had a failover while it was being stopped"))


class StopUpgraded(ServingStep):
    code = "CITUS_UPGRADE_STOP"
    hazard = Hazard(Effect.DESTROYS_DATA, "The operator has confirmed the loss of later writes, and the data is kept.")

    def describe(self) -> str:
        return f"stop PostgreSQL {self.old}, whose writes are missing from the data of {self.new}"

    def apply(self, target: Upgrade) -> None:
        target.create_work_directory()
        target.save()
        services.stop_old(target)
        target.old.stop()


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
            metadata.park(session, lambda statements: target.save(undo=statements, checksums=checksums))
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
        # That has recreated functions, with the default privileges.
        metadata.repair_access(session, target.spec.node)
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
            metadata.repair_access(session, target.spec.node)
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


class Commit(ServingStep):
    code, hazard = (
        "CITUS_UPGRADE_COMMIT",
        Hazard(Effect.DESTROYS_DATA, "All nodes are verified, and the old data is kept."),
    )

    def describe(self) -> str:
        return f"replace PostgreSQL {self.old} with {self.new}"

    def apply(self, target: Upgrade) -> None:
        target.save(progress="committed")
        if fs.exists(target.old_config_dir):
            services.retire_old(target)
        # The directories that the last restore has recorded are of no use to the new version.
        restore_journal.discard_progress(target.spec.restore_state, restore_journal.Journal())
        if target.journal.is_undo:
            undo.swap_versions(target)
        elif target.keeps_path and not fs.exists(target.kept_data_dir):
            fs.rename(target.old.data_dir, target.kept_data_dir)
        if fs.exists(target.new.data_dir):
            with target.watch(is_serving=True):
                target.new.stop()
            # Debian keeps these in /etc.
            for name in ("postgresql.conf", "pg_hba.conf", "pg_ident.conf"):
                fs.unlink(f"{target.new.data_dir}/{name}", missing_ok=True)
            fs.rename(target.new.data_dir, target.spec.node.data_dir.rstrip("/"))
        if target.journal.is_primary:
            services.start_new(target)
        else:
            services.configure_new(target)
        if target.journal.is_undo:
            undo.set_aside(target.old_config_dir)
        target.save(progress="active")


class CopyStandby(ServingStep):
    code = "CITUS_STANDBY_CLONE"

    def describe(self) -> str:
        return f"start PostgreSQL {self.new} as a standby, with a copy of the primary's data"

    def apply(self, target: Upgrade) -> None:
        node = target.spec.node
        if node.patroni and node.host in node.patroni.members:  # It may have been removed before a rerun.
            services.start_new(target)


class Analyze(ServingStep):
    code = "CITUS_UPGRADE_ANALYZE"

    def describe(self) -> str:
        return "collect the planner's statistics, unless this is a standby"

    def apply(self, target: Upgrade) -> None:
        # A standby may have been removed, or its copy may have failed.
        if not target.journal.is_primary and read_postmaster_status(target.spec.node.data_dir) != "ready":
            return
        target.create_work_directory()
        target.notes += statistics.collect(target.new)


class UpgradeStanza(ServingStep):
    code = "CITUS_UPGRADE_STANZA"

    def describe(self) -> str:
        return "resume WAL archiving with pgbackrest stanza-upgrade"

    def apply(self, target: Upgrade) -> None:
        if target.backups:
            target.backups.run_backup_operation("stanza", JobResult, StanzaRequest(upgrade=True))


class DeleteOld(ServingStep):
    code = "CITUS_UPGRADE_DELETE_OLD"
    hazard = Hazard(Effect.DESTROYS_DATA, "Hard links need a verified backup, and the new primaries serve clients.")

    def describe(self) -> str:
        return f"delete the standby's data of PostgreSQL {self.old}, to make room for a new copy"

    def apply(self, target: Upgrade) -> None:
        # The path comes from a file that this user can write.
        with fs.as_user(SUPERUSER):
            for path in fs.glob(f"{target.kept_data_dir}/*"):
                fs.rmtree(path)


class End(ServingStep):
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


class StartOld(ServingStep):
    code = "UNIT_START"

    def describe(self) -> str:
        return f"start PostgreSQL {self.old} again"

    def apply(self, target: Upgrade) -> None:
        services.start_old(target)
