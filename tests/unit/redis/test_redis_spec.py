"""The Redis Spec resolves the role's defaults, and also works on an invalid inventory."""

import pytest
from ansible.template import trust_as_template
from redis_specs import build_instance, build_spec


def test_defaults_follow_the_variables_that_they_refer_to():
    instance = build_instance(redis_flavor="valkey", redis_instance="feed", redis_port="6390", redis_mode="cluster")
    assert (instance.data_dir, instance.bind) == ("/var/lib/valkey/feed", ["127.0.0.1", "a"])
    assert (instance.port, instance.tls_port, instance.bus_port) == (6390, 7390, 16390)


@pytest.mark.parametrize("value", ["many", [1], None, trust_as_template("{{ missing }}")], ids=repr)
def test_spec_falls_back_to_the_default_of_an_invalid_variable(value):
    assert build_instance(redis_port=value).port == 6379


def test_keys_of_users_and_backups_have_their_defaults():
    instance = build_instance(redis_users=[{"name": "cart", "cache": "yes"}, "invalid"], redis_backup={"keep": 5})
    assert [(user.name, user.cache, user.is_present) for user in instance.users] == [("cart", True, True)]
    assert (instance.backup.schedule, instance.backup.keep["daily"]) == ("hourly", 14)


def test_unset_directive_has_the_default_of_the_server():
    instance = build_instance(redis_config={"hz": 20, "timeout": None}, redis_host_config={"hz": 30})
    assert [instance.get_integer(name) for name in ("hz", "timeout", "maxclients")] == [30, 0, 10000]


def test_representation_contains_no_secret():
    secret = "the-secret-of-the-test"
    users, backup = [{"name": "cart", "password": secret}], {"password": secret}
    spec = build_spec({"a": {}}, redis_password=secret, redis_users=users, redis_backup=backup)
    assert secret not in repr([spec, spec.deployments, spec.instances["a"].users, spec.instances["a"].backup])
