"""Settings that endanger existing data require confirmation. The unit tests cover each rule."""

import shutil

import pytest
import workload
from full_cache import fill_cache
from local_deployment import Deployment
from local_host import ModuleFailed
from local_redis import start_server
from messages import Message, raises
from waiting import wait_for

KEYS = 800


def fill(server):
    """Write about 8 MB, and return the content."""
    return workload.write(server, KEYS, value_bytes=10_000, databases=False)


@pytest.mark.parametrize("state", ["running", "stopped"])
@pytest.mark.smoke
def test_lowering_maxmemory_below_usage_needs_confirmation_and_makes_a_safety_copy(instance, network, state):
    deployment, original = instance.deployment, instance.config_file.read_text()
    expected = fill(instance)
    if state == "stopped":
        instance.service.stop()
    for policy, code in (("noeviction", "REDIS_SETTING_BLOCKS_WRITES"), ("allkeys-lru", "REDIS_SETTING_EVICTS_KEYS")):
        deployment.variables["redis_config"] = {"maxmemory": "4mb", "maxmemory-policy": policy}
        for run in (deployment.validate, deployment.configure, lambda: deployment.configure(check=True)):
            with raises(ModuleFailed, code, "4mb", KEYS, "cistern_confirm=cache"):
                run()
    assert instance.config_file.read_text() == original

    deployment.variables["cistern_confirm"] = "other,cache"
    steps = instance.configure()["steps"]
    wait_for(lambda: instance.call("DBSIZE") < KEYS)
    instance.call("SAVE")
    [copy] = instance.data_directory.glob("*/**/dump.rdb")
    assert str(copy.parent) in steps[0]
    recovered = start_server(network)
    shutil.copy(copy, recovered.data_directory)
    recovered.service.restart()
    workload.assert_content(recovered, expected)


def test_full_cache_can_be_reconfigured_without_confirmation_if_maxmemory_is_unchanged(instance, reconfigure):
    reconfigure({"maxmemory": "4mb"})
    fill_cache(instance.client())
    assert instance.call("INFO")["evicted_keys"]
    reconfigure({"maxmemory": "4mb", "maxmemory-policy": "allkeys-lfu", "databases": 20})
    instance.service.stop()
    reconfigure({"maxmemory": "4mb"})
    assert instance.call("DBSIZE")


@pytest.mark.smoke
def test_shrinking_a_cache_warns_and_needs_confirmation_only_for_an_implausible_limit(instance, reconfigure):
    reconfigure({"maxmemory": "64mb"})
    expected = workload.write(instance, KEYS, value_bytes=40_000)
    for limit, shown in ((512, "512 bytes"), ("4mb", "4mb")):
        with raises(ModuleFailed, "REDIS_SETTING_EVICTS_KEYS", shown):
            reconfigure({"maxmemory": limit})
    with raises(ModuleFailed, "REDIS_SETTING_BLOCKS_WRITES"):
        reconfigure({"maxmemory": "24mb", "maxmemory-policy": "noeviction"})
    workload.assert_content(instance, expected)
    instance.variables["redis_config"] = {"maxmemory": "24mb"}
    assert Message("REDIS_MAXMEMORY_LOWERED", "24mb") in instance.configure()["warnings"]
    wait_for(lambda: instance.call("DBSIZE") < KEYS)


@pytest.mark.parametrize("state", ["running", "stopped"])
@pytest.mark.parametrize("aof", [False, True])
def test_deleted_keys_do_not_return_after_persistence_is_turned_off(instance, reconfigure, aof, state):
    reconfigure({"appendonly": aof})
    expected = fill(instance)
    instance.call("SAVE")
    if state == "stopped":
        instance.service.stop()
    instance.deployment.variables["cistern_confirm"] = "cache"
    reconfigure({"appendonly": False, "save": []})
    workload.assert_content(instance, expected)
    instance.call("DEL", *(key for _database, key in expected.items))
    instance.service.restart()
    workload.assert_content(instance, workload.Content())
    assert list(instance.data_directory.glob("cistern-kept-*/dump.rdb"))


def test_unsafe_setting_on_one_replica_stops_the_run_before_any_change(network):
    deployment = Deployment(network, 1, redis_mode="replication")
    replica = deployment.add_instance(redis_host_config={"appendonly": True})
    primary = deployment.converge().instances[0]
    primary.call("SET", "key", 1)
    wait_for(lambda: replica.call("DBSIZE"))
    replica.variables.clear()
    deployment.variables["redis_config"] = {"hz": 20}
    with raises(ModuleFailed, "REDIS_SETTING_REDUCES_DURABILITY", "appendonly", replica.name):
        deployment.converge()
    assert primary.get_config("hz") == "10"


@pytest.mark.parametrize("line", ["", "no-such-directive 1\n", 'rename-command CONFIG ""\n'])
def test_refuses_to_discard_an_aof_enabled_only_by_config_set(instance, reconfigure, line):
    instance.call("SAVE")
    instance.call("CONFIG SET", "appendonly", "yes")
    wait_for(lambda: not instance.call("INFO")["aof_rewrite_in_progress"])
    expected = fill(instance)
    # With `appendfsync everysec`, Redis holds acknowledged writes in memory for up to 2 s while an fsync is running.
    wait_for(lambda: instance.call("INFO")["aof_buffer_length"] == 0)
    instance.service.kill()
    instance.config_file.write_text(instance.config_file.read_text() + line)
    assert instance.observe().errors == [Message("REDIS_SETTING_REDUCES_DURABILITY", "appendonly")]
    reconfigure({"appendonly": True})
    workload.assert_content(instance, expected)


def test_appendonly_added_by_hand_to_redis_conf_does_not_lose_keys_at_restart(instance, reconfigure):
    expected = fill(instance)
    instance.config_file.write_text(instance.config_file.read_text() + "appendonly yes\n")
    with raises(ModuleFailed, "REDIS_RESTART_UNSAFE", "appendonly"):
        instance.configure("restart", force_restart=True)
    instance.service.stop()
    reconfigure({"appendonly": True})
    workload.assert_content(instance, expected)


def test_keys_in_the_rdb_file_survive_a_restart_with_appendonly_enabled_by_hand(instance, reconfigure):
    expected = fill(instance)
    original = instance.config_file.read_text()
    instance.config_file.write_text(original + "appendonly yes\n")
    instance.service.restart()
    instance.service.kill()
    instance.config_file.write_text(original)
    reconfigure({})
    workload.assert_content(instance, expected)
