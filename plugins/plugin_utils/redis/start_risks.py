"""Detect the data loss that starting or linking a deployment's instances would cause.

Only the controller sees all of them: a stopped instance cannot be queried over the network, and before the first run,
another address or password can hide a running one from its peers.
"""

from __future__ import annotations

import dataclasses
from collections.abc import Iterator, Mapping

from ...module_utils.host.findings import Finding
from ...module_utils.host.safety import Risk
from ...module_utils.redis import data_sets
from ...module_utils.redis.data_sets import Newest
from ...module_utils.redis.instance.results import InstanceReport, PrimaryCandidate, StoppedInstance
from .deployments import Deployment, Deployments
from .tls import Observed, get_instance_report


def _collect_reports(deployment: Deployment, observed: Observed) -> dict[str, InstanceReport]:
    return {host: report for host in deployment.instance_hosts if (report := get_instance_report(observed, host))}


def find_incomplete_starts(observed: Observed) -> list[Finding]:
    """Return the error of each server that has started without all of its data, unless the operator accepts that."""
    return [
        error
        for host in observed
        if (report := get_instance_report(observed, host))
        for error in report.errors
        if error.code == "REDIS_DATA_INCOMPLETE"
    ]


# -- Stopped instances


def find_data_loss_risks_on_start(deployments: Deployments, observed: Observed) -> Iterator[Finding]:
    """Yield an error for each stopped server whose start could lose data through replication, unless confirmed."""
    for name, deployment in deployments.items():
        stopped = {host: each.stopped for host, each in _collect_reports(deployment, observed).items() if each.stopped}
        for risk in _compare_stopped_instances(name, stopped):
            if not risk.target or not stopped[risk.target].confirmed:
                yield risk.finding


def find_starts_without_late_members(deployments: Deployments, observed: Observed) -> Iterator[Finding]:
    """Yield an error for each member that a stopped primary awaits, and whose files the run could not compare."""
    for deployment in deployments.values():
        for host, report in _collect_reports(deployment, observed).items():
            for late in report.stopped.awaited if report.stopped else []:
                if not observed.get(late):
                    yield Risk(
                        "REDIS_PRIMARY_MAY_BE_STALE",
                        f"The files of the stopped primary {host} may lack its last writes, as after a power failure. "
                        f"{late} may have them, but this run has not reached that host.",
                        f"Rerun when {late} has booted, and include it in any --limit.",
                        late,
                    ).finding


def _compare_stopped_instances(name: str, stopped: Mapping[str, StoppedInstance]) -> Iterator[Risk]:
    data = {host: member.data for host, member in stopped.items()}
    primaries = [host for host, member in stopped.items() if member.primary == host]
    if len(primaries) > 1 and any(data[host].has_data for host in primaries):
        members = ", ".join(f"{host} ({data[host]})" for host in primaries)
        yield Risk(
            "REDIS_STOPPED_PRIMARIES",
            f"More than one stopped Redis instance of {name} would start as primary: {members}.",
            "Start the member with the current data by using systemctl, then rerun.",
        )
    for host, member in stopped.items():
        primary = member.primary
        if primary is None or primary == host or primary not in stopped:
            continue
        newest = data_sets.determine_which_has_newer_data(data[primary], dataclasses.replace(data[host], age=None))
        start = f"`systemctl start {member.unit}` there"
        if member.needs_repair:
            start = f"cistern.core.redis --limit {host}"
        if newest is Newest.UNCLEAR:
            yield Risk(
                "REDIS_STOPPED_REPLICA_NEWER",
                f"The files on {host} contain {data[host]} and may be newer than those on {primary}, the stopped "
                f"primary of {name} ({data[primary]}). Starting that primary would overwrite the replica's files.",
                f"To keep the data of {host}, run {start} and rerun with "
                f"`-e cistern_confirm={primary}`. {primary} then keeps a copy of its files. "
                f"Confirming {host} instead replaces the data on {host}.",
                host,
            )
        elif newest is Newest.REPLICA:
            yield Risk(
                "REDIS_STOPPED_REPLICA_NEWER",
                f"The files on {host} contain {data[host]}, including writes that are missing on {primary}, the "
                f"stopped primary of {name} ({data[primary]}).",
                f"To recover them from {host}, run {start} and rerun. Confirming {host} instead discards those writes.",
                host,
            )


# -- A deployment that has data but no established primary


def find_split_brain_errors(deployments: Deployments, observed: Observed) -> list[Finding]:
    """Return one error for each deployment whose members would elect different primaries."""
    return [error for each in deployments.values() if (error := _check_members_elect_same_primary(each, observed))]


def select_primary_to_start_first(deployment: Deployment, observed: Observed) -> str:
    """Return the host to configure before its peers, so that they replicate its data, or "" if there is none."""
    stopped = [each.stopped for each in _collect_reports(deployment, observed).values()]
    primaries = {each.primary if each else None for each in stopped}
    if deployment.traits.has_sentinels and len(stopped) > 1 and len(primaries) == 1 and None not in primaries:
        # All are stopped. The replicas would wait only briefly for a primary that the Sentinels consider down.
        return str(primaries.pop())
    candidates = _list_primary_candidates(deployment, observed)
    if len(candidates) > 1:
        return deployment.initial_primary if deployment.initial_primary in candidates else ""
    if sum(host in observed for host in deployment.instance_hosts) < 2:
        return ""
    return next((host for host, each in candidates.items() if each.is_hidden or not each.running), "")


def _list_primary_candidates(deployment: Deployment, observed: Observed) -> dict[str, PrimaryCandidate]:
    return {host: each.candidate for host, each in _collect_reports(deployment, observed).items() if each.candidate}


def _check_members_elect_same_primary(deployment: Deployment, observed: Observed) -> Finding | None:
    candidates, name, initial = (
        _list_primary_candidates(deployment, observed),
        deployment.name,
        deployment.initial_primary,
    )
    has_several_running = sum(each.running for each in candidates.values()) > 1
    rivals = [
        each
        for host, each in candidates.items()
        if host != initial and each.is_elected and (each.is_hidden or has_several_running)
    ]
    if not rivals or (initial in candidates and all(each.confirmed for each in rivals)):
        return None
    members = ", ".join(f"{host} ({each.data})" for host, each in candidates.items())
    remedies = []
    for host in candidates:
        choice = "" if host == initial else f"set `redis_initial_primary: {host}` for {name} and "
        others = ",".join(other for other in candidates if other != host)
        confirmation = f" with `-e cistern_confirm={others}`" if others else ""
        remedies.append(f"To keep the data of {host}, {choice}rerun{confirmation}.")
    if len(candidates) > 1:
        remedies.append("A confirmed host becomes a replica and keeps a copy of its previous files.")
    return Finding(
        "REDIS_PRIMARY_HIDDEN",
        f"{name} would have more than one primary, because its instances would choose a primary independently. They "
        f"cannot yet all query each other with the addresses and password in the inventory. Hosts with data: {members}",
        " ".join(remedies),
    )
