"""Resolve an invalidation request to a deployment and key patterns, then run the module of the same name."""

from ..plugin_utils.cache import invalidation
from ..plugin_utils.common.action import ReportingAction


class ActionModule(ReportingAction):
    """Deletes the cache keys that the run's variables select by event, key family or flush.

    Takes `policies` and `instances` from cache_check.

    Contacts only the hosts of the selected deployment, and only if the whole request is valid.
    """

    def execute(self, args, task_vars):
        policies, instances = args.pop("policies"), args.pop("instances")
        arguments = invalidation.list_event_arguments(policies)
        variables = {name: self._read_variable(name, task_vars) for name in {*invalidation.VARIABLES, *arguments}}
        request, errors = invalidation.resolve_key_patterns_to_delete(variables, policies)
        if errors:
            return {
                "failed": True,
                "msg": "\n".join(["[CACHE_REQUEST_INVALID] No keys were deleted.", *[f"- {text}" for text in errors]]),
            }
        instance = instances.get(task_vars["inventory_hostname"], {})
        if instance.get("deployment") != request["deployment"]:
            return {"changed": False, "skipped": True, "role": "", "dropped": {}}
        args.update(
            targets=request["targets"], flush=request["flush"], addresses=instance["addresses"], port=instance["port"]
        )
        return self._execute_module(module_args=args, task_vars=task_vars)

    def _read_variable(self, name, task_vars):
        return self._templar.template(task_vars[name]) if name in task_vars else None
