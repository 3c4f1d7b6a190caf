"""Merge the inventory's cache variables with the default policy; see docs/applications/cache.md."""

from __future__ import annotations

from dataclasses import dataclass
from pathlib import Path
from typing import get_args

from ...module_utils.cache.policy import Family, KeyType, Policy, Trigger, Warming
from ..ansible_compat import Unchecked, Variables
from ..common import role_files

# Variables that override the default policy. They must be identical on all hosts of a deployment.
LAYERS = ("cache_families", "cache_ttls", "cache_events")
# {layer: {name: default}}
BASELINE: Variables = role_files.load_yaml_file(Path(__file__).with_name("data") / "baseline.yml")


@dataclass(frozen=True)
class UncheckedPolicy:
    """The variables in LAYERS merged with the defaults, before their validation."""

    families: dict[str, Variables]
    ttls: Variables
    events: Variables


def merge_with_defaults(values: Variables) -> UncheckedPolicy:
    """`values` has the variables in LAYERS. Null removes an entry."""
    families, ttls, events = ({**BASELINE[name], **as_mapping(values.get(name))} for name in LAYERS)
    merged: dict[str, Variables] = {}
    for name, declared in _drop_nulls(families).items():
        own = {**BASELINE["cache_families"].get(name, {}), **declared} if isinstance(declared, dict) else {}
        if isinstance(rules := own.get("invalidated_by"), dict):
            # Removing an event also removes its invalidation rules.
            own["invalidated_by"] = {event: rules[event] for event in rules if events.get(event, ()) is not None}
        merged[name] = own
    return UncheckedPolicy(merged, _drop_nulls(ttls), _drop_nulls(events))


def resolve_policy(deployment: str, values: Variables) -> Policy:
    """Return a deployment's cache policy. `values` has the variables in LAYERS.

    Other roles use the policy without validating it, so an invalid setting is replaced by an empty value.
    """
    merged = merge_with_defaults(values)
    ttls = {str(name): _as_integer(seconds) for name, seconds in merged.ttls.items()}
    return Policy(
        deployment=deployment,
        families={str(name): _load_family(family, ttls) for name, family in merged.families.items()},
        ttls=ttls,
        events={str(name): _as_strings(arguments) for name, arguments in merged.events.items()},
    )


def merge_key_families_with_defaults(declared: object) -> dict[str, Family]:
    """Return the key families for a value of cache_families."""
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


def _drop_nulls(values: Variables) -> Variables:
    return {name: value for name, value in values.items() if value is not None}
