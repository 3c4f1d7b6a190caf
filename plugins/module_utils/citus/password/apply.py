"""Set or rotate the application's password on one node."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from dataclasses import replace

from ...host import access, wait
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
            roles = read_roles(session, spec.roles, spec.password, spec.users)
            rotation = determine_rotation(spec.roles, roles)
            return PasswordResult(
                role=rotation.active if rotation else "",
                is_primary=not session.is_in_recovery(),
                has_data_login=bool(rotation and rotation.has_data_login),
                accepted=[name for name, role in roles.items() if role.can_login and role.password_matches],
                limits=login_limits.read_limits(replace(spec, database=spec.limits_in)) if spec.limits_in else None,
            )
    if spec.phase == "wait":
        return PasswordResult(old_connections="" if check_mode else wait_until_old_role_is_unused(spec))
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


def wait_until_old_role_is_unused(spec: PasswordSpec) -> str:
    """Return the sessions of the old roles once their passwords may be revoked, or raise Refused.

    After a restart of the applications, the wait continues for as long as old sessions keep closing.
    """
    others = [name for name in spec.roles if name != spec.role]
    others += [select_data_role(spec.roles, name) for name in others]
    with client.connect(spec) as session:

        def list_sessions() -> list[str]:
            return list_client_sessions(session, others, spec.nodes)

        if spec.grace_seconds is not None:
            return access.format_names(wait.until(list_sessions, spec.grace_seconds, 1, lambda _sessions: False))
        if spec.restarted and spec.target not in spec.confirm:
            access.wait_while_closing(list_sessions)
        remaining = wait.until(list_sessions, QUIET_SECONDS, 0.2)
    access.refuse_early_revocation(remaining, spec.target, spec.confirm)
    return access.format_names(remaining)
