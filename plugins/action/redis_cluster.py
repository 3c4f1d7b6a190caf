"""Run the module of the same name until the cluster matches the inventory, and print slot migration progress."""

from ..module_utils.redis.cluster.spec import ClusterOptions
from ..plugin_utils.common.polling import PollingAction


class ActionModule(PollingAction):
    DEFAULT_TIMEOUT_SECONDS = ClusterOptions.timeout
