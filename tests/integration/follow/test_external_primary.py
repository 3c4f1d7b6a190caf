"""Follow a hand-built server, and promote the deployment."""

import json
import os
import time
from unittest import mock

import conda
import pytest
import redis
import tally_module
import workload
from ansible_collections.cistern.core.plugins.module_utils.host.errors import Refused
from ansible_collections.cistern.core.plugins.module_utils.redis import job_instance
from ansible_collections.cistern.core.plugins.module_utils.redis.info import Info
from ansible_collections.cistern.core.plugins.module_utils.redis.promotion import steps
from ansible_collections.cistern.core.plugins.module_utils.redis.restore.observe import read_state_before_restore
from ansible_collections.cistern.core.plugins.module_utils.redis.switchover.observe import Servers
from external_primary import MovingWriter
from local_deployment import Deployment
from local_doctor import diagnose_deployment
from local_host import ModuleFailed
from local_promotion import assert_settled, promote, replace_machine, restart
from local_proxy import ProxiedDeployment
from local_redis import start_replica, start_sentinels, start_server
from local_sentinel import SentinelDeployment
from messages import raises
from waiting import wait_for

SECRET = 'the "ancient" pass\\word'
REPLICATE = ("+ping", "+info", "+psync", "+replconf")


@pytest.fixture
def source(network):
    server = start_server(network)
    workload.write(server)
    return server


def describe(source, *rules):
    """Return redis_external_primary, with a new user that has `rules` or else all commands."""
    source.call("ACL", "SETUSER", "copy", "on", f">{SECRET}", *(rules or ["+@all"]))
    return {"host": source.address, "port": source.port, "user": "copy", "password": SECRET}


def follow(network, source, *rules, size=1, **variables):
    mode = "replication" if size > 1 else "standalone"
    return Deployment(network, size, redis_mode=mode, redis_external_primary=describe(source, *rules), **variables)


def promote_under_writes(deployment, source):
    with MovingWriter(source.client(socket_timeout=0.3), deployment.instances[0].client()) as writer:
        writer.wait_for_writes("old")
        promote(deployment)
        writer.wait_for_writes("new")
    assert writer.count_lost() == 0


@pytest.mark.parametrize("size", [1, 2])
def test_follows_across_restarts_and_never_again_after_the_promotion(network, source, size):
    deployment = follow(network, source, size=size)
    first = deployment.instances[0]
    assert "ancient" not in json.dumps(deployment.configure(check=True))
    deployment.converge()
    workload.assert_content(deployment.instances, workload.read(source))
    first.call("CONFIG", "REWRITE")
    restart(first)
    wait_for(lambda: first.is_replica_of(source), 60)
    first.configure("restart", force_restart=True)
    first.service.stop()
    assert_settled(deployment.converge())
    assert first.observe().health.following.lag_bytes is not None

    assert promote(deployment, check=True)["changed"]
    promote_under_writes(deployment, source)
    restart(first)
    assert_settled(deployment.converge())
    assert first.is_primary()
    assert "masteruser" not in first.config_file.read_text()
    assert not promote(deployment)["changed"]


