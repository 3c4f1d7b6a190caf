"""Merge the inventory's cache variables with the default policy, and validate the result.

A policy is {deployment, ttls, events, families}; see docs/cache.md.
"""

import itertools
import re
import typing
from pathlib import Path

from ...module_utils.cache.key_patterns import Pattern, find_key_matching_both_patterns
from ...module_utils.host.codes import add_context_to_message
from ...module_utils.host.formatting import format_spelling_hint
from ..app_env import dotenv
from ..common import role_files, validation
from ..common.validation import format_variable_with_location
from . import warming

# Variables that override the default policy. They must be identical on all hosts of a deployment.
LAYERS = ("cache_families", "cache_ttls", "cache_events")
# {layer: {name: default}}
BASELINE = role_files.load_yaml_file(Path(__file__).with_name("data") / "baseline.yml")
TYPES = ("string", "hash", "list", "set", "zset", "stream", "any")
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


class Host(typing.NamedTuple):
    """A host's cache variables and their locations in the inventory."""

    name: str
    deployment: str
    values: dict
    origins: dict
    broken: dict


def resolve_and_validate_policies(hosts, options, baseline, cluster=None):
    """Build and validate each Redis deployment's cache policy: its key families, TTLs and invalidation events.

    Return ({deployment: policy}, errors). Deployments with `cache_families: null` are omitted.

    `baseline` contains the defaults for cache_families, cache_ttls and cache_events. `cluster` is
    {host, port, name, ca} of the Citus cluster, if there is one.
    """
    found: dict = {}
    policies = {}
    for host in hosts:
        # Null is valid here, and means that the deployment is not a cache.
        declared = {name: value for name, value in host.values.items() if (name, value) != ("cache_families", None)}
        for text in validation.validate_variables(
            host._replace(values=declared), options, home="group_vars/<deployment>/cache.yml"
        ):
            found.setdefault(text, []).append(host.name)
    for deployment, group in itertools.groupby(sorted(hosts, key=_get_deployment), key=_get_deployment):
        members = list(group)
        for name in LAYERS:
            if any(each.values.get(name) != members[0].values.get(name) for each in members):
                text = (
                    f"[VAR_DIFFERS_BETWEEN_HOSTS] {name}: differs between the hosts of {deployment}; set it once, "
                    "in the deployment's group_vars"
                )
                found.setdefault(text, []).extend(each.name for each in members)
        if "cache_families" in members[0].values and members[0].values["cache_families"] is None:
            continue
        policy = resolve_policy(deployment, members[0].values, baseline)
        for text in validate_policy(members[0], policy):
            found.setdefault(text, []).extend(each.name for each in members)
        for each in members:
            for text in [
                *warming.validate_rate_and_memory_limits(each),
                *warming.validate_source_database_settings(each, policy, cluster or {}),
            ]:
                found.setdefault(text, []).append(each.name)
        policies[deployment] = policy
    return policies, [f"{text} [{', '.join(dict.fromkeys(names))}]" for text, names in found.items()]


def _get_deployment(host):
    return str(host.deployment)


def resolve_policy(deployment, values, baseline):
    """Return a deployment's cache policy: its cache variables merged with the defaults, without validation."""
    merged = {name: {**baseline[name], **_get_mapping_or_empty(values.get(name))} for name in LAYERS}
    ttls = _drop_nulls(merged["cache_ttls"])
    # Removing an event with null also removes its invalidation rules.
    removed_events = [name for name, arguments in merged["cache_events"].items() if arguments is None]
    families = {}
    for name, declared in _drop_nulls(merged["cache_families"]).items():
        own = (
            {**_get_mapping_or_empty(baseline["cache_families"].get(name)), **declared}
            if isinstance(declared, dict)
            else {}
        )
        ttl = own.get("ttl")
        by_name = isinstance(ttl, str) and ttl in ttls
        families[name] = {
            "description": "",
            "type": "any",
            "jitter": 0,
            "invalidated_by": {},
            "warm": None,
            **own,
            "ttl": ttls[ttl] if by_name else ttl,
            "ttl_name": ttl if by_name else None,
        }
        rules = families[name]["invalidated_by"]
        if isinstance(rules, dict):
            families[name]["invalidated_by"] = {event: rules[event] for event in rules if event not in removed_events}
    return {"deployment": deployment, "ttls": ttls, "events": _drop_nulls(merged["cache_events"]), "families": families}


