"""Find the reasons why a node cannot be upgraded, and estimate the outage. Does no I/O."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace

from ...host.findings import Finding, Severity
from ...host.formatting import format_pg_size, join_names
from ...host.quoting import format_extra_variable, quote_identifier
from .. import unlogged
from .observe import DatabaseFacts, UpgradeState
from .spec import UpgradeSpec

# For the catalogs and the WAL of the new cluster and of the rehearsal.
SPARE_BYTES = 1 << 30
VERIFIED_WITHIN_HOURS = 24
# The estimate's assumptions: the speed of the disk and the network, and the time to stop and start the services.
COPY_BYTES_PER_SECOND, SERVICE_SECONDS, PATRONI_SECONDS = 100 << 20, 25, 25
# With these problems, the rehearsal would fail, fill the disk, run the application's code or leave its copy.
PREVENT_REHEARSAL = (
    *("CITUS_DISK_SPACE_INSUFFICIENT", "CITUS_UNTRUSTED_CODE", "CITUS_UPGRADE_NAME_RESERVED"),
    *("CITUS_UPGRADE_TABLESPACES", "CITUS_UPGRADE_DATA_DIR_UNUSABLE", "CITUS_UPGRADE_CATALOG_OBJECTS"),
)


def find_problems(spec: UpgradeSpec, state: UpgradeState, now: float) -> Iterator[Finding]:
    """Yield all obstacles on a node that serves clients. `now` is the Unix time."""
    node = spec.node
    yield from (each for each in state.health if each.is_critical or each.code == "CITUS_METADATA_NOT_SYNCED")
    if state.unknown_nodes:
        problem = f"the inventory omits {join_names(state.unknown_nodes)}, which would keep the old version"
        yield Finding("CITUS_NODE_NOT_IN_INVENTORY", problem, "Add these nodes to the inventory, or remove them first")
    if not state.is_target_free:
        problem = f"{node.data_dir} is a mount point or a link, or is in the old data directory or contains it"
        remedy = "Set citus_data_dir to a new directory outside the old one"
        yield Finding("CITUS_UPGRADE_DATA_DIR_UNUSABLE", problem, remedy)
    elif state.leftover:
        problem = f"the upgrade must create {state.leftover}, which exists, perhaps from an earlier upgrade"
        yield Finding("CITUS_UPGRADE_DATA_DIR_UNUSABLE", problem, "Move that directory away")
    if state.outdated_files:
        problem = f"the old version's configuration directory is named in {join_names(state.outdated_files)}"
        remedy = "Use a relative path for an include, and move other files out of that directory"
        yield Finding("CITUS_UPGRADE_OLD_PATH", problem, remedy)
    for source, target in state.outdated_drop_ins.items():
        problem = f"{source} names a path or a unit of the old version"
        yield Finding("CITUS_UPGRADE_OLD_PATH", problem, f"Create {target} with the lines for the new version")
    needed = SPARE_BYTES + (0 if spec.link else state.data_bytes)
    if state.free_bytes < needed:
        problem = f"{node.data_dir} has {format_pg_size(state.free_bytes)} free, but needs {format_pg_size(needed)}"
        remedy = "Add disk space" + ("" if spec.link else ", or use hard links with -e citus_upgrade_link=true")
        yield Finding("CITUS_DISK_SPACE_INSUFFICIENT", problem, remedy)
    if state.is_primary:
        yield from find_database_problems(spec, state.database)
        yield from _find_missing_extensions(spec, state)
        yield from _find_link_problems(spec, state, now) if spec.link else ()


def find_database_problems(spec: UpgradeSpec, facts: DatabaseFacts) -> Iterator[Finding]:
    """Yield the obstacles that clients can also create after the rehearsal."""
    database = spec.node.database.name
    if facts.citus_version.partition("-")[0] != spec.citus_series:
        problem = f"the Citus extension has version {facts.citus_version}, but citus_version is {spec.citus_series}"
        remedy = (
            "Upgrade Citus and PostgreSQL in separate runs, with a Citus version that supports both PostgreSQL versions"
        )
        yield Finding("CITUS_UPGRADE_CITUS_DIFFERS", problem, remedy)
    if others := [name for name, each in facts.extensions.items() if "citus" in each and name != database]:
        problem = f"Citus is also installed in {join_names(others)}, whose metadata the upgrade would lose"
        yield Finding("CITUS_UPGRADE_OTHER_DATABASE", problem, "Dump and drop these databases")
    if facts.transactions:
        problem = f"pg_upgrade cannot keep the prepared transactions {join_names(facts.transactions)}"
        yield Finding("CITUS_UPGRADE_PREPARED_TRANSACTIONS", problem, "Run COMMIT PREPARED or ROLLBACK PREPARED")
    if facts.is_moving_shards:
        remedy = "Wait for it, or cancel it with cistern.core.citus_rebalance -e citus_rebalance_stop=true"
        yield Finding("CITUS_SHARD_MOVE_RUNNING", "a rebalance is running", remedy)
    if facts.slots:
        problem = f"logical replication would lose its position: {join_names(facts.slots)}"
        remedy = "Let the consumers catch up. Drop the slots and subscriptions, and create them again after the upgrade"
        yield Finding("CITUS_UPGRADE_LOGICAL_REPLICATION", problem, remedy)
    yield from _find_unlogged_tables(spec, facts)
    if facts.tablespaces:
        problem = f"the upgrade does not support the tablespaces {join_names(facts.tablespaces)}"
        yield Finding("CITUS_UPGRADE_TABLESPACES", problem, "Move their objects to pg_default, and drop them")
    for name, statements in facts.catalog_moves.items():
        problem = f"pg_upgrade would lose the objects that were created in pg_catalog of {quote_identifier(name)}"
        # Each primary reports its own objects, whether or not Citus has distributed them.
        script = "; ".join(["SET citus.enable_ddl_propagation = off", *statements])
        remedy = f"Run in that database on this node, as postgres: {script};"
        yield Finding("CITUS_UPGRADE_CATALOG_OBJECTS", problem, remedy)
    if facts.reserved_names:
        problem = f"Citus needs these names for the upgrade: {join_names(facts.reserved_names)}"
        yield Finding("CITUS_UPGRADE_NAME_RESERVED", problem, "Rename or drop these objects")
    if not facts.has_public_schema:
        problem = "Citus keeps its metadata in the schema public during the upgrade, and it does not exist"
        yield Finding("CITUS_UPGRADE_NAME_RESERVED", problem, "Run CREATE SCHEMA public")
    if facts.untrusted_code and f"{database}-functions" not in spec.node.confirm:
        problem = f"pg_upgrade can run the application's functions as the superuser: {'; '.join(facts.untrusted_code)}"
        option = format_extra_variable("cistern_confirm", f"{database},{database}-functions")
        yield Finding(
            "CITUS_UNTRUSTED_CODE", problem, f"Review them and the ones that they call, and rerun with {option}"
        )


def _find_unlogged_tables(spec: UpgradeSpec, facts: DatabaseFacts) -> Iterator[Finding]:
    database, confirmed = spec.node.database, spec.node.confirm
    needed = unlogged.select_needed(facts.unlogged, database.disposable_tables)
    for risk in unlogged.find_risks(needed, spec.node.host, database.name):
        if risk.target not in confirmed:
            yield replace(risk, target=",".join(dict.fromkeys([*confirmed, database.name, str(risk.target)]))).finding


def _find_missing_extensions(spec: UpgradeSpec, state: UpgradeState) -> Iterator[Finding]:
    used = {name for names in state.database.extensions.values() for name in names}
    if state.available is not None and (missing := sorted(used - {*state.available})):
        problem = f"PostgreSQL {spec.node.version} lacks the extensions {join_names(missing)}"
        remedy = "List each in citus_extensions with a `package` that contains {postgresql}, or drop it"
        yield Finding("CITUS_EXTENSION_UNAVAILABLE", problem, remedy)


def _find_link_problems(spec: UpgradeSpec, state: UpgradeState, now: float) -> Iterator[Finding]:
    if not state.can_link:
        problem = f"hard links need {spec.node.data_dir} on the file system of the old data directory"
        yield Finding("CITUS_UPGRADE_DATA_DIR_UNUSABLE", problem, "Change citus_data_dir, or omit citus_upgrade_link")
    if now - state.backup.verified_at > VERIFIED_WITHIN_HOURS * 3600:
        problem = f"hard links need a backup that was verified in the last {VERIFIED_WITHIN_HOURS} hours"
        remedy = "Set citus_backup with the old version, or omit citus_upgrade_link"
        if spec.backup:
            remedy = f"Run on {spec.node.host}: systemctl start {spec.backup.unit}@verify"
        yield Finding("CITUS_UPGRADE_BACKUP_REQUIRED", problem, remedy)


def describe_outlook(spec: UpgradeSpec, state: UpgradeState, rehearsed_seconds: float | None) -> Iterator[Finding]:
    """Yield notes about a primary's outage and backup. `rehearsed_seconds` is the time that its schema has needed."""
    seconds = SERVICE_SECONDS + (PATRONI_SECONDS if spec.node.patroni else 0) + (rehearsed_seconds or 0)
    seconds += 0 if spec.link else state.data_bytes / COPY_BYTES_PER_SECOND
    method = "linked" if spec.link else f"copied at an assumed {format_pg_size(COPY_BYTES_PER_SECOND)}/s"
    text = f"expect an outage of about {seconds:.0f} s, with {format_pg_size(state.data_bytes)} {method}"
    text += ", plus the time for the schema, which only the rehearsal measures" if rehearsed_seconds is None else ""
    yield Finding("CITUS_UPGRADE_OUTAGE", text, severity=Severity.NOTE)
    if (patroni := spec.node.patroni) and (standbys := len(patroni.members) - 1):
        # All standbys read from the primary at the same time, also with hard links.
        seconds = PATRONI_SECONDS + standbys * state.data_bytes / COPY_BYTES_PER_SECOND
        text = (
            f"after the outage, expect about {seconds:.0f} s without failover in this group, until a standby is copied"
        )
        if patroni.settings.synchronous_mode and patroni.settings.synchronous_mode_strict:
            text += ". With synchronous_mode_strict, commits also wait for that long"
        yield Finding("CITUS_UPGRADE_NO_FAILOVER", text, severity=Severity.NOTE)
    if state.backup.newest:
        text = f"the backup {state.backup.newest} precedes the upgrade, with a restore point after the last write"
        yield Finding("CITUS_UPGRADE_BACKUP", text, severity=Severity.NOTE)
    else:
        text = "no backup is known on this node, so the old data directory may be the only way back"
        yield Finding("CITUS_UPGRADE_BACKUP", text, severity=Severity.WARNING)
