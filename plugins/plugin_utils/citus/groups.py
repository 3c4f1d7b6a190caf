"""The groups of a Citus cluster with high availability: each group's primary, and whether the others can join it. Pure.

A group is one primary with its standbys, and appears as one node in pg_dist_node. Without citus_ha, each node is a
group of its own. `nodes` has the coordinators first, and `reports` has the hosts that were inspected.
"""

from __future__ import annotations

import dataclasses
from collections.abc import Iterable, Iterator, Mapping, Sequence

from ...module_utils.citus.inspection.spec import GroupMember, NodeDrift
from ...module_utils.host.findings import Finding
from .spec import Member

Reports = Mapping[str, NodeDrift]


def split_into_groups(nodes: Iterable[Member]) -> list[list[Member]]:
    """Split the nodes into Citus groups, with the coordinator's first."""
    groups: dict[str | int, list[Member]] = {}
    for node in nodes:
        groups.setdefault(node.host if node.group is None else node.group, []).append(node)
    return list(groups.values())


def select_primaries(nodes: Iterable[Member], reports: Reports) -> list[Member]:
    """Return the primary of each group, with the coordinator first.

    Each result's `state` is "absent" only if the whole group is being removed. If no inspected node of a group runs as
    a primary, the first of these is returned instead: a node of a Patroni-managed group that --limit excludes, the node
    that holds the data, or the node that the inventory lists first.
    """
    return [_select_primary(members, _collect_members(members, reports)) for members in split_into_groups(nodes)]


def _collect_members(members: Iterable[Member], reports: Reports) -> dict[str, GroupMember]:
    return {node.host: found for node in members if node.host in reports and (found := reports[node.host].member)}


def _select_primary(members: Sequence[Member], found: Mapping[str, GroupMember]) -> Member:
    is_group_managed = any(member.is_managed for member in found.values())

    def rank(node: Member) -> tuple[int, ...]:
        member = found.get(node.host, GroupMember())
        return (
            member.is_managed and member.role == "primary",
            node.host not in found and node.is_present and is_group_managed,
            member.is_managed and member.has_databases,
            member.has_databases and not member.has_standby_signal,
            bool(member.system_id),
            node.is_present,
            -node.position,
        )

    is_staying = any(node.is_present for node in members)
    return dataclasses.replace(max(members, key=rank), state="present" if is_staying else "absent")


def select_registered_endpoints(nodes: Sequence[Member], reports: Reports) -> list[Member]:
    """Return each group's primary, with the address and port that pg_dist_node lists for the group.

    Shortly after a failover, pg_dist_node may still list the previous primary's address.
    """
    primaries, selected = select_primaries(nodes, reports), []
    registered = _read_registered_groups(primaries[0], reports)
    for primary, members in zip(primaries, split_into_groups(nodes)):
        known = next((node for node in members if node.endpoint in registered), primary)
        selected.append(dataclasses.replace(primary, address=known.address, port=known.port))
    return selected


def _read_registered_groups(coordinator: Member, reports: Reports) -> dict[str, int]:
    """Return {node endpoint: Citus group number} from the coordinator's pg_dist_node."""
    report = reports.get(coordinator.host)
    return {node.endpoint: node.group for node in report.metadata.nodes} if report and report.metadata else {}


def find_member_errors(nodes: Sequence[Member], reports: Reports, may_restart: bool) -> list[Finding]:
    """Return the reasons why the inspected hosts cannot become the primaries and standbys that the inventory lists.

    `may_restart` is whether citus_restart_policy allows the restart that puts a running server under Patroni.
    """
    primaries = select_primaries(nodes, reports)
    registered = _read_registered_groups(primaries[0], reports)
    errors = [
        Finding(
            "CITUS_GROUP_MISMATCH",
            f"is {node.group} for {node.host}, but the cluster has that node in group {number}",
            f"Set citus_group: {number} for it and its standbys",
            "citus_group",
        )
        for node in nodes
        if (number := registered.get(node.endpoint, node.group)) != node.group
    ]
    for primary, members in zip(primaries, split_into_groups(nodes)):
        found = _collect_members(members, reports)
        excluded = [node.host for node in members if node.host not in found]
        is_in_use = found or any(node.endpoint in registered for node in members)
        has_primary = any(member.role == "primary" for member in found.values())
        if not primary.is_present and is_in_use and excluded and not has_primary:
            problem = (
                f"Cannot remove group {primary.group}: {', '.join(excluded)} is not in this run and may be the "
                "group's primary. Patroni would then register the group in Citus again"
            )
            errors.append(
                Finding("CITUS_PRIMARY_UNKNOWN", problem, "Do not exclude any host of the group with --limit")
            )
        if found and primary.is_present:
            errors += _check_group(primary.host, [node.host for node in members if node.is_present], found)
            is_managed = any(member.is_managed for member in found.values())
            if primary.endpoint in registered and not is_managed and not may_restart:
                problem = (
                    "is `report`, which forbids restarts, but each server must restart once when Patroni takes it over"
                )
                remedy = "Rerun with -e citus_restart_policy=rolling"
                errors.append(Finding("CITUS_HA_NEEDS_RESTART", problem, remedy, "citus_restart_policy"))
    return errors


