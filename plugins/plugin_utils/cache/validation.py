"""Validate the cache variables of all deployments."""

from __future__ import annotations

import itertools
import os
import re
from collections.abc import Iterator, Mapping, Sequence
from typing import get_args

from ...module_utils.cache.key_patterns import WILDCARD, Pattern, find_key_matching_both_patterns
from ...module_utils.cache.policy import Family, KeyType, Policy
from ...module_utils.host.findings import Finding, Severity
from ...module_utils.host.formatting import format_spelling_hint
from ..ansible_compat import Unchecked, Variables
from ..app_env import dotenv
from ..common import role_files, validation
from ..common.validation import Declared
from . import warming
from .policy import POLICY_VARIABLES, as_mapping, resolve_policy
from .spec import CacheSpec, SourceDatabase

TYPES = get_args(KeyType)
KEYS = {
    "description": "text",
    "key": "a key pattern, such as user_profile:{user_id}",
    "type": f"one of {', '.join(TYPES)}",
    "ttl": "seconds, or a name in cache_ttls",
    "jitter": "a percentage from 0 to 50",
    "invalidated_by": "a mapping of events to lists of patterns",
    "warm": "a mapping, or null",
}
MAX_JITTER = 50
NAME = r"[a-z][a-z0-9_]*"


def validate_caches(deployments: Mapping[str, Sequence[CacheSpec]], citus: SourceDatabase | None) -> list[Finding]:
    """Return each error once, with the affected hosts."""
    options, errors = role_files.load_role_argument_spec("cache"), []
    for cache in itertools.chain(*deployments.values()):
        found = validation.validate_variables(cache.declared, options, home="group_vars/<group>/cache.yml")
        errors += [(error, cache.instance.name) for error in found]
    for name, members in deployments.items():
        shared = [*_find_differences(name, members), *validate_policy(members[0].declared)]
        own = [
            (error, cache.instance.name)
            for cache in members
            for error in (*warming.validate_limits(cache), *warming.validate_source_database(cache, citus))
        ]
        errors += [*((error, cache.instance.name) for error in shared for cache in members), *own]
    return validation.merge_by_host(errors)


def _find_differences(deployment: str, members: Sequence[CacheSpec]) -> Iterator[Finding]:
    for name in POLICY_VARIABLES:
        if any(each.declared.values.get(name) != members[0].declared.values.get(name) for each in members):
            problem = f"differs between the hosts of {deployment}; set it once, in the deployment's group_vars"
            yield Finding("VAR_DIFFERS_BETWEEN_HOSTS", problem, subject=name)


def validate_policy(declared: Declared) -> Iterator[Finding]:
    """Yield the errors in a cache policy, each with the file and line of its variable."""

    def locate(variable: str, name: str) -> str:
        return declared.locate((variable, name), f"{name} in {variable}")

    families, ttls, events = (as_mapping(declared.values.get(name)) for name in POLICY_VARIABLES)
    for name, value in ttls.items():
        if error := dotenv.validate_variable_name(name) or _validate_positive_seconds(value):
            yield error.about(locate("cache_ttls", name))
    for name, arguments in events.items():
        if error := _validate_event(name, arguments):
            yield error.about(locate("cache_events", name))
    patterns: dict[str, Pattern] = {}
    resolved = resolve_policy("", declared.values).families
    for name, family in families.items():
        errors = list(_validate_family(name, family, ttls, events, patterns))
        for error in errors or warming.validate_interval(resolved[name]):
            yield error.about(locate("cache_families", name))
    for (name, one), (other_name, other) in itertools.combinations(patterns.items(), 2):
        if (key := find_key_matching_both_patterns(one, other)) is not None:
            yield Finding(
                "CACHE_PATTERNS_OVERLAP",
                f"the key pattern {other.text} overlaps the pattern {one.text} of the key family {name} (both match "
                f"{key}); change one of the patterns",
                subject=locate("cache_families", other_name),
            )


def _validate_event(name: object, arguments: object) -> Finding | None:
    if isinstance(arguments, list) and arguments and all(re.fullmatch(NAME, str(each)) for each in [name, *arguments]):
        return None
    return Finding(
        "CACHE_EVENT_INVALID",
        "must be a list of argument names, such as [user_id]; names may contain only lowercase letters, digits and "
        "underscores",
    )


def _validate_positive_seconds(value: object) -> Finding | None:
    if isinstance(value, bool) or not isinstance(value, int):
        return Finding("VAR_WRONG_TYPE", f"must be an integer number of seconds, not {value!r}")
    return Finding("VAR_OUT_OF_RANGE", f"is {value}, but must be at least 1") if value < 1 else None


def _validate_family(
    name: str, family: object, ttls: Variables, events: Variables, patterns: dict[str, Pattern]
) -> Iterator[Finding]:
    """If the family's key pattern is valid, it is added to `patterns`."""
    if not isinstance(family, dict):
        yield Finding("VAR_WRONG_TYPE", f"must be a mapping with {', '.join(KEYS)}")
        return
    if not re.fullmatch(NAME, str(name)):
        yield Finding("CACHE_FAMILY_NAME_INVALID", "the name must consist of lowercase letters, digits and underscores")
    for key in family:
        if key not in KEYS:
            yield Finding("VAR_UNKNOWN_KEY", f"has the unknown key {key!r}{format_spelling_hint(key, KEYS)}")
    kind, jitter = family.get("type", Family.type), family.get("jitter", Family.jitter)
    if isinstance(parsed := _parse_key_pattern(family.get("key")), Pattern):
        patterns[name] = parsed
    else:
        yield parsed
    if kind not in TYPES:
        yield Finding("VAR_INVALID_CHOICE", f"`type` must be {KEYS['type']}, not {kind!r}")
    yield from _validate_ttl(family.get("ttl"), ttls)
    if isinstance(jitter, bool) or not isinstance(jitter, int) or not 0 <= jitter <= MAX_JITTER:
        yield Finding("VAR_OUT_OF_RANGE", f"`jitter` must be {KEYS['jitter']}, not {jitter!r}")
    yield from _validate_invalidation_rules(family.get("invalidated_by", {}), events, patterns.get(name))
    yield from warming.validate_warming(family.get("warm"), kind, patterns.get(name))


