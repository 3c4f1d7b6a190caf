"""Validate the cache warming settings and resolve the source database."""

import re

from ...module_utils.cache.warm.commands import TYPES
from ...module_utils.cache.warm.sources import parse_sql_parameters
from ...module_utils.host.formatting import format_spelling_hint
from ..common.validation import format_variable_with_location, parse_integer_or_default

KEYS = {
    "sql": "a query with a column for each placeholder in the key and a column named value",
    "parameters": "a mapping of the names in the query to values",
    "file": "the path of a JSON Lines file on the controller",
    "every": "a systemd time span, such as 15min",
    "after": "a list of restart and failover, or []",
    "existing": "keep or replace",
}
TRIGGERS = ("restart", "failover")
EXISTING = ("keep", "replace")
SSL_MODES = ("disable", "allow", "prefer", "require", "verify-ca", "verify-full")
DATABASE = ("host", "name", "user")
UNIT = r"(?:s|sec|seconds?|m|min|minutes?|h|hr|hours?|d|days?|w|weeks?)"
SPAN = rf"(?:\d+(?:\.\d+)?\s*{UNIT}?\s*)+"


def validate_warming(family, pattern):
    """Yield the errors in a cache key family's warming settings.

    `pattern` is the family's parsed key pattern, or None if that pattern is invalid.
    """
    warm = family["warm"]
    if warm is None:
        return
    if not isinstance(warm, dict):
        yield f"[VAR_WRONG_TYPE] `warm` must be a mapping with {', '.join(KEYS)}, or null"
        return
    for key in warm:
        if key not in KEYS:
            yield f"[VAR_UNKNOWN_KEY] `warm` has the unknown key {key!r}{format_spelling_hint(key, KEYS)}"
    if ("sql" in warm) == ("file" in warm):
        yield "[CACHE_WARM_SOURCE_INVALID] `warm` needs exactly one data source: `sql` or `file`"
    if family["type"] not in TYPES:
        yield (
            f"[CACHE_WARM_TYPE_UNSUPPORTED] `warm` requires the key family's `type` to be {', '.join(TYPES[:-1])} or "
            f"{TYPES[-1]}"
        )
    yield from _validate_schedule(warm)
    if "sql" in warm:
        yield from _validate_sql(warm, pattern)
    elif "parameters" in warm:
        yield (
            "[CACHE_WARM_PARAMETERS_WITHOUT_SQL] `warm.parameters` can be used only with `warm.sql`, not with "
            "`warm.file`"
        )
    if "file" in warm and not (isinstance(warm["file"], str) and warm["file"].startswith("/")):
        example = "{{ inventory_dir }}/warm/users.jsonl"
        yield f"[VAR_PATH_NOT_ABSOLUTE] `warm.file` must be an absolute path, such as {example}, not {warm['file']!r}"


def _is_time_span(text):
    return re.fullmatch(SPAN, str(text)) and re.search(r"[1-9]", str(text))


def _validate_schedule(warm):
    after, every, existing = warm.get("after") or [], warm.get("every", "1s"), warm.get("existing", "keep")
    if not isinstance(after, list):
        yield f"[CACHE_WARM_TRIGGERS_NOT_LIST] `warm.after` must be {KEYS['after']}"
    for trigger in after if isinstance(after, list) else ():
        if trigger not in TRIGGERS:
            suggestion = format_spelling_hint(trigger, TRIGGERS)
            yield (
                f"[VAR_INVALID_CHOICE] `warm.after` has the unknown trigger {trigger}{suggestion}; use "
                f"{' or '.join(TRIGGERS)}"
            )
    if not _is_time_span(every):
        yield f"[CACHE_INTERVAL_INVALID] `warm.every` must be {KEYS['every']}, not {every!r}"
    if existing not in EXISTING:
        yield f"[VAR_INVALID_CHOICE] `warm.existing` must be {KEYS['existing']}, not {existing!r}"


