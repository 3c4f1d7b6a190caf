"""Read a deployment's cache policy from its variables; see docs/applications/cache.md."""

from __future__ import annotations

from typing import get_args

from ...module_utils.cache.policy import Family, KeyType, Policy, Trigger, Warming
from ..ansible_compat import Unchecked, Variables

# The variables of the policy. They must be identical on all hosts of a deployment.
POLICY_VARIABLES = ("cache_families", "cache_ttls", "cache_events")


def resolve_policy(deployment: str, values: Variables) -> Policy:
    """Return a deployment's cache policy. `values` has the variables in POLICY_VARIABLES.

    Other roles use the policy without validating it, so an invalid setting is replaced by an empty value.
    """
    families, declared_ttls, events = (as_mapping(values.get(name)) for name in POLICY_VARIABLES)
    ttls = {str(name): _as_integer(seconds) for name, seconds in declared_ttls.items()}
    return Policy(
        deployment=deployment,
        families={str(name): _load_family(as_mapping(family), ttls) for name, family in families.items()},
        ttls=ttls,
        events={str(name): _as_strings(arguments) for name, arguments in events.items()},
    )


def resolve_families(declared: object) -> dict[str, Family]:
    """Return the key families for a value of cache_families. A TTL that is given by name is 0."""
    return resolve_policy("", {"cache_families": declared}).families


def _load_family(values: Variables, ttls: dict[str, int]) -> Family:
    ttl, kind, warm = values.get("ttl"), values.get("type", Family.type), values.get("warm")
    return Family(
        key=str(values.get("key") or ""),
        ttl=ttls.get(ttl, 0) if isinstance(ttl, str) else _as_integer(ttl),
        # For an invalid type, "any" would grant the application the commands of all types.
        type=kind if kind in get_args(KeyType) else "string",
        jitter=_as_integer(values.get("jitter")),
        description=str(values.get("description") or ""),
        invalidated_by={
            str(event): _as_strings(patterns) for event, patterns in as_mapping(values.get("invalidated_by")).items()
        },
        warm=_load_warming(warm) if as_mapping(warm) else None,
    )


def _load_warming(values: Unchecked) -> Warming:
    after = values.get("after")
    return Warming(
        sql=str(values.get("sql") or ""),
        parameters={str(name): value for name, value in as_mapping(values.get("parameters")).items()},
        file=str(values.get("file") or ""),
        every=str(values.get("every") or ""),
        after=[each for each in after if each in get_args(Trigger)] if isinstance(after, list) else [],
        existing="replace" if values.get("existing") == "replace" else "keep",
    )


def as_mapping(value: object) -> Variables:
    return value if isinstance(value, dict) else {}


def _as_strings(value: object) -> list[str]:
    return [str(each) for each in value] if isinstance(value, list) else []


def _as_integer(value: object) -> int:
    return int(value) if isinstance(value, int) else 0
