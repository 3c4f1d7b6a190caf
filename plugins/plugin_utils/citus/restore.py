"""Select the restore point for a cluster and the base backup for each node. Pure."""

from __future__ import annotations

import itertools
from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field, replace
from datetime import timedelta

from ...module_utils.backup.citus.base_backup import (
    find_base_backup,
    find_missing_wal,
    find_restore_points_after_size_drop,
    select_usable_points,
)
from ...module_utils.backup.errors import BackupFailed
from ...module_utils.backup.shrink import SizeDrop
from ...module_utils.backup.timestamps import format_timestamp, parse_timestamp
from ...module_utils.citus.restore.journal import FinishedRestore, Journal
from ...module_utils.citus.restore.points import BaseBackup, RestorePoint, WalPosition
from ...module_utils.citus.restore.spec import FORMER, Disk, RestorePlan
from ...module_utils.citus.restore.steps import RestoreState, refuse_unsafe_restore
from ...module_utils.host.errors import LosesData
from ...module_utils.host.findings import Finding
from ...module_utils.host.formatting import format_spelling_hint

LATEST = "latest"
PREVIOUS = "previous"
VARIABLE = "citus_restore_to"
# How many restore points of each kind are printed, such as the newest and the named ones.
LISTED_POINTS = 10


@dataclass(frozen=True)
class Target:
    """A node that restores a backup. With high availability, it is one member of its group."""

    host: str
    address: str
    port: int
    is_coordinator: bool
    stanza: str
    # With high availability: the group's number, and its other members.
    group: int | None = None
    standbys: list[str] = field(default_factory=list)


@dataclass(frozen=True)
class Request:
    # citus_restore_to: "latest", "previous", a restore point's name, or a timestamp.
    to: str
    nodes: list[Target]
    # citus_restore_source, citus_database and cistern_confirm.
    source: str = ""
    database: str = ""
    confirmed: list[str] = field(default_factory=list)
    # The reasons why the restore could not be undone; see RestoreState.
    lost: list[str] = field(default_factory=list)
    omitted: list[str] = field(default_factory=list)
    # The Unix time of the inspection. It must not change during a run, because the restore's ID depends on it.
    at: int = 0
    # Whether the restore points are those of citus_restore_backup.
    is_copy: bool = False


@dataclass(frozen=True)
class Repository:
    """The backups that the nodes have reported."""

    # Newest first.
    points: list[RestorePoint]
    # By stanza.
    backups: dict[str, list[BaseBackup]]
    # Why it cannot be read.
    error: Finding | None = None


@dataclass(frozen=True)
class ClusterRestore:
    """The plan of each node, by host. It must not be applied if there are errors."""

    nodes: dict[str, RestorePlan] = field(default_factory=dict)
    errors: list[Finding] = field(default_factory=list)
    # None if the nodes already have the data.
    point: RestorePoint | None = None
    # For a new undo, each node's record of the restore to undo.
    undone: dict[str, FinishedRestore] = field(default_factory=dict)


