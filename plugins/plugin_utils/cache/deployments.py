"""Select the deployment and the key families for a cache operation."""

from __future__ import annotations

from collections.abc import Collection, Mapping
from dataclasses import dataclass, field

from ...module_utils.cache.policy import Family, Policy
from ...module_utils.host.findings import Finding
from ...module_utils.host.formatting import format_spelling_hint


@dataclass(frozen=True)
class WarmingRequest:
    """`deployment` is "" if none could be selected."""

    deployment: str = ""
    families: dict[str, Family] = field(default_factory=dict)
    errors: list[Finding] = field(default_factory=list)


def select_deployment(name: str, choices: Collection[str]) -> str | Finding:
    """Return the deployment `name`, or else the only one of `choices`, or the error."""
    if name in choices:
        return name
    known = ", ".join(choices)
    if not choices:
        remedy = "Declare them in cache_families"
        return Finding("CACHE_NO_FAMILIES", "no Redis deployment has key families", remedy, "cistern_target")
    if name:
        problem = f"cannot use {name}{format_spelling_hint(name, choices)}; use one of {known}"
        return Finding("CACHE_DEPLOYMENT_UNKNOWN", problem, subject="cistern_target")
    if len(choices) == 1:
        return known
    problem = f"is required; select a deployment, for example with -e cistern_target={[*choices][0]} (choices: {known})"
    return Finding("CACHE_DEPLOYMENT_REQUIRED", problem, subject="cistern_target")


def select_reported_deployment(name: str, policies: Mapping[str, Policy]) -> str | Finding:
    """Like select_deployment(). A report needs no key families, but by default it is about a deployment with some."""
    caches = [each for each, policy in policies.items() if policy.families]
    return select_deployment(name, caches if caches and not name else policies)


def resolve_cache_warming_request(policies: Mapping[str, Policy], deployment: str, names: str) -> WarmingRequest:
    """Select the deployment and the cache key families to warm.

    `deployment` is the value of cistern_target. `names` is the value of cache_warm_families, a comma-separated list.
    """
    known = [name for name, policy in policies.items() if policy.warming]
    deployment = deployment or (known[0] if len(known) == 1 else "")
    if deployment not in known:
        return WarmingRequest(errors=[_explain_unwarmed_deployment(deployment, known)])
    policy = policies[deployment]
    wanted = [name.strip() for name in names.split(",") if name.strip()] or list(policy.warming)
    errors = [
        Finding(
            "CACHE_FAMILY_NOT_WARMED",
            f"{deployment} has no key family {name} with a `warm` setting; use one or more of "
            f"{', '.join(policy.warming)}",
            subject="cache_warm_families",
        )
        for name in wanted
        if name not in policy.warming
    ]
    return WarmingRequest(
        deployment, {name: policy.families[name] for name in wanted if name in policy.warming}, errors
    )


def _explain_unwarmed_deployment(deployment: str, known: list[str]) -> Finding:
    if not known:
        return Finding(
            "CACHE_WARM_NOT_CONFIGURED",
            "No deployment has a key family with a `warm` setting; add one to a key family in cache_families",
        )
    if deployment:
        return Finding(
            "CACHE_DEPLOYMENT_NOT_WARMED",
            f"{deployment} has no key family with a `warm` setting in cache_families"
            f"{format_spelling_hint(deployment, known)}",
            subject="cistern_target",
        )
    problem = f"is required; set it to one of {', '.join(known)}"
    return Finding("CACHE_DEPLOYMENT_REQUIRED", problem, subject="cistern_target")


def format_invalid_request(consequence: str, errors: Collection[Finding]) -> str:
    return "\n".join([str(Finding("CACHE_REQUEST_INVALID", consequence)), *(f"- {error}" for error in errors)])


def validate_report_limits(rate: object, sample_seconds: object) -> list[Finding]:
    limits = (("cache_report_rate", rate, 1000), ("cache_report_sample_seconds", sample_seconds, 1))
    return [
        Finding("VAR_OUT_OF_RANGE", f"must be an integer of at least {minimum}, not {value!r}", subject=name)
        for name, value, minimum in limits
        if isinstance(value, bool) or not isinstance(value, int) or value < minimum
    ]
