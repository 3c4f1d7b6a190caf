"""The old and the new database cluster of a node that is being upgraded, and their files."""

from __future__ import annotations

import os
from contextlib import AbstractContextManager
from dataclasses import dataclass, field, replace

from ...host import fs
from ...host.facts import read_memory_mb
from ...host.findings import Finding
from ...host.programs import BackupJobRunner
from .. import sandbox
from ..patroni import spec as patroni_spec
from ..server.identity import list_installed_clusters
from ..server.observe import add_settings, read_installed_version
from ..server.spec import ServerSpec, format_config_dir, format_unit_name
from ..spec import SUPERUSER, Connection
from . import operator_files, watchdog
from .programs import Instance, Runner
from .spec import JOURNAL_DIR, Journal, UpgradeSpec, format_journal_path, read_journal, write_journal

# Only the superuser can log in: locally, and from the other nodes.
CLOSED_HBA = f"local all {SUPERUSER} peer\nhostssl all {SUPERUSER} all cert map=citus\n"


@dataclass
class Upgrade:
    """The target of the steps. Until a step has saved `journal`, it only describes the old cluster."""

    spec: UpgradeSpec
    journal: Journal
    journal_path: str
    is_begun: bool
    runner: Runner
    old: Instance
    # Its data directory is in `runner.work` until the upgrade is committed.
    new: Instance
    old_config_dir: str
    # Of the new version.
    share_dir: str
    # The content of pg_hba.conf for both versions, and of Cistern's file in conf.d for the new one.
    closed_hba: str
    settings: str
    notes: list[Finding | str] = field(default_factory=list)

    def save(self, **changes: object) -> None:
        self.journal = replace(self.journal, **changes)  # type: ignore[arg-type]  # the fields have several types
        write_journal(self.journal_path, self.journal)
        self.is_begun = True

    def create_work_directory(self) -> None:
        self.remove_work_directory()
        fs.makedirs(self.runner.work, 0o700, fs.get_owner(SUPERUSER))
        fs.write_text(f"{self.runner.work}/pg_hba.conf", self.closed_hba, 0o600, owner=fs.get_owner(SUPERUSER))

    def write_new_settings(self) -> None:
        """Give the closed server of the new version the inventory's settings and the operator's files."""
        work = self.runner.work
        operator_files.copy(self.old_config_dir, f"{work}/etc", self.spec.node)
        with fs.as_user(SUPERUSER):
            fs.makedirs(f"{work}/etc/conf.d")
            fs.write_text(f"{work}/etc/conf.d/{os.path.basename(self.spec.node.conf.path)}", self.settings, 0o600)
            fs.write_text(f"{work}/postgresql.conf", "include_dir 'etc/conf.d'\n", 0o600)

    def watch(self, is_serving: bool = False) -> AbstractContextManager[None]:
        """Return a context that ends if its work stalls. With `is_serving`, it leaves the old server alone."""
        if is_serving:
            return watchdog.kill_when_stalled(watchdog.Scope(self.runner.work))
        units = [self.old_unit, *([f"{self.spec.backup.unit}@point.service"] if self.spec.backup else [])]
        return watchdog.kill_when_stalled(watchdog.Scope(self.runner.work, self.old.data_dir, units))

    def remove_work_directory(self) -> None:
        """End the programs that use the directory, and delete it with the clusters in it."""
        self.runner.stop_all()
        for path in fs.glob(f"{self.runner.work}/*/postmaster.pid"):
            replace(self.new, data_dir=os.path.dirname(path)).stop("immediate")
        if fs.exists(self.runner.work):
            fs.rmtree(self.runner.work)

    @property
    def keeps_path(self) -> bool:
        """Whether citus_data_dir is the same for both versions."""
        return self.journal.old_data_dir == self.spec.node.data_dir.rstrip("/")

    @property
    def kept_data_dir(self) -> str:
        """The old data directory after the upgrade."""
        suffix = f".postgresql-{self.journal.old_version}" if self.keeps_path else ""
        return self.journal.old_data_dir + suffix

    @property
    def old_unit(self) -> str:
        format_name = patroni_spec.format_unit_name if self.spec.node.patroni else format_unit_name
        return format_name(self.journal.old_version, self.spec.node.cluster)

    @property
    def old_patroni_config(self) -> str:
        return f"/etc/patroni/{self.journal.old_version}-{self.spec.node.cluster}.yml"

    @property
    def backups(self) -> BackupJobRunner | None:
        return BackupJobRunner(self.spec.backup.unit, self.spec.backup.state, "citus") if self.spec.backup else None


