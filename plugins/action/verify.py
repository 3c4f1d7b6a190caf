"""Run the testinfra checks of a host over Ansible's connection to it."""

from __future__ import annotations

import os
import shlex

from ansible.plugins.action import ActionBase

from ..module_utils.host.findings import Finding
from ..module_utils.host.quoting import escape_unprintable
from ..plugin_utils.ansible_compat import TaskData, Variables
from ..plugin_utils.common import hostvars
from ..plugin_utils.common.action import ReportingAction
from ..plugin_utils.model.verify import describe_target
from ..plugin_utils.verify import runner


class ActionModule(ReportingAction):
    """The module of the same name documents the options."""

    def execute(self, args: TaskData, task_vars: Variables) -> TaskData:
        variables = hostvars.resolve_host_variables(self._templar, task_vars, "verify")
        session = runner.Session(describe_target(variables), self._run_command)
        options = shlex.split(args["pytest_args"]) or ["--quiet"]
        if args["junit_dir"]:
            path = os.path.join(args["junit_dir"], f"{variables.name}.xml")
            options += [f"--junit-xml={path}", f"--junit-prefix={variables.name}"]
        code, output = runner.run_checks(session, options)
        lines = [escape_unprintable(line) for line in output.splitlines() if line.strip()]
        if self._may_print:
            self._display.display("\n".join(f"  {variables.name}: {line}" for line in lines))
        if session.failed:
            problem = Finding("VERIFY_CHECK_FAILED", f"These checks failed: {', '.join(session.failed)}")
        elif code or not session.passed:
            problem = Finding(
                "VERIFY_INCOMPLETE",
                f"pytest exited with {code} after {len(session.passed)} checks",
                "Read its output above, and check verify_pytest_args",
            )
        else:
            return {"changed": False, "passed": session.passed}
        return {"failed": True, "msg": str(problem)}

    def _run_command(self, command: str, data: bytes) -> tuple[int, str, str]:
        # Without input, SSH would allocate a terminal, which mixes the two outputs. They are escaped when printed.
        result = ActionBase._low_level_execute_command(self, command, in_data=data or b"\n")
        return result["rc"], result["stdout"], result["stderr"]
