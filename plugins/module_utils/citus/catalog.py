"""Compare one node's additional users, their privileges and its extensions with the inventory. Read-only.

Privileges belong to the application's data login, and to two roles without login, one per access level. Each user is a
member of one of these two. The predefined roles are too broad: pg_read_all_data can read the password hashes in
pg_authid, and pg_write_all_data can change the Citus metadata.

Each node is handled separately, including its shards, because Citus does not propagate default privileges.
"""

from __future__ import annotations

from dataclasses import dataclass, field
from typing import Literal

from ..host.access import Revocation
from ..host.findings import Finding, Severity
from ..host.quoting import escape_unprintable, quote_literal
from ..host.records import Secret
from . import client, login_limits
from .access import ACCESS_ROLES, DATA_ROLES
from .scram import password_matches_scram_hash
from .spec import Connection, Presence, list_preloaded_libraries

# Citus hides shards in pg_class by default.
SHOW_SHARDS = "SET citus.show_shards_for_app_name_prefixes = '*'"
# {kind of object: privileges}, for the database (d), schemas (n), tables and views (r), and sequences (S).
_READ = {"n": "USAGE", "r": "SELECT", "S": "SELECT"}
_WRITE = {"n": "USAGE", "r": "SELECT,INSERT,UPDATE,DELETE,TRUNCATE", "S": "SELECT,USAGE,UPDATE"}
_USER_PRIVILEGES = {
    ACCESS_ROLES["read_only"]: {**_READ, "d": "TEMPORARY"},
    ACCESS_ROLES["read_write"]: {**_WRITE, "d": "TEMPORARY"},
}
# The statements that grant the missing privileges on the existing and future objects of the role `owner`.
MISSING_GRANTS = """
WITH application AS (SELECT oid FROM pg_roles WHERE rolname = '{owner}'),
wanted (grantee, kind, privileges) AS (VALUES {wanted}),
targets (kind, prefix, target, acl) AS (
    SELECT 'd', '', 'DATABASE ' || quote_ident(datname), datacl FROM pg_database WHERE datname = current_database()
    UNION ALL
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
# {extension: a query for the statements that are still needed before the role `owner` can use it}
MISSING_EXTENSION_GRANTS = {
    "pg_cron": """
SELECT 'GRANT USAGE ON SCHEMA cron TO "{owner}"' FROM pg_extension
WHERE extname = 'pg_cron' AND NOT has_schema_privilege('{owner}', to_regnamespace('cron'), 'USAGE')
""",
    "pg_partman": """
SELECT 'GRANT SELECT, INSERT, UPDATE, DELETE ON ' || config::regclass::text || ' TO "{owner}"'
FROM pg_extension, unnest(extconfig) config
WHERE extname = 'pg_partman' AND NOT has_table_privilege('{owner}', config, 'INSERT')
""",
}
ROLES = """
SELECT rolname AS name, rolpassword AS hash,
    rolcanlogin AND rolinherit AND NOT (rolsuper OR rolcreatedb OR rolcreaterole OR rolreplication OR rolbypassrls)
        AS is_ordinary,
    ARRAY(SELECT DISTINCT pg_get_userbyid(roleid)::text FROM pg_auth_members WHERE member = r.oid) AS groups
FROM pg_authid r
"""
# The extensions that a superuser has created, apart from those of Citus and those that another extension requires.
ADDED_EXTENSIONS = """
SELECT extname::text FROM pg_extension e JOIN pg_roles r ON r.oid = e.extowner
WHERE rolsuper AND extname NOT IN ('plpgsql', 'citus', 'citus_columnar') AND NOT EXISTS (
    SELECT FROM pg_depend WHERE classid = e.tableoid AND refclassid = e.tableoid AND refobjid = e.oid)
