"""Manage the application's two login roles. They alternate at each rotation, because a role has only one password.

The first role owns the database. The second acts as the first, with the same privileges and object ownership. Except
during a rotation, only the active role has a password. The first role always has LOGIN, because nodes connect to each
other as that role with certificates.
"""

from __future__ import annotations

import base64
import contextlib
import hashlib
import hmac
import os
import re
import typing

from ..host.safety import HARMLESS, Effect, Hazard
from . import client as citus_sql

# PostgreSQL's maximum identifier length.
MAX_NAME_LENGTH = 63
CHANGES_PASSWORD = Hazard(
    Effect.BLOCKS_WRITES, safeguard="Open sessions continue, and the password in the inventory remains valid."
)
STEP_HAZARDS = {"make": HARMLESS, "allow login": HARMLESS, "give": CHANGES_PASSWORD, "take": CHANGES_PASSWORD}


class Role(typing.TypedDict):
    login: bool
    # Whether the role has a password, and whether it is the requested one.
    has: bool
    fits: bool


class State(typing.TypedDict):
    # The role with the requested password, or else a role with any password.
    name: str
    # The role to receive a new password. Empty if both have other passwords, which clients may be using.
    next: str
    # Whether the active role has the requested password and the other has none.
    whole: bool


class Step(typing.TypedDict):
    do: str
    role: str


def derive_role_names(role: str) -> list[str]:
    """Return the two login roles that alternate in password rotations: `role`, which owns the database, and role_b."""
    return [role, f"{role[: MAX_NAME_LENGTH - 2]}_b"]


def read_role_login_state(connection, roles: list[str], password: str) -> dict[str, Role]:
    """Read the login state of the PostgreSQL roles in `roles`, and return {role name: {login, has, fits}}.

    `login` is whether the role may log in, `has` is whether it has a password, and `fits` is whether that password
    equals `password`. Roles that do not exist are omitted.
    """
    found = citus_sql.fetch_rows(
        connection,
        "SELECT rolname AS name, rolcanlogin AS login, rolpassword AS hash FROM pg_catalog.pg_authid"
        " WHERE rolname = ANY (%s)",
        [roles],
    )
    return {
        row["name"]: {
            "login": row["login"],
            "has": row["hash"] is not None,
            "fits": password_matches_scram_hash(password, row["hash"]),
        }
        for row in found
    }


def determine_password_rotation_state(roles: list[str], have: dict[str, Role]) -> State | None:
    """Determine which of the application's two login roles is active, and which one gets the next new password.

    `roles` has their names, the database owner first. Return None if the owner role does not exist.
    """
    if roles[0] not in have:
        return None
    matching, with_password = ([name for name in roles if name in have and have[name][key]] for key in ("fits", "has"))
    name = [*matching, *with_password, *roles][0]
    free = [each for each in roles if each not in with_password]
    return {
        "name": name,
        "next": [*matching, *free, ""][0],
        "whole": plan_password_changes(roles, have, name, True) == [],
    }


def plan_password_changes(roles: list[str], have: dict[str, Role], role: str, alone: bool) -> list[Step]:
    """Return the steps that set the password of the PostgreSQL role named `role`, creating it if necessary.

    The application has two login roles (`roles`), which alternate in password rotations. If `alone` is true, the steps
    also remove the other role's password.
    """
    steps: list[Step] = [
        {"do": "allow login" if name in have else "make", "role": name}
        for name in dict.fromkeys([roles[0], role])
        if name not in have or not have[name]["login"]
    ]
    if role not in have or not have[role]["fits"]:
        steps.append({"do": "give", "role": role})
    others = [name for name in roles if name != role and name in have and have[name]["has"]]
    return steps + [{"do": "take", "role": name} for name in others if alone]


def set_password(connection, roles: list[str], role: str, password: str) -> None:
    """Set the password of one of the application's two login roles, and remove the other role's password.

    `role` names the one that gets the password. If it is "", the role in use is chosen: preferably one that already has
    this password, then one that has any password, then the database owner.
    """
    have = read_role_login_state(connection, roles, password)
    in_use = determine_password_rotation_state(roles, have)
    for step in plan_password_changes(roles, have, role or (in_use["name"] if in_use else roles[0]), alone=True):
        apply_role_change(connection, step, roles, password)


def describe_step(step: Step) -> str:
    """Describe a planned role or password change for the operator."""
    messages = {
        "make": "[CITUS_ROLE_CREATE] create role {role}",
        "allow login": "[CITUS_ROLE_ALLOW_LOGIN] allow {role} to log in",
        "give": "[CITUS_PASSWORD_SET] set the password of {role} from the inventory",
        "take": "[CITUS_PASSWORD_REMOVE] remove the password of {role}",
    }
    return messages[step["do"]].format(**step)


