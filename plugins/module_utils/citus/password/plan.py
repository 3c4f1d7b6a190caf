"""Plan the changes to the application's logins. `names` has the owner's two roles. Does no I/O."""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from ..access import DATA_ROLES
from .observe import Role
from .spec import Rotation, select_data_role
from .steps import AllowLogin, CreateRole, RemovePassword, RoleStep, SetPassword


def plan_password_changes(names: Sequence[str], roles: Mapping[str, Role], role: str, alone: bool) -> list[RoleStep]:
    """Return the steps that set the passwords of `role` and of its data role, creating them if necessary.

    If `alone` is true, the steps also remove the passwords of the other roles.
    """
    data_role = select_data_role(names, role)
    return [*_plan_login(names, roles, role, alone), *_plan_login(DATA_ROLES, roles, data_role, alone)]


def _plan_login(names: Sequence[str], roles: Mapping[str, Role], role: str, alone: bool) -> list[RoleStep]:
    steps: list[RoleStep] = [
        AllowLogin(name) if name in roles else CreateRole(name)
        for name in dict.fromkeys([names[0], role])
        if name not in roles or not roles[name].can_login
    ]
    if role not in roles or not roles[role].password_matches:
        steps.append(SetPassword(role))
    others = [name for name in names if name != role and name in roles and roles[name].has_password]
    return [*steps, *map(RemovePassword, others)] if alone else steps


def determine_rotation(names: Sequence[str], roles: Mapping[str, Role]) -> Rotation | None:
    """Determine which role is active, and which one gets the next new password. None if the owner does not exist."""
    if names[0] not in roles:
        return None
    matching = [name for name in names if name in roles and roles[name].password_matches]
    with_password = [name for name in names if name in roles and roles[name].has_password]
    active = [*matching, *with_password, *names][0]
    free = [name for name in names if name not in with_password]
    return Rotation(
        active=active,
        next=[*matching, *free, ""][0],
        is_converged=not plan_password_changes(names, roles, active, alone=True),
        has_data_login=DATA_ROLES[0] in roles,
        has_other_password=matching != with_password,
    )
