"""Run the module of the same name and print its steps."""

from ansible_collections.cistern.core.plugins.plugin_utils.common.action import ReportingAction


class ActionModule(ReportingAction):
    pass