ORDER BY 1
"""
# The names of all users that citus_users has ever created and that still exist, as a JSON array.
CREATED_USERS = """
SELECT to_json(ARRAY(
    SELECT DISTINCT pg_get_userbyid(member)::text FROM pg_auth_members
    WHERE pg_get_userbyid(roleid) IN ('{read_only}', '{read_write}') ORDER BY 1))
""".format(**ACCESS_ROLES)
# The users that were deleted from citus_users. `kept` is an array of the roles that the inventory names.
_FORMER_USERS = """SELECT rolname::text FROM pg_roles r WHERE NOT rolsuper AND rolname <> ALL ({kept}) AND EXISTS (
    SELECT FROM pg_auth_members WHERE member = r.oid AND pg_get_userbyid(roleid) IN {groups})"""
# {such a user that can still log in: its clients}
_FORMER_LOGINS = """SELECT rolname::text, ARRAY(
    SELECT coalesce(host(client_addr), 'a local client') FROM pg_stat_activity WHERE usename = rolname
        AND backend_type = 'client backend') FROM ({users} AND rolcanlogin) users"""
# The functions and operators of ordinary users that the scripts of the extension `name` could call as the superuser.
# A script resolves names in the schemas of its extension and of those it requires, where an overload can be a better
# match than a built-in. PostgreSQL marks an extension as trusted if its scripts are safe from that.
SHADOWING_OBJECTS = r"""
WITH RECURSIVE versions AS (
    SELECT v.* FROM pg_available_extensions a JOIN pg_available_extension_versions v
    ON (v.name, v.version) = (a.name, coalesce(a.installed_version, a.default_version))),
needed AS (
    SELECT * FROM versions WHERE name = '{name}'
    UNION SELECT v.* FROM needed n JOIN versions v ON v.name = ANY (n.requires)),
schemas AS (
    SELECT oid FROM pg_namespace WHERE nspname IN (SELECT coalesce(schema, 'public') FROM needed)
    UNION SELECT extnamespace FROM pg_extension JOIN needed ON name = extname),
ordinary AS (SELECT oid FROM pg_roles WHERE NOT rolsuper),
words AS (
    SELECT regexp_split_to_table(lower(encode(pg_read_binary_file(path || file), 'escape')), '\W+')
    FROM needed, (SELECT setting || '/extension/' FROM pg_config WHERE name = 'SHAREDIR') share (path),
        format('%s--%s.sql', name, version) complete, pg_ls_dir(path) file
    WHERE NOT installed AND starts_with(file, name || '--')
        AND (file = complete OR pg_stat_file(path || complete, true) IS NULL)
    UNION SELECT lower(proname) FROM pg_proc WHERE proowner NOT IN (TABLE ordinary))
SELECT * FROM (
    SELECT 'operator ' || oid::regoperator FROM pg_operator
    WHERE oprnamespace IN (TABLE schemas) AND oprowner IN (TABLE ordinary)
    UNION ALL SELECT 'function ' || oid::regprocedure FROM pg_proc
    WHERE pronamespace IN (TABLE schemas) AND proowner IN (TABLE ordinary) AND prorettype <> 'trigger'::regtype
        AND substring(lower(proname) FROM '\w+') IN (TABLE words)) objects (object)
