"""The playbooks under Sentinel with TLS. tests/integration/sentinel covers the modules' edge cases."""

import itertools
import subprocess
import time

import faults
import instances
import pytest
import workload
from keys import describe_data_size, replace_data
from messages import Message, extract_codes
from sentinel_health import has_quorum, read_monitors
from waiting import wait_for

UNIT = faults.SENTINEL
JOINED = ["--inventory", str(instances.ROOT / "molecule/redis_sentinel/joined.yml")]
MONITORS = ("cache", "Sessions.Prod")
BLOCK_SENTINEL_PORT = """
table inet fault {{
  chain in {{ type filter hook input priority 0; iif != "lo" tcp dport {port} drop; }}
  chain out {{ type filter hook output priority 0; oif != "lo" tcp dport {port} drop; }}
}}
"""


def find_primary(members):
    [primary] = instances.list_primaries(members)
    return primary


def read_pids(servers):
    return {name: server.pid() for name, server in servers.items()}


def override_cache_config(config):
    """Return extra variables that change the cache but not the sessions."""
    return {"redis_host_config": f"{{{{ {config} if redis_deployment == 'cache' else dict() }}}}"}


def test_restores_backup_without_failover(playbook, cache, record_recovery):
    primary = find_primary(cache)
    client = primary.redis()
    saved = replace_data(primary)
    workload.wait_for_content(cache.values(), saved)
    playbook.run({"cistern_target": "cache", "cistern_confirm": "cache"}, name="redis_backup")
    client.flushall()
    client.set("written-after-backup", 1)

    started = time.monotonic()
    playbook.run({"cistern_target": "cache", "redis_restore_to": "latest"}, name="redis_restore")
    # The transaction deletes its key, so that the comparison below sees only the restored data.
    wait_for(lambda: primary.redis().pipeline().set("probe", 1).delete("probe").execute(), 60)
    record_recovery("redis-restore", time.monotonic() - started, describe_data_size(primary))

    workload.wait_for_content(cache.values(), saved)
    assert find_primary(cache) is primary
    for instance in cache.values():
        assert read_monitors(instance.sentinel())["cache"]["down-after-milliseconds"] == "5000"
    wait_for(lambda: primary.redis().set("written-after-restore", 1), 60)


def test_restarted_replica_becomes_promotable_only_after_it_has_synchronized(cache):
    primary = find_primary(cache)
    replica = next(instance for instance in cache.values() if instance is not primary)
    name = "repl-diskless-sync-delay"
    delay = primary.direct().config_get(name)[name]
    priority = replica.direct().info()["slave_priority"]
    primary.direct().config_set(name, 50)
    try:
        replica.run(f"systemctl stop {replica.unit}; rm -f {replica.vars['redis_data_dir']}/dump.rdb")
        replica.run(f"systemctl start {replica.unit}")
        assert replica.direct().info()["slave_priority"] == 0
    finally:
        primary.direct().config_set(name, delay)
    wait_for(lambda: replica.direct().info()["slave_priority"] == priority, 120)
    assert replica.direct().info()["master_link_status"] == "up"


def test_adding_and_removing_a_replica_host_loses_no_writes(playbook, cache, load):
    primary, added = find_primary(cache), instances.read_instances([playbook.inventory, JOINED[1]])["redis4"]
    clients = [instance.sentinel(seconds=10) for instance in cache.values()]

    def is_known():
        return added.address in str([client.execute_command("SENTINEL", "REPLICAS", "cache") for client in clients])

    with load:
        load.wait_steady()
        playbook.run(options=JOINED)
        assert added.direct().execute_command("ROLE")[1:4] == [primary.address, primary.port, "connected"]
        wait_for(is_known, 60)

        faults.power_off(added)
        try:
            playbook.run({"cistern_target": "redis4"}, JOINED, name="redis_remove")
            assert not is_known()
        finally:
            faults.power_on(added)

        # The unreachable host kept its configuration, so it rejoins after booting.
        wait_for(is_known, 60)
        playbook.run({"cistern_target": "redis4"}, JOINED, name="redis_remove")
        assert not is_known() and added.pid() == 0
        load.wait_steady()
    assert load.verify() == []
    # The following tests' runs remove the host from the firewall rules and backup jobs of the others.


