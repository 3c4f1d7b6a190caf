"""Merge the scan results of several Redis Cluster shards into one."""

from __future__ import annotations

import collections
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import TypeVar

from ...module_utils.cache.inspect import key_stats
from ...module_utils.cache.inspect.key_scan import Keyspace, ScanStats
from ...module_utils.cache.inspect.key_stats import DatabaseStats, FamilyStats, KeyShape, KeyStats
from ...module_utils.cache.inspect.survey import InstanceResult
from ...module_utils.host.findings import Finding
from ...module_utils.redis.cluster import slots

K = TypeVar("K", bound=KeyStats)


@dataclass(frozen=True)
class ScanSummary(ScanStats):
    """The scans of all shards, and where and why they ran. `reason` is a Finding if slots were missed."""

    host: str
    role: str
    reason: str | Finding


def select_scanned_hosts(reported: Mapping[str, InstanceResult]) -> dict[str, Keyspace]:
    """From the hosts that ran a key scan, select one per Redis shard, so that the cache report counts no key twice.

    A deployment that is not a Redis Cluster is one shard.
    """
    found: dict[str, tuple[str, Keyspace]] = {}
    for host, each in reported.items():
        if each.keyspace:
            found.setdefault(each.shard.primary if each.shard else "", (host, each.keyspace))
    return dict(found.values())


def combine_key_scan_statistics(reported: Mapping[str, InstanceResult], scanned: Mapping[str, Keyspace]) -> ScanSummary:
    """Combine the key scan statistics of all shards: sum the counts and take the longest durations."""
    results, scans = [reported[host] for host in scanned], [each.scan for each in scanned.values()]
    ranges = [each.shard.slots for each in results if each.shard]
    return ScanSummary(
        host=", ".join(scanned),
        role="primary" if any(each.role == "primary" for each in results) else "replica",
        reason=_describe_scanned_shards(ranges) if ranges else results[0].reason,
        keys=sum(scan.keys for scan in scans),
        pages=sum(scan.pages for scan in scans),
        rate=sum(scan.rate for scan in scans),
        seconds=max(scan.seconds for scan in scans),
        server_seconds=max(scan.server_seconds for scan in scans),
        page_seconds=max(scan.page_seconds for scan in scans),
        method="commands" if any(scan.method == "commands" for scan in scans) else "script",
    )


def _describe_scanned_shards(ranges: Iterable[Sequence[str]]) -> str | Finding:
    if missing := format_uncovered_slots(ranges):
        problem = f"no instance that serves {missing} was scanned, so the report omits the keys in those slots"
        return Finding("CACHE_SLOTS_NOT_SCANNED", problem)
    return "one instance per shard"


def format_uncovered_slots(found: Iterable[Sequence[str]]) -> str:
    """Return the cluster slots that no shard reported, as a string, or "". `found` has each shard's slot ranges."""
    seen = slots.expand_ranges(text for texts in found for text in texts)
    missing = slots.convert_to_ranges(set(range(slots.COUNT)) - set(seen))
    return slots.format_ranges(missing) if missing else ""


def merge_database_statistics(found: Iterable[Keyspace]) -> list[DatabaseStats]:
    """Merge the per-database key statistics of several shard scans into one entry per Redis database number."""
    merged: dict[int, DatabaseStats] = {}
    for each in [database for one in found for database in one.databases]:
        merged[each.db] = _merge_databases(merged[each.db], each) if each.db in merged else each
    return list(merged.values())


def _merge_databases(one: DatabaseStats, other: DatabaseStats) -> DatabaseStats:
    families = {name: _merge_families(family, other.families[name]) for name, family in one.families.items()}
    patterns = _merge_shapes(one.unknown.patterns + other.unknown.patterns)
    return key_stats.sum_up(one.db, families, replace(_merge_key_stats(one.unknown, other.unknown), patterns=patterns))


def _merge_key_stats(one: K, other: K) -> K:
    """Merge the statistics (counts, sizes, largest keys) of the same group of keys from two shards."""
    return replace(
        one,
        keys=one.keys + other.keys,
        bytes=one.bytes + other.bytes,
        without_ttl=one.without_ttl + other.without_ttl,
        biggest=sorted(one.biggest + other.biggest, key=lambda each: -each.bytes)[: key_stats.BIGGEST],
    )


def _merge_families(one: FamilyStats, other: FamilyStats) -> FamilyStats:
    return replace(
        _merge_key_stats(one, other),
        over_ttl=one.over_ttl + other.over_ttl,
        wrong_type=one.wrong_type + other.wrong_type,
        ttl_histogram=[sum(pair) for pair in zip(one.ttl_histogram, other.ttl_histogram)],
        types=dict(collections.Counter(one.types) + collections.Counter(other.types)),
    )


def _merge_shapes(shapes: Iterable[KeyShape]) -> list[KeyShape]:
    found: dict[str, KeyShape] = {}
    for each in shapes:
        seen = found.get(each.pattern)
        found[each.pattern] = replace(seen, keys=seen.keys + each.keys, bytes=seen.bytes + each.bytes) if seen else each
    return key_stats.select_most_common(found.values())
