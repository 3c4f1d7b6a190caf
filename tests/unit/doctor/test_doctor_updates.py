"""Remedies for package updates that depend on the topology. The basic cases are in cases/doctor/findings."""

from doctor_evidence import evaluate_changes

NEW_SERIES = {"version": "5:7.0.15-1", "offered": "6:8.0.3-1", "security": False, "hold": False}


def test_upgrade_to_another_series_uses_the_pin_of_the_inventory():
    want = {"hosts": {"redis2": {"redis_version": "8.0.3"}}}
    [finding], _evidence = evaluate_changes(
        {"want": want, "have": {"redis2": {"redis": {"updates": {"redis-server": NEW_SERIES}}}}}
    )
    assert finding.remedy.endswith("cistern.core.redis_upgrade -e cistern_target=cache")


def test_updates_a_machine_that_runs_only_a_sentinel():
    have = {"redis3": {"redis": "gone", "sentinel": {"updates": {"redis-sentinel": NEW_SERIES}}}}
    findings, _evidence = evaluate_changes({"have": have})
    [finding] = [each for each in findings if each.code == "REDIS_UPGRADE_AVAILABLE"]
    assert finding.subject == "redis3" and " redis-sentinel=6:8.0.3-1'" in finding.remedy
    assert finding.remedy.endswith("--limit redis1,redis2,redis3") and "apt-mark" not in finding.remedy
