"""The redis_sentinel module changes running Sentinels, and restarts them only when a setting requires it.

The tests share one deployment. A change that was applied stays in its inventory.
"""

import pytest
import redis
from ansible_collections.cistern.core.plugins.module_utils.redis import connection_checks
from ansible_collections.cistern.core.plugins.module_utils.redis.sentinel import steps as sentinel_steps
from local_host import ModuleFailed
from local_sentinel import SentinelDeployment
from messages import Message, extract_codes, raises
from sentinel_health import QuorumProbe, read_monitors
from waiting import wait_for

UNIT = "redis-sentinel.service"


@pytest.fixture(scope="module")
def deployment(module_network):
    return SentinelDeployment(module_network).converge()


@pytest.fixture
def cache(deployment):
    return deployment.wait_until_healthy()


def read_pids(cache):
    return [sentinel.service.pid for sentinel in cache.sentinels]


def read_ids(cache):
    return [sentinel.call("SENTINEL", "MYID") for sentinel in cache.sentinels]


def check_and_apply(cache, phase="change"):
    """Run a phase, assert that check mode predicted it, and return each Sentinel's steps."""
    planned = [result["steps"] for result in cache.configure_sentinels(phase, check=True)]
    assert [result["steps"] for result in cache.configure_sentinels(phase)] == planned
    return planned


def assert_change_survives_restart(cache):
    cache.wait_until_healthy().assert_sentinels_unchanged()
    for sentinel in cache.sentinels:
        sentinel.service.restart()
    cache.wait_until_healthy().assert_sentinels_unchanged()


def test_reverts_manual_sentinel_changes_without_a_restart(cache):
    pids, [quorum] = read_pids(cache), cache.read_monitor_values("quorum")
    for sentinel in cache.sentinels:
        sentinel.call("SENTINEL", "SET", "cache", "quorum", 1, "auth-pass", "it's-wrong")
        sentinel.call("SENTINEL", "CONFIG", "SET", "announce-port", 7)
    steps = [
        Message("SENTINEL_SET_CONFIG", ["announce-port", 7, cache.sentinels[0].port]),
        Message("SENTINEL_SET_CONFIG", ["quorum", 1, quorum], ["auth-pass", "(hidden)", "(hidden)"]),
    ]
    assert check_and_apply(cache) == [steps] * 3
    assert cache.read_monitor_values("quorum") == {quorum}
    assert read_pids(cache) == pids
    cache.wait_until_healthy().assert_sentinels_unchanged()


@pytest.mark.smoke
def test_sentinel_stops_monitoring_a_master_that_is_not_in_the_inventory_only_on_explicit_request(cache):
    pids, sentinel = read_pids(cache), cache.sentinels[0]
    sentinel.call("SENTINEL", "MONITOR", "old", sentinel.address, 6400, 2)
    result = sentinel.configure()
    assert (result["steps"], result["notes"]) == ([], [Message("SENTINEL_UNMANAGED_MONITOR", "old")])
    with raises(ModuleFailed, "SENTINEL_REMOVAL_HAS_MONITORS", "old"):
        sentinel.host.run("redis_remove", {"unit": UNIT, "conf": str(sentinel.config_file), "monitors": ["cache"]})

    retired = [{"name": "old", "endpoint": f"{sentinel.address} 6400"}]
    assert sentinel.configure(retired=retired)["steps"] == [Message("SENTINEL_REMOVE_MONITOR", "old")]
    assert list(read_monitors(sentinel.client())) == ["cache"]
    assert read_pids(cache) == pids


def test_keeps_quorum_while_sentinel_password_changes(cache):
    pids, old, new = read_pids(cache), cache.sentinels[0].passwords[1], r"another\one#of$the%Sentinels{}ä|=!"
    old_admin = cache.sentinels[0].password
    cache.variables.update(redis_sentinel_password=new, redis_sentinel_admin_password=new[::-1])
    clients = {each.name: [each.client(username=None, password=one) for one in (old, new)] for each in cache.sentinels}
    with QuorumProbe(clients, ["cache"]) as probe:
        assert check_and_apply(cache) == [[Message("SENTINEL_SET_ADMIN"), Message("SENTINEL_ADD_PASSWORD")]] * 3
        assert check_and_apply(cache, "rotate") == [[Message("SENTINEL_SET_CONFIG", "sentinel-pass")]] * 3
        revoked = [Message("SENTINEL_REMOVE_OLD_PASSWORDS"), Message("SENTINEL_REMOVE_OLD_ADMIN_PASSWORDS")]
        assert check_and_apply(cache, "finish") == [revoked] * 3
    assert probe.checks > 0 and probe.failures == []
    assert read_pids(cache) == pids
    for sentinel in cache.sentinels:
        for user, password in ((None, old), ("cistern-admin", old_admin)):
            with pytest.raises(redis.AuthenticationError):
                sentinel.client(username=user, password=password).ping()
    assert_change_survives_restart(cache)


