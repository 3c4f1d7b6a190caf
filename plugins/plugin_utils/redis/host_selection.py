"""Select the hosts that the Redis role continues with after all hosts have been observed.

All hosts of a deployment continue together, because a restart depends on the health of each. So do the hosts of a
machine, because one of them installs the packages for all. A host without an observation continues too, and its error
is reported later.
"""

from __future__ import annotations

import dataclasses
from collections.abc import Iterable, Sequence

from ..common.affected_hosts import select_affected_hosts
from .deployments import Deployment, Deployments
from .result import Selection
from .spec import Instance, Spec
from .tls import Observed, get_instance_report

# How long a problem may last before it fails the run. Sentinel needs up to 20 seconds to demote a previous primary.
SECONDS_AFTER_CHANGE, SECONDS_UNCHANGED = 30, 10


def select_hosts(
    spec: Spec, deployments: Deployments, observed: Observed, clusters: Sequence[str] = (), applies: bool = True
) -> Selection:
    """Select the hosts to provision and to verify, among those in `observed` that belong to `deployments`.

    `clusters` names the Redis Clusters whose topology needs changes. Pass `applies=False` if --check or tags prevent
    this run from making changes.
    """
    instances = [each for name, each in spec.instances.items() if name in observed and each.deployment in deployments]
    differing = (
        each.name
        for each in instances
        if _needs_changes(observed, each.name, "instance")
        or _needs_bus_changes(observed, each.name, deployments[each.deployment])
        or each.deployment in clusters
    )
    changing = _add_related_instances(instances, differing)
    sentinels = {
        host
        for deployment in deployments.values()
        for host in observed.keys() & deployment.sentinel_hosts
        if _needs_changes(observed, host, "sentinel") or not changing.isdisjoint(deployment.instance_hosts)
    }
    selected = Selection(
        instances=sorted(changing),
        sentinels=sorted(sentinels),
        hosts=sorted(changing | sentinels),
        reached=[name for name, result in observed.items() if result],
        clusters=[*clusters],
    )
    verify: dict[str, int] = {}
    for deployment in deployments.values():
        has_changes = not (
            changing.isdisjoint(deployment.instance_hosts) and sentinels.isdisjoint(deployment.sentinel_hosts)
        )
        verify |= _select_health_check_hosts(deployment, observed, applies and has_changes, deployment.name in clusters)
    others = [name for name, result in observed.items() if result and any(result.needs_changes.values())]
    return dataclasses.replace(selected, verify=verify, active=sorted({*selected.hosts, *others, *verify}))


def _select_health_check_hosts(
    deployment: Deployment, observed: Observed, changes: bool, changes_cluster: bool
) -> dict[str, int]:
    """Choose the hosts that run a deployment's final health check, and return {host: timeout in seconds}.

    It is checked if this run changes it, or if it has an outage that provisioning cannot repair.
    """
    reports = {host: report for host in deployment.instance_hosts if (report := get_instance_report(observed, host))}
    results = filter(None, map(observed.get, deployment.all_hosts))
    is_unavailable = any(each.unavailable for each in reports.values())
    may_recover = (
        changes_cluster
        or any(each.may_recover for each in reports.values())
        or any(each.needs_changes.get(part) for each in results for part in ("sentinel", "firewall", "bus"))
    )
    if is_unavailable and not may_recover:
        return dict.fromkeys(reports, SECONDS_UNCHANGED)
    hosts = list(reports)[-1:] if deployment.traits.linked and not is_unavailable else list(reports)
    return dict.fromkeys(hosts if changes else (), SECONDS_AFTER_CHANGE)


def _needs_changes(observed: Observed, host: str, part: str) -> bool:
    return result.needs_changes.get(part, True) if (result := observed[host]) else True


def _needs_bus_changes(observed: Observed, host: str, deployment: Deployment) -> bool:
    """A lost link may mean that the node's source address has changed, which only the role's tasks can find out."""
    report = get_instance_report(observed, host)
    links = report.node.entries.values() if report and report.node and deployment.bus_sources else ()
    has_drift = bool((result := observed[host]) and result.needs_changes.get("bus"))
    return has_drift or not all(each.connected for each in links)


def _add_related_instances(instances: Iterable[Instance], hosts: Iterable[str]) -> set[str]:
    """Return the instances in `hosts`, and each that shares a deployment or machine with them, transitively."""
    return set(select_affected_hosts({each.name: {each.machine, each.deployment} for each in instances}, hosts))