def test_sentinels_of_both_sides_stay_apart_with_the_same_name_and_password(network, source):
    deployment = SentinelDeployment(network, redis_sentinel_password=source.password).converge()
    [foreign] = start_sentinels([source.host], source, settings={"failover-timeout": 1000})
    foreign.call("SENTINEL", "DEBUG", "INFO-PERIOD", 200, "PUBLISH-PERIOD", 200)
    deployment.variables["redis_external_primary"] = describe(source)
    assert "SENTINEL_UNMANAGED_MONITOR" not in str(deployment.sentinels[0].observe().notes)
    assert_settled(deployment.converge())
    first, second, _third = deployment.instances
    assert [each.call("INFO", "sentinel")["sentinel_masters"] for each in deployment.sentinels] == [0, 0, 0]
    wait_for(lambda: foreign.call("INFO", "sentinel")["master0"]["slaves"] == 1, 60)
    with pytest.raises(redis.ResponseError, match="NOGOODSLAVE"):
        foreign.call("SENTINEL", "FAILOVER", "cache")
    with raises(ModuleFailed, "REDIS_SOURCE_NOT_PROMOTED"):
        deployment.switch_over(second)
    with raises(ModuleFailed, "REDIS_SOURCE_NOT_PROMOTED"):
        deployment.validate("redis_rotate")
    report = diagnose_deployment(deployment, hidden=[SECRET]).output
    assert "REDIS_SOURCE_FOLLOWED" in report
    assert [code for code in ("SENTINEL_NO", "REDIS_REPLICA_", "REDIS_PRIMARY_") if code in report] == []

    promote_under_writes(deployment, source)
    # A Sentinel demotes a known replica that has been a primary for four publishing periods.
    time.sleep(3)
    deployment.converge().wait_until_healthy()
    assert deployment.primary is first
    assert foreign.call("INFO", "sentinel")["master0"]["sentinels"] == 1

    deployment.switch_over(second)
    replace_machine(first)
    deployment.converge()
    assert first.is_replica_of(second)
    assert "cistern-promoted" in first.call("ACL", "USERS")
    assert source.call("INFO", "replication")["connected_slaves"] == 0


def test_proxy_and_sentinel_clients_can_write_before_the_deployment_is_provisioned_again(network, source):
    deployment = ProxiedDeployment(network, redis_default_user=False, redis_external_primary=describe(source))
    first, _second, third = deployment.converge().start_proxy().instances
    assert deployment.find_server() is None
    third.service.stop()
    wait_for(lambda: deployment.list_problems() == ["REDIS_PROXY_NO_PRIMARY"], 60)
    *running, stopped = deployment.sentinels
    stopped.service.stop()

    promote(deployment)
    for each in running:
        assert each.call("INFO", "sentinel")["master0"]["address"] == f"{first.address}:{first.port}"
        # A Sentinel discovers the replicas only if it can log in.
        wait_for(lambda each=each: each.call("INFO", "sentinel")["master0"]["slaves"] == 1, 60)
    wait_for(lambda: deployment.find_server() is first, 60)
    assert deployment.connect().incr("promoted") == 1
    assert_settled(deployment.converge())


def test_promotion_changes_nothing_if_the_follower_cannot_save_its_role(network, source):
    deployment = follow(network, source).converge()
    [follower] = deployment.instances
    moved = follower.config_file.parent.rename(follower.config_file.parent.with_name("moved"))
    with raises(ModuleFailed, "REDIS_CONFIG_NOT_WRITABLE"):
        promote(deployment)
    assert follower.is_replica_of(source) and source.call("SET", "key", 1)
    moved.rename(follower.config_file.parent)
    assert promote(deployment)["changed"]


def test_promotion_does_not_wait_for_a_background_save(network, source):
    deployment = SentinelDeployment(network, redis_external_primary=describe(source)).converge()
    first = deployment.instances[0]
    first.call("CONFIG", "SET", "rdb-key-save-delay", 10_000_000)
    first.call("BGSAVE")
    first.call("CONFIG", "SET", "rdb-key-save-delay", 0)

    promote(deployment)
    assert first.call("INFO", "persistence")["rdb_bgsave_in_progress"] == 1
    assert first.call("INFO", "replication")["connected_slaves"] == 2
    assert [each.call("INFO", "sentinel")["sentinel_masters"] for each in deployment.sentinels] == [1, 1, 1]
    assert first.call("INCRBY", "promoted", 1) == 1


def test_new_machine_does_not_follow_while_the_promoted_members_are_stopped(network, source):
    deployment = follow(network, source, size=2).converge()
    promote(deployment)
    deployment.instances[1].service.stop()
    replace_machine(deployment.instances[0])
    with raises(ModuleFailed, "REDIS_SOURCE_ALREADY_PROMOTED"):
        deployment.validate()


