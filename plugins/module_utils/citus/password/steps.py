"""The steps that change the application's login roles. Statements contain only a password's hash."""

from __future__ import annotations

from dataclasses import dataclass, field

from ...host.safety import HARMLESS, Effect, Hazard, Step
from ..client import Session

CHANGES_PASSWORD = Hazard(
    Effect.BLOCKS_WRITES, "Open sessions continue, and the password in the inventory remains valid."
)


@dataclass(frozen=True)
class Login:
    """The target of the steps: a session, the role that owns the database, and the password to set."""

    session: Session
    owner: str
    password: str = field(repr=False)


@dataclass(frozen=True)
class RoleStep(Step[object, object, Login]):
    role: str


class CreateRole(RoleStep):
    code, hazard = "CITUS_ROLE_CREATE", HARMLESS

    def describe(self) -> str:
        return f"create role {self.role}"

    def apply(self, target: Login) -> None:
        role, owner = map(target.session.quote_identifier, (self.role, target.owner))
        target.session.execute(f"CREATE ROLE {role} LOGIN" + ("" if role == owner else f" IN ROLE {owner}"))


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
        session = target.session
        if self.role != target.owner:
            _make_role_act_as_owner(session, self.role, target.owner)
        verifier = session.hash_password(self.role, target.password)
        session.execute(f"ALTER ROLE {session.quote_identifier(self.role)} PASSWORD %s", [verifier])


class RemovePassword(RoleStep):
    code, hazard = "CITUS_PASSWORD_REMOVE", CHANGES_PASSWORD

    def describe(self) -> str:
        return f"remove the password of {self.role}"

    def apply(self, target: Login) -> None:
        target.session.execute(f"ALTER ROLE {target.session.quote_identifier(self.role)} PASSWORD NULL")


@dataclass(frozen=True)
class _RoleSetting:
    """A setting made with ALTER ROLE ... SET."""

    # An IN DATABASE clause, or "".
    scope: str
    name: str
    value: str


def _make_role_act_as_owner(session: Session, name: str, owner: str) -> None:
    """Make sessions of a role run as the database owner (SET role), and copy the owner's role settings to it."""
    settings = session.fetch_rows(
        _RoleSetting,
        "SELECT coalesce(' IN DATABASE ' || pg_catalog.quote_ident(datname), '') AS scope,"
        " split_part(each, '=', 1) AS name, substr(each, strpos(each, '=') + 1) AS value"
        " FROM pg_catalog.pg_db_role_setting s LEFT JOIN pg_catalog.pg_database d ON d.oid = s.setdatabase"
        " JOIN pg_catalog.pg_roles r ON r.oid = s.setrole, unnest(setconfig) each WHERE r.rolname = %s",
        [owner],
    )
    role = session.quote_identifier(name)
    session.execute("BEGIN")
    session.execute(f"ALTER ROLE {role} RESET ALL")
    for setting in settings:
        # FROM CURRENT lets the server quote list values such as search_path.
        session.execute("SELECT pg_catalog.set_config(%s, %s, true)", [setting.name, setting.value])
        session.execute(f"ALTER ROLE {role}{setting.scope} SET {setting.name} FROM CURRENT")
    session.execute(f"ALTER ROLE {role} SET role = {session.quote_identifier(owner)}")
    session.execute("COMMIT")
