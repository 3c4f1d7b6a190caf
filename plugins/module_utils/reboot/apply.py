"""Move the primaries off this machine before its reboot, and wait for full redundancy afterwards."""

from __future__ import annotations

from collections.abc import Callable

from ..host import fs
from ..host.errors import Failed
from ..host.findings import Finding, format_all
from ..host.interruption import require_active_run
from ..host.safety import refuse_unconfirmed_risks
from ..host.steps import require_convergence
from .observe import wait_for_redundancy
from .plan import plan_machine, plan_return
from .spec import FORMER_PRIMARIES, MachineState, RebootResult, RebootSpec
from .steps import RebootStep, SwitchOver


def run_phase(spec: RebootSpec, begin_changes: Callable[[], None]) -> RebootResult:
    """Raises Refused, Failed and RuntimeError."""
    if spec.phase == "inspect":
        return RebootResult(state=wait_for_redundancy(spec))
    return _vacate(spec, begin_changes) if spec.phase == "vacate" else _rejoin(spec, begin_changes)


def _vacate(spec: RebootSpec, begin_changes: Callable[[], None]) -> RebootResult:
    applied: list[SwitchOver] = []
    state = _require_redundancy(spec)
    primaries = [each.primary for each in state.groups if each.switches_back and each.primary in spec.machine.hosts]
    # The roles are read again after each switchover, because any primary can fail over meanwhile.
    while isinstance(step := _plan_next_step(spec, state), SwitchOver):
        require_convergence([each for each in applied if each == step])
        begin_changes()
        if step.group.switches_back:
            fs.write_text(FORMER_PRIMARIES, "\n".join(primaries))
        step.apply(spec.machine)
        applied.append(step)
        state = _require_redundancy(spec)
    step.apply(spec.machine)
    return RebootResult(changed=bool(applied), steps=[*map(str, applied)])


def _plan_next_step(spec: RebootSpec, state: MachineState) -> RebootStep:
    steps = plan_machine(spec.machine, state.groups, spec.waiting)
    refuse_unconfirmed_risks(steps, spec.machine, None, spec.confirm)
    require_active_run()
    return steps[0]


def _rejoin(spec: RebootSpec, begin_changes: Callable[[], None]) -> RebootResult:
    state = _require_redundancy(spec)
    steps = plan_return(spec.machine, state)
    for step in steps:
        begin_changes()
        step.apply(spec.machine)
    fs.unlink(FORMER_PRIMARIES, missing_ok=True)
    return RebootResult(changed=bool(state.former_primaries), steps=[*map(str, steps)])


def _require_redundancy(spec: RebootSpec) -> MachineState:
    state = wait_for_redundancy(spec)
    if not state.problems:
        return state
    outcome = "was not rebooted, because" if spec.phase == "vacate" else "has rebooted, but"
    raise Failed(
        Finding(
            "REBOOT_NOT_REDUNDANT",
            f"{spec.machine.name} {outcome} its deployments lack full redundancy after {spec.timeout} s without "
            f"progress: {'; '.join(format_all(state.problems))}",
            "Run cistern.core.doctor, repair the deployments, and rerun to continue",
        )
    )