def test_replaced_follower_follows_again_and_one_member_runs_the_jobs(network, source):
    deployment = follow(network, source, size=3).converge()
    replace_machine(deployment.instances[0])
    deployment.converge()
    assert deployment.instances[0].is_replica_of(source)
    source.call("SET", "new", 1)

    def runs_jobs(each):
        info = Info.from_parsed(each.call("INFO", "replication"))
        return job_instance.select_job_instance(info, each.name, deployment.describe().nodes).is_selected

    wait_for(lambda: [*map(runs_jobs, deployment.instances)] == [False, True, False], 30)


@pytest.mark.parametrize("is_stopped", [False, True])
def test_local_data_needs_a_confirmation_and_is_kept(network, source, is_stopped):
    deployment = Deployment(network).converge()
    [first] = deployment.instances
    first.call("SET", "own", 1)
    if is_stopped:
        first.service.stop()
    deployment.variables["redis_external_primary"] = describe(source)
    with raises(ModuleFailed, "REDIS_SOURCE_REPLACES_DATA"):
        deployment.validate()
    deployment.variables["cistern_confirm"] = "cache"
    deployment.converge()
    workload.assert_content(first, workload.read(source))
    assert list(first.data_directory.glob("cistern-kept-confirmed-*"))


@pytest.mark.parametrize(
    ("command", "code"),
    [
        ("ACL SETUSER copy resetpass >other", "REDIS_SOURCE_LOGIN_REFUSED"),
        ("ACL SETUSER copy -psync", "REDIS_SOURCE_NOT_REPLICABLE"),
        ("CONFIG SET port 6480", "REDIS_SOURCE_UNREACHABLE"),
        ("SETRANGE big 30000000 x", "REDIS_SOURCE_TOO_LARGE"),
        ("MOVE key:1 9", "REDIS_SOURCE_TOO_LARGE"),
    ],
)
def test_refuses_an_unsuitable_source(network, command, code):
    source = start_server(network)
    workload.write(source, databases=False)
    source.call("SET", "key:1", 1)
    deployment = follow(network, source, redis_config={"maxmemory": "20mb", "databases": 2})
    source.call(*command.split())
    for attempt in (deployment.validate, deployment.configure):
        with raises(ModuleFailed, code) as caught:
            attempt()
        assert str(caught.value).count(code) == 1
    assert not deployment.instances[0].config_file.exists()


@pytest.mark.parametrize("directives", [{"rename-command": 'PSYNC ""'}, {"cluster-enabled": "yes"}])
def test_refuses_a_source_that_cannot_be_replicated(network, directives):
    with raises(ModuleFailed, "REDIS_SOURCE_NOT_REPLICABLE"):
        follow(network, start_server(network, directives)).validate()


def test_hides_a_password_that_the_source_repeats(network):
    source = start_server(network, {"rename-command": 'AUTH ""', "requirepass": None})
    with raises(ModuleFailed, "REDIS_SOURCE_LOGIN_REFUSED") as caught:
        follow(network, source).validate()
    assert SECRET not in str(caught.value)


def test_refuses_missing_modules(network):
    source = start_server(network, {"loadmodule": tally_module.install(network.add_host())})
    with raises(ModuleFailed, "REDIS_SOURCE_MODULES_MISSING", "tally"):
        follow(network, source).validate()


@pytest.mark.newest_server
@pytest.mark.skipif(bool(os.environ.get("REDIS_TEST_NEWEST")), reason="the deployment needs an older server")
@pytest.mark.parametrize("program", ["redis-server", "valkey-server"])
def test_refuses_a_newer_format(network, program):
    with mock.patch("local_redis.find_program", lambda _name: str(conda.install(program) / program)):
        source = start_server(network)
    with raises(ModuleFailed, "REDIS_SOURCE_NEWER_FORMAT"):
        follow(network, source).validate()


def test_keeps_a_working_login_and_refuses_to_detach_without_a_promotion(network, source):
    deployment = follow(network, source).converge()
    [first] = deployment.instances
    deployment.variables["redis_external_primary"]["password"] = "mistyped"
    with raises(ModuleFailed, "REDIS_SOURCE_LOGIN_REFUSED"):
        deployment.validate()
    del deployment.variables["redis_external_primary"]
    with raises(ModuleFailed, "REDIS_SOURCE_NOT_PROMOTED"):
        deployment.validate()
    first.call("REPLICAOF", "NO", "ONE")
    assert_settled(deployment.converge())
    restart(first)
    assert first.is_primary()