def merge_key_families_with_defaults(declared):
    """Return the cache key families, {name: family}: `declared` (cache_families or null) merged with the defaults."""
    return resolve_policy("", {"cache_families": declared}, BASELINE)["families"]


def select_key_families_with_warming(families):
    """Return the cache key families that have cache warming configured (`warm`)."""
    return {name: family for name, family in families.items() if family["warm"]}


def _get_mapping_or_empty(value):
    return value if isinstance(value, dict) else {}


def _drop_nulls(merged):
    """Return a copy of a dictionary without the keys whose value is None."""
    return {name: value for name, value in merged.items() if value is not None}


# -- validation


def validate_policy(host, policy):
    """Yield the errors in a cache policy, each with the file and line of the host's variable."""
    yield from _validate_ttls(host, policy)
    yield from _validate_invalidation_events(host, policy)
    patterns: dict = {}
    for name, family in policy["families"].items():
        label = format_variable_with_location(host, ("cache_families", name), f"{name} in cache_families")
        declared = _get_mapping_or_empty(host.values.get("cache_families")).get(name)
        if declared is not None and not isinstance(declared, dict):
            yield f"[VAR_WRONG_TYPE] {label}: must be a mapping with {', '.join(KEYS)}, or null"
            continue
        if not re.fullmatch(NAME, str(name)):
            yield (
                f"[CACHE_FAMILY_NAME_INVALID] {label}: "
                "the name must consist of lowercase letters, digits and underscores"
            )
        for text in _validate_key_family(name, family, _get_mapping_or_empty(declared), policy, patterns):
            yield add_context_to_message(label, text)
    for (name, one), (other_name, other) in itertools.combinations(patterns.items(), 2):
        key = find_key_matching_both_patterns(one, other)
        if key is not None:
            label = format_variable_with_location(
                host, ("cache_families", other_name), f"{other_name} in cache_families"
            )
            yield (
                f"[CACHE_PATTERNS_OVERLAP] {label}: the key pattern {other.text} overlaps the pattern {one.text} of "
                f"the key family {name} (both match {key}); change one of the patterns"
            )


def _validate_ttls(host, policy):
    for name, value in policy["ttls"].items():
        label = format_variable_with_location(host, ("cache_ttls", name), f"{name} in cache_ttls")
        problem = dotenv.validate_variable_name(name) or _validate_positive_seconds(value)
        if problem:
            yield add_context_to_message(label, problem)


def _validate_invalidation_events(host, policy):
    for name, arguments in policy["events"].items():
        label = format_variable_with_location(host, ("cache_events", name), f"{name} in cache_events")
        is_valid = isinstance(arguments, list) and all(re.fullmatch(NAME, str(each)) for each in arguments)
        if not is_valid or not arguments or not re.fullmatch(NAME, str(name)):
            yield (
                f"[CACHE_EVENT_INVALID] {label}: must be a list of argument names, such as [user_id]; names may "
                "contain only lowercase letters, digits and underscores"
            )


def _validate_positive_seconds(value):
    if isinstance(value, bool) or not isinstance(value, int):
        return f"[VAR_WRONG_TYPE] must be an integer number of seconds, not {value!r}"
    return f"[VAR_OUT_OF_RANGE] is {value}, but must be at least 1" if value < 1 else None


