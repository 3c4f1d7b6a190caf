"""Format the psql commands that the doctor suggests. Quote names from a server with host/quoting.py. Pure."""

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


def format_termination(condition: str) -> str:
    """Return a statement that ends the matching sessions. Their open transactions are rolled back."""
    return f"SELECT count(pg_terminate_backend(pid)) FROM pg_stat_activity WHERE {condition}"


def format_reset(node: Node, setting: str) -> str:
    """Return a command that undoes ALTER SYSTEM."""
    return format_psql(node, f"ALTER SYSTEM RESET {setting}", "SELECT pg_reload_conf()")
