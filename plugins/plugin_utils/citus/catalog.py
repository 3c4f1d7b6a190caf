"""Validate citus_users and citus_extensions. Pure."""

from __future__ import annotations

import re
from collections.abc import Iterator

from ...module_utils.host.findings import Finding
from ..ansible_compat import Variables
from ..common.validation import Declared, validate_password, validate_value
from .spec import OPTIONS, Node
from .variables import NAME, RESERVED_USERS, validate_network

# Extensions that work only if the library of the same name is in shared_preload_libraries.
PRELOADED = (
    "pg_cron",
    "pg_qualstats",
    "pg_squeeze",
    "pg_stat_kcache",
    "pg_stat_monitor",
    "pg_stat_statements",
    "pg_wait_sampling",
    "pgaudit",
    "pglogical",
)
PACKAGE = r"[a-z0-9]([a-z0-9.+-]|\{postgresql\})+"


def validate_users_and_extensions(node: Node) -> Iterator[Finding]:
    """Yield the errors in citus_users and citus_extensions that type validation does not catch."""
    for variable, validate in (("citus_users", _validate_user), ("citus_extensions", _validate_extension)):
        entries = node.declared.values.get(variable)
        if not entries or validate_value(entries, OPTIONS[variable]):
            continue
        label, names = node.declared.locate(variable), [entry["name"] for entry in entries]
        for name in dict.fromkeys(name for name in names if names.count(name) > 1):
            yield Finding("CITUS_NAME_DUPLICATE", f"lists {name} more than once", "Keep one entry", label)
        for entry in entries:
            yield from (error.about(f"{entry['name']} in {label}") for error in validate(entry, node))


def _validate_user(user: Variables, node: Node) -> Iterator[Finding]:
    name = user["name"]
    if name in (*RESERVED_USERS, *node.roles) or name.startswith(("pg_", "cistern-")):
        problem = "is reserved for PostgreSQL, Cistern or the application"
        yield Finding("CITUS_NAME_RESERVED", problem, "Choose another name")
    elif not re.fullmatch(NAME, name):
        yield Finding("VAR_INVALID_FORMAT", "the name must be up to 63 lowercase letters, digits and underscores")
    if user.get("state") != "absent" and "password" not in user:
        yield Finding("VAR_MISSING_KEY", "needs a value for password")
    yield from validate_password(Declared(user), "password")
    yield from filter(None, map(validate_network, user.get("networks", [])))


def _validate_extension(extension: Variables, node: Node) -> Iterator[Finding]:
    name = extension["name"]
    if name in ("citus", "citus_columnar"):
        yield Finding("CITUS_NAME_RESERVED", "is part of Citus, which Cistern manages", "Remove the entry")
    elif not re.fullmatch(r"[a-z0-9_][a-z0-9_-]{0,62}", name):
        problem = "the name must be up to 63 lowercase letters, digits, hyphens and underscores"
        yield Finding("VAR_INVALID_FORMAT", problem)
    if "package" in extension and not re.fullmatch(PACKAGE, extension["package"]):
        problem = "must be one package name, such as postgresql-{postgresql}-hll"
        yield Finding("VAR_INVALID_FORMAT", problem, subject="package")
    libraries = node.preloaded_libraries
    if name in PRELOADED and name not in libraries:
        yield Finding(
            "CITUS_EXTENSION_NOT_PRELOADED",
            "this extension must be loaded at server start",
            f"Set shared_preload_libraries: [{', '.join([*libraries, name])}] in citus_config. Applying that setting "
            "restarts the nodes",
        )
