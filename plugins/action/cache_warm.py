"""Run the module of the same name until cache warming finishes, and print its progress."""

from ansible.module_utils.parsing.convert_bool import boolean

from ..module_utils.cache.warm import sources
from ..module_utils.cache.warm.job import build_keys_for_first_rows
from ..plugin_utils.common.polling import PollingAction


class ActionModule(PollingAction):
    """Runs the cache_warm module repeatedly until cache warming finishes.

    Takes the module's options. `files` is {family: path on the controller}; the host already has copies.
    """

    def execute(self, args, task_vars):
        if self._task.check_mode and not boolean(args.get("stop", False)):
            # In check mode, send only the row count and the first keys to the host.
            args["samples"] = {
                name: _sample_warming_data_file(args["families"][name], path) for name, path in args["files"].items()
            }
        return super().execute(args, task_vars)


def _sample_warming_data_file(family, path):
    source = sources.File(path)
    return {"rows": source.count_rows()[0], "keys": [key.decode() for key in build_keys_for_first_rows(source, family)]}
