"""Set or rotate the application's password on one node."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from dataclasses import replace

from ...host import wait
from ...host.safety import refuse_unconfirmed_risks
from ...host.steps import require_convergence
from .. import advisory_locks, client, errors, login_limits
from .observe import Role, list_client_sessions, read_roles
from .plan import determine_rotation, plan_password_changes
from .spec import PasswordResult, PasswordSpec, select_data_role
from .steps import Login, RoleStep

# A client that connects for each request has no session between requests.
QUIET_SECONDS = 10


def run_phase(spec: PasswordSpec, check_mode: bool, begin_changes: Callable[[], None]) -> PasswordResult:
    """Run one phase of the module citus_password. Raises one of errors.FAILURES."""
    if spec.phase == "observe":
        with client.connect(spec) as session:
            rotation = determine_rotation(spec.roles, read_roles(session, spec.roles, spec.password))
            return PasswordResult(
                role=rotation.active if rotation else "",
                is_primary=not session.is_in_recovery(),
                has_data_login=bool(rotation and rotation.has_data_login),
                limits=login_limits.read_limits(replace(spec, database=spec.limits_in)) if spec.limits_in else None,
            )
    if spec.phase == "wait":
        return PasswordResult(old_connections=[] if check_mode else wait_until_old_role_is_unused(spec))
    steps = _converge(spec, check_mode, begin_changes)
    return PasswordResult(bool(steps), [*map(str, steps)])


def _converge(spec: PasswordSpec, check_mode: bool, begin_changes: Callable[[], None]) -> list[RoleStep]:
    def plan(roles: Mapping[str, Role]) -> list[RoleStep]:
        steps = plan_password_changes(spec.roles, roles, spec.role, alone=spec.phase == "replace")
        refuse_unconfirmed_risks(steps, spec, roles)
        return steps

    try:
        with advisory_locks.connect_with_advisory_lock(spec, check_mode) as session:
            steps = plan(read_roles(session, spec.roles, spec.password))
            if steps and not check_mode:
                begin_changes()
                for step in steps:
                    step.apply(Login(session, spec.roles[0], spec.password))
                require_convergence(plan(read_roles(session, spec.roles, spec.password)))
            return steps
    except errors.Absent:
        if not check_mode:
            raise
        return plan({})


def set_password(session: client.Session, names: Sequence[str], role: str, password: str) -> None:
    """Set the password of one of the owner's two roles and of its data role, and remove those of the others.

    `role` names the one that gets the password. If it is "", the role in use is chosen: preferably one that already has
    this password, then one that has any password, then the database owner.
    """
    roles = read_roles(session, names, password)
    rotation = determine_rotation(names, roles)
    for step in plan_password_changes(names, roles, role or (rotation.active if rotation else names[0]), alone=True):
        step.apply(Login(session, names[0], password))


def wait_until_old_role_is_unused(spec: PasswordSpec) -> list[str]:
    """Give clients `grace_seconds` to switch to the new password, and return the remaining sessions of the old role.

    The wait ends earlier if all applications were restarted and the old role has had no sessions for QUIET_SECONDS.
    """
    others, last_seen = [name for name in spec.roles if name != spec.role], 0.0
    others += [select_data_role(spec.roles, name) for name in others]
    with client.connect(spec) as session:
        for elapsed in wait.poll(spec.grace_seconds, 0.5):
            remaining = list_client_sessions(session, others, spec.nodes)
            last_seen = elapsed if remaining else last_seen
            if spec.restarted and elapsed - last_seen > QUIET_SECONDS:
                break
    return remaining