def test_rejects_password_that_would_corrupt_sentinel_conf(cache, monkeypatch):
    monkeypatch.setitem(cache.variables, "redis_sentinel_password", 'with spaces and "quotes"')
    sentinel = cache.sentinels[0]
    content = sentinel.config_file.read_text()
    with raises(ModuleFailed, "SENTINEL_PASSWORD_INVALID_CHARACTER", "redis_sentinel_password"):
        sentinel.configure()
    assert sentinel.config_file.read_text() == content


def test_sentinel_gets_a_new_redis_password_only_after_the_instances_accept_it(cache):
    pids, old, new = read_pids(cache), cache.primary.password, r"another\one#of$the%instances{}ä|=!"
    cache.variables["redis_password"] = new
    for sentinel in cache.sentinels:
        with raises(ModuleFailed, "SENTINEL_AUTH_PASS_REJECTED", "cache", "--limit"):
            sentinel.configure()
        assert f"auth-pass cache {old}" in sentinel.config_file.read_text()

    cache.configure()
    assert check_and_apply(cache) == [[Message("SENTINEL_SET_CONFIG", "cache", "auth-pass")]] * 3
    assert read_pids(cache) == pids
    assert_change_survives_restart(cache)
    cache.assert_unchanged()


def test_sentinel_port_change_takes_effect_only_when_sentinel_is_restarted(cache):
    pids, ids, old = read_pids(cache), read_ids(cache), cache.sentinels[0].port
    cache.variables["redis_sentinel_port"] = new = old + 1
    reasons = ["port", old, new, "announce-port", old, new]
    for result in cache.configure_sentinels():
        assert result["pending"] == [Message("SENTINEL_RESTART_PENDING", UNIT, reasons)]
    assert read_pids(cache) == pids

    assert check_and_apply(cache, "restart") == [[Message("UNIT_RESTART", UNIT, reasons)]] * 3
    assert set(read_pids(cache)).isdisjoint(pids)
    assert read_ids(cache) == ids
    cache.wait_until_healthy().assert_sentinels_unchanged()


def test_sentinel_keeps_running_while_the_quorum_depends_on_it(cache, monkeypatch):
    sentinel, peer, _ = cache.sentinels
    pid = sentinel.service.pid
    sentinel.host.path(f"/etc/systemd/system/{UNIT}.d/cistern.conf").touch()
    peer.service.stop()
    try:
        wait_for(lambda: any(each["is_disconnected"] for each in sentinel.client().sentinel_sentinels("cache")), 30)
        with monkeypatch.context() as patch, raises(ModuleFailed, "SENTINEL_RESTART_UNSAFE", peer.name):
            patch.setattr(sentinel_steps, "QUORUM_TIMEOUT_SECONDS", 1)
            sentinel.configure("restart")
        assert sentinel.service.pid == pid
    finally:
        peer.service.start()
    sentinel.configure("restart")
    assert sentinel.service.pid != pid


def test_rerun_completes_a_sentinel_restart_that_was_interrupted_while_sentinel_was_stopped(cache):
    ids, stopped = read_ids(cache), cache.sentinels[0]
    stopped.service.stop()
    cache.variables["redis_sentinel_port"] += 1
    assert extract_codes(stopped.configure()["steps"]) == ["SENTINEL_EDIT_CONFIG", "UNIT_START"]
    cache.configure_sentinels("restart")
    assert read_ids(cache) == ids
    cache.wait_until_healthy().assert_sentinels_unchanged()