def plan_cluster_restore(
    request: Request, repository: Repository, journals: Mapping[str, Journal], disks: Mapping[str, Disk]
) -> ClusterRestore:
    """Select the restore point and each node's base backup. `journals` and `disks` include those of the standbys."""
    unfinished = {journal.point for journal in journals.values() if not journal.admits_clients}
    last = _find_last_restore(journals)
    holders = [_find_holder(node, last, journals) for node in request.nodes]
    restored = last.point if last and all(holders) and not unfinished else ""
    try:
        to = _resolve_target(request.to, unfinished, repository.points)
        shared = _build_shared_plan(to, request, journals)
        if shared.admits_clients and request.to == LATEST:
            name = PREVIOUS if to == FORMER else to
            problem = f"a restore to {name} is unfinished, but some nodes admit clients and may have newer data"
            raise BackupFailed(Finding("RESTORE_IN_PROGRESS", problem, f"Specify {name} to finish it first"))
        have_data = all(_has_downloaded_backup(journals.get(node.host, Journal()), shared) for node in request.nodes)
        if to == FORMER and not unfinished:
            return _plan_undo(request, shared, journals, disks, restored)
        if to == FORMER or (unfinished and have_data):
            # The nodes already have the data, so this works even if the repository is unreachable.
            return ClusterRestore({node.host: shared for node in request.nodes})
        point = _find_point(to, request, repository)
        groups = _assign_groups(point, request.nodes)
    except BackupFailed as refusal:
        return ClusterRestore(errors=[refusal.args[0].about(VARIABLE)])
    plan = _select_base_backups(point, groups, repository, shared)
    # A standby needs as much space for its new copy as the restored member does.
    copies = {
        host: plan.nodes[node.host] for node in request.nodes if node.host in plan.nodes for host in node.standbys
    }
    # Disk space is not checked on nodes that are resuming an interrupted restore.
    checked = {host: disk for host, disk in disks.items() if journals.get(host, Journal()).admits_clients}
    lost, omitted = ([], []) if unfinished else (request.lost, request.omitted)
    drops = _find_size_drops(repository, point.cluster)
    is_interrupted = restored not in ("", FORMER) and not any(
        each.id == last.id and each.has_run_ended for each in _list_finished(journals).values() if last
    )
    can_undo = not lost and all(host in disks and disks[host].has_previous for host in holders)
    repeats = request.to == LATEST and is_interrupted and can_undo
    superseded_by = ""
    if request.to == LATEST and last and not (request.is_copy or unfinished):
        is_replaced = point.at < last.finished_at and point.name != last.point
        superseded_by = {FORMER: PREVIOUS}.get(last.point, last.point) if is_replaced else ""
    state = RestoreState(request.database, checked, drops, lost, omitted, restored, repeats, superseded_by)
    return ClusterRestore(plan.nodes, [*plan.errors, *_list_refusals(plan.nodes | copies, state, request)], point)


def _list_finished(journals: Mapping[str, Journal]) -> dict[str, FinishedRestore]:
    return {host: finished for host, journal in journals.items() if (finished := journal.finished)}


def _find_last_restore(journals: Mapping[str, Journal]) -> FinishedRestore | None:
    """Return the newest restore that finished on any host. After a failover, only standbys may have its record."""
    return max(_list_finished(journals).values(), key=lambda each: each.id, default=None)


def _find_holder(node: Target, last: FinishedRestore | None, journals: Mapping[str, Journal]) -> str:
    """Return the member of the node's group that was restored by `last`, or ""."""
    ids = {host: each.id for host, each in _list_finished(journals).items()}
    return next((host for host in (node.host, *node.standbys) if last and ids.get(host) == last.id), "")


def _build_shared_plan(to: str, request: Request, journals: Mapping[str, Journal]) -> RestorePlan:
    """Return the fields that are equal on all nodes. A resumed restore keeps its ID."""
    plan = RestorePlan(to, node_count=len(request.nodes))
    for resumed in journals.values():
        if resumed.point == to and not resumed.admits_clients:
            return replace(
                plan,
                id=resumed.id,
                undoes=resumed.earlier.id if resumed.earlier and to == FORMER else 0,
                is_resumed=True,
                admits_clients=any(
                    (each.state, each.id, each.point) == ("done", resumed.id, to) for each in journals.values()
                ),
            )
    last = _find_last_restore(journals)
    last_id = last.id if last else 0
    # The time makes the ID unique even if journals are lost, and the known IDs keep the order if a clock is wrong.
    highest = max([last_id, *(each.id for each in journals.values())])
    return replace(plan, id=max(request.at, highest + 1), undoes=last_id if to == FORMER else 0)


def _list_refusals(plans: Mapping[str, RestorePlan], state: RestoreState, request: Request) -> list[Finding]:
    try:
        refuse_unsafe_restore(plans, state, request.confirmed)
    except LosesData as refusal:
        return [*refusal.args]
    return []


