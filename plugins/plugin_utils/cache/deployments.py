"""Which deployment a verb of the cache means, and its instances."""

from ansible_collections.cistern.core.plugins.module_utils.host.spelling import did_you_mean
from ansible_collections.cistern.core.plugins.plugin_utils.cache.policy import select_warmed


def request(variable, name, policies):
    """Return (deployment, errors): the one that is named, or the only one that has families."""
    if name in policies:
        return name, []
    if name:
        return None, [
            f"[CACHE_DEPLOYMENT_UNKNOWN] {variable}: no deployment {name} has key families; "
            f"write one of {', '.join(policies)}"
        ]
    if len(policies) == 1:
        return next(iter(policies)), []
    if not policies:
        return None, ["[CACHE_NO_FAMILIES] no deployment of the inventory has key families"]
    first = next(iter(policies))
    known = ", ".join(policies)
    return None, [
        f"[CACHE_DEPLOYMENT_REQUIRED] {variable}: several have key families; name one, "
        f"such as -e {variable}={first} ({known})"
    ]


def resolve_warm_request(policies, deployment, names):
    """Return {deployment, families, errors} for cache_warm and the comma-separated cache_warm_families."""
    known = {name: select_warmed(policy["families"]) for name, policy in policies.items()}
    known = {name: families for name, families in known.items() if families}
    deployment = deployment or (next(iter(known)) if len(known) == 1 else "")
    if deployment not in known:
        if not known:
            text = (
                "[CACHE_WARM_NOT_CONFIGURED] No deployment has a family with `warm`; "
                "write how one is filled into cache_families"
            )
        elif deployment:
            text = (
                f"[CACHE_DEPLOYMENT_NOT_WARMED] cache_warm: {deployment} has no family with "
                f"`warm`{did_you_mean(deployment, known)}"
            )
        else:
            text = (
                f"[CACHE_DEPLOYMENT_REQUIRED] cache_warm: is missing; write the deployment, one of {', '.join(known)}"
            )
        return {"deployment": "", "families": {}, "errors": [text]}
    families = known[deployment]
    wanted = [name.strip() for name in str(names).split(",") if name.strip()] or list(families)
    errors = [
        f"[CACHE_FAMILY_NOT_WARMED] cache_warm_families: {deployment} does not warm {name}; "
        f"write one or more of {', '.join(families)}"
        for name in wanted
        if name not in families
    ]
    chosen = {name: families[name] for name in wanted if name in families}
    return {"deployment": deployment, "families": chosen, "errors": errors}


def nodes(deployment, instances):
    """Return {host, address, port} of its instances, where the others reach them."""
    return [{"host": host, **each["at"]} for host, each in instances.items() if each["deployment"] == deployment]
