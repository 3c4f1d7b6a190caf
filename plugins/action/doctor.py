"""Evaluate the evidence from all hosts, print the findings, and optionally write them as JSON. Contacts no host."""

import json
import os
import shlex
import time

from ..plugin_utils.common import hostvars
from ..plugin_utils.common.action import ReportingAction, write_report
from ..plugin_utils.doctor import checks, report
from ..plugin_utils.model.doctor import Doctor


class ActionModule(ReportingAction):
    """Evaluates the doctor_probe results of all hosts (register __doctor_probe_result) and reports problems.

    Options: `thresholds`, and `json`, the optional path of a JSON report file.
    """

    _requires_connection = False

    def execute(self, args, task_vars):
        hosts = task_vars["ansible_play_hosts_all"]
        doctor = Doctor(hostvars.resolve_host_variables(self._templar, task_vars, "doctor"))
        want = {
            "inventory": _format_inventory_options(task_vars),
            **doctor.topology,
            "limits": args["thresholds"],
            "hosts": {host: doctor.describe_expected_host_services(host) for host in hosts},
        }
        evidence = {
            host: _extract_host_diagnostics(doctor.get_registered_result("__doctor_probe_result", host))
            for host in hosts
        }
        findings = checks.collect_findings(want, evidence)
        if args["json"]:
            when = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())
            document = report.build_json_report(findings, evidence, when)
            write_report(os.path.expanduser(args["json"]), json.dumps(document, indent=2) + "\n")
        return {
            "changed": False,
            "counts": report.count_by_severity(findings),
            "summary": report.format_summary(findings, evidence),
            "report": report.format_report(findings, evidence),
        }


def _extract_host_diagnostics(result):
    """Return a host's diagnostic data from its doctor_probe result, or {state, why} if the probe failed.

    The data gains the key `clock`: the minimum and maximum seconds by which the host's clock may be ahead of the
    controller's.
    """
    if "evidence" not in result:
        state = "unreachable" if result.get("unreachable") else "failed"
        message = str(result.get("msg") or "the host was not probed").strip().removeprefix("Task failed: ")
        return {"state": state, "why": message.splitlines()[0][:300]}
    evidence = dict(result["evidence"])
    clock = evidence["machine"]["clock"]
    evidence["clock"] = {"least": clock["ended"] - result["received"], "most": clock["begun"] - result["sent"]}
    return evidence


def _format_inventory_options(task_vars):
    """Return this run's `-i INVENTORY` options, for use in suggested fix commands."""
    sources = task_vars.get("ansible_inventory_sources") or []
    short = [min(source, os.path.relpath(source), key=len) for source in sources]
    return " ".join(f"-i {shlex.quote(source)}" for source in short)