WHERE EXISTS (SELECT FROM needed WHERE NOT installed AND NOT trusted) ORDER BY 1 LIMIT 10"""
# The lock stops new definitions. One that is already written appears when its transaction commits, so those must end.
_CREATE_EXTENSION = """
DO $do$ DECLARE running text[]; objects text; BEGIN
FOR attempt IN 1..12 LOOP BEGIN
    IF EXISTS (SELECT FROM pg_available_extension_versions WHERE name = '{name}'
        AND (NOT trusted OR requires IS NOT NULL)) THEN
        SET LOCAL lock_timeout = '5s';
        LOCK pg_proc, pg_operator, pg_namespace IN SHARE MODE;
        PERFORM pg_stat_clear_snapshot();
        running := ARRAY(
            SELECT backend_xid::text FROM pg_stat_activity
            WHERE datname = current_database() AND pid <> pg_backend_pid()
            UNION SELECT transaction::text FROM pg_prepared_xacts WHERE database = current_database());
        FOR poll IN 0..50 LOOP
            EXIT WHEN NOT EXISTS (SELECT FROM pg_locks WHERE transactionid::text = ANY (running));
            IF poll = 50 THEN RAISE lock_not_available; END IF;
            PERFORM pg_sleep(0.1);
        END LOOP;
    END IF;
    objects := (SELECT string_agg(object, ', ') FROM ({shadowing}) found);
    IF objects IS NOT NULL THEN RAISE '{refusal}', objects; END IF;
    -- With CASCADE, PostgreSQL prefers the schema that an extension requires.
    CREATE EXTENSION IF NOT EXISTS "{name}" SCHEMA public CASCADE;
    RETURN;
EXCEPTION WHEN lock_not_available OR deadlock_detected THEN PERFORM pg_sleep(1); END; END LOOP;
RAISE '[CITUS_LOCK_WAIT] {name} was not created, because a write transaction is still open. Rerun when it has ended.';
END $do$"""


@dataclass(frozen=True)
class User:
    name: str
    access: Literal["read_only", "read_write"]
    state: Presence
    password: Secret = ""


@dataclass(frozen=True)
class Extension:
    name: str
    # Empty for an extension that comes with PostgreSQL.
    package: str = ""


@dataclass(frozen=True)
class _Owner:
    # The role that owns the application's tables.
    owner: str


@dataclass(frozen=True)
class CatalogSpec(Connection, _Owner):
    users: list[User] = field(default_factory=list)
    extensions: list[Extension] = field(default_factory=list)
    # The roles that the application logs in as. Only the coordinator has them.
    logins: list[str] = field(default_factory=list)
    # The application's roles and those of citus_hba, which keep their logins without an entry in citus_users.
    other_roles: list[str] = field(default_factory=list)


@dataclass(frozen=True)
class Role:
    """A row of the query ROLES."""

    name: str
    hash: str | None
    is_ordinary: bool
    groups: list[str]


@dataclass(frozen=True)
class CatalogState:
    roles: dict[str, Role]
    # {available extension: whether it is installed}
    extensions: dict[str, bool]
    lacks_grants: bool
    # shared_preload_libraries of the running server.
    libraries: list[str] = field(default_factory=list)
    added_extensions: list[str] = field(default_factory=list)
    # {missing extension: the rows of SHADOWING_OBJECTS}
    shadowing: dict[str, list[str]] = field(default_factory=dict)
    hidden: list[login_limits.HiddenTables] = field(default_factory=list)
    # The rows of _FORMER_LOGINS.
    former_logins: dict[str, list[str]] = field(default_factory=dict)
    # The same for the users with `state: absent`.
    dropped_logins: dict[str, list[str]] = field(default_factory=dict)


@dataclass(frozen=True)
class CatalogChanges:
    """The changes that the role's tasks must make."""

    # The names of the group roles to create, the users to create or update, the users to drop and the new extensions.
    access_roles: list[str] = field(default_factory=list)
    users: list[str] = field(default_factory=list)
    dropped: list[str] = field(default_factory=list)
    extensions: list[str] = field(default_factory=list)
    # Whether privileges are missing.
    grants: bool = False
    # The users that were deleted from citus_users, and lose their login.
    revoked: list[str] = field(default_factory=list)


