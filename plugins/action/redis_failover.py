"""Validate a switchover request, then run the module of the same name."""

from collections.abc import Iterator

from ..module_utils.host import records
from ..module_utils.host.findings import Finding
from ..module_utils.redis import modes
from ..plugin_utils.ansible_compat import TaskData, Variables
from ..plugin_utils.common.action import ReportingAction
from ..plugin_utils.redis.deployments import Deployment, Deployments
from ..plugin_utils.redis.target_checks import validate_target_deployment


class ActionModule(ReportingAction):
    """Validates a switchover request and runs the redis_failover module.

    Takes the module's options, except that `deployment` is a key of the dictionary `deployments`.
    """

    _requires_connection = False

    def execute(self, args: TaskData, task_vars: Variables) -> TaskData:
        deployments = records.load(dict[str, Deployment], args.pop("deployments"))
        for error in validate_switchover_request(deployments, args["deployment"], args["to"]):
            return {"failed": True, "msg": f"{error}. No host was touched."}
        deployment = deployments[args["deployment"]]
        args["deployment"] = records.dump(deployment.for_module())
        args["machines"] = {node.host: node.machine for node in deployment.cluster_nodes}
        return self._execute_module(module_args=args, task_vars=task_vars)


def validate_switchover_request(deployments: Deployments, name: str, to: str) -> Iterator[Finding]:
    errors = list(validate_target_deployment(name, deployments, modes=modes.LINKED))
    yield from errors
    if errors:
        return
    hosts = deployments[name].instance_hosts
    if not to and deployments[name].traits.has_slots:
        yield Finding(
            "VAR_MISSING",
            f"is required, because {name} has one primary per shard",
            "Set it to the replica to promote",
            subject="redis_failover_to",
        )
    if to and to not in hosts:
        yield Finding(
            "SWITCHOVER_UNKNOWN_TARGET",
            f"{to} is not a host of {name}",
            f"Use one of {', '.join(hosts)}, or omit it to promote the best replica",
            subject="redis_failover_to",
        )