def _plan_undo(
    request: Request, shared: RestorePlan, journals: Mapping[str, Journal], disks: Mapping[str, Disk], restored: str
) -> ClusterRestore:
    """Plan the return to the data from before the last restore, which every node must have from that same restore.

    Only the primaries of that time have all of its commits.
    """
    plans = {node.host: shared for node in request.nodes}
    last, finished = _find_last_restore(journals), _list_finished(journals)
    remedy = "Set citus_restore_to to a restore point instead"
    errors = []
    for node in request.nodes:
        holder = _find_holder(node, last, journals)
        if last and not holder:
            problem = (
                f"{node.host} has no record of the last restore, which finished at "
                f"{format_timestamp(last.finished_at)}, so an undo would leave the nodes at different times"
            )
            errors.append(Finding("RESTORE_PREVIOUS_MISMATCH", problem, remedy))
        elif not (holder in disks and disks[holder].has_previous):
            problem = f"{holder or node.host} has no usable data directory from before the last restore"
            errors.append(Finding("RESTORE_PREVIOUS_DATA_MISSING", problem, remedy))
        elif holder != node.host:
            problem = f"the data from before the last restore is on {holder}, which is now a standby"
            switch = (
                f"First run cistern.core.citus_switchover -e cistern_target={node.host} -e citus_switchover_to={holder}"
            )
            errors.append(Finding("RESTORE_PREVIOUS_ON_STANDBY", problem, switch))
    if last and not errors and last.node_count != len(plans):
        problem = (
            f"the data from before the last restore has {last.node_count} nodes, but the inventory has {len(plans)}"
        )
        errors.append(Finding("RESTORE_PREVIOUS_MISMATCH", problem, remedy))
    state = RestoreState(request.database, {}, {}, request.lost, request.omitted, restored)
    undone = {} if errors else {host: finished[host] for host in plans}
    return ClusterRestore(plans, [*_list_refusals(plans, state, request), *errors], undone=undone)


def describe_undo(undone: Mapping[str, FinishedRestore], next_xids: Mapping[str, int], now: float) -> str:
    """State the time to which an undo returns, and the work that it sets aside. An unknown transaction ID is 0."""
    stopped_at = min(each.stopped_at for each in undone.values())
    finished_at = min(each.finished_at for each in undone.values())
    counts = [
        f"about {next_xids[host] - each.next_xid} on {host}"
        if 0 < each.next_xid <= next_xids.get(host, 0)
        else f"unknown on {host}"
        for host, each in sorted(undone.items())
    ]
    return (
        f"The undo returns to the data of {format_timestamp(stopped_at)}. It sets aside all commits since "
        f"{format_timestamp(finished_at)}, which is {timedelta(seconds=max(0, round(now - finished_at)))} (h:mm:ss) of "
        f"work. Write transactions in that time: {', '.join(counts)}."
    )


def describe_selection(point: RestorePoint, to: str, now: float) -> str:
    """State how far the point lies before the time in `to`, or else before the Unix time `now`."""
    requested = None if to == point.name else parse_timestamp(to)
    distance = timedelta(seconds=max(0, round((requested or now) - point.at)))
    return (
        f"Restore point {point.name} is from {format_timestamp(point.at)}, {distance} (h:mm:ss) before "
        f"{'the requested time' if requested else 'now'}. The restored data lacks all commits after that point."
    )


def _resolve_target(to: str, unfinished: Collection[str], points: Sequence[RestorePoint]) -> str:
    """Return the point of an unfinished restore, or else `to`. Raises BackupFailed if they contradict each other."""
    if to == FORMER:
        problem = f"'{FORMER}' is reserved"
        raise BackupFailed(
            Finding("VAR_INVALID_CHOICE", problem, f"For the data before the last restore, use {PREVIOUS}")
        )
    to = FORMER if to == PREVIOUS else to
    if unfinished and to not in (LATEST, *unfinished) and not _is_time_of_any(to, unfinished, points):
        name = PREVIOUS if min(unfinished) == FORMER else min(unfinished)
        problem = f"an unfinished restore to {name} is blocking clients"
        raise BackupFailed(Finding("RESTORE_IN_PROGRESS", problem, f"Specify {name} to resume it"))
    return min(unfinished, default=to)


def _is_time_of_any(to: str, names: Collection[str], points: Sequence[RestorePoint]) -> bool:
    """Whether `to` is a timestamp that selects one of the restore points in `names`."""
    try:
        return parse_timestamp(to) is not None and select_restore_point(to, points).name in names
    except BackupFailed:
        return False


def _has_downloaded_backup(journal: Journal, plan: RestorePlan) -> bool:
    return (journal.id, journal.point) == (plan.id, plan.point) and journal.state != "fetching"


