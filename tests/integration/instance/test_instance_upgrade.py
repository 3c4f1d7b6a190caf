"""Upgrades with real servers."""

import conda
import pytest
import workload
from ansible_collections.cistern.core.plugins.module_utils.host import fs
from ansible_collections.cistern.core.plugins.module_utils.redis import temporary_server
from ansible_collections.cistern.core.plugins.plugin_utils.redis import upgrade
from ansible_collections.cistern.core.plugins.plugin_utils.redis.spec import Spec
from local_deployment import Deployment
from local_host import ModuleFailed
from local_sentinel import SentinelDeployment
from local_services import find_program
from messages import Message, extract_codes, raises
from redis_specs import split_findings
from waiting import wait_for


@pytest.fixture
def install(network):
    """Return a function that replaces the programs of a deployment's hosts, as a package installation does.

    By default, it installs the newest Redis.
    """

    def install(deployment, path=None):
        path = path or conda.install("redis-server") / "redis-server"
        for server in deployment.instances + deployment.sentinels:
            link = server.host.make_directory("/usr/bin") / server.program
            link.unlink(missing_ok=True)
            link.symlink_to(path)
            constant = "SENTINEL" if server.kind == "sentinel" else "BINARY"
            server.host.overrides[f"module_utils.redis.flavors.{constant}"] = server.service.command[0] = str(link)
        temporary_server._query_settings_cached.cache_clear()

    yield install
    temporary_server._query_settings_cached.cache_clear()


def read_version(server):
    info = server.call("INFO", "server")
    return info.get("valkey_version", info["redis_version"])


def restart_replicas_first(deployment):
    deployment.validate()
    assert all(result["pending"] for result in deployment.configure())
    for instance in sorted(deployment.instances, key=lambda each: each.is_primary()):
        instance.configure("restart")


def test_upgrade_is_refused_before_the_installation_when_the_disk_is_full(network, monkeypatch):
    deployment = Deployment(network, redis_version="99.0").converge()
    [instance] = deployment.instances
    instance.call("SET", "key", 1)

    def plan():
        return split_findings(
            upgrade.plan_upgrades(Spec.read(deployment.build_inventory()), deployment.observe()).findings
        )

    errors, warnings = plan()
    assert errors == [] and Message("REDIS_UPGRADE_PENDING", read_version(instance), "99.0") in warnings
    monkeypatch.setattr(fs, "read_free_bytes", lambda _path: 4096)
    assert plan()[0] == [Message("REDIS_DISK_SPACE_LOW", instance.data_directory)]


@pytest.mark.smoke
def test_server_is_not_restarted_with_an_older_series_even_if_confirmed(network, monkeypatch):
    deployment = Deployment(network, cistern_confirm="cache,cache1").converge()
    [instance] = deployment.instances
    pid, query = instance.service.pid, temporary_server.query_version_and_settings
    monkeypatch.setattr(temporary_server, "query_version_and_settings", lambda *args: ("5.0.14", query(*args)[1]))
    for run in (deployment.validate, lambda: instance.configure("restart", force_restart=True)):
        with raises(ModuleFailed, "REDIS_DOWNGRADE_REFUSED", [read_version(instance), "5.0.14"]):
            run()
    assert instance.service.pid == pid


@pytest.mark.newest_server
def test_sentinel_deployment_is_upgraded_without_losing_writes(network, install):
    cache = SentinelDeployment(network).converge().wait_until_healthy()
    previous, primary = read_version(cache.primary), cache.primary
    with cache.create_load() as load:
        load.wait_steady()
        install(cache)
        restart_replicas_first(cache)
        cache.configure("verify")
        assert all("restart" in result["phases"] for result in cache.configure_sentinels())
        for phase in ("restart", "verify"):
            cache.configure_sentinels(phase)
        load.wait_steady()
    assert load.verify() == [] and cache.primary is not primary
    assert previous not in map(read_version, cache.instances + cache.sentinels)
    cache.assert_unchanged()


@pytest.mark.newest_server
@pytest.mark.parametrize(
    ("size", "variables"),
    [
        (1, {"redis_config": {"appendonly": True}}),
        (2, {"redis_mode": "replication"}),
        (6, {"redis_mode": "cluster", "redis_cluster_replicas": 1}),
    ],
    ids=["standalone", "replication", "cluster"],
)
def test_upgrade_keeps_the_keys(network, install, size, variables):
    deployment = Deployment(network, size, **variables).converge()
    first = deployment.instances[0]
    previous = read_version(first)
    expected = workload.write([each for each in deployment.instances if each.is_primary()])
    install(deployment)
    restart_replicas_first(deployment)
    assert previous not in map(read_version, deployment.instances)
    workload.wait_for_content(deployment.instances, expected)
    assert not any(result["changed"] or result["pending"] for result in deployment.configure())


@pytest.mark.newest_server
def test_upgraded_replica_can_be_rolled_back_as_documented(network, install):
    # The newer release adds commands to this user's rules, which the older one would reject.
    users = [{"name": "app", "password": "of-the-application-0123"}]
    deployment = Deployment(network, 2, redis_mode="replication", redis_users=users).converge()
    primary, replica = deployment.instances
    primary.call("SET", "key", 1)
    install(deployment)
    deployment.configure()
    assert "UNIT_RESTART" in extract_codes(replica.configure("restart")["steps"])
    assert "+vadd" in replica.client().acl_getuser("app")["commands"]

    install(deployment, find_program("redis-server"))
    with raises(ModuleFailed, "REDIS_DOWNGRADE_REFUSED", replica.name):
        deployment.validate()
    replica.service.stop()
    (replica.data_directory / "dump.rdb").unlink()
    deployment.converge()
    wait_for(lambda: replica.call("GET", "key") == "1", 60)
    assert read_version(replica) == read_version(primary)
