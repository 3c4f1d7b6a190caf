"""Run a module that meta/runtime.yml routes here, and print its steps."""

from ..plugin_utils.common.action import ReportingAction


class ActionModule(ReportingAction):
    pass
