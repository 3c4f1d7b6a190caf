"""Render the cache report as a self-contained HTML page without scripts."""

import jinja2

from . import formatting, report

# Number of family colours in the template. Further families are grey.
COLOURS = 10


def render_page(data, template):
    """Render the cache report as an HTML page. All values are escaped, because key names are untrusted."""
    with open(template, encoding="utf-8") as file:
        source = file.read()
    environment = jinja2.Environment(
        autoescape=True, trim_blocks=True, lstrip_blocks=True, undefined=jinja2.StrictUndefined
    )
    environment.filters.update(
        count=formatting.format_count,
        size=formatting.format_size,
        seconds=formatting.format_duration,
        usec=formatting.format_microseconds,
    )
    environment.globals.update(
        share=formatting.format_percentage,
        plural=formatting.format_quantity,
        percent=report.format_ratio,
        scan_text=report.summarize_key_scan,
    )
    return environment.from_string(source).render(
        report=data, parts=[build_memory_chart_segments(each) for each in data["databases"]]
    )


def build_memory_chart_segments(database):
    """Return the segments of the memory usage chart: one per cache key family, largest first, then other keys."""
    with_keys = [(name, family) for name, family in database["families"].items() if family["keys"]]
    with_keys.sort(key=lambda item: -item[1]["bytes"])
    bars, offset = [], 0.0
    total = database["bytes"] or 1
    for number, (name, family) in enumerate([*with_keys, ("no family", database["unknown"])], 1):
        if not family["keys"]:
            continue
        width = 100 * family["bytes"] / total
        is_unknown = "key" not in family
        bars.append(
            {
                "name": name,
                "family": family,
                "colour": 0 if is_unknown or number > COLOURS else number,
                "begins": round(offset, 3),
                "width": round(width, 3),
                "bars": [] if is_unknown else build_ttl_histogram(family),
            }
        )
        offset += width
    return bars


def build_ttl_histogram(family):
    """Return the histogram bars, {label, keys, height, kind}, of the remaining TTLs in a cache key family.

    Ten bars divide the configured TTL evenly. Two more count the keys with a longer TTL and with no TTL.
    """
    ttl, duration = family["ttl"], formatting.format_duration
    bars = [
        {
            "label": f"{duration(ttl * tenth / 10)} to {duration(ttl * (tenth + 1) / 10)} left",
            "keys": keys,
            "kind": "in",
        }
        for tenth, keys in enumerate(family["ttl_histogram"])
    ]
    bars.append({"label": "TTL above the policy", "keys": family["over_ttl"], "kind": "over"})
    bars.append({"label": "no TTL", "keys": family["without_ttl"], "kind": "none"})
    most = max(each["keys"] for each in bars) or 1
    for each in bars:
        # A minimum height keeps small counts visible.
        each["height"] = round(max(2, 40 * each["keys"] / most), 1) if each["keys"] else 0
    return bars
