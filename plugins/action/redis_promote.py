"""Run the module of the same name."""

from ..plugin_utils.common.action import ReportingAction


class ActionModule(ReportingAction):
    pass
