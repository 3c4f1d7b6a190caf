"""As whom an application logs in: two roles take turns when its password changes, since a role has one password.

The first owns the database. The other one acts as it: what it makes belongs to the first, and it may do the same.
Which of them is in use is seen by their passwords: one has none, except while a password changes. The first may always
log in, since nodes know each other by certificates and act as it.
"""

from __future__ import annotations

import base64
import contextlib
import hashlib
import hmac
import re
import typing

from ansible_collections.cistern.core.plugins.module_utils.citus import client as citus_sql
from ansible_collections.cistern.core.plugins.module_utils.host.safety import HARMLESS, Effect, Hazard

# The longest name that the server takes.
LONGEST = 63
CHANGES_PASSWORD = Hazard(
    Effect.BLOCKS_WRITES, safeguard="Open sessions continue, and the password in the inventory remains valid."
)
STEP_HAZARDS = {"make": HARMLESS, "let in": HARMLESS, "give": CHANGES_PASSWORD, "take": CHANGES_PASSWORD}


class Role(typing.TypedDict):
    login: bool
    # whether it has a password, and whether that is the wanted one
    has: bool
    fits: bool


class State(typing.TypedDict):
    # the one with the wanted password, else the one that has any
    name: str
    # the one that a new password is for; empty where each has another one, and clients may use either
    next: str
    # whether the one in use has the wanted password, and the other one has none
    whole: bool


class Step(typing.TypedDict):
    do: str
    role: str


def names(role: str) -> list[str]:
    """Return both roles of an application, the one that owns its database first."""
    return [role, f"{role[: LONGEST - 2]}_b"]


def observe(connection, roles: list[str], password: str) -> dict[str, Role]:
    """Return what there is of the roles, by name."""
    found = citus_sql.rows(
        connection,
        "SELECT rolname AS name, rolcanlogin AS login, rolpassword AS hash FROM pg_catalog.pg_authid"
        " WHERE rolname = ANY (%s)",
        [roles],
    )
    return {
        row["name"]: {"login": row["login"], "has": row["hash"] is not None, "fits": fits(password, row["hash"])}
        for row in found
    }


def state(roles: list[str], have: dict[str, Role]) -> State | None:
    """Return what a run has to know of the roles, None where there is none yet."""
    if roles[0] not in have:
        return None
    fitting, having = ([name for name in roles if name in have and have[name][key]] for key in ("fits", "has"))
    name = [*fitting, *having, *roles][0]
    free = [each for each in roles if each not in having]
    return {"name": name, "next": [*fitting, *free, ""][0], "whole": plan(roles, have, name, True) == []}


def plan(roles: list[str], have: dict[str, Role], role: str, alone: bool) -> list[Step]:
    """Return the steps by which a role gets the password; `alone` says whether the other one loses its own."""
    steps: list[Step] = [
        {"do": "let in" if name in have else "make", "role": name}
        for name in dict.fromkeys([roles[0], role])
        if name not in have or not have[name]["login"]
    ]
    if role not in have or not have[role]["fits"]:
        steps.append({"do": "give", "role": role})
    others = [name for name in roles if name != role and name in have and have[name]["has"]]
    return steps + [{"do": "take", "role": name} for name in others if alone]


def give(connection, roles: list[str], role: str, password: str) -> None:
    """Give a role the password, and take that of the other one away; without a name, the one that is in use."""
    have = observe(connection, roles, password)
    in_use = state(roles, have)
    for step in plan(roles, have, role or (in_use["name"] if in_use else roles[0]), alone=True):
        apply(connection, step, roles, password)


def describe(step: Step) -> str:
    """Return a step as the sentence that the operator reads."""
    sentences = {
        "make": "[CITUS_ROLE_CREATE] make the role {role}",
        "let in": "[CITUS_ROLE_ALLOW_LOGIN] let {role} log in",
        "give": "[CITUS_PASSWORD_SET] give {role} the password of the inventory",
        "take": "[CITUS_PASSWORD_REMOVE] take the password of {role} away",
    }
    return sentences[step["do"]].format(**step)


