"""Move the primaries off this machine before its reboot, and wait for full redundancy afterwards."""

from __future__ import annotations

from collections.abc import Callable

from ..host.errors import Failed
from ..host.findings import Finding, format_all
from ..host.interruption import require_active_run
from ..host.safety import refuse_unconfirmed_risks
from ..host.steps import require_convergence
from .observe import wait_for_redundancy
from .plan import plan_machine
from .spec import Group, RebootResult, RebootSpec
from .steps import RebootStep, SwitchOver


def run_phase(spec: RebootSpec, begin_changes: Callable[[], None]) -> RebootResult:
    """Raises Refused, Failed and RuntimeError."""
    if spec.phase == "inspect":
        return RebootResult(state=wait_for_redundancy(spec))
    return _vacate(spec, begin_changes) if spec.phase == "vacate" else _rejoin(spec, begin_changes)


def _vacate(spec: RebootSpec, begin_changes: Callable[[], None]) -> RebootResult:
    applied: list[SwitchOver] = []
    # The roles are read again after each switchover, because any primary can fail over meanwhile.
    while isinstance(step := _plan_next_step(spec), SwitchOver):
        require_convergence([each for each in applied if each == step])
        begin_changes()
        step.apply(spec.machine)
        applied.append(step)
    step.apply(spec.machine)
    demoted = [each.group.primary for each in applied if each.group.switches_back]
    return RebootResult(changed=bool(applied), steps=[*map(str, applied)], demoted=demoted)


def _plan_next_step(spec: RebootSpec) -> RebootStep:
    steps = plan_machine(spec.machine, _require_redundancy(spec), spec.waiting)
    refuse_unconfirmed_risks(steps, spec.machine, None, spec.confirm)
    require_active_run()
    return steps[0]


def _rejoin(spec: RebootSpec, begin_changes: Callable[[], None]) -> RebootResult:
    shards = [group for group in _require_redundancy(spec) if group.switches_back]
    steps = [SwitchOver(group=each, successor=host) for each in shards for host in {*each.candidates} & {*spec.demoted}]
    for step in steps:
        begin_changes()
        step.apply(spec.machine)
    return RebootResult(changed=bool(steps), steps=[*map(str, steps)])


def _require_redundancy(spec: RebootSpec) -> list[Group]:
    state = wait_for_redundancy(spec)
    if not state.problems:
        return state.groups
    outcome = "was not rebooted, because" if spec.phase == "vacate" else "has rebooted, but"
    raise Failed(
        Finding(
            "REBOOT_NOT_REDUNDANT",
            f"{spec.machine.name} {outcome} its deployments lack full redundancy after {spec.timeout} s without "
            f"progress: {'; '.join(format_all(state.problems))}",
            "Run cistern.core.doctor, repair the deployments, and rerun to continue",
        )
    )
