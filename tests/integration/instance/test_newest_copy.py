"""The newest copy of the data survives a start, whether a run or the service manager starts the server."""

import functools
import shutil
from types import SimpleNamespace

import pytest
import workload
from ansible_collections.cistern.core.plugins.module_utils.redis import data_files
from local_deployment import Deployment
from local_host import ModuleFailed
from messages import Message, extract_codes, extract_messages, raises
from waiting import wait_for

RDB, AOF, NO_PERSISTENCE = {}, {"appendonly": True}, {"save": []}
both_formats = pytest.mark.parametrize("config", [RDB, AOF], ids=["rdb", "aof"])


def create(network, config=RDB, **variables):
    deployment = Deployment(network, 2, redis_mode="replication", redis_config=config, **variables).converge()
    return deployment, *deployment.instances


def fill(deployment, count):
    written = workload.write(deployment.instances[0], count)
    assert_replicated(deployment, written)
    return written


def assert_replicated(deployment, expected):
    primary, *replicas = deployment.instances
    wait_for(lambda: all(replica.is_replica_of(primary) for replica in replicas), 60)
    workload.wait_for_content(deployment.instances, expected)
    busy = ("rdb_bgsave_in_progress", "aof_rewrite_in_progress", "aof_rewrite_scheduled")
    for server in deployment.instances:
        wait_for(lambda server=server: not any(map(server.call("INFO", "persistence").get, busy)), 60)


def stop_primary_with_stale_files(deployment):
    """Leave 500 keys in the primary's files and 600 on the replica, and return the latter.

    The files get new modification times.
    """
    primary = deployment.instances[0]
    fill(deployment, 500)
    primary.call("SAVE")
    old = shutil.copytree(primary.data_directory, primary.host.path("/old"))
    current = fill(deployment, 600)
    primary.service.stop()
    shutil.copytree(old, primary.data_directory, dirs_exist_ok=True, copy_function=shutil.copyfile)
    return current


def delete_files(server):
    shutil.rmtree(server.data_directory)
    server.data_directory.mkdir(0o750)


@pytest.mark.parametrize("config", [pytest.param(RDB, marks=pytest.mark.smoke), AOF], ids=["rdb", "aof"])
def test_primary_with_stale_data_files_is_recovered_from_its_replica(network, config):
    deployment, primary, _replica = create(network, config)
    current = stop_primary_with_stale_files(deployment)
    deployment.converge()
    workload.assert_content(primary, current)
    assert_replicated(deployment, current)


@pytest.mark.parametrize("config", [RDB, NO_PERSISTENCE], ids=["rdb", "no-persistence"])
def test_primary_killed_before_its_first_snapshot_restarts_with_all_keys(network, config):
    deployment, primary, _replica = create(network, config, redis_default_user=False)
    for count in (500, 600):
        current = fill(deployment, count)
        primary.service.kill()
        primary.service.start()
        workload.assert_content(primary, current)
    assert_replicated(deployment, current)
    assert (primary.data_directory / "dump.rdb").exists() == (config == RDB)


@pytest.mark.parametrize("config", [pytest.param(RDB, marks=pytest.mark.smoke), AOF], ids=["rdb", "aof"])
def test_stopped_replica_keeps_its_data_if_the_primary_has_lost_its_data_files(network, config):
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
    assert Message("REDIS_DATA_KEPT") in extract_messages(replica.configure())
    assert list(replica.data_directory.glob("cistern-kept-confirmed-*/*"))
    assert_replicated(deployment, workload.Content())


@both_formats
def test_stopped_deployment_recovers_from_the_replica_with_the_newest_files(network, config):
    deployment, primary, replica = create(network, config)
    current = stop_primary_with_stale_files(deployment)
    replica.service.stop()
    with raises(ModuleFailed, "REDIS_STOPPED_REPLICA_NEWER", [replica.name, 600], [primary.name, 500]):
        deployment.converge()
    replica.service.start()
    deployment.converge()
    assert_replicated(deployment, current)


def stop_all_with_larger_stale_aof(deployment, has_stop_record=True):
    """Leave 500 old keys in the primary's AOF and 400 current ones in the replicas' AOFs. Return both."""
    primary = deployment.instances[0]
    stale = fill(deployment, 500)
    old = shutil.copytree(primary.data_directory, primary.host.path("/old"))
    primary.call("FLUSHALL")
    current = fill(deployment, 400)
    for server in deployment.sentinels + deployment.instances:
        server.service.stop()
    shutil.copytree(old, primary.data_directory, dirs_exist_ok=True)
    if not has_stop_record:
        primary.host.path(f"/var/lib/cistern-start-guard/{primary.unit}.stopped").unlink()
    return stale, current


