"""Remove monitoring from hosts and install it again. The tests run in order."""

import pytest
import redis
from leaks import has_secret
from messages import Message
from waiting import wait_for

NODE_EXPORTER = "prometheus-node-exporter.service"
CUSTOM_DROP_IN = f"/etc/systemd/system/{NODE_EXPORTER}.d/custom.conf"
PASSWORD_FILE = "/etc/cistern/cistern-exporter.password"
RUNNING, STOPPED = {("active", "enabled")}, {("inactive", "disabled")}


def remove(playbook, host):
    return playbook.run({"cistern_target": host}, name="monitoring_remove")


def read_states(machine, *units):
    words = machine.run(f"systemctl show --property ActiveState,UnitFileState --value {' '.join(units)}").split()
    return set(zip(words[::2], words[1::2], strict=True))


def test_removes_and_reinstalls_prometheus_without_losing_metrics(playbook, prometheus_host):
    oldest_sample = "min_over_time(timestamp(up{job='prometheus'})[1h:10s])"
    [(_labels, before)] = prometheus_host.query(oldest_sample)
    remove(playbook, "watch1")
    assert read_states(prometheus_host, *prometheus_host.units) == STOPPED
    assert prometheus_host.run("cd /etc/prometheus; find *.yml rules targets -type f 2> /dev/null || true") == ""
    assert prometheus_host.run("ls /var/lib/prometheus/metrics2")

    # Configuration that was written by hand in the meantime is preserved.
    paths = [f"/etc/prometheus/{name}.yml" for name in ("prometheus", "alertmanager", "rules/custom")]
    prometheus_host.run(f"echo '# custom' | tee {' '.join(paths)}")
    refused = playbook.run(options=["--limit", "watch1"], name="monitoring", fails=True)
    assert refused.changed == 0
    assert all(Message("MONITORING_SERVICE_UNMANAGED", path) in refused.messages for path in paths)
    run = playbook.run({"cistern_confirm": "watch1"}, ["--limit", "watch1"], name="monitoring")
    for path in paths:
        assert Message("FILE_RENAME", [path, f"{path}.before-cistern"]) in run.steps("watch1")
        assert prometheus_host.run(f"cat {path}.before-cistern") == "# custom"
    [(_labels, after)] = prometheus_host.query(oldest_sample)
    assert after <= before


def test_removal_uninstalls_only_the_exporters_that_the_role_installed(playbook, machines):
    """The next test reinstalls them."""
    machine = machines["redis3"]
    machine.run(f"printf '[Service]\\nNice=1\\n' > {CUSTOM_DROP_IN}")
    run = remove(playbook, "redis3")
    assert Message("UNIT_STOP", NODE_EXPORTER) in run.steps("redis3")
    assert [name for name in machines if run.steps(name)] == ["redis3"]
    assert read_states(machine, *machine.units) == STOPPED
    assert not [word for word in machine.run("ss -ltn").split() if word.endswith((":9100", ":9121"))]
    machine.run(f"test ! -e {PASSWORD_FILE} && test -s {CUSTOM_DROP_IN}")

    # An exporter that the operator starts afterwards is not managed.
    machine.run(f"systemctl enable --now {NODE_EXPORTER}")
    assert remove(playbook, "redis3").changed == 0 and read_states(machine, NODE_EXPORTER) == RUNNING
    machine.run(f"rm {CUSTOM_DROP_IN}; systemctl disable --now {NODE_EXPORTER}")


@pytest.mark.usefixtures("primary")
def test_playbooks_repair_stopped_exporters_and_password_files(playbook, all_instances, machines, prometheus_host):
    exposed, rotated, stopped = all_instances["redis1"], all_instances["redis2"], machines["redis3"]
    exposed.run(f"chmod 644 {PASSWORD_FILE}; chown redis {PASSWORD_FILE}")
    old_password = rotated.run(f"cat {PASSWORD_FILE} && rm {PASSWORD_FILE}")

    run = playbook.run(name="redis", options=["--diff", "-vvv"])
    assert exposed.run(f"stat --format '%U:%G %a' {PASSWORD_FILE}") == "root:root 600"
    new_password = rotated.run(f"cat {PASSWORD_FILE}")
    assert new_password != old_password and not has_secret(run.output, new_password)
    for port in (rotated.port, rotated.sentinel_port):
        login = {"host": rotated.address, "port": port, "username": "cistern-exporter"}
        assert redis.Redis(**login, password=new_password).ping()
        with pytest.raises(redis.AuthenticationError):
            redis.Redis(**login, password=old_password).ping()

    # Exceed systemd's start rate limit.
    stopped.run(f"for n in 1 2 3 4 5 6; do systemctl start {NODE_EXPORTER}; systemctl stop {NODE_EXPORTER}; done")
    run = playbook.run(name="monitoring")
    assert read_states(stopped, *stopped.units) == RUNNING
    # The exporter reads its password only at startup.
    assert run.steps("redis2")[0] == Message("UNIT_RESTART", "prometheus-redis-exporter.service")
    wait_for(lambda: prometheus_host.query("redis_up{instance='redis2'} == 1"), 60)
    # The run also keeps the copies of the operator's files on watch1.
    assert [name for name in ("watch1", "coordinator", "worker1") if run.steps(name)] == []
    assert playbook.check(name="site").changed == 0
