"""To which moment a cluster is restored, and by which backup of which node. Pure.

points    [{name, at, of, nodes: {group: [stanza, timeline, LSN, history]}}], the newest first; `of` is the coordinator
backups   {stanza: [{label, at, timeline, lsn, bytes}]}
nodes     [{host, address, port, coordinates, stanza}], as the inventory has them
"""

from ansible.module_utils.common.validation import check_type_list
from ansible_collections.cistern.core.plugins.module_utils.backup import shrink
from ansible_collections.cistern.core.plugins.module_utils.backup.citus.reach import backup_for, find_shrunk_points
from ansible_collections.cistern.core.plugins.module_utils.backup.errors import BackupFailed
from ansible_collections.cistern.core.plugins.module_utils.backup.moments import clock, moment
from ansible_collections.cistern.core.plugins.module_utils.citus.restore.contract import FORMER, is_open
from ansible_collections.cistern.core.plugins.module_utils.citus.restore.describe import PHASES
from ansible_collections.cistern.core.plugins.module_utils.citus.restore.hazards import STEP_HAZARDS
from ansible_collections.cistern.core.plugins.module_utils.host import safety
from ansible_collections.cistern.core.plugins.module_utils.host.codes import with_context
from ansible_collections.cistern.core.plugins.module_utils.host.errors import LosesData
from ansible_collections.cistern.core.plugins.module_utils.host.spelling import did_you_mean

LATEST = "latest"


def plan(to, found, nodes, journals, source="", database="", confirm=None):
    """Return {errors, point, nodes: {host: Plan}}; `journals` are {host: how far a restore is there}."""
    to = str(to)  # YAML makes a date of a time
    begun = {each["point"] for each in journals.values() if not is_open(each)}
    if begun and to not in (LATEST, *begun) and not _means(to, begun, found["points"]):
        return _refused(
            f"[RESTORE_IN_PROGRESS] citus_restore_to: a restore to {min(begun)} has begun, "
            "and no client is let in; write"
            f" {min(begun)}, and it goes on"
        )
    if begun:
        to = min(begun)
    ended = any(each.get("state") == "done" and each["point"] == to for each in journals.values())
    so_far = {"goes_on": bool(begun), "let_in": bool(begun) and ended}
    if to == FORMER or (begun and all(_has(journals.get(node["host"], {}), to) for node in nodes)):
        # what is on the nodes needs no repository, which may be away
        return {"errors": [], "point": to, "nodes": {node["host"]: {"point": to, **so_far} for node in nodes}}
    if found.get("away"):
        return _refused(with_context("citus_restore_to", found["away"]))
    try:
        points = _of(found["points"], nodes, source)
        if to == LATEST:
            points = reached({**found, "points": points}) or points
        point = chosen(to, points)
    except BackupFailed as error:
        return _refused(with_context("citus_restore_to", error))
    groups = placed(point, nodes)
    if len(groups) != len(point["nodes"]) or len(groups) != len(nodes):
        stanzas = ", ".join(each[0] for each in point["nodes"].values())
        return _refused(
            f"[RESTORE_NODE_COUNT_MISMATCH] citus_restore_to: {point['name']} is of {len(point['nodes'])} "
            f"nodes ({stanzas}), and the inventory has"
            f" {len(nodes)} ({', '.join(node['host'] for node in nodes)}); a cluster comes back with as many as it had"
        )
    addresses = {group: [node["address"], node["port"]] for group, node in groups.items()}
    plans, errors = {}, []
    for group, node in groups.items():
        stanza, timeline, _lsn, _history = point["nodes"][group]
        backup = backup_for(point["nodes"][group], found["backups"].get(stanza, []), point["at"])
        if not backup:
            errors.append(
                f"[RESTORE_BASE_BACKUP_MISSING] citus_restore_to: the repository has no backup of {stanza} "
                f"that leads to {point['name']}"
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
            **so_far,
        }
    want = {"database": database, "confirm": list(map(str, check_type_list(confirm or [])))}
    errors += _find_refusals(plans, want, found, journals, point["of"])
    return {"errors": errors, "point": point["name"], "nodes": plans}


