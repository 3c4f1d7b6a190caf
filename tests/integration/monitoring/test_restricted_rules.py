"""The alert suites also pass with the rules for an existing Prometheus, next to other environments and targets."""

import runpy

import pytest
import yaml
from ansible_collections.cistern.core.plugins.plugin_utils.monitoring import scope
from inventory import ROOT

SUITES = ROOT / "tests/alerts"
# The first is not exported. The others take minutes, and the remaining suites load the same rules.
OMITTED = {"monitoring", "backup_days", "citus_backup_days"}
run_suite = runpy.run_path(str(SUITES / "run_suites.py"))["run_suite"]


def relabel(series, environment):
    name, _brace, labels = series.replace('job="', f'job="cistern-{environment}-').partition("{")
    return f'{name}{{cistern_environment="{environment}", {labels or "}"}'


@pytest.mark.parametrize("name", sorted({path.stem for path in SUITES.glob("*.yml")} - OMITTED))
def test_restricted_rules_give_the_same_alerts(name, tmp_path):
    suite = yaml.safe_load((SUITES / f"{name}.yml").read_text())
    exported = [path for path in suite["rule_files"] if not path.endswith("/monitoring.yml")]
    groups = [each for path in exported for each in scope.restrict_rules((SUITES / path).read_text(), "a")]
    (tmp_path / "rules.yml").write_text(yaml.safe_dump({"groups": groups}))
    suite["rule_files"] = [tmp_path / "rules.yml"]
    suite["group_eval_order"] = [f"cistern-a-{each}" for each in suite.get("group_eval_order", [])]
    # This alert is not exported: the thresholds are in the same file as the rules.
    suite["tests"] = [test for test in suite["tests"] if not test["name"].startswith("MonitoringThresholdsMissing")]
    for test in suite["tests"]:
        foreign = test.get("input_series", [])
        ours = [{**each, "series": relabel(each["series"], environment)} for each in foreign for environment in "ab"]
        test["input_series"] = foreign + ours
        for alert in (each for check in test.get("alert_rule_test", []) for each in check.get("exp_alerts", [])):
            # The suites share labels through YAML anchors.
            if "cistern_environment" in alert["exp_labels"]:
                continue
            labels = alert["exp_labels"] = {**alert["exp_labels"], "cistern_environment": "a"}
            if job := labels.get("job"):
                labels["job"] = f"cistern-a-{job}"
                if job != "proxy" and "exp_annotations" in alert:
                    values = alert["exp_annotations"]["values"].replace(f"<{job}>", f"<cistern-a-{job}>")
                    alert["exp_annotations"] = {"values": values}
        for sample in (each for check in test.get("promql_expr_test", []) for each in check["exp_samples"]):
            sample["labels"] = relabel(sample["labels"], "a")
    result = run_suite(suite)
    assert result.returncode == 0, result.stdout + result.stderr
