"""Build the cache report from the results of all instances, and format it for a terminal."""

from __future__ import annotations

import datetime
import json
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass

from ...module_utils.cache.inspect.key_stats import DatabaseStats, Totals, UnknownKeyStats, add_totals
from ...module_utils.cache.inspect.survey import InstanceResult
from ...module_utils.cache.policy import Policy
from ...module_utils.host import records
from ...module_utils.host.findings import Finding
from . import shards
from .advice import Advice, build_recommendations
from .formatting import format_count, format_microseconds, format_percentage, format_quantity, format_size, format_ttl

SCHEMA = 4
BARS = "▁▂▃▄▅▆▇█"


class NothingScanned(Exception):
    """No instance was scanned. The message gives each host's reason."""


@dataclass(frozen=True)
class Report:
    deployment: str
    time: str
    scan: shards.ScanSummary
    total: Totals
    # By key family.
    descriptions: dict[str, str]
    databases: list[DatabaseStats]
    instances: dict[str, InstanceResult]
    advice: list[Advice]


def build_report(policy: Policy, reported: dict[str, InstanceResult]) -> Report:
    """Merge the results of a deployment's hosts into one cache report, with recommendations.

    Raises NothingScanned if no host scanned its keys.
    """
    scanned = shards.select_scanned_hosts(reported)
    if not scanned:
        raise NothingScanned("; ".join(_explain(host, each.reason) for host, each in reported.items()))
    databases = shards.merge_database_statistics(scanned.values())
    return Report(
        deployment=policy.deployment,
        time=datetime.datetime.now(datetime.timezone.utc).strftime("%Y-%m-%dT%H:%M:%SZ"),
        scan=shards.combine_key_scan_statistics(reported, scanned),
        total=add_totals(*databases),
        descriptions={name: family.description for name, family in policy.families.items()},
        databases=databases,
        instances=reported,
        advice=build_recommendations(databases),
    )


def _explain(subject: str, reason: str | Finding) -> str:
    return str(reason.about(subject)) if isinstance(reason, Finding) else f"{subject}: {reason}"


def export_report(report: Report) -> dict[str, object]:
    """Return the content of the JSON file, whose layout is version SCHEMA. The HTML template reads the same data."""
    return {
        "schema": SCHEMA,
        **records.dump(report),
        "scan": {**records.dump(report.scan), "reason": str(report.scan.reason)},
        "instances": {
            host: {"reason": str(each.reason), **records.dump(each.facts or {})}
            for host, each in report.instances.items()
        },
    }


def format_json(report: Report) -> str:
    return json.dumps(export_report(report), indent=2, ensure_ascii=False) + "\n"


def format_sparkline(tenths: Sequence[int]) -> str:
    """Return a histogram as a one-line text chart, with one Unicode block character per bucket."""
    largest = max(tenths)
    return "".join(BARS[round((len(BARS) - 1) * each / largest)] if each else "·" for each in tenths) if largest else ""


def format_table(head: Sequence[str], rows: Sequence[Sequence[str]], left: Collection[int] = (0,)) -> list[str]:
    """Return the lines of a table. Columns whose index is in `left` are left-aligned, the others right-aligned."""
    widths = [max(len(row[column]) for row in [head, *rows]) for column in range(len(head))]
    lines = []
    for row in [head, *rows]:
        cells = [
            text.ljust(widths[column]) if column in left else text.rjust(widths[column])
            for column, text in enumerate(row)
        ]
        lines.append("  ".join(cells).rstrip())
    return [lines[0], "-" * max(map(len, lines)), *lines[1:]]


def format_report(data: Report) -> Iterator[str]:
    """Yield the lines of the cache report as plain text for a terminal."""
    yield ""
    yield f"Cache {data.deployment}, {data.time.replace('T', ' ').replace('Z', ' UTC')}"
    yield (f"{format_count(data.total.keys)} keys, {format_size(data.total.bytes)}. {summarize_key_scan(data.scan)}")
    for database in data.databases:
        yield ""
        if len(data.databases) > 1:
            yield f"Database {database.db}"
        yield from _format_key_family_statistics(database)
        yield from _format_keys_without_family(database.unknown)
    yield ""
    yield from _format_instance_statistics(data.instances)
    yield ""
    yield from _format_advice(data.advice)


