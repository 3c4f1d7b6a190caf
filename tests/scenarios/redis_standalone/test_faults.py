"""Conflicts on the host, failed starts, reboots and interrupted runs."""

import subprocess

import faults
import instances
import pytest
import workload
from keys import read_config_values, replace_data, save_snapshot
from messages import Message
from waiting import wait_for

OTHER_UNIT = "other-server.service"
LISTENER = "python3 -c 'import socket, time; s = socket.create_server((\"0.0.0.0\", 6400)); time.sleep(600)'"


@pytest.fixture
def instance(all_instances):
    return all_instances["ubuntu-facts"]


@pytest.fixture
def occupied_port(instance):
    instance.run(f"systemd-run --unit {OTHER_UNIT} --uid nobody --working-directory /var/lib {LISTENER}")
    wait_for(lambda: ":6400 " in instance.run("ss --listening --tcp --numeric"))
    yield 6400
    instance.run(f"systemctl stop {OTHER_UNIT}")


def test_rejects_a_port_in_use_and_an_invalid_bind_address_and_turning_off_rdb_snapshots(
    instance, occupied_port, playbook, override
):
    before = instance.run(f"cat {instance.conf}"), instance.pid()
    change = {
        "redis_port": occupied_port,
        "redis_bind": ["127.0.0.1", "203.0.113.11"],
        "redis_host_config": {"save": ""},
    }
    instance.redis().set("key", "value")
    run = playbook.run({}, [*override([instance.name], change), "--limit", instance.name], fails=True)
    remedy = f"systemctl disable --now {OTHER_UNIT}"
    assert Message("HOST_PORT_IN_USE", occupied_port, instance, "/var/lib", remedy, "redis_port") in run.messages
    remedy = f"redis_bind: [127.0.0.1, {instance.address}]"
    assert Message("HOST_ADDRESS_MISSING", instance, "203.0.113.11", remedy) in run.messages
    assert Message("REDIS_SETTING_REDUCES_DURABILITY", "save", instance, "cistern_confirm=cache") in run.messages
    assert (instance.run(f"cat {instance.conf}"), instance.pid()) == before and run.changed == 0


def test_stops_a_server_that_fails_to_start_and_reports_its_log(instance, playbook):
    snapshot, limit = "/var/lib/redis/dump.rdb", ["--limit", instance.name]
    newer = "REDIS9999 is a future format"
    instance.run(f"systemctl stop {instance.unit}; echo '{newer}' > {snapshot}; chown redis: {snapshot}")
    assert "handle RDB format version 9999" in playbook.run({}, limit, fails=True).output
    assert instance.host.run(f"systemctl is-active {instance.unit}").stdout.strip() == "inactive"
    instance.run(f"rm {snapshot}")
    playbook.run({}, limit)
    assert instance.redis().ping()


def test_waits_for_the_volume_of_the_data_directory(instance, playbook):
    limit, data = ["--limit", instance.name], "/var/lib/redis"
    expected = replace_data(instance)
    instance.run(
        f"systemctl stop {instance.unit}; touch /etc/fstab; cp /etc/fstab /root/fstab; mv {data} /srv/volume; "
        f"mkdir {data}; echo '/srv/volume {data} none bind,nofail' >> /etc/fstab; systemctl daemon-reload"
    )
    try:
        run = playbook.run({"cistern_confirm": instance.name}, limit, fails=True)
        assert Message("REDIS_VOLUME_MISSING", data) in run.messages and run.changed == 0
        # systemd mounts the volume first. In a container that may not mount, it does not start the server.
        instance.host.run(f"systemctl start {instance.unit}")
        assert instance.host.run(f"mountpoint {data} || ! pgrep --exact redis-server").succeeded
        assert "Dependency failed" in instance.run(f"journalctl -u {instance.unit}") or instance.redis().dbsize()
    finally:
        instance.run(
            f"systemctl stop {instance.unit}; umount {data}; cp /root/fstab /etc/fstab; systemctl daemon-reload; "
            f"mv -T /srv/volume {data}; systemctl reset-failed; systemctl start {instance.unit}"
        )
    workload.assert_content(instance, expected)


def test_rebuilds_an_aof_whose_manifest_is_missing(instance, playbook):
    limit = ["--limit", instance.name]
    durable = {"redis_host_config": {"appendonly": True, "maxmemory-policy": "allkeys-lru"}}
    playbook.run(durable, limit)
    expected = replace_data(instance)
    instance.run(f"systemctl stop {instance.unit}; rm /var/lib/redis/appendonlydir/*.manifest")
    playbook.run(durable, limit)
    workload.assert_content(instance, expected)
    assert playbook.run(durable, limit).changed == 0
    playbook.run({"cistern_confirm": "cache"}, limit)


