"""The options and the result of one phase of a password rotation."""

from __future__ import annotations

from dataclasses import dataclass, field
from typing import Literal

from ...host.records import FilePath, Secret
from ..acl import User

Phase = Literal["accept", "use", "wait"]


@dataclass(frozen=True)
class RotationSpec:
    """The options of the redis_password module."""

    conf: FilePath
    addresses: list[str]
    port: int
    password: Secret
    default_user: bool
    link_password: Secret | None = None
    users: list[User] = field(default_factory=list)
    phase: Phase = "accept"
    elapsed_seconds: float = 0
    grace_seconds: int = 0
    restarted: bool = False


@dataclass(frozen=True)
class RotationResult:
    changed: bool = False
    steps: list[str] = field(default_factory=list)
    users_with_old_password: list[str] = field(default_factory=list)
    # Later phases that have pending steps.
    phases: list[Phase] = field(default_factory=list)
    old_connections: list[str] = field(default_factory=list)
