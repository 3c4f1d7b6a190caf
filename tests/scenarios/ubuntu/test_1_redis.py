"""Redis, Valkey, the proxy, .env, the firewall, backups, monitoring and the doctor on the newest Ubuntu."""

import faults
import instances
import monitoring
import pytest
from backups import Backups
from doctor_run import run_doctor
from waiting import wait_for

PROXY = "cistern-redis-proxy.service"
# An application that knows only the URL in its .env file.
CLIENT = """
import dotenv, redis, sys
client = redis.Redis.from_url(dotenv.dotenv_values("/home/ubuntu/app/.env")["REDIS_URL"])
print(client.execute_command(*sys.argv[1:]))
"""


@pytest.fixture(scope="module")
def cache(all_instances):
    return {name: each for name, each in all_instances.items() if each.vars["redis_deployment"] == "cache"}


def call_as_application(app, command):
    return app.run(f"runuser -u ubuntu -- python3 -c '{CLIENT}' {command}")


def read_pid(host, unit):
    return host.run(f"systemctl show --property MainPID --value {unit}")


def test_hosts_have_the_software_of_ubuntu_26_04(all_instances):
    host = all_instances["node4"]
    assert host.run("python3 --version").startswith("Python 3.14")
    assert "sudo-rs" in host.run("sudo --version") and "uutils" in host.run("env --version")
    assert host.run("stat --file-system --format %T /sys/fs/cgroup") == "cgroup2fs"
    assert host.redis().info("server")["valkey_version"].startswith("9.")


def test_second_run_changes_nothing(playbook):
    run = playbook.run(name="site")
    assert run.changed == 0, run.output


def test_application_keeps_writing_through_the_proxy_after_a_failover(app, cache, playbook):
    app.run("install -d -o ubuntu -g ubuntu /home/ubuntu/app")
    playbook.run(name="app_env")
    [old] = instances.list_primaries(cache)
    call_as_application(app, "SET before kept")
    wait_for(lambda: all(each.redis().get("before") for each in cache.values()))
    faults.kill_service(old, stays_down=True)
    try:
        wait_for(lambda: instances.list_primaries(cache) not in ([], [old]), 120)
        wait_for(lambda: app.host.run(f"runuser -u ubuntu -- python3 -c '{CLIENT}' SET after written").rc == 0, 60)
    finally:
        faults.restart_killed_service(old)
    assert call_as_application(app, "MGET before after") == "[b'kept', b'written']"
    wait_for(lambda: old.role() == "slave" and old.redis().get("after"), 120)


def test_firewall_rejects_a_host_that_is_no_peer(all_instances):
    connect = (
        f"python3 -c 'import socket; socket.create_connection((\"10.213.60.11\", {all_instances['node1'].port}), 5)'"
    )
    assert all_instances["node2"].host.run(connect).rc == 0
    assert "ConnectionRefusedError" in all_instances["node4"].host.run(connect).stderr


def test_backup_is_restored(app, cache, playbook):
    playbook.run({"cistern_target": "cache"}, name="redis_backup")
    Backups(cache["node1"], None).run("verify")
    call_as_application(app, "DEL before")
    playbook.run({"cistern_target": "cache", "redis_restore_to": "latest"}, name="redis_restore")
    assert call_as_application(app, "GET before") == "b'kept'"


def test_prometheus_reaches_every_target(inventory):
    server = monitoring.read_machines(inventory)["app1"]
    wait_for(lambda: {each["health"] for each in server.prometheus("targets")["activeTargets"]} == {"up"}, 120)


def test_library_update_restarts_nothing_and_the_doctor_reports_it(
    app, cache, update_openssl, playbook, inventory, tmp_path
):
    node = cache["node1"]
    units = [(app, PROXY), (node, node.unit), (node, "redis-sentinel.service")]
    pids, ssh = [read_pid(*each) for each in units], read_pid(app, "ssh.service")
    output = update_openssl(app) + update_openssl(node)
    assert read_pid(app, "ssh.service") != ssh, f"needrestart is not automatic: {output}"
    assert [read_pid(*each) for each in units] == pids, output

    report = run_doctor(playbook, inventory, tmp_path / "doctor.json")
    assert report.critical == set(), report.output
    assert {("REDIS_RESTART_PENDING", "node1"), ("SENTINEL_RESTART_PENDING", "node1")} <= report.of("warning")
    app.run(report.get_fix("UNIT_RESTART_PENDING", "app1"))
    playbook.run()
    report = run_doctor(playbook, inventory, tmp_path / "doctor.json")
    assert not [code for code, _host in report.of("warning") if code.endswith("_RESTART_PENDING")], report.output
