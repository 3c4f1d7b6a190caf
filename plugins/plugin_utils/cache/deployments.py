"""Select the deployment and the instances for a cache operation."""

from ...module_utils.host.formatting import format_spelling_hint
from .policy import select_key_families_with_warming


def select_deployment(name, policies):
    """Select the deployment `name`, or else the only one with cache key families. Return (deployment, errors)."""
    if name in policies:
        return name, []
    if name:
        return None, [
            f"[CACHE_DEPLOYMENT_UNKNOWN] cistern_target: {name} is not a deployment with key families; "
            f"use one of {', '.join(policies)}"
        ]
    if len(policies) == 1:
        return next(iter(policies)), []
    if not policies:
        return None, ["[CACHE_NO_FAMILIES] no Redis deployment in the inventory has key families (cache_families)"]
    first = next(iter(policies))
    known = ", ".join(policies)
    return None, [
        "[CACHE_DEPLOYMENT_REQUIRED] cistern_target: several deployments have key families; select one, for example "
        f"with -e cistern_target={first} (choices: {known})"
    ]


def resolve_cache_warming_request(policies, deployment, names):
    """Select the deployment and the cache key families to warm, and return {deployment, families, errors}.

    `deployment` is the value of cistern_target. `names` is the value of cache_warm_families, a comma-separated list.
    """
    known = {name: select_key_families_with_warming(policy["families"]) for name, policy in policies.items()}
    known = {name: families for name, families in known.items() if families}
    deployment = deployment or (next(iter(known)) if len(known) == 1 else "")
    if deployment not in known:
        if not known:
            text = (
                "[CACHE_WARM_NOT_CONFIGURED] No deployment has a key family with a `warm` setting; add one to a key "
                "family in cache_families"
            )
        elif deployment:
            text = (
                f"[CACHE_DEPLOYMENT_NOT_WARMED] cistern_target: {deployment} has no key family with a `warm` setting "
                f"in cache_families{format_spelling_hint(deployment, known)}"
            )
        else:
            text = f"[CACHE_DEPLOYMENT_REQUIRED] cistern_target: is required; set it to one of {', '.join(known)}"
        return {"deployment": "", "families": {}, "errors": [text]}
    families = known[deployment]
    wanted = [name.strip() for name in str(names).split(",") if name.strip()] or list(families)
    errors = [
        f"[CACHE_FAMILY_NOT_WARMED] cache_warm_families: {deployment} has no key family {name} with a `warm` setting; "
        f"use one or more of {', '.join(families)}"
        for name in wanted
        if name not in families
    ]
    chosen = {name: families[name] for name in wanted if name in families}
    return {"deployment": deployment, "families": chosen, "errors": errors}


def list_nodes(deployment, instances):
    """Return [{host, address, port}] for a deployment's Redis instances, as other hosts connect to them."""
    return [{"host": host, **each["at"]} for host, each in instances.items() if each["deployment"] == deployment]
