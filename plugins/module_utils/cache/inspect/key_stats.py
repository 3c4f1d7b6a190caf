"""Summarize a Redis database's keys by key family (keys that share a pattern), and count cache policy violations."""

import heapq

from ..key_names import format_key, replace_ids_with_placeholders

BIGGEST, SAMPLES, SHAPES, SHAPES_KEPT = 5, 3, 20, 1000
TENTHS = 10
# TTL tolerance in milliseconds, for clock skew between the primary and the scanned replica.
TOLERANCE = 1000


class Tally:
    """Counts scanned keys, their memory use and their policy violations per key family (keys that share a pattern)."""

    def __init__(self, policy, families):
        self._find_family = families.find_family_matching_key
        self._families = {name: _FamilyStats(family) for name, family in policy["families"].items()}
        self._unknown = _UnknownKeyStats()

    def add_scanned_keys(self, page):
        for key, ttl, size, kind in page:
            name = self._find_family(key)
            if name is None:
                self._unknown.add(key, ttl, size)
            else:
                self._families[name].add(key, ttl, size, kind)

    def summary(self):
        """Return the key counts and memory use of the database, in total and per cache key family.

        The totals are `keys`, `bytes` and `without_ttl`. A key family is the set of keys that match one declared
        pattern. `families` has the statistics of each family, and `unknown` has the statistics of all other keys.
        """
        families = {name: family.summary() for name, family in self._families.items()}
        parts = [*families.values(), unknown := self._unknown.summary()]
        sums = {name: sum(part[name] for part in parts) for name in ("keys", "bytes", "without_ttl")}
        return {**sums, "families": families, "unknown": unknown}


class _KeyStats:
    """Statistics for a group of Redis keys: totals, the largest keys, and examples of each cache policy violation."""

    def __init__(self):
        self.keys = self.bytes = self.without = 0
        self.biggest, self.samples = [], {}

    def count(self, key, ttl, size):
        self.keys += 1
        self.bytes += size
        if len(self.biggest) < BIGGEST:
            heapq.heappush(self.biggest, (size, key))
        elif size > self.biggest[0][0]:
            heapq.heapreplace(self.biggest, (size, key))
        if ttl < 0:
            self.without += 1

    def record_example_of_policy_violation(self, violation, key):
        found = self.samples.setdefault(violation, [])
        if len(found) < SAMPLES:
            found.append(key)

    def summary(self):
        return {
            "keys": self.keys,
            "bytes": self.bytes,
            "without_ttl": self.without,
            "biggest": [{"key": format_key(key), "bytes": size} for size, key in sorted(self.biggest, reverse=True)],
            "samples": {violation: [format_key(key) for key in keys] for violation, keys in self.samples.items()},
        }


class _FamilyStats(_KeyStats):
    def __init__(self, family):
        super().__init__()
        self.family = family
        self.limit = family["ttl"] * 1000
        self.over, self.types, self.tenths = 0, {}, [0] * TENTHS

    def add(self, key, ttl, size, kind):
        self.count(key, ttl, size)
        self.types[kind] = self.types.get(kind, 0) + 1
        if kind != self.family["type"] and self.family["type"] != "any":
            self.record_example_of_policy_violation("wrong_type", key)
        if ttl < 0:
            self.record_example_of_policy_violation("without_ttl", key)
        elif ttl > self.limit + TOLERANCE:
            self.over += 1
            self.record_example_of_policy_violation("over_ttl", key)
        else:
            self.tenths[min(TENTHS - 1, ttl * TENTHS // self.limit)] += 1

    def summary(self):
        wanted = self.family["type"]
        return {
            **super().summary(),
            "key": self.family["key"],
            "ttl": self.family["ttl"],
            "over_ttl": self.over,
            "ttl_histogram": self.tenths,
            "type": wanted,
            "types": self.types,
            "wrong_type": 0 if wanted == "any" else sum(n for kind, n in self.types.items() if kind != wanted),
        }


class _UnknownKeyStats(_KeyStats):
    def __init__(self):
        super().__init__()
        self.shapes = {}

    def add(self, key, ttl, size):
        self.count(key, ttl, size)
        name = replace_ids_with_placeholders(key)
        # Limit the memory that keys without a common pattern can use.
        if name not in self.shapes and len(self.shapes) >= SHAPES_KEPT:
            return
        totals = self.shapes.setdefault(name, [0, 0, key])
        totals[0] += 1
        totals[1] += size

    def summary(self):
        most_common = sorted(self.shapes.items(), key=lambda item: (-item[1][0], item[0]))[:SHAPES]
        patterns = [
            {"pattern": name, "keys": keys, "bytes": size, "example": format_key(key)}
            for name, (keys, size, key) in most_common
        ]
        return {**super().summary(), "patterns": patterns}
