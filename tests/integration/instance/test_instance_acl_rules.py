"""The installed server validates ACL rules and renamed commands before a running server changes."""

import re

import pytest
from local_host import ModuleFailed
from messages import Message, raises

SECRET = "password-of-the-application"
# The last word is the invalid rule, on every version.
INVALID = [
    *("+get +nosuch", "+@nosuch", "+", "=x", "~* ~x", "allkeys %R~x", "allchannels &x", "-get|x", "+get|"),
    *("+search.find", "(+nosuch)", "(on)", "+get (+set"),
]


def declare_users(instance, rules):
    users = [{"name": f"app{number}", "rules": text, "password": SECRET} for number, text in enumerate(rules)]
    instance.variables["redis_users"] = users


def read_state(instance):
    return instance.call("ACL LIST"), instance.get_config("hz"), instance.config_file.read_text()


def has_secret(error):
    return bool(re.search(f"{SECRET}|[0-9a-f]{{64}}", str(error)))


@pytest.mark.smoke
def test_refuses_all_invalid_rules_before_any_change(instance):
    declare_users(instance, ["+get"])
    instance.configure()
    before = read_state(instance)
    declare_users(instance, [*INVALID, "+ping"])
    instance.variables["redis_config"] = {"hz": 20}
    expected = [
        Message("ACL_RULES_REJECTED", "redis_users", f"'app{number}'", f"'{rules.split()[-1]}'")
        for number, rules in enumerate(INVALID)
    ]
    for operation in ("", "redis_rotate", "redis_restart"):
        with pytest.raises(ModuleFailed) as refusal:
            instance.deployment.validate(operation)
        assert str(refusal.value).splitlines() == expected
        assert not has_secret(refusal.value)
    for check in (True, False):
        with pytest.raises(ModuleFailed) as refusal:
            instance.configure(check=check)
        assert str(refusal.value) == expected[0]
        assert not has_secret(refusal.value)
    assert read_state(instance) == before


def test_masks_passwords_and_hashes_that_the_server_quotes(instance):
    rules = [f"<old-{SECRET}", f"<a':{SECRET}", f"#{SECRET}", f"!{'ab' * 32}", f"(+get >{SECRET})", f"(>{SECRET}"]
    declare_users(instance, rules)
    errors = instance.observe().errors
    assert errors == [Message("ACL_RULES_REJECTED")] * len(rules)
    assert not has_secret(errors)


def test_validates_rules_with_the_new_configuration(instance):
    declare_users(instance, ["&news"])
    for default, errors in (("resetchannels", []), ("allchannels", [Message("ACL_RULES_REJECTED", "'&news'")])):
        instance.variables["redis_config"] = {"acl-pubsub-default": default}
        assert instance.observe().errors == errors


def test_refuses_a_rotation_if_the_server_cannot_validate_the_rules(instance):
    declare_users(instance, ["+nosuch"])
    instance.variables["redis_config"] = {"loadmodule": "/usr/lib/no-such-module.so"}
    with raises(ModuleFailed, "ACL_RULES_UNCHECKED", instance.name):
        instance.deployment.validate("redis_rotate")


def test_refuses_invalid_renames_without_showing_the_new_name(instance):
    for lines in ([f"NOSUCH {SECRET}"], [f"KEYS {SECRET}", "KEYS other"], [f"KEYS {SECRET}", f"SORT {SECRET}"]):
        instance.variables["redis_config"] = {"rename-command": lines}
        with pytest.raises(ModuleFailed) as refusal:
            instance.deployment.validate()
        assert str(refusal.value) == Message("REDIS_CONFIG_REJECTED", "rename-command")
        assert not has_secret(refusal.value)
