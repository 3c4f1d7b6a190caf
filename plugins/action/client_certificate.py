"""Run the module of the same name."""

from ansible_collections.cistern.core.plugins.plugin_utils.common.action import Action


class ActionModule(Action):
    pass
