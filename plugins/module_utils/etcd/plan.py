"""Plan the changes to one etcd member, and evaluate the health of its cluster. Pure."""

from ..host import certificate, files
from ..host.quoting import format_extra_variable
from .contract import Have, Step, Want
from .options import UNIT, UNIT_FILE

# Each phase ends on all members before the next one starts.
PHASES = ("prepare", "bootstrap", "restart", "certificate", "remove", "join", "verify")


def plan_member_changes(want: Want, have: Have) -> list[Step]:
    """Return the steps that make the local etcd member match the inventory. Each step names the phase that runs it."""
    unit = have["unit"]
    differing = [file for file in want["files"] if files.list_differences(file, have["files"][file["path"]])]
    steps = [Step("prepare", "write", f"[ETCD_FILE_WRITE] write {file['path']}", file) for file in differing]
    if unit["reload"] or unit["enabled"] != "enabled" or any(file["path"] == UNIT_FILE for file in differing):
        steps.append(Step("prepare", "enable", f"[UNIT_ENABLE] load and enable {UNIT}"))
    if have["why"]:
        # Running peers accept a new CA only after their restart. etcd reads its own certificate for each connection.
        phase = "certificate" if have["has_data"] and have["why"] == certificate.OTHER_CA else "prepare"
        steps.append(Step(phase, "certificate", f"{have['why']}: install a new certificate"))
    steps += _plan_member_start_or_restart(want, have, [file["path"] for file in differing])
    steps += [
        Step("remove", "remove", f"[ETCD_MEMBER_REMOVE] remove the etcd member {each['name']}", each["id"])
        for each in select_members_to_remove(want, have["members"])
    ]
    return steps


def _plan_member_start_or_restart(want, have, differing):
    unit = have["unit"]
    if not have["has_data"]:
        if unit["pid"]:
            yield Step("prepare", "stop", f"[UNIT_STOP] stop {UNIT}, which has lost its data")
        if want["new_cluster_id"]:
            yield Step("bootstrap", "bootstrap", "[ETCD_BOOTSTRAP] start as a member of a new cluster")
        else:
            yield Step("join", "join", "[ETCD_MEMBER_ADD] join the cluster")
    elif not unit["pid"]:
        yield Step("prepare", "start", f"[UNIT_START] start {UNIT}")
    elif unit["replaced"] or any(
        path in differing or have["files"][path]["mtime"] > unit["started"] for path in (UNIT_FILE, want["tls"]["ca"])
    ):
        yield Step("restart", "restart", f"[ETCD_RESTART] restart {UNIT}")


def list_unknown_members(want, members):
    """Return the cluster's members whose name and peer URL are both missing from the inventory."""
    known = {each[key] for each in want["members"] for key in ("name", "peer_url")}
    return [each for each in members if known.isdisjoint((each["name"], each["peer_url"]))]


def select_members_to_remove(want, members):
    """Return the members that have lost their data, and the unknown members whose removal is confirmed."""
    empty = {each[key] for each in want["members"] if each["name"] in want["empty"] for key in ("name", "peer_url")}
    lost = [each for each in members if not empty.isdisjoint((each["name"], each["peer_url"]))]
    return lost + [each for each in list_unknown_members(want, members) if each["name"] in want["confirm"]]


def get_local_member(want):
    """Return this member's {name, peer_url, client_url}."""
    return next(each for each in want["members"] if each["name"] == want["name"])


def is_restart_safe(want, members):
    """Whether the cluster keeps its quorum while this member restarts. An unhealthy member can always restart."""
    healthy = [each["peer_url"] for each in members if each["is_healthy"]]
    return get_local_member(want)["peer_url"] not in healthy or len(healthy) - 1 > len(members) // 2


def find_health_problems(want, have):
    """Return the etcd cluster's problems as the local member sees them, or None if that member has not joined yet."""
    members = have["members"]
    if not have["has_data"]:
        return None
    if not members:
        return [
            "[ETCD_NO_QUORUM] no etcd member is healthy, so Patroni cannot fail over. "
            f"See journalctl -u {UNIT} on the members, and docs/citus-etcd.md"
        ]
    healthy = {each["peer_url"] for each in members if each["is_healthy"]}
    return [
        *(
            f"[ETCD_MEMBER_DOWN] the etcd member {each['name']} is down or has not joined the cluster"
            for each in want["members"]
            if each["peer_url"] not in healthy
        ),
        *(
            f"[ETCD_MEMBER_UNKNOWN] the etcd member {each['name']} is not in the inventory group citus_etcd. To "
            f"remove it from the etcd cluster, rerun with {format_extra_variable('cistern_confirm', each['name'])}"
            for each in list_unknown_members(want, members)
        ),
    ]
