"""The run, the doctor and the alerts give a condition the same severity."""

import re
from pathlib import Path

import pytest
import queries
from ansible_collections.cistern.core.plugins.plugin_utils.common.severity import CRITICAL, PROBLEMS, WARNING
from ansible_collections.cistern.core.plugins.plugin_utils.doctor.context import load_finding_definitions

MODULE_UTILS = Path(__file__).resolve().parents[3] / "plugins/module_utils"
ALERTS = queries.load_alerts()
# No exporter reports the identity of a node.
WITHOUT_ALERT = {"CITUS_NODE_IDENTITY_MISMATCH", "CITUS_NODE_FOREIGN"}


def read_codes(*paths):
    return {code for path in paths for code in re.findall(r"\"\[([A-Z_]+)\] ", path.read_text(encoding="utf-8"))}


@pytest.mark.parametrize("code", PROBLEMS)
def test_doctor_findings_have_the_same_severity_as_the_health_check(code):
    problem = PROBLEMS[code]
    assert problem.findings
    for entry in map(load_finding_definitions().__getitem__, problem.findings):
        assert problem.severity in {entry["severity"], WARNING if entry.get("warning_on_replica") else None}, entry


@pytest.mark.parametrize("code", PROBLEMS)
def test_alerts_have_the_same_severity_as_the_health_check(code):
    problem = PROBLEMS[code]
    severities = {ALERTS[name]["labels"]["severity"] for name in problem.alerts}
    assert severities == (set() if code in WITHOUT_ALERT else {problem.severity})


def test_severity_table_contains_only_existing_message_codes():
    assert set(PROBLEMS) - read_codes(*MODULE_UTILS.parent.rglob("*.py")) == set()


def test_every_availability_problem_is_critical():
    codes = read_codes(MODULE_UTILS / "redis/availability.py")
    assert {PROBLEMS[code].severity for code in codes} == {CRITICAL}


def test_every_citus_health_problem_has_a_severity():
    assert read_codes(MODULE_UTILS / "citus/health.py") - set(PROBLEMS) == set()
