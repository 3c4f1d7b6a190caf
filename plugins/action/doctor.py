"""Evaluate the evidence from all hosts, print the findings, and optionally write them as JSON. Contacts no host."""

from __future__ import annotations

import contextlib
import json
import os
import shlex
import time
from collections.abc import Mapping, Sequence

from ansible import context

from ..module_utils.host import fs, records
from ..plugin_utils.ansible_compat import TaskData, Variables
from ..plugin_utils.common import hostvars
from ..plugin_utils.common.action import ReportingAction, write_report
from ..plugin_utils.doctor import checks, report, variables
from ..plugin_utils.doctor.diagnosis import DoctorFinding, HostEvidence
from ..plugin_utils.model.doctor import Doctor

# Extra variables are not repeated, because they may contain secrets.
LOGIN_OPTIONS = {
    "remote_user": "-u",
    "private_key_file": "--private-key",
    "ask_pass": "--ask-pass",
    "become_ask_pass": "--ask-become-pass",
    "ask_vault_pass": "--ask-vault-pass",
    "vault_password_files": "--vault-password-file",
    "vault_ids": "--vault-id",
}


class ActionModule(ReportingAction):
    """Evaluates the doctor_probe results of all hosts. The module of the same name documents the options."""

    _requires_connection = False

    def execute(self, args: TaskData, task_vars: Variables) -> TaskData:
        # This fails if a host has replaced doctor_json with a fact, so it must precede every write.
        host = hostvars.resolve_host_variables(self._templar, task_vars, "doctor")
        if args.get("incomplete"):
            finding = checks.describe_incomplete_run(list_errors(task_vars.get("ansible_failed_result") or {}))
            # The validation reports an unusable path.
            with contextlib.suppress(OSError, fs.UnsafePath):
                write_json(args["json"], [finding], {})
            return {"changed": False}
        doctor = Doctor(host)
        options = format_run_options(task_vars.get("ansible_inventory_sources") or [], context.CLIARGS)
        case = doctor.build_diagnosis(options, variables.load_limits(doctor["doctor_thresholds"]))
        findings = checks.collect_findings(case)
        write_json(args["json"], findings, case.evidence)
        return {
            "changed": False,
            "counts": report.count_by_severity(findings),
            "summary": report.format_summary(findings, case.evidence),
            "report": report.format_report(findings, case.evidence),
        }


def write_json(path: object, findings: Sequence[DoctorFinding], evidence: Mapping[str, HostEvidence]) -> None:
    if path and isinstance(path, str):
        when = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())
        document = records.dump(report.build_json_report(findings, evidence, when))
        write_report(os.path.expanduser(path), json.dumps(document, indent=2) + "\n")


def list_errors(result: Variables) -> list[str]:
    """Return the messages in the result of a failed task."""
    errors = [text for texts in result.get("validation_errors", {}).values() for text in texts]
    return errors or ([str(result["msg"])] if result.get("msg") else [])


def format_run_options(inventories: Sequence[str], given: Variables) -> str:
    """Return the options that a suggested command needs to reach the same hosts. `given` is the parsed command line."""
    words = [word for source in inventories for word in ("-i", min(source, os.path.relpath(source), key=len))]
    for name, option in LOGIN_OPTIONS.items():
        value = given.get(name) or ()
        if value is True:
            words.append(option)
        else:
            words += [word for each in ([value] if isinstance(value, str) else value) for word in (option, each)]
    return shlex.join(words)