def build_grant_statements(spec: CatalogSpec) -> list[str]:
    """Return the SQL statements that grant all missing privileges.

    The second-to-last statement only counts the missing privileges, in the column `missing`. `spec.owner` is
    citus_user, which validation restricts to letters, digits and underscores.
    """
    grantees = {DATA_ROLES[0]: _WRITE}
    grantees |= _USER_PRIVILEGES if any(user.state == "present" for user in spec.users) else {}
    wanted = ", ".join(
        f"('{role}', '{kind}', '{{{names}}}'::text[])" for role in grantees for kind, names in grantees[role].items()
    )
    queries = [MISSING_GRANTS, *filter(None, (MISSING_EXTENSION_GRANTS.get(each.name) for each in spec.extensions))]
    query = " UNION ALL ".join(f"({each})" for each in queries).format(owner=spec.owner, wanted=wanted)
    return [
        SHOW_SHARDS,
        f"SELECT count(*) AS missing FROM ({query}) grants",
        f"DO $$ DECLARE command text; BEGIN FOR command IN {query} LOOP EXECUTE command; END LOOP; END $$",
    ]


def _build_former_users_query(spec: CatalogSpec) -> str:
    names = (spec.owner, *spec.other_roles, *(user.name for user in spec.users))
    kept = f"ARRAY[{', '.join(quote_literal(name, for_shell=False) for name in names)}]"
    return _FORMER_USERS.format(kept=kept, groups=(*ACCESS_ROLES.values(),))


def build_revoke_statements(spec: CatalogSpec) -> list[str]:
    """Return the statements that lock out the users that were deleted from citus_users. Each needs its own commit."""
    users = _build_former_users_query(spec)
    revoke = "EXECUTE format('ALTER ROLE %I NOLOGIN PASSWORD NULL', name)"
    return [
        f"DO $do$ DECLARE name text; BEGIN FOR name IN {users} LOOP {revoke}; END LOOP; END $do$",
        f"SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename IN ({users})",
    ]


def list_revocations(spec: CatalogSpec, state: CatalogState) -> list[Revocation]:
    alternative = "Restore its entry in citus_users, or stop its clients first."
    replacement = "A user in citus_users has one password, so add another user and move the clients to it."
    return [
        Revocation(f"revoke the login of the user {name}", alternative, clients)
        for name, clients in sorted((state.former_logins | state.dropped_logins).items())
        if clients
    ] + [
        Revocation(user.name, replacement, is_password=True)
        for user in spec.users
        if user.state == "present" and (role := state.roles.get(user.name)) and role.hash
        if not password_matches_scram_hash(user.password, role.hash)
    ]


def build_extension_statement(name: str) -> str:
    """Return the statement that creates an extension, or fails if its script could run the application's code."""
    refusal = _describe_shadowing(name, "%")
    return _CREATE_EXTENSION.format(name=name, shadowing=SHADOWING_OBJECTS.format(name=name), refusal=refusal)


def _describe_shadowing(name: str, objects: str) -> Finding:
    problem = f"creating the extension {name} could run these objects of the application as the superuser: {objects}"
    remedy = "Move them to another schema with ALTER ... SET SCHEMA for this run, or drop them"
    return Finding("CITUS_EXTENSION_UNSAFE", problem, remedy)


def find_unsafe_extensions(state: CatalogState) -> list[Finding]:
    unsafe = {name: ", ".join(objects) for name, objects in state.shadowing.items() if objects}
    return [_describe_shadowing(name, escape_unprintable(objects)) for name, objects in unsafe.items()]


def read_catalog(session: client.Session, spec: CatalogSpec) -> CatalogState:
    """Read the database's roles and extensions, and whether any privileges still have to be granted."""
    grants = build_grant_statements(spec)
    hidden = session.fetch_rows(login_limits.HiddenTables, login_limits.HIDDEN_QUERY) if spec.logins else []
    session.execute(SHOW_SHARDS)
    extensions = session.fetch_mapping(bool, "SELECT name, installed_version IS NOT NULL FROM pg_available_extensions")
    missing = [each.name for each in spec.extensions if extensions.get(each.name) is False]
    absent = [user.name for user in spec.users if user.state == "absent"]
    of_absent = _FORMER_LOGINS.format(users="SELECT rolname::text FROM pg_roles WHERE rolname = ANY (%s)")
    return CatalogState(
        dropped_logins=session.fetch_mapping(list[str], of_absent, [absent]) if absent else {},
        roles={role.name: role for role in session.fetch_rows(Role, ROLES)},
        extensions=extensions,
        lacks_grants=session.fetch_value(int, grants[-2]) > 0,
        libraries=list_preloaded_libraries(session.fetch_value(str, "SHOW shared_preload_libraries")),
        added_extensions=session.fetch_column(str, ADDED_EXTENSIONS),
        shadowing={name: session.fetch_column(str, SHADOWING_OBJECTS.format(name=name)) for name in missing},
        hidden=hidden,
        former_logins=session.fetch_mapping(list[str], _FORMER_LOGINS.format(users=_build_former_users_query(spec))),
    )


