"""The newest copy of the data survives a start, whether a run or the service manager starts the server."""

import shutil

import pytest
import redis
from local_deployment import Deployment
from local_host import ModuleFailed
from local_keys import wait_for_keys, write_keys
from messages import Message, messages_in, raises
from waiting import wait_for

RDB, AOF, NO_PERSISTENCE = {}, {"appendonly": True}, {"save": []}
both_formats = pytest.mark.parametrize("config", [RDB, AOF], ids=["rdb", "aof"])


def create(network, config=RDB, **variables):
    deployment = Deployment(network, 2, redis_mode="replication", redis_config=config, **variables).converge()
    return deployment, *deployment.instances


def fill(deployment, count):
    write_keys(deployment.instances[0], count)
    assert_replicated(deployment, count)


def assert_replicated(deployment, count):
    primary, *replicas = deployment.instances
    wait_for(lambda: all(replica.is_replica_of(primary) for replica in replicas), 60)
    wait_for_keys(deployment.instances, count)
    busy = ("rdb_bgsave_in_progress", "aof_rewrite_in_progress", "aof_rewrite_scheduled")
    for server in deployment.instances:
        wait_for(lambda server=server: not any(map(server.call("INFO", "persistence").get, busy)), 60)


def stop_primary_with_stale_files(deployment):
    """Leave 500 keys in the primary's files and 600 on the replica. The files get new modification times."""
    primary = deployment.instances[0]
    fill(deployment, 500)
    primary.call("SAVE")
    old = shutil.copytree(primary.data_directory, primary.host.path("/old"))
    fill(deployment, 600)
    primary.service.stop()
    shutil.copytree(old, primary.data_directory, dirs_exist_ok=True, copy_function=shutil.copyfile)


def delete_files(server):
    shutil.rmtree(server.data_directory)
    server.data_directory.mkdir(0o750)


@both_formats
def test_run_recovers_a_stale_primary_from_its_replica(network, config):
    deployment, primary, _replica = create(network, config)
    stop_primary_with_stale_files(deployment)
    deployment.converge()
    assert primary.call("DBSIZE") == 600
    assert_replicated(deployment, 600)


@pytest.mark.parametrize("config", [RDB, NO_PERSISTENCE], ids=["rdb", "no-persistence"])
def test_primary_killed_before_its_first_snapshot_restarts_with_all_keys(network, config):
    deployment, primary, _replica = create(network, config, redis_default_user=False)
    for count in (500, 600):
        fill(deployment, count)
        primary.service.kill()
        primary.service.start()
        assert primary.call("DBSIZE") == count
    assert_replicated(deployment, 600)
    assert (primary.data_directory / "dump.rdb").exists() == (config == RDB)


@both_formats
def test_stopped_replica_is_not_overwritten_by_an_emptied_primary(network, config):
    deployment, primary, replica = create(network, config, redis_start_guard_timeout=0)
    fill(deployment, 500)
    replica.service.stop()
    primary.service.stop()
    delete_files(primary)
    with raises(ModuleFailed, "REDIS_STOPPED_REPLICA_NEWER", replica.name, 500):
        deployment.converge()
    with raises(RuntimeError, "REDIS_START_BLOCKED", replica.name):
        primary.service.start()
    primary.host.path(f"/var/lib/cistern-start-guard/{primary.unit}.override").touch()
    primary.service.start()

    with raises(RuntimeError, "REDIS_START_BLOCKED", primary.name, 500):
        replica.service.start()
    with raises(ModuleFailed, "REDIS_REPLICA_HAS_KEYS", 500, f"cistern_confirm={replica.name}"):
        replica.configure(check=True)

    deployment.variables["cistern_confirm"] = replica.name
    assert Message("REDIS_DATA_KEPT") in messages_in(replica.configure())
    assert list(replica.data_directory.glob("cistern-kept-confirmed-*/*"))
    assert_replicated(deployment, 0)


@both_formats
def test_stopped_deployment_recovers_from_the_replica_with_the_newest_files(network, config):
    deployment, primary, replica = create(network, config)
    stop_primary_with_stale_files(deployment)
    replica.service.stop()
    with raises(ModuleFailed, "REDIS_STOPPED_REPLICA_NEWER", [replica.name, 600], [primary.name, 500]):
        deployment.converge()
    replica.service.start()
    deployment.converge()
    assert_replicated(deployment, 600)


def test_stale_aof_with_more_keys_does_not_overwrite_a_stopped_replica(network):
    deployment, primary, replica = create(network, AOF)
    fill(deployment, 500)
    old = shutil.copytree(primary.data_directory, primary.host.path("/old"))
    primary.call("FLUSHALL")
    fill(deployment, 400)
    primary.service.stop()
    replica.service.stop()
    shutil.copytree(old, primary.data_directory, dirs_exist_ok=True)
    with raises(ModuleFailed, "REDIS_STOPPED_REPLICA_NEWER", [replica.name, 400], [primary.name, 500]):
        deployment.converge()
    replica.service.start()
    with raises(ModuleFailed, "REDIS_PRIMARY_MAY_BE_STALE", 400, 500):
        deployment.converge()
    assert replica.call("DBSIZE") == 400


@both_formats
def test_ordinary_starts_need_no_confirmation(network, config):
    deployment, primary, replica = create(network, config)
    fill(deployment, 500)
    replica.service.stop()
    write_keys(primary, 600)
    primary.service.restart()
    deployment.converge()
    assert_replicated(deployment, 600)

    replica.call("SAVE")
    for server in (primary, replica):
        server.service.kill(power_loss=True)
    for server in (replica, primary):
        server.service.start()
    assert_replicated(deployment, 600)


def test_stopped_member_with_writes_of_its_own_is_not_attached(network):
    deployment, primary, replica = create(network)
    fill(deployment, 500)
    replica.call("REPLICAOF", "NO", "ONE")
    replica.call("SET", "unique", 1)
    replica.service.stop()
    write_keys(primary, 600)
    with raises(ModuleFailed, "REDIS_REPLICA_HAS_KEYS", 501, primary.name):
        deployment.converge()


def test_replaced_primary_starts_as_a_replica(network):
    deployment, primary, replica = create(network)
    fill(deployment, 500)
    primary.service.kill()
    replica.call("REPLICAOF", "NO", "ONE")
    primary.service.start()
    wait_for(lambda: primary.is_replica_of(replica), 60)
    wait_for_keys(deployment.instances, 500)


@pytest.mark.parametrize("obstacle", ["bind", "requirepass"])
def test_refuses_second_primary_if_new_members_cannot_query_the_server_with_the_data(network, obstacle):
    deployment = Deployment(network, 2, redis_mode="replication")
    new, existing = deployment.instances
    directives = {"bind": existing.address, "port": existing.port, "dir": existing.data_directory}
    directives |= {"requirepass": existing.password}
    directives[obstacle] = {"bind": f"{network.prefix}.99", "requirepass": "the-previous-password"}[obstacle]
    existing.config_file.write_text("".join(f"{name} {value}\n" for name, value in directives.items()))
    existing.service.start()
    with redis.Redis(directives["bind"], existing.port, password=directives["requirepass"]) as client:
        client.set("key", 1)

    with raises(ModuleFailed, "REDIS_PRIMARY_HIDDEN", existing.name, "redis_initial_primary"):
        deployment.converge()
    assert not new.service.pid

    deployment.variables["redis_initial_primary"] = existing.name
    deployment.converge()
    assert new.is_replica_of(existing)
    wait_for_keys(deployment.instances, 1)
