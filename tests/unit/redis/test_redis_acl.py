"""Validation of ACL rules and rename-command for each Redis release series."""

import pytest
from ansible_collections.cistern.core.plugins.plugin_utils.redis import directives, schema
from messages import Message

SCHEMA = schema.load_directives()
HASH = "ab" * 32
PASSWORD_NOT_PRESENT = Message("ACL_PASSWORD_NOT_PRESENT")
INVALID_HASH = Message("ACL_PASSWORD_HASH_INVALID")


def errors_for(name, value, version, **more):
    config = {name: value, **more}
    return [str(one.finding) for one in directives.find_invalid_settings(config, SCHEMA, version) if one.key == name]


@pytest.mark.parametrize(
    ("version", "rules"),
    [
        ("6.0", "on off nopass resetpass reset"),
        ("6.2", "sanitize-payload skip-sanitize-payload"),
        ("7.0", ">a <a >a"),
        ("7.0", f"#{HASH} !{HASH} #{HASH}"),
        ("7.0", "allkeys resetkeys ~x"),
        ("7.0", "~* reset ~x"),
        ("7.0", "%R~x %RW~y"),
        ("6.2", "resetchannels &x allchannels resetchannels &*"),
        ("7.0", "(+get ~x) clearselectors (~* &*)"),
        ("7.0", "(+get) ~x"),
        ("6.0", "allcommands nocommands +config|get"),
        ("6.0", "+@all -@all +config|get"),
        ("6.0", "-get +config|get"),
        ("6.2", "+@all +config|get"),
        ("7.0", "+get|x"),
        ("7.0", "+config|get -config|set"),
        ("7.2", "+client|no-touch"),
        # Each command is accepted from the series that introduced it.
        ("6.0", "+get"),
        ("6.2", "+copy"),
        ("7.0", "+fcall"),
        ("7.2", "+waitaof"),
        ("7.4", "+hexpire"),
        ("8.0", "+hgetdel +vadd"),
    ],
)
def test_accepts_valid_acl_rules(version, rules):
    assert errors_for("user", f"app {rules}", version) == []


@pytest.mark.parametrize(
    ("version", "rules", "message"),
    [
        ("6.0", "sanitize-payload", Message("ACL_RULE_UNKNOWN", "'sanitize-payload'", "6.0")),
        ("7.0", "+", Message("ACL_RULE_UNKNOWN", "'+'", "7.0")),
        ("7.0", "=x", Message("ACL_RULE_UNKNOWN", "'=x'", "7.0")),
        # Only a password that the user currently has can be removed.
        ("7.0", ">a <b", PASSWORD_NOT_PRESENT),
        ("7.0", ">a <a <a", PASSWORD_NOT_PRESENT),
        ("7.0", ">a nopass <a", PASSWORD_NOT_PRESENT),
        ("7.0", ">a resetpass <a", PASSWORD_NOT_PRESENT),
        ("7.0", ">a reset <a", PASSWORD_NOT_PRESENT),
        ("7.0", f"#{HASH[1:]}", INVALID_HASH),
        ("7.0", f"#{HASH.upper()}", INVALID_HASH),
        ("7.0", f"!{HASH}", INVALID_HASH),
        ("7.0", f"#{HASH} !{HASH} !{HASH}", INVALID_HASH),
        # No pattern may follow the wildcard.
        ("6.0", "~* ~x", Message("ACL_PATTERN_AFTER_WILDCARD", "'~x'", "resetkeys")),
        ("7.0", "allkeys %R~x", Message("ACL_PATTERN_AFTER_WILDCARD", "'%R~x'", "resetkeys")),
        ("6.2", "%R~x", Message("ACL_RULE_UNKNOWN", "'%R~x'", "6.2")),
        ("7.0", "&* &x", Message("ACL_PATTERN_AFTER_WILDCARD", "'&x'", "resetchannels")),
        ("7.0", "allchannels &x", Message("ACL_PATTERN_AFTER_WILDCARD", "'&x'", "resetchannels")),
        ("6.0", "&x", Message("ACL_RULE_UNKNOWN", "'&x'", "6.0")),
        ("6.0", "allchannels", Message("ACL_RULE_UNKNOWN", "'allchannels'", "6.0")),
        ("6.2", "reset &x", Message("ACL_PATTERN_AFTER_WILDCARD", "'&x'", "resetchannels")),
        ("7.0", ["~a b"], Message("ACL_PATTERN_HAS_SPACE", "~a b")),
        ("6.2", "clearselectors", Message("ACL_RULE_UNKNOWN", "'clearselectors'", "6.2")),
        ("6.2", "(+get)", Message("ACL_RULE_UNKNOWN", "'(+get)'", "6.2")),
        ("7.0", "(+get ~x", Message("ACL_SELECTOR_UNCLOSED")),
        ("7.0", ['(~"a)'], Message("ACL_SELECTOR_QUOTE_UNCLOSED")),
        ("7.0", "(+get +nosuch)", Message("ACL_COMMAND_UNKNOWN", "'nosuch'", "7.0")),
        ("7.0", "(+get) +nosuch", Message("ACL_COMMAND_UNKNOWN", "'nosuch'", "7.0")),
        ("7.0", "(on)", Message("ACL_RULE_UNKNOWN", "'on'", "7.0")),
        ("7.0", "+@nosuch", Message("ACL_CATEGORY_UNKNOWN", "@nosuch")),
        ("6.0", "allcommands +config|get", Message("ACL_SUBCOMMAND_UNSUPPORTED", "'+config|get'", "7.0")),
        ("6.0", "+get -get +config|get", Message("ACL_SUBCOMMAND_UNSUPPORTED", "'+config|get'", "7.0")),
        ("6.2", "-config|get", Message("ACL_SUBCOMMAND_UNSUPPORTED", "'-config|get'", "7.0")),
        ("6.2", "+config|", Message("ACL_SUBCOMMAND_UNSUPPORTED", "'+config|'", "7.0")),
        ("7.0", "+config|nosuch", Message("ACL_COMMAND_UNKNOWN", "'config|nosuch'", "7.0")),
        ("7.0", "+client|no-touch", Message("ACL_COMMAND_UNKNOWN", "'client|no-touch'", "7.0")),
        ("7.0", "-get|x", Message("ACL_COMMAND_UNKNOWN", "'get|x'", "7.0")),
        ("7.0", "+get|", Message("ACL_COMMAND_UNKNOWN", "'get|'", "7.0")),
        ("7.0", "+get|x|y", Message("ACL_COMMAND_UNKNOWN", "'get|x|y'", "7.0")),
        ("6.0", "+copy", Message("ACL_COMMAND_UNKNOWN", "'copy'", "6.0")),
        ("7.4", "+vadd", Message("ACL_COMMAND_UNKNOWN", "'vadd'", "7.4")),
    ],
)
def test_rejects_invalid_acl_rules(version, rules, message):
    value = f"app {rules}" if isinstance(rules, str) else [["app", *rules]]
    [error] = errors_for("user", value, version)
    assert error == message and "'app'" in error and HASH[1:] not in error.lower()


