"""Select the restore point for a cluster and the base backup for each node. Pure.

points    [{name, at, of, nodes: {group: [stanza, timeline, LSN, history]}}], newest first; `of` is the coordinator
backups   {stanza: [{label, at, timeline, lsn, bytes}]}
nodes     [{host, address, port, is_coordinator, stanza}], from the inventory. With high availability, one member
          of each group, which also has `group` and `standbys`, the other members' host names
"""

from ansible.module_utils.common.validation import check_type_list

from ...module_utils.backup import shrink
from ...module_utils.backup.citus.base_backup import find_base_backup, find_restore_points_after_size_drop
from ...module_utils.backup.errors import BackupFailed
from ...module_utils.backup.timestamps import format_timestamp, parse_timestamp
from ...module_utils.citus.restore.contract import FORMER, are_client_connections_allowed
from ...module_utils.citus.restore.describe import PHASES
from ...module_utils.citus.restore.hazards import STEP_HAZARDS
from ...module_utils.host import safety
from ...module_utils.host.codes import add_context_to_message
from ...module_utils.host.errors import LosesData
from ...module_utils.host.findings import Finding
from ...module_utils.host.formatting import format_spelling_hint

LATEST = "latest"
PREVIOUS = "previous"


def plan_cluster_restore(to, found, nodes, journals, source="", database="", confirm=None):
    """Plan a Citus restore: select the restore point and each node's base backup.

    Return {errors, point: the restore point's name, nodes: {host: Plan}}. The main arguments are:

    * to: the value of citus_restore_to: "latest", "previous", a restore point's name, or a timestamp.
    * found: {points, backups, disks, repository_error}, as reported by the nodes.
    * journals: {host: Journal}, the progress that each node saved during an earlier restore.
    """
    to = str(to)  # YAML parses a timestamp into a datetime.
    if to == FORMER:
        return _build_failed_restore_plan(
            f"[VAR_REPLACED] citus_restore_to: no longer accepts '{FORMER}'; use {PREVIOUS}"
        )
    to = FORMER if to == PREVIOUS else to
    unfinished = {each["point"] for each in journals.values() if not are_client_connections_allowed(each)}
    if (
        unfinished
        and to not in (LATEST, *unfinished)
        and not _is_target_of_unfinished_restore(to, unfinished, found["points"])
    ):
        name = PREVIOUS if min(unfinished) == FORMER else min(unfinished)
        return _build_failed_restore_plan(
            f"[RESTORE_IN_PROGRESS] citus_restore_to: an unfinished restore to {name} is blocking clients; "
            f"specify {name} to resume it"
        )
    if unfinished:
        to = min(unfinished)
    ended = any(each.get("state") == "done" and each["point"] == to for each in journals.values())
    progress = {"is_resumed": bool(unfinished), "admits_clients": bool(unfinished) and ended}
    if to == FORMER or (
        unfinished and all(_has_downloaded_backup(journals.get(node["host"], {}), to) for node in nodes)
    ):
        # The nodes already have the data, so this works even if the repository is unreachable.
        return {"errors": [], "point": to, "nodes": {node["host"]: {"point": to, **progress} for node in nodes}}
    if found.get("repository_error"):
        return _build_failed_restore_plan(add_context_to_message("citus_restore_to", found["repository_error"]))
    try:
        points = _select_restore_points_of_cluster(found["points"], nodes, source)
        if to == LATEST:
            points = select_restore_points_with_backups({**found, "points": points}) or points
        point = select_restore_point(to, points)
    except BackupFailed as error:
        return _build_failed_restore_plan(add_context_to_message("citus_restore_to", error))
    groups = map_citus_groups_to_nodes(point, nodes)
    if len(groups) != len(point["nodes"]) or len(groups) != len(nodes):
        stanzas = ", ".join(each[0] for each in point["nodes"].values())
        return _build_failed_restore_plan(
            f"[RESTORE_NODE_COUNT_MISMATCH] citus_restore_to: restore point {point['name']} has {len(point['nodes'])} "
            f"nodes ({stanzas}), but the inventory has {len(nodes)} ({', '.join(node['host'] for node in nodes)}); a "
            "restore needs the same number of nodes"
        )
    if any(str(node.get("group", group)) != group for group, node in groups.items()):
        return _build_failed_restore_plan(
            f"[RESTORE_GROUP_MISMATCH] citus_restore_to: {point['name']} has the Citus node groups "
            f"{', '.join(sorted(groups, key=int))}, but the inventory has different ones. Restore it to a cluster "
            "with the same values of citus_group"
        )
    addresses = {group: [node["address"], node["port"]] for group, node in groups.items()}
    plans, errors = {}, []
    for group, node in groups.items():
        stanza, timeline, _lsn, _history = point["nodes"][group]
        backup = find_base_backup(point["nodes"][group], found["backups"].get(stanza, []), point["at"])
        if not backup:
            errors.append(
                f"[RESTORE_BASE_BACKUP_MISSING] citus_restore_to: the repository has no backup of {stanza} that can "
                f"be recovered to {point['name']}"
            )
            continue
        plans[node["host"]] = {
            "point": point["name"],
            "label": backup["label"],
            "bytes": backup["bytes"],
            "timeline": timeline,
            "group": int(group),
            "addresses": addresses,
            "stanza": stanza,
            **progress,
        }
    want = {"database": database, "confirm": list(map(str, check_type_list(confirm or [])))}
    # A standby needs as much space for its new copy as the restored member does.
    copies = {host: plans[node["host"]] for node in nodes if node["host"] in plans for host in node.get("standbys", ())}
    errors += _find_data_safety_errors({**plans, **copies}, want, found, journals, point["of"])
    return {"errors": errors, "point": point["name"], "nodes": plans}


