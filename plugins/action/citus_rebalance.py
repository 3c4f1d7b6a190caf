"""Run the module of the same name until the shards have moved, and print its progress."""

from ..plugin_utils.common.polling import PollingAction


class ActionModule(PollingAction):
    """Runs the citus_rebalance module repeatedly until all shard moves have finished."""