def test_failed_sentinel_restart_prevents_restarts_of_the_other_sentinels(playbook, sentinels):
    pids, directory = read_pids(sentinels), f"/etc/systemd/system/{UNIT}.d"
    fail_once = "[Service]\nExecStartPre=+/bin/sh -c '! rm /run/fail-once'"
    for sentinel in sentinels.values():
        sentinel.run(f'echo "{fail_once}" > {directory}/fault.conf; touch /run/fail-once {directory}/cistern.conf')
    try:
        run = playbook.run(fails=True, name="redis")
        assert "SENTINEL_ROLLED_BACK" in extract_codes(run.output)
        [new_pid] = [pid for name, pid in read_pids(sentinels).items() if pid != pids[name]]
        assert new_pid
    finally:
        for sentinel in sentinels.values():
            sentinel.run(
                f"rm -f {directory}/fault.conf /run/fail-once; systemctl daemon-reload; systemctl restart {UNIT}"
            )


def test_every_instance_can_still_start_after_a_failed_rolling_restart(playbook, cache):
    pids = read_pids(cache)
    unstartable = {"unixsocket": "/var/lib/redis/taken.sock"}
    for instance in cache.values():  # Redis cannot replace a directory with its socket.
        instance.run(f"mkdir -p {unstartable['unixsocket']}")
    run = playbook.run(override_cache_config(unstartable), fails=True, name="redis")
    assert "REDIS_CONFIG_ROLLED_BACK" in extract_codes(run.output) and "Unix socket" in run.output, run.output
    waiting = [instance for name, instance in cache.items() if instance.pid() == pids[name]]
    assert len(waiting) == 2
    for instance in cache.values():
        assert unstartable["unixsocket"] not in instance.run(f"cat {instance.conf}")
    [replica] = [instance for instance in waiting if instance.role() == "slave"]
    replica.run(f"systemctl restart {replica.unit}")
    wait_for(lambda: replica.role() == "slave", 60)


def read_downtime(sentinel):
    """Return when the unit last stopped and started. All lab hosts share one monotonic clock."""
    properties = ("InactiveEnterTimestampMonotonic", "ActiveEnterTimestampMonotonic")
    return [int(sentinel.run(f"systemctl show --property {name} --value {UNIT}")) for name in properties]


class TestChangeThatNeedsRestarts:
    """One change from start to finish. To save playbook runs, each test continues from the previous one."""

    HOOKS = ("notification", "reconfig")
    DATABASES = override_cache_config({"databases": 24})

    @pytest.fixture
    def hooks(self, tmp_path):
        for name in self.HOOKS:
            (tmp_path / name).write_text(f'#!/bin/sh\necho "$@" >> /var/lib/redis/{name}\n', encoding="utf-8")
        return {f"redis_sentinel_{name}_script": str(tmp_path / name) for name in self.HOOKS}

    def test_sentinel_is_not_restarted_if_the_restart_policy_is_report(self, playbook, sentinels, hooks):
        pids = read_pids(sentinels)
        run = playbook.run(hooks | {"redis_restart_policy": "report"})
        for name in sentinels:
            assert Message("SENTINEL_RESTART_PENDING", UNIT, "notification-script") in run.steps(name)
        assert read_pids(sentinels) == pids

    def test_rolling_restart_stops_one_server_at_a_time(self, playbook, cache, sentinels, load, hooks):
        pids = read_pids(cache)
        with load:
            load.wait_steady()
            run = playbook.run(hooks | self.DATABASES)
            load.wait_steady()
        assert load.verify() == []
        assert all(instance.pid() != pids[name] for name, instance in cache.items())
        assert "REDIS_SWITCH_OVER" in extract_codes(run.output)
        for name in sentinels:
            assert run.steps(name)[-1] == Message("UNIT_RESTART", UNIT, "notification-script")
        downtimes = sorted(map(read_downtime, sentinels.values()))
        assert all(earlier[1] < later[0] for earlier, later in itertools.pairwise(downtimes)), downtimes

    def test_sentinel_runs_hook_scripts_when_the_primary_fails_over(self, playbook, cache, sentinels, load, hooks):
        for sentinel in sentinels.values():
            sentinel.run("cd /var/lib/redis; rm -f notification reconfig")
        old = find_primary(cache)
        with load:
            load.wait_steady()
            faults.kill_service(old, stays_down=True)
            try:
                run = playbook.run(hooks | self.DATABASES)
                assert old.role() == "slave", run.output
            finally:
                faults.restart_killed_service(old)
            load.wait_steady()
        new = find_primary(cache)
        assert run.steps(new.name) == []

        def has_executed_hooks(sentinel):
            lines = sentinel.run("cd /var/lib/redis; cat notification reconfig || true").splitlines()
            endpoints = f"{old.address} {old.port} {new.address} {new.port}"
            reconfigured = any(f"cache {role} start {endpoints}" in lines for role in ("leader", "observer"))
            return reconfigured and f"+switch-master cache {endpoints}" in lines

        wait_for(lambda: all(map(has_executed_hooks, sentinels.values())), 60)

    def test_playbook_removes_a_stale_replica_address_and_hook_scripts_from_sentinel(self, playbook, cache, sentinels):
        replica = next(instance for instance in cache.values() if instance.role() == "slave")
        replica.redis().config_set("replica-announce-port", 9)
        replica.redis().client_kill_filter(_type="master")

        def list_stale_sentinels():
            return [
                name for name, each in sentinels.items() if (replica.address, 9) in each.others("REPLICAS", "cache")
            ]

        wait_for(lambda: list_stale_sentinels() == list(sentinels), 60)
        run = playbook.run()
        assert list_stale_sentinels() == []
        paths = [f"/usr/local/lib/cistern/sentinel-{name}" for name in self.HOOKS]
        for name, sentinel in sentinels.items():
            assert run.steps(name)[-2:] == [Message("FILE_REMOVE", path) for path in paths]
            assert "sentinel-" not in sentinel.run("ls /usr/local/lib/cistern")


