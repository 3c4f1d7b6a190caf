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
    sentinel_password: Secret = ""
    rotates_sentinels: bool = False
    grace_seconds: int | None = None
    restarted: bool = False
    deployment: str = ""
    confirm: list[str] = field(default_factory=list)


@dataclass(frozen=True)
class RotationResult:
    changed: bool = False
    steps: list[str] = field(default_factory=list)
    users_with_old_password: list[str] = field(default_factory=list)
    # Later phases that have pending steps.
    phases: list[Phase] = field(default_factory=list)
    old_connections: str = ""
