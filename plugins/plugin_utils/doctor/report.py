"""Format the doctor's findings as text and as JSON. Pure."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass

from ...module_utils.host.findings import Severity
from ...module_utils.host.formatting import format_count
from .diagnosis import Details, DoctorFinding, HostEvidence

VERSION = 2


@dataclass(frozen=True)
class JsonFinding:
    id: str
    severity: Severity
    host: str
    deployment: str
    message: str
    evidence: Details
    fix: str


@dataclass(frozen=True)
class JsonReport:
    """The document that docs/diagnosis/doctor.md describes."""

    version: int
    time: str
    hosts: dict[str, str]
    counts: dict[str, int]
    findings: list[JsonFinding]


def count_by_severity(findings: Sequence[DoctorFinding]) -> dict[str, int]:
    return {severity.value: sum(each.severity is severity for each in findings) for severity in Severity}


def format_summary(findings: Sequence[DoctorFinding], evidence: Mapping[str, HostEvidence]) -> str:
    """Return one line with the numbers of hosts and findings."""
    states = [each.state for each in evidence.values()]
    exceptions = {
        "not responding": states.count("unreachable") + states.count("failed"),
        "with an unsafe path": states.count("refused"),
    }
    hosts = [f"{format_count(len(states), 'host')} checked", *(f"{n} {text}" for text, n in exceptions.items() if n)]
    totals = count_by_severity(findings)
    parts = [f"{totals['critical']} critical", *(format_count(totals[each], each) for each in ("warning", "note"))]
    return f"{', '.join(hosts)}: {', '.join(parts) if findings else 'no problems found'}."


def format_report(findings: Sequence[DoctorFinding], evidence: Mapping[str, HostEvidence]) -> list[str]:
    """Return the lines of the text report, with the findings grouped by severity and host."""
    output = [format_summary(findings, evidence)]
    for severity in Severity:
        selected = [each for each in findings if each.severity is severity]
        output += ["", severity.name] if selected else []
        for host in dict.fromkeys(each.subject for each in selected):
            of_host = [each for each in selected if each.subject == host]
            deployment = next((each.deployment for each in of_host if each.deployment), "")
            output.append(f"  {host}{f' ({deployment})' if deployment else ''}")
            output += [line for each in of_host for line in _format_finding(each)]
    return output


def _format_finding(finding: DoctorFinding) -> Iterator[str]:
    yield f"    {finding.code}: {finding.problem}"
    for label, value in finding.evidence.items():
        if isinstance(value, list):
            yield f"      {label}:"
            yield from (f"        {line}" for line in value)
        else:
            yield f"      {label}: {value}"
    if finding.remedy:
        yield f"      fix: {finding.remedy}"


def build_json_report(findings: Sequence[DoctorFinding], evidence: Mapping[str, HostEvidence], when: str) -> JsonReport:
    """`when` is an ISO 8601 timestamp."""
    return JsonReport(
        version=VERSION,
        time=when,
        hosts={host: each.state for host, each in evidence.items()},
        counts=count_by_severity(findings),
        findings=[
            JsonFinding(
                each.code, each.severity, each.subject, each.deployment, each.problem, each.evidence, each.remedy
            )
            for each in findings
        ],
    )