def _find_point(to: str, request: Request, repository: Repository) -> RestorePoint:
    if repository.error:
        raise BackupFailed(repository.error)
    points = _select_restore_points_of_cluster(repository.points, request)
    usable = select_usable_points(points, repository.backups) if to == LATEST else []
    return select_restore_point(to, usable or points)


def _select_restore_points_of_cluster(points: Sequence[RestorePoint], request: Request) -> list[RestorePoint]:
    """Return one Citus cluster's restore points from a backup repository that may contain several clusters.

    It is the request's source, the inventory's cluster, or else the only cluster in the repository. Raises BackupFailed
    if the choice is ambiguous.
    """
    known = sorted({point.cluster for point in points})
    own = [node.stanza for node in request.nodes if node.is_coordinator and node.stanza in known]
    if not request.source and not own and len(known) > 1:
        problem = "the repository contains backups of several clusters"
        raise BackupFailed(
            Finding("RESTORE_SOURCE_AMBIGUOUS", problem, f"Set citus_restore_source: {' or '.join(known)}")
        )
    wanted = request.source or (own or known or [""])[0]
    return [point for point in points if point.cluster == wanted]


def select_restore_point(to: str, points: Sequence[RestorePoint]) -> RestorePoint:
    """Return the restore point that `to` selects, or raise BackupFailed.

    `to` is "latest", a restore point's name, or a timestamp, which selects the last restore point up to that time.
    """
    if named := [point for point in points if point.name == to]:
        return named[0]
    # Otherwise a repeated restore would bring back the data that the first one replaced.
    points = [point for point in points if not point.precedes_restore]
    if not points:
        raise BackupFailed(Finding("RESTORE_NO_POINTS", "the repository has no restore point"))
    if to == LATEST:
        return points[0]
    until = parse_timestamp(to)
    if until is None:
        hint = format_spelling_hint(to, [point.name for point in points])
        raise BackupFailed(Finding("RESTORE_POINT_NOT_FOUND", f"restore point {to} does not exist{hint}"))
    if before := [point for point in points if point.at <= until]:
        return before[0]
    oldest = f"{points[-1].name} from {format_timestamp(points[-1].at)}"
    problem = f"no restore point was created at or before {to}; the oldest is {oldest}"
    raise BackupFailed(Finding("RESTORE_TIME_TOO_EARLY", problem))


def _assign_groups(point: RestorePoint, nodes: Sequence[Target]) -> dict[str, Target]:
    """Return {group ID: the node that restores its data}. Raises BackupFailed if the nodes do not match the point."""
    groups = _map_groups_to_nodes(point, nodes)
    if len(groups) != len(point.nodes) or len(groups) != len(nodes):
        problem = (
            f"restore point {point.name} has {len(point.nodes)} nodes ({_list_stanzas(point)}), but the inventory has "
            f"{len(nodes)} ({', '.join(node.host for node in nodes)}); a restore needs the same number of nodes"
        )
        raise BackupFailed(
            Finding(
                "RESTORE_NODE_COUNT_MISMATCH",
                problem,
                "Select another restore point, or add or remove workers first; see docs/recovery/citus-restore.md",
            )
        )
    if any(node.group is not None and str(node.group) != group for group, node in groups.items()):
        problem = (
            f"{point.name} has the Citus node groups {', '.join(sorted(groups, key=int))}, but the inventory has "
            "different ones"
        )
        remedy = "Restore it to a cluster with the same values of citus_group"
        raise BackupFailed(Finding("RESTORE_GROUP_MISMATCH", problem, remedy))
    return groups


def _map_groups_to_nodes(point: RestorePoint, nodes: Sequence[Target]) -> dict[str, Target]:
    """Decide which inventory node restores the data of each Citus node group.

    Group 0 always goes to the coordinator. Other groups go to their original host if possible, and otherwise to the
    remaining hosts in order. With high availability, each group goes to the node with its citus_group.
    """
    by_number = {str(node.group): node for node in nodes if node.group is not None}
    if by_number.keys() == point.nodes.keys():
        return by_number
    workers = [node for node in nodes if not node.is_coordinator]
    by_stanza = {node.stanza: node for node in workers}
    groups = sorted(point.nodes, key=int)
    found = dict(zip([group for group in groups if group == "0"], [node for node in nodes if node.is_coordinator]))
    for group in groups:
        if group != "0" and point.nodes[group].stanza in by_stanza:
            found[group] = by_stanza[point.nodes[group].stanza]
    unassigned = [node for node in workers if node not in found.values()]
    return {**found, **dict(zip([group for group in groups if group not in found], unassigned))}


