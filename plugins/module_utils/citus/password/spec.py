"""The application's two login roles. They alternate at each rotation, because a role has only one password.

The first role owns the database. The second acts as the first, with the same privileges and object ownership. Except
during a rotation, only the active role has a password. The first role always has LOGIN, because nodes connect to each
other as that role with certificates.
"""

from __future__ import annotations

from dataclasses import dataclass, field
from typing import Literal

from ...host.records import Secret
from ..spec import Connection

# PostgreSQL's maximum identifier length.
MAX_NAME_LENGTH = 63


@dataclass(frozen=True)
class _Login:
    roles: list[str]
    password: Secret


@dataclass(frozen=True)
class PasswordSpec(Connection, _Login):
    """The options of the module citus_password, which documents them."""

    role: str = ""
    phase: Literal["observe", "replace", "add", "wait"] = "replace"
    nodes: list[str] = field(default_factory=list)
    grace_seconds: int = 0
    restarted: bool = False


@dataclass(frozen=True)
class Rotation:
    """The state of the password rotation on one node."""

    # The role with the requested password, or else a role with any password.
    active: str
    # The role to receive a new password. Empty if both have other passwords, which clients may be using.
    next: str
    # Whether the active role has the requested password and the other has none.
    is_converged: bool


@dataclass(frozen=True)
class PasswordResult:
    """The result of the module citus_password, which documents it."""

    changed: bool = False
    steps: list[str] = field(default_factory=list)
    role: str = ""
    is_primary: bool = False
    old_connections: list[str] = field(default_factory=list)


def derive_role_names(role: str) -> list[str]:
    """Return the two login roles that alternate in password rotations: `role`, which owns the database, and role_b."""
    return [role, f"{role[: MAX_NAME_LENGTH - 2]}_b"]