@pytest.mark.parametrize(
    ("rules", "message"),
    [("+search.find +@search (+search.find)", None), ("+nosuch", Message("ACL_COMMAND_UNKNOWN", "'nosuch'", "7.0"))],
)
def test_accepts_acl_commands_and_categories_of_a_loaded_module(rules, message):
    found = errors_for("user", f"app {rules}", "7.0", loadmodule="/usr/lib/redis/search.so")
    assert found == ([message] if message else [])


def test_acl_selector_may_add_a_channel_even_if_acl_pubsub_default_is_allchannels():
    assert errors_for("user", "app (&news)", "7.0", **{"acl-pubsub-default": "allchannels"}) == []


@pytest.mark.parametrize("name", ["a b", "a\tb", ""])
def test_rejects_empty_user_name_or_name_with_whitespace(name):
    assert errors_for("user", [["b", "on"], [name, "on"]], "7.0") == [Message("ACL_USER_NAME_INVALID")]


@pytest.mark.parametrize(
    ("lines", "version", "message"),
    [
        (["KEYS ''", "FLUSHALL ''"], "6.0", None),
        (["KEYS mine", "mine ours"], "7.0", None),
        (["KEYS get", "GET keys"], "7.0", Message("REDIS_RENAME_NAME_TAKEN", "KEYS")),
        (["GET mine", "KEYS MINE"], "7.0", Message("REDIS_RENAME_NAME_TAKEN", "KEYS")),
        (["GET mine", "KEYS get"], "7.0", None),
        (["KEYS a b"], "7.0", Message("REDIS_RENAME_MALFORMED")),
        (["COPY ''"], "6.2", None),
        (["copy ''"], "6.0", Message("REDIS_RENAME_UNKNOWN_COMMAND", "copy", "6.0")),
        # The server parses rename-command before it loads its built-in modules.
        (["vadd ''"], "8.0", Message("REDIS_RENAME_UNKNOWN_COMMAND", "vadd", "8.0")),
    ],
)
def test_rename_command_directive_is_validated_for_the_redis_version(lines, version, message):
    assert errors_for("rename-command", lines, version) == ([message] if message else [])