def test_broken_deployment_does_not_block_changes_to_another_deployment(playbook, cache, sessions, wait_until_healthy):
    pids, primary = read_pids(cache), find_primary(cache)
    configured = primary.redis().config_get("slowlog-log-slower-than")
    for instance in cache.values():
        instance.redis().config_set("slowlog-log-slower-than", 4321)
    sentinel = primary.sentinel_admin(seconds=10)
    for monitor in MONITORS:
        sentinel.execute_command("SENTINEL", "SET", monitor, "parallel-syncs", 7)
    try:
        for instance in sessions.values():
            instance.run(f"systemctl mask --runtime --now {instance.unit}")
        run = playbook.run(fails=True)
        for name, instance in cache.items():
            assert instance.redis().config_get("slowlog-log-slower-than") == configured
            assert Message("REDIS_SET_CONFIG", "slowlog-log-slower-than", 4321) in run.steps(name)
        assert read_pids(cache) == pids and find_primary(cache) is primary
        assert [read_monitors(sentinel)[monitor]["parallel-syncs"] for monitor in MONITORS] == ["1", "7"]
        target = cache["redis2" if primary.name == "redis3" else "redis3"]
        run = playbook.run({"cistern_target": "cache", "redis_switchover_to": target.name}, name="redis_switchover")
        assert run.changed == 1 and find_primary(cache) is target
    finally:
        # The primary waits for its replicas, so all start at once.
        for instance in sessions.values():
            instance.run(f"systemctl unmask --runtime {instance.unit}; systemctl start --no-block {instance.unit}")
        wait_until_healthy()
        sentinel.execute_command("SENTINEL", "SET", MONITORS[1], "parallel-syncs", 1)


def test_run_after_a_reboot_changes_nothing_and_reports_a_sentinel_that_cannot_reach_its_peers(
    playbook, cache, sentinels, wait_until_healthy
):
    for instance in cache.values():
        faults.reboot_host(instance)
        wait_for(instance.role, 60)
    wait_until_healthy()
    isolated, deployments = cache["redis1"], ("cache", "sessions")
    client, rules = sentinels[isolated.name].redis(), BLOCK_SENTINEL_PORT.format(port=isolated.sentinel_port)
    subprocess.run([*faults.build_netns_prefix(isolated), "nft", "-f", "-"], input=rules, text=True, check=True)
    try:
        wait_for(lambda: not any(has_quorum(client, name) for name in MONITORS), 60)
        run = playbook.run()
    finally:
        faults.heal_partition(isolated)
    assert run.changed == 0, run.output
    for name in deployments:
        assert Message("SENTINEL_ISOLATED", name, isolated.name) in run.messages
