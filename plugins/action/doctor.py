"""Evaluate the evidence from all hosts, print the findings, and optionally write them as JSON. Contacts no host."""

from __future__ import annotations

import json
import os
import shlex
import time

from ..module_utils.host import records
from ..plugin_utils.ansible_compat import TaskData, Variables
from ..plugin_utils.common import hostvars
from ..plugin_utils.common.action import ReportingAction, write_report
from ..plugin_utils.doctor import checks, report, variables
from ..plugin_utils.model.doctor import Doctor


class ActionModule(ReportingAction):
    """Evaluates the doctor_probe results of all hosts. The module of the same name documents the options."""

    _requires_connection = False

    def execute(self, args: TaskData, task_vars: Variables) -> TaskData:
        doctor = Doctor(hostvars.resolve_host_variables(self._templar, task_vars, "doctor"))
        case = doctor.build_diagnosis(_format_inventory_options(task_vars), variables.load_limits(args["thresholds"]))
        findings = checks.collect_findings(case)
        if args["json"]:
            when = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())
            document = records.dump(report.build_json_report(findings, case.evidence, when))
            write_report(os.path.expanduser(args["json"]), json.dumps(document, indent=2) + "\n")
        return {
            "changed": False,
            "counts": report.count_by_severity(findings),
            "summary": report.format_summary(findings, case.evidence),
            "report": report.format_report(findings, case.evidence),
        }


def _format_inventory_options(task_vars: Variables) -> str:
    """Return this run's `-i INVENTORY` options, for use in suggested fix commands."""
    sources = task_vars.get("ansible_inventory_sources") or []
    short = [min(source, os.path.relpath(source), key=len) for source in sources]
    return " ".join(f"-i {shlex.quote(source)}" for source in short)