def summarize_key_scan(scanned: shards.ScanSummary) -> str:
    """Return a one-line summary of the key scan: host, duration and keys per second."""
    rate = scanned.keys / scanned.seconds if scanned.seconds else 0
    each = (
        f", {format_microseconds(scanned.page_seconds * 1e6)} of server time per page" if scanned.page_seconds else ""
    )
    slower = " (a primary is scanned more slowly)" if scanned.role == "primary" else ""
    where = _explain(f"Scanned {scanned.host}", scanned.reason) + slower
    return f"{where}; {scanned.seconds:.1f} s, {format_count(round(rate))} keys/s{each}."


def _format_key_family_statistics(database: DatabaseStats) -> Iterator[str]:
    rows = []
    for name, family in sorted(database.families.items(), key=lambda item: -item[1].bytes):
        keys = family.keys
        rows.append(
            (
                name,
                format_count(keys),
                format_size(family.bytes) if keys else "-",
                format_percentage(family.bytes, database.bytes) if keys else "-",
                format_ttl(family.ttl),
                format_sparkline(family.ttl_histogram),
                format_count(family.without_ttl),
                format_count(family.over_ttl),
                format_count(family.wrong_type),
                format_size(family.biggest[0].bytes) if keys else "-",
            )
        )
    unknown = database.unknown
    if unknown.keys:
        part = format_percentage(unknown.bytes, database.bytes)
        biggest = format_size(unknown.biggest[0].bytes)
        totals, without = (
            (format_count(unknown.keys), format_size(unknown.bytes), part),
            format_count(unknown.without_ttl),
        )
        rows.append(("(no family)", *totals, "", "", without, "", "", biggest))
    head = ("family", "keys", "memory", "share", "max ttl", "ttl left", "no ttl", "over ttl", "bad type", "largest")
    yield from format_table(head, rows, left=(0, 5))
    largest = [(each.bytes, each.pattern) for family in database.families.values() for each in family.biggest]
    largest = sorted(largest + [(each.bytes, each.pattern) for each in unknown.biggest], reverse=True)[:5]
    if largest:
        yield ""
        yield "Largest keys: " + ", ".join(f"{pattern} ({format_size(number)})" for number, pattern in largest)


def _format_keys_without_family(unknown: UnknownKeyStats) -> Iterator[str]:
    if unknown.patterns:
        yield ""
        yield "Keys without a family"
        rows = [(each.pattern, format_count(each.keys), format_size(each.bytes)) for each in unknown.patterns]
        yield from format_table(("pattern", "keys", "memory"), rows)


def format_ratio(value: float | None) -> str:
    return "-" if value is None else f"{100 * value:.1f} %"


def _format_instance_statistics(instances: Mapping[str, InstanceResult]) -> Iterator[str]:
    rows = []
    for host, result in instances.items():
        if not (reported := result.facts):
            yield _explain(f"No data from {host}", result.reason)
            continue
        interval = reported.interval
        limit = f" of {format_size(reported.maxmemory)}" if reported.maxmemory else ""
        rows.append(
            (
                host,
                reported.role,
                reported.version,
                format_size(reported.used_memory) + limit,
                f"{reported.fragmentation or 0:.2f}",
                format_ratio(reported.hit_rate),
                format_ratio(interval.hit_rate),
                format_count(reported.evicted),
                format_count(reported.expired),
                f"{format_count(reported.clients)}/{format_count(reported.maxclients) if reported.maxclients else '?'}",
                format_count(reported.rejected),
            )
        )
    head = ("instance", "role", "redis", "memory", "frag", "hits", "hits now", "evicted", "expired")
    yield from format_table((*head, "clients", "rejected"), rows, left=(0, 1, 2))
    yield "To diagnose memory, latency, connections and the hit rate, run cistern.core.doctor."


def _format_advice(advice: Sequence[Advice]) -> Iterator[str]:
    if not advice:
        yield "No recommendations about the keys."
        return
    yield format_quantity(len(advice), "finding") + ", most severe first"
    for number, each in enumerate(advice, 1):
        yield ""
        yield f"{number}. [{each.severity}] {each.title}"
        yield from (f"     {text}" for text in each.evidence)
        yield from (f"   > {text}" for text in each.actions)
