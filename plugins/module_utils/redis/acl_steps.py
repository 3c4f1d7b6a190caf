"""Plan and apply the steps that create, update and remove the ACL users of a server or Sentinel."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Protocol

from ..host.safety import HARMLESS, Effect, Hazard, Step
from . import acl
from .acl import KEY, User

CHANGES_ACCESS = Hazard(Effect.BLOCKS_WRITES, safeguard="The inspection reports revoked logins to host/access.py.")


class UserTarget(Protocol):
    """The server or Sentinel whose users the steps change."""

    @property
    def users(self) -> Sequence[User]: ...

    def execute_acl_command(self, *words: str) -> None:
        """Run `ACL words...`. A Sentinel must also save its configuration."""


@dataclass(frozen=True)
class UserStep(Step[object, object, UserTarget]):
    name: str

    def get_user(self, target: UserTarget) -> User:
        return next(user for user in target.users if user.name == self.name)


@dataclass(frozen=True)
class GeneratePassword(UserStep):
    code, hazard = "ACL_GENERATE_PASSWORD", HARMLESS

    def describe(self) -> str:
        return f"generate a password for the user {self.name}"

    def apply(self, target: UserTarget) -> None:
        acl.generate_password(self.get_user(target).path)


@dataclass(frozen=True)
class SetUser(UserStep):
    code, hazard = "ACL_SET_USER", CHANGES_ACCESS

    def describe(self) -> str:
        return f"create or update the user {self.name}"

    def apply(self, target: UserTarget) -> None:
        target.execute_acl_command("SETUSER", self.name, "reset", *acl.build_rules(self.get_user(target)))


@dataclass(frozen=True)
class RemoveUser(UserStep):
    code, hazard = "ACL_REMOVE_USER", CHANGES_ACCESS

    def describe(self) -> str:
        return f"remove the user {self.name}"

    def apply(self, target: UserTarget) -> None:
        target.execute_acl_command("DELUSER", self.name)


def plan_acl_user_changes(wanted: Mapping[str, str], running: Mapping[str, str]) -> list[UserStep]:
    """Return the steps that create, update or remove ACL users so that the `running` settings match `wanted`.

    In both dictionaries, a user's rules are stored under the key "user NAME".
    """
    return [
        SetUser(key[len(KEY) :]) if text else RemoveUser(key[len(KEY) :])
        for key, text in sorted(wanted.items())
        if key.startswith(KEY) and running.get(key, "") != text
    ]