def plan_catalog_changes(spec: CatalogSpec, state: CatalogState | None) -> CatalogChanges:
    """Compare users and extensions with the inventory. If `state` is unknown, everything differs. Does no I/O."""
    found = state or CatalogState({}, {}, lacks_grants=True)
    present = [user for user in spec.users if user.state == "present"]
    extensions = [each.name for each in spec.extensions if not found.extensions.get(each.name)]
    return CatalogChanges(
        access_roles=[name for name in ACCESS_ROLES.values() if present and name not in found.roles],
        users=[user.name for user in present if not _is_user_in_sync(user, found.roles.get(user.name))],
        dropped=[
            user.name for user in spec.users if user.state == "absent" and (not state or user.name in state.roles)
        ],
        extensions=extensions,
        grants=found.lacks_grants or any(name in MISSING_EXTENSION_GRANTS for name in extensions),
        revoked=sorted(found.former_logins),
    )


def _is_user_in_sync(user: User, role: Role | None) -> bool:
    return (
        role is not None
        and role.is_ordinary
        and role.groups == [ACCESS_ROLES[user.access]]
        and password_matches_scram_hash(user.password, role.hash)
    )


def describe_changes(changes: CatalogChanges) -> list[str]:
    """Describe the planned changes to database users, privileges and extensions for the operator."""
    return [
        *(f"create role {name}" for name in changes.access_roles),
        *(f"create or update user {name}" for name in changes.users),
        *(f"drop user {name} if it exists" for name in changes.dropped),
        *(f"revoke the login of user {escape_unprintable(name)}" for name in changes.revoked),
        *(f"create extension {name}" for name in changes.extensions),
        *(["grant access to the application's tables and extensions"] if changes.grants else []),
    ]


def find_undeclared_users(spec: CatalogSpec, state: CatalogState) -> list[Finding]:
    declared = {*spec.other_roles, *(user.name for user in spec.users)}
    return [
        Finding(
            "CITUS_USER_UNDECLARED",
            f"user {name} is not in citus_users, so only its role is kept, without a login",
            "To drop it, list it with `state: absent`",
            severity=Severity.WARNING,
        )
        for name, role in sorted(state.roles.items())
        if name not in declared and {*role.groups} & {*ACCESS_ROLES.values()}
    ]


def find_undeclared_extensions(spec: CatalogSpec, state: CatalogState) -> list[Finding]:
    declared = {each.name for each in spec.extensions}
    return [
        Finding(
            "CITUS_EXTENSION_UNDECLARED",
            f"extension {name} is not in citus_extensions and was kept",
            "List it there, or run DROP EXTENSION on each primary that has it",
            severity=Severity.WARNING,
        )
        for name in state.added_extensions
        if name not in declared
    ]


def find_unavailable_extensions(spec: CatalogSpec, state: CatalogState) -> list[Finding]:
    return [
        Finding(
            "CITUS_EXTENSION_UNAVAILABLE",
            f"no installed package provides {each.name}",
            "Correct the name, or set `package`",
            subject="citus_extensions",
        )
        for each in spec.extensions
        if each.name not in state.extensions and not each.package
    ]
