"""The old and the new database cluster of a node that is being upgraded, and their files."""

from __future__ import annotations

import os
from dataclasses import dataclass, field, replace

from ...host import fs
from ...host.facts import read_memory_mb
from ...host.findings import Finding
from ...host.programs import BackupJobRunner
from .. import sandbox
from ..server.identity import list_installed_clusters
from ..server.observe import add_settings, read_installed_version
from ..server.spec import format_config_dir
from ..spec import SUPERUSER, Connection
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
    # Of the new version.
    share_dir: str
    # {name in `runner.work`: content}
    files: dict[str, str]
    notes: list[Finding | str] = field(default_factory=list)

    def save(self, **changes: object) -> None:
        self.journal = replace(self.journal, **changes)  # type: ignore[arg-type]  # the fields have several types
        write_journal(self.journal_path, self.journal)
        self.is_begun = True

    def create_work_directory(self) -> None:
        self.remove_work_directory()
        fs.makedirs(self.runner.work, 0o700, fs.get_owner(SUPERUSER))
        for name, text in self.files.items():
            fs.write_text(f"{self.runner.work}/{name}", text, 0o600, owner=fs.get_owner(SUPERUSER))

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
    def old_config_dir(self) -> str:
        return format_config_dir(self.journal.old_version, self.spec.node.cluster)

    @property
    def old_patroni_config(self) -> str:
        return f"/etc/patroni/{self.journal.old_version}-{self.spec.node.cluster}.yml"

    @property
    def backups(self) -> BackupJobRunner | None:
        return BackupJobRunner(self.spec.backup.unit, self.spec.backup.state, "citus") if self.spec.backup else None


def read_operator_settings(config_dir: str, own_name: str) -> dict[str, str]:
    """Return {name: content} of the files in conf.d that Cistern has not written."""
    with fs.as_user(SUPERUSER):
        found = {os.path.basename(path): fs.read_text_or_empty(path) for path in fs.glob(f"{config_dir}/conf.d/*.conf")}
    return {name: text for name, text in found.items() if name != own_name}


def _describe_old_cluster(spec: UpgradeSpec) -> Journal | None:
    node = spec.node
    for old in list_installed_clusters():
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
    own_name = os.path.basename(node.conf.path)
    settings = {**read_operator_settings(config_dir, own_name), own_name: desired.conf.text or ""}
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
        share_dir=f"/usr/share/postgresql/{node.version}",
        files={"pg_hba.conf": CLOSED_HBA, "postgresql.conf": "\n".join(settings[name] for name in sorted(settings))},
    )
