"""Bring the Citus extensions in a database to the version of the installed package."""

from __future__ import annotations

from dataclasses import dataclass

from ..host import versions
from .client import Session

# These are PostgreSQL's own catalogs, which work without the Citus library, or with another version of it.
OUTDATED_QUERY = """SELECT name, installed_version AS installed, default_version AS available,
    EXISTS (SELECT FROM pg_catalog.pg_extension_update_paths(name)
        WHERE (source, target) = (installed_version, default_version) AND path IS NOT NULL) AS has_path
    FROM pg_catalog.pg_available_extensions
    WHERE name IN ('citus', 'citus_columnar') AND installed_version <> default_version ORDER BY name"""
# For the coordinator, after the update on all nodes. It does nothing if the metadata is current.
FINISH_UPGRADE = "CALL pg_catalog.citus_finish_citus_upgrade()"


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


def update_extensions(session: Session) -> list[Mismatch]:
    """Update the extensions of an older series on this node only, and return them."""
    older = [each for each in list_mismatches(session) if not each.is_newer]
    for each in older:
        session.execute(f"ALTER EXTENSION {session.quote_identifier(each.name)} UPDATE")
    return older
