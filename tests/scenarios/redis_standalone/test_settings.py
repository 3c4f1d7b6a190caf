"""Settings that involve the role's restart policy, the unit's sandbox, logging or the Redis version."""

import contextlib
import hashlib

import exposure
import pytest
import redis
from keys import read_config_values, restart_instances, save_snapshot
from messages import Message
from waiting import wait_for
from writer import Writer

NEW_PASSWORD = "new \"password\" with 'all' of \\ # it, äöü"
# A named instance of Redis 7.0 and an unnamed one of Redis 8.0.
NAMES = ("debian12-sessions", "debian13")
LIMIT = ["--limit", ",".join(NAMES)]


@pytest.fixture(scope="module")
def selected(all_instances):
    """Each test's first run reverts the previous test's settings, and the last test restores the inventory."""
    return {name: all_instances[name] for name in NAMES}


def assert_log_rotates(instance, log):
    def has_content():
        instance.redis().ping()
        return instance.host.run(f"test -s {log}").succeeded

    instance.redis().config_set("loglevel", "verbose")  # Logs every connection.
    wait_for(has_content)
    instance.run(f"rm -f {log}.1; logrotate --force /etc/logrotate.conf")
    wait_for(has_content)
    instance.redis().config_set("loglevel", "notice")
    assert instance.host.file(f"{log}.1").size > 0


def test_run_installs_logrotate_and_redis_py_and_repairs_the_log_without_a_restart(playbook, all_instances):
    instance = all_instances["debian13"]
    log, limit = instance.vars["redis_log_file"], ["--limit", "debian13"]
    instance.run(f"apt-get purge -qy logrotate && chown root:root {log} && chmod 0644 {log}")
    instance.run("dpkg --remove --force-depends python3-redis")
    pid = instance.pid()
    steps = playbook.run(options=limit).steps(instance.name)
    assert Message("REDIS_LIBRARY_INSTALL") in steps and Message("FILE_REPAIR_ACCESS", log) in steps
    assert instance.pid() == pid
    instance.run("systemctl is-active logrotate.timer && systemctl is-enabled logrotate.timer")
    assert "error" not in instance.run("logrotate --debug /etc/logrotate.conf 2>&1")
    instance.run(f"systemctl restart {instance.unit}")


def test_refuses_a_restart_if_the_log_leads_out_of_the_sandbox(playbook, all_instances):
    instance = all_instances["debian13"]
    log, pid = instance.vars["redis_log_file"], f"systemctl show --property MainPID {instance.unit}"
    before = instance.run(pid)
    instance.run(f"mv {log} /opt/linked.log && ln -s /opt/linked.log {log}")
    try:
        target = {"cistern_target": instance.vars["redis_deployment"]}
        run = playbook.run(target, ["--limit", "debian13"], name="redis_restart", fails=True)
    finally:
        instance.run(f"mv -f /opt/linked.log {log}")
    assert "UNIT_SANDBOX_DENIES_PATH" in run.output and instance.run(pid) == before


def test_logging_continues_after_log_rotation(standalone):
    for instance in standalone.values():
        assert_log_rotates(instance, instance.vars["redis_log_file"])


def test_systemd_exposure_score_matches_the_documentation(selected):
    """The page lists only Debian releases, and LAB_SUITE can select others."""
    debian = [instance for instance in selected.values() if exposure.read_release(instance.run).startswith("Debian")]
    if not debian:
        pytest.skip("no selected host runs Debian")
    for instance in debian:
        scores = (
            exposure.measure_packaged(instance.run, instance.unit),
            exposure.measure_exposure(instance.run, instance.unit),
        )
        assert scores == exposure.read_documented_scores()[exposure.read_release(instance.run)]


def test_report_only_restart_policy_applies_runtime_settings_without_restarting_redis(selected, playbook):
    pids = {name: instance.pid() for name, instance in selected.items()}
    settings = {"databases": 32, "hz": 20, "maxmemory": "96mb", "client-output-buffer-limit": ["pubsub 16mb 4mb 30"]}
    change = {"redis_host_config": settings, "redis_restart_policy": "report"}
    with contextlib.ExitStack() as stack:
        writers = [stack.enter_context(Writer(instance)) for instance in selected.values()]
        first = playbook.run({**change, "redis_password": NEW_PASSWORD}, [*LIMIT, "-vvv", "--diff"])
    assert all(writer.written and not writer.errors for writer in writers)
    assert first.changed == len(selected)
    for instance in selected.values():
        assert instance.redis(password=NEW_PASSWORD).ping()
        assert NEW_PASSWORD not in first.output and instance.vars["redis_password"] not in first.output

    second = playbook.run(change, LIMIT)
    for name, instance in selected.items():
        pending = Message("REDIS_RESTART_PENDING", instance.unit, ["databases", 16, 32])
        assert pending in first.steps(name) and pending in second.steps(name)
        assert instance.pid() == pids[name]
    assert read_config_values(selected, "hz") == {"20"} and read_config_values(selected, "databases") == {"16"}


def test_systemd_sandbox_allows_custom_data_log_and_acl_paths(selected, playbook):
    for name, instance in selected.items():
        digest, acl = hashlib.sha256(instance.vars["redis_password"].encode()).hexdigest(), f"/etc/redis/{name}.acl"
        instance.run(f"echo 'user default on #{digest} ~* &* +@all' > {acl}; chown redis: {acl}; chmod 0640 {acl}")
        instance.run("ln -sfn /srv /link")
    change = {
        "redis_data_dir": "/link/{{ inventory_hostname }}/data/",
        "redis_log_file": "/srv/{{ inventory_hostname }}/log/server.log",
        "redis_host_config": {"aclfile": "/etc/redis/{{ inventory_hostname }}.acl"},
    }
    playbook.run(change, LIMIT)
    for name, instance in selected.items():
        save_snapshot(instance)
        assert instance.host.file(f"/srv/{name}/data/dump.rdb").exists
        assert_log_rotates(instance, f"/srv/{name}/log/server.log")
        assert instance.host.file(f"/srv/{name}/log/server.log").user == "redis"
        assert instance.redis().acl_save()
    restart_instances(selected)
    for instance in selected.values():
        with pytest.raises(redis.AuthenticationError):
            instance.redis(password="").ping()
    assert playbook.run(change, LIMIT).changed == 0


def test_redis_can_log_to_the_journal_and_syslog(selected, playbook):
    playbook.run({"redis_log_file": "", "redis_host_config": {"syslog-enabled": True, "syslog-ident": "custom"}}, LIMIT)
    for instance in selected.values():
        for source in ("--identifier custom", f"--unit {instance.unit}"):
            assert "Ready to accept connections" in instance.run(f"journalctl --no-pager {source} --since -10min")


def test_adopting_an_unmanaged_redis_conf_backs_it_up_and_allows_config_rewrite(selected, playbook):
    for instance in selected.values():
        instance.run(f"sed -i '/^#/d; s/^timeout .*/timeout 5/' {instance.conf}")
        instance.run("chown root: /etc/redis; chmod 0755 /etc/redis")
    playbook.run({}, LIMIT)
    for instance in selected.values():
        backup = instance.host.file(f"{instance.conf}.before-cistern")
        assert "timeout 5" in backup.content_string and (backup.user, backup.mode) == ("redis", 0o640)
        assert instance.redis().config_rewrite()


def test_every_instance_can_rewrite_its_configuration(all_instances):
    """The scenario's final run in check mode then verifies that CONFIG REWRITE causes no drift."""
    assert all(instance.redis().config_rewrite() for instance in all_instances.values())