def _validate_key_family(name, family, declared, policy, patterns):
    for key in declared:
        if key not in KEYS:
            yield f"[VAR_UNKNOWN_KEY] has the unknown key {key!r}{format_spelling_hint(key, KEYS)}"
    if not isinstance(family.get("key"), str) or not family["key"]:
        yield "[CACHE_PATTERN_MISSING] `key` is required; set it to a pattern such as user_profile:{user_id}"
    else:
        yield from _validate_key_pattern(name, family["key"], patterns)
    if family["type"] not in TYPES:
        yield f"[VAR_INVALID_CHOICE] `type` must be {KEYS['type']}, not {family['type']!r}"
    if family["ttl"] is None:
        yield f"[CACHE_TTL_MISSING] `ttl` is required; specify {KEYS['ttl']} ({', '.join(policy['ttls'])})"
    elif isinstance(family["ttl"], str):
        yield (
            f"[CACHE_TTL_UNKNOWN] ttl: {family['ttl']} is not defined in "
            f"cache_ttls{format_spelling_hint(family['ttl'], policy['ttls'])}"
        )
    elif not family["ttl_name"] and _validate_positive_seconds(family["ttl"]):
        yield add_context_to_message("ttl", _validate_positive_seconds(family["ttl"]))
    jitter = family["jitter"]
    if isinstance(jitter, bool) or not isinstance(jitter, int) or not 0 <= jitter <= MAX_JITTER:
        yield f"[VAR_OUT_OF_RANGE] `jitter` must be {KEYS['jitter']}, not {jitter!r}"
    yield from _validate_invalidation_rules(name, family["invalidated_by"], policy["events"], patterns)
    yield from warming.validate_warming(family, patterns.get(name))


def _validate_key_pattern(name, key, patterns):
    try:
        pattern = Pattern(key)
    except ValueError as error:
        yield add_context_to_message("key", error)
        return
    if any(kind == "any" for kind, _value in pattern.parts):
        yield "[CACHE_PATTERN_HAS_WILDCARD] `key` must not contain *; use a placeholder such as {user_id}"
    elif re.search(r"\s", key):
        yield "[CACHE_PATTERN_HAS_WHITESPACE] `key` must not contain whitespace"
    elif len(set(pattern.names)) < len(pattern.names):
        yield "[CACHE_PATTERN_DUPLICATE_PLACEHOLDER] `key` repeats a placeholder; give each placeholder a unique name"
    else:
        patterns[name] = pattern


def _validate_invalidation_rules(name, rules, events, patterns):
    if not isinstance(rules, dict):
        yield f"[VAR_WRONG_TYPE] `invalidated_by` must be {KEYS['invalidated_by']}"
        return
    for event, texts in rules.items():
        if event not in events:
            yield f"[CACHE_EVENT_UNKNOWN] invalidated_by: unknown event {event}{format_spelling_hint(event, events)}"
            continue
        if texts is not None and not (isinstance(texts, list) and all(isinstance(each, str) for each in texts)):
            yield f"[VAR_WRONG_TYPE] invalidated_by {event}: must be a list of patterns"
            continue
        for text in texts or ():
            problem = _validate_invalidation_pattern(text, events[event], patterns.get(name))
            if problem:
                yield add_context_to_message(f"invalidated_by {event}: {text}", problem)


def _validate_invalidation_pattern(text, arguments, key):
    try:
        pattern = Pattern(text)
    except ValueError as error:
        return str(error)
    for name in pattern.names:
        if name not in arguments:
            suggestion = format_spelling_hint(name, arguments)
            return (
                f"[CACHE_RULE_UNKNOWN_PLACEHOLDER] has the unknown placeholder {{{name}}}{suggestion}; "
                f"the event's arguments are {', '.join(arguments)}"
            )
    if key and find_key_matching_both_patterns(pattern, key) is None:
        return (
            "[CACHE_RULE_NEVER_MATCHES] this invalidation rule can never match a key, because the keys of its key "
            f"family have the pattern {key.text}"
        )
    return None
