"""Validate a switchover request, then run the module of the same name."""

from ..module_utils.redis import modes
from ..plugin_utils.common.action import ReportingAction
from ..plugin_utils.redis import deployments as redis_deployments

KEYS = ("name", "monitor", "mode", "initial", "nodes", "sentinels")


class ActionModule(ReportingAction):
    """Validates a switchover request and runs the redis_failover module.

    Takes the module's options, except that `deployment` is a key of the dictionary `deployments`.
    """

    _requires_connection = False

    def execute(self, args, task_vars):
        deployments, name, to = args.pop("deployments"), args["deployment"], args["to"]
        for text in validate_switchover_request(deployments, name, to):
            return {"failed": True, "msg": f"{text}. No host was touched."}
        args["deployment"] = {key: deployments[name][key] for key in KEYS}
        return self._execute_module(module_args=args, task_vars=task_vars)


def validate_switchover_request(deployments, name, to):
    """Yield the errors in a switchover request."""
    errors = list(redis_deployments.validate_target_deployment(name, deployments, modes=modes.LINKED))
    yield from errors
    if errors:
        return
    hosts = [node["host"] for node in deployments[name]["nodes"]]
    if not to and modes.get_deployment_mode(deployments[name]).has_slots:
        yield (
            f"[VAR_MISSING] redis_failover_to: is required, because {name} has one primary per shard. Set it to the "
            "replica to promote"
        )
    if to and to not in hosts:
        yield (
            f"[SWITCHOVER_UNKNOWN_TARGET] redis_failover_to: {to} is not a host of {name}. Use one of "
            f"{', '.join(hosts)}, or omit it to promote the best replica"
        )
