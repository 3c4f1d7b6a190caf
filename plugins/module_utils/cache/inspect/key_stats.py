"""Summarize a Redis database's keys by key family (keys that share a pattern), and count cache policy violations."""

from __future__ import annotations

import heapq
from collections.abc import Iterable
from dataclasses import dataclass
from typing import Literal

from ..key_names import format_key, replace_ids_with_placeholders
from ..key_patterns import Families
from ..policy import Family, KeyType, Policy

BIGGEST, SAMPLES, SHAPES, SHAPES_KEPT = 5, 3, 20, 1000
TENTHS = 10
# TTL tolerance in milliseconds, for clock skew between the primary and the scanned replica.
TOLERANCE = 1000

Violation = Literal["wrong_type", "without_ttl", "over_ttl"]
# The name, the TTL in milliseconds (-1 without one), the memory usage in bytes, and the type.
ScannedKey = tuple[bytes, int, int, str]


@dataclass(frozen=True)
class KeySize:
    key: str
    bytes: int


@dataclass(frozen=True)
class KeyShape:
    """Keys that differ only in their IDs."""

    pattern: str
    keys: int
    bytes: int
    example: str


@dataclass(frozen=True)
class Totals:
    keys: int
    bytes: int
    without_ttl: int


@dataclass(frozen=True)
class KeyStats(Totals):
    biggest: list[KeySize]
    samples: dict[Violation, list[str]]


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
        self._biggest: list[tuple[int, bytes]] = []

    def count(self, key: bytes, ttl: int, size: int) -> None:
        self.keys += 1
        self.size += size
        if len(self._biggest) < BIGGEST:
            heapq.heappush(self._biggest, (size, key))
        elif size > self._biggest[0][0]:
            heapq.heapreplace(self._biggest, (size, key))
        if ttl < 0:
            self.without_ttl += 1

    def list_biggest(self) -> list[KeySize]:
        return [KeySize(format_key(key), size) for size, key in sorted(self._biggest, reverse=True)]


class _FamilyCounter(_Counter):
    def __init__(self, family: Family) -> None:
        super().__init__()
        self.family, self.limit = family, family.ttl * 1000
        self.over_ttl, self.wrong_type, self.tenths = 0, 0, [0] * TENTHS
        self.types: dict[str, int] = {}
        self.samples: dict[Violation, list[str]] = {}

    def add(self, key: bytes, ttl: int, size: int, kind: str) -> None:
        self.count(key, ttl, size)
        self.types[kind] = self.types.get(kind, 0) + 1
        if self.family.type not in (kind, "any"):
            self.wrong_type += 1
            self._record_example("wrong_type", key)
        if ttl < 0:
            self._record_example("without_ttl", key)
        elif ttl > self.limit + TOLERANCE:
            self.over_ttl += 1
            self._record_example("over_ttl", key)
        else:
            self.tenths[min(TENTHS - 1, ttl * TENTHS // self.limit)] += 1

    def _record_example(self, violation: Violation, key: bytes) -> None:
        found = self.samples.setdefault(violation, [])
        if len(found) < SAMPLES:
            found.append(format_key(key))

    def summarize(self) -> FamilyStats:
        return FamilyStats(
            keys=self.keys,
            bytes=self.size,
            without_ttl=self.without_ttl,
            biggest=self.list_biggest(),
            samples=self.samples,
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
        self.shapes: dict[str, KeyShape] = {}

    def add(self, key: bytes, ttl: int, size: int) -> None:
        self.count(key, ttl, size)
        name = replace_ids_with_placeholders(key)
        if seen := self.shapes.get(name):
            self.shapes[name] = KeyShape(name, seen.keys + 1, seen.bytes + size, seen.example)
        # Limit the memory that keys without a common pattern can use.
        elif len(self.shapes) < SHAPES_KEPT:
            self.shapes[name] = KeyShape(name, 1, size, format_key(key))

    def summarize(self) -> UnknownKeyStats:
        patterns = select_most_common(self.shapes.values())
        return UnknownKeyStats(self.keys, self.size, self.without_ttl, self.list_biggest(), {}, patterns)
