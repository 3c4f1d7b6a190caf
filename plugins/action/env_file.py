"""Run the module of the same name, and print its steps."""

from ..plugin_utils.common.action import ReportingAction


class ActionModule(ReportingAction):
    pass
