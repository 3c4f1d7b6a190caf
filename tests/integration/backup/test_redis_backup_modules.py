"""Backups and restores of the keys of a Redis module."""

import time

import redis
import tally_module
from local_backups import build_backup_settings, install_backups
from local_deployment import Deployment
from local_host import ModuleFailed
from messages import raises
from waiting import wait_for

# With an argument, the module also saves state outside the keys.
WITH_STATE = {"loadmodule": ["/usr/local/lib/tally.so state"]}


def start(network, size=1, path=tally_module.PACKAGED, **variables):
    """Return the first instance of a new deployment with backups, and the jobs of all instances."""
    deployment = Deployment(network, size, redis_backup=build_backup_settings(network), **variables)
    for instance in deployment.instances:
        tally_module.install(instance.host, path)
    return deployment.converge().instances[0], list(install_backups(deployment).values())


def test_backup_with_module_keys_is_verified_and_restored_only_into_a_server_with_the_module(network):
    instance, [jobs] = start(network)
    instance.call("TALLY.SET", "visits", 7)
    jobs.run("take")
    assert jobs.run("verify")["took"]
    instance.call("DEL", "visits")

    instance.variables["redis_packaged_modules"] = False
    for phase in ("change", "restart"):
        instance.configure(phase)
    instance.call("SET", "current", 1)
    jobs.configure()
    with raises(ModuleFailed, "BACKUP_MODULE_MISSING", "tallytype"):
        jobs.restore()
    # The inventory has the module again, but the server has not been restarted.
    instance.variables["redis_packaged_modules"] = True
    jobs.configure()
    with raises(ModuleFailed, "RESTORE_MODULE_NOT_LOADED", instance.name, "tally"):
        jobs.restore()
    assert instance.call("KEYS", "*") == ["current"]

    for phase in ("change", "restart"):
        instance.configure(phase)
    jobs.restore()
    assert (instance.call("KEYS", "*"), instance.call("TALLY.GET", "visits")) == (["visits"], 7)


def test_point_in_time_restore_replays_the_commands_of_a_module_from_redis_config(network):
    config = {**WITH_STATE, "appendonly": True, "appendfsync": "always", "aof-timestamp-enabled": True}
    instance, [jobs] = start(network, path="/usr/local/lib/tally.so", redis_config=config)
    instance.call("TALLY.SET", "visits", 7)
    moment = int(time.time()) + 1
    wait_for(lambda: time.time() > moment + 1)
    instance.call("TALLY.SET", "visits", 8)
    jobs.run("take")
    jobs.restore(time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(moment)))
    assert instance.call("TALLY.GET", "visits") == 7


def test_cluster_restore_copies_module_keys_and_needs_a_confirmation_to_drop_module_state(network):
    variables = {"redis_mode": "cluster", "redis_cluster_replicas": 0, "redis_config": WITH_STATE}
    instance, jobs = start(network, 3, "/usr/local/lib/tally.so", **variables)
    client = redis.RedisCluster(instance.address, instance.port, password=instance.password)
    owner = client.get_node_from_key("visits").redis_connection
    owner.execute_command("TALLY.SET", "visits", 7)
    moment = int(time.time())
    for each in jobs:
        each.back_up(timestamp=moment)
    owner.execute_command("TALLY.SET", "visits", 8)
    with raises(ModuleFailed, "RESTORE_MODULE_STATE_LOST", "tallytype", "cistern_confirm=cache"):
        jobs[0].restore()
    assert owner.execute_command("TALLY.GET", "visits") == 8
    jobs[0].restore(cistern_confirm=["cache"])
    assert owner.execute_command("TALLY.GET", "visits") == 7
