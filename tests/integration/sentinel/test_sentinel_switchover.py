"""A planned switchover loses no acknowledged write. tests/drill limits the duration of the write pause."""

import contextlib
import json
import os
import signal
import subprocess
import sys

import pytest
from ansible_collections.cistern.core.plugins.module_utils.host import interruption
from ansible_collections.cistern.core.plugins.module_utils.host.errors import Failed
from ansible_collections.cistern.core.plugins.module_utils.redis.switchover.apply import switch_over_to_replica
from local_host import PLUGINS, ModuleFailed
from local_sentinel import SentinelDeployment
from messages import Message, raises
from waiting import wait_for

TEMPORARY_SETTINGS = ("replica-priority", "min-replicas-to-write", "min-replicas-max-lag", "repl-ping-replica-period")
# Runs the module and kills it when it reaches the method of Run that the first argument names.
KILLED_SWITCHOVER = f"""
import json, signal, sys
from local_host import run_module
from {PLUGINS}.module_utils.redis.switchover.run import Run
setattr(Run, sys.argv[1], lambda *_: signal.raise_signal(signal.SIGKILL))
run_module("redis_switchover", json.load(sys.stdin))
"""


@pytest.fixture(scope="module")
def deployment(module_network):
    return SentinelDeployment(module_network, redis_default_user=False).converge()


@pytest.fixture
def cache(deployment):
    return deployment.wait_until_healthy()


def read_settings(cache):
    return [[instance.get_config(name) for name in TEMPORARY_SETTINGS] for instance in cache.instances]


@pytest.mark.parametrize("has_target", [True, False], ids=["chosen_replica", "best_replica"])
def test_switchover_loses_no_acknowledged_writes(cache, has_target):
    settings, replicas = read_settings(cache), cache.replicas
    target = replicas[-1] if has_target else None
    with cache.create_load() as load:
        load.wait_steady()
        result = cache.switch_over(target)
        load.wait_steady()
    assert load.verify() == []
    assert result["changed"] and result["primary"] == cache.primary.name
    assert cache.primary in ([target] if target else replicas)
    assert read_settings(cache) == settings
    cache.assert_unchanged()


def test_switchover_to_the_current_primary_changes_nothing(cache):
    assert not cache.switch_over(cache.primary)["changed"]


def test_switchover_of_a_host_demotes_it_only_if_it_is_the_primary(cache):
    primary = cache.primary
    assert not cache.switch_over(cache.replicas[0], demote=cache.replicas[1].name)["changed"]
    assert cache.switch_over(demote=primary.name)["changed"]
    assert cache.primary is not primary
    repeated = cache.switch_over(demote=primary.name)
    assert not repeated["changed"] and Message("SWITCHOVER_NOT_NEEDED", cache.primary.name) in repeated["notes"]


def test_switchover_in_check_mode_only_reports_its_steps(cache):
    primary, target, settings = cache.primary, cache.replicas[0], read_settings(cache)
    assert Message("SWITCHOVER_START_FAILOVER", target.name) in cache.switch_over(target, check=True)["steps"]
    assert cache.primary is primary
    assert read_settings(cache) == settings


@pytest.mark.parametrize(
    ("last_step", "completes"), [("SWITCHOVER_WAIT_FOR_PRIORITIES", False), ("SWITCHOVER_PAUSE_WRITES", True)]
)
def test_switchover_outlives_its_run_only_after_pausing_writes(cache, monkeypatch, last_step, completes):
    primary = cache.primary
    target = cache.replicas[0]
    settings = read_settings(cache)
    steps = []
    monkeypatch.setattr(interruption, "has_run_ended", lambda: Message(last_step) in steps)
    with primary.host.activated(), contextlib.suppress(interruption.RunEnded):
        passwords = cache.sentinels[0].passwords
        switch_over_to_replica(cache.describe(), [primary.password], passwords, target.endpoint, steps.append)
    assert cache.primary is (target if completes else primary)
    assert read_settings(cache) == settings


def count_replicas_marked_down(sentinel):
    with sentinel.client() as client:
        return sum(each["is_sdown"] for each in client.sentinel_slaves("cache"))


def test_switchover_proceeds_while_another_replica_is_down(cache):
    primary, (target, stopped) = cache.primary, cache.replicas
    stopped.service.kill()
    try:
        with cache.create_load() as load:
            load.wait_steady()
            with raises(ModuleFailed, "REDIS_REPLICA_UNREACHABLE", stopped.name):
                cache.switch_over(stopped)
            assert cache.primary is primary
            wait_for(lambda: all(count_replicas_marked_down(each) == 1 for each in cache.sentinels), 60)
            cache.switch_over(target)
            load.wait_steady()
    finally:
        stopped.service.start()
    stopped.configure()
    wait_for(lambda: stopped.is_replica_of(target), 60)
    cache.wait_until_healthy()
    assert load.verify() == []
    assert cache.primary is target


def test_switchover_rolls_back_when_the_target_replica_hangs(cache):
    primary, target, settings = cache.primary, cache.replicas[0], read_settings(cache)

    def freeze_during_pause(step):
        if step == Message("SWITCHOVER_PAUSE_WRITES"):
            target.service.freeze()

    with cache.create_load() as load:
        load.wait_steady()
        try:
            with primary.host.activated(), raises(Failed, "SWITCHOVER_PRIMARY_UNCHANGED"):
                switch_over_to_replica(
                    cache.describe(),
                    [primary.password],
                    cache.sentinels[0].passwords,
                    target.endpoint,
                    freeze_during_pause,
                )
        finally:
            target.service.thaw()
        load.wait_steady()
    assert load.verify() == []
    assert cache.primary is primary
    assert read_settings(cache) == settings
    assert not cache.switch_over(primary)["changed"]


@pytest.mark.parametrize("method", ["wait_for_failover", "attach_replica"], ids=["before_promotion", "after_promotion"])
def test_next_run_completes_a_switchover_whose_process_was_killed(cache, method):
    target, settings = cache.replicas[0], read_settings(cache)
    with cache.create_load() as load:
        load.wait_steady()
        killed = subprocess.run(
            [sys.executable, "-c", KILLED_SWITCHOVER, method],
            input=json.dumps(cache.switchover_arguments(target)).encode(),
            env={**os.environ, "PYTHONPATH": os.pathsep.join(sys.path)},
            timeout=120,
            check=False,
        )
        assert killed.returncode == -signal.SIGKILL
        assert cache.switch_over(target)["changed"]
        load.wait_steady()
    assert load.verify() == []
    assert cache.primary is target
    assert read_settings(cache) == settings
    cache.assert_unchanged()


def test_switchover_works_while_the_primary_is_out_of_memory(network):
    config = {"maxmemory": "16mb", "maxmemory-policy": "noeviction"}
    cache = SentinelDeployment(network, redis_config=config).converge().wait_until_healthy()
    settings = read_settings(cache)
    target = cache.replicas[0]
    cache.primary.call("SETRANGE", "large", 20 << 20, "x")
    wait_for(lambda: all(each.call("EXISTS", "large") for each in cache.replicas))
    assert cache.switch_over(target)["changed"]
    assert cache.primary is target and target.call("EXISTS", "large")
    assert read_settings(cache) == settings
