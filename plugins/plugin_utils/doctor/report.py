"""Format the doctor's findings as text and as JSON. Pure."""

from ...module_utils.host.formatting import format_count
from .context import SEVERITIES

VERSION = 2


def count_by_severity(findings):
    return {severity: sum(each.severity == severity for each in findings) for severity in SEVERITIES}


def format_summary(findings, evidence):
    """Return one line with the numbers of hosts and findings."""
    unresponsive = [host for host, state in evidence.items() if "state" in state]
    hosts = f"{format_count(len(evidence), 'host')} checked"
    totals = count_by_severity(findings)
    parts = [f"{totals['critical']} critical", *[format_count(totals[each], each) for each in SEVERITIES[1:]]]
    total = ", ".join(parts) if findings else "no problems found"
    return f"{hosts}{f', {len(unresponsive)} not responding' if unresponsive else ''}: {total}."


def format_report(findings, evidence):
    """Return the lines of the doctor playbook's text report, with the findings grouped by severity and host."""
    output = [format_summary(findings, evidence)]
    for severity in SEVERITIES:
        severity_findings = [each for each in findings if each.severity == severity]
        output += ["", severity.upper()] if severity_findings else []
        for host in dict.fromkeys(each.host for each in severity_findings):
            host_findings = [each for each in severity_findings if each.host == host]
            deployment = next((each.deployment for each in host_findings if each.deployment), "")
            output.append(f"  {host}{f' ({deployment})' if deployment else ''}")
            for each in host_findings:
                output += _format_finding(each)
    return output


def _format_finding(each):
    yield f"    {each.id}: {each.message}"
    for name, value in each.evidence.items():
        if isinstance(value, list):
            yield f"      {name}:"
            yield from (f"        {line}" for line in value)
        else:
            yield f"      {name}: {value}"
    if each.fix:
        yield f"      fix: {each.fix}"


def build_json_report(findings, evidence, when):
    """Return the doctor's findings as a dictionary for the JSON report. `when` is an ISO 8601 timestamp."""
    return {
        "version": VERSION,
        "time": when,
        "hosts": {host: state.get("state", "inspected") for host, state in evidence.items()},
        "counts": count_by_severity(findings),
        "findings": [each._asdict() for each in findings],
    }
