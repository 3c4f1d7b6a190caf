"""Select the deployment to report on, then run the module of the same name on its hosts."""

from ..plugin_utils.cache import deployments
from ..plugin_utils.common.action import ReportingAction


class ActionModule(ReportingAction):
    """Runs the cache_report module on the hosts of the selected deployment, and skips the other hosts.

    Takes `policies` and `instances` from cache_check. `deployment` may be empty if only one has key families.
    """

    def execute(self, args, task_vars):
        policies, instances = args.pop("policies"), args.pop("instances")
        deployment, errors = deployments.select_deployment(args.pop("deployment"), policies)
        for name, minimum in (("rate", 1000), ("sample_seconds", 1)):
            if isinstance(args[name], bool) or not isinstance(args[name], int) or args[name] < minimum:
                errors.append(
                    f"[VAR_OUT_OF_RANGE] cache_report_{name}: must be an integer of at least {minimum}, "
                    f"not {args[name]!r}"
                )
        if errors:
            return {
                "failed": True,
                "msg": "\n".join(["[CACHE_REQUEST_INVALID] No server was queried.", *[f"- {text}" for text in errors]]),
            }
        host = task_vars["inventory_hostname"]
        instance = instances.get(host, {})
        if instance.get("deployment") != deployment:
            return {"changed": False, "skipped": True}
        args.update(
            policy=policies[deployment],
            host=host,
            nodes=deployments.list_nodes(deployment, instances),
            addresses=instance["addresses"],
            port=instance["port"],
        )
        return self._execute_module(module_args=args, task_vars=task_vars)
