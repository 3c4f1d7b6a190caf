"""Find the objects that users have created in the schema pg_catalog, which pg_dump and pg_upgrade omit. Read-only."""

from __future__ import annotations

import re
from dataclasses import dataclass

from ..host.quoting import quote_identifier
from .client import Session

# {catalog: its column for the schema}. pg_depend cannot list them, because it records no dependency on pg_catalog.
_CATALOGS = {
    "pg_class": "relnamespace",
    "pg_collation": "collnamespace",
    "pg_conversion": "connamespace",
    "pg_opclass": "opcnamespace",
    "pg_operator": "oprnamespace",
    "pg_opfamily": "opfnamespace",
    "pg_proc": "pronamespace",
    "pg_statistic_ext": "stxnamespace",
    "pg_ts_config": "cfgnamespace",
    "pg_ts_dict": "dictnamespace",
    "pg_ts_parser": "prsnamespace",
    "pg_ts_template": "tmplnamespace",
    "pg_type": "typnamespace",
}
_OBJECTS = " UNION ALL ".join(f"SELECT tableoid, oid, {column} FROM {name}" for name, column in _CATALOGS.items())
# initdb assigns the OIDs below 16384 (FirstNormalObjectId). Array types, indexes and owned sequences move with their
# object. initdb also creates the collations that pg_import_system_collations() adds for the system's locales.
QUERY = f"""
SELECT named.type AS kind, named.identity AS name
FROM ({_OBJECTS}) found (catalog, id, schema), pg_identify_object(catalog, id, 0) named
WHERE found.schema = 'pg_catalog'::regnamespace AND id >= 16384
    AND NOT EXISTS (SELECT FROM pg_depend WHERE (classid, objid, objsubid) = (catalog, id, 0)
        AND (deptype IN ('e', 'i') OR deptype = 'a' AND named.type IN ('index', 'sequence')))
    AND NOT EXISTS (SELECT FROM pg_collation WHERE (tableoid, oid) = (catalog, id)
        AND (collname ~ '-x-icu$' OR collname::text IN (collcollate, regexp_replace(collcollate, '[.][^@]*', ''))))
ORDER BY 1, 2"""
# ALTER AGGREGATE has its own syntax for the arguments. The other kinds are their own keyword.
_KEYWORDS = {"aggregate": "ROUTINE", "statistics object": "STATISTICS"}


@dataclass(frozen=True)
class CatalogObject:
    """A row of QUERY, with the values of pg_identify_object(). `name` is untrusted."""

    kind: str
    name: str

    @property
    def statement(self) -> str:
        """One line of SQL that moves the object to the schema public. Use quote_shell() to put it into a command."""
        name = re.sub(r'"((?:[^"]|"")*)"', lambda found: quote_identifier(found[1].replace('""', '"')), self.name)
        return f"ALTER {_KEYWORDS.get(self.kind, self.kind.upper())} {name} SET SCHEMA public"


def find_catalog_objects(session: Session) -> list[CatalogObject]:
    """Return the objects in pg_catalog of the session's database that belong to neither PostgreSQL nor an extension."""
    return session.fetch_rows(CatalogObject, QUERY)