def test_dead_source_is_a_warning_and_its_promotion_needs_a_confirmation(network, source):
    deployment = follow(network, source, size=2).converge()
    first, second = deployment.instances
    expected = workload.read(source)
    source.service.kill()
    deployment.variables["redis_config"] = {"hz": 20}
    deployment.converge()
    assert "REDIS_SOURCE_LINK_DOWN" in [each.code for each in first.observe().health.instance]
    assert "REDIS_SOURCE_LINK_DOWN" in diagnose_deployment(deployment).output
    with raises(ModuleFailed, "PROMOTION_SOURCE_UNREACHABLE", len(expected)):
        promote(deployment)
    promote(deployment, confirm=["cache"])
    assert_settled(deployment.converge())
    assert first.is_primary()
    workload.assert_content(deployment.instances, expected)


def test_stale_follower_is_not_promoted_over_its_replica(network, source):
    deployment = follow(network, source, size=2).converge()
    first, second = deployment.instances
    source.call("SET", "late", 1)
    wait_for(lambda: second.call("GET", "late"), 30)
    source.service.kill()
    first.service.kill()
    first.service.start()
    with raises(ModuleFailed, "PROMOTION_REPLICA_NEWER"):
        promote(deployment, confirm=["cache"])
    first.service.stop()
    second.call("REPLICAOF", "NO", "ONE")
    del deployment.variables["redis_external_primary"]
    deployment.converge()
    assert first.is_replica_of(second)
    assert first.call("GET", "late")


def test_run_does_not_reconnect_to_an_emptied_source(network, source):
    deployment = follow(network, source).converge()
    deployment.instances[0].service.stop()
    restart(source)
    describe(source)
    with raises(ModuleFailed, "REDIS_SOURCE_REPLACES_DATA"):
        deployment.validate()


def test_follows_the_new_primary_after_a_failover_of_the_source(network, source):
    successor = start_replica(network, source)
    deployment = follow(network, source).converge()
    source.call("FAILOVER", "TO", successor.address, successor.port)
    wait_for(lambda: source.is_replica_of(successor) and deployment.instances[0].is_replica_of(source), 30)
    with raises(ModuleFailed, "PROMOTION_SOURCE_IS_REPLICA"):
        promote(deployment)
    deployment.variables["redis_external_primary"] = describe(successor)
    promote_under_writes(deployment.converge(), successor)


@pytest.mark.parametrize("rule", ["+client", "+config"])
def test_either_permission_is_enough_to_lose_no_write(network, source, rule):
    promote_under_writes(follow(network, source, *REPLICATE, rule).converge(), source)


def test_pause_of_the_source_does_not_expire(network, source):
    deployment = follow(network, source, *REPLICATE, "+client").converge()
    source.call("CONFIG", "SET", "slowlog-log-slower-than", 0)
    promote(deployment)
    pauses = [each["command"].split() for each in source.client().slowlog_get(128)]
    assert max(int(words[2]) for words in pauses if len(words) == 4 and words[1] in ("PAUSE", b"PAUSE")) > 10**12
    with pytest.raises(redis.TimeoutError):
        source.client(socket_timeout=0.3).set("late", 1)
    source.service.stop()


@pytest.mark.parametrize("rules", [(), ("+client",)], ids=["no pause", "pause with a replica"])
def test_source_whose_writes_cannot_be_stopped_needs_a_confirmation(network, source, rules):
    if rules:
        start_replica(network, source)
    deployment = follow(network, source, *REPLICATE, *rules).converge()
    with raises(ModuleFailed, "PROMOTION_SOURCE_WRITABLE"):
        promote(deployment)
    promote(deployment, confirm=["cache"])
    assert deployment.instances[0].is_primary()


