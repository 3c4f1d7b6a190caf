"""Compare one node's additional users, their privileges and its extensions with the inventory. Read-only.

Privileges belong to two roles without login, one per access level, and each user is a member of one of them. The
predefined roles are too broad: pg_read_all_data can read the password hashes in pg_authid, and pg_write_all_data can
change the Citus metadata.

Each node is handled separately, including its shards, because Citus does not propagate default privileges.
"""

from __future__ import annotations

import contextlib

from . import client
from .roles import password_matches_scram_hash

ACCESS_ROLES = {"read_only": "cistern-read-only", "read_write": "cistern-read-write"}
# Citus hides shards in pg_class by default.
GRANT_SESSION = ("SET search_path = pg_catalog", "SET citus.show_shards_for_app_name_prefixes = '*'")
# The statements that grant the missing privileges on the existing and future objects of the role `owner`.
MISSING_GRANTS = """
WITH application AS (SELECT oid FROM pg_roles WHERE rolname = '{owner}'),
wanted (grantee, kind, privileges) AS (VALUES
    ('{read_only}', 'n', ARRAY['USAGE']),
    ('{read_only}', 'r', ARRAY['SELECT']),
    ('{read_only}', 'S', ARRAY['SELECT']),
    ('{read_write}', 'n', ARRAY['USAGE']),
    ('{read_write}', 'r', ARRAY['SELECT', 'INSERT', 'UPDATE', 'DELETE']),
    ('{read_write}', 'S', ARRAY['SELECT', 'USAGE'])),
targets (kind, prefix, target, acl) AS (
    SELECT 'n', '', 'SCHEMA ' || quote_ident(nspname), nspacl FROM pg_namespace
    WHERE nspowner IN (TABLE application) OR nspname = 'public'
    UNION ALL
    SELECT CASE relkind WHEN 'S' THEN 'S' ELSE 'r' END, '',
        CASE relkind WHEN 'S' THEN 'SEQUENCE ' ELSE 'TABLE ' END || oid::regclass::text, relacl
    FROM pg_class
    WHERE relowner IN (TABLE application) AND relkind IN ('r', 'p', 'v', 'm', 'f', 'S') AND relpersistence <> 't'
    UNION ALL
    SELECT kind, 'ALTER DEFAULT PRIVILEGES FOR ROLE "{owner}" ', target, defaclacl
    FROM (VALUES ('n', 'SCHEMAS'), ('r', 'TABLES'), ('S', 'SEQUENCES')) future (kind, target)
    LEFT JOIN pg_default_acl
        ON defaclrole IN (TABLE application) AND defaclnamespace = 0 AND defaclobjtype::text = kind)
SELECT prefix || 'GRANT ' || array_to_string(privileges, ', ') || ' ON ' || target || ' TO ' || quote_ident(w.grantee)
FROM targets JOIN wanted w USING (kind)
WHERE NOT privileges <@ ARRAY(
    SELECT privilege_type FROM aclexplode(acl) a WHERE a.grantee = to_regrole(quote_ident(w.grantee)))
"""
ROLES = """
SELECT rolname AS name, rolpassword AS hash,
    rolcanlogin AND rolinherit AND NOT (rolsuper OR rolcreatedb OR rolcreaterole OR rolreplication OR rolbypassrls)
        AS is_ordinary,
    ARRAY(SELECT DISTINCT pg_get_userbyid(roleid)::text FROM pg_auth_members WHERE member = r.oid) AS groups
FROM pg_authid r
"""


def build_grant_statements(owner: str) -> list[str]:
    """Return the SQL statements that grant all missing privileges.

    The second-to-last statement only counts the missing privileges, in the column `missing`. `owner` is citus_user,
    which validation restricts to letters, digits and underscores.
    """
    query = MISSING_GRANTS.format(owner=owner, **ACCESS_ROLES)
    return [
        *GRANT_SESSION,
        f"SELECT count(*) AS missing FROM ({query}) grants",
        f"DO $$ DECLARE command text; BEGIN FOR command IN {query} LOOP EXECUTE command; END LOOP; END $$",
    ]


