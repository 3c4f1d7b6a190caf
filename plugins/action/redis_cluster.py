"""Run the module of the same name until the cluster matches the inventory, and print slot migration progress."""

from ..plugin_utils.common.polling import PollingAction


class ActionModule(PollingAction):
    """Runs the redis_cluster module repeatedly until the cluster matches the inventory.

    Takes the module's options; `cluster` is a deployment as redis_check returns it.
    """

    DEFAULT_TIMEOUT_SECONDS = 86400
    KEYS = ("name", "nodes", "replicas", "rebalance", "leaving")

    def execute(self, args, task_vars):
        cluster = {key: value for key, value in args["cluster"].items() if key in self.KEYS}
        return super().execute({**args, "cluster": cluster}, task_vars)
