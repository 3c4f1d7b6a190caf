"""Find a node's old database cluster, and inspect it for obstacles to an upgrade. Read-only."""

from __future__ import annotations

import json
import os
from dataclasses import dataclass, field, replace

from ...host import fs, records
from ...host.errors import Refused
from ...host.findings import Finding
from .. import client, cluster, errors, unlogged
from ..catalog_objects import find_catalog_objects
from ..data_directory import inspect_data_directory, is_mount_point
from ..patroni import api
from ..spec import map_endpoints_to_hosts
from . import operator_files
from .node import Upgrade

DATABASES = "SELECT datname::text FROM pg_database WHERE datallowconn"
_TRANSACTIONS = "SELECT gid FROM pg_prepared_xacts WHERE NOT (%s AND starts_with(gid, 'citus_'))"
_SLOTS = """SELECT 'slot ' || slot_name FROM pg_replication_slots WHERE slot_type = 'logical'
UNION ALL SELECT 'subscription ' || subname FROM pg_subscription"""
_TABLESPACES = "SELECT spcname::text FROM pg_tablespace WHERE spcname !~ '^pg_'"
# Citus's functions for an upgrade overwrite or trust these names. One of its tables is created only if it is missing.
_RESERVED_NAMES = """
SELECT 'public.' || quote_ident(name) FROM (
    SELECT relname, relnamespace FROM pg_class UNION SELECT typname, typnamespace FROM pg_type) found (name, schema)
WHERE schema = to_regnamespace('public') AND name ~ '^pg_dist_'
UNION ALL SELECT oid::regprocedure::text FROM pg_proc
WHERE proname = 'array_cat_agg' AND pronamespace <> 'pg_catalog'::regnamespace"""


@dataclass(frozen=True)
class DatabaseFacts:
    """The objects of a running primary that pg_upgrade or Citus cannot carry over."""

    transactions: list[str] = field(default_factory=list)
    slots: list[str] = field(default_factory=list)
    tablespaces: list[str] = field(default_factory=list)
    reserved_names: list[str] = field(default_factory=list)
    untrusted_code: list[str] = field(default_factory=list)
    unlogged: list[str] = field(default_factory=list)
    is_moving_shards: bool = False
    has_public_schema: bool = True
    citus_version: str = ""
    # {database: its extensions}
    extensions: dict[str, list[str]] = field(default_factory=dict)
    # {database: the statements that move the users' objects out of pg_catalog}
    catalog_moves: dict[str, list[str]] = field(default_factory=dict)


@dataclass(frozen=True)
class _Backup:
    label: str


@dataclass(frozen=True)
class BackupFacts:
    """Some fields of the backup jobs' state."""

    verified_at: float = 0
    backups: list[object] = field(default_factory=list)

    @property
    def newest(self) -> str:
        return records.load(_Backup, self.backups[-1], ignore_unknown=True).label if self.backups else ""


@dataclass(frozen=True)
class UpgradeState:
    is_primary: bool
    data_bytes: int
    free_bytes: int
    # Empty on a standby.
    database: DatabaseFacts = DatabaseFacts()
    backup: BackupFacts = BackupFacts()
    # The extensions that the new version has, or None if it is not installed.
    available: list[str] | None = None
    # Whether the new data directory can be created by renaming another one, and can share files with the old one.
    is_target_free: bool = True
    can_link: bool = True
    # A directory that the upgrade would create, but that has files or exists already.
    leftover: str = ""
    # The operator's files that name the old version's configuration directory.
    outdated_files: list[str] = field(default_factory=list)
    # {drop-in that names the old version: the path at which the new version needs its own}
    outdated_drop_ins: dict[str, str] = field(default_factory=dict)
    # The members of Patroni and of the Citus cluster that the inventory omits.
    unknown_nodes: list[str] = field(default_factory=list)
    # Only the coordinator has these.
    health: list[Finding] = field(default_factory=list)


