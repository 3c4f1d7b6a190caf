"""The cache policy generated from `cache_families`: key patterns, TTLs and invalidation rules."""

import json
import random
import re

# Matches {user_id}, and {<user_id>}, which keeps its braces in the key as a Redis Cluster hash tag.
PLACEHOLDER = re.compile(r"\{<?([a-z][a-z0-9_]*)>?\}")


class Policy:
    def __init__(self, path, pages):
        """`path` is the policy file or None. `pages` has one {placeholder: value} for each cached page of a list."""
        self.families = json.loads(path.read_text(encoding="utf-8"))["families"] if path else {}
        self.pages, self.ttls = pages, [spec["ttl"] for spec in self.families.values()] or [3600]

    def key(self, family, values):
        return _substitute_placeholders(self.families[family]["key"], values)

    def ttl_ms(self, family, fraction=1.0):
        """Return `fraction` of the family's TTL in ms, reduced by random jitter so that keys do not expire together."""
        spec = self.families[family]
        return max(1000, int(spec["ttl"] * 1000 * fraction * (1 - random.random() * spec["jitter"] / 100)))

    def invalidated_by(self, event, values):
        """Return the (keys, glob patterns) that an event invalidates. Rules with a missing argument are skipped."""
        keys, globs = set(), set()
        quoted = {name: re.sub(r"[*?\[\]\\]", r"\\\g<0>", str(value)) for name, value in values.items()}
        for spec in self.families.values():
            for rule in spec["invalidated_by"].get(event) or ():
                if values.keys() >= {*PLACEHOLDER.findall(rule)}:
                    known = self._expand_rule(spec["key"], rule, values)
                    keys.update(known)
                    globs.update([] if known else [_substitute_placeholders(rule, quoted)])
        return keys, globs

    def _expand_rule(self, key, rule, values):
        """Expand a rule to exact keys, which avoids a SCAN for each message. Return [] if the rule requires SCAN."""
        stem, star, rest = rule.partition("*")
        tail = ":".join(key.split(":")[stem.count(":") :]) if star else ""
        if rest or (star and not (stem.endswith(":") and self.pages[0].keys() >= {*PLACEHOLDER.findall(tail)})):
            return []
        return [
            _substitute_placeholders(stem, values) + _substitute_placeholders(tail, page)
            for page in (self.pages if star else [{}])
        ]


def _substitute_placeholders(text, values):
    return PLACEHOLDER.sub(
        lambda match: f"{{{values[match[1]]}}}" if match[0][1] == "<" else str(values[match[1]]), text
    )