def apply(connection, step: Step, roles: list[str], password: str) -> None:
    """Take one step. No password is in a statement, only what the server keeps of it."""
    role, first = (citus_sql.quoted(connection, name) for name in (step["role"], roles[0]))
    if step["do"] == "make":
        citus_sql.run(connection, f"CREATE ROLE {role} LOGIN" + ("" if role == first else f" IN ROLE {first}"))
    elif step["do"] == "let in":
        citus_sql.run(connection, f"ALTER ROLE {role} LOGIN")
    elif step["do"] == "take":
        citus_sql.run(connection, f"ALTER ROLE {role} PASSWORD NULL")
    else:
        if role != first:
            _act_as(connection, role, first, _settings(connection, roles[0]))
        citus_sql.run(
            connection, f"ALTER ROLE {role} PASSWORD %s", [citus_sql.verifier(connection, step["role"], password)]
        )


def _settings(connection, role):
    """Return what an operator has set for a role by ALTER ROLE, for each database or all."""
    return citus_sql.rows(
        connection,
        "SELECT coalesce(' IN DATABASE ' || pg_catalog.quote_ident(datname), '') AS place,"
        " split_part(each, '=', 1) AS name, substr(each, strpos(each, '=') + 1) AS value"
        " FROM pg_catalog.pg_db_role_setting s LEFT JOIN pg_catalog.pg_database d ON d.oid = s.setdatabase"
        " JOIN pg_catalog.pg_roles r ON r.oid = s.setrole, unnest(setconfig) each WHERE r.rolname = %s",
        [role],
    )


def _act_as(connection, role, first, settings):
    """Let a role act as the first one from its login on, with the settings of that."""
    citus_sql.run(connection, "BEGIN")
    citus_sql.run(connection, f"ALTER ROLE {role} RESET ALL")
    for each in settings:
        # a list such as search_path is spelled by the server itself
        citus_sql.run(connection, "SELECT pg_catalog.set_config(%s, %s, true)", [each["name"], each["value"]])
        citus_sql.run(connection, f"ALTER ROLE {role}{each['place']} SET {each['name']} FROM CURRENT")
    citus_sql.run(connection, f"ALTER ROLE {role} SET role = {first}")
    citus_sql.run(connection, "COMMIT")


def left(connection, roles: list[str], nodes: list[str]) -> list[str]:
    """Return who is connected as one of these roles, by its password: `nodes` are names in their certificates."""
    found = citus_sql.rows(
        connection,
        "SELECT usename || ' from ' || coalesce(host(client_addr), 'this machine') || ' ' || application_name AS text"
        " FROM pg_catalog.pg_stat_activity a LEFT JOIN pg_catalog.pg_stat_ssl s USING (pid)"
        " WHERE a.backend_type = 'client backend' AND a.usename = ANY (%s)"
        " AND NOT coalesce(s.client_dn, '') || '/' LIKE ANY (%s)"
        " ORDER BY a.backend_start",
        [roles, [f"%/CN={name}/%" for name in nodes]],
    )
    return [row["text"].strip() for row in found]


def fits(password, verifier):
    """Whether a password is the one of a verifier, SCRAM-SHA-256$<iterations>:<salt>$<stored>:<server> (RFC 5803)."""
    found = re.fullmatch(r"SCRAM-SHA-256\$(\d+):([^$]+)\$([^:]+):(.+)", verifier or "")
    if not found:
        return False
    iterations, salt, stored, _server = found.groups()
    with contextlib.suppress(ValueError):  # the server takes one that cannot be prepared as it is
        # here, and not on top: who has Redis alone needs no collection of PostgreSQL on the controller
        from ansible_collections.community.postgresql.plugins.module_utils.saslprep import saslprep

        password = saslprep(password)
    salted = hashlib.pbkdf2_hmac("sha256", password.encode(), base64.b64decode(salt), int(iterations))
    key = hmac.new(salted, b"Client Key", hashlib.sha256).digest()
    return hmac.compare_digest(base64.b64encode(hashlib.sha256(key).digest()).decode(), stored)