def count_kept_keys(server, reason):
    """Return the key count of the server's largest copy that was kept for this reason."""
    counts = []
    for copy in server.data_directory.glob(f"cistern-kept-{reason}-*"):
        settings = {"dir": str(copy), "appendonly": "yes" if any(copy.glob("appendonly*")) else "no"}
        with server.host.activated():
            counts.append(data_files.inspect_rdb_and_aof_files(settings, count_keys=True).keys)
    return max(counts, default=0)


@pytest.mark.parametrize(
    ("mode", "size", "has_stop_record"), [("replication", 2, True), ("replication", 2, False), ("sentinel", 3, True)]
)
def test_primary_with_a_stale_but_larger_aof_does_not_overwrite_a_stopped_replica(network, mode, size, has_stop_record):
    deployment = Deployment(network, size, redis_mode=mode, redis_config=AOF).converge()
    primary, replica = deployment.instances[:2]
    _stale, current = stop_all_with_larger_stale_aof(deployment, has_stop_record)
    remedy = f"cistern_confirm={primary.name}"
    with raises(ModuleFailed, "REDIS_STOPPED_REPLICA_NEWER", [replica.name, 400], [primary.name, 500], remedy):
        deployment.converge()
    replica.service.start()
    with raises(ModuleFailed, "REDIS_PRIMARY_MAY_BE_STALE", 400, 500, remedy):
        primary.configure(check=True)

    deployment.variables["cistern_confirm"] = primary.name
    deployment.validate()
    assert Message("REDIS_PRIMARY_STALE", replica.name) in extract_messages(primary.configure(check=True))
    assert not primary.service.pid
    assert not count_kept_keys(primary, "confirmed")
    deployment.converge()
    assert_replicated(deployment, current)
    assert count_kept_keys(primary, "confirmed") == 500


def test_operator_can_discard_the_stale_aof_of_a_primary_so_that_it_resyncs_under_sentinel(network):
    deployment = Deployment(network, 3, redis_mode="sentinel", redis_config=AOF).converge()
    primary, replica, _other = deployment.instances
    _stale, current = stop_all_with_larger_stale_aof(deployment)
    for server in [*deployment.sentinels, replica]:
        server.service.start()
    deployment.variables["cistern_confirm"] = primary.name
    deployment.converge()
    workload.wait_for_content(deployment.instances, current)
    assert count_kept_keys(primary, "confirmed") == 500


def test_primary_with_a_stale_aof_starts_only_after_operator_confirmation(network):
    deployment, primary, replica = create(network, AOF)
    stale, _current = stop_all_with_larger_stale_aof(deployment)
    replica.service.start()
    with raises(RuntimeError, "REDIS_START_BLOCKED", replica.name):
        primary.service.start()
    deployment.variables["cistern_confirm"] = replica.name
    deployment.converge()
    assert_replicated(deployment, stale)
    assert count_kept_keys(replica, "automatic") == 400


def test_replica_saves_a_copy_of_its_data_before_it_syncs_from_a_stale_primary(network):
    deployment, primary, replica = create(network, AOF)
    stale, _current = stop_all_with_larger_stale_aof(deployment, has_stop_record=False)
    for server in (primary, replica):
        server.service.start()
    assert_replicated(deployment, stale)
    assert count_kept_keys(replica, "automatic") == 400


def test_rdb_file_is_backed_up_and_loaded_if_the_aof_is_missing(network):
    deployment = Deployment(network, redis_config=AOF).converge()
    [server] = deployment.instances
    written = fill(deployment, 500)
    server.call("SAVE")
    server.service.stop()
    shutil.rmtree(server.data_directory / "appendonlydir")
    deployment.converge()
    workload.assert_content(server, written)
    assert count_kept_keys(server, "missing-aof") == 500
    assert not count_kept_keys(server, "confirmed")


@both_formats
def test_restarts_without_risk_of_data_loss_need_no_confirmation(network, config):
    deployment, primary, replica = create(network, config)
    fill(deployment, 500)
    replica.service.stop()
    current = workload.write(primary, 600)
    primary.service.restart()
    deployment.converge()
    assert_replicated(deployment, current)

    replica.call("SAVE")
    for server in (primary, replica):
        server.service.kill(power_loss=True)
    for server in (replica, primary):
        server.service.start()
    assert_replicated(deployment, current)


def test_stopped_server_with_diverged_writes_is_not_made_a_replica(network):
    deployment, primary, replica = create(network)
    fill(deployment, 500)
    replica.call("REPLICAOF", "NO", "ONE")
    replica.call("SET", "unique", 1)
    replica.service.stop()
    workload.write(primary, 600)
    with raises(ModuleFailed, "REDIS_REPLICA_HAS_KEYS", 501, primary.name):
        deployment.converge()


