"""The distribution's Prometheus, configured with the commands of the how-to page. The tests run in order."""

import json
import re
import shlex
import subprocess
from pathlib import Path

import instances
import monitoring
import pytest
from inventory import ROOT, read_host_vars
from messages import Message
from runbooks import HA_COMMANDS, run_runbook_command
from waiting import wait_for

PAGE = ROOT / "docs/infrastructure/existing-prometheus.md"
CONFIG = "/etc/prometheus/prometheus.yml"
OURS = 'cistern_environment="production"'
ALL = ("node1", "node2", "node3")
TARGETS = {
    **dict.fromkeys(("node", "redis", "sentinel", "etcd", "postgresql"), ALL),
    # The exporter scrapes one PostgreSQL server per machine, but each Patroni is a target.
    "patroni": [*ALL, "worker2"],
    "proxy": ["node3"],
}
# Exits with 0 if the server at host:port keeps a connection from the source address open.
CONNECT = """
import select, socket, sys
connection = socket.create_connection(tuple(sys.argv[1].split(":")), 3, (sys.argv[2], 0))
sys.exit(bool(select.select([connection], [], [], 1)[0]))
"""


@pytest.fixture(scope="module")
def machines(inventory):
    return monitoring.read_machines(inventory)


@pytest.fixture(scope="module")
def server(inventory):
    found = monitoring.Machine("watch1", read_host_vars(inventory, "archive", "monitoring", ("monitoring_",))["watch1"])
    found.groups["monitoring"] = ["watch1"]
    yield found
    # Scrapes would take CPU time from the reboot tests.
    found.run("systemctl stop prometheus")


@pytest.fixture(scope="module")
def directory(server):
    return Path(server.vars["monitoring_external_dir"], "cistern-production")


@pytest.fixture(scope="module")
def managed(inventory):
    return ["--inventory", str(Path(inventory).with_name("managed.yml"))]


def test_packaged_configuration_needs_no_confirmation(playbook, managed):
    assert playbook.check(options=[*managed, "--limit", "watch1"], name="monitoring").steps("watch1")


def test_all_targets_are_up(server, directory):
    subprocess.run(
        [ROOT / "lab/podman", "cp", directory, f"{server.vars['lab_container']}:/etc/prometheus"], check=True
    )
    server.run(re.search(r"```sh\n(cd /etc/prometheus\n.*?)```", PAGE.read_text(), re.DOTALL)[1])
    expected = {(f"cistern-production-{job}", host): "up" for job, hosts in TARGETS.items() for host in hosts}
    # The package's own jobs. This host has no node exporter.
    expected |= {("prometheus", "localhost:9090"): "up", ("node", "localhost:9100"): "down"}
    wait_for(lambda: server.targets() == expected, 180)
    wait_for(lambda: len(server.query("redis_up == 1 or pg_up == 1")) == 9, 60)


def test_own_node_exporter_is_unchanged_and_serves_the_metrics_of_jobs(server, machines):
    machine = machines["node1"]
    assert machine.run("systemctl show --value -p DropInPaths prometheus-node-exporter") == ""
    machine.run("systemctl start cistern-redis-backup-redis@now")
    for name in ("cistern_redis_backup_.+", "cistern_certificate_.+", "node_systemd_unit_state"):
        wait_for(lambda name=name: server.query(f'{{__name__=~"{name}", instance="node1", {OURS}}}'), 60)


def test_only_the_named_network_reaches_the_targets(server, machines, directory):
    endpoints = {each["targets"][0] for path in directory.glob("targets/*") for each in json.loads(path.read_text())}
    outside = server.address.rpartition(".")[0] + ".36"
    server.run(f"ip address replace {outside}/24 dev eth0")

    def list_open(source):
        command = ["python3", "-c", CONNECT]
        return {each for each in endpoints if server.host.run(shlex.join([*command, each, source])).succeeded}

    assert list_open(server.address) == endpoints
    assert list_open(outside) == {f"{machines['node1'].address}:9100"}


def test_alert_fires_only_for_targets_of_the_inventory(server, all_instances):
    replica = next(each for each in all_instances.values() if each not in instances.list_primaries(all_instances))
    replica.run("systemctl stop redis-server")
    try:
        query = f'ALERTS{{alertname="RedisInstanceDown", alertstate="firing", {OURS}}}'
        [(labels, _value)] = wait_for(lambda: server.query(query), 180)
    finally:
        replica.run("systemctl start redis-server")
    assert labels["instance"] == replica.name
    assert server.query('ALERTS{instance=~"localhost.*"}') == []
    assert {rule["health"] for group in server.prometheus("rules")["groups"] for rule in group["rules"]} == {"ok"}


def test_dashboard_queries_are_valid_and_find_the_targets(server, directory):
    results = {}
    for path in directory.glob("dashboards/*"):
        panels = json.loads(path.read_text())["panels"]
        for query in (each["expr"] for panel in panels for each in panel.get("targets", [])):
            results[query] = server.query(re.sub(r"\$\w+", ".*", query.replace("$__rate_interval", "1m")))
    assert len(results[f"min by (job, instance) (up{{{OURS}}})"]) == sum(map(len, TARGETS.values()))


@pytest.mark.parametrize("command", HA_COMMANDS)
def test_runbook_command_shows_its_service(machines, command):
    machine = machines["node3" if "proxy" in command else "node1"]
    if command.startswith("curl"):
        machine.run("apt-get install --yes --no-install-recommends curl")
    done = run_runbook_command(machine, command)
    # This host has one of the two proxies, and systemctl exits with 4 for the other.
    assert done.returncode == (4 if re.match("systemctl .*-proxy", command) else 0), done
    # journalctl also succeeds for a unit that does not exist.
    assert done.stdout.strip() not in ("", "-- No entries --"), done


def test_limited_run_restores_all_targets_although_no_host_changes(playbook, directory):
    path = directory / "targets/redis.json"
    before = path.read_text()
    path.unlink()
    assert playbook.run(options=["--limit", "node3"]).changed == 1
    assert path.read_text() == before


@pytest.mark.parametrize("name", ["site", "monitoring"])
def test_own_services_are_refused_before_any_change(playbook, managed, name):
    options = [*managed, "--limit", "watch1,node1"]
    run = playbook.run({"monitoring_manage_node_exporter": True}, options, name=name, fails=True)
    assert Message("MONITORING_SERVICE_UNMANAGED", "watch1", CONFIG) in run.messages, run.output
    assert Message("MONITORING_SERVICE_UNMANAGED", "node1", "prometheus-node-exporter.service") in run.messages
    assert run.changed == 0


def test_confirmed_takeover_keeps_a_copy_and_prints_no_secret(playbook, managed, server):
    before = server.run(f"echo '# password: a-secret-of-the-operator' >> {CONFIG}; cat {CONFIG}")
    run = playbook.run({"cistern_confirm": "watch1"}, [*managed, "--limit", "watch1", "--diff"], name="monitoring")
    assert server.run(f"cat {CONFIG}.before-cistern") == before
    assert "a-secret-of-the-operator" not in run.output
    wait_for(lambda: server.targets().get(("patroni", "node1")) == "up", 90)


def test_removal_keeps_the_own_node_exporter(playbook, machines):
    machine = machines["node1"]
    playbook.run({"cistern_target": "node1"}, name="monitoring_remove")
    assert not any(machine.host.service(unit).is_running for unit in machine.units)
    assert machine.host.service("prometheus-node-exporter").is_running
    playbook.run()
