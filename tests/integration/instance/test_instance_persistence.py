"""No configuration change loses keys, even when it is interrupted."""

import itertools

import pytest
import workload
from ansible_collections.cistern.core.plugins.module_utils.redis.instance import apply
from local_host import ModuleFailed
from messages import Message, raises
from waiting import wait_for


@pytest.mark.parametrize("save", [["900 1"], []], ids=["snapshots", "no_snapshots"])
def test_switching_aof_on_and_off_keeps_all_keys(instance, reconfigure, save):
    reconfigure({"save": save})
    instance.variables["cistern_confirm"] = "cache"
    expected = workload.write(instance)
    for appendonly in ("yes", "no"):
        pid = instance.service.pid
        assert Message("REDIS_SWITCH_AOF", appendonly) in reconfigure({"save": save, "appendonly": appendonly})
        assert instance.service.pid == pid
        workload.assert_content(instance, expected)
        instance.service.restart()
        # Without any persistence, no leftover file may be loaded.
        workload.assert_content(instance, expected if save or appendonly == "yes" else workload.Content())


def test_enabling_aof_on_a_stopped_server_keeps_all_keys(instance, reconfigure):
    expected = workload.write(instance)
    instance.service.stop()
    reconfigure({"appendonly": True})
    assert instance.get_config("appendonly") == "yes"
    instance.service.restart()
    workload.assert_content(instance, expected)


def test_restart_without_persistence_keeps_the_keys_and_leaves_no_snapshot(instance, reconfigure):
    reconfigure({"save": ""})
    assert instance.get_config("save") == ""
    expected = workload.write(instance)
    reconfigure({"save": "", "databases": 20})
    workload.assert_content(instance, expected)
    assert instance.get_config("databases") == "20"
    assert not (instance.data_directory / "dump.rdb").exists()


def test_restart_without_persistence_keeps_the_functions_of_a_server_without_keys(instance, reconfigure):
    reconfigure({"save": ""})
    workload.write(instance, 1)
    instance.call("FLUSHALL")
    libraries = instance.call("FUNCTION", "LIST")
    reconfigure({"save": "", "databases": 20})
    assert libraries and instance.call("FUNCTION", "LIST") == libraries


@pytest.mark.smoke
def test_data_directory_can_be_changed_only_while_redis_has_no_keys_or_functions(instance, reconfigure):
    target, link = instance.host.make_directory("/srv"), instance.host.path("/link")
    link.symlink_to(target)
    instance.variables["redis_data_dir"] = f"{link}/data/"
    workload.write(instance, 1)
    for command in (["FLUSHALL"], ["FUNCTION", "FLUSH"]):
        with raises(ModuleFailed, "REDIS_DATA_PATH_CHANGED", "redis_data_dir", target / "data"):
            reconfigure({})
        instance.call(*command)
    reconfigure({})
    assert instance.get_config("dir") == str(target / "data") and reconfigure({}) == []


@pytest.mark.smoke
def test_running_redis_is_not_switched_to_a_data_directory_that_already_contains_data(instance, reconfigure):
    expected = workload.write(instance)
    instance.call("SAVE")
    (instance.data_directory / "dump.rdb").rename(instance.host.make_directory("/srv/data") / "dump.rdb")
    instance.call("FLUSHALL")
    instance.call("FUNCTION", "FLUSH")
    instance.variables["redis_data_dir"] = "/srv/data"
    with raises(ModuleFailed, "REDIS_DATA_PATH_IN_USE", instance.unit):
        reconfigure({"appendonly": True})
    instance.service.stop()
    reconfigure({"appendonly": True})
    workload.assert_content(instance, expected)


class Interrupted(BaseException):
    """Stops the module without running its error handling."""


@pytest.mark.parametrize("completed_steps", [1, 2, 3, 4])
def test_rerun_completes_a_config_change_interrupted_at_any_step(instance, reconfigure, monkeypatch, completed_steps):
    change = {"maxmemory": "80mb", "databases": 24, "appendonly": True, "maxclients": 900}
    apply_step, counter = apply.apply_steps, itertools.count(1)

    def apply_and_interrupt(*arguments):
        apply_step(*arguments)
        if next(counter) == completed_steps:
            raise Interrupted

    expected = workload.write(instance)
    monkeypatch.setattr(apply, "apply_steps", apply_and_interrupt)
    with pytest.raises(Interrupted):
        reconfigure(change)
    reconfigure(change)
    workload.assert_content(instance, expected)
    assert (instance.get_config("databases"), instance.get_config("appendonly")) == ("24", "yes")
    assert reconfigure(change, check=True) == []


def test_failed_rdb_snapshot_is_a_health_problem_until_a_later_snapshot_succeeds(instance):
    snapshot, status = instance.data_directory / "dump.rdb", "rdb_last_bgsave_status"
    snapshot.mkdir()
    instance.call("BGSAVE")
    wait_for(lambda: instance.call("INFO")[status] == "err")
    observed = instance.observe()
    assert not observed.differs
    assert observed.health.instance == [Message("REDIS_PERSISTENCE_FAILED", [status, "err"])]

    snapshot.rmdir()
    instance.call("SAVE")
    assert instance.observe().health.instance == []
