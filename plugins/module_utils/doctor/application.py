"""The .env of an application as the doctor sees it, and what is reached with its values from its host. Reads only."""

import os
import re
from concurrent.futures import ThreadPoolExecutor
from urllib.parse import unquote, urlsplit

from ansible_collections.cistern.core.plugins.module_utils.citus import roles as citus_roles
from ansible_collections.cistern.core.plugins.module_utils.doctor import dotenv as doctor_dotenv
from ansible_collections.cistern.core.plugins.module_utils.doctor import postgres as doctor_postgres
from ansible_collections.cistern.core.plugins.module_utils.doctor import resp as doctor_resp
from ansible_collections.cistern.core.plugins.module_utils.redis.connection import LibraryMissing

# Values that are told; of all others only whether they are what they should be.
SHOWN = ("REDIS_SENTINELS", "REDIS_SENTINEL_MASTER", "REDIS_REPLICAS", "REDIS_CLUSTER_NODES")


def observe(want):
    """Return what there is of the file, how it differs, and what its values reach; no secret is in it."""
    try:
        state = os.stat(want["path"])
        with open(want["path"], encoding="utf-8") as file:
            text = file.read()
    except (OSError, UnicodeDecodeError) as error:
        return {"exists": False, "why": getattr(error, "strerror", None) or "it is not UTF-8"}
    values, wrong = doctor_dotenv.read(text)
    expected = {**want["values"], **want["secrets"]}
    found = {
        "exists": True,
        "mode": f"{state.st_mode & 0o7777:04o}",
        "wrong_lines": wrong,
        "missing": sorted(set(expected) - set(values)),
        "differs": sorted(
            name for name in expected if name in values and not _same(name, values[name], expected[name])
        ),
        "shown": {name: values[name] for name in SHOWN if name in values},
        "url": _without_secret(values.get("REDIS_URL", "")),
        "sentinels": {},
        "redis": {},
        "replicas": {},
    }
    if "DATABASE_URL" in values:
        found["database"] = doctor_postgres.observe(values["DATABASE_URL"])
    try:
        found.update(_reached(values))
    except LibraryMissing:
        found["needs_redis_py"] = True
    except ValueError:
        # a port that is no number, or brackets without an address
        found["unreadable"] = True
    return found


def _same(name, value, expected):
    """Whether a value is the expected one. Of two roles of a database the servers alone know which is in use."""
    if value == expected or name != "DATABASE_URL":
        return value == expected
    first, second = citus_roles.names(urlsplit(expected).username or "")
    return value == expected.replace(f"//{first}:", f"//{second}:", 1)


def _without_secret(url):
    # to the last @: a password that is not encoded may have one, or a slash, in it
    return re.sub(r"//.*@", "//", url, flags=re.DOTALL)


def _reached(values):
    """Return what is reached of Redis: the Sentinels and the primary they name, all nodes, or the server of a URL."""
    url, password = values.get("REDIS_URL", ""), values.get("REDIS_PASSWORD", "")
    user = values.get("REDIS_USERNAME", "")
    shown = tuple(values[name] for name in ("REDIS_TLS_CERT", "REDIS_TLS_KEY") if name in values)
    parts = urlsplit(url if "sentinel" not in url.partition(":")[0] else "redis:///")
    ends = [end for end in values.get("REDIS_SENTINELS", "").split(",") if end]
    with ThreadPoolExecutor(max_workers=8) as pool:
        if ends or "sentinel" in url.partition(":")[0]:
            name, secret = values.get("REDIS_SENTINEL_MASTER", ""), values.get("REDIS_SENTINEL_PASSWORD", "")
            states = list(pool.map(lambda end: _sentinel(_endpoint(end), secret, name, shown), ends))
            primary_names = dict.fromkeys(each["names"] for each in states if each.get("names"))
            primaries = list(pool.map(lambda end: _server(end.rsplit(" ", 1), password, user, shown), primary_names))
            return {
                "kind": "sentinel",
                "sentinels": dict(zip(ends, states)),
                "redis": dict(zip(primary_names, primaries)),
            }
        nodes = [_endpoint(end) for end in values.get("REDIS_CLUSTER_NODES", "").split(",") if end]
        if nodes:
            states = list(pool.map(lambda end: _server(end, password, user, shown), nodes))
            # a client may begin at any of them: a replica sends it on
            servers = {f"{end[0]} {end[1]}": {**state, "role": ""} for end, state in zip(nodes, states)}
            return {"kind": "nodes", "redis": servers}
        if not parts.hostname:
            return {"kind": "none"}
        secret, user = (unquote(parts.password), unquote(parts.username or "")) if parts.password else (password, user)
        others = [end for end in values.get("REDIS_REPLICAS", "").split(",") if end]
        replicas = list(pool.map(lambda end: _server(_endpoint(end), secret, user, shown), others))
        here = f"{parts.hostname} {parts.port or 6379}"
        server = _server((parts.hostname, parts.port or 6379), secret, user, shown)
        return {"kind": "server", "redis": {here: server}, "replicas": dict(zip(others, replicas))}


def _endpoint(end):
    parts = urlsplit(f"//{end}")
    return parts.hostname or "", parts.port or 6379


def _sentinel(end, password, name, shown):
    try:
        with doctor_resp.Connection(end[0], end[1], shown=shown) as connection:
            login, words = doctor_resp.login(connection, password)
            found = {"connects": True, "login": login, "words": words, "ms": round(connection.connect_ms, 2)}
            if login in ("accepted", "not needed"):
                answer = connection.query("SENTINEL", "GET-MASTER-ADDR-BY-NAME", name)
                found["names"] = " ".join(answer) if answer else ""
            return found
    except (OSError, doctor_resp.Refused) as error:
        return {"connects": False, "why": doctor_resp.why(error)}


def _server(end, password, user, shown):
    try:
        with doctor_resp.Connection(end[0], end[1], shown=shown) as connection:
            login, words = doctor_resp.login(connection, password, [user])
            return {
                "connects": True,
                "login": login,
                "words": words,
                "ms": round(connection.connect_ms, 2),
                "role": _role(connection) if login in ("accepted", "not needed") else "",
            }
    except (OSError, doctor_resp.Refused) as error:
        return {"connects": False, "why": doctor_resp.why(error)}


def _role(connection):
    """Return master or slave, '' where the application may ask neither way."""
    role = connection.query("ROLE")
    return role[0] if role else doctor_resp.info(connection.query("INFO", "replication")).get("role", "")
