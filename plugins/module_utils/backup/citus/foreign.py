"""Adapt the restored data of another cluster to this one, in the temporary server.

Citus is not loaded there, so each statement affects one node. Privileges and the Citus metadata refer to roles and
databases by OID, and therefore survive a rename.

REASSIGN OWNED would not transfer default privileges. A failure at this stage causes no downtime.
"""

from __future__ import annotations

from collections.abc import Sequence

from ...citus import client
from ...citus.password.spec import derive_role_names
from ...host.findings import Finding, Severity
from ...host.formatting import join_names
from ..errors import BackupFailed
from .temporary_postgres import TemporaryServer

DATABASES = "SELECT datname FROM pg_catalog.pg_database WHERE datallowconn"
ROLES = "SELECT rolname, rolsuper FROM pg_catalog.pg_roles"
OWNER = "SELECT pg_catalog.pg_get_userbyid(datdba) FROM pg_catalog.pg_database WHERE datname = current_database()"
# {note: (a table without which there is nothing to change, a query for names and the statements that change them)}
_OUTSIDE_ACCESS = {
    "deactivated the pg_cron jobs {}. To allow one, run SELECT cron.alter_job(<number>, active := true)": (
        "cron.job",
        """SELECT jobid::text, 'UPDATE cron.job SET active = false WHERE jobid = ' || jobid AS statement FROM cron.job
        WHERE active AND EXISTS (SELECT FROM pg_extension WHERE extname = 'pg_cron') ORDER BY jobid""",
    ),
    "dropped the user mappings of the foreign servers {}. To allow one, run CREATE USER MAPPING": (
        "pg_user_mappings",
        """SELECT srvname::text, string_agg(format('DROP USER MAPPING FOR %I SERVER %I', usename, srvname), '; ')
        FROM pg_user_mappings GROUP BY 1 ORDER BY 1""",
    ),
    # Other wrappers may need no user mapping. ALTER SERVER would load their libraries.
    "removed the options of the foreign servers {}, which can contain logins. To allow one, run ALTER SERVER": (
        "pg_foreign_server",
        """SELECT srvname::text, 'UPDATE pg_foreign_server SET srvoptions = NULL WHERE oid = ' || s.oid
        FROM pg_foreign_server s JOIN pg_foreign_data_wrapper w ON w.oid = srvfdw
        WHERE srvoptions IS NOT NULL AND fdwname NOT IN ('postgres_fdw', 'dblink_fdw') ORDER BY 1""",
    ),
    # Even DROP SUBSCRIPTION connects to the publisher, and drops the source's replication slot there.
    "removed the connections and slots of the subscriptions {}. To allow one, run ALTER SUBSCRIPTION": (
        "pg_subscription",
        """SELECT subname::text, format('ALTER SUBSCRIPTION %1$I DISABLE;
            ALTER SUBSCRIPTION %1$I SET (slot_name = NONE);
            ALTER SUBSCRIPTION %1$I CONNECTION ''host=/nonexistent password=removed''', subname)
        FROM pg_subscription JOIN pg_database d ON d.oid = subdbid WHERE datname = current_database() ORDER BY 1""",
    ),
}


def rename_database(server: TemporaryServer, wanted: str) -> str:
    """Rename the only Citus database, unless `wanted` exists, and return its former name. Raises BackupFailed."""
    with server.database("postgres") as session:
        names = session.fetch_column(str, DATABASES)
        if wanted in names:
            return wanted
        found = [name for name in names if name != "postgres" and _has_citus(server, name)]
        if len(found) != 1:
            problem = f"the backup has no database {wanted}, and its Citus databases are {found!r}"
            remedy = "Restore it to a cluster that has the same citus_database as the source"
            raise BackupFailed(Finding("RESTORE_DATABASE_AMBIGUOUS", problem, remedy))
        quote = session.quote_identifier
        session.execute(f"ALTER DATABASE {quote(found[0])} RENAME TO {quote(wanted)}")
    return found[0]


def _has_citus(server: TemporaryServer, database: str) -> bool:
    with server.database(database) as session:
        return client.read_citus_version(session) is not None


def has_role(server: TemporaryServer, name: str) -> bool:
    with server.database("postgres") as session:
        return name in session.fetch_mapping(bool, ROLES)


def take_over(server: TemporaryServer, former_database: str, roles: Sequence[str]) -> None:
    """Rename the application's roles to `roles`, and remove the source's passwords, settings and standbys."""
    with server.database() as session:
        # Disables triggers, which would load the libraries of Citus and pg_cron.
        session.execute("SET session_replication_role = replica")
        former_roles = derive_role_names(session.fetch_value(str, OWNER))
        if former_roles[0] != roles[0]:
            _rename_roles(session, former_roles, roles)
        for name in session.fetch_column(str, "SELECT rolname FROM pg_catalog.pg_authid WHERE rolpassword IS NOT NULL"):
            session.execute(f"ALTER ROLE {session.quote_identifier(name)} PASSWORD NULL")
        # The source's settings would override the inventory, and could archive WAL to the source's repository.
        session.execute("ALTER SYSTEM RESET ALL")
        session.execute("DELETE FROM pg_catalog.pg_dist_node WHERE noderole = 'secondary'")
        session.execute("DELETE FROM pg_catalog.pg_dist_authinfo")
        if session.fetch_optional(bool, "SELECT true FROM pg_catalog.pg_extension WHERE extname = 'pg_cron'"):
            session.execute("UPDATE cron.job SET database = current_database() WHERE database = %s", [former_database])
            for old, new in zip(former_roles, roles):
                session.execute("UPDATE cron.job SET username = %s WHERE username = %s", [new, old])


def disconnect(server: TemporaryServer) -> list[Finding]:
    """Keep the copy from acting in the name of its source, and return a note for each kind of change."""
    with server.database("postgres") as session:
        databases = session.fetch_column(str, DATABASES)
    changed: dict[str, list[str]] = {}
    for database in databases:
        with server.database(database) as session:
            session.execute("SET session_replication_role = replica")
            for note, (table, query) in _OUTSIDE_ACCESS.items():
                if session.fetch_value(bool, "SELECT to_regclass(%s) IS NOT NULL", [table]):
                    for name, statement in session.fetch_mapping(str, query).items():
                        session.execute(statement)
                        changed.setdefault(note, []).append(name)
    notes = (note.format(join_names(names)) for note, names in changed.items())
    return [Finding("RESTORE_COPY_DISCONNECTED", note, severity=Severity.NOTE) for note in notes]


def _rename_roles(session: client.Session, former: Sequence[str], wanted: Sequence[str]) -> None:
    is_superuser = session.fetch_mapping(bool, ROLES)
    obstacles = [f"the backup already has a role {name}" for name in wanted if name in is_superuser]
    obstacles += [f"{name!r} is a superuser" for name in former if is_superuser.get(name)]
    if obstacles:
        problem = f"cannot rename the database's owner {former[0]!r} to citus_user ({wanted[0]}): {obstacles[0]}"
        remedy = "Restore it to a cluster that has the same citus_user as the source"
        raise BackupFailed(Finding("RESTORE_ROLE_CONFLICT", problem, remedy))
    quote = session.quote_identifier
    session.execute(f"ALTER ROLE {quote(former[0])} RENAME TO {quote(wanted[0])}")
    if former[1] in is_superuser:
        session.execute(f"ALTER ROLE {quote(former[1])} RENAME TO {quote(wanted[1])}")
        session.execute(f"ALTER ROLE {quote(wanted[1])} SET role = {quote(wanted[0])}")
