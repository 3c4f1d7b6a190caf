"""Resolve an invalidation request (an event, a family or a flush) into the key patterns to delete.

The example application's tests import this module without Ansible.
"""

from ...module_utils.cache.key_patterns import Pattern
from ...module_utils.host.formatting import format_spelling_hint

# Other roles may use these unprefixed names, so only an invalidation rejects them.
REPLACED = {"event": "cache_event", "family": "cache_family", "flush": "cache_flush=true and cistern_confirm"}
VARIABLES = ("cistern_target", "cistern_confirm", "cache_event", "cache_family", "cache_flush", *REPLACED)


def list_event_arguments(policies):
    """Return the set of argument names that the cache invalidation events accept."""
    return {name for policy in policies.values() for event in policy["events"].values() for name in event}


def select_deployment(value, policies):
    """Select the deployment named `value`, or else the only one with cache key families. Return (deployment, error)."""
    known = ", ".join(policies) or "none has key families"
    if not value and len(policies) == 1:
        return next(iter(policies)), None
    if value in policies:
        return value, None
    if value:
        code, problem = "[CACHE_DEPLOYMENT_UNKNOWN]", f"unknown cache {value}{format_spelling_hint(value, policies)}"
    else:
        code, problem = "[CACHE_DEPLOYMENT_REQUIRED]" if policies else "[CACHE_NO_FAMILIES]", "is required"
    return None, f"{code} cistern_target: {problem}; specify a deployment with key families ({known})"


def resolve_key_patterns_to_delete(variables, policies):
    """Determine which Redis keys a cache invalidation must delete, and return (request, errors).

    `variables` is the playbook's variables, which must set one of cache_event, cache_family and cache_flush. `policies`
    is {deployment: cache policy}.

    The request is {deployment, targets, flush}, and may be None if there are errors. `targets` lists the key patterns
    as [{family, pattern, values}]. `flush` is true if all keys must be deleted.
    """
    arguments = list_event_arguments(policies)
    if replaced := [name for name in REPLACED if variables.get(name) and name not in arguments]:
        return None, [f"[VAR_REPLACED] {name}: no longer exists; use {REPLACED[name]}" for name in replaced]
    is_flush = str(variables.get("cache_flush")).lower() in ("true", "yes", "on", "1")
    selectors = [name for name in ("cache_event", "cache_family") if variables.get(name)]
    selectors += ["cache_flush"] if is_flush else []
    if len(selectors) > 1:
        return None, [
            "[CACHE_TARGET_AMBIGUOUS] specify only one of cache_event, cache_family and cache_flush, "
            f"not {' and '.join(selectors)}"
        ]
    if not selectors:
        return None, [
            "[CACHE_TARGET_MISSING] specify the keys to delete: -e 'cache_event=message_sent user1=7 user2=42', "
            "-e cache_family=message, or -e cache_flush=true"
        ]
    name, error = select_deployment(variables.get("cistern_target"), policies)
    if error:
        return None, [error]
    if not is_flush:
        resolve = _resolve_key_patterns_for_event if variables.get("cache_event") else _resolve_key_patterns_for_family
        targets, errors = resolve(variables, policies[name])
        return {"deployment": name, "targets": targets, "flush": False}, errors
    confirmed = variables.get("cistern_confirm") or []
    confirmed = confirmed if isinstance(confirmed, list) else str(confirmed).split(",")
    if name not in [str(each).strip() for each in confirmed]:
        return None, [
            f"[CACHE_FLUSH_UNCONFIRMED] cache_flush: deletes every key of {name}. "
            f"To proceed, rerun with -e cistern_confirm={name}"
        ]
    return {"deployment": name, "targets": [], "flush": True}, []


def _resolve_key_patterns_for_family(variables, policy):
    family = variables["cache_family"]
    if family not in policy["families"]:
        suggestion = format_spelling_hint(family, policy["families"])
        return [], [
            f"[CACHE_FAMILY_UNKNOWN] cache_family: unknown key family {family}{suggestion}; use one of "
            f"{', '.join(policy['families'])}"
        ]
    return [{"family": family, "pattern": policy["families"][family]["key"], "values": {}}], []


def _resolve_key_patterns_for_event(variables, policy):
    event, events = variables["cache_event"], policy["events"]
    if event not in events:
        return [], [
            f"[CACHE_EVENT_UNKNOWN] cache_event: unknown event {event}{format_spelling_hint(event, events)}; "
            f"use one of {', '.join(events)}"
        ]
    values, errors = {}, []
    for name in events[event]:
        value = variables.get(name)
        if value is None:
            errors.append(
                f"[CACHE_EVENT_ARGUMENT_MISSING] {name}: is required; the event {event} takes the arguments "
                f"{', '.join(events[event])}. Pass {name}=..., or {name}='' to skip the invalidation rules that use "
                "this argument"
            )
        elif ":" in str(value):
            errors.append(f"[CACHE_EVENT_ARGUMENT_INVALID] {name}: {value} contains a colon, which is not allowed")
        elif str(value):
            values[name] = str(value)
    targets = [
        {"family": name, "pattern": pattern, "values": values}
        for name, family in policy["families"].items()
        for pattern in family["invalidated_by"].get(event) or ()
        # An omitted argument must not turn the rule into a wildcard for the whole family.
        if all(each in values for each in Pattern(pattern).names)
    ]
    if not errors and not targets:
        errors.append(
            f"[CACHE_EVENT_NO_TARGETS] cache_event: nothing to delete: {event} has no invalidation rule, or each of "
            "its rules needs an event argument that is empty"
        )
    return targets, errors
