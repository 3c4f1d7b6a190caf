"""The base class of the action plugins that print a module's steps, notes and report."""

import os

from ansible import constants
from ansible.plugins.action import ActionBase
from ansible_collections.cistern.core.plugins.module_utils.host import fs

# The registers that contain a host's result of the observe module.
OBSERVATIONS = ("__observed", "__redis_observed", "__redis_sentinel_observed", "__citus_observed")


def select_unreported_notices(notes, task_vars):
    """Return the messages in `notes` that earlier tasks have not already shown for this host."""
    parts = [part for name in OBSERVATIONS for part in task_vars.get(name, {}).values() if isinstance(part, dict)]
    reported = {note for part in parts for note in part.get("notes", [])}
    return [note for note in notes if note not in reported]


def format_task_result_lines(host, result):
    """Return the output lines for a module result: its changes, pending restarts, notes and report."""
    notes = [f"note: {note}" for note in result.get("notes", [])]
    lines = [f"  {host}: {line}" for line in [*result.get("steps", []), *result.get("pending", []), *notes]]
    return lines + list(result.get("report", []))


def write_report(path: str, text: str, mode: int = 0o644) -> None:
    """Atomically replace a file on the controller, where the operator's links to directories are trusted."""
    directory, name = os.path.split(path)
    fs.write_text(os.path.join(os.path.realpath(directory), name), text, mode, "backslashreplace")


class ReportingAction(ActionBase):
    """Runs the module of the same name and prints its steps and notes, which Ansible's default callback omits.

    Subclasses override execute().
    """

    def run(self, tmp=None, task_vars=None):
        super().run(tmp, task_vars)
        result = self.execute(dict(self._task.args), task_vars)
        if result.get("notes"):
            result["notes"] = select_unreported_notices(result["notes"], task_vars)
        callback = constants.DEFAULT_STDOUT_CALLBACK
        # Our callback prints the lines below the host's status. Lines would corrupt the output of a JSON callback.
        if callback != "cistern.core.steps" and "json" not in callback and not self._task.no_log:
            for line in format_task_result_lines(task_vars["inventory_hostname"], result):
                self._display.display(line)
        return result

    def execute(self, args, task_vars):
        return self._execute_module(module_args=args, task_vars=task_vars)