def _find_data_safety_errors(plans, want, found, journals, cluster):
    """Return the errors that make a restore unsafe, such as insufficient disk space.

    Disk space is not checked on nodes that are resuming an interrupted restore.
    """
    steps = [{**each, "do": phase, "host": host} for phase in PHASES for host, each in plans.items()]
    disks = {
        host: disk
        for host, disk in found.get("disks", {}).items()
        if are_client_connections_allowed(journals.get(host, {}))
    }
    try:
        safety.refuse_unconfirmed_risks(
            steps, STEP_HAZARDS, want, {"disks": disks, "shrunk": _find_restore_points_with_size_drop(found, cluster)}
        )
    except LosesData as refusal:
        return list(dict.fromkeys(refusal.args))
    return []


def _find_restore_points_with_size_drop(found, cluster):
    return find_restore_points_after_size_drop([each for each in found["points"] if each["of"] == cluster])[0]


def _is_target_of_unfinished_restore(to, begun, points):
    """Whether `to` is a timestamp that selects the restore point that an earlier, unfinished restore was using."""
    try:
        return parse_timestamp(to) is not None and select_restore_point(to, points)["name"] in begun
    except BackupFailed:
        return False


def _has_downloaded_backup(journal, point):
    """Whether a node has finished downloading the backup for a restore point."""
    return journal.get("point") == point and journal["state"] != "fetching"


def _select_restore_points_of_cluster(points, nodes, source):
    """Return one Citus cluster's restore points from a backup repository that may contain several clusters.

    `source` names the cluster. It defaults to the inventory's cluster, or else to the only cluster in the repository.
    Raises BackupFailed if the choice is ambiguous.
    """
    known = sorted({each["of"] for each in points})
    own = [node["stanza"] for node in nodes if node["is_coordinator"] and node["stanza"] in known]
    if not source and not own and len(known) > 1:
        raise BackupFailed(
            Finding(
                "RESTORE_SOURCE_AMBIGUOUS",
                f"the repository contains backups of several clusters; set citus_restore_source: {' or '.join(known)}",
            )
        )
    wanted = source or (own or known or [""])[0]
    return [each for each in points if each["of"] == wanted]


def _build_failed_restore_plan(text):
    return {"errors": [text], "point": "", "nodes": {}}


def map_citus_groups_to_nodes(point, nodes):
    """Decide which inventory node restores the data of each Citus node group, and return {group ID: node}.

    Group 0 always goes to the coordinator. Other groups go to their original host if possible, and otherwise to the
    remaining hosts in order. With high availability, each group goes to the node with its citus_group.
    """
    workers = [node for node in nodes if not node["is_coordinator"]]
    by_number = {str(node["group"]): node for node in nodes if "group" in node}
    if by_number.keys() == point["nodes"].keys():
        return by_number
    by_stanza = {node["stanza"]: node for node in workers}
    groups = sorted(point["nodes"], key=int)
    found = dict(zip([group for group in groups if group == "0"], [node for node in nodes if node["is_coordinator"]]))
    for group in groups:
        stanza = point["nodes"][group][0]
        if group != "0" and stanza in by_stanza:
            found[group] = by_stanza[stanza]
    unassigned = [node for node in workers if node not in found.values()]
    return {**found, **dict(zip([group for group in groups if group not in found], unassigned))}


def select_restore_point(to, points):
    """Return the restore point that `to` selects, or raise BackupFailed.

    `to` is "latest", a restore point's name, or a timestamp. A timestamp selects the last restore point up to that
    time.
    """
    if not points:
        raise BackupFailed(Finding("RESTORE_NO_POINTS", "the repository has no restore point"))
    if to == LATEST:
        return points[0]
    named = [each for each in points if each["name"] == to]
    if named:
        return named[0]
    until = parse_timestamp(to)
    if until is None:
        raise BackupFailed(
            Finding(
                "RESTORE_POINT_NOT_FOUND",
                f"restore point {to} does not exist{format_spelling_hint(to, [each['name'] for each in points])}",
            )
        )
    before = [each for each in points if each["at"] <= until]
    if not before:
        raise BackupFailed(
            Finding(
                "RESTORE_TIME_TOO_EARLY",
                f"no restore point was created at or before {to}; the oldest is "
                f"{points[-1]['name']} from {format_timestamp(points[-1]['at'])}",
            )
        )
    return before[0]


def select_restore_points_with_backups(found):
    """Return the restore points for which every node has a base backup, newest first."""
    return [
        each
        for each in found["points"]
        if all(find_base_backup(node, found["backups"].get(node[0], []), each["at"]) for node in each["nodes"].values())
    ]


def format_restore_points(found):
    """Return one line for each usable restore point, newest first."""
    if found.get("repository_error"):
        return [found["repository_error"]]
    shrunk = {
        cluster: _find_restore_points_with_size_drop(found, cluster)
        for cluster in {each["of"] for each in found["points"]}
    }
    return [
        _format_restore_point(each, shrunk[each["of"]].get(each["name"]))
        for each in select_restore_points_with_backups(found)
    ] or ["[RESTORE_NO_USABLE_POINTS] no restore point has a base backup for every node"]


def _format_restore_point(point, drop):
    line = f"{point['name']}  {format_timestamp(point['at'])}  {', '.join(node[0] for node in point['nodes'].values())}"
    return f"{line}  shrunk: {shrink.describe_size_drop(drop)}" if drop else line
