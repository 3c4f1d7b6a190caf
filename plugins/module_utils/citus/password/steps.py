"""The steps that change the application's login roles. Statements contain only a password's hash."""

from __future__ import annotations

from dataclasses import dataclass, field

from ...host.safety import HARMLESS, Effect, Hazard, Step
from ..access import DATA_ROLES
from ..client import Session
from .spec import derive_data_password

CHANGES_PASSWORD = Hazard(
    Effect.BLOCKS_WRITES, "Open sessions continue, and the password in the inventory remains valid."
)


@dataclass(frozen=True)
class Login:
    """The target of the steps: a session, the role that owns the database, and its password."""

    session: Session
    owner: str
    password: str = field(repr=False)

    def find_first_role(self, role: str) -> str:
        """Return the role as which `role` acts, which may be itself."""
        return DATA_ROLES[0] if role in DATA_ROLES else self.owner

    def derive_password(self, role: str) -> str:
        return derive_data_password(self.owner, self.password) if role in DATA_ROLES else self.password


@dataclass(frozen=True)
class RoleStep(Step[object, object, Login]):
    role: str


class CreateRole(RoleStep):
    code, hazard = "CITUS_ROLE_CREATE", HARMLESS

    def describe(self) -> str:
        return f"create role {self.role}"

    def apply(self, target: Login) -> None:
        role, first = map(target.session.quote_identifier, (self.role, target.find_first_role(self.role)))
        target.session.execute(f"CREATE ROLE {role} LOGIN" + ("" if role == first else f" IN ROLE {first}"))


class AllowLogin(RoleStep):
    code, hazard = "CITUS_ROLE_ALLOW_LOGIN", HARMLESS

    def describe(self) -> str:
        return f"allow {self.role} to log in"

    def apply(self, target: Login) -> None:
        target.session.execute(f"ALTER ROLE {target.session.quote_identifier(self.role)} LOGIN")


class SetPassword(RoleStep):
    code, hazard = "CITUS_PASSWORD_SET", CHANGES_PASSWORD

    def describe(self) -> str:
        return f"set the password of {self.role} from the inventory"

    def apply(self, target: Login) -> None:
        session, first = target.session, target.find_first_role(self.role)
        if self.role != first:
            _make_role_act_as(session, self.role, first)
        verifier = session.hash_password(self.role, target.derive_password(self.role))
        session.execute(f"ALTER ROLE {session.quote_identifier(self.role)} PASSWORD %s", [verifier])


class RemovePassword(RoleStep):
    code, hazard = "CITUS_PASSWORD_REMOVE", CHANGES_PASSWORD

    def describe(self) -> str:
        return f"remove the password of {self.role}"

    def apply(self, target: Login) -> None:
        target.session.execute(f"ALTER ROLE {target.session.quote_identifier(self.role)} PASSWORD NULL")


def _make_role_act_as(session: Session, name: str, first: str) -> None:
    """Make sessions of a role run as the first role of its pair (SET role), and copy that role's settings to it.

    The application chooses those settings, so they are copied within the catalog and never become part of a statement.
    """
    role, source = map(session.quote_identifier, (name, first))
    session.execute("BEGIN")
    session.execute("DELETE FROM pg_db_role_setting WHERE setrole = %s::regrole", [role])
    session.execute(
        "INSERT INTO pg_db_role_setting (setdatabase, setrole, setconfig)"
        " SELECT setdatabase, %s::regrole, array_agg(setting) FROM pg_db_role_setting, unnest(setconfig) setting"
        " WHERE setrole = %s::regrole AND NOT starts_with(setting, 'role=') GROUP BY setdatabase",
        [role, source],
    )
    session.execute(f"ALTER ROLE {role} SET role = {source}")
    session.execute("COMMIT")
