"""Rules of users and of renamed commands: what a server of each series takes, and what it refuses."""

import pytest
from ansible_collections.cistern.core.plugins.plugin_utils.redis import directives as redis
from ansible_collections.cistern.core.plugins.plugin_utils.redis import schema as redis_schema
from messages import Message

SCHEMA = redis_schema.load()
HASH = "ab" * 32
NOT_THERE = Message("ACL_PASSWORD_NOT_PRESENT")
NO_HASH = Message("ACL_PASSWORD_HASH_INVALID")


def messages(name, value, version, **more):
    config = {name: value, **more}
    return [one.message for one in redis.problems(config, SCHEMA, version) if one.key == name]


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
        # from the series on that brought it
        ("6.0", "+get"),
        ("6.2", "+copy"),
        ("7.0", "+fcall"),
        ("7.2", "+waitaof"),
        ("7.4", "+hexpire"),
        ("8.0", "+hgetdel +vadd"),
    ],
)
def test_rules_that_a_server_takes(version, rules):
    assert messages("user", f"app {rules}", version) == []


@pytest.mark.parametrize(
    ("version", "rules", "message"),
    [
        ("6.0", "sanitize-payload", Message("ACL_RULE_UNKNOWN", "'sanitize-payload'", "6.0")),
        ("7.0", "+", Message("ACL_RULE_UNKNOWN", "'+'", "7.0")),
        ("7.0", "=x", Message("ACL_RULE_UNKNOWN", "'=x'", "7.0")),
        # a password is there from the rule that adds it to the one that takes it away
        ("7.0", ">a <b", NOT_THERE),
        ("7.0", ">a <a <a", NOT_THERE),
        ("7.0", ">a nopass <a", NOT_THERE),
        ("7.0", ">a resetpass <a", NOT_THERE),
        ("7.0", ">a reset <a", NOT_THERE),
        ("7.0", f"#{HASH[1:]}", NO_HASH),
        ("7.0", f"#{HASH.upper()}", NO_HASH),
        ("7.0", f"!{HASH}", NO_HASH),
        ("7.0", f"#{HASH} !{HASH} !{HASH}", NO_HASH),
        # one of all is none more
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
def test_rules_that_a_server_refuses(version, rules, message):
    value = f"app {rules}" if isinstance(rules, str) else [["app", *rules]]
    [error] = messages("user", value, version)
    assert error == message and "'app'" in error and HASH[1:] not in error.lower()


@pytest.mark.parametrize(
    ("rules", "message"),
    [("+search.find +@search (+search.find)", None), ("+nosuch", Message("ACL_COMMAND_UNKNOWN", "'nosuch'", "7.0"))],
)
def test_a_module_brings_commands_and_categories(rules, message):
    found = messages("user", f"app {rules}", "7.0", loadmodule="/usr/lib/redis/search.so")
    assert found == ([message] if message else [])


def test_a_selector_begins_without_channels_whatever_a_new_user_has():
    assert messages("user", "app (&news)", "7.0", **{"acl-pubsub-default": "allchannels"}) == []


@pytest.mark.parametrize("name", ["a b", "a\tb", ""])
def test_a_name_of_a_user_that_is_none(name):
    assert messages("user", [["b", "on"], [name, "on"]], "7.0") == [Message("ACL_USER_NAME_INVALID")]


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
        # of a built-in module: the server reads the line before it has that
        (["vadd ''"], "8.0", Message("REDIS_RENAME_UNKNOWN_COMMAND", "vadd", "8.0")),
    ],
)
def test_what_a_command_may_be_called(lines, version, message):
    assert messages("rename-command", lines, version) == ([message] if message else [])