def observe_upgrade(node: Upgrade) -> UpgradeState:
    """Inspect the old version while it serves clients. Raises Refused if it is not running."""
    spec, target = node.spec.node, node.spec.node.data_dir.rstrip("/")
    try:
        with node.old.connect("postgres") as session:
            is_primary = not session.is_in_recovery()
            size = session.fetch_value(int, "SELECT sum(pg_database_size(oid))::bigint FROM pg_database")
    except (errors.Absent, errors.Error) as error:
        problem = f"PostgreSQL {node.journal.old_version} accepts no queries: {errors.format_error(error)}"
        remedy = f"Repair it with postgresql_version: '{node.journal.old_version}'"
        raise Refused(Finding("CITUS_NODE_UNREACHABLE", problem, remedy)) from error
    created = node.kept_data_dir if node.keeps_path else target
    is_occupied = fs.exists(created) if node.keeps_path else inspect_data_directory(created).has_files
    # Deleting the old data directory must not delete the new one, and the other way round.
    paths = [fs.realpath(target), fs.realpath(node.old.data_dir)]
    is_nested = not node.keeps_path and os.path.commonpath(paths) in paths
    controls = fs.glob(f"{node.share_dir}/extension/*.control")
    members = api.list_registered_members(node.old_patroni_config) if spec.patroni else []
    hosts = map_endpoints_to_hosts(node.spec.nodes)
    state = UpgradeState(
        is_primary=is_primary,
        data_bytes=size,
        free_bytes=fs.read_free_bytes(node.runner.work),
        available=[os.path.basename(path).removesuffix(".control") for path in controls] or None,
        is_target_free=not (is_nested or fs.islink(target) or is_mount_point(target)),
        leftover=created if is_occupied else "",
        can_link=fs.statvfs(node.runner.work).f_fsid == fs.statvfs(node.old.data_dir).f_fsid,
        outdated_files=operator_files.find_references(node.old_config_dir, spec),
        outdated_drop_ins=operator_files.find_outdated_drop_ins(node.journal.old_version, spec),
        unknown_nodes=[each.member for each in members if each.member not in hosts.values()],
    )
    if not is_primary:
        return state
    state = replace(state, database=inspect_databases(node, is_serving=True), backup=_read_backup_facts(node))
    with node.old.connect() as session:
        if cluster.read_local_node(session).group:
            return state
        unknown_nodes = [endpoint for endpoint in cluster.read_nodes(session) if endpoint not in hosts]
    health = cluster.find_health_problems(node.old.where, hosts)
    return replace(state, unknown_nodes=[*state.unknown_nodes, *unknown_nodes], health=health)


def inspect_databases(node: Upgrade, is_serving: bool) -> DatabaseFacts:
    """While clients are connected, Citus's own prepared transactions are normal. They are completed later."""
    with node.old.connect() as session:
        facts = DatabaseFacts(
            transactions=session.fetch_column(str, _TRANSACTIONS, [is_serving]),
            slots=session.fetch_column(str, _SLOTS),
            tablespaces=session.fetch_column(str, _TABLESPACES),
            reserved_names=session.fetch_column(str, _RESERVED_NAMES),
            untrusted_code=cluster.find_code_in_definitions(session),
            unlogged=unlogged.list_used_tables(session) if node.spec.node.patroni else [],
            is_moving_shards=bool(cluster.find_rebalance_job(session)),
            has_public_schema=session.fetch_value(bool, "SELECT to_regnamespace('public') IS NOT NULL"),
            citus_version=client.read_citus_version(session) or "",
        )
        databases = session.fetch_column(str, DATABASES)
    for name in databases:
        with node.old.connect(name) as session:
            facts.extensions[name] = session.fetch_column(str, "SELECT extname::text FROM pg_extension")
            if objects := find_catalog_objects(session):
                facts.catalog_moves[name] = [each.statement for each in objects]
    return facts


def _read_backup_facts(node: Upgrade) -> BackupFacts:
    text = fs.read_text_or_empty(f"{node.spec.backup.state}/facts.json") if node.spec.backup else ""
    facts = records.load(BackupFacts, json.loads(text or "{}"), ignore_unknown=True)
    # A test restore from before an earlier upgrade has verified a backup of another version.
    is_current = facts.verified_at >= fs.stat(f"{node.old.data_dir}/PG_VERSION").st_mtime
    return facts if is_current else replace(facts, verified_at=0)