def apply_role_change(connection, step: Step, roles: list[str], password: str) -> None:
    """Run the SQL for one role or password change. Statements contain only the password's hash."""
    role, first = (citus_sql.quote_identifier(connection, name) for name in (step["role"], roles[0]))
    if step["do"] == "make":
        citus_sql.execute_statement(
            connection, f"CREATE ROLE {role} LOGIN" + ("" if role == first else f" IN ROLE {first}")
        )
    elif step["do"] == "allow login":
        citus_sql.execute_statement(connection, f"ALTER ROLE {role} LOGIN")
    elif step["do"] == "take":
        citus_sql.execute_statement(connection, f"ALTER ROLE {role} PASSWORD NULL")
    else:
        if role != first:
            _make_role_act_as_owner(connection, role, first, _read_role_settings(connection, roles[0]))
        citus_sql.execute_statement(
            connection, f"ALTER ROLE {role} PASSWORD %s", [citus_sql.hash_password(connection, step["role"], password)]
        )


def _read_role_settings(connection, role):
    """Return the settings made with ALTER ROLE ... SET, globally or per database."""
    return citus_sql.fetch_rows(
        connection,
        "SELECT coalesce(' IN DATABASE ' || pg_catalog.quote_ident(datname), '') AS place,"
        " split_part(each, '=', 1) AS name, substr(each, strpos(each, '=') + 1) AS value"
        " FROM pg_catalog.pg_db_role_setting s LEFT JOIN pg_catalog.pg_database d ON d.oid = s.setdatabase"
        " JOIN pg_catalog.pg_roles r ON r.oid = s.setrole, unnest(setconfig) each WHERE r.rolname = %s",
        [role],
    )


def _make_role_act_as_owner(connection, role, first, settings):
    """Make sessions of `role` run as the database owner (SET role), and copy the owner's role settings to it."""
    citus_sql.execute_statement(connection, "BEGIN")
    citus_sql.execute_statement(connection, f"ALTER ROLE {role} RESET ALL")
    for each in settings:
        # FROM CURRENT lets the server quote list values such as search_path.
        citus_sql.execute_statement(
            connection, "SELECT pg_catalog.set_config(%s, %s, true)", [each["name"], each["value"]]
        )
        citus_sql.execute_statement(connection, f"ALTER ROLE {role}{each['place']} SET {each['name']} FROM CURRENT")
    citus_sql.execute_statement(connection, f"ALTER ROLE {role} SET role = {first}")
    citus_sql.execute_statement(connection, "COMMIT")


def list_client_sessions(connection, roles: list[str], nodes: list[str]) -> list[str]:
    """Describe each client session of these roles, excluding sessions from other Citus nodes.

    `nodes` are the common names in the nodes' certificates.
    """
    found = citus_sql.fetch_rows(
        connection,
        "SELECT usename || ' from ' || coalesce(host(client_addr), 'this machine') || ' ' || application_name AS text"
        " FROM pg_catalog.pg_stat_activity a LEFT JOIN pg_catalog.pg_stat_ssl s USING (pid)"
        " WHERE a.backend_type = 'client backend' AND a.usename = ANY (%s)"
        " AND NOT coalesce(s.client_dn, '') || '/' LIKE ANY (%s)"
        " ORDER BY a.backend_start",
        [roles, [f"%/CN={name}/%" for name in nodes]],
    )
    return [row["text"].strip() for row in found]


def password_matches_scram_hash(password, verifier):
    """Whether a password matches a hash of the form SCRAM-SHA-256$<iterations>:<salt>$<stored>:<server> (RFC 5803)."""
    found = re.fullmatch(r"SCRAM-SHA-256\$(\d+):([^$]+)\$([^:]+):(.+)", verifier or "")
    if not found:
        return False
    iterations, salt, stored, _server = found.groups()
    return hmac.compare_digest(_derive_scram_keys(password, base64.b64decode(salt), int(iterations))[0], stored)


def compute_scram_hash(password):
    """Return the hash that PostgreSQL would store for a password, with a random salt."""
    salt, iterations = os.urandom(16), 4096
    stored, server = _derive_scram_keys(password, salt, iterations)
    return f"SCRAM-SHA-256${iterations}:{base64.b64encode(salt).decode()}${stored}:{server}"


def _derive_scram_keys(password, salt, iterations):
    """Return StoredKey and ServerKey of RFC 5802, in Base64."""
    with contextlib.suppress(ValueError):  # Like the server, use the raw password if SASLprep rejects it.
        # Imported late, so that Redis-only users do not need the community.postgresql collection.
        from ansible_collections.community.postgresql.plugins.module_utils.saslprep import saslprep

        password = saslprep(password)
    salted = hashlib.pbkdf2_hmac("sha256", password.encode(), salt, iterations)
    client, server = (hmac.new(salted, name, hashlib.sha256).digest() for name in (b"Client Key", b"Server Key"))
    return [base64.b64encode(key).decode() for key in (hashlib.sha256(client).digest(), server)]
