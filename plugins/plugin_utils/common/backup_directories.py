"""Decide whether a deployment's backup directory is missing on any host. Pure. See host/backup_repository.py."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping
from dataclasses import replace

from ...module_utils.host.backup_repository import (
    DirectoryState,
    describe_lost_repository,
    describe_unmounted_repository,
    format_confirmation,
)
from ...module_utils.host.findings import Finding


def find_missing_directories(
    states: Mapping[str, DirectoryState], deployment: str, playbook: str, confirmed: Collection[str]
) -> Iterator[tuple[Finding, str]]:
    """Yield (error, host) for each of the deployment's inspected hosts that must not use its directory."""
    accepted = {each.strip() for each in confirmed}
    for host, state in states.items():
        peers = sorted(name for name, other in states.items() if _lacks_volume_of(state, other))
        if state.unmounted:
            yield describe_unmounted_repository(state.location, state.unmounted), host
        elif peers and format_confirmation(host) not in accepted:
            volume = states[peers[0]].volume
            problem = f"{peers[0]} has the backup repository {state.location} on {volume}, which is not mounted here"
            remedy = (
                f"Mount it. If {host} is meant to keep its backups on another file system, run "
                f"cistern.core.{playbook} -e cistern_confirm={format_confirmation(host)}"
            )
            if state.is_lost:
                remedy += f",{format_confirmation(deployment)}"
            yield Finding("BACKUP_REPOSITORY_NOT_MOUNTED", problem, remedy), host
        elif state.is_lost and format_confirmation(deployment) not in accepted:
            yield describe_lost_repository(state.location, deployment, playbook), host


def rate_for_run(error: Finding, playbook: str, sets_up_backups: bool) -> Finding:
    """Only a run that sets up the backups is refused, so that a missing repository delays no restart or repair."""
    if not sets_up_backups:
        return error.as_warning()
    return replace(error, remedy=f"{error.remedy}. To postpone this, add --skip-tags {playbook}_backup")


def _lacks_volume_of(own: DirectoryState, other: DirectoryState) -> bool:
    """Whether a host has no repository, or only a part of the other's, and lacks the mount that the other uses.

    A host that exports the directory has all of it, and one with a repository of its own has different entries.
    """
    if own.entries is None or own.volume == other.volume or not other.volume.startswith(own.volume.rstrip("/") + "/"):
        return False
    return not own.entries or {*own.entries} < {*(other.entries or ())}
