"""Run the module of the same name until the cluster matches the inventory, and print slot migration progress."""

import dataclasses

from ..module_utils.redis.cluster.spec import ClusterOptions, ClusterSpec
from ..plugin_utils.ansible_compat import TaskData, Variables
from ..plugin_utils.common.polling import PollingAction


class ActionModule(PollingAction):
    """Runs the redis_cluster module repeatedly until the cluster matches the inventory.

    Takes the module's options; `cluster` is a deployment as redis_check returns it.
    """

    DEFAULT_TIMEOUT_SECONDS = ClusterOptions.timeout

    def execute(self, args: TaskData, task_vars: Variables) -> TaskData:
        names = {field.name for field in dataclasses.fields(ClusterSpec)}
        cluster = {key: value for key, value in args["cluster"].items() if key in names}
        return super().execute({**args, "cluster": cluster}, task_vars)
