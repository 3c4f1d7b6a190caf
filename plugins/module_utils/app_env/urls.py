"""Find the database and the user that a connection URL in an .env file selects. Pure."""

from __future__ import annotations

import re
from urllib.parse import parse_qsl, unquote

_URL = re.compile(r"(?P<scheme>[\w+.:-]+)://[^/?#]*(?P<path>[^?#]*)\??(?P<query>.*)", re.DOTALL)
# The parameters of redis-py, Celery and libpq that take precedence over the path.
_PARAMETERS = ("db", "virtual_host", "dbname")


def may_select_database(value: str) -> bool:
    """Whether a value is a URL, libpq's keywords or a reference to another variable, as opposed to a placeholder."""
    return any(text in value for text in ("://", "=", "$"))


def find_database(value: str) -> str | None:
    """Return the database number or name in a URL, which may be quoted, or None if it is uncertain.

    The result is never part of a password.
    """
    url = _URL.fullmatch(value.strip("'\""))
    # A password with an unencoded / or ? extends into these parts.
    if not url or "@" in url["path"] + url["query"]:
        return None
    scheme, name = url["scheme"], unquote(url["path"]).strip("/")
    if scheme == "unix" or "socket" in scheme:
        name = ""
    elif "+sentinel" in scheme:
        name = name.partition("/")[2]  # after the name of the monitor
    query = dict(parse_qsl(url["query"]))
    name = next((query[each] for each in _PARAMETERS if each in query), name)
    if not name and scheme.startswith(("redis", "valkey", "unix")):
        return "0"
    return name if re.fullmatch(r"[\w.-]+", name) else None


def find_user(value: str) -> str:
    """Return the user name in a URL, or "" if it is uncertain. The result is never part of a password."""
    found = re.match(r"""['"]?[\w+.-]+://([\w.-]+):[^@]*@""", value)
    return found[1] if found else ""
