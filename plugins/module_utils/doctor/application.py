"""Inspect an application's .env file and test its connections from the application host. Read-only."""

import contextlib
import os
import re
from concurrent.futures import ThreadPoolExecutor
from urllib.parse import unquote, urlsplit

from ..citus import roles
from ..host import fs
from ..host.claims import processes
from ..redis.connection import LibraryMissing, import_redis
from . import dotenv, postgres, redis_queries

# Only these values are reported. The others may be secret, so only a mismatch is reported.
SHOWN = ("REDIS_SENTINELS", "REDIS_SENTINEL_MASTER", "REDIS_REPLICAS", "REDIS_CLUSTER_NODES")


def check_env_file_and_connections(want):
    """Check an application's .env file against the expected values in `want`, and test its connections.

    The result has the file's state, the differences and the connection results, and no secrets.

    Without python-dotenv, the result is only {exists, mode, missing_package}.
    """
    try:
        with fs.open(want["path"], encoding="utf-8") as file:
            state, text = os.fstat(file.fileno()), file.read()
    except (OSError, UnicodeDecodeError) as error:
        return {"exists": False, "why": getattr(error, "strerror", None) or "the file is not valid UTF-8"}
    result = {"exists": True, "mode": f"{state.st_mode & 0o7777:04o}"}
    if not dotenv.is_dotenv_installed():
        return {**result, "missing_package": "python3-dotenv"}
    values, invalid_lines = dotenv.parse_env_file(text)
    expected = {**want["values"], **want["secrets"]}
    result |= {
        "wrong_lines": invalid_lines,
        "missing": sorted(set(expected) - set(values)),
        "differs": sorted(
            name
            for name in expected
            if name in values and not _has_expected_env_value(name, values[name], expected[name])
        ),
        "shown": {name: values[name] for name in SHOWN if name in values},
        "url": _strip_credentials(values.get("REDIS_URL", "")),
        "sentinels": {},
        "redis": {},
        "replicas": {},
    }
    if os.geteuid() != 0 or state.st_uid == 0:
        return result | _probe_servers(values)
    # The file's owner chooses the addresses, key files and libpq options, so connect with that user's permissions.
    with contextlib.suppress(LibraryMissing):
        import_redis()
    probed = processes.run_as_user((state.st_uid, state.st_gid), lambda: [_probe_servers(values)])
    return result | (probed[0] if probed else {"unreadable": True})


def _probe_servers(values):
    result: dict = {}
    if "DATABASE_URL" in values:
        result["database"] = _probe_database(values["DATABASE_URL"])
    if not {"REDIS_URL", "REDIS_SENTINELS", "REDIS_CLUSTER_NODES"} & {*values}:
        return result
    try:
        result.update(_probe_redis(values))
    except LibraryMissing:
        result["needs_redis_py"] = True
    except ValueError:
        # A port is not a number, or an IPv6 address is malformed.
        result["unreadable"] = True
    return result


def _probe_database(url):
    """Probe each host of a multi-host PostgreSQL URL, and return the result for the host that is likely the primary.

    A host that accepts the login is preferred, then one that refuses it, then an unreachable one. A standby is expected
    to be rejected by target_session_attrs, so its result is returned only if all hosts are standbys.
    """
    parts = re.fullmatch(r"([^/]*//(?:[^@/]*@)?)([^@/?]*)([/?].*)", url)
    urls = [f"{parts[1]}{host}{parts[3]}" for host in parts[2].split(",")] if parts else [url]
    with ThreadPoolExecutor(max_workers=8) as pool:
        results = list(pool.map(postgres.probe_postgres_url, urls))
    return max(
        results,
        key=lambda each: (each.get("login") == "accepted", "read-only" not in each.get("why", ""), each["connects"]),
    )


def _has_expected_env_value(name, value, expected):
    """Whether a .env variable has its expected value.

    DATABASE_URL may name either database role, because password rotation alternates between them.
    """
    if value == expected or name != "DATABASE_URL":
        return value == expected
    first, second = roles.derive_role_names(expected.partition("//")[2].partition(":")[0])
    return value == expected.replace(f"//{first}:", f"//{second}:", 1)


def _strip_credentials(url):
    # Remove up to the last @, because an unencoded password may contain @ or /.
    return re.sub(r"//.*@", "//", url, flags=re.DOTALL)


