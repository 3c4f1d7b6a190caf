"""Upgrade a Sentinel deployment from the distribution's Redis 7.0 to the vendor's 8.0.

The tests run in file order, because this cannot be undone.
"""

import instances
import pytest
import redis_archive
from load import Load
from messages import Message

PLAYBOOK = "redis_upgrade"


@pytest.fixture(scope="module")
def upgrade(vendor):
    """The extra variables of the upgrade."""
    return {**vendor, "redis_version": redis_archive.SERIES, "cistern_target": "cache"}


def read_servers(cache):
    """Return the (version, run ID) of each instance and Sentinel."""
    clients = [client for each in cache.values() for client in (each.direct(seconds=10), each.sentinel(seconds=10))]
    return [(info["redis_version"], info["run_id"]) for info in (client.info("server") for client in clients)]


def snapshot(cache):
    # grep exits with 1 while the APT directories are empty.
    command = "dpkg-query --show 'redis*'; grep -rs '' /etc/apt/preferences.d /etc/apt/sources.list.d || true"
    return read_servers(cache), [each.run(command) for each in cache.values()]


def test_check_mode_reports_the_upgrade_and_changes_nothing(cache, upgrade, cache_playbook):
    before = snapshot(cache)
    run = cache_playbook.check(upgrade, name=PLAYBOOK)
    assert run.changed and Message("REDIS_UPGRADE_PENDING", "cache", ["8.0", "7.0"]) in run.messages, run.output
    assert snapshot(cache) == before


def test_upgrade_under_load_loses_no_acknowledged_write(cache, upgrade, cache_playbook):
    assert all(version.startswith("7.0.") for version, _run_id in read_servers(cache))
    [primary] = instances.list_primaries(cache)
    load = Load(
        [(each.address, each.sentinel_port) for each in cache.values()],
        primary.vars["redis_sentinel_master_name"] or "cache",
        password=primary.vars["redis_password"],
        user=primary.user,
        sentinel_password=primary.vars["redis_sentinel_password"],
        ca=primary.ca,
        shown=primary.shown(),
    )
    with load:
        load.wait_steady()
        run = cache_playbook.run(upgrade, name=PLAYBOOK)
        load.wait_steady()
    assert load.verify() == [], load.result().summary()
    load.forget()
    assert all(version.startswith("8.0.") for version, _run_id in read_servers(cache))
    assert Message("REDIS_SWITCH_OVER") in run.steps(primary.name), run.output
    [promoted] = instances.list_primaries(cache)
    assert promoted is not primary


def test_upgrade_loads_the_packaged_modules(cache):
    [primary] = instances.list_primaries(cache)
    client = primary.direct(seconds=60)
    client.execute_command("TALLY.SET", "visits", 7)
    assert client.wait(2, 30000) == 2
    assert [each.direct(seconds=10).execute_command("TALLY.GET", "visits") for each in cache.values()] == [7] * 3


def test_second_upgrade_changes_nothing(upgrade, cache_playbook):
    run = cache_playbook.run(upgrade, name=PLAYBOOK)
    assert run.changed == 0 and Message("REDIS_UPGRADE_PENDING") not in run.messages, run.output


def test_refuses_a_downgrade(cache, upgrade, cache_playbook):
    before = snapshot(cache)
    run = cache_playbook.run({**upgrade, "redis_version": "7.0"}, fails=True, name=PLAYBOOK)
    assert Message("REDIS_DOWNGRADE_REFUSED", ["7.0", "8.0"]) in run.messages, run.output
    assert snapshot(cache) == before