def _select_base_backups(
    point: RestorePoint, groups: Mapping[str, Target], repository: Repository, shared: RestorePlan
) -> ClusterRestore:
    addresses = {group: (node.address, node.port) for group, node in groups.items()}
    plans, errors = {}, []
    for group, node in groups.items():
        position = point.nodes[group]
        backup = find_base_backup(position, repository.backups.get(position.stanza, []), point.at)
        if not backup:
            errors.append(_explain_unusable_point(point, position, repository))
            continue
        plans[node.host] = replace(
            shared,
            point=point.name,
            label=backup.label,
            bytes=backup.bytes,
            has_damaged_pages=backup.error,
            timeline=position.timeline,
            group=int(group),
            addresses=addresses,
            stanza=position.stanza,
        )
    return ClusterRestore(plans, errors)


def _explain_unusable_point(point: RestorePoint, position: WalPosition, repository: Repository) -> Finding:
    earlier = (each for each in repository.points if each.cluster == point.cluster and each.at < point.at)
    usable = select_usable_points(earlier, repository.backups)
    remedy = (
        f"The last usable restore point before it is {usable[0].name}" if usable else "Select another restore point"
    )
    backups = {each.label: each for each in repository.backups.get(position.stanza, [])}
    if base := find_base_backup(position, [replace(each, wal=None) for each in backups.values()], point.at):
        missing = find_missing_wal(position, backups[base.label])
        problem = f"the repository lacks the WAL file {missing}, which {position.stanza} needs to reach {point.name}"
        return Finding("RESTORE_WAL_INCOMPLETE", problem, remedy, VARIABLE)
    problem = f"the repository has no backup of {position.stanza} that can be recovered to {point.name}"
    return Finding("RESTORE_BASE_BACKUP_MISSING", problem, remedy, VARIABLE)


def _find_size_drops(repository: Repository, cluster: str) -> dict[str, SizeDrop]:
    return find_restore_points_after_size_drop([point for point in repository.points if point.cluster == cluster])[0]


def _list_stanzas(point: RestorePoint) -> str:
    return ", ".join(position.stanza for position in point.nodes.values())


def _format_points_of_cluster(points: Sequence[RestorePoint], drops: Mapping[str, SizeDrop]) -> list[str]:
    before_drop = {drop.earlier for drop in drops.values()}
    kinds = (
        points,
        points[-1:],
        [point for point in points if not point.is_automatic],
        [point for point in points if point.name in before_drop],
        [older for newer, older in zip(points, points[1:]) if older.nodes.keys() != newer.nodes.keys()],
    )
    shown = {point.name for kind in kinds for point in kind[:LISTED_POINTS]}
    lines = []
    for is_shown, group in itertools.groupby(points, lambda point: point.name in shown):
        if not is_shown:
            lines.append(f"... {len(list(group))} more, which you can select by time")
            continue
        for point in group:
            line = f"{point.name}  {format_timestamp(point.at)}  {_list_stanzas(point)}"
            lines.append(f"{line}  shrunk: {drops[point.name]}" if point.name in drops else line)
    return lines


def format_restore_points(repository: Repository) -> list[str]:
    """Return the lines that list each cluster's usable restore points, newest first."""
    if repository.error:
        return [str(repository.error)]
    usable = select_usable_points(repository.points, repository.backups)
    lines = []
    for cluster in dict.fromkeys(point.cluster for point in usable):
        points = [point for point in usable if point.cluster == cluster]
        lines += _format_points_of_cluster(points, _find_size_drops(repository, cluster))
    return lines or [
        str(Finding("RESTORE_NO_USABLE_POINTS", "no restore point has a base backup and all WAL of every node"))
    ]
