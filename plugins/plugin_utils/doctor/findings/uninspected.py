"""Decide by the clients' probes whether a host that exceeded doctor_timeout is critical. Pure."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace

from ....module_utils.host.findings import Finding, format_all
from ..diagnosis import Diagnosis, DoctorFinding
from ..verdict import select_best_view
from .citus_ha import find_standby_hosts


def evaluate(case: Diagnosis, finding: DoctorFinding, findings: Sequence[DoctorFinding]) -> DoctorFinding:
    """Return `finding`, as a warning if it is about a slow host, and probes show that all its services work."""
    host = finding.subject
    if finding.code != "HOST_NOT_INSPECTED" or not case.evidence[host].has_timed_out:
        return finding
    views = list(_list_views(case, host))
    if failures := format_all(each for view in views for each in view or () if each.is_critical):
        return replace(finding, evidence={**finding.evidence, "probe": failures})
    has_other_faults = any(each.is_critical and each.subject == host and each is not finding for each in findings)
    if not views or None in views or has_other_faults:
        return finding
    text = "The host exceeded doctor_timeout and was not inspected, but the probes of its services succeed."
    fix = case.format_playbook_command("doctor", "-e doctor_timeout=300")
    return replace(finding, problem=text, remedy=fix).as_warning()


def _list_views(case: Diagnosis, host: str) -> Iterator[list[Finding] | None]:
    """Yield the problems of each service that a host is part of, or None for a service that no host has probed."""
    for deployment in case.deployments.values():
        if host in deployment.all_hosts:
            members = deployment.instance_hosts if deployment.traits.linked else [host]
            yield _select_view(_get_redis_view(case, each) for each in members)
    if case.cluster and (case.hosts[host].citus or any(each.name == host for each in case.cluster.etcd_members)):
        standbys = find_standby_hosts(case)
        yield _select_view(_get_citus_view(case, each) for each in case.evidence if each not in standbys)
    if case.hosts[host].env_path:
        # A failed probe of the application's path is a finding of its own.
        yield [] if case.evidence[host].probes else None


def _select_view(views: Iterable[list[Finding] | None]) -> list[Finding] | None:
    found = [each for each in views if each is not None]
    return select_best_view(found) if found else None


def _get_redis_view(case: Diagnosis, host: str) -> list[Finding] | None:
    evidence = case.get_evidence(host)
    if evidence.probes:
        return evidence.probes.redis
    return evidence.redis.deployment.health if evidence.redis and evidence.redis.deployment else None


def _get_citus_view(case: Diagnosis, host: str) -> list[Finding] | None:
    evidence = case.get_evidence(host)
    if evidence.probes:
        return evidence.probes.citus
    return evidence.citus.health if evidence.citus else None
