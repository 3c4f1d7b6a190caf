"""Match and compare key patterns such as `conversation:{user1}:{user2}:messages:{limit}:{offset}`.

A placeholder matches one or more characters other than a colon. `*` matches any characters and is allowed only in
invalidation rules. `{<user_id>}` is a placeholder whose braces are part of the key: a Redis Cluster hash tag. Keys are
bytes.
"""

from __future__ import annotations

import re
from collections import deque
from collections.abc import Iterator, Mapping, Sequence
from typing import Literal, NamedTuple

from ..host.findings import Finding
from .policy import Policy

PLACEHOLDER = re.compile(r"\{([a-z][a-z0-9_]*)\}")
TAG = re.compile(r"\{<([a-z][a-z0-9_]*)>\}")
# Special characters in SCAN MATCH.
_GLOB = re.compile(r"([*?\[\]\\])")


class Part(NamedTuple):
    """Literal text, the name of a placeholder, or `*`."""

    kind: Literal["text", "name", "any"]
    value: str

    def __str__(self) -> str:
        return f"{{{self.value}}}" if self.kind == "name" else self.value


WILDCARD, TAG_START, TAG_END = Part("any", "*"), Part("text", "{"), Part("text", "}")


class Pattern:
    """A parsed pattern. `names` lists its placeholders in order. Raises ValueError for invalid syntax."""

    def __init__(self, text: str) -> None:
        self.text = text
        self.parts: list[Part] = []
        index = 0
        for found in re.finditer(r"\{[^{}]*\}|[{}*]", text):
            if found.start() > index:
                self.parts.append(Part("text", text[index : found.start()]))
            tag = TAG.fullmatch(found[0])
            self.parts += [TAG_START, Part("name", tag[1]), TAG_END] if tag else [_parse_pattern_token(found[0])]
            index = found.end()
        if text[index:]:
            self.parts.append(Part("text", text[index:]))
        self.names = [value for kind, value in self.parts if kind == "name"]
        for one, other in zip(self.parts, self.parts[1:]):
            if "text" not in (one.kind, other.kind):
                raise ValueError(
                    Finding(
                        "CACHE_PATTERN_SEPARATOR_MISSING",
                        f"the key pattern has no separator between {one} and {other}; add a colon between them",
                    )
                )

    def build_regex(self) -> bytes:
        """Convert this key pattern into a regular expression, returned as uncompiled bytes."""
        return self.build_matcher({})[1].pattern

    def substitute(self, values: Mapping[str, object]) -> str:
        """Return the key pattern with its placeholders replaced by `values`. Placeholders without a value remain."""
        return "".join(
            str(values[part.value] if part.kind == "name" and part.value in values else part) for part in self.parts
        )

    def build_matcher(self, values: Mapping[str, object]) -> tuple[str, re.Pattern[bytes]]:
        """Return a SCAN MATCH glob and a compiled regular expression for the keys with these placeholder values.

        The glob matches more keys than the pattern, because its `*` also matches colons.
        """
        glob, regex = "", b""
        for kind, value in self.parts:
            literal = value if kind == "text" else str(values[value]) if kind == "name" and value in values else None
            glob += "*" if literal is None else _GLOB.sub(r"\\\1", literal)
            regex += (b".*" if kind == "any" else b"[^:]+") if literal is None else re.escape(literal.encode())
        return glob, re.compile(regex, re.DOTALL)

    def get_hash_tag_parts(self) -> list[Part]:
        """Return the parts of the key pattern inside its Redis Cluster hash tag, or all parts if it has no hash tag."""
        if TAG_START not in self.parts:
            return self.parts
        return self.parts[self.parts.index(TAG_START) + 1 : self.parts.index(TAG_END)]

    def can_match_multiple_keys(self, values: Mapping[str, object]) -> bool:
        """Return whether the key pattern can match more than one key once its placeholders are replaced by `values`."""
        return any(kind == "any" or (kind == "name" and value not in values) for kind, value in self.parts)


def _parse_pattern_token(found: str) -> Part:
    if found == "*":
        return WILDCARD
    name = PLACEHOLDER.fullmatch(found)
    if not name:
        raise ValueError(
            Finding(
                "CACHE_PATTERN_INVALID_PLACEHOLDER",
                f"the key pattern has the invalid placeholder {found!r}; use the form {{user_id}}",
            )
        )
    return Part("name", name[1])


class _State(NamedTuple):
    """A state of the finite automaton that matches the keys of a pattern."""

    # None matches any character.
    letter: str | None
    allows_colon: bool
    repeats: bool


def find_key_matching_both_patterns(one: Pattern, other: Pattern) -> str | None:
    """Return a key that both patterns match, or None.

    Runs a breadth-first search over the product of the patterns' automata.
    """
    steps = [_build_pattern_automaton(one), _build_pattern_automaton(other)]
    seen, queue = {(0, 0)}, deque([((0, 0), "")])
    while queue:
        (left, right), text = queue.popleft()
        if left == len(steps[0]) and right == len(steps[1]):
            return text
        for letter, successors in _find_transitions_shared_by_automata(steps, left, right):
            for state in successors:
                if state not in seen:
                    seen.add(state)
                    queue.append((state, text + letter))
    return None


def _build_pattern_automaton(pattern: Pattern) -> list[_State]:
    states = []
    for kind, value in pattern.parts:
        if kind == "text":
            states += [_State(each, True, False) for each in value]
        else:
            # Treat `*` as at least one character, which is sufficient to find a common key.
            states.append(_State(None, kind == "any", True))
    return states


def _find_transitions_shared_by_automata(
    steps: Sequence[Sequence[_State]], left: int, right: int
) -> Iterator[tuple[str, list[tuple[int, int]]]]:
    if left >= len(steps[0]) or right >= len(steps[1]):
        return
    (one, one_colon, one_repeats), (other, other_colon, other_repeats) = steps[0][left], steps[1][right]
    letter = one or other or "x"
    fits_one = one == letter or (one is None and (letter != ":" or one_colon))
    fits_other = other == letter or (other is None and (letter != ":" or other_colon))
    if fits_one and fits_other:
        lefts = [left + 1, left] if one_repeats else [left + 1]
        rights = [right + 1, right] if other_repeats else [right + 1]
        yield letter, [(first, second) for first in lefts for second in rights]


class Families:
    """Classifies Redis keys by matching them against the key pattern of each key family in the cache policy."""

    def __init__(self, policy: Policy) -> None:
        self.names = list(policy.families)
        patterns = [Pattern(family.key).build_regex() for family in policy.families.values()]
        # Patterns do not overlap, so their order is irrelevant. One combined expression is faster.
        joined = b"|".join(b"(%s)" % regex for regex in patterns)
        self._match = re.compile(joined if patterns else b"(?!)", re.DOTALL).fullmatch

    def find_family_matching_key(self, key: bytes) -> str | None:
        """Return the name of the cache key family whose pattern matches a key, or None."""
        found = self._match(key)
        return self.names[(found.lastindex or 1) - 1] if found else None
