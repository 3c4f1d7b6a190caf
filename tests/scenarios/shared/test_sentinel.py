"""Each Sentinel matches the inventory."""

import exposure
import pytest
import redis
import sentinels as suite
from test_redis import count_log_rotations, list_leaks, list_listen_addresses, read_unit_properties


def pytest_generate_tests(metafunc):
    if "sentinel" in metafunc.fixturenames:
        inventory = metafunc.config.getoption("ansible_inventory")
        if not inventory:
            raise pytest.UsageError("specify --ansible-inventory=inventories/<environment>")
        if not hasattr(metafunc.config, "_sentinels"):
            metafunc.config._sentinels = suite.read_sentinels(inventory)
        found = metafunc.config._sentinels
        metafunc.parametrize("sentinel", found.values(), ids=list(found), scope="session")


@pytest.fixture(scope="session", autouse=True)
def close_tunnels(pytestconfig):
    yield
    suite.close_tunnels(getattr(pytestconfig, "_sentinels", {}))


def is_anonymous(sentinel):
    return sentinel.vars["redis_sentinel_anonymous_discovery"]


def test_sentinel_clients_can_only_discover_servers(sentinel):
    client = sentinel.redis()
    if client.info("server")["redis_version"].startswith("6.0."):
        pytest.skip("Sentinel 6.0 has no ACLs")
    for command in (["PUBLISH", "cistern:probe", "x"], ["SENTINEL", "REMOVE", "cistern:probe"], ["ACL", "WHOAMI"]):
        with pytest.raises(redis.exceptions.NoPermissionError):
            client.execute_command(*command)


def test_sentinel_rejects_wrong_password(sentinel):
    if is_anonymous(sentinel):
        pytest.skip("redis_sentinel_anonymous_discovery is set")
    with pytest.raises(
        (redis.AuthenticationError, redis.ResponseError),
        match="NOAUTH|WRONGPASS|Authentication required|invalid username-password",
    ):
        sentinel.redis(password="not the password").ping()


def test_sentinel_listens_only_on_declared_addresses(sentinel):
    actual = list_listen_addresses(sentinel.run, sentinel.pid())
    wanted = {f"[{address}]" if ":" in address else address for address in sentinel.vars["redis_sentinel_bind"]}
    assert actual == {f"{address.lstrip('-')}:{sentinel.host.sentinel_port}" for address in wanted}


def test_sentinel_monitors_every_master_assigned_to_it_in_the_inventory(sentinel):
    names = [suite.parse_fields(each)["name"] for each in sentinel.redis().execute_command("SENTINEL", "MASTERS")]
    assert set(names) >= set(sentinel.monitors)


@pytest.mark.smoke
def test_declared_sentinel_monitor_settings_are_in_effect(sentinel):
    for name, deployment in sentinel.monitors.items():
        master = sentinel.master(name)
        reported = {option: value for option, value in deployment.settings.items() if option in master}
        assert set(suite.BASELINE) <= set(reported)
        assert {option: int(master[option]) for option in reported} == reported
        assert int(master["quorum"]) == deployment.quorum


def test_monitored_master_is_reachable_and_is_the_primary(sentinel):
    for name, deployment in sentinel.monitors.items():
        master = sentinel.master(name)
        primary = deployment.members[(master["ip"], int(master["port"]))]
        assert master["flags"] == "master" and int(master["info-refresh"]) < 30000
        assert primary.redis().execute_command("ROLE")[0] == "master"


def test_known_replicas_and_sentinels_match_the_inventory(sentinel):
    for name, deployment in sentinel.monitors.items():
        master = sentinel.master(name)
        replicas, others = sentinel.others("REPLICAS", name), sentinel.others("SENTINELS", name)
        assert set(replicas) == set(deployment.members) - {(master["ip"], int(master["port"]))}
        assert set(others) == deployment.sentinels - {sentinel.place}
        flags = [set(each["flags"].split(",")) for found in (replicas, others) for each in found.values()]
        assert not [each for each in flags if each & {"s_down", "o_down", "disconnected"}]
        assert {each["master-link-status"] for each in replicas.values()} <= {"ok"}


@pytest.mark.smoke
def test_sentinel_has_quorum_for_failover(sentinel):
    assert all(sentinel.has_quorum(name) for name in sentinel.monitors)


def test_sentinel_conf_has_mode_0640_and_a_monitor_line_for_each_deployment(sentinel):
    assert (
        sentinel.run(f"stat --format '%U:%G %a' {sentinel.conf}")
        == f"{sentinel.host.flavor}:{sentinel.host.flavor} 640"
    )
    lines = sentinel.run(f"cat {sentinel.conf}").splitlines()
    monitors = {line.split()[2]: line.split()[5] for line in lines if line.startswith("sentinel monitor ")}
    assert monitors.items() >= {name: str(deployment.quorum) for name, deployment in sentinel.monitors.items()}.items()


def test_sentinel_runs_as_redis_user(sentinel):
    assert sentinel.run(f"stat --format %U /proc/{sentinel.pid()}") == sentinel.host.flavor


def test_sentinel_unit_is_sandboxed_more_strictly_than_the_packaged_unit(sentinel):
    assert exposure.is_lower_than_packaged(sentinel.run, sentinel.unit)


def test_sentinel_hook_scripts_are_installed_only_when_declared(sentinel):
    for variable, option, name in (
        ("redis_sentinel_notification_script", "notification-script", "notification"),
        ("redis_sentinel_reconfig_script", "client-reconfig-script", "reconfig"),
    ):
        path = f"/usr/local/lib/cistern/sentinel-{name}"
        wanted = path if sentinel.vars[variable] else None
        assert {sentinel.master(each).get(option) for each in sentinel.monitors} == {wanted}
        file = sentinel.host.host.file(path)
        assert file.exists == bool(wanted)
        assert not wanted or (file.user, file.mode & 0o777) == ("root", 0o755)


def test_sentinel_unit_always_restarts_without_a_start_limit(sentinel):
    properties = read_unit_properties(sentinel.run, sentinel.unit, "StartLimitIntervalUSec", "Restart", "RestartUSec")
    assert properties == {"StartLimitIntervalUSec": "0", "Restart": "always", "RestartUSec": "1s"}


def test_logrotate_keeps_twelve_rotated_sentinel_log_files(sentinel):
    if sentinel.vars["redis_sentinel_log_file"]:
        assert count_log_rotations(sentinel.run, sentinel.vars["redis_sentinel_log_file"]) == 12


def test_sentinel_password_does_not_leak(sentinel):
    if is_anonymous(sentinel):
        pytest.skip("redis_sentinel_anonymous_discovery is set")
    leaks = list_leaks(sentinel.host, sentinel.vars["redis_sentinel_password"])
    assert leaks == []
