"""Report the findings of a run's health rules with their causes, then add the doctor's own checks. Pure."""

from __future__ import annotations

import dataclasses
from collections.abc import Iterator

from ...module_utils.host.findings import Finding
from .causes import order_by_cause
from .diagnosis import CONTROLLER, Cause, Diagnosis, DoctorFinding, Problem, load_definitions
from .findings import (
    access,
    application,
    backups,
    citus_ha,
    database,
    hosts,
    members,
    memory,
    network,
    performance,
    persistence,
    replication,
    sentinel,
    services,
    sessions,
    shards,
    successors,
    uninspected,
    updates,
    users,
    writes,
)
from .verdict import rank_view

CHECKS = (
    *(hosts, services, network, access, users, updates, replication, sentinel, members, shards, persistence),
    *(memory, performance, application, database, backups, citus_ha, sessions, writes, successors),
)
EXPLANATIONS = {code: explain for module in CHECKS for code, explain in getattr(module, "EXPLANATIONS", {}).items()}


def collect_findings(case: Diagnosis) -> list[DoctorFinding]:
    """Return all findings, the worst first, and each cause before its symptoms."""
    shared = [_explain(case, problem) for problem in _list_problems(case)]
    reported = {(each.code, each.subject) for each in shared}
    replicas, standbys = replication.find_replica_hosts(case), citus_ha.find_standby_hosts(case)
    own = [
        each.as_warning() if _is_redundant(each, standbys if each.code.startswith("CITUS_") else replicas) else each
        for module in CHECKS
        for each in module.collect_findings(case)
        if (each.code, each.subject) not in reported
    ]
    own = [each.as_warning() if each.is_critical and case.hosts[each.subject].only_monitors else each for each in own]
    found = [uninspected.evaluate(case, each, shared + own) for each in shared + own]
    return [*map(_describe_controller_error, case.controller_errors), *order_by_cause(case, found)]


def _describe_controller_error(error: Finding) -> DoctorFinding:
    problem = dataclasses.replace(error, remedy="").text
    evidence: dict[str, str | list[str]] = {"recovery": error.remedy} if error.remedy else {}
    return DoctorFinding(error.code, f"{problem.removesuffix('.')}.", subject=CONTROLLER, evidence=evidence)


def describe_incomplete_run(errors: list[str]) -> DoctorFinding:
    """Return the only finding of a run that has not reached its report. `errors` are the reasons, if known."""
    text = "The doctor has failed or has not finished, so the health of the hosts is unknown."
    return DoctorFinding("DOCTOR_INCOMPLETE", text, subject=CONTROLLER, evidence={"errors": errors} if errors else {})


def _is_redundant(finding: Finding, replicas: set[str]) -> bool:
    definition = load_definitions().get(finding.code)
    return bool(definition and definition.warning_on_replica) and finding.subject in replicas


def _list_problems(case: Diagnosis) -> list[Problem]:
    """Return the problems that the hosts found with a run's health checks, and that their own state adds."""
    found = [*_list_redis_problems(case), *_list_cluster_problems(case)]
    known = {(each.finding.code, each.host) for each in found}
    local = [each for module in (persistence, replication, database, citus_ha) for each in module.list_problems(case)]
    return found + [each for each in local if (each.finding.code, each.host) not in known]


def _list_redis_problems(case: Diagnosis) -> Iterator[Problem]:
    for deployment in case.deployments.values():
        states = {host: case.get_evidence(host).redis for host in deployment.instance_hosts}
        views = {host: state.deployment.health for host, state in states.items() if state and state.deployment}
        # Each standalone instance checks only itself.
        selected = _select_best(views) if deployment.traits.linked else views
        for host, view in selected.items():
            yield from (Problem(each, case.select_affected_host(each, host), deployment) for each in view)


def _list_cluster_problems(case: Diagnosis) -> Iterator[Problem]:
    standbys = citus_ha.find_standby_hosts(case)
    citus = {host: each.citus.health for host, each in case.evidence.items() if each.citus and host not in standbys}
    etcd = {host: each.etcd.health for host, each in case.evidence.items() if each.etcd}
    for views in (citus, etcd):
        for host, view in _select_best({host: view for host, view in views.items() if view is not None}).items():
            yield from (Problem(each, case.select_affected_host(each, host)) for each in view)


def _select_best(views: dict[str, list[Finding]]) -> dict[str, list[Finding]]:
    return dict(sorted(views.items(), key=lambda each: rank_view(each[1]))[:1])


def _explain(case: Diagnosis, problem: Problem) -> DoctorFinding:
    """An explanation can add to a finding, but can neither drop it nor change its severity."""
    explain = EXPLANATIONS.get(problem.finding.code)
    playbook = "redis" if problem.deployment else "citus"
    cause = (explain and explain(case, problem)) or Cause({}, case.format_playbook_command(playbook, "--check"))
    finding = problem.finding
    if problem.deployment and "host" not in finding.values:
        finding = dataclasses.replace(finding, problem=f"deployment {problem.deployment.name}: {finding.problem}")
    adopted = case.adopt_finding(finding, cause.host or problem.host, cause.evidence, cause.fix)
    return dataclasses.replace(adopted, scope=problem.deployment.name if problem.deployment else "")
