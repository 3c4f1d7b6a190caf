"""The etcd cluster of a Citus cluster with high availability: validation, and the plan for the whole cluster. Pure."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator, Mapping, Sequence

from ...module_utils.citus.inspection.spec import EtcdDrift
from ...module_utils.etcd.plan import select_members_to_remove
from ...module_utils.etcd.spec import DATA_DIR, UNIT, Peer
from ...module_utils.etcd.state import Member
from ...module_utils.host import versions
from ...module_utils.host.certificate import OTHER_CA
from ...module_utils.host.endpoint import is_loopback
from ...module_utils.host.findings import Finding
from ...module_utils.host.quoting import format_extra_variable
from ..common.hostvars import Inventory
from ..common.validation import validate_variables
from .result import EtcdPlan
from .spec import ETCD_OPTIONS, EtcdMember

# Earlier releases do not serve the gRPC gateway at /v3.
MINIMUM_VERSION = (3, 4)
RELEASES_WITH_OLD_ETCD = ("bullseye", "focal", "jammy")
MAX_PORT = 65535

# By name, for the members that this run has inspected.
Reports = Mapping[str, EtcdDrift]


def validate_members(members: Sequence[EtcdMember], inventory: Inventory) -> Iterator[Finding]:
    """Yield the errors in the etcd members' variables, names, addresses and ports."""
    for member in members:
        declared = inventory.read(member.name, "etcd", ("etcd_",))
        yield from validate_variables(declared, ETCD_OPTIONS, home="group_vars/citus_etcd")
    seen: dict[object, str] = {}
    for member in members:
        name, address, ports = member.name, member.address, {member.client_port, member.peer_port, member.metrics_port}
        is_reachable = not is_loopback(address) and address not in ("0.0.0.0", "::")
        if not is_reachable or not re.fullmatch(r"[A-Za-z0-9._:-]+", name + address):
            yield Finding(
                "ETCD_ADDRESS_INVALID",
                f"is {address} for {name}",
                "Use an IP address or host name that the other hosts can reach. The host's inventory name may contain "
                "only letters, digits, dots, dashes and underscores",
                "etcd_address",
            )
        if len(ports) < 3 or not all(0 < port <= MAX_PORT for port in ports):
            problem = f"must differ from the other etcd ports, and all must be from 1 to {MAX_PORT} on {name}"
            yield Finding("VAR_OUT_OF_RANGE", problem, subject="etcd_client_port")
        for other in {seen.setdefault(key, name) for key in (inventory.get_ssh_address_and_port(name), address)} - {
            name
        }:
            yield Finding(
                "ETCD_MEMBERS_SHARE_MACHINE",
                f"{other} and {name} are on one machine, so a failure of that machine would stop both etcd members",
                "Put only one host per machine in the group",
                "citus_etcd",
            )


def check_host(name: str, report: EtcdDrift, release: str) -> Iterator[Finding]:
    """Yield the reasons why a host with this operating system release cannot run an etcd member."""
    yield from report.refused
    version = versions.parse_series(report.version)
    if version < MINIMUM_VERSION and (version or release in RELEASES_WITH_OLD_ETCD):
        yield Finding(
            "ETCD_TOO_OLD",
            f"{name} has, or would get from its package repository, an etcd older than 3.4",
            "Run the etcd members on Debian 12 or later, or on Ubuntu 24.04 or later",
            "citus_etcd",
        )
    if report.listen_errors:
        yield Finding(
            "ETCD_PORT_UNAVAILABLE",
            f"etcd cannot listen on {' and '.join(report.listen_errors)} on {name}",
            "Stop the service that uses the port, or change etcd_address or the etcd_*_port variable. To use "
            "an existing etcd cluster, set citus_etcd_endpoints",
        )


def plan_cluster(
    peers: Sequence[Peer], reports: Reports, confirmed: Collection[str], new_cluster_id: str
) -> tuple[EtcdPlan, list[Finding]]:
    """Plan the changes that make the etcd cluster match the inventory, and return (plan, errors).

    `new_cluster_id` is a unique string that identifies the cluster if it must be created.
    """
    excluded = [peer.name for peer in peers if peer.name not in reports]
    empty = [name for name, report in reports.items() if not report.has_data]
    is_new = len(empty) == len(peers)
    listed = next((report.members for report in reports.values() if report.members), [])
    errors = [*_check_members_with_data_are_registered(peers, reports, listed)]
    if empty and not is_new:
        errors += _check_cluster_is_available(reports, listed, empty, excluded)
        removed = select_members_to_remove(peers, listed, empty, confirmed)
        repaired = {peer.peer_url for peer in peers if peer.name in reports}
        errors += [
            _describe_blocked_join(empty, member)
            for member in listed
            if not member.is_healthy and member not in removed and member.peer_url not in repaired
        ]
    if not any(report.differs for report in reports.values()):
        return EtcdPlan(), errors
    may_remove = bool(empty or confirmed) and not is_new
    plan = EtcdPlan(
        is_due=True,
        hosts=list(reports),
        excluded=excluded,
        new_cluster_id=new_cluster_id if is_new else "",
        empty=[] if is_new else empty,
        changes_ca=any(report.renewal == OTHER_CA for report in reports.values()),
        remover=min(reports, key=lambda name: name in empty) if may_remove else "",
    )
    return plan, errors


def _check_members_with_data_are_registered(
    peers: Sequence[Peer], reports: Reports, listed: Sequence[Member]
) -> Iterator[Finding]:
    urls = {member.peer_url for member in listed}
    for peer in peers:
        if urls and peer.peer_url not in urls and peer.name in reports and reports[peer.name].has_data:
            yield Finding(
                "ETCD_MEMBER_MISMATCH",
                f"{peer.name} has etcd data, but the cluster has no member at {peer.peer_url}",
                "Set etcd_address and etcd_peer_port back to their previous values. To add the host as a new member "
                f"instead, stop {UNIT} there, delete {DATA_DIR} and rerun",
            )


def _check_cluster_is_available(
    reports: Reports, listed: Sequence[Member], empty: Sequence[str], excluded: Sequence[str]
) -> Iterator[Finding]:
    """Yield an error if the members in `empty`, which have no data, cannot reach the cluster that they must join."""
    # A member that still has its certificate can query the cluster, but a reinstalled one cannot.
    if listed:
        return
    names, holders = ", ".join(empty), [report for report in reports.values() if report.has_data]
    if not holders:
        yield Finding(
            "ETCD_MEMBERS_EXCLUDED",
            f"The etcd members in this run ({names}) have no data, and the run excludes {', '.join(excluded)}",
            "Include all hosts of citus_etcd, or at least one running member",
        )
    elif all(report.is_running and not report.renewal for report in holders):
        yield Finding(
            "ETCD_NO_QUORUM",
            f"{names} cannot join etcd, because the cluster has no quorum",
            f"Start the other members. If most members have lost their data, stop {UNIT} and delete {DATA_DIR} on all "
            "members, then rerun",
        )


def _describe_blocked_join(empty: Sequence[str], down: Member) -> Finding:
    return Finding(
        "ETCD_JOIN_BLOCKED",
        f"{', '.join(empty)} cannot join etcd while the member {down.name} is down",
        "Start that member, or remove it: delete it from the group citus_etcd and rerun with "
        f"{format_extra_variable('cistern_confirm', down.name)}",
    )
