"""Run the module of the same name until the shards have moved, and print its progress."""

from ..plugin_utils.ansible_compat import TaskData, Variables
from ..plugin_utils.common.polling import PollingAction


class ActionModule(PollingAction):
    """Runs the citus_node module repeatedly until all shard moves have finished.

    The module's options that describe the cluster are nested in the dictionary `cluster`.
    """

    def poll_until_done(self, args: TaskData, task_vars: Variables) -> TaskData:
        return super().poll_until_done({**args.pop("cluster", {}), **args}, task_vars)
