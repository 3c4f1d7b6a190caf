"""Plan and apply one phase of the changes to this host's etcd member."""

from __future__ import annotations

from collections.abc import Callable

from ..host.findings import Finding, Severity
from ..host.interruption import require_active_run
from ..host.safety import Step, refuse_unconfirmed_risks
from ..host.steps import plan_copies
from . import api, observe, plan
from .health import evaluate_health
from .spec import EtcdResult, EtcdSpec, Phase
from .state import EtcdState
from .steps import WriteFile, wait_for, wait_until_healthy


def run_phase(spec: EtcdSpec, phase: Phase, check_mode: bool, begin_changes: Callable[[], None]) -> EtcdResult:
    """Apply the steps of one phase. Only the phase verify returns `health`. Raises RuntimeError."""
    if not check_mode and phase == "verify":
        wait_until_healthy(spec)
    if not check_mode and phase == "remove":
        wait_for(lambda: api.list_members(spec.tls, spec.members), "a quorum")
    state = observe.observe_member(spec)
    steps = [step for step in plan.plan_member_changes(spec, state) if step.phase == phase]
    refuse_unconfirmed_risks(steps, spec, state, spec.confirm)
    if phase == "restart" and steps and not check_mode and not wait_until_restart_is_safe(spec):
        return _postpone_restart(spec)
    written = [step.file for step in steps if isinstance(step, WriteFile)]
    actions: list[Step[EtcdSpec, EtcdState, EtcdSpec]] = [*plan_copies(written, state.files), *steps]
    for step in [] if check_mode else actions:
        require_active_run()
        begin_changes()
        step.apply(spec)
    health = evaluate_health(spec.members, state.members) if phase == "verify" and state.has_data else None
    return EtcdResult(bool(steps), [*map(str, actions)], health=health)


def _postpone_restart(spec: EtcdSpec) -> EtcdResult:
    if spec.changes_ca:
        raise RuntimeError(
            Finding(
                "ETCD_RESTART_UNSAFE",
                "etcd must restart to use the new CA, but would lose its quorum because another member is down",
                "Restore the previous CA, repair or replace that member, and then change the CA",
            )
        )
    problem = "etcd was not restarted: it would lose its quorum, because another member is down"
    remedy = "Start or replace that member (docs/citus/etcd.md), and rerun"
    return EtcdResult(pending=[str(Finding("ETCD_RESTART_POSTPONED", problem, remedy, severity=Severity.WARNING))])


def wait_until_restart_is_safe(spec: EtcdSpec) -> bool:
    """Wait until this etcd member can restart without the cluster losing its quorum, and return True.

    Return False at once if the restart is unsafe and an unhealthy member will not be repaired by this playbook run.
    """
    members = api.list_members(spec.tls, spec.members)
    if plan.is_restart_safe(spec, members):
        return True
    included = {peer.peer_url for peer in spec.members if peer.name not in spec.excluded}
    included -= {
        each.peer_url for each in plan.select_members_to_remove(spec.members, members, spec.empty, spec.confirm)
    }
    if any(not member.is_healthy and member.peer_url not in included for member in members):
        return False
    wait_for(
        lambda: plan.is_restart_safe(spec, api.list_members(spec.tls, spec.members)),
        "the other members to become healthy",
    )
    return True