def is_serving(report: NodeDrift | None) -> bool:
    """Whether Patroni manages the node, and its server has answered the inspection's queries."""
    return bool(report and report.member and report.member.is_managed and report.member.role)


def select_switchover_host(nodes: Sequence[Member], reports: Reports, target: str, requested: str) -> str | Finding:
    """Return the member that requests the switchover. It avoids the target, which may be about to fail."""
    members = next(group for group in split_into_groups(nodes) if any(node.host == target for node in group))
    managed = [host for host, each in _collect_members(members, reports).items() if each.is_managed]
    if not managed:
        return Finding(
            "CITUS_SWITCHOVER_NO_CANDIDATE",
            f"no member of the group of {target} runs Patroni and can be inspected",
            "Run cistern.core.doctor and start a standby, or see docs/recovery/citus-recovery.md",
        )
    return min(managed, key=lambda host: (not is_serving(reports[host]), host == target, host != requested))


def find_groups_without_primary(nodes: Sequence[Member], reports: Reports) -> Iterator[Finding]:
    """Yield an error for each empty member that has no primary to copy, because only standbys have survived."""
    for members in split_into_groups(node for node in nodes if node.is_present):
        found = _collect_members(members, reports)
        roles = {each.role for each in found.values() if each.is_managed}
        empty = [host for host, each in found.items() if not each.is_managed and not each.system_id]
        if empty and roles == {"standby"} and len(found) == len(members):
            yield Finding(
                "CITUS_NO_PRIMARY_TO_COPY",
                f"{empty[0]} is empty, and group {members[0].group} has no primary to copy the data from",
                "If the primary is lost for good, promote a standby: run cistern.core.citus_switchover -e "
                f"cistern_target={empty[0]}",
            )


def _check_group(primary: str, present: Sequence[str], found: Mapping[str, GroupMember]) -> Iterator[Finding]:
    is_known = primary in found and found[primary].role == "primary"
    missing = [host for host in present if host not in found]
    if missing and not is_known and not all(member.is_managed for member in found.values()):
        yield Finding(
            "CITUS_PRIMARY_UNKNOWN",
            f"None of {', '.join(found)} is a running primary. The data of their Citus node group may be on "
            f"{', '.join(missing)}, which this run did not inspect",
            "Do not exclude the group's primary with --limit",
        )
        return
    if primary not in present:
        yield Finding(
            "CITUS_PRIMARY_NOT_REMOVABLE",
            f"{primary} is the primary of its group",
            f"Run cistern.core.citus_switchover -e cistern_target={primary} first, or remove all members of the group",
        )
    leaving = [host for host, member in found.items() if host not in present and member.is_managed]
    if leaving and primary in present and not is_known:
        yield Finding(
            "CITUS_PRIMARY_UNKNOWN",
            f"{', '.join(leaving)} cannot be removed: it may have the newest data of its Citus node group, because "
            f"none of {', '.join(found)} is a running primary",
            "Start the group's servers, and do not exclude its primary with --limit",
        )
    for host, member in found.items() if primary in found else ():
        if host != primary and host in present and member.has_files and not _can_follow(member, found[primary]):
            yield Finding(
                "CITUS_STANDBY_HAS_OTHER_DATA",
                f"{host} should be a standby of {primary}, but its data directory contains data that is not a replica "
                "of that primary",
                "Correct citus_group, or stop that server and move the directory away",
            )


def _can_follow(member: GroupMember, primary: GroupMember) -> bool:
    is_copy = bool(primary.system_id) and member.system_id == primary.system_id
    if member.is_managed:
        # An interrupted copy has no system identifier yet. Patroni rewinds a former primary.
        return is_copy or not member.system_id
    return is_copy and member.has_standby_signal
