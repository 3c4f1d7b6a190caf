"""Apply a planned switchover, which promotes a replica without losing acknowledged writes.

Writes are paused on the primary until every candidate has caught up. The pause expires automatically, and Sentinel may
be unable to demote the primary before then. min-replicas-to-write is therefore at least 1 during the switchover: once
its replicas have left, the old primary rejects writes.

State after SIGKILL (no acknowledged write is lost in any case):

before the pause       priorities are raised but still valid; the next run resets them
in the first pause     the pause expires after 3 s; the old primary sends no replication pings until the next run
in the long pause      Sentinel fails over, or the pause expires after 60 s; a rerun resets min-replicas-to-write
during the failover    Sentinel completes it and demotes the old primary, which has no replica and so rejects writes
after the failover     the next run makes the old primary a replica and resets the priorities
without Sentinel       between `promote` and `follow` there are two primaries; the old one keeps its clients and
                       replicas, and the new one has no replica and rejects writes; the next run demotes it again
with Redis 6.0         the primary rejects writes until the next switchover or run
with Redis 6.0 or 6.2  the old primary rejects scripts until the next run
"""

from __future__ import annotations

import dataclasses
from collections.abc import Callable, Iterable, Sequence

from ...host import wait
from ...host.errors import Failed, Refused
from ...host.findings import Finding, Severity, format_all
from ...host.interruption import require_active_run
from ...host.steps import require_convergence
from ..login import ERRORS
from ..topology import Deployment
from .observe import Servers
from .plan import (
    SentinelsNotReady,
    accept_loss_of_primary,
    explain_unknown_target,
    plan_and_check_data_safety,
    plan_switchover,
)
from .run import FAILURES, Run
from .spec import SwitchoverResult, SwitchoverSpec, SwitchoverState
from .steps import ResumeWrites, SwitchoverStep

# After a restart, the Sentinels must first discover the replicas.
DISCOVERY_TIMEOUT_SECONDS = 20


class Incomplete(Failed):
    """A switchover failed after it had begun. `steps` are the steps that were applied."""

    def __init__(self, cause: Finding, steps: Sequence[str]) -> None:
        super().__init__(cause)
        self.steps = steps


def switch_over(spec: SwitchoverSpec, check_mode: bool, begin_changes: Callable[[], None]) -> SwitchoverResult:
    """Switch over a deployment other than a cluster. Raises Refused, Failed and login.ERRORS."""
    deployment = spec.deployment
    endpoints = {node.host: node.endpoint for node in deployment.nodes}
    if spec.to and spec.to not in endpoints:
        raise Refused(explain_unknown_target(deployment, spec.to))
    servers = Servers(deployment, [spec.password], spec.sentinel_passwords)
    state, steps = wait_until_ready_and_plan(servers, endpoints.get(spec.to), spec.confirm, endpoints.get(spec.demote))
    if not steps:
        return report_unchanged(deployment.hosts[state.primary])
    if check_mode:
        return SwitchoverResult(True, [str(step) for step in steps], deployment.hosts[state.primary])
    begin_changes()
    applied: list[str] = []
    try:
        primary = apply_steps(servers, steps, state, applied.append)
        target = primary if spec.demote else endpoints.get(spec.to, primary)
        if state.primary not in state.down:
            require_convergence(plan_switchover(deployment, target, servers.query_state_after_pending_failover()))
    except (Failed, Refused, RuntimeError) as error:
        raise Incomplete(Finding.from_error("SWITCHOVER_FAILED", error), applied) from error
    return SwitchoverResult(True, applied, deployment.hosts[primary], format_all(servers.warnings.values()))


def report_unchanged(primary: str) -> SwitchoverResult:
    note = Finding("SWITCHOVER_NOT_NEEDED", f"{primary} is already the primary", severity=Severity.NOTE)
    return SwitchoverResult(False, [], primary, [str(note)])


def switch_over_to_replica(
    deployment: Deployment,
    passwords: Sequence[str],
    sentinel_passwords: Sequence[str],
    target: str | None = None,
    report: Callable[[str], None] = lambda _text: None,
) -> str:
    """Promote the replica `target`, or the best replica. Return the endpoint of the new primary. Raises Failed."""
    servers = Servers(deployment, passwords, sentinel_passwords)
    try:
        state, steps = wait_until_ready_and_plan(servers, target)
    except (Refused, *ERRORS) as error:
        raise Failed(Finding.from_error("SWITCHOVER_FAILED", error)) from error
    return apply_steps(servers, steps, state, report)


def wait_until_ready_and_plan(
    servers: Servers, target: str | None, confirm: Sequence[str] = (), demote: str | None = None
) -> tuple[SwitchoverState, list[SwitchoverStep]]:
    """Return the deployment's state and the switchover steps, after waiting for a Sentinel to be ready.

    If the endpoint `demote` is not the primary, the primary stays.
    """
    for _elapsed in wait.poll(DISCOVERY_TIMEOUT_SECONDS, 0.5):
        state = servers.query_state_after_pending_failover()
        if target and not demote:
            state = accept_loss_of_primary(servers.deployment, state, confirm)
        stays = demote and state.primary in servers.deployment.hosts.keys() - {demote}
        try:
            return state, plan_and_check_data_safety(
                servers.deployment, state.primary if stays else target, state, confirm
            )
        except SentinelsNotReady as error:
            refusal = error
    raise refusal


def apply_steps(
    servers: Servers, steps: Iterable[SwitchoverStep], state: SwitchoverState, report: Callable[[str], None]
) -> str:
    """Apply the switchover steps and return the primary's endpoint. On an error, roll back and raise Failed."""
    require_active_run()
    run = Run(servers, state)
    try:
        for step in steps:
            step.apply(run)
            report(str(dataclasses.replace(step, seconds=run.took) if isinstance(step, ResumeWrites) else step))
    except BaseException as error:
        rollback_errors = run.roll_back()
        if not isinstance(error, (Refused, *FAILURES)):
            raise
        outcome = (
            Finding("SWITCHOVER_PRIMARY_CHANGED", f"{servers.hosts.get(run.new, run.new)} is primary now")
            if run.new
            else Finding("SWITCHOVER_PRIMARY_UNCHANGED", "the primary has not changed")
        )
        cause = Finding.from_error("SWITCHOVER_FAILED", error)
        raise Failed(Finding(cause.code, "; ".join(map(str, [cause.text, *rollback_errors, outcome])))) from error
    finally:
        run.end_drain()
    return run.new or run.old
