"""Run the module of the same name."""

from ..plugin_utils.common.action import Action


class ActionModule(Action):
    pass
