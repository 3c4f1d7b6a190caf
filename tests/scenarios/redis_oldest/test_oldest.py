"""Configuration changes and operations work with Redis 6.0, Python 3.9 and systemd 247."""

import doctor_run
import exposure
import pytest
import sentinels
from application import Application
from waiting import wait_for


def test_hosts_run_the_oldest_supported_versions(all_instances):
    for instance in all_instances.values():
        assert instance.redis().info("server")["redis_version"].startswith("6.0.")
        assert instance.run("python3 --version").startswith("Python 3.9")


def test_systemd_exposure_score_matches_the_documentation(all_instances):
    """The shared tests rely on the documented score, because this systemd cannot analyze units offline."""
    instance, unit = next(iter(all_instances.values())), "redis-server.service"
    scores = (exposure.measure_packaged_copy(instance.run, unit), exposure.measure_exposure(instance.run, unit))
    assert exposure.read_documented_scores()[exposure.read_release(instance.run)] == scores and scores[1] < scores[0]


@pytest.fixture(scope="module")
def app_env(playbook):
    playbook.run(name="app_env")


def test_doctor_reports_no_problem(playbook, inventory, app_env, tmp_path):
    found = doctor_run.run_doctor(playbook, inventory, tmp_path / "doctor.json")
    assert found.code == 0 and found.critical == set(), found.output
    # systemd's IP filter has no effect in containers. The monitoring scenario checks this warning.
    expected = {"MONITORING_EXPORTER_EXPOSED", "HOST_SECURITY_UPDATE_AVAILABLE"}
    assert {name for name, _host in found.of("warning")} <= expected, found.output


def test_rolling_restart_switches_over_and_loses_no_writes(all_instances, playbook, load, primary):
    before = primary()
    pids = {name: each.pid() for name, each in all_instances.items()}
    with load:
        load.wait_steady()
        playbook.run({"cistern_target": "cache"}, name="redis_restart")
        load.wait_steady()
    assert load.verify() == [] and primary() is not before
    assert not [name for name, each in all_instances.items() if each.pid() == pids[name]]


def test_cache_warming_and_cache_report_and_invalidation_work_on_the_oldest_redis(playbook, primary, tmp_path):
    primary().redis().flushall()
    assert playbook.run({"cistern_target": "cache"}, name="cache_warm").changed
    assert primary().redis().dbsize() == 3
    assert playbook.run({"cistern_target": "cache"}, name="cache_warm").changed == 0
    run = playbook.run({"cache_report_dir": str(tmp_path)}, name="cache_report")
    assert "user_profile" in next(tmp_path.glob("*.html")).read_text(encoding="utf-8"), run.output
    playbook.run({"cache_family": "user_profile", "cistern_target": "cache"}, name="cache_invalidate")
    assert primary().redis().dbsize() == 0


def test_changes_passwords_and_settings_without_restart(inventory, all_instances, playbook, app_env):
    """This test must be the last one, because it does not restore the passwords."""
    pids = {name: each.pid() for name, each in all_instances.items()}
    changed = {
        "redis_password": "another#1-for-a-while",
        "redis_sentinel_password": "another#2-for-a-while",
        "redis_config": {"maxmemory": "90mb", "slowlog-log-slower-than": 4321},
    }
    # Sentinel 6.0 accepts only one password, so the Sentinels temporarily have different ones.
    with Application(all_instances["redis1"].host, {}, seconds=4) as application:
        rotation = {"cistern_target": "cache", "redis_rotate_grace_seconds": 5}
        playbook.run({**changed, **rotation}, name="redis_rotate")
    assert application.errors == [] and application.connections > 20
    found = sentinels.read_sentinels(inventory)
    for sentinel in found.values():
        wait_for(lambda each=sentinel: each.has_quorum("cache", password=changed["redis_sentinel_password"]))
    for name, instance in all_instances.items():
        client = instance.redis(password=changed["redis_password"], username=instance.user)
        assert client.config_get("maxmemory") == {"maxmemory": str(90 * 1024**2)}
        assert client.config_get("slowlog-log-slower-than") == {"slowlog-log-slower-than": "4321"}
        assert instance.pid() == pids[name], "the instance was restarted"
    run = playbook.run(changed)
    assert run.changed == 0 and "[SENTINEL_CLIENTS_UNRESTRICTED]" in run.output
