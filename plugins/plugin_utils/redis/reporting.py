"""Attribute the findings of the validation to hosts, so that a problem that several hosts share is reported once."""

from __future__ import annotations

import dataclasses
from collections.abc import Collection, Iterable

from ...module_utils.host.findings import Finding
from ..common.validation import name_hosts


def affect(finding: Finding, hosts: Iterable[str]) -> Finding:
    """Return a finding that applies to these inventory hosts."""
    return dataclasses.replace(finding, values={**finding.values, "hosts": list(hosts)})


def merge_hosts(findings: Iterable[Finding], all_hosts: Collection[str]) -> list[Finding]:
    """Merge the results of affect() that differ only in their hosts. The text lists the hosts unless all have it."""
    merged: dict[Finding, dict[str, None]] = {}
    for finding in findings:
        hosts = finding.values.get("hosts")
        key = Finding(finding.code, finding.problem, finding.remedy, finding.subject, finding.severity)
        merged.setdefault(key, {}).update(dict.fromkeys(hosts if isinstance(hosts, list) else ()))
    return [affect(_append_hosts(finding, hosts, all_hosts), hosts) for finding, hosts in merged.items()]


def _append_hosts(finding: Finding, hosts: Collection[str], all_hosts: Collection[str]) -> Finding:
    if not hosts or (len(all_hosts) > 1 and all(name in hosts for name in all_hosts)):
        return finding
    return name_hosts(finding, hosts)
