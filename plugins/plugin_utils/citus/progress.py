"""Query the progress of a base backup, restore or crash recovery while another module waits for it."""

from __future__ import annotations

import contextlib

from ansible.errors import AnsibleError

from ...module_utils.citus.health import HealthResult
from ...module_utils.host import records
from ..ansible_compat import Variables
from ..common.action import ReportingAction


class CitusProgressAction(ReportingAction):
    """Prints the work in the data directory `_data_dir`, which execute() sets."""

    _data_dir = ""

    def describe_progress(self, task_vars: Variables) -> str:
        with contextlib.suppress(AnsibleError, records.InvalidRecord):
            if self._data_dir:
                args = {"database": "", "port": 0, "progress_of": self._data_dir}
                reply = self._execute_module("cistern.core.citus_health", args, task_vars=task_vars)
                if work := records.load(HealthResult, reply, ignore_unknown=True).work:
                    return work
        return super().describe_progress(task_vars)