def test_refuses_a_promotion_that_would_evict_keys_or_reject_writes(network, source):
    config = {"min-replicas-to-write": 1, "maxmemory": "20mb"}
    deployment = follow(network, source, size=2, redis_config=config).converge()
    source.call("SETRANGE", "big", 30_000_000, "x")
    wait_for(lambda: deployment.instances[0].call("EXISTS", "big"), 30)
    with raises(ModuleFailed, "REDIS_SOURCE_TOO_LARGE"):
        promote(deployment)
    deployment.instances[1].service.stop()
    with raises(ModuleFailed, "REDIS_TOO_FEW_REPLICAS"):
        promote(deployment)


def test_refuses_a_promotion_during_a_full_synchronization(network, source):
    deployment = follow(network, source).converge()
    [first] = deployment.instances
    source.call("CONFIG", "SET", "repl-diskless-sync-delay", 600)
    first.service.kill()
    (first.data_directory / "dump.rdb").unlink()
    first.service.start()
    with raises(ModuleFailed, "PROMOTION_NOT_IN_SYNC"):
        promote(deployment, confirm=["cache"])


def test_failed_promotion_leaves_the_source_writable_and_a_killed_one_resumes(network, source):
    deployment = follow(network, source).converge()
    reject = steps.RejectWrites.apply

    def reject_and_lose_connection(step, servers):
        reject(step, servers)
        source.call("CLIENT", "KILL", "TYPE", "normal")

    with (
        mock.patch.object(steps.RejectWrites, "apply", reject_and_lose_connection),
        raises(ModuleFailed, "PROMOTION_FAILED"),
    ):
        promote(deployment)
    assert source.call("SET", "after", 1)
    # Like SIGKILL, this exception bypasses the rollback.
    with mock.patch.object(steps.Promote, "apply", side_effect=GeneratorExit), pytest.raises(GeneratorExit):
        promote(deployment)
    assert "min-replicas-to-write 0 " in " ".join(promote(deployment)["report"])
    assert deployment.instances[0].call("INCR", "after") == 2


def test_rerun_repeats_the_advice_that_an_interrupted_run_did_not_print(network, source):
    deployment = follow(network, source, size=2).converge()
    source.call("CONFIG", "SET", "min-replicas-to-write", 1)
    _heading, rollback, clients = promote(deployment)["report"]
    assert promote(deployment)["report"][1:] == [rollback, clients]

    source.call("CONFIG", "SET", "min-replicas-to-write", 0)
    assert "CONFIG SET" not in str(promote(deployment)["report"])
    assert source.call("SET", "after", 1)
    source.service.kill()
    assert clients in promote(deployment)["report"]


@pytest.mark.parametrize(("others", "is_local"), [([], True), (["-192.0.2.1"], False)])
def test_advice_names_redis_bind_if_only_local_clients_can_connect(network, source, others, is_local):
    deployment = follow(network, source)
    first = deployment.instances[0]
    first.variables["redis_bind"] = [first.address, *others]
    deployment.converge()
    for check in (True, False, False):
        assert ("redis_bind" in str(promote(deployment, check)["report"])) == is_local


def test_restore_is_refused_until_the_promotion_also_without_the_default_user(network, source):
    deployment = follow(network, source, size=2, redis_default_user=False).converge()
    first = deployment.instances[0]
    servers = Servers(deployment.describe().for_module(), [first.password], [])
    with raises(Refused, "REDIS_SOURCE_NOT_PROMOTED"):
        read_state_before_restore(servers, first.endpoint, str(first.data_directory))
    promote(deployment)
    assert_settled(deployment.converge())
    assert first.get_config("masteruser") == "cistern-replica"
    assert read_state_before_restore(servers, first.endpoint, str(first.data_directory)).decision.settled


def test_replicas_resume_without_a_full_synchronization(network, source):
    deployment = follow(network, source, size=2, redis_config={"min-replicas-to-write": 1}).converge()
    first = deployment.instances[0]
    before = first.call("INFO", "stats")["sync_full"]
    promote_under_writes(deployment, source)
    assert first.call("INFO", "stats")["sync_full"] == before
