"""No login of an application or a local service leads to an administrator's."""

import pytest
from ansible_collections.cistern.core.plugins.module_utils.redis import acl as server_acl
from ansible_collections.cistern.core.plugins.module_utils.redis.topology import Node
from ansible_collections.cistern.core.plugins.plugin_utils.cache import acl_rules
from ansible_collections.cistern.core.plugins.plugin_utils.redis import acl, deployments, user_checks, users
from messages import Message
from redis_specs import build_instance, build_spec


@pytest.mark.parametrize(
    ("user", "expected"),
    [
        (None, [Message("APP_REDIS_USER_REQUIRED", "app_env_redis_user", "wide or narrow", "default", "[app1]")]),
        ("default", []),
        ("wide", [Message("APP_REDIS_ADMIN_LOGIN", "wide", "CONFIG GET", "REPLICAOF", "[app1]")]),
        ("narrow", []),
    ],
)
def test_warns_if_an_application_gets_an_administrative_login(user, expected):
    declared = [{"name": "wide", "rules": "~* +@all"}, {"name": "narrow", "rules": "~* +@all -@admin"}]
    spec, applications = build_spec({"a": {}}, redis_users=declared), {"app1": user_checks.Application(user=user or "")}
    found = user_checks.find_applications_with_admin_access(spec, applications)
    assert found == expected and any(each.is_critical for each in found) == (user is None)


def test_application_gets_the_single_password_of_a_deployment_without_users():
    [found] = user_checks.find_applications_with_admin_access(build_spec({"a": {}}), {"a": user_checks.Application()})
    assert found == Message("APP_REDIS_ADMIN_LOGIN", "app_env_redis_user") and not found.is_critical


@pytest.mark.parametrize("rules", [acl_rules.build_application_rules({}, True), acl_rules.WARMING])
def test_cache_users_cannot_become_administrators_on_any_version(rules):
    assert not acl.list_admin_commands(rules) and not acl.can_announce_primary(rules, True)


@pytest.mark.parametrize(
    ("rules", "version", "expected"),
    [
        ("+get nopass\0x", None, [Message("VAR_LINE_BREAK", "app")]),
        ("(>hidden +get)", None, [Message("ACL_RULE_SETS_PASSWORD", "app")]),
        ("(+get #hidden)", None, [Message("ACL_RULE_SETS_PASSWORD", "app")]),
        ('(~"a)', None, [Message("ACL_RULE_HAS_QUOTE", "app")]),
        ("%~x", "7.0.15", [Message("ACL_KEY_RULE_MALFORMED", "app", "'%~x'")]),
        ("(% +get)", None, [Message("ACL_KEY_RULE_MALFORMED", "app")]),
        ("%R~x (%rw~y)", "7.0.15", []),
        ("&x", "6.0.16", [Message("ACL_CHANNELS_UNSUPPORTED", "app", "'&x'")]),
        ("allchannels", "6.0", [Message("ACL_CHANNELS_UNSUPPORTED", "app", "'allchannels'")]),
        ("resetchannels &x", "6.2", []),
        ("&x", None, []),
    ],
)
def test_rejects_unsafe_rules_without_a_server(rules, version, expected):
    instance = build_instance(redis_users=[{"name": "app", "rules": rules, "password": "password-of-the-application"}])
    errors = list(user_checks.validate_users(instance, version))
    assert errors == expected
    assert "hidden" not in str(errors)


def test_deployments_that_share_sentinels_indirectly_have_one_sentinel_administrator():
    hosts = {"a": "12", "b": "23", "c": "34", "d": "56"}
    declared = [
        deployments.Deployment(name, "sentinel", [], [Node(host, host, 1) for host in text], initial_primary="")
        for name, text in hosts.items()
    ]
    groups = [deployments.select_sharing_sentinels(each, declared) for each in declared]
    assert ["".join(sorted(each.name for each in group)) for group in groups] == ["abc", "abc", "abc", "d"]
    passwords = [users.derive_sentinel_admin_password(each) for each in ("xy", "yxx", "x", "y")]
    assert passwords[0] == passwords[1] and len({*passwords}) == 3


@pytest.mark.parametrize(
    ("access", "version", "expected"),
    [
        ({}, None, []),
        ({}, "6.2.14", []),
        ({}, "6.0.16", [Message("ACL_PUBLISH_DENIED", "app")]),
        ({"channels": ["chat:*"]}, "7.0.15", []),
        ({"channels": ["*"]}, "7.0.15", [Message("ACL_USER_CAN_REDIRECT_SENTINELS", "app")]),
        ({"cache": True, "channels": ["__*"]}, "7.0.15", [Message("ACL_USER_CAN_REDIRECT_SENTINELS", "app")]),
    ],
)
def test_warns_about_publishing_under_sentinel(access, version, expected):
    instance = build_instance(redis_mode="sentinel", redis_users=[{"name": "app", **access}])
    assert list(user_checks.find_users_that_can_redirect_sentinels(instance, version)) == expected


def test_compares_the_rules_of_a_selector_in_any_order_but_apart_from_the_other_rules():
    first, reordered, moved = (
        server_acl.sort_rules(text.split())
        for text in ("on +a (&* -@all +b +c)", "on +a (&* -@all +c +b)", "on +b (&* -@all +a +c)")
    )
    assert first == reordered != moved


@pytest.mark.parametrize(
    ("access", "version", "is_warned"),
    [
        ({}, None, False),
        ({"cache": True, "rules": "+eval"}, None, False),
        ({"cache": True, "rules": "+@write"}, None, True),
        ({"rules": "~cart:* +@read +@write -@dangerous"}, "8.0.2", True),
        ({"rules": "~cart:* +@read +@write -@dangerous"}, "6.0.16", False),
        ({"rules": "~cart:* +@read +@write -@dangerous -function"}, "8.0.2", False),
        ({"rules": "~* +@all"}, "8.0.2", False),
    ],
)
def test_warns_about_users_that_can_change_functions(access, version, is_warned):
    instance = build_instance(redis_users=[{"name": "app", "password": "x" * 20, **access}])
    found = user_checks.find_users_that_can_change_functions(instance, version)
    assert [*found] == [Message("ACL_USER_CAN_CHANGE_FUNCTIONS", "app", "FUNCTION LOAD")] * is_warned
