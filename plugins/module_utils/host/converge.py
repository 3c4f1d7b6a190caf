"""Apply the steps of a plan, then verify that the host has reached the desired state."""

import functools

from .codes import add_context_to_message, add_default_error_code, strip_error_code


def report_changed_on_failure(module):
    """Make any later fail_json() of the module report `changed`, because a failed step may have changed the host."""
    if not module.check_mode:
        module.fail_json = functools.partial(module.fail_json, changed=True)


def make_step_runner(apply, describe, failures=(OSError, RuntimeError)):
    """Return a function that applies a list of steps in order and raises RuntimeError naming the step that failed."""

    def apply_all_steps(steps):
        for step in steps:
            try:
                apply(step)
            except failures as error:
                cause = add_default_error_code("[HOST_STEP_FAILED]", error)
                raise RuntimeError(add_context_to_message(strip_error_code(describe(step)), cause)) from error

    return apply_all_steps


def apply_and_verify_steps(module, steps, apply_all, replan, describe, result):
    """Apply the planned steps, then plan again and fail the module if changes remain. Does nothing in check mode.

    `apply_all(steps)` applies them, `replan()` returns the remaining steps, and `describe(step)` returns a message.
    """
    if steps and not module.check_mode:
        report_changed_on_failure(module)
        apply_all(steps)
        fail_unless_converged(module, replan(), describe, result)


def fail_unless_converged(module, remaining, describe, result):
    """Fail the module if the host still differs from the inventory after all planned changes were applied."""
    if remaining:
        pending = "; ".join(map(describe, remaining))
        module.fail_json(
            msg="[HOST_NOT_CONVERGED] The changes were applied, but the host still differs from the inventory. Still "
            f"pending: {pending}",
            **{"changed": True, **result},
        )
