"""Decide whether a run upgrades the cluster to another major version of PostgreSQL, and whether it may. Pure."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Sequence

from ...module_utils.citus.inspection.spec import NodeDrift
from ...module_utils.citus.server.identity import InstalledCluster
from ...module_utils.citus.upgrade.plan import select_stage
from ...module_utils.citus.upgrade.spec import Stage
from ...module_utils.host.findings import Finding
from .groups import Reports, split_into_groups
from .spec import Node


def format_command(database: str, is_undo: bool = False) -> str:
    option = " -e citus_upgrade_undo=true" if is_undo else ""
    return f"cistern.core.citus_upgrade -e cistern_target={database}{option} -e cistern_confirm={database}"


def find_old_cluster(node: Node, report: NodeDrift) -> InstalledCluster | None:
    """Return the node's database cluster if it has an older version than the inventory."""
    older = (each for each in report.other_clusters if int(each.version) < int(node.postgresql_version))
    return next((each for each in older if each.cluster == node.cluster), None)


def find_newer_cluster(node: Node, report: NodeDrift) -> InstalledCluster | None:
    newer = (each for each in report.other_clusters if int(each.version) > int(node.postgresql_version))
    return next((each for each in newer if each.cluster == node.cluster), None)


def find_stage(nodes: Sequence[Node], reports: Reports, is_undo: bool = False) -> Stage:
    """Return the stage at which citus_upgrade continues, or "" if the major version is the inventory's."""
    inspected = [(node, reports[node.host]) for node in nodes if node.host in reports]
    journals = [(node, report.upgrade) for node, report in inspected if report.upgrade]
    if any(each.is_undo and each.progress != "active" for _node, each in journals) or (
        is_undo and any(find_newer_cluster(*each) for each in inspected)
    ):
        return "undo"
    # Only the follow-up of an earlier upgrade may be missing, and runs have done its essential parts.
    progress = [
        each.progress
        for node, each in journals
        if each.new_version == node.postgresql_version or each.progress != "active"
    ]
    return select_stage(progress) if progress or any(find_old_cluster(*each) for each in inspected) else ""


def refuse_other_runs(nodes: Sequence[Node], reports: Reports, is_upgrading: bool) -> Iterator[Finding]:
    """Yield an error if an upgrade is unfinished, unless this run continues it."""
    for node in nodes:
        journal = reports[node.host].upgrade if node.host in reports else None
        if (
            journal
            and journal.progress != "active"
            and not (is_upgrading and journal.new_version == node.postgresql_version)
        ):
            problem = f"the upgrade of {node.host} to PostgreSQL {journal.new_version} is unfinished"
            remedy = f"With postgresql_version: '{journal.new_version}', run {format_command(node.database)}"
            yield Finding("CITUS_UPGRADE_IN_PROGRESS", problem, f"{remedy}, which finishes it or rolls it back")
            return


def refuse_undo(node: Node) -> Finding:
    problem = f"no node has a later version than postgresql_version, which is {node.postgresql_version}"
    return Finding("CITUS_UNDO_UNSAFE", problem, "Set it to the version before the upgrade", "citus_upgrade_undo")


def validate(nodes: Sequence[Node], reports: Reports, stage: Stage, confirmed: Collection[str]) -> Iterator[Finding]:
    """Yield the reasons why citus_upgrade cannot run this stage."""
    database = nodes[0].database
    if database not in confirmed:
        problem = (
            f"the upgrade to PostgreSQL {nodes[0].postgresql_version} stops all nodes of {database} for some minutes"
        )
        if stage == "undo":
            problem = f"going back stops all nodes of {database}, and loses every write since the upgrade"
        remedy = f"See docs/citus/major-upgrade.md, and run {format_command(database, stage == 'undo')}"
        yield Finding("CITUS_UPGRADE_UNCONFIRMED", problem, remedy)
    # A machine that is lost for good must not keep the others stopped.
    lost = () if stage == "begin" else confirmed
    if excluded := [node.host for node in nodes if node.host not in reports and node.host not in lost]:
        problem = f"excludes {', '.join(excluded)}, but all nodes must have the same major version"
        if_lost = (
            "replace it first, with the old postgresql_version, which the other nodes run"
            if stage == "begin"
            else f"confirm that with -e cistern_confirm={','.join([database, *excluded])}"
        )
        yield Finding("CITUS_TARGET_EXCLUDED", problem, f"Remove --limit. If a machine is lost, {if_lost}", "--limit")
    for members in split_into_groups(nodes) if stage in ("verify", "activate") and not excluded else ():
        journals = [reports[each.host].upgrade for each in members if each.host in reports]
        # Without hard links, the upgrade must finish on the other nodes before it can be undone.
        if not any(each and (each.is_primary or not each.uses_links) for each in journals):
            problem = (
                f"only the primary of the group of {members[0].host} has the new version's data, and it is missing"
            )
            remedy = "Start that machine, or see the section Use hard links in docs/citus/major-upgrade.md"
            yield Finding("CITUS_PRIMARY_UNKNOWN", problem, remedy)
    for node in nodes if stage in ("begin", "undo") and not excluded else ():
        report = reports.get(node.host)
        if not report or (stage == "undo" and report.upgrade and report.upgrade.is_undo):
            continue
        if reason := _find_other_change(node, report):
            remedy = (
                "Run cistern.core.citus with the old postgresql_version first. Delete removed nodes from the inventory"
            )
            yield Finding("CITUS_UPGRADE_OTHER_CHANGE", f"{node.host} {reason}", remedy)


def _find_other_change(node: Node, report: NodeDrift) -> str:
    """Name a change that the new version would have to apply before it could admit clients."""
    old = find_old_cluster(node, report) or find_newer_cluster(node, report)
    if not old or not node.is_present:
        return "is being added or removed"
    if report.tls.renewal:
        return "needs a new certificate"
    values = {
        "citus_port": (old.port, node.port),
        "citus_database": (old.database, node.database),
        "citus_user": (old.user, node.user),
        "citus_ha": (old.has_patroni, node.has_ha),
    }
    return next(
        (f"has another value for {name}" for name, (current, wanted) in values.items() if current != wanted), ""
    )
