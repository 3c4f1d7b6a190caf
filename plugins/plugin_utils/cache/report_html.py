"""Render the cache report as a self-contained HTML page without scripts."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Literal

import jinja2

from ...module_utils.cache.inspect.key_stats import DatabaseStats, FamilyStats, KeyStats
from ...module_utils.host import records
from . import formatting, report

# Number of family colours in the template. Further families are grey.
COLOURS = 10


@dataclass(frozen=True)
class Bar:
    """A bar in the histogram of remaining TTLs."""

    label: str
    keys: int
    kind: Literal["in", "over", "none"]
    height: float


@dataclass(frozen=True)
class Segment:
    """A key family in the memory usage chart. Its position is in percent."""

    name: str
    family: KeyStats
    colour: int
    begins: float
    width: float
    bars: list[Bar]


def render_page(data: report.Report, template: str) -> str:
    """Render the cache report as an HTML page. All values are escaped, because the hosts are untrusted."""
    with open(template, encoding="utf-8") as file:
        source = file.read()
    environment = jinja2.Environment(
        autoescape=True, trim_blocks=True, lstrip_blocks=True, undefined=jinja2.StrictUndefined
    )
    environment.filters.update(
        count=formatting.format_count, size=formatting.format_size, seconds=formatting.format_ttl
    )
    environment.globals.update(
        share=formatting.format_percentage, plural=formatting.format_quantity, percent=report.format_ratio
    )
    return environment.from_string(source).render(
        report=report.export_report(data),
        scan_summary=report.summarize_key_scan(data.scan),
        parts=records.dump([build_memory_chart_segments(each) for each in data.databases]),
    )


def build_memory_chart_segments(database: DatabaseStats) -> list[Segment]:
    """Return the segments of the memory usage chart: one per cache key family, largest first, then other keys."""
    groups: list[tuple[str, KeyStats]] = [*sorted(database.families.items(), key=lambda item: -item[1].bytes)]
    groups = [(name, each) for name, each in [*groups, ("no family", database.unknown)] if each.keys]
    segments, offset = [], 0.0
    for number, (name, family) in enumerate(groups, 1):
        width = 100 * family.bytes / (database.bytes or 1)
        bars = build_ttl_histogram(family) if isinstance(family, FamilyStats) else []
        colour = number if bars and number <= COLOURS else 0
        segments.append(Segment(name, family, colour, round(offset, 3), round(width, 3), bars))
        offset += width
    return segments


def build_ttl_histogram(family: FamilyStats) -> list[Bar]:
    """Return the histogram of the remaining TTLs in a cache key family.

    Ten bars divide the configured TTL evenly. Two more count the keys with a longer TTL and with no TTL.
    """
    most = max(*family.ttl_histogram, family.over_ttl, family.without_ttl)

    def scale(keys: int) -> float:
        # A minimum height keeps small counts visible.
        return round(max(2, 40 * keys / most), 1) if keys else 0

    bounds = [formatting.format_ttl(family.ttl * tenth / 10) for tenth in range(11)]
    return [
        *(
            Bar(f"{bounds[tenth]} to {bounds[tenth + 1]} left", keys, "in", scale(keys))
            for tenth, keys in enumerate(family.ttl_histogram)
        ),
        Bar("TTL above the policy", family.over_ttl, "over", scale(family.over_ttl)),
        Bar("no TTL", family.without_ttl, "none", scale(family.without_ttl)),
    ]