def read_catalog(connection, owner: str) -> dict:
    """Read the database's roles and extensions, and whether any privileges still have to be granted.

    Return {roles: {name: row of the ROLES query}, extensions: {name: whether it is installed}, lacks_grants}.
    """
    *settings, count, _grant = build_grant_statements(owner)
    for statement in settings:
        client.execute_statement(connection, statement)
    extensions = client.fetch_rows(connection, "SELECT name, installed_version FROM pg_available_extensions")
    return {
        "roles": {row["name"]: row for row in client.fetch_rows(connection, ROLES)},
        "extensions": {row["name"]: row["installed_version"] is not None for row in extensions},
        "lacks_grants": client.fetch_value(connection, count) > 0,
    }


def plan_catalog_changes(users: list[dict], extensions: list[dict], have: dict) -> dict:
    """Compare the database's users and extensions with the inventory, and return the changes needed. Does no I/O.

    The result names the group roles to create (`access_roles`), the `users` to create or update, the users to drop
    (`dropped`) and the `extensions` to create. `grants` is whether privileges are missing.
    """
    roles, present = have["roles"], [user for user in users if user["state"] == "present"]
    return {
        "access_roles": [name for name in ACCESS_ROLES.values() if present and name not in roles],
        "users": [user["name"] for user in present if not _is_user_in_sync(user, roles.get(user["name"]))],
        "dropped": [user["name"] for user in users if user["state"] == "absent" and user["name"] in roles],
        "extensions": [each["name"] for each in extensions if not have["extensions"].get(each["name"])],
        "grants": bool(present) and have["lacks_grants"],
    }


def _is_user_in_sync(user, role):
    return bool(
        role
        and role["is_ordinary"]
        and role["groups"] == [ACCESS_ROLES[user["access"]]]
        and password_matches_scram_hash(user["password"], role["hash"])
    )


def describe_changes(changes: dict) -> list[str]:
    """Describe the planned changes to database users, privileges and extensions for the operator."""
    return [
        *(f"[CITUS_ROLE_CREATE] create role {name}" for name in changes["access_roles"]),
        *(f"[CITUS_USER_SET] create or update user {name}" for name in changes["users"]),
        *(f"[CITUS_USER_DROP] drop user {name} if it exists" for name in changes["dropped"]),
        *(f"[CITUS_EXTENSION_CREATE] create extension {name}" for name in changes["extensions"]),
        *(["[CITUS_PRIVILEGES_GRANT] grant access to the application's tables"] if changes["grants"] else []),
    ]


def detect_catalog_drift(params):
    """Check whether the local node's database users, privileges and extensions differ from the inventory.

    Return {differs, changes, notes, errors}, where `changes` is from plan_catalog_changes(). If the database cannot be
    read, everything counts as differing; the separate check of the PostgreSQL server reports the reason.
    """
    users, extensions = params["users"], params["extensions"]
    try:
        with contextlib.closing(client.connect_to_local_server({**params, **client.OBSERVE_TIMEOUT})) as connection:
            have = read_catalog(connection, params["owner"])
    except (client.Absent, client.Error):
        changes = plan_catalog_changes(users, extensions, {"roles": {}, "extensions": {}, "lacks_grants": True})
        changes["dropped"] = [user["name"] for user in users if user["state"] == "absent"]
        return {"differs": True, "changes": changes, "notes": [], "errors": []}
    changes, declared = plan_catalog_changes(users, extensions, have), {user["name"] for user in users}
    return {
        "differs": any(changes.values()),
        "changes": changes,
        "notes": [
            f"[CITUS_USER_UNDECLARED] user {name} is not in citus_users and was kept. To drop it, list it with "
            "`state: absent`"
            for name, role in sorted(have["roles"].items())
            if name not in declared and {*role["groups"]} & {*ACCESS_ROLES.values()}
        ],
        "errors": [
            f"[CITUS_EXTENSION_UNAVAILABLE] citus_extensions: no installed package provides {each['name']}. Correct "
            "the name, or set `package`"
            for each in extensions
            if each["name"] not in have["extensions"] and not each["package"]
        ],
    }