def test_configuration_is_rolled_back_when_the_restart_fails(instance, playbook, override):
    selected = {instance.name: instance}
    expected = replace_data(instance)
    unit = instance.run(f"systemctl cat {instance.unit}")
    backlog = read_config_values(selected, "tcp-backlog")
    change = {"unixsocket": "/var/lib/redis/taken.sock", "tcp-backlog": 300}
    instance.run(f"mkdir -p {change['unixsocket']}")  # Redis cannot replace a directory with its socket.
    # The log's directory changes the unit.
    options = override([instance.name], {"redis_host_config": change, "redis_log_file": "/srv/rollback/server.log"})
    run = playbook.run({}, [*options, "--limit", instance.name], fails=True)
    assert Message("REDIS_CONFIG_ROLLED_BACK", instance.conf) in run.messages and "Unix socket" in run.output
    workload.assert_content(instance, expected)
    assert read_config_values(selected, "tcp-backlog") == backlog
    assert instance.run(f"systemctl cat {instance.unit}") == unit


def test_keys_survive_a_reboot(all_instances, standalone):
    expected = {name: replace_data(instance) for name, instance in standalone.items()}
    for instance in standalone.values():
        save_snapshot(instance)
    instances.close_tunnels(all_instances)
    for container in {instance.vars["lab_container"] for instance in standalone.values()}:
        command = [instances.ROOT / "lab/podman", "restart", "--time", "30", container]
        subprocess.run(command, check=True, capture_output=True)

    def is_up():
        try:
            return all(instance.redis().ping() for instance in all_instances.values())
        except RuntimeError:  # SSH is not available yet.
            return False

    wait_for(is_up, 120)
    for name, instance in standalone.items():
        workload.assert_content(instance, expected[name])


def test_rerun_completes_a_config_change_killed_in_any_phase(all_instances, playbook):
    """The integration tests interrupt the module after each step. This test kills the whole run, once per phase."""
    instance = all_instances["debian13"]
    selected, limit = {instance.name: instance}, ["--limit", instance.name]
    change = {
        "redis_host_config": {
            "maxmemory": "80mb",
            "databases": 24,
            "appendonly": True,
            "maxmemory-policy": "allkeys-lru",
            "maxclients": 12000,
        }
    }
    expected = replace_data(instance)
    pid = instance.pid()
    for has_reached_phase in (
        lambda: read_config_values(selected, "maxclients") == {"12000"},
        lambda: instance.pid() != pid,
    ):
        playbook.kill_when(has_reached_phase, change, limit)
        faults.kill_modules([instance])
        leftovers = instance.host.run("pgrep --list-full --full '[c]istern-shadow'; cat /tmp/cistern-shadow-*/*.conf")
        assert "requirepass" not in leftovers.stdout and "redis-server" not in leftovers.stdout
    playbook.run(change, limit)
    workload.assert_content(instance, expected)
    assert read_config_values(selected, "databases") == {"24"} and read_config_values(selected, "appendonly") == {"yes"}
    assert Message("REDIS_DATA_KEPT") in playbook.run({"cistern_confirm": "cache"}, limit).messages
    workload.assert_content(instance, expected)
    assert read_config_values(selected, "appendonly") == {"no"}


def test_rerun_completes_an_interrupted_package_installation(instance, playbook):
    limit = ["--limit", instance.name]
    instance.run(
        f"systemctl disable --now {instance.unit} && "
        "apt-get purge -qy --allow-change-held-packages redis-server redis-tools"
    )
    instance.run("rm -rf /etc/redis /var/lib/redis /etc/systemd/system/redis*; systemctl daemon-reload")
    # The first run is killed during apt, which continues on the host; the second while it writes the configuration.
    playbook.kill_when(lambda: instance.host.run("pgrep -x apt-get || test -e /usr/bin/redis-cli").succeeded, {}, limit)
    playbook.kill_when(lambda: instance.host.file(f"/etc/systemd/system/{instance.unit}.d").exists, {}, limit)
    playbook.run({}, limit)
    assert playbook.check({}, limit).changed == 0
    assert instance.redis().ping()
    assert not instance.host.file(f"{instance.conf}.before-cistern").exists, "the packaged file needs no backup"
