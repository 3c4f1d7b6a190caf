"""Match and compare key patterns such as `conversation:{user1}:{user2}:messages:{limit}:{offset}`.

A placeholder matches one or more characters other than a colon. `*` matches any characters and is allowed only in
invalidation rules. `{<user_id>}` is a placeholder whose braces are part of the key: a Redis Cluster hash tag. Keys are
bytes.
"""

import re
from collections import deque

from ..host.findings import Finding

PLACEHOLDER = re.compile(r"\{([a-z][a-z0-9_]*)\}")
TAG = re.compile(r"\{<([a-z][a-z0-9_]*)>\}")
# Special characters in SCAN MATCH.
_GLOB = re.compile(r"([*?\[\]\\])")


class Pattern:
    """A parsed pattern. `names` lists its placeholders in order. Raises ValueError for invalid syntax."""

    def __init__(self, text):
        self.text = text
        self.parts = []  # ("text", "a:"), ("name", "user_id"), ("any", "*")
        index = 0
        for found in re.finditer(r"\{[^{}]*\}|[{}*]", text):
            if found.start() > index:
                self.parts.append(("text", text[index : found.start()]))
            tag = TAG.fullmatch(found[0])
            self.parts += [("text", "{"), ("name", tag[1]), ("text", "}")] if tag else [_parse_pattern_token(found[0])]
            index = found.end()
        if text[index:]:
            self.parts.append(("text", text[index:]))
        self.names = [value for kind, value in self.parts if kind == "name"]
        for one, other in zip(self.parts, self.parts[1:]):
            if "text" not in (one[0], other[0]):
                raise ValueError(
                    Finding(
                        "CACHE_PATTERN_SEPARATOR_MISSING",
                        "the key pattern has no separator between "
                        f"{_format_pattern_part(one)} and {_format_pattern_part(other)}; add a colon between them",
                    )
                )

    def build_regex(self):
        """Convert this key pattern into a regular expression, returned as uncompiled bytes."""
        renderers = {"text": lambda value: re.escape(value), "name": lambda _: "[^:]+", "any": lambda _: ".*"}
        return "".join(renderers[kind](value) for kind, value in self.parts).encode()

    def substitute(self, values):
        """Return the key pattern with its placeholders replaced by `values`. Placeholders without a value remain."""
        renderers = {
            "text": lambda value: value,
            "any": lambda value: value,
            "name": lambda value: str(values[value]) if value in values else f"{{{value}}}",
        }
        return "".join(renderers[kind](value) for kind, value in self.parts)

    def build_matcher(self, values):
        """Return a SCAN MATCH glob and a compiled regular expression for the keys with these placeholder values.

        The glob matches more keys than the pattern, because its `*` also matches colons.
        """
        glob, regex = "", b""
        for kind, value in self.parts:
            literal = value if kind == "text" else str(values[value]) if kind == "name" and value in values else None
            glob += "*" if literal is None else _GLOB.sub(r"\\\1", literal)
            regex += (b".*" if kind == "any" else b"[^:]+") if literal is None else re.escape(literal.encode())
        return glob, re.compile(regex, re.DOTALL)

    def get_hash_tag_parts(self):
        """Return the parts of the key pattern inside its Redis Cluster hash tag, or all parts if it has no hash tag."""
        begin = self.parts.index(("text", "{")) if ("text", "{") in self.parts else None
        return self.parts if begin is None else self.parts[begin + 1 : self.parts.index(("text", "}"))]

    def can_match_multiple_keys(self, values):
        """Return whether the key pattern can match more than one key once its placeholders are replaced by `values`."""
        return any(kind == "any" or (kind == "name" and value not in values) for kind, value in self.parts)


def _parse_pattern_token(found):
    if found == "*":
        return "any", "*"
    name = PLACEHOLDER.fullmatch(found)
    if not name:
        raise ValueError(
            Finding(
                "CACHE_PATTERN_INVALID_PLACEHOLDER",
                f"the key pattern has the invalid placeholder {found!r}; use the form {{user_id}}",
            )
        )
    return "name", name[1]


def _format_pattern_part(part):
    return f"{{{part[1]}}}" if part[0] == "name" else part[1]


def find_key_matching_both_patterns(one, other):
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


def _build_pattern_automaton(pattern):
    """Convert a cache key pattern into a list of states of a finite automaton that matches its keys.

    Each state is a tuple: the character to match (None for any character), whether a colon may match, and whether the
    state can match several characters in a row.
    """
    letters = []
    for kind, value in pattern.parts:
        if kind == "text":
            letters += [(each, True, False) for each in value]
        else:
            # Treat `*` as at least one character, which is sufficient to find a common key.
            letters.append((None, kind == "any", True))
    return letters


def _find_transitions_shared_by_automata(steps, left, right):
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

    def __init__(self, policy):
        self.names = list(policy["families"])
        patterns = [Pattern(policy["families"][name]["key"]).build_regex() for name in self.names]
        # Patterns do not overlap, so their order is irrelevant. One combined expression is faster.
        joined = b"|".join(b"(%s)" % regex for regex in patterns)
        self._match = re.compile(joined, re.DOTALL).fullmatch if patterns else lambda _key: None

    def find_family_matching_key(self, key):
        """Given a Redis key as bytes, return the name of the cache key family whose pattern matches it, or None."""
        found = self._match(key)
        return self.names[(found.lastindex or 1) - 1] if found else None
