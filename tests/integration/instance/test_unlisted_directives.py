"""The server decides about settings that the schema of directives does not describe."""

import local_services
import pytest
import redis_specs
from ansible_collections.cistern.core.plugins.module_utils.host.facts import Facts
from ansible_collections.cistern.core.plugins.module_utils.host.packages import Package
from ansible_collections.cistern.core.plugins.module_utils.redis.inspection.spec import RedisObservation
from ansible_collections.cistern.core.plugins.plugin_utils.redis.spec import Spec
from local_deployment import Deployment
from local_sentinel import SentinelDeployment
from messages import Message


def validate(instance, directives):
    """Return the (errors, warnings) of the role's validation, after it has inspected the running instance."""
    instance.variables["redis_config"] = directives
    report = instance.observe()
    facts = Facts(memory_mb=4096, packages={"redis-server": Package(report.version or "99.0.0")})
    spec = Spec.read(instance.deployment.build_inventory())
    spec.instances[instance.name].declared.origins.update(
        {("redis_config", name): "redis.yml:7" for name in directives}
    )
    errors, warnings = redis_specs.validate(spec, {instance.name: RedisObservation(facts, instance=report)})
    return sorted(errors, key=str), warnings


@pytest.fixture
def start_newest(network, monkeypatch):
    """Return a function that starts a standalone instance of the newest "redis" or "valkey"."""

    def start(flavor):
        monkeypatch.setattr(local_services, "NEWEST", flavor)
        return Deployment(network).converge().instances[0]

    return start


def apply(instance, directives):
    assert validate(instance, directives)[0] == []
    return [step for phase in ("change", "restart") for step in instance.configure(phase)["steps"]]


def test_hidden_directive_is_set_corrected_and_reset_without_a_restart(instance):
    pid, change = instance.service.pid, {"key-load-delay": 5}
    assert apply(instance, change) == [Message("REDIS_SET_CONFIG", ["key-load-delay", 0, 5]), Message("FILE_WRITE")]
    assert apply(instance, change) == []
    instance.call("CONFIG SET", "key-load-delay", 9)
    assert apply(instance, change) == [Message("REDIS_SET_CONFIG", ["key-load-delay", 9, 5])]
    assert apply(instance, {}) == [Message("REDIS_SET_CONFIG", ["key-load-delay", 5, 0]), Message("FILE_WRITE")]
    assert apply(instance, {}) == [] and instance.service.pid == pid


def test_validation_reports_every_directive_that_the_server_rejects(instance):
    directives = {"key-load-delay": "soon", "maxclientcount": 5, "login-password": "hush-hush", "no.module": 1}
    errors, _warnings = validate(instance, directives)
    assert errors == [
        Message("REDIS_CONFIG_REJECTED", "key-load-delay", "redis.yml:7"),
        Message("REDIS_CONFIG_REJECTED", "login-password", "redis.yml:7"),
        Message("REDIS_CONFIG_REJECTED", "maxclientcount", "redis.yml:7", "maxclients"),
        Message("REDIS_CONFIG_REJECTED", "no.module", "redis.yml:7"),
    ]
    assert "hush-hush" not in str(errors)


@pytest.mark.newest_server
def test_newer_directives_values_and_commands_are_applied_live(start_newest):
    instance = start_newest("redis")
    instance.variables["redis_users"] = [{"name": "app", "password": "the password of app", "rules": "~* +delex"}]
    change = {"cluster-slot-stats-enabled": "cpu", "maxmemory-policy": "allkeys-lrm", "stream-idmp-maxsize": 7}
    pid = instance.service.pid
    assert apply(instance, change) and apply(instance, change) == []
    assert [instance.get_config(name) for name in change] == ["cpu", "allkeys-lrm", "7"]
    assert instance.service.pid == pid and "+delex" in str(instance.call("ACL", "LIST"))
    assert validate(instance, {"maxmemory-policy": "allkeys-lur", "maxclientcount": 5})[0] == [
        Message("REDIS_CONFIG_REJECTED", "maxclientcount", "redis.yml:7", "maxclients"),
        Message("REDIS_CONFIG_REJECTED", "maxmemory-policy", "redis.yml:7", "allkeys-lru"),
    ]


@pytest.mark.newest_server
def test_value_that_cannot_be_set_at_runtime_causes_a_restart(start_newest):
    instance, change = start_newest("redis"), {"cluster-slot-stats-enabled": True}
    assert apply(instance, change) == [Message("FILE_WRITE"), Message("UNIT_RESTART", *change)]
    assert instance.get_config(*change) == "yes" and apply(instance, change) == []


@pytest.mark.newest_server
def test_newer_immutable_directive_causes_a_restart(start_newest):
    instance, change = start_newest("valkey"), {"hash-seed": "two words"}
    assert apply(instance, change) == [Message("FILE_WRITE"), Message("UNIT_RESTART", "hash-seed")]
    assert instance.get_config("hash-seed") == "two words" and apply(instance, change) == []
    assert apply(instance, {}) == [Message("FILE_WRITE"), Message("UNIT_RESTART", "hash-seed")]


@pytest.mark.newest_server
@pytest.mark.parametrize("name", ["slowlog-max-len", "commandlog-slow-execution-max-len"])
def test_directive_with_a_newer_alias_is_applied_live(start_newest, name):
    instance = start_newest("valkey")
    assert apply(instance, {name: 7}) == [Message("REDIS_SET_CONFIG", name), Message("FILE_WRITE")]
    assert instance.get_config("slowlog-max-len") == "7" and apply(instance, {name: 7}) == []


@pytest.mark.newest_server
def test_sentinel_setting_that_valkey_saves_under_another_name_converges(network, monkeypatch):
    monkeypatch.setattr(local_services, "NEWEST", "valkey")
    cache = SentinelDeployment(network).converge().wait_until_healthy()
    for period in (5000, None):
        cache.variables["redis_sentinel_config"] = {"master-reboot-down-after-period": period} if period else {}
        assert all(result["changed"] for result in cache.configure_sentinels())
        assert ("reboot-down-after-period cache 5000" in cache.sentinels[0].config_file.read_text()) is bool(period)
        cache.assert_sentinels_unchanged()
