"""The base classes of the action plugins. They escape what a host returns, and print its steps, notes and report."""

import json
import os
import re

from ansible import constants
from ansible.plugins.action import ActionBase

from ...module_utils.host import fs
from ...module_utils.host.quoting import escape_unprintable

# The registers that contain a host's result of the observe module.
OBSERVATIONS = ("__observed", "__redis_observed", "__redis_sentinel_observed", "__citus_observed")
# Characters that control a terminal or change the direction of the text, apart from tabs and line ends.
_CONTROL = re.compile("[\0-\x08\x0b-\x1f\x7f-\x9f\u2028-\u202e\u2066-\u2069]")
_JSON_ESCAPE = re.compile(r"\\(?:u[0-9a-fA-F]{4}|r(?!\\n)|[\\bf])")


def escape_module_output(text: str) -> str:
    r"""Return a module's JSON output with each control character replaced by visible text, such as \x1b."""

    def escape(character, default):
        return json.dumps(escape_unprintable(character))[1:-1] if _CONTROL.match(character) else default

    text = _JSON_ESCAPE.sub(lambda found: escape(json.loads(f'"{found[0]}"'), found[0]), text)
    # With a terminal, SSH ends each line with CR LF.
    return _CONTROL.sub(lambda found: escape(found[0], ""), text.replace("\r\n", "\n"))


def select_unreported_notices(notes, task_vars):
    """Return the messages in `notes` that earlier tasks have not already shown for this host."""
    parts = [part for name in OBSERVATIONS for part in task_vars.get(name, {}).values() if isinstance(part, dict)]
    reported = {note for part in parts for note in part.get("notes", [])}
    return [note for note in notes if note not in reported]


def format_task_result_lines(host, result):
    """Return the output lines for a module result: its changes, pending restarts, notes and report."""
    notes = [f"note: {note}" for note in result.get("notes", [])]
    lines = [f"  {host}: {line}" for line in [*result.get("steps", []), *result.get("pending", []), *notes]]
    return [escape_unprintable(line) for line in [*lines, *result.get("report", [])]]


def write_report(path: str, text: str, mode: int = 0o644) -> None:
    """Atomically replace a file on the controller, where the operator's links to directories are trusted."""
    directory, name = os.path.split(path)
    fs.write_text(os.path.join(os.path.realpath(directory), name), text, mode, "backslashreplace")


class Action(ActionBase):
    """The base of every action. Runs the module of the same name, unless a subclass overrides execute().

    Results contain names and log lines that clients of a server have chosen, and Ansible prints errors, warnings and
    diffs unchanged. So control characters are escaped before Ansible parses the result.
    """

    def run(self, tmp=None, task_vars=None):
        super().run(tmp, task_vars)
        return self.execute(dict(self._task.args), task_vars)

    def execute(self, args, task_vars):
        return self._execute_module(module_args=args, task_vars=task_vars)

    def _low_level_execute_command(self, *args, **kwargs):
        result = super()._low_level_execute_command(*args, **kwargs)
        return {**result, **{name: escape_module_output(result[name]) for name in ("stdout", "stderr")}}


class ReportingAction(Action):
    """Runs the module of the same name and prints its steps and notes, which Ansible's default callback omits.

    Subclasses override execute().
    """

    def run(self, tmp=None, task_vars=None):
        result = super().run(tmp, task_vars)
        if result.get("notes"):
            result["notes"] = select_unreported_notices(result["notes"], task_vars)
        callback = constants.DEFAULT_STDOUT_CALLBACK
        # Our callback prints the lines below the host's status. Lines would corrupt the output of a JSON callback.
        if callback != "cistern.core.steps" and "json" not in callback and not self._task.no_log:
            for line in format_task_result_lines(task_vars["inventory_hostname"], result):
                self._display.display(line)
        return result