def _find_refusals(plans, want, found, journals, cluster):
    """Return the messages of the data-safety guard. Nodes that already have the restored data need no disk space."""
    steps = [{**each, "do": phase, "host": host} for phase in PHASES for host, each in plans.items()]
    disks = {host: disk for host, disk in found.get("disks", {}).items() if is_open(journals.get(host, {}))}
    try:
        safety.guard(steps, STEP_HAZARDS, want, {"disks": disks, "shrunk": _find_shrunk(found, cluster)})
    except LosesData as refusal:
        return list(refusal.args)
    return []


def _find_shrunk(found, cluster):
    return find_shrunk_points([each for each in found["points"] if each["of"] == cluster])[0]


def _means(to, begun, points):
    """Whether a time means the restore point that a restore has begun with."""
    try:
        return moment(to) is not None and chosen(to, points)["name"] in begun
    except BackupFailed:
        return False


def _has(journal, point):
    """Whether a node has all of a restore point already."""
    return journal.get("point") == point and journal["state"] != "fetching"


def _of(points, nodes, source):
    """Return the points of the cluster that is meant: the one that is named, else this one, else the only one."""
    known = sorted({each["of"] for each in points})
    own = [node["stanza"] for node in nodes if node["coordinates"] and node["stanza"] in known]
    if not source and not own and len(known) > 1:
        raise BackupFailed(
            "[RESTORE_SOURCE_AMBIGUOUS] the repository has several clusters; write citus_restore_source: "
            f"{' or '.join(known)}"
        )
    wanted = source or (own or known or [""])[0]
    return [each for each in points if each["of"] == wanted]


def _refused(text):
    return {"errors": [text], "point": "", "nodes": {}}


def placed(point, nodes):
    """Return {group: node}: each to the host that it was backed up on, the others in their order.

    The coordinator is always the coordinator: a cluster that comes back on other hosts has other names.
    """
    workers = [node for node in nodes if not node["coordinates"]]
    by_stanza = {node["stanza"]: node for node in workers}
    groups = sorted(point["nodes"], key=int)
    found = dict(zip([group for group in groups if group == "0"], [node for node in nodes if node["coordinates"]]))
    for group in groups:
        stanza = point["nodes"][group][0]
        if group != "0" and stanza in by_stanza:
            found[group] = by_stanza[stanza]
    left = [node for node in workers if node not in found.values()]
    return {**found, **dict(zip([group for group in groups if group not in found], left))}


def chosen(to, points):
    """Return the restore point that is meant: latest, a name, or the last one up to a time."""
    if not points:
        raise BackupFailed("[RESTORE_NO_POINTS] the repository has no restore point")
    if to == LATEST:
        return points[0]
    named = [each for each in points if each["name"] == to]
    if named:
        return named[0]
    until = moment(to)
    if until is None:
        raise BackupFailed(
            "[RESTORE_POINT_NOT_FOUND] there is no restore point "
            f"{to}{did_you_mean(to, [each['name'] for each in points])}"
        )
    before = [each for each in points if each["at"] <= until]
    if not before:
        raise BackupFailed(
            f"[RESTORE_TIME_TOO_EARLY] no restore point is as old as {to}; "
            f"the oldest one is {points[-1]['name']} of {clock(points[-1]['at'])}"
        )
    return before[0]


def reached(found):
    """Return the restore points that a backup of every node leads to, the newest first."""
    return [
        each
        for each in found["points"]
        if all(backup_for(node, found["backups"].get(node[0], []), each["at"]) for node in each["nodes"].values())
    ]


def lines(found):
    """Return the restore points as lines for an operator, the newest first."""
    if found.get("away"):
        return [found["away"]]
    shrunk = {cluster: _find_shrunk(found, cluster) for cluster in {each["of"] for each in found["points"]}}
    return [_format_point(each, shrunk[each["of"]].get(each["name"])) for each in reached(found)] or [
        "[RESTORE_NO_USABLE_POINTS] there is no restore point that a backup of every node leads to"
    ]


def _format_point(point, drop):
    line = f"{point['name']}  {clock(point['at'])}  {', '.join(node[0] for node in point['nodes'].values())}"
    return f"{line}  shrunk: {shrink.describe(drop)}" if drop else line