@pytest.mark.parametrize("is_running", [True, False], ids=["running", "stopped"])
def test_failed_sentinel_start_restores_the_previous_configuration(cache, monkeypatch, tmp_path, is_running):
    ids, sentinel = read_ids(cache), cache.sentinels[0]
    drop_in = sentinel.host.path(f"/etc/systemd/system/{UNIT}.d/cistern.conf")
    content = drop_in.read_text()
    if not is_running:
        sentinel.service.stop()
    with monkeypatch.context() as patch:
        patch.setitem(sentinel.variables, "redis_sentinel_port", cache.instances[0].port)
        patch.setitem(sentinel.variables, "redis_sentinel_log_file", str(tmp_path / "sentinel.log"))
        with raises(ModuleFailed, "UNIT_SYSTEMCTL_FAILED", UNIT, "Address already in use"):
            sentinel.configure()
            sentinel.configure("restart")
    assert sentinel.service.pid and drop_in.read_text() == content
    sentinel.configure("finish")  # Removes the logrotate rule of the abandoned log file.
    cache.wait_until_healthy().assert_sentinels_unchanged()
    assert read_ids(cache) == ids


@pytest.mark.parametrize(
    ("option", "spelling", "is_running"),
    [
        ("known-replica", "known-replica", False),
        ("known-replica", "KNOWN-SLAVE", False),
        ("known-sentinel", "known-sentinel", False),
        ("known-replica", "known-replica", True),
    ],
)
def test_run_repairs_a_file_that_lists_a_member_twice(cache, option, spelling, is_running):
    ids, sentinel = read_ids(cache), cache.sentinels[0]
    if not is_running:
        sentinel.service.stop()
    path = sentinel.host.path("/etc/redis/sentinel.conf")
    line = next(line for line in path.read_text().splitlines() if option in line)
    path.write_text(f"{path.read_text()}{line.replace(option, spelling)}\n")
    assert "more than once" in str([sentinel.configure(), sentinel.configure("restart")])
    assert path.read_text().count(line) == 1
    cache.wait_until_healthy().assert_sentinels_unchanged()
    assert read_ids(cache) == ids


def test_adding_and_removing_sentinel_hook_scripts_is_idempotent(cache, tmp_path):
    script = tmp_path / "hook"
    script.write_text("#!/bin/sh\n")
    for source in (str(script), ""):
        cache.variables.update(redis_sentinel_notification_script=source, redis_sentinel_reconfig_script=source)
        cache.configure_sentinels()
        restart = Message("UNIT_RESTART", "notification-script", "client-reconfig-script")
        assert check_and_apply(cache, "restart") == [[restart]] * 3
        cache.configure_sentinels("finish")
        cache.wait_until_healthy().assert_sentinels_unchanged()


def test_existing_handwritten_sentinel_conf_is_backed_up_and_taken_over(cache):
    ids, sentinel = read_ids(cache), cache.sentinels[0]
    sentinel.service.stop()
    lines = [line for line in sentinel.config_file.read_text().splitlines() if "Cistern" not in line]
    sentinel.config_file.write_text("\n".join([*lines, f"sentinel monitor mine {sentinel.address} 6400 1\n"]))
    sentinel.service.start()

    assert sentinel.configure()["steps"] == []
    assert sentinel.configure("restart")["steps"] == [
        Message("FILE_COPY", sentinel.config_file),
        Message("UNIT_RESTART", UNIT, sentinel.config_file),
    ]
    assert "mine" in read_monitors(sentinel.client())
    assert "sentinel monitor cache" in sentinel.config_file.with_suffix(".conf.before-cistern").read_text()
    assert read_ids(cache) == ids
    cache.wait_until_healthy().assert_sentinels_unchanged()


def test_connection_check_fails_when_other_sentinels_are_unreachable(cache, monkeypatch):
    check_connections = connection_checks.verify_connections
    monkeypatch.setattr(connection_checks, "verify_connections", lambda connections: check_connections(connections, 0))
    sentinel, *peers = cache.sentinels
    for peer in peers:
        peer.service.stop()
    try:
        with raises(ModuleFailed, "REDIS_CONNECTION_CHECK_FAILED", *([peer.address, peer.port] for peer in peers)):
            sentinel.configure("verify")
    finally:
        for peer in peers:
            peer.service.start()


def test_sentinel_monitor_options_change_without_a_restart(cache):
    pids = read_pids(cache)
    options = {"down-after-milliseconds": 7000, "failover-timeout": 90000, "parallel-syncs": 2}
    cache.variables.update(redis_sentinel_quorum=3, redis_sentinel_config=options)
    step = Message("SENTINEL_SET_CONFIG", "cache", ["quorum", 2, 3], ["down-after-milliseconds", 5000, 7000])
    assert check_and_apply(cache) == [[step]] * 3
    assert read_pids(cache) == pids
    assert_change_survives_restart(cache)
    for option, value in {"quorum": 3, **options}.items():
        assert cache.read_monitor_values(option) == {str(value)}
