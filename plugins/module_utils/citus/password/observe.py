"""Read the state of the application's login roles and their sessions. Read-only."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass

from ..access import DATA_ROLES
from ..client import Session
from ..scram import password_matches_scram_hash
from .spec import UserPassword, derive_data_password


@dataclass(frozen=True)
class Role:
    can_login: bool
    # Whether the role has a password, and whether it is the requested one.
    has_password: bool
    password_matches: bool


@dataclass(frozen=True)
class _RoleRow:
    rolname: str
    rolcanlogin: bool
    rolpassword: str | None


def read_roles(
    session: Session, names: Sequence[str], password: str, users: Sequence[UserPassword] = ()
) -> dict[str, Role]:
    """Return the existing roles of the owner, whose `names` and `password` are given, the data login and `users`."""
    query = "SELECT rolname, rolcanlogin, rolpassword FROM pg_catalog.pg_authid WHERE rolname = ANY (%s)"
    passwords = dict.fromkeys(DATA_ROLES, derive_data_password(names[0], password))
    passwords |= dict.fromkeys(names, password) | {user.name: user.password for user in users}
    return {
        row.rolname: Role(
            can_login=row.rolcanlogin,
            has_password=row.rolpassword is not None,
            password_matches=password_matches_scram_hash(passwords[row.rolname], row.rolpassword),
        )
        for row in session.fetch_rows(_RoleRow, query, [list(passwords)])
    }


def list_client_sessions(session: Session, roles: list[str], nodes: list[str]) -> list[str]:
    """Describe each client session of these roles, excluding sessions from other Citus nodes.

    `nodes` are the common names in the nodes' certificates.
    """
    found = session.fetch_column(
        str,
        "SELECT usename || ' from ' || coalesce(host(client_addr), 'this machine') || ' ' || application_name AS text"
        " FROM pg_catalog.pg_stat_activity a LEFT JOIN pg_catalog.pg_stat_ssl s USING (pid)"
        " WHERE a.backend_type = 'client backend' AND a.usename = ANY (%s)"
        " AND NOT coalesce(s.client_dn, '') || '/' LIKE ANY (%s)"
        " ORDER BY a.backend_start",
        [roles, [f"%/CN={name}/%" for name in nodes]],
    )
    return [text.strip() for text in found]
