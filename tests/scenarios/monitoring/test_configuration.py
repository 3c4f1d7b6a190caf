"""Configuration changes are validated first, applied by a reload, and never print a secret."""

from messages import Message
from waiting import wait_for

SERVER_ONLY = ["--limit", "watch1"]
SHOW_PIDS = "systemctl show --property MainPID prometheus prometheus-alertmanager"
SHOW_FILES = "cd /etc/prometheus && cat *.yml rules/*.yml targets/* && ls -lR --time-style=full-iso"


def write_rule(directory, expression):
    path = directory / "own.yml"
    path.write_text(f"groups: [{{name: own, rules: [{{alert: Own, expr: '{expression}'}}]}}]\n")
    return str(path)


def list_rule_groups(prometheus_host):
    return [group["name"] for group in prometheus_host.prometheus("rules")["groups"]]


def test_invalid_rule_replaces_no_file(playbook, prometheus_host, tmp_path):
    invalid = {"monitoring_rules": [write_rule(tmp_path, "up ===")]}
    before = prometheus_host.run(SHOW_FILES)
    run = playbook.run(invalid, SERVER_ONLY, name="monitoring", fails=True)
    assert Message("FILE_VALIDATION_FAILED", "promtool") in run.messages
    assert prometheus_host.run(SHOW_FILES) == before


def test_prometheus_config_changes_apply_without_a_restart(playbook, machines, prometheus_host, secrets, tmp_path):
    pids = prometheus_host.run(SHOW_PIDS)
    changes = {
        "monitoring_thresholds": {"memory_ratio": 0.5},
        "monitoring_rules": [write_rule(tmp_path, "vector(0) > 1")],
    }
    reload = [Message("UNIT_RELOAD", "prometheus.service"), Message("UNIT_WAIT_READY", "prometheus.service")]
    # Make the run rewrite the files that contain or refer to secrets.
    prometheus_host.run("rm /etc/prometheus/alertmanager.yml")
    machines["redis1"].run("rm /etc/systemd/system/prometheus-redis-exporter.service.d/cistern.conf")
    for mode in (["--check"], []):
        run = playbook.run(changes, [*mode, "--diff", "-vvv", "--limit", "watch1,redis1"], name="monitoring")
        assert Message("FILE_WRITE", "/etc/prometheus/alertmanager.yml") in run.steps("watch1")
        assert [kind for each in secrets.values() for kind, secret in each.items() if secret in run.output] == []
    wait_for(lambda: prometheus_host.query("cistern:threshold:memory_ratio == 0.5"), 60)
    wait_for(lambda: "own" in list_rule_groups(prometheus_host), 60)

    prometheus_host.run("echo '[]' | tee /etc/prometheus/targets/etcd.json /etc/prometheus/targets/own.json")
    assert playbook.run(options=SERVER_ONLY, name="monitoring").steps("watch1") == [
        Message("FILE_WRITE", "/etc/prometheus/rules/thresholds.yml"),
        Message("FILE_REMOVE", "/etc/prometheus/rules/own/own.yml"),
        Message("FILE_REMOVE", "/etc/prometheus/targets/etcd.json"),
        *reload,
    ]
    prometheus_host.run("rm /etc/prometheus/targets/own.json")
    wait_for(lambda: "own" not in list_rule_groups(prometheus_host), 60)
    assert prometheus_host.run(SHOW_PIDS) == pids
