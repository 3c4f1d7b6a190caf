"""Run an operation on a node with high availability."""

from __future__ import annotations

from collections.abc import Callable

from ...host.interruption import require_active_run
from ...host.safety import refuse_unconfirmed_risks
from ..server.observe import inspect_server
from ..server.patroni import Patroni
from .observe import observe_member
from .plan import plan_operation
from .spec import OperationResult, OperationSpec


def run_operation(spec: OperationSpec, check_mode: bool, begin_changes: Callable[[], None]) -> OperationResult:
    """Raises one of server.apply.FAILURES."""
    patroni = Patroni(inspect_server(spec.node, may_rotate=False))
    state = observe_member(spec, patroni)
    steps = plan_operation(spec, patroni.spec, state)
    refuse_unconfirmed_risks(steps, spec, state, spec.node.confirm)
    for step in [] if check_mode else steps:
        require_active_run()
        begin_changes()
        step.apply(patroni)
    return OperationResult(bool(steps), [*map(str, steps)])