def _validate_ttl(ttl: object, ttls: Variables) -> Iterator[Finding]:
    if ttl is None:
        names = f" ({', '.join(map(str, ttls))})" if ttls else ""
        yield Finding("CACHE_TTL_MISSING", f"`ttl` is required; specify {KEYS['ttl']}{names}")
    elif isinstance(ttl, str):
        if ttl not in ttls:
            hint = format_spelling_hint(ttl, ttls)
            yield Finding("CACHE_TTL_UNKNOWN", f"{ttl} is not defined in cache_ttls{hint}", subject="ttl")
    elif error := _validate_positive_seconds(ttl):
        yield error.about("ttl")


def _parse_key_pattern(key: object) -> Pattern | Finding:
    if not isinstance(key, str) or not key:
        return Finding("CACHE_PATTERN_MISSING", "`key` is required; set it to a pattern such as user_profile:{user_id}")
    try:
        pattern = Pattern(key)
    except ValueError as error:
        return error.args[0].about("key")
    if WILDCARD in pattern.parts:
        return Finding("CACHE_PATTERN_HAS_WILDCARD", "`key` must not contain *; use a placeholder such as {user_id}")
    if re.search(r"\s", key):
        return Finding("CACHE_PATTERN_HAS_WHITESPACE", "`key` must not contain whitespace")
    if len(set(pattern.names)) < len(pattern.names):
        return Finding(
            "CACHE_PATTERN_DUPLICATE_PLACEHOLDER", "`key` repeats a placeholder; give each placeholder a unique name"
        )
    return pattern


def _validate_invalidation_rules(rules: object, events: Variables, key: Pattern | None) -> Iterator[Finding]:
    if not isinstance(rules, dict):
        yield Finding("VAR_WRONG_TYPE", f"`invalidated_by` must be {KEYS['invalidated_by']}")
        return
    for event, texts in rules.items():
        if event not in events:
            problem = f"unknown event {event}{format_spelling_hint(event, events)}"
            yield Finding("CACHE_EVENT_UNKNOWN", problem, subject="invalidated_by")
        elif not (isinstance(texts, list) and all(isinstance(each, str) for each in texts)):
            yield Finding("VAR_WRONG_TYPE", "must be a list of patterns", subject=f"invalidated_by {event}")
        elif not _validate_event(event, events[event]):
            for text in texts:
                if error := _validate_invalidation_pattern(text, events[event], key):
                    yield error.about(f"invalidated_by {event}: {text}")


def _validate_invalidation_pattern(text: str, arguments: Unchecked, key: Pattern | None) -> Finding | None:
    try:
        pattern = Pattern(text)
    except ValueError as error:
        return error.args[0]
    for name in pattern.names:
        if name not in arguments:
            return Finding(
                "CACHE_RULE_UNKNOWN_PLACEHOLDER",
                f"has the unknown placeholder {{{name}}}{format_spelling_hint(name, arguments)}; the event's arguments "
                f"are {', '.join(arguments)}",
            )
    if key and find_key_matching_both_patterns(pattern, key) is None:
        return Finding(
            "CACHE_RULE_NEVER_MATCHES",
            "this invalidation rule can never match a key, because the keys of its key family have the pattern "
            f"{key.text}",
        )
    return None


# -- Checks of a valid policy


def find_missing_data_files(policy: Policy) -> Iterator[Finding]:
    for name, path in policy.data_files.items():
        if not os.path.isfile(path):
            problem = f"the warm file {path} does not exist on the controller"
            yield Finding("CACHE_WARM_FILE_MISSING", problem, subject=f"{name} in cache_families")
        elif not os.access(path, os.R_OK):
            problem = f"the warm file {path} is not readable on the controller"
            yield Finding("CACHE_WARM_FILE_UNREADABLE", problem, subject=f"{name} in cache_families")


def list_cross_slot_events(policy: Policy) -> list[str]:
    """Return the invalidation events whose keys can be in several slots, which Redis Cluster rejects in one command."""
    found = []
    for event in policy.events:
        patterns = [
            Pattern(text) for family in policy.families.values() for text in family.invalidated_by.get(event, ())
        ]
        tags = {tuple(pattern.get_hash_tag_parts()) for pattern in patterns}
        several = len(patterns) > 1 or any(WILDCARD in pattern.parts for pattern in patterns)
        if several and (len(tags) > 1 or WILDCARD in next(iter(tags))):
            found.append(event)
    return found


def warn_about_cross_slot_events(policy: Policy) -> Iterator[Finding]:
    if events := list_cross_slot_events(policy):
        yield Finding(
            "CACHE_EVENT_CROSS_SLOT",
            f"{policy.deployment} is a Redis Cluster, and some invalidation events delete keys in several slots "
            f"({', '.join(events)}). A single DEL or transaction for these keys fails with CROSSSLOT",
            "Delete them individually, or give their key families a common hash tag, such as user_profile:{<user_id>}",
            severity=Severity.WARNING,
        )
