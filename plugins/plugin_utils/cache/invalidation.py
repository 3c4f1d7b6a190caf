"""Resolve an invalidation request (an event, a family or a flush) into the key patterns to delete.

The example application's tests import this module without Ansible.
"""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field

from ...module_utils.cache.invalidate import Target
from ...module_utils.cache.key_patterns import Pattern
from ...module_utils.cache.policy import Policy
from ...module_utils.host.findings import Finding
from ...module_utils.host.formatting import format_spelling_hint
from .deployments import select_deployment

VARIABLES = ("cistern_target", "cistern_confirm", "cache_event", "cache_family", "cache_flush")


@dataclass(frozen=True)
class Request:
    """The keys to delete. Only a request without errors may be carried out."""

    deployment: str = ""
    targets: list[Target] = field(default_factory=list)
    # Whether all keys are deleted.
    flush: bool = False
    errors: list[Finding] = field(default_factory=list)


def list_invalidation_arguments(policies: Mapping[str, Policy]) -> set[str]:
    """Return the argument names that the cache invalidation events accept."""
    return {name for policy in policies.values() for event in policy.events.values() for name in event}


def resolve_key_patterns_to_delete(variables: Mapping[str, object], policies: Mapping[str, Policy]) -> Request:
    """Determine which Redis keys a cache invalidation must delete.

    `variables` are the playbook's variables, which must set one of cache_event, cache_family and cache_flush.
    """
    is_flush = str(variables.get("cache_flush")).lower() in ("true", "yes", "on", "1")
    selectors = [name for name in ("cache_event", "cache_family") if variables.get(name)]
    selectors += ["cache_flush"] if is_flush else []
    if len(selectors) > 1:
        problem = f"specify only one of cache_event, cache_family and cache_flush, not {' and '.join(selectors)}"
        return Request(errors=[Finding("CACHE_TARGET_AMBIGUOUS", problem)])
    if not selectors:
        problem = (
            "specify the keys to delete: -e 'cache_event=<event> <argument>=<value>', -e cache_family=<family>, or "
            "-e cache_flush=true"
        )
        return Request(errors=[Finding("CACHE_TARGET_MISSING", problem)])
    deployment = select_deployment(str(variables.get("cistern_target") or ""), policies)
    if isinstance(deployment, Finding):
        return Request(errors=[deployment])
    policy = policies[deployment]
    if is_flush:
        return _resolve_flush(policy.deployment, variables.get("cistern_confirm") or [])
    if variables.get("cache_event"):
        return _resolve_event(policy, str(variables["cache_event"]), variables)
    return _resolve_family(policy, str(variables["cache_family"]))


def _resolve_flush(name: str, confirmed: object) -> Request:
    names = confirmed if isinstance(confirmed, list) else str(confirmed).split(",")
    if name in [str(each).strip() for each in names]:
        return Request(name, flush=True)
    remedy = f"To proceed, rerun with -e cistern_confirm={name}"
    return Request(errors=[Finding("CACHE_FLUSH_UNCONFIRMED", f"deletes every key of {name}", remedy, "cache_flush")])


def _resolve_family(policy: Policy, name: str) -> Request:
    if name in policy.families:
        return Request(policy.deployment, [Target(name, policy.families[name].key)])
    hint = format_spelling_hint(name, policy.families)
    problem = f"unknown key family {name}{hint}; use one of {', '.join(policy.families)}"
    return Request(errors=[Finding("CACHE_FAMILY_UNKNOWN", problem, subject="cache_family")])


def _resolve_event(policy: Policy, event: str, variables: Mapping[str, object]) -> Request:
    events = policy.events
    if event not in events:
        remedy = f"use one of {', '.join(events)}" if events else "declare it in cache_events"
        problem = f"unknown event {event}{format_spelling_hint(event, events)}; {remedy}"
        return Request(errors=[Finding("CACHE_EVENT_UNKNOWN", problem, subject="cache_event")])
    values: dict[str, object] = {}
    errors = []
    for name in events[event]:
        value = variables.get(name)
        if value is None:
            problem = f"is required; the event {event} takes the arguments {', '.join(events[event])}"
            remedy = f"Pass {name}=..., or {name}='' to skip the invalidation rules that use this argument"
            errors.append(Finding("CACHE_EVENT_ARGUMENT_MISSING", problem, remedy, name))
        elif ":" in str(value):
            problem = f"{value} contains a colon, which is not allowed"
            errors.append(Finding("CACHE_EVENT_ARGUMENT_INVALID", problem, subject=name))
        elif str(value):
            values[name] = str(value)
    targets = [
        Target(name, pattern, values)
        for name, family in policy.families.items()
        for pattern in family.invalidated_by.get(event, ())
        # An omitted argument must not turn the rule into a wildcard for the whole family.
        if all(each in values for each in Pattern(pattern).names)
    ]
    if not errors and not targets:
        problem = (
            f"nothing to delete: {event} has no invalidation rule, or each of its rules needs an event argument that "
            "is empty"
        )
        errors.append(Finding("CACHE_EVENT_NO_TARGETS", problem, subject="cache_event"))
    return Request(policy.deployment, targets, errors=errors)
