"""Summarize a Redis database's keys by key family (keys that share a pattern), and count cache policy violations.

Key names can contain session IDs and personal data, so the statistics have only patterns.
"""

from __future__ import annotations

import heapq
import re
from collections.abc import Iterable
from dataclasses import dataclass

from ..key_patterns import Families
from ..policy import Family, KeyType, Policy

BIGGEST, SHAPES, SHAPES_KEPT = 5, 20, 1000
# The start of a key that looks like a namespace: short words up to the first colon, or else one word.
_WORD = rb"(?:[a-z]{1,12}|[A-Z]{1,12})"
PREFIX = re.compile(rb"%b(?:[_.-]%b){0,2}:|%b[_./|-]" % (_WORD, _WORD, _WORD))
# A prefix with fewer keys may be an ID, such as a user name, and is not reported.
MIN_PREFIX_KEYS = 10
TENTHS = 10
# TTL tolerance in milliseconds, for clock skew between the primary and the scanned replica.
TOLERANCE = 1000

# The name, the TTL in milliseconds (-1 without one), the memory usage in bytes, and the type.
ScannedKey = tuple[bytes, int, int, str]


@dataclass(frozen=True)
class KeySize:
    pattern: str
    bytes: int


@dataclass(frozen=True)
class KeyShape:
    """Keys with a common prefix, as a pattern such as `session:*`. The pattern `*` has the remaining keys."""

    pattern: str
    keys: int
    bytes: int


@dataclass(frozen=True)
class Totals:
    keys: int
    bytes: int
    without_ttl: int


@dataclass(frozen=True)
class KeyStats(Totals):
    biggest: list[KeySize]


@dataclass(frozen=True)
class FamilyStats(KeyStats):
    # As in the policy.
    key: str
    ttl: int
    type: KeyType
    over_ttl: int
    # The number of keys in each tenth of the policy's TTL.
    ttl_histogram: list[int]
    # {Redis type: number of keys}
    types: dict[str, int]
    wrong_type: int


@dataclass(frozen=True)
class UnknownKeyStats(KeyStats):
    """The keys that belong to no family."""

    patterns: list[KeyShape]


@dataclass(frozen=True)
class DatabaseStats(Totals):
    db: int
    families: dict[str, FamilyStats]
    unknown: UnknownKeyStats


def add_totals(*parts: Totals) -> Totals:
    return Totals(
        sum(part.keys for part in parts), sum(part.bytes for part in parts), sum(part.without_ttl for part in parts)
    )


def sum_up(db: int, families: dict[str, FamilyStats], unknown: UnknownKeyStats) -> DatabaseStats:
    total = add_totals(*families.values(), unknown)
    return DatabaseStats(total.keys, total.bytes, total.without_ttl, db, families, unknown)


def select_most_common(shapes: Iterable[KeyShape]) -> list[KeyShape]:
    return sorted(shapes, key=lambda each: (-each.keys, each.pattern))[:SHAPES]


class Tally:
    """Counts scanned keys, their memory use and their policy violations per key family."""

    def __init__(self, policy: Policy) -> None:
        self._find_family = Families(policy).find_family_matching_key
        self._families = {name: _FamilyCounter(family) for name, family in policy.families.items()}
        self._unknown = _UnknownKeyCounter()

    def add_scanned_keys(self, page: Iterable[ScannedKey]) -> None:
        for key, ttl, size, kind in page:
            name = self._find_family(key)
            if name is None:
                self._unknown.add(key, ttl, size)
            else:
                self._families[name].add(key, ttl, size, kind)

    def summarize(self, db: int = 0) -> DatabaseStats:
        return sum_up(db, {name: each.summarize() for name, each in self._families.items()}, self._unknown.summarize())


class _Counter:
    def __init__(self) -> None:
        self.keys = self.size = self.without_ttl = 0
        self.biggest: list[tuple[int, bytes]] = []

    def count(self, key: bytes, ttl: int, size: int) -> None:
        self.keys += 1
        self.size += size
        if len(self.biggest) < BIGGEST:
            heapq.heappush(self.biggest, (size, key))
        elif size > self.biggest[0][0]:
            heapq.heapreplace(self.biggest, (size, key))
        if ttl < 0:
            self.without_ttl += 1


class _FamilyCounter(_Counter):
    def __init__(self, family: Family) -> None:
        super().__init__()
        self.family, self.limit = family, family.ttl * 1000
        self.over_ttl, self.wrong_type, self.tenths = 0, 0, [0] * TENTHS
        self.types: dict[str, int] = {}

    def add(self, key: bytes, ttl: int, size: int, kind: str) -> None:
        self.count(key, ttl, size)
        self.types[kind] = self.types.get(kind, 0) + 1
        if self.family.type not in (kind, "any"):
            self.wrong_type += 1
        if ttl > self.limit + TOLERANCE:
            self.over_ttl += 1
        elif ttl >= 0:
            self.tenths[min(TENTHS - 1, ttl * TENTHS // self.limit)] += 1

    def summarize(self) -> FamilyStats:
        return FamilyStats(
            keys=self.keys,
            bytes=self.size,
            without_ttl=self.without_ttl,
            biggest=[KeySize(self.family.key, size) for size, _key in sorted(self.biggest, reverse=True)],
            key=self.family.key,
            ttl=self.family.ttl,
            type=self.family.type,
            over_ttl=self.over_ttl,
            ttl_histogram=self.tenths,
            types=self.types,
            wrong_type=self.wrong_type,
        )


class _UnknownKeyCounter(_Counter):
    def __init__(self) -> None:
        super().__init__()
        # {pattern: (keys, bytes)}
        self.shapes: dict[str, tuple[int, int]] = {}

    def add(self, key: bytes, ttl: int, size: int) -> None:
        self.count(key, ttl, size)
        pattern = _derive_pattern(key)
        # Limit the memory that keys without a common prefix can use.
        if pattern != "*" and (pattern in self.shapes or len(self.shapes) < SHAPES_KEPT):
            keys, total = self.shapes.get(pattern, (0, 0))
            self.shapes[pattern] = (keys + 1, total + size)

    def summarize(self) -> UnknownKeyStats:
        shapes = {name: KeyShape(name, *sums) for name, sums in self.shapes.items() if sums[0] >= MIN_PREFIX_KEYS}
        if rest := self.keys - sum(each.keys for each in shapes.values()):
            shapes["*"] = KeyShape("*", rest, self.size - sum(each.bytes for each in shapes.values()))
        sizes = [(_derive_pattern(key), size) for size, key in sorted(self.biggest, reverse=True)]
        biggest = [KeySize(pattern if pattern in shapes else "*", size) for pattern, size in sizes]
        return UnknownKeyStats(self.keys, self.size, self.without_ttl, biggest, select_most_common(shapes.values()))


def _derive_pattern(key: bytes) -> str:
    found = PREFIX.match(key)
    return f"{found[0].decode() if found else ''}*"
