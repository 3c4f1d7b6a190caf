"""Validate a switchover request, then run the module of the same name."""

from collections.abc import Iterator

from ..module_utils.host import records
from ..module_utils.host.findings import Finding
from ..module_utils.redis import modes
from ..plugin_utils.ansible_compat import TaskData, Variables
from ..plugin_utils.common.action import ReportingAction
from ..plugin_utils.redis.deployments import Deployment, Deployments
from ..plugin_utils.redis.target_checks import find_target_deployment, validate_target_deployment


class ActionModule(ReportingAction):
    """Validates a switchover request and runs the redis_switchover module.

    Takes the module's options, except that `deployment` is a key of the dictionary `deployments`, or the host
    to demote.
    """

    _requires_connection = False

    def execute(self, args: TaskData, task_vars: Variables) -> TaskData:
        deployments = records.load(dict[str, Deployment], args.pop("deployments"))
        for error in validate_switchover_request(deployments, args["deployment"], args["to"]):
            return {"failed": True, "msg": f"{error}. No host was touched."}
        deployment = find_target_deployment(args["deployment"], deployments) or deployments[args["deployment"]]
        args["demote"] = "" if args["deployment"] in deployments else args["deployment"]
        args["deployment"] = records.dump(deployment.for_module())
        args["machines"] = {node.host: node.machine for node in deployment.cluster_nodes}
        return self._execute_module(module_args=args, task_vars=task_vars)


def validate_switchover_request(deployments: Deployments, target: str, to: str) -> Iterator[Finding]:
    errors = list(validate_target_deployment(target, deployments, hosts=True, modes=modes.LINKED))
    yield from errors
    if errors or not (deployment := find_target_deployment(target, deployments)):
        return
    hosts = [host for host in deployment.instance_hosts if host != target]
    if not to and target == deployment.name and deployment.traits.has_slots:
        yield Finding(
            "VAR_MISSING",
            f"is required, because {target} has one primary per shard",
            "Set it to the replica to promote, or set cistern_target to the primary's host",
            subject="redis_switchover_to",
        )
    if to and to not in hosts:
        yield Finding(
            "SWITCHOVER_UNKNOWN_TARGET",
            f"{to} is not a host of {deployment.name} that could take over",
            f"Use one of {', '.join(hosts)}, or omit it to promote the best replica",
            subject="redis_switchover_to",
        )
