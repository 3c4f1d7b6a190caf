"""The evaluator of ACL rules agrees with ACL DRYRUN on generated rules."""

import random

import pytest
import redis
from ansible_collections.cistern.core.plugins.module_utils.redis import modes, permissions
from ansible_collections.cistern.core.plugins.plugin_utils.doctor.permissions import derive_access
from ansible_collections.cistern.core.plugins.plugin_utils.redis import acl
from local_redis import start_server

HELLO = acl.HELLO_CHANNEL
USERS = 400
# {command: its arguments}
COMMANDS = {
    **dict.fromkeys(("config|get", "acl|setuser", "module|load", "function|load", "function|restore"), "x"),
    **dict.fromkeys(("config|set", "replicaof", "slaveof", "psync", "cluster|meet"), "x 1"),
    "debug": "x",
    "debug|reload": "",
    "function|delete": "x",
    "function|flush": "",
    "sync": "",
}
# Commands that a deployment requires, and whose categories the evaluator lacks.
UNLISTED = {"acl": "ACL LIST", "config": "CONFIG REWRITE", "client": "CLIENT KILL x", "info": "INFO", "ping": "PING"}
NAMES = ("a:1", "b:1", "A:1", "a*", "a-", "]", HELLO)
PATTERNS = ("a:*", "b:*", "?:1", "*:*1", "[a-b]*", "[b-a]:?", "[^a]*", "[!_]*", r"a\*", r"\_*", "*hello", "a:1")
PATTERN_ELEMENTS = ("*", "?", "[", "[^", "]", "-", "\\", "a", "b", ":1", "_")
KEYWORDS = ("allcommands", "nocommands", "+@all", "-@all", "allkeys", "resetkeys", "allchannels", "resetchannels")
FIRST_ARGUMENTS = ("+debug|reload", f"+publish|{HELLO}", "+publish|a:1")


@pytest.fixture(params=[pytest.param(None, id="installed"), pytest.param("redis", marks=pytest.mark.newest_server),
                        pytest.param("valkey", marks=pytest.mark.newest_server)])  # fmt: skip
def client(request, network, monkeypatch):
    if request.param:
        monkeypatch.setattr("local_services.NEWEST", request.param)
    with start_server(network).client(single_connection_client=True) as connected:
        if connected.info()["redis_version"].startswith("6."):
            pytest.skip("this server has no ACL DRYRUN")
        yield connected


def generate_rules(choices, categories, is_selector=False):
    names = [*COMMANDS, *UNLISTED, "function", "get", "set", "publish"]
    names.remove("debug|reload")
    common = sorted({each for listed in permissions.CATEGORIES.values() for each in listed})

    def vary_case(word):
        return choices.choice((word, word, word.upper()))

    def generate_pattern():
        return choices.choice((choices.choice(PATTERNS), "".join(choices.choices(PATTERN_ELEMENTS, k=4))))

    def generate_user_rule():
        selector = f"({' '.join(generate_rules(choices, categories, is_selector=True))})"
        return choices.choice((*[selector] * 4, vary_case("reset"), vary_case("clearselectors")))

    generators = [
        lambda: vary_case(choices.choice(KEYWORDS)),
        lambda: vary_case(choices.choice("+-") + choices.choice(names)),
        lambda: vary_case(choices.choice("++-") + choices.choice(choices.choice((common, common, categories)))),
        lambda: choices.choice(FIRST_ARGUMENTS),
        lambda: vary_case(choices.choice(("~", "%r~", "%w~", "%rw~"))) + generate_pattern(),
        lambda: "&" + generate_pattern(),
        generate_user_rule,
    ]
    weights = [2, 3, 4, 1, 4, 2, 0 if is_selector else 2]
    start = choices.choice(([], ["+@all"]))
    return [*start, *(each() for each in choices.choices(generators, weights, k=choices.randint(1, 10)))]


def create_user(client, rules):
    """Create the user app, and return the accepted rules. A server rejects, for example, a pattern after ~*."""
    client.execute_command("ACL", "DELUSER", "app")
    accepted = []
    for rule in ["on", *rules]:
        try:
            client.execute_command("ACL", "SETUSER", "app", *rule.split())
            accepted += rule.split()
        except redis.ResponseError:
            pass
    return accepted


def assert_agreement(client, words, has_all_channels):
    def is_allowed(command):
        return client.execute_command("ACL", "DRYRUN", "app", *command.split()) == "OK"

    def has_match(patterns, name):
        return any(permissions.is_match(pattern, name) for pattern in patterns)

    rules = " ".join(words)
    selectors = permissions.parse_rules(words, has_all_channels).selectors
    expected = {
        f"{command.replace('|', ' ')} {arguments}": any(each.allows(command) for each in selectors)
        for command, arguments in COMMANDS.items()
    }
    for name in NAMES:
        expected[f"GET {name}"] = any(each.allows("get") and has_match(each.readable_keys, name) for each in selectors)
        expected[f"SET {name} x"] = any(
            each.allows("set") and has_match(each.writable_keys, name) for each in selectors
        )
        expected[f"PUBLISH {name} x"] = any(
            each.allows(f"publish|{name.lower()}") and each.allows_channel(name) for each in selectors
        )
    assert expected == {command: is_allowed(command) for command in expected}, rules
    assert acl.can_announce_primary(rules, has_all_channels) == is_allowed(f"PUBLISH {HELLO} x"), rules
    assert ("DEBUG" in acl.list_admin_commands(rules)) == is_allowed("DEBUG reload"), rules

    # These results may understate the permissions, but never overstate them.
    access = derive_access("app", rules)
    claimed = [example for name, example in UNLISTED.items() if selectors[0].allows(name)]
    claimed += [f"GET {access.prefix}probe"] if access.reads else []
    claimed += [f"SET {access.prefix}probe x"] if access.writes else []
    claimed += [*UNLISTED.values(), "CONFIG SET x y", "FUNCTION FLUSH"] if selectors[0].has_all_commands else []
    assert [command for command in claimed if not is_allowed(command)] == [], rules


@pytest.mark.parametrize("default", ["resetchannels", "allchannels"])
def test_predicts_the_permissions_of_generated_users(client, default):
    assert set(permissions.CATEGORIES) <= {*COMMANDS, "get", "set", "publish"}
    assert set(UNLISTED) <= set(modes.list_required_commands("sentinel"))
    client.config_set("acl-pubsub-default", default)
    categories = sorted(f"@{name}" for name in client.acl_cat())
    choices = random.Random(default)
    for _user in range(USERS):
        words = create_user(client, generate_rules(choices, categories))
        assert_agreement(client, words, has_all_channels=default == "allchannels")
