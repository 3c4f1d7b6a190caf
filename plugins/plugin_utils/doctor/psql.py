"""Format the psql commands that the doctor suggests. Names from a server are untrusted, and must be quoted. Pure."""

from __future__ import annotations

import re
import shlex

from ..citus.spec import Node


def format_psql(node: Node, *statements: str, database: str = "postgres") -> str:
    """Return a command for the node's host.

    The database `postgres` has no Citus and no settings of the application, so a statement there needs no other node.
    """
    target = f"-P pager=off -p {node.port} -d {shlex.quote(database)}"
    options = " ".join(f"-c {_quote_for_shell(each)}" for each in statements)
    return f"runuser --pty -u postgres -- env PGOPTIONS=--search_path=pg_catalog psql -X {target} {options}"


def _quote_for_shell(statement: str) -> str:
    """Double quotes keep SQL literals readable. Text that resembles shell syntax gets single quotes."""
    return shlex.quote(statement) if re.search(r'["$`\\!;&|]', statement) else f'"{statement}"'


def _escape(text: str, escape: str) -> str:
    """Leave no character that a shell interprets. A command that is copied from JSON loses its quotes."""
    return re.sub(r"[^A-Za-z0-9_ .,:@/+=-]", lambda found: escape.format(ord(found[0])), text)


def quote_literal(text: str) -> str:
    escaped = _escape(text, "\\U{:08x}")
    return f"'{text}'" if escaped == text else f"E'{escaped}'"


def quote_identifier(name: str) -> str:
    escaped = _escape(name, "\\+{:06x}")
    return f'"{name}"' if escaped == name else f'U&"{escaped}"'


def format_termination(condition: str) -> str:
    """Return a statement that ends the matching sessions. Their open transactions are rolled back."""
    return f"SELECT count(pg_terminate_backend(pid)) FROM pg_stat_activity WHERE {condition}"


def format_reset(node: Node, setting: str) -> str:
    """Return a command that undoes ALTER SYSTEM."""
    return format_psql(node, f"ALTER SYSTEM RESET {setting}", "SELECT pg_reload_conf()")
