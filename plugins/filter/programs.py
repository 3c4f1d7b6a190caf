"""The filters of the programs that run on hosts by themselves."""

from ansible_collections.cistern.core.plugins.plugin_utils.common.model import program_files, program_release


class FilterModule:
    def filters(self):
        return {"program_files": program_files, "program_release": program_release}
