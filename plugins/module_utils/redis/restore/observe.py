"""Inspect a Redis deployment before a restore, and read and write the file that records the restore's progress."""

from __future__ import annotations

import json
import os
from collections.abc import Mapping
from dataclasses import dataclass, field, replace

from ...host import fs, records, wait
from ...host.errors import Refused
from ...host.findings import Finding
from .. import current_primary, health, runtime, topology, write_block
from ..connection import parse_pairs
from ..current_primary import Decision
from ..login import ERRORS
from ..switchover.observe import Servers
from ..topology import View
from ..write_block import Block
from .server import ADDRESS
from .spec import RestoreSpec

REPLICAS = "min-replicas-to-write"
JOURNAL = "journal.json"
# Sentinel refreshes a primary's role every 10 s.
ROLE_REFRESH_TIMEOUT_SECONDS = 30


@dataclass(frozen=True)
class Journal:
    """The progress of a restore, stored on the host that performs it."""

    # The ID of the backup that is being restored. It is set once the previous data is backed up.
    snapshot: str = ""
    # The ID of the backup of the previous data; "" if there was no data.
    rollback_backup: str = ""
    # In a cluster: {endpoint: {user: ACL rules}} from before writes were blocked.
    users: dict[str, dict[str, list[str]]] = field(default_factory=dict)


@dataclass(frozen=True)
class RestoreState:
    view: View
    decision: Decision
    # The settings of the local instance; empty if it is unreachable.
    settings: dict[str, str]
    # {Sentinel endpoint: down-after-milliseconds, or None if it does not monitor the deployment}
    down_after: dict[str, int | None]
    # None unless a restore is in progress.
    journal: Journal | None

    def select_reachable(self, hosts: Mapping[str, str]) -> dict[str, str]:
        """Filter {endpoint: inventory host}. Only a resumed restore accepts unreachable instances, and skips them."""
        return {endpoint: host for endpoint, host in hosts.items() if self.view.nodes[endpoint].is_reachable}


def read_state_before_restore(servers: Servers, me: str, directory: str, seconds: float = 30) -> RestoreState:
    """`me` is the local endpoint, and `directory` is where an interrupted restore has saved its progress."""
    view, decision = current_primary.wait_for_primary(servers.query_deployment_state, servers.deployment, seconds)
    is_reachable = view.nodes[me].is_reachable
    state = RestoreState(
        view,
        decision,
        settings=runtime.read_running_settings(servers.connect(me, topology.TIMEOUT)) if is_reachable else {},
        down_after={endpoint: _read_sentinel_down_after(servers, endpoint) for endpoint in view.sentinels},
        journal=read_journal(directory),
    )
    if write_block.is_retired(state.settings.get(REPLICAS)):
        raise Refused(health.explain_retirement(servers.deployment.name))
    return state if is_restore_pending(state, me) else replace(state, journal=None)


def is_restore_pending(state: RestoreState, me: str) -> bool:
    """Whether the local instance is still as an interrupted restore leaves it.

    Otherwise the deployment may have served writes since, and a journal must not select a backup, a host or a step.
    """
    upstream = state.view.nodes[me].upstream
    if state.decision.primary in state.view.nodes.keys() - {me} or upstream in state.view.nodes:
        return False
    if not state.settings:  # The plan refuses an unreachable instance.
        return True
    follows_backup = (upstream or "").startswith(f"{ADDRESS} ")
    return follows_backup or write_block.identify(state.settings[REPLICAS]) is Block.RESTORE


def _query_monitor(servers: Servers, endpoint: str) -> dict[str, str]:
    return parse_pairs(servers.run_sentinel_command(endpoint, "MASTER", servers.deployment.monitor_name))


def _read_sentinel_down_after(servers: Servers, endpoint: str) -> int | None:
    try:
        return int(_query_monitor(servers, endpoint)["down-after-milliseconds"])
    except ERRORS:
        return None


def wait_for_primary_role(servers: Servers, endpoint: str) -> None:
    """Wait until a Sentinel reports the restored server's role as primary again.

    The server is temporarily a replica during the restore. If Sentinel sees it as a replica for too long, Sentinel
    starts a failover (sentinelCheckSubjectivelyDown in src/sentinel.c).
    """
    wait.until(
        lambda: _query_monitor(servers, endpoint).get("role-reported") != "slave", ROLE_REFRESH_TIMEOUT_SECONDS, 0.2
    )


def require_transferred_backup(spec: RestoreSpec) -> None:
    """Raise Refused if the backup is on another member, and the role has not copied it to this host."""
    if spec.path and not fs.exists(spec.path):
        raise Refused(
            Finding(
                "RESTORE_NOT_TRANSFERRED",
                f"backup {spec.backup.original_id} was not copied from {spec.backup.stored_on} to this host, "
                "possibly because this host became the primary during the run; run cistern.core.redis_restore again",
            )
        )


def read_journal(directory: str) -> Journal | None:
    try:
        with fs.open(os.path.join(directory, JOURNAL), encoding="utf-8") as file:
            return records.load(Journal, json.load(file))
    except FileNotFoundError:
        return None


def write_journal(directory: str, journal: Journal) -> None:
    """Write the restore's progress file (journal) durably, so that it survives a power failure."""
    fs.write_text(os.path.join(directory, JOURNAL), json.dumps(records.dump(journal)), 0o600, durable=True)


def delete_journal(directory: str) -> None:
    if fs.exists(os.path.join(directory, JOURNAL)):
        fs.unlink(os.path.join(directory, JOURNAL))