def find_kept_data(node: ServerSpec) -> str:
    """Return the data directory that an upgrade from this version has kept, or ""."""
    paths = (node.data_dir.rstrip("/") + suffix for suffix in ("", f".postgresql-{node.version}"))
    return next((path for path in paths if fs.read_text_or_empty(f"{path}/PG_VERSION").strip() == node.version), "")


def is_last_member(node: ServerSpec) -> bool:
    """Whether the node's group has no other member, except those that the operator has confirmed as lost."""
    return not node.patroni or {*node.patroni.members} <= {node.host, *node.confirm}


def _describe_old_cluster(spec: UpgradeSpec) -> Journal | None:
    node = spec.node
    for old in list_installed_clusters():
        if old.cluster == node.cluster and spec.undo and int(old.version) > int(node.version):
            kept = find_kept_data(node)
            is_primary = bool(kept) and (is_last_member(node) or not fs.exists(f"{kept}/standby.signal"))
            return Journal("stopping", old.version, node.version, old.data_dir.rstrip("/"), is_primary, False)
        if old.cluster == node.cluster and int(old.version) < int(node.version):
            is_primary = not fs.exists(f"{old.data_dir}/standby.signal")
            return Journal("stopping", old.version, node.version, old.data_dir.rstrip("/"), is_primary, spec.link)
    return None


def find_upgrade(spec: UpgradeSpec) -> Upgrade | None:
    """Return the node's unfinished or next upgrade, or None if it has no older version."""
    node, path = spec.node, format_journal_path(spec.node.cluster)
    saved = read_journal(path)
    saved = saved if saved and saved.new_version == node.version else None
    if not (journal := saved or _describe_old_cluster(spec)):
        return None
    work, config_dir = f"{node.data_dir.rstrip('/')}.upgrade", format_config_dir(journal.old_version, node.cluster)
    # A hard link cannot cross the mounts that a sandbox makes for separate paths.
    shared = os.path.commonpath([fs.realpath(work), fs.realpath(journal.old_data_dir)])
    writable = sandbox.resolve_writable_paths(work, [shared, journal.old_data_dir, *(node.writable_paths or [])])
    runner = Runner(
        f"cistern-citus-upgrade-{node.cluster}", work, writable, f"{JOURNAL_DIR}/citus-upgrade-{node.cluster}.log"
    )
    desired = add_settings(node, read_memory_mb(), len(os.sched_getaffinity(0)), read_installed_version(node.version))
    access = {"hba_file": f"{work}/pg_hba.conf", "ident_file": f"{config_dir}/pg_ident.conf"}

    def describe(version: str, data_dir: str, **own: str) -> Instance:
        where = Connection(node.database.name, node.port)
        return Instance(runner, f"/usr/lib/postgresql/{version}/bin", data_dir, where, {**access, **own})

    return Upgrade(
        spec=spec,
        journal=journal,
        journal_path=path,
        is_begun=saved is not None,
        runner=runner,
        old=describe(journal.old_version, journal.old_data_dir, config_file=f"{config_dir}/postgresql.conf"),
        new=describe(node.version, f"{work}/data", config_file=f"{work}/postgresql.conf", archive_mode="off"),
        old_config_dir=config_dir,
        share_dir=f"/usr/share/postgresql/{node.version}",
        closed_hba=CLOSED_HBA,
        settings=desired.conf.text or "",
    )