def _probe_redis(values):
    """Connect as the application would: through Sentinel, to the cluster nodes, or to REDIS_URL and its replicas."""
    url, password = values.get("REDIS_URL", ""), values.get("REDIS_PASSWORD", "")
    user = values.get("REDIS_USERNAME", "")
    client_certificate = tuple(values[name] for name in ("REDIS_TLS_CERT", "REDIS_TLS_KEY") if name in values)
    parts = urlsplit(url if "sentinel" not in url.partition(":")[0] else "redis:///")
    sentinels = [end for end in values.get("REDIS_SENTINELS", "").split(",") if end]
    import_redis()  # An import in one thread would inflate the connection times that the others measure.
    with ThreadPoolExecutor(max_workers=8) as pool:
        if sentinels or "sentinel" in url.partition(":")[0]:
            name, secret = values.get("REDIS_SENTINEL_MASTER", ""), values.get("REDIS_SENTINEL_PASSWORD", "")
            states = list(
                pool.map(lambda end: _probe_sentinel(_parse_endpoint(end), secret, name, client_certificate), sentinels)
            )
            primary_names = dict.fromkeys(each["names"] for each in states if each.get("names"))
            primaries = list(
                pool.map(
                    lambda end: _probe_redis_server(end.rsplit(" ", 1), password, user, client_certificate),
                    primary_names,
                )
            )
            return {
                "kind": "sentinel",
                "sentinels": dict(zip(sentinels, states)),
                "redis": dict(zip(primary_names, primaries)),
            }
        nodes = [_parse_endpoint(end) for end in values.get("REDIS_CLUSTER_NODES", "").split(",") if end]
        if nodes:
            states = list(pool.map(lambda end: _probe_redis_server(end, password, user, client_certificate), nodes))
            # A cluster client can start at any node, so a replica is not an error.
            servers = {f"{end[0]} {end[1]}": {**state, "role": ""} for end, state in zip(nodes, states)}
            return {"kind": "nodes", "redis": servers}
        if not parts.hostname:
            return {"kind": "none"}
        secret, user = (unquote(parts.password), unquote(parts.username or "")) if parts.password else (password, user)
        replica_endpoints = [end for end in values.get("REDIS_REPLICAS", "").split(",") if end]
        replicas = list(
            pool.map(
                lambda end: _probe_redis_server(_parse_endpoint(end), secret, user, client_certificate),
                replica_endpoints,
            )
        )
        server_endpoint = f"{parts.hostname} {parts.port or 6379}"
        server = _probe_redis_server((parts.hostname, parts.port or 6379), secret, user, client_certificate)
        return {
            "kind": "server",
            "redis": {server_endpoint: server},
            "replicas": dict(zip(replica_endpoints, replicas)),
        }


def _parse_endpoint(end):
    parts = urlsplit(f"//{end}")
    return parts.hostname or "", parts.port or 6379


def _probe_sentinel(end, password, name, shown):
    try:
        with redis_queries.Connection(end[0], end[1], shown=shown) as connection:
            login, words = redis_queries.try_login(connection, password)
            found = {"connects": True, "login": login, "words": words, "ms": round(connection.connect_ms, 2)}
            if login in ("accepted", "not needed"):
                answer = connection.call_or_none("SENTINEL", "GET-MASTER-ADDR-BY-NAME", name)
                found["names"] = " ".join(answer) if answer else ""
            return found
    except (OSError, redis_queries.ErrorReply) as error:
        return {"connects": False, "why": redis_queries.describe_error(error)}


def _probe_redis_server(end, password, user, shown):
    try:
        with redis_queries.Connection(end[0], end[1], shown=shown) as connection:
            login, words = redis_queries.try_login(connection, password, [user])
            return {
                "connects": True,
                "login": login,
                "words": words,
                "ms": round(connection.connect_ms, 2),
                "role": _query_role(connection) if login in ("accepted", "not needed") else "",
            }
    except (OSError, redis_queries.ErrorReply) as error:
        return {"connects": False, "why": redis_queries.describe_error(error)}


def _query_role(connection):
    """Return "master" or "slave", or "" if the user may run neither ROLE nor INFO."""
    role = connection.call_or_none("ROLE")
    return role[0] if role else redis_queries.parse_info(connection.call_or_none("INFO", "replication")).get("role", "")
