"""The ACL rules that an application gets for its key families."""

from ansible_collections.cistern.core.plugins.plugin_utils.cache import acl_rules
from messages import raises


def test_app_acl_rules_allow_only_the_key_patterns_and_data_types_declared_in_the_cache_policy():
    text, hashes = {"type": "string", "key": "a:{id}", "ttl": 1}, {"type": "hash", "key": "b:{<id>}", "ttl": 1}
    rules = acl_rules.build_application_rules({"a": text, "b": hashes}, divided=False).split()
    assert [rule for rule in rules if rule[0] == "~"] == ["~a:*", "~b:{*}"]
    assert "+@string" in rules and "+@hash" in rules and "+@list" not in rules and "+@read" not in rules
    assert rules.index("+@string") < rules.index("-@dangerous") < rules.index("+info")
    assert "+@list" in acl_rules.build_application_rules({"a": {**text, "type": "any"}}, divided=False)
    assert "+cluster|slots" in acl_rules.build_application_rules({"a": text}, divided=True)
    assert (
        acl_rules.build_application_rules(None, divided=False)
        == ""
        == acl_rules.build_application_rules({}, divided=False)
    )


def test_invalid_key_family_grants_no_additional_permissions():
    """The redis role builds the rules without validating the cache policy."""
    assert "+@list" not in acl_rules.build_application_rules({"a": {"key": "a", "type": "?"}}, False)
    with raises(ValueError, "CACHE_PATTERN_MISSING"):
        acl_rules.build_application_rules({"a": {"ttl": 1}}, False)
