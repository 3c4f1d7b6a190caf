"""Run the module of the same name until cache warming finishes, and print its progress."""

from __future__ import annotations

from ansible.module_utils.parsing.convert_bool import boolean

from ..module_utils.cache.policy import Family
from ..module_utils.cache.warm.job import sample_data_files
from ..module_utils.host import records
from ..plugin_utils.ansible_compat import TaskData, Variables
from ..plugin_utils.common.polling import PollingAction


class ActionModule(PollingAction):
    """Runs the cache_warm module repeatedly until cache warming finishes.

    Takes the module's options, which may also be nested in `request`. The host already has copies of the source files.
    """

    def execute(self, args: TaskData, task_vars: Variables) -> TaskData:
        args = {**args.pop("request", {}), **args}
        if self._task.check_mode and not boolean(args.get("stop", False)):
            # In check mode, send only the row count and the first keys to the host.
            args["samples"] = records.dump(sample_data_files(records.load(dict[str, Family], args["families"])))
        return super().execute(args, task_vars)
