"""Inspect a PostgreSQL data directory, whether its server is running or stopped. Read-only."""

import typing

from ..host import fs

# Objects created after initdb have at least this OID (FirstNormalObjectId in PostgreSQL's access/transam.h).
FIRST_USER_OID = 16384


class DataDirectory(typing.TypedDict):
    # With symbolic links resolved.
    path: str
    has_files: bool
    is_initialized: bool
    # Whether a database or tablespace was created after initdb.
    has_databases: bool


def inspect_data_directory(path) -> DataDirectory:
    oids = [
        int(name)
        for name in [*_list_directory(f"{path}/base"), *_list_directory(f"{path}/pg_tblspc")]
        if name.isdigit()
    ]
    return {
        "path": fs.realpath(path),
        "has_files": bool(_list_directory(path)),
        "is_initialized": bool(oids)
        and "PG_VERSION" in _list_directory(path)
        and "pg_control" in _list_directory(f"{path}/global"),
        "has_databases": any(oid >= FIRST_USER_OID for oid in oids),
    }


def _list_directory(path):
    try:
        return fs.listdir(path)
    except (FileNotFoundError, NotADirectoryError):
        return []
