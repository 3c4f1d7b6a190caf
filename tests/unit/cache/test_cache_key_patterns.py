"""Key patterns: matching, substitution, and overlap between two patterns."""

import random
import re

import pytest
from ansible_collections.cistern.core.plugins.module_utils.cache.key_patterns import (
    Families,
    Pattern,
    find_key_matching_both_patterns,
)
from ansible_collections.cistern.core.plugins.module_utils.cache.policy import Family, Policy
from messages import Message

OVERLAPS = [
    ("message:{id}", "message:{other}", True),
    ("message:{id}", "messages:{id}", False),
    ("user:{id}", "user:{id}:{part}", False),
    ("user:{id}:{part}", "user:{name}:profile", True),
    ("{kind}:{id}", "user:{id}", True),
    ("a{x}", "{y}b", True),
    ("a{x}", "a", False),
    ("online_users", "online_users", True),
    ("online_users", "{word}", True),
    ("conversation:{a}:*", "conversation:{a}:{b}:messages:{c}:{d}", True),
    ("conversation:*", "conversation", False),
    ("user:{<id>}", "user:{name}", True),
    ("user:{<id>}:a", "user:{<name>}:b", False),
]


@pytest.mark.parametrize(("one", "other", "overlaps"), OVERLAPS)
def test_finds_an_example_key_that_matches_both_of_two_overlapping_key_patterns(one, other, overlaps):
    for first, second in ((one, other), (other, one)):
        key = find_key_matching_both_patterns(Pattern(first), Pattern(second))
        assert (key is not None) == overlaps
        if overlaps:
            for text in (first, second):
                assert re.fullmatch(Pattern(text).build_regex(), key.encode()), (text, key)


def test_key_pattern_overlap_check_agrees_with_a_brute_force_search():
    """Two patterns of a small alphabet overlap exactly when some short key matches both."""
    rng = random.Random(5)
    keys = [""]
    for _ in range(6):
        keys += [key + letter for key in keys[-(3**6) :] for letter in "ab:"]
    keys = sorted(set(keys))
    for _ in range(300):
        texts = []
        for _each in range(2):
            parts = [rng.choice(["a", "b", ":", "{x}"]) for _ in range(rng.randint(1, 4))]
            texts.append("".join(parts).replace("{x}{x}", "{x}").replace("{x}{x}", "{x}"))
        one, other = (Pattern(text) for text in texts)
        first, second = (re.compile(pattern.build_regex()) for pattern in (one, other))
        has_common_key = any(first.fullmatch(key) and second.fullmatch(key) for key in map(str.encode, keys))
        assert (find_key_matching_both_patterns(one, other) is not None) == has_common_key, texts


@pytest.mark.parametrize(
    "text", ["user:{Id}", "user:{", "a}", "{a}{b}", "{a}*", "{}", "{a-b}", "{<a}", "{<A>}", "{a>}"]
)
def test_rejects_invalid_key_pattern(text):
    with pytest.raises(ValueError, match=r"^\[CACHE_PATTERN_"):
        Pattern(text)


def test_keys_are_assigned_to_the_key_family_whose_pattern_they_match():
    policy = Policy(
        "cache", {"one": Family("one:{id}", 1), "page": Family("c:{a}:{b}:{limit}", 1), "only": Family("only", 1)}
    )
    families = Families(policy)
    found = {
        key: families.find_family_matching_key(key)
        for key in (b"one:7", b"one:", b"one:7:8", b"c:1:2:3", b"only", b"onlyx", b"\xff")
    }
    assert found == {
        b"one:7": "one",
        b"one:": None,
        b"one:7:8": None,
        b"c:1:2:3": "page",
        b"only": "only",
        b"onlyx": None,
        b"\xff": None,
    }


def test_hash_tag_placeholder_is_rendered_in_braces():
    pattern = Pattern("cart:{<user_id>}:items")
    assert pattern.names == ["user_id"] and pattern.substitute({"user_id": 7}) == "cart:{7}:items"
    glob, regex = pattern.build_matcher({"user_id": 7})
    assert glob == "cart:{7}:items" and regex.fullmatch(b"cart:{7}:items") and not regex.fullmatch(b"cart:7:items")
    assert pattern.get_hash_tag_parts() == [("name", "user_id")] != Pattern("cart:{user_id}:items").get_hash_tag_parts()


def test_placeholder_values_are_escaped_in_glob_and_regex_key_patterns():
    glob, regex = Pattern("user_email:{email}:*").build_matcher({"email": "a*[x]?\\"})
    assert glob == "user_email:a\\*\\[x\\]\\?\\\\:*"
    assert regex.fullmatch(b"user_email:a*[x]?\\:anything:at all\n") and not regex.fullmatch(b"user_email:ab[x]?\\:1")


def test_placeholders_without_values_stay_wildcards():
    pattern = Pattern("conversation:{user1}:{user2}:*")
    assert pattern.names == ["user1", "user2"]
    assert pattern.substitute({"user1": 7}) == "conversation:7:{user2}:*"
    assert pattern.substitute({"user1": 7, "user2": 0}) == "conversation:7:0:*"
    glob, regex = pattern.build_matcher({"user2": 5})
    assert glob == "conversation:*:5:*"
    assert regex.fullmatch(b"conversation:7:5:x:y") and not regex.fullmatch(b"conversation:7:8:5:x")


@pytest.mark.parametrize(
    ("text", "values", "is_open"),
    [
        ("online_users", {}, False),
        ("user:{id}", {}, True),
        ("user:{id}", {"id": 7}, False),
        ("user:{id}:{part}", {"id": 7}, True),
        ("user:{id}:*", {"id": 7}, True),
    ],
)
def test_detects_whether_a_pattern_can_match_several_keys(text, values, is_open):
    assert Pattern(text).can_match_multiple_keys(values) is is_open


@pytest.mark.parametrize(
    ("text", "message"),
    [
        ("{a}{b}", Message("CACHE_PATTERN_SEPARATOR_MISSING", ["{a}", "{b}"])),
        ("a:*{b}", Message("CACHE_PATTERN_SEPARATOR_MISSING", ["*", "{b}"])),
        ("a:{B}", Message("CACHE_PATTERN_INVALID_PLACEHOLDER", "'{B}'")),
        ("a}", Message("CACHE_PATTERN_INVALID_PLACEHOLDER", "'}'")),
    ],
)
def test_invalid_pattern_error_names_the_placeholder(text, message):
    with pytest.raises(ValueError) as error:
        Pattern(text)
    assert str(error.value) == message


def test_no_key_is_assigned_to_a_key_family_if_the_cache_policy_is_empty():
    assert Families(Policy("cache")).find_family_matching_key(b"a") is None
