"""Run a module that meta/runtime.yml routes here, and print nothing."""

from ..plugin_utils.common.action import Action


class ActionModule(Action):
    pass
