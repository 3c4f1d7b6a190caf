"""Doctor findings that need systemd, SSH or the playbook. Independent faults share a run.

Findings that only need a server process are in tests/integration/doctor.
"""

import contextlib
import functools
import subprocess

import doctor_run
import faults
import instances
import pytest
from waiting import wait_for

pytestmark = pytest.mark.usefixtures("primary")
APP_ENV = "/srv/app/.env"
WRONG_PASSWORD = "an-incorrect-password"
CLOCK_HOOK = "/usr/lib/python3/dist-packages/zz-clock.pth"


@pytest.fixture(scope="module", autouse=True)
def clear_earlier_faults(all_instances):
    for instance in all_instances.values():
        instance.run("systemctl reset-failed")
        # Data from earlier tests would not fit on the small disk.
        if instance.role() == "master":
            instance.redis().flushall()
        instance.redis().slowlog_reset()


@pytest.fixture
def replicas(all_instances, primary):
    return [each for each in all_instances.values() if each is not primary]


@pytest.fixture
def diagnose(playbook, inventory, tmp_path):
    return functools.partial(
        doctor_run.run_doctor, playbook, inventory, tmp_path / "doctor.json", hidden=[WRONG_PASSWORD]
    )


@pytest.fixture
def cleanup():
    with contextlib.ExitStack() as stack:
        yield stack


def preserve_file(cleanup, host, path):
    """Copy a file to /root/original and restore it after the test."""
    host.run(f"cp -a {path} /root/original")
    cleanup.callback(host.run, f"mv /root/original {path}")


def break_config_file(cleanup, instance):
    preserve_file(cleanup, instance, instance.conf)
    instance.run(f"echo 'requirepass \"{WRONG_PASSWORD}' >> {instance.conf}")


def read_state(hosts):
    """Return the files and processes that the doctor must not change."""
    command = (
        f"md5sum /etc/redis/*.conf {APP_ENV} 2> /dev/null;"
        " systemctl show --property MainPID redis-server redis-sentinel;"
        " ls -A /tmp /run /var/lib/redis | grep -v systemd-private-"  # Timers create and remove these.
    )
    return {each.name: each.host.run(command).stdout for each in hosts}


def test_doctor_passes_a_healthy_deployment_and_changes_nothing(diagnose, all_instances, prometheus_host):
    hosts = [*all_instances.values(), prometheus_host]
    before = read_state(hosts)
    found = diagnose()
    assert found.code == 0 and found.critical == set(), found.output
    # Whether the distribution's packages are patched is outside the collection's control.
    # test_exposure.py covers the exporters.
    expected = {"REDIS_SECURITY_UPDATE_AVAILABLE", "HOST_SECURITY_UPDATE_AVAILABLE", "MONITORING_EXPORTER_EXPOSED"}
    assert {name for name, _host in found.of("warning")} <= expected, found.output
    assert found.document["hosts"][prometheus_host.name] == "inspected"
    assert read_state(hosts) == before


def test_doctor_reports_a_stopped_backup_timer(diagnose, primary, cleanup):
    timer = "cistern-redis-backup-redis@take.timer"
    primary.run(f"systemctl stop {timer}")
    cleanup.callback(primary.run, f"systemctl start {timer}")
    found = diagnose()
    assert {host for name, host in found.of("warning") if name == "BACKUP_TIMER_STOPPED"} == {primary.name}


def test_clock_skew_and_a_pending_restart_fail_the_doctor_playbook_only_in_strict_mode(diagnose, replicas, cleanup):
    skewed, upgraded = replicas
    # Containers share one clock, so shift it inside Python.
    skewed.run(f"echo 'import time; time.time = lambda real=time.time: real() + 300' > {CLOCK_HOOK}")
    cleanup.callback(skewed.run, f"rm {CLOCK_HOOK}")
    # Replace the binary as apt does.
    upgraded.run("f=$(readlink -f /usr/bin/redis-server); cp -a $f $f.new; mv $f.new $f")
    cleanup.callback(upgraded.run, "systemctl restart redis-server redis-sentinel")
    for options, strict, exit_code in (([], False, 0), (["--check"], True, 2)):
        found = diagnose(options, doctor_strict=strict)
        assert found.code == exit_code and found.critical == set(), found.output
        assert ("[DOCTOR_CHECK_FAILED]" in found.output) is strict
        assert {host for name, host in found.of("warning") if name == "CLOCK_DIFFERS"} == {skewed.name}
        assert ("REDIS_RESTART_PENDING", upgraded.name) in found.of("warning")


