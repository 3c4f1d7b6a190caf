"""Validate the settings of cache warming and cache metrics."""

from __future__ import annotations

import re
from collections.abc import Iterator
from typing import get_args

from ...module_utils.cache.key_patterns import Pattern
from ...module_utils.cache.policy import Existing, Family, Trigger, Warming, parse_time_span
from ...module_utils.cache.warm.commands import TYPES
from ...module_utils.cache.warm.sources import parse_sql_parameters
from ...module_utils.host.findings import Finding
from ...module_utils.host.formatting import format_spelling_hint
from ..ansible_compat import Variables
from .spec import CacheSpec, SourceDatabase, resolve_source_database

KEYS = {
    "sql": "a query with a column for each placeholder in the key and a column named value",
    "parameters": "a mapping of the names in the query to values",
    "file": "the path of a JSON Lines file on the controller",
    "every": "a systemd time span, such as 15min",
    "after": "a list of restart and failover, or []",
    "existing": "keep or replace",
}
TRIGGERS = get_args(Trigger)
SSL_MODES = ("disable", "allow", "prefer", "require", "verify-ca", "verify-full")
# By which a scheduled run can be late: the timer's AccuracySec, and the start of the job.
TIMER_DELAY_SECONDS = 2


def validate_warming(warm: object, kind: object, pattern: Pattern | None) -> Iterator[Finding]:
    """Yield the errors in a cache key family's warming settings.

    `kind` is the family's type. `pattern` is its parsed key pattern, or None if that pattern is invalid.
    """
    if warm is None:
        return
    if not isinstance(warm, dict):
        yield Finding("VAR_WRONG_TYPE", f"`warm` must be a mapping with {', '.join(KEYS)}, or null")
        return
    for key in warm:
        if key not in KEYS:
            yield Finding("VAR_UNKNOWN_KEY", f"`warm` has the unknown key {key!r}{format_spelling_hint(key, KEYS)}")
    if ("sql" in warm) == ("file" in warm):
        yield Finding("CACHE_WARM_SOURCE_INVALID", "`warm` needs exactly one data source: `sql` or `file`")
    if kind not in TYPES:
        yield (
            Finding(
                "CACHE_WARM_TYPE_UNSUPPORTED",
                f"`warm` requires the key family's `type` to be {', '.join(TYPES[:-1])} or {TYPES[-1]}",
            )
        )
    yield from _validate_schedule(warm)
    if "sql" in warm:
        yield from _validate_sql(warm, pattern)
    elif "parameters" in warm:
        yield (
            Finding(
                "CACHE_WARM_PARAMETERS_WITHOUT_SQL",
                "`warm.parameters` can be used only with `warm.sql`, not with `warm.file`",
            )
        )
    if "file" in warm and not (isinstance(warm["file"], str) and warm["file"].startswith("/")):
        example = "{{ inventory_dir }}/../warm/users.jsonl"
        yield Finding(
            "VAR_PATH_NOT_ABSOLUTE", f"`warm.file` must be an absolute path, such as {example}, not {warm['file']!r}"
        )


def validate_interval(family: Family) -> Iterator[Finding]:
    """Yield an error if the family's keys can expire between two scheduled runs."""
    every = parse_time_span(family.warm.every) if family.warm else 0
    if every and family.ttl and every + TIMER_DELAY_SECONDS > family.ttl:
        yield Finding(
            "CACHE_WARM_INTERVAL_TOO_LONG",
            f"`warm.every` is {every:.0f} s and a run can be {TIMER_DELAY_SECONDS} s late, but keys expire after "
            f"{family.ttl} s",
            "Set `warm.every` to a third of the TTL, or raise `ttl`",
        )


def _validate_schedule(warm: Variables) -> Iterator[Finding]:
    after, every, existing = warm.get("after") or [], warm.get("every", "1s"), warm.get("existing", Warming.existing)
    if not isinstance(after, list):
        yield Finding("CACHE_WARM_TRIGGERS_NOT_LIST", f"`warm.after` must be {KEYS['after']}")
    for trigger in after if isinstance(after, list) else ():
        if trigger not in TRIGGERS:
            suggestion = format_spelling_hint(trigger, TRIGGERS)
            yield (
                Finding(
                    "VAR_INVALID_CHOICE",
                    f"`warm.after` has the unknown trigger {trigger}{suggestion}; use {' or '.join(TRIGGERS)}",
                )
            )
    if not parse_time_span(every):
        yield Finding("CACHE_INTERVAL_INVALID", f"`warm.every` must be {KEYS['every']}, not {every!r}")
    if existing not in get_args(Existing):
        yield Finding("VAR_INVALID_CHOICE", f"`warm.existing` must be {KEYS['existing']}, not {existing!r}")


