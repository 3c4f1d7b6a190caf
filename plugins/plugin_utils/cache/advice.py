"""Derive recommendations from key statistics: TTLs, unknown keys, large values and types."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from typing import Literal, get_args

from ...module_utils.cache.inspect.key_stats import DatabaseStats, FamilyStats, KeyStats
from .formatting import format_count, format_percentage, format_quantity, format_size, format_ttl

# Of the keys of a family.
WITHOUT_TTL_RATIO = OVER_TTL_RATIO = 0.01
# Of all keys.
UNKNOWN_SHARE = 0.01
BIG_BYTES, MEAN_BYTES, COLLECTION_BYTES = 100 << 10, 10 << 10, 1 << 20

Priority = Literal["high", "medium", "low"]


@dataclass(frozen=True)
class Advice:
    """A recommendation in the cache report."""

    id: str
    severity: Priority
    title: str
    evidence: list[str]
    actions: list[str]


def build_recommendations(databases: Sequence[DatabaseStats]) -> list[Advice]:
    """Return the recommendations about keys, most severe first. The doctor diagnoses the servers."""
    found: list[Advice] = []
    for database in databases:
        where = f" in database {database.db}" if len(databases) > 1 else ""
        found += _check_key_family_ttls_and_types(database, where)
        found += _check_keys_without_family(database, where)
        found += _check_key_sizes(database, where)
    return sorted(found, key=lambda advice: get_args(Priority).index(advice.severity))


def _check_key_family_ttls_and_types(database: DatabaseStats, where: str) -> Iterator[Advice]:
    with_keys = {name: family for name, family in database.families.items() if family.keys}
    without, over, types = [], [], []
    for name, family in with_keys.items():
        keys = family.keys
        if family.without_ttl > WITHOUT_TTL_RATIO * keys:
            text = (
                f"{format_count(family.without_ttl)} of {format_count(keys)} "
                f"({format_percentage(family.without_ttl, keys)})"
            )
            without.append(f"{name}: {text}")
        if family.over_ttl > OVER_TTL_RATIO * keys:
            text = f"{format_count(family.over_ttl)} of {format_count(keys)} have a TTL above {format_ttl(family.ttl)}"
            over.append(f"{name}: {text}")
        if family.wrong_type:
            kinds = ", ".join(f"{format_count(n)} {kind}" for kind, n in family.types.items() if kind != family.type)
            types.append(f"{name}: {kinds} instead of {family.type}")
    if without:
        do = [
            "Write each key and its TTL in one command: SET key value EX seconds.",
            "SET without EX removes the existing TTL of a key.",
            "Delete the existing keys: cistern.core.cache_invalidate -e cache_family=<name>.",
        ]
        yield Advice("ttl_missing", "high", f"Keys{where} never expire and leak memory", without, do)
    if over:
        do = [
            "Make the application read its TTLs from the CACHE_* variables that cistern.core.app_env writes to .env.",
            "If the longer TTL is intended, update cache_ttls.",
        ]
        yield Advice("ttl_over", "medium", f"Keys{where} have a longer TTL than the policy allows", over, do)
    if types:
        do = ["Use one type per family, or set type: any in cache_families. Commands fail on keys of the wrong type."]
        yield Advice("types", "medium", f"Keys{where} do not have the type that the policy declares", types, do)


def _check_keys_without_family(database: DatabaseStats, where: str) -> Iterator[Advice]:
    unknown = database.unknown
    if not unknown.keys or unknown.keys <= UNKNOWN_SHARE * database.keys:
        return
    keys = (
        f"{format_quantity(unknown.keys, 'key')} ({format_percentage(unknown.keys, database.keys)}, "
        f"{format_size(unknown.bytes)})"
    )
    evidence = [f"{keys}, {format_count(unknown.without_ttl)} of them without a TTL"]
    evidence += [f"{format_count(each.keys)} like {each.pattern}" for each in unknown.patterns[:3]]
    do = [
        "Add the missing families to cache_families, with their TTLs.",
        "Delete keys left by old releases, and give other applications their own deployment.",
    ]
    yield Advice("unknown", "medium", f"Keys{where} belong to no family", evidence, do)


def _check_key_sizes(database: DatabaseStats, where: str) -> Iterator[Advice]:
    parts: dict[str, KeyStats] = {**database.families, "no family": database.unknown}
    values, unbounded = [], []
    for name, part in parts.items():
        if not part.keys:
            continue
        mean, largest = part.bytes / part.keys, part.biggest[0]
        usage = f"{name}: a key like {largest.pattern} uses {format_size(largest.bytes)}"
        if largest.bytes >= BIG_BYTES or mean >= MEAN_BYTES:
            values.append(f"{usage}, and the mean is {format_size(mean)}")
        kinds = part.types.keys() - {"string"} if isinstance(part, FamilyStats) else set()
        if kinds and largest.bytes >= COLLECTION_BYTES and part.without_ttl:
            unbounded.append(f"{usage} ({', '.join(sorted(kinds))})")
    if values:
        do = [
            "Find the keys on the host with redis-cli --memkeys.",
            "Cache only the fields that are needed, use smaller pages, and prefer JSON to pickle.",
            "Compress large values, for example with zstd. This saves memory and bandwidth but costs CPU time.",
        ]
        yield Advice("big_values", "medium", f"Large values{where} are slow to serialize and transfer", values, do)
    if unbounded:
        do = [
            "Limit the size of collections when writing: LTRIM, ZREMRANGEBYRANK, XADD MAXLEN.",
            "Set a TTL on the key, so that it is rebuilt periodically.",
        ]
        yield Advice("leak", "high", f"Collections{where} grow without limit", unbounded, do)
