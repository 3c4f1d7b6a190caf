"""Check that the backup repositories are mounted, and that the newest restore point has its WAL. Pure."""

from __future__ import annotations

from collections.abc import Iterator, Mapping

from ....module_utils.host.backup_repository import DirectoryState
from ...common.backup_directories import find_missing_directories
from ..diagnosis import Diagnosis, DoctorFinding


def collect_findings(case: Diagnosis) -> Iterator[DoctorFinding]:
    for deployment in case.deployments.values():
        states = {host: case.get_evidence(host).redis_repository for host in deployment.instance_hosts}
        yield from _check_directories(case, states, deployment.name, "redis")
    nodes = [*case.iter_citus_nodes()]
    if nodes:
        states = {host: case.get_evidence(host).citus_repository for host, _node, _state in nodes}
        yield from _check_directories(case, states, nodes[0][1].database, "citus")
    for host, _node, state in nodes:
        if state.backup and state.backup.gap:
            text, fix = "The newest restore point cannot be restored.", case.format_playbook_command("citus_backup")
            yield case.make_finding("BACKUP_WAL_GAP", host, text, {"reason": state.backup.gap}, fix)


def _check_directories(
    case: Diagnosis, states: Mapping[str, DirectoryState | None], deployment: str, playbook: str
) -> Iterator[DoctorFinding]:
    """There is no fix to paste, because only the operator knows whether the repository will return."""
    inspected = {host: state for host, state in states.items() if state}
    for error, host in find_missing_directories(inspected, deployment, playbook, confirmed=()):
        text = f"Backups fail: {error.problem}."
        yield case.make_finding(error.code, host, text, {"recovery": error.remedy}, "")
