"""The run's health check and the doctor reach the same verdict on real servers. Each test undoes its fault."""

import contextlib

import pytest
import redis
from ansible_collections.cistern.core.plugins.module_utils.host import records
from ansible_collections.cistern.core.plugins.plugin_utils.doctor import verdict
from local_deployment import Deployment
from local_doctor import diagnose_deployment
from waiting import wait_for


@pytest.fixture(scope="module")
def shared_deployment(module_network):
    # Neither a slow test machine nor a stopped primary may cause a failover.
    settings = {"down-after-milliseconds": 60000}
    variables = {"redis_sentinel_config": settings, "redis_config": {"repl-backlog-size": "1mb"}}
    return Deployment(module_network, 3, redis_mode="sentinel", **variables).converge()


@pytest.fixture
def deployment(shared_deployment):
    primary, *replicas = shared_deployment.instances
    wait_for(lambda: all(replica.is_replica_of(primary) for replica in replicas), 60)
    wait_for(lambda: primary.call("FLUSHALL") and primary.call("SET", "key", 1), 60)
    return shared_deployment


@pytest.mark.parametrize(
    ("settings", "is_available"),
    [({"hz": 20}, True), ({"databases": 32}, False), ({"min-replicas-to-write": 1}, False)],
    ids=["live change", "pending restart", "writes rejected"],
)
def test_result_of_a_config_change_reports_whether_the_standalone_redis_is_available(network, settings, is_available):
    standalone = Deployment(network).converge()
    standalone.variables |= {"redis_config": settings, "cistern_confirm": ["cache"]}
    assert standalone.instances[0].configure()["available"] is is_available


@contextlib.contextmanager
def configured(server, settings):
    previous = server.call("CONFIG GET", *settings)
    try:
        for name, value in settings.items():
            server.call("CONFIG SET", name, value)
        yield
    finally:
        for name, value in previous.items():
            server.call("CONFIG SET", name, value)


@contextlib.contextmanager
def stopped(*servers):
    for server in servers:
        server.service.stop()
    try:
        yield
    finally:
        for server in servers:
            server.service.start()


@contextlib.contextmanager
def failing_saves(server):
    def save(status):
        wait_for(lambda: server.call("BGSAVE"), 60)
        wait_for(lambda: server.call("INFO", "persistence")["rdb_last_bgsave_status"] == status, 60)

    obstacle = server.data_directory / "dump.rdb"
    obstacle.unlink(missing_ok=True)
    obstacle.mkdir()
    try:
        save("err")
        yield
    finally:
        obstacle.rmdir()
        save("ok")


def fill(server):
    """Write 10 MB, or less if the server rejects writes."""
    with server.client() as client, contextlib.suppress(redis.OutOfMemoryError):
        for number in range(1000):
            client.set(f"message:{number}", "x" * 10000)


def assert_critical(deployment, code, *causes):
    failures, found = deployment.health().failures, diagnose_deployment(deployment)
    assert [each.code for each in failures] == [code], failures
    assert {name for name, _host in found.critical} == {code, *causes}, found.output


def assert_warning(deployment, code, server, cause=None):
    """The run's warnings come from the observation of each host. The doctor may report their `cause` instead."""
    observed = {each.name: {"__observed": {"instance": records.dump(each.observe())}} for each in deployment.instances}
    hosts = verdict.read_host_health(deployment.build_inventory(observed).results, observed)
    assert code in [each.code for each in verdict.decide(hosts).warnings]
    found = diagnose_deployment(deployment)
    assert not deployment.health().failures and not found.critical, found.output
    assert (cause or code, server.name) in found.of("warning"), found.output


def assert_writes_fail(server, error):
    with pytest.raises(redis.ResponseError, match=error):
        server.call("SET", "new", "x" * 100000)


def test_full_lru_cache_is_healthy(deployment):
    primary = deployment.instances[0]
    with configured(primary, {"maxmemory": "8mb", "maxmemory-policy": "allkeys-lru"}):
        fill(primary)
        assert primary.call("INFO", "stats")["evicted_keys"] > 0
        assert deployment.health().findings == [] and not diagnose_deployment(deployment).critical


@pytest.mark.parametrize("policy", ["noeviction", "volatile-lru"])
def test_primary_at_maxmemory_that_cannot_evict_keys_is_a_critical_problem(deployment, policy):
    primary = deployment.instances[0]
    fill(primary)
    with configured(primary, {"maxmemory-policy": policy, "maxmemory": "5mb"}):
        assert_writes_fail(primary, "maxmemory")
        assert_critical(deployment, "REDIS_OUT_OF_MEMORY")


def test_too_few_replicas_for_min_replicas_to_write_is_critical_unless_min_replicas_max_lag_is_zero(deployment):
    primary = deployment.instances[0]
    with configured(primary, {"min-replicas-to-write": 3}):
        assert_writes_fail(primary, "NOREPLICAS")
        assert_critical(deployment, "REDIS_TOO_FEW_REPLICAS")
        with configured(primary, {"min-replicas-max-lag": 0}):
            assert primary.call("SET", "new", 1)
            assert deployment.health().findings == [] and not diagnose_deployment(deployment).critical


def test_failed_save_is_critical_only_if_it_blocks_writes(deployment, monkeypatch):
    primary, replica, _other = deployment.instances
    with failing_saves(primary):
        assert_writes_fail(primary, "MISCONF")
        assert_critical(deployment, "REDIS_DISK_ERROR")
        monkeypatch.setitem(primary.variables, "redis_host_config", {"stop-writes-on-bgsave-error": False})
        with configured(primary, {"stop-writes-on-bgsave-error": "no"}):
            assert_warning(deployment, "REDIS_PERSISTENCE_FAILED", primary)
    with failing_saves(replica):
        assert_warning(deployment, "REDIS_PERSISTENCE_FAILED", replica)


def test_lost_replica_is_only_a_health_warning(deployment):
    with stopped(deployment.instances[1]):
        assert_warning(deployment, "REDIS_REPLICA_UNREACHABLE", deployment.instances[1], "REDIS_STOPPED")


def test_health_check_reports_lost_quorum_as_critical_as_soon_as_two_of_three_sentinels_stop(deployment):
    with stopped(deployment.sentinels[2]):
        assert not deployment.health().failures and not diagnose_deployment(deployment).critical
        with stopped(deployment.sentinels[1]):
            assert_critical(deployment, "SENTINEL_NO_QUORUM")


def test_lost_primary_is_a_critical_health_problem(network):
    deployment = Deployment(network, 2, redis_mode="replication").converge()
    deployment.instances[0].service.stop()
    assert_critical(deployment, "REDIS_PRIMARY_UNAVAILABLE", "REDIS_STOPPED", "REDIS_REPLICA_NOT_PROMOTED")
