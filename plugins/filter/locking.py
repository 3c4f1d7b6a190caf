"""Filters for the deployment lock."""

from ansible_collections.cistern.core.plugins.plugin_utils.common.locking import lock_candidates


class FilterModule:
    def filters(self):
        return {"lock_candidates": lock_candidates}
