"""The application's logins: the owner of the database, and the data login, which only reads and writes tables.

Each login is a pair of roles that alternate at each rotation, because a role has only one password. The second role
acts as the first, with the same privileges and object ownership. Except during a rotation, only the active role has a
password. The first role always has LOGIN, because nodes connect to each other as that role with certificates.

The data login's password, and which of its roles is active, follow from the owner's.
"""

from __future__ import annotations

import functools
import hashlib
from collections.abc import Sequence
from dataclasses import dataclass, field
from typing import Literal

from ...host.records import Secret
from ..access import DATA_ROLES
from ..spec import Connection

# PostgreSQL's maximum identifier length.
MAX_NAME_LENGTH = 63


@dataclass(frozen=True)
class _Login:
    roles: list[str]
    password: Secret


@dataclass(frozen=True)
class UserPassword:
    name: str
    password: Secret


@dataclass(frozen=True)
class PasswordSpec(Connection, _Login):
    """The options of the module citus_password, which documents them."""

    role: str = ""
    phase: Literal["observe", "replace", "add", "wait"] = "replace"
    nodes: list[str] = field(default_factory=list)
    grace_seconds: int | None = None
    restarted: bool = False
    target: str = ""
    confirm: list[str] = field(default_factory=list)
    users: list[UserPassword] = field(default_factory=list)
    limits_in: str = ""


@dataclass(frozen=True)
class Rotation:
    """The state of the password rotation on one node."""

    # The role with the requested password, or else a role with any password.
    active: str
    # The role to receive a new password. Empty if both have other passwords, which clients may be using.
    next: str
    # Whether the active role of each login has the requested password, and the other has none.
    is_converged: bool
    has_data_login: bool = True
    # Whether a role of the owner has a password other than the requested one.
    has_other_password: bool = False


@dataclass(frozen=True)
class PasswordResult:
    """The result of the module citus_password, which documents it."""

    changed: bool = False
    steps: list[str] = field(default_factory=list)
    role: str = ""
    is_primary: bool = False
    has_data_login: bool = False
    limits: dict[str, list[str]] | None = None
    # The roles that accept their password from the options.
    accepted: list[str] = field(default_factory=list)
    old_connections: str = ""


def derive_role_names(role: str) -> list[str]:
    """Return the two login roles that alternate in password rotations: `role`, which owns the database, and role_b."""
    return [role, f"{role[: MAX_NAME_LENGTH - 2]}_b"]


def select_data_role(owner_roles: Sequence[str], role: str) -> str:
    """Return the role of the data login that is active together with `role`, which is one of the owner's."""
    return DATA_ROLES[owner_roles.index(role)]


@functools.lru_cache(maxsize=2)
def derive_data_password(owner: str, password: str) -> str:
    """Return the data login's password. scrypt makes it slow to test guesses of the owner's `password` against it.

    Every .env file contains the result, so the parameters must never change.
    """
    salt = f"cistern data login of {owner}".encode()
    return hashlib.scrypt(password.encode(), salt=salt, n=2**14, r=8, p=1, dklen=20).hex()