def _validate_sql(warm: Variables, pattern: Pattern | None) -> Iterator[Finding]:
    sql, given = warm["sql"], warm.get("parameters") or {}
    if not isinstance(sql, str) or not sql.strip():
        yield Finding("CACHE_WARM_SQL_INVALID", f"`warm.sql` must be {KEYS['sql']}")
        return
    for name in [*(pattern.names if pattern else ()), "value"]:
        if not re.search(rf"\b{name}\b", sql):
            yield Finding("CACHE_WARM_COLUMN_MISSING", f"`warm.sql` has no column {name}; add SELECT ... AS {name}")
    if not isinstance(given, dict) or not all(isinstance(each, (str, int, float, bool)) for each in given.values()):
        yield Finding("CACHE_WARM_PARAMETERS_INVALID", f"`warm.parameters` must be {KEYS['parameters']}")
        return
    parameters, has_stray_percent = parse_sql_parameters(sql)
    for name in dict.fromkeys(parameters):
        if name not in given:
            yield (
                Finding(
                    "CACHE_WARM_PARAMETER_MISSING",
                    f"`warm.parameters`: {name} is used in the query but not "
                    f"defined{format_spelling_hint(name, given)}",
                )
            )
    for name in given:
        if name not in parameters:
            yield (
                Finding(
                    "CACHE_WARM_PARAMETER_UNUSED",
                    f"`warm.parameters`: the query does not use {name}; refer to it as %({name})s, or remove it",
                )
            )
    if given and has_stray_percent:
        yield Finding("CACHE_WARM_PERCENT_UNESCAPED", "`warm.sql` contains an unescaped percent sign; use %% instead")


def validate_limits(cache: CacheSpec) -> Iterator[Finding]:
    """Yield the errors in a host's limits for cache warming (rate, memory) and cache metrics (rate, interval)."""
    settings, locate = cache.settings, cache.declared.locate
    if not 0 < settings.warm_maxmemory_ratio <= 1:
        problem = f"must be between 0 and 1, such as 0.9, not {settings.warm_maxmemory_ratio!r}"
        yield Finding("VAR_OUT_OF_RANGE", problem, subject=locate("cache_warm_maxmemory_ratio"))
    if settings.warm_rate < 0:
        problem = f"is {settings.warm_rate}; specify a positive number of keys per second, or 0 for no limit"
        yield Finding("VAR_OUT_OF_RANGE", problem, subject=locate("cache_warm_rate"))
    if settings.metrics_rate < 1:
        problem = f"is {settings.metrics_rate}, but must be at least 1 key/s"
        yield Finding("VAR_OUT_OF_RANGE", problem, subject=locate("cache_metrics_rate"))
    if not parse_time_span(settings.metrics_interval):
        problem = f"must be {KEYS['every']}, not {settings.metrics_interval!r}"
        yield Finding("CACHE_INTERVAL_INVALID", problem, subject=locate("cache_metrics_interval"))


def validate_source_database(cache: CacheSpec, citus: SourceDatabase | None) -> Iterator[Finding]:
    """Yield the errors in a host's settings for the cache warming database (cache_warm_database and its password).

    The settings are checked only if a cache key family is warmed by an SQL query.
    """
    queried = [name for name, warm in cache.policy.warming.items() if warm.sql]
    if not queried:
        return
    database = resolve_source_database(cache.settings.warm_database, citus)
    label = cache.declared.locate("cache_warm_database")
    for key, value in (("host", database.host), ("name", database.name), ("user", database.user)):
        if not value:
            problem = f"`{key}` is required to run the cache warming query of {queried[0]}"
            yield Finding("VAR_MISSING_KEY", problem, subject=label)
    if database.sslmode not in SSL_MODES:
        problem = f"sslmode must be one of {', '.join(SSL_MODES)}, not {database.sslmode!r}"
        yield Finding("VAR_INVALID_CHOICE", problem, subject=label)
    elif database.sslmode.startswith("verify") and not database.sslrootcert:
        problem = f"sslmode {database.sslmode} needs sslrootcert, the path of the CA certificate on the controller"
        yield Finding("CACHE_WARM_CA_REQUIRED", problem, subject=label)
    if not cache.settings.warm_password:
        problem = f"is required; set it to the password of {database.user or 'the database user'}"
        yield Finding("VAR_MISSING", problem, subject="cache_warm_password")
