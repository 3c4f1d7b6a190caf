"""The ACL rules that an application gets for its key families."""

from ansible_collections.cistern.core.plugins.plugin_utils.cache import policy, rights


def test_application_acl_covers_only_the_keys_and_types_of_its_families():
    text, hashes = {"type": "string", "key": "a:{id}", "ttl": 1}, {"type": "hash", "key": "b:{<id>}", "ttl": 1}
    no_baseline = dict.fromkeys(policy.resolve_families({}))
    rules = rights.of_application({**no_baseline, "a": text, "b": hashes}, divided=False).split()
    assert [rule for rule in rules if rule[0] == "~"] == ["~a:*", "~b:{*}"]
    assert "+@string" in rules and "+@hash" in rules and "+@list" not in rules and "+@read" not in rules
    assert rules.index("+@string") < rules.index("-@dangerous") < rules.index("+info")
    assert "+@list" in rights.of_application({**no_baseline, "a": {**text, "type": "any"}}, divided=False)
    assert "+cluster|slots" in rights.of_application({}, divided=True)
    assert rights.of_application(None, divided=False) == "" == rights.of_application(no_baseline, divided=False)
