"""A standby keeps the data of its source, and stays manageable while that source is down."""

from unittest import mock

import pytest
import workload
from ansible_collections.cistern.core.plugins.module_utils.host import records
from ansible_collections.cistern.core.plugins.plugin_utils.model.redis import describe_promotion
from ansible_collections.cistern.core.plugins.plugin_utils.redis.check import Check
from local_backups import build_backup_settings, install_backups, restore_across_members
from local_deployment import Deployment
from local_host import ModuleFailed
from local_redis import start_server
from messages import raises

SIZES = {"standalone": 1, "replication": 2, "sentinel": 3}


@pytest.fixture
def source(network):
    server = start_server(network)
    workload.write(server)
    return server


def follow(network, source, mode, **variables):
    external = {"host": source.address, "port": source.port, "password": source.password}
    return Deployment(network, SIZES[mode], redis_mode=mode, redis_external_primary=external, **variables)


def promote(deployment, jobs=None, check=False, confirm=()):
    first = deployment.instances[0]
    registers = {name: {"__redis_check": deployment.check_result()} for name in deployment.hostvars}
    for name, job in (jobs or {}).items():
        registers[name]["__redis_restored"] = job.restore("", __redis_restore_cached=True)
    options = records.dump(describe_promotion(deployment.build_inventory(registers)[first.name]))
    with mock.patch("signal.signal"):  # The module would replace pytest's signal handlers.
        return first.host.run("redis_promote", {**options, "password": first.password, "confirm": [*confirm]}, check)


def lose_source(deployment, source):
    """Also close the links between the members, as repl-timeout does a minute later."""
    source.service.kill()
    for each in deployment.instances:
        each.call("CLIENT", "KILL", "TYPE", "master")


def write_megabytes(server, count):
    for number in range(count * 16):
        server.call("SET", f"large:{number}", "x" * 65000)


def test_backlog_must_fit_before_following_unless_both_sides_are_caches(network, source):
    write_megabytes(source, 32)
    deployment = follow(network, source, "replication", redis_config={"maxmemory": "40mb"})
    with raises(ModuleFailed, "REDIS_SOURCE_TOO_LARGE"):
        deployment.validate()
    source.call("CONFIG", "SET", "maxmemory", "40mb", "maxmemory-policy", "allkeys-lfu")
    deployment.validate()


def test_promotion_evicts_nothing_with_the_advised_maxmemory(network, source):
    deployment = follow(network, source, "replication", redis_config={"maxmemory": "40mb"}).converge()
    write_megabytes(source, 32)
    workload.wait_for_content(deployment.instances, workload.read(source))
    with raises(ModuleFailed, "REDIS_SOURCE_TOO_LARGE") as caught:
        promote(deployment)
    [advised] = [word for word in str(caught.value).split() if word.endswith("mb")]
    deployment.variables["redis_config"] = {"maxmemory": advised}
    promote(deployment.converge())
    write_megabytes(deployment.instances[0], 32)
    assert deployment.instances[0].call("INFO", "stats")["evicted_keys"] == 0


@pytest.mark.parametrize(
    ("theirs", "ours", "weaker"),
    [
        ({"appendonly": "yes"}, {}, ["maxmemory-policy", "appendonly"]),
        ({"appendonly": "yes"}, {"appendonly": True, "maxmemory-policy": "noeviction"}, []),
        ({"appendonly": "yes", "appendfsync": "always"}, {"appendonly": True, "maxmemory": 0}, ["appendfsync"]),
        ({"save": "60 1", "maxmemory": "1gb", "maxmemory-policy": "allkeys-lfu"}, {"save": []}, ["save"]),
    ],
)
def test_reports_weaker_settings_before_following(network, theirs, ours, weaker):
    deployment = follow(network, start_server(network, theirs), "standalone", redis_config=ours)
    with mock.patch.object(Check, "build_result", autospec=True, side_effect=Check.build_result) as spy:
        deployment.validate()
    found = spy.call_args.args[0].find_problems()
    assert [each.values["directive"] for each in found if each.code == "REDIS_SOURCE_SETTING_WEAKER"] == weaker


@pytest.mark.parametrize(
    ("mode", "config"), [("standalone", {"appendonly": True}), ("replication", {"save": []}), ("sentinel", {})]
)
def test_is_reconfigured_and_backed_up_while_the_source_is_down(network, source, mode, config):
    deployment = follow(network, source, mode, redis_config=config, redis_backup=build_backup_settings(network))
    jobs = install_backups(deployment.converge())
    expected = workload.write(source, 40, prefix="late")
    workload.wait_for_content(deployment.instances, expected)
    lose_source(deployment, source)

    taken = [job.run("take") for job in jobs.values()]
    assert [each["snapshot"]["keys"] for each in taken if each["took"]] == [len(expected)]
    assert jobs["cache1"].run("verify")["took"]

    deployment.variables["redis_config"] = {**config, "hz": 20, "databases": 20}
    deployment.converge()
    for each in reversed(deployment.instances):
        each.configure("restart")
        each.configure("verify")
        assert (each.get_config("hz"), each.get_config("databases")) == ("20", "20")
        assert not each.observe().differs
    workload.assert_content(deployment.instances, expected)
    assert not any(each.is_critical for each in deployment.health().findings)

    promote(deployment, jobs, confirm=["cache"])
    workload.assert_content(deployment.converge().instances, expected)


def test_emptied_site_needs_a_confirmation_and_names_the_backup_with_the_data(network, source):
    deployment = follow(network, source, "replication", redis_backup=build_backup_settings(network))
    jobs = install_backups(deployment.converge())
    expected = workload.read(source)
    full = jobs["cache2"].run("take")["snapshot"]["id"]
    promote(deployment, jobs, check=True)
    source.service.kill()
    source.service.start()
    source.call("SET", "after the restart", 1)
    workload.wait_for_content(deployment.instances, workload.read(source))
    with raises(ModuleFailed, "PROMOTION_DATA_MISSING", full):
        promote(deployment, jobs, check=True)
    assert jobs["cache2"].run("take")["snapshot"]["keys"] == 1
    with raises(ModuleFailed, "PROMOTION_DATA_MISSING", full):
        promote(deployment, jobs)

    promote(deployment, jobs, confirm=["cache"])
    deployment.converge()
    restore_across_members(jobs, "cache1", full)
    workload.assert_content(deployment.instances, expected)
