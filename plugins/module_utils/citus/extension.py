"""Bring the Citus extensions in a database to the version of the installed package."""

from __future__ import annotations

import contextlib
from dataclasses import dataclass

from ..host import versions
from . import client
from .client import Session
from .spec import Connection, split_endpoint

# These are PostgreSQL's own catalogs, which work without the Citus library, or with another version of it.
OUTDATED_QUERY = """SELECT name, installed_version AS installed, default_version AS available,
    EXISTS (SELECT FROM pg_catalog.pg_extension_update_paths(name)
        WHERE (source, target) = (installed_version, default_version) AND path IS NOT NULL) AS has_path
    FROM pg_catalog.pg_available_extensions
    WHERE name IN ('citus', 'citus_columnar') AND installed_version <> default_version ORDER BY name"""
_WORKERS_QUERY = """SELECT nodename || ' ' || nodeport FROM pg_catalog.pg_dist_node
    WHERE noderole = 'primary' AND groupid <> 0"""
_ALLOW_RECOVERY = "SET citus.enable_version_checks = off; SET default_transaction_read_only = off"
# The application's own prepared transactions would block the update forever.
_PREPARE_UPDATE = "RESET citus.enable_version_checks; SET citus.enable_ddl_propagation = off; SET lock_timeout = '30s'"


@dataclass(frozen=True)
class Mismatch:
    """An extension whose version in the database is not the package's. Versions have the form 13.4-1."""

    name: str
    installed: str
    available: str
    # Whether the package has the scripts that lead from one to the other. It also has some for downgrades.
    has_path: bool

    @property
    def is_newer(self) -> bool:
        return versions.parse(self.installed) > versions.parse(self.available)


def list_mismatches(session: Session) -> list[Mismatch]:
    """Return the extensions of another series, on which the library refuses to work."""
    found = session.fetch_rows(Mismatch, OUTDATED_QUERY)
    return [each for each in found if versions.parse(each.installed) != versions.parse(each.available)]


def update_cluster(coordinator: Connection) -> list[str]:
    """Update the extensions of an older series on all primaries of a cluster without clients. Return a note for each.

    The coordinator is updated last, so that another call finishes an interrupted one.
    """
    with contextlib.ExitStack() as stack:
        local = stack.enter_context(client.connect(coordinator))
        if not (older := _list_older(local)):
            return []
        # Citus refuses to work until the update, and a prepared transaction has locks that would block the update.
        local.execute(_ALLOW_RECOVERY)
        with client.switch_os_user(coordinator.user):
            workers = [
                stack.enter_context(client.connect_to_node(local, *split_endpoint(endpoint), coordinator.database))
                for endpoint in local.fetch_column(str, _WORKERS_QUERY)
            ]
        for session in (*workers, local):
            session.execute(_ALLOW_RECOVERY)
            session.execute("SELECT pg_catalog.recover_prepared_transactions()")
        for session in (*workers, local):
            session.execute(_PREPARE_UPDATE)
            if names := [session.quote_identifier(each.name) for each in _list_older(session)]:
                session.execute("; ".join(f"ALTER EXTENSION {name} UPDATE" for name in names))
        local.execute("CALL pg_catalog.citus_finish_citus_upgrade()")
    return [f"updated the extension {each.name} from {each.installed} to {each.available}" for each in older]


def _list_older(session: Session) -> list[Mismatch]:
    return [each for each in list_mismatches(session) if not each.is_newer]
