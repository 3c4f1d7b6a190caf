"""Resolve an invalidation request (an event, a family or a flush) into the key patterns to delete."""

from ansible_collections.cistern.core.plugins.module_utils.cache.key_patterns import Pattern
from ansible_collections.cistern.core.plugins.module_utils.host.spelling import did_you_mean

VARIABLES = ("cache_invalidate", "event", "family", "flush")


def select_deployment(variable, value, policies):
    """Select the deployment named `value`, or else the only one with cache key families. Return (deployment, error)."""
    known = ", ".join(policies) or "none has key families"
    if not value and len(policies) == 1:
        return next(iter(policies)), None
    if value in policies:
        return value, None
    if value:
        code, problem = "[CACHE_DEPLOYMENT_UNKNOWN]", f"unknown cache {value}{did_you_mean(value, policies)}"
    else:
        code, problem = "[CACHE_DEPLOYMENT_REQUIRED]" if policies else "[CACHE_NO_FAMILIES]", "is required"
    return None, f"{code} {variable}: {problem}; specify a deployment with key families ({known})"


def resolve_request(variables, policies):
    """Resolve the operator's `event`, `family` or `flush` variable into the key patterns to delete.

    Return ({deployment, targets, flush}, errors). `variables` is {name: value}.
    """
    selectors = [name for name in ("event", "family", "flush") if variables.get(name)]
    if len(selectors) != 1:
        given = " and ".join(selectors)
        if selectors:
            return None, [f"[CACHE_TARGET_AMBIGUOUS] specify only one of event, family and flush, not {given}"]
        return None, [
            "[CACHE_TARGET_MISSING] specify the keys to delete: -e 'event=message_sent user1=7 user2=42', "
            "-e family=message, or -e flush=<deployment>"
        ]
    name, error = select_deployment(
        "cache_invalidate", variables.get("cache_invalidate") or variables.get("flush"), policies
    )
    if variables.get("flush") and (error or variables["flush"] != name):
        return None, [
            "[CACHE_FLUSH_UNCONFIRMED] flush: deletes every key; "
            f"to confirm, set it to the name of the deployment ({', '.join(policies)})"
        ]
    if error:
        return None, [error]
    policy = policies[name]
    if variables.get("flush"):
        return {"deployment": name, "targets": [], "flush": True}, []
    targets, errors = (_resolve_event if variables.get("event") else _resolve_family)(variables, policy)
    return {"deployment": name, "targets": targets, "flush": False}, errors


def _resolve_family(variables, policy):
    family = variables["family"]
    if family not in policy["families"]:
        suggestion = did_you_mean(family, policy["families"])
        return [], [
            f"[CACHE_FAMILY_UNKNOWN] family: unknown family {family}{suggestion}; "
            f"use one of {', '.join(policy['families'])}"
        ]
    return [{"family": family, "pattern": policy["families"][family]["key"], "values": {}}], []


def _resolve_event(variables, policy):
    event, events = variables["event"], policy["events"]
    if event not in events:
        return [], [
            f"[CACHE_EVENT_UNKNOWN] event: unknown event {event}{did_you_mean(event, events)}; "
            f"use one of {', '.join(events)}"
        ]
    values, errors = {}, []
    for name in events[event]:
        value = variables.get(name)
        if value is None:
            errors.append(
                f"[CACHE_EVENT_ARGUMENT_MISSING] {name}: is required; {event} takes {', '.join(events[event])}. "
                f"Pass {name}=..., or {name}='' to skip the rules that use it"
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
        errors.append(f"[CACHE_EVENT_NO_TARGETS] event: no rule for {event} applies with these arguments")
    return targets, errors