def test_doctor_detects_a_stopped_server_and_broken_config_files_and_suggests_working_fixes(
    diagnose, replicas, coordinator, prometheus_host, app_machines, cleanup
):
    stopped, misconfigured = replicas
    stopped.run("systemctl stop redis-server")
    cleanup.callback(stopped.run, "systemctl start redis-server")
    break_config_file(cleanup, misconfigured)
    preserve_file(cleanup, prometheus_host, APP_ENV)
    prometheus_host.run(f"sed -i 's/^REDIS_PASSWORD=.*/REDIS_PASSWORD={WRONG_PASSWORD}/' {APP_ENV}")
    certificate, key = (coordinator.value(f"SELECT current_setting('ssl_{each}_file')") for each in ("cert", "key"))
    with contextlib.ExitStack() as restore:
        reload = f"systemctl reload {coordinator.unit}"
        restore.callback(coordinator.run, reload)
        preserve_file(restore, coordinator, certificate)
        coordinator.run(f"openssl x509 -in /root/original -signkey {key} -days 0 -out {certificate}; {reload}")
        found = diagnose()
    assert found.code == 2 and {("ENV_DIFFERS", prometheus_host.name), ("REDIS_STOPPED", stopped.name)} <= found.of(
        "warning"
    )
    # With an expired certificate, the coordinator also cannot connect to the nodes.
    assert {finding for finding in found.critical if finding[0] != "CITUS_NODE_UNREACHABLE"} == {
        ("REDIS_CONF_BROKEN", misconfigured.name),
        ("ENV_PASSWORD_REFUSED", prometheus_host.name),
        ("CERTIFICATE_EXPIRED", coordinator.name),
        *(("ENV_DATABASE_CERTIFICATE", each.name) for each in app_machines),
    }

    command = found.get_fix("REDIS_STOPPED", stopped.name)
    assert "redis-server.service" in command and command in found.output
    stopped.run(command)
    assert wait_for(stopped.role, 60) == "slave"
    subprocess.run(found.get_fix("ENV_DIFFERS", prometheus_host.name), shell=True, cwd=instances.ROOT, check=True)
    # The comments now name the copy that has the replaced value.
    prometheus_host.run(f"diff --ignore-matching-lines='^#' {APP_ENV} /root/original")


def test_doctor_reports_failed_unit_and_full_disk(diagnose, replicas, cleanup):
    failed, full = replicas
    full.run("systemctl stop redis-server")
    cleanup.callback(full.run, "systemctl start redis-server")
    cleanup.enter_context(faults.mount_small_disk(full, "/var/lib/redis", "8m"))
    # Redis refuses to shut down while it cannot save.
    cleanup.callback(full.run, "rm -f /var/lib/redis/filler; systemctl stop redis-server")
    full.run("systemctl start redis-server")
    wait_for(lambda: full.redis().info("replication")["master_link_status"] == "up", 60)
    full.run("head -c 8M /dev/zero > /var/lib/redis/filler || true")
    full.redis().bgsave()
    wait_for(lambda: full.redis().info("persistence")["rdb_last_bgsave_status"] == "err", 60)

    cleanup.callback(faults.restart_killed_service, failed)
    break_config_file(cleanup, failed)
    faults.kill_service(failed, stays_down=True)
    failed.run("systemctl restart redis-server || true")
    full.run("systemd-run --wait --unit cistern-cache-test false || true")  # The unit fails on purpose.
    cleanup.callback(full.run, "systemctl reset-failed cistern-cache-test")

    found = diagnose()
    assert ("UNIT_FAILED", full.name) in found.of("warning")
    assert {("REDIS_FAILED", failed.name), ("REDIS_PERSISTENCE_FAILED", full.name)} <= found.of("warning")
    assert found.critical == {("REDIS_CONF_BROKEN", failed.name), ("DISK_FULL", full.name)}
    # diagnose() has verified that the password on this line is masked.
    assert "requirepass" in found.output


def test_doctor_shows_why_postgresql_does_not_start_and_suggests_a_working_fix(diagnose, coordinator, cleanup):
    path = f"{coordinator.directory}/conf.d/50-cistern.conf"
    coordinator.run(f"systemctl stop {coordinator.unit}")
    cleanup.callback(coordinator.run, f"systemctl start {coordinator.unit}")
    preserve_file(cleanup, coordinator, path)
    # pg_ctlcluster rejects this line before PostgreSQL opens its log.
    coordinator.run(f"echo 'work_mem 8 MB !' >> {path}; ! systemctl start {coordinator.unit}")
    found = diagnose()
    assert path in found.output, found.output
    subprocess.run(found.get_fix("CITUS_FAILED", coordinator.name), shell=True, cwd=instances.ROOT, check=True)
    assert coordinator.value("SELECT 1 AS v") == 1


def test_doctor_reports_partitioned_replica_and_frozen_host(diagnose, primary, replicas, machines, cleanup):
    # The first replica is never redis3, whose application would lose the primary too.
    isolated, other = replicas
    frozen = machines["worker1"]
    faults.partition_host(isolated, [primary, other])
    cleanup.callback(faults.heal_partition, isolated)
    # Otherwise the replica notices only after repl-timeout.
    isolated.redis().execute_command("CLIENT", "KILL", "TYPE", "master")
    sentinel = isolated.sentinel()
    wait_for(lambda: str(sentinel.execute_command("SENTINEL", "SENTINELS", "cache")).count("s_down") >= 2, 60)
    faults.freeze_host(frozen)
    cleanup.callback(faults.unfreeze_host, frozen)
    found = diagnose()
    finding = {"unreachable": "HOST_UNREACHABLE", "failed": "HOST_NOT_INSPECTED"}[found.document["hosts"][frozen.name]]
    assert found.code == 2
    assert {("REDIS_REPLICA_LINK_DOWN", isolated.name), ("REDIS_PORT_BLOCKED", isolated.name)} <= found.of("warning")
    probes = {each for each in found.critical if each[0] == "ENV_DATABASE_PROBE_FAILED"}
    expected = {(finding, frozen.name), ("CITUS_NODE_UNREACHABLE", frozen.name)}
    assert probes and found.critical - probes == expected, found.output