def _validate_sql(warm, pattern):
    sql, given = warm["sql"], warm.get("parameters") or {}
    if not isinstance(sql, str) or not sql.strip():
        yield f"[CACHE_WARM_SQL_INVALID] `warm.sql` must be {KEYS['sql']}"
        return
    for name in [*(pattern.names if pattern else ()), "value"]:
        if not re.search(rf"\b{name}\b", sql):
            yield f"[CACHE_WARM_COLUMN_MISSING] `warm.sql` has no column {name}; add SELECT ... AS {name}"
    if not isinstance(given, dict) or not all(isinstance(each, (str, int, float, bool)) for each in given.values()):
        yield f"[CACHE_WARM_PARAMETERS_INVALID] `warm.parameters` must be {KEYS['parameters']}"
        return
    parameters, has_stray_percent = parse_sql_parameters(sql)
    for name in dict.fromkeys(parameters):
        if name not in given:
            yield (
                f"[CACHE_WARM_PARAMETER_MISSING] `warm.parameters`: {name} is used in the query but not "
                f"defined{format_spelling_hint(name, given)}"
            )
    for name in given:
        if name not in parameters:
            yield (
                f"[CACHE_WARM_PARAMETER_UNUSED] `warm.parameters`: the query does not use {name}; refer to it as "
                f"%({name})s, or remove it"
            )
    if given and has_stray_percent:
        yield "[CACHE_WARM_PERCENT_UNESCAPED] `warm.sql` contains an unescaped percent sign; use %% instead"


# -- source database


def resolve_source_database_settings(values, cluster):
    """Return a host's cache_warm_database, with defaults from the inventory's Citus cluster.

    `cluster` is {host, port, name, ca}, or empty without Citus.
    """
    declared = values.get("cache_warm_database")
    base = {"port": 5432, "sslmode": "verify-full" if cluster else "require", "sslrootcert": "", "user": ""}
    own = declared if isinstance(declared, dict) else {}
    if cluster and own.get("host", cluster["host"]) in (cluster["host"], *cluster["host"].split(",")):
        base.update({key: cluster[key] for key in ("host", "port", "name")}, sslrootcert=cluster["ca"])
    elif cluster:
        base["sslmode"] = "require"
    return {**base, **own}


def validate_rate_and_memory_limits(host):
    """Yield the errors in a host's limits for cache warming (rate, memory) and cache metrics (rate, interval)."""
    memory, rate = (
        host.values.get("cache_warm_maxmemory_ratio", 0.9),
        parse_integer_or_default(host.values.get("cache_warm_rate"), 0),
    )
    if isinstance(memory, (int, float)) and not 0 < memory <= 1:
        yield (
            f"[VAR_OUT_OF_RANGE] {format_variable_with_location(host, 'cache_warm_maxmemory_ratio')}: "
            "must be between 0 and 1, such as 0.9, "
            f"not {memory!r}"
        )
    if rate < 0:
        yield (
            f"[VAR_OUT_OF_RANGE] {format_variable_with_location(host, 'cache_warm_rate')}: is {rate}; specify a "
            "positive number of keys per second, or 0 for no limit"
        )
    rate, every = (
        parse_integer_or_default(host.values.get("cache_metrics_rate"), 1),
        host.values.get("cache_metrics_interval", "1s"),
    )
    if rate < 1:
        yield (
            f"[VAR_OUT_OF_RANGE] {format_variable_with_location(host, 'cache_metrics_rate')}: is {rate}, "
            "but must be at least 1 key/s"
        )
    if not _is_time_span(every):
        yield (
            f"[CACHE_INTERVAL_INVALID] {format_variable_with_location(host, 'cache_metrics_interval')}: "
            f"must be {KEYS['every']}, not {every!r}"
        )


def validate_source_database_settings(host, policy, cluster):
    """Yield the errors in a host's settings for the cache warming database (cache_warm_database and its password).

    The settings are checked only if a cache key family is warmed by an SQL query.
    """
    families = policy["families"].items()
    queried = [name for name, each in families if isinstance(each["warm"], dict) and "sql" in each["warm"]]
    if not queried:
        return
    given, label = (
        resolve_source_database_settings(host.values, cluster),
        format_variable_with_location(host, "cache_warm_database"),
    )
    for key in DATABASE:
        if not given.get(key):
            yield f"[VAR_MISSING_KEY] {label}: `{key}` is required to run the cache warming query of {queried[0]}"
    if given["sslmode"] not in SSL_MODES:
        yield f"[VAR_INVALID_CHOICE] {label}: sslmode must be one of {', '.join(SSL_MODES)}, not {given['sslmode']!r}"
    elif given["sslmode"].startswith("verify") and not given["sslrootcert"]:
        yield (
            f"[CACHE_WARM_CA_REQUIRED] {label}: sslmode {given['sslmode']} needs sslrootcert, "
            "the path of the CA certificate on the controller"
        )
    if not host.values.get("cache_warm_password"):
        yield (
            "[VAR_MISSING] cache_warm_password: is required; "
            f"set it to the password of {given.get('user') or 'the database user'}"
        )