def test_former_primary_starts_as_a_replica_after_its_replica_was_promoted(network):
    deployment, primary, replica = create(network)
    written = fill(deployment, 500)
    primary.service.kill()
    replica.call("REPLICAOF", "NO", "ONE")
    primary.service.start()
    wait_for(lambda: primary.is_replica_of(replica), 60)
    workload.wait_for_content(deployment.instances, written)


def start_unmanaged(server, count, obstacle=None):
    """Start a server with `count` keys on a hand-written redis.conf. Return its content.

    `obstacle` hides it from the other members.
    """
    directives = {"bind": server.address, "port": server.port, "dir": server.data_directory}
    directives |= {"requirepass": server.password, "supervised": "auto"}
    if obstacle:
        prefix, _dot, number = server.address.rpartition(".")
        directives[obstacle] = {"bind": f"{prefix}.{100 + int(number)}", "requirepass": f"old-{number}"}[obstacle]
    server.config_file.write_text("".join(f"{name} {value}\n" for name, value in directives.items()))
    server.service.start()
    client = functools.partial(server.client, host=directives["bind"], password=directives["requirepass"])
    return workload.write(SimpleNamespace(client=client, name=server.name), count, prefix=server.name)


@pytest.mark.parametrize("obstacle", ["bind", pytest.param("requirepass", marks=pytest.mark.smoke)])
def test_no_new_primary_is_started_while_an_existing_redis_server_cannot_be_queried(network, obstacle):
    deployment = Deployment(network, 2, redis_mode="replication")
    new, existing = deployment.instances
    written = start_unmanaged(existing, 1, obstacle)

    with raises(ModuleFailed, "REDIS_PRIMARY_HIDDEN", existing.name, "redis_initial_primary"):
        deployment.converge()
    assert not new.service.pid

    deployment.variables |= {"redis_initial_primary": existing.name, "cistern_confirm": deployment.name}
    deployment.converge()
    assert new.is_replica_of(existing)
    workload.wait_for_content(deployment.instances, written)


@pytest.mark.parametrize(
    ("chosen", "obstacles"), [(0, ["bind", "bind"]), (1, ["requirepass", "bind"]), (0, ["bind", None])]
)
def test_one_of_two_primaries_with_data_becomes_a_replica_after_the_operator_picks_the_one_to_keep(
    network, chosen, obstacles
):
    deployment = Deployment(network, 3, redis_mode="replication")
    servers, counts = deployment.instances[:2], (30, 20)
    written = [start_unmanaged(*each) for each in zip(servers, counts, obstacles, strict=True)]
    winner, loser = servers[chosen], servers[1 - chosen]
    listed = [[server.name, count] for server, count in zip(servers, counts, strict=True)]
    with raises(ModuleFailed, "REDIS_PRIMARY_HIDDEN", *listed, f"cistern_confirm={loser.name}"):
        deployment.converge()

    deployment.variables |= {"redis_initial_primary": winner.name, "cistern_confirm": winner.name}
    with raises(ModuleFailed, "REDIS_PRIMARY_HIDDEN"):
        deployment.converge()
    deployment.variables["cistern_confirm"] = [loser.name, deployment.name]
    deployment.converge()
    assert all(server.is_replica_of(winner) for server in deployment.instances if server is not winner)
    workload.wait_for_content(deployment.instances, written[chosen])
    assert count_kept_keys(loser, "confirmed") == counts[1 - chosen]


@pytest.mark.parametrize(
    ("is_initial", "obstacle"), [(False, "bind"), (True, "bind"), (True, None)], ids=["replica", "hidden", "visible"]
)
def test_new_empty_host_becomes_a_replica_even_if_all_existing_servers_were_stopped(network, is_initial, obstacle):
    deployment = Deployment(network, 2, redis_mode="sentinel").converge()
    existing = deployment.instances[0]
    written = fill(deployment, 500)
    for server in deployment.sentinels + deployment.instances:
        server.service.stop()
    new = deployment.add_instance()
    start_unmanaged(new, 0, obstacle)
    if is_initial:
        deployment.variables["redis_initial_primary"] = new.name
        deployment.instances.reverse()
    if not obstacle:
        with pytest.raises(ModuleFailed) as refusal:
            deployment.converge()
        assert extract_codes(str(refusal.value).splitlines()) == ["REDIS_REPLICA_HAS_KEYS"]
        assert str(refusal.value) == Message("REDIS_REPLICA_HAS_KEYS", [existing.name, 500])
        new.service.stop()
        existing.service.start()
    deployment.converge()
    assert new.is_replica_of(existing)
    workload.wait_for_content(deployment.instances, written)
