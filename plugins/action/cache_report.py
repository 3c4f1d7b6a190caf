"""Find the deployment that is meant, then run the module of the same name on the hosts of it."""

from ansible_collections.cistern.core.plugins.plugin_utils.cache import deployments as cache_members
from ansible_collections.cistern.core.plugins.plugin_utils.common.action import ReportingAction


class ActionModule(ReportingAction):
    """`policies` and `instances` are those of cache_check; `deployment` may be empty where one alone has families.

    Returns also `deployment` and `policy`, for the pages.
    """

    def execute(self, args, task_vars):
        policies, instances = args.pop("policies"), args.pop("instances")
        deployment, errors = cache_members.request("cache_report", args.pop("deployment"), policies)
        for name, least in (("rate", 1000), ("seconds", 1)):
            if isinstance(args[name], bool) or not isinstance(args[name], int) or args[name] < least:
                errors.append(
                    f"[VAR_OUT_OF_RANGE] cache_report_{name}: must be a whole number of at least {least}, "
                    f"not {args[name]!r}"
                )
        if errors:
            return {
                "failed": True,
                "msg": "\n".join(["[CACHE_REQUEST_INVALID] No server was asked.", *[f"- {text}" for text in errors]]),
            }
        host = task_vars["inventory_hostname"]
        instance = instances.get(host, {})
        if instance.get("deployment") != deployment:
            return {"changed": False, "skipped": True}
        args.update(
            policy=policies[deployment],
            host=host,
            nodes=cache_members.nodes(deployment, instances),
            addresses=instance["addresses"],
            port=instance["port"],
        )
        return self._execute_module(module_args=args, task_vars=task_vars)
