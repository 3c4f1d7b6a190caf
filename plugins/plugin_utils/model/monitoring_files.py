"""The files on the controller for a Prometheus and a Grafana that Cistern does not manage. None contains a secret."""

from __future__ import annotations

import dataclasses
import json
from collections.abc import Iterator
from pathlib import Path

import yaml
from ansible.plugins.action import ActionBase

from ...module_utils.host import records
from ..ansible_compat import Variables
from ..common.hostvars import HostVariables
from ..common.rendering import render_file_templates
from ..monitoring import external, scope
from ..monitoring.services import PrometheusCheck
from ..monitoring.spec import read_settings
from .monitoring import JOBS, SHIPPED, describe_expected_values, link_runbooks, read_citus_cas


def find_changes(
    action: ActionBase, task_vars: Variables, variables: HostVariables, check: PrometheusCheck
) -> dict[Path, str]:
    """Return the new content of each file that is missing or outdated."""
    directory = external.find_directory(read_settings(variables))
    files = {directory / name: text for name, text in _render_files(action, task_vars, variables, check)}
    return {path: text for path, text in files.items() if external.read_file(path) != text}


def _render_files(
    action: ActionBase, task_vars: Variables, variables: HostVariables, check: PrometheusCheck
) -> Iterator[tuple[str, str]]:
    """Yield (relative path, content). Jobs without targets are included, so no file ever has to be deleted."""
    settings = read_settings(variables)
    environment = str(settings.environment)
    authorities = read_citus_cas(variables.inventory) if "patroni" in check.targets else ""
    values = {
        **describe_expected_values(check, settings),
        # Prometheus rejects a job whose CA file is missing.
        "jobs": [job for job in JOBS if authorities or job != "patroni"],
        "external_name": scope.format_name(environment),
    }
    templates = [
        {"template": name, "vars": records.dump(values)}
        for name in ("external/scrape_configs.yml.j2", "etc/prometheus/rules/thresholds.yml.j2")
    ]
    jobs, thresholds = (each["content"] for each in render_file_templates(action, task_vars, templates, "monitoring"))
    # This file comes first, because it marks the directory as Cistern's.
    yield external.SCRAPE_CONFIGS, jobs
    if authorities:
        yield "citus-ca.crt", authorities
    for job in JOBS:
        targets = [
            dataclasses.replace(each, labels={**each.labels, scope.LABEL: environment})
            for each in check.targets.get(job, [])
        ]
        yield f"targets/{job}.json", json.dumps(records.dump(targets), indent=2, sort_keys=True) + "\n"
    # The operator monitors Prometheus itself. A second Watchdog would hide the absence of theirs.
    paths = [path for path in sorted(SHIPPED.glob("rules/*.yml")) if path.name != "monitoring.yml"]
    rules = [thresholds, *(link_runbooks(path.read_text("utf-8"), settings.runbook_url) for path in paths)]
    groups = [
        {"name": group["name"], "interval": settings.scrape_interval, **group}
        for text in rules
        for group in scope.restrict_rules(text, environment)
    ]
    # The conversion to JSON removes Ansible's string types.
    text = yaml.safe_dump(json.loads(json.dumps({"groups": groups})), sort_keys=False, width=160)
    yield "rules.yml", f"{external.HEADER} (monitoring_thresholds, monitoring_runbook_url).\n{text}"
    for path in sorted(SHIPPED.glob("dashboards/*.json")):
        board = scope.restrict_dashboard(path.read_text("utf-8"), environment)
        yield f"dashboards/{path.name}", json.dumps(board, indent=1) + "\n"
