"""Build the cache report from the results of all instances, and format it for a terminal."""

import datetime

from ansible_collections.cistern.core.plugins.module_utils.host.codes import with_context
from ansible_collections.cistern.core.plugins.plugin_utils.cache import shards as cache_shards
from ansible_collections.cistern.core.plugins.plugin_utils.cache.advice import advise
from ansible_collections.cistern.core.plugins.plugin_utils.cache.formatting import (
    count,
    plural,
    seconds,
    share,
    size,
    usec,
)

SCHEMA = 2
BARS = "▁▂▃▄▅▆▇█"


class NothingScanned(Exception):
    """No instance was scanned. The message gives each host's reason."""


def build_report(deployment, policy, reported, now=None):
    """Merge the key scans of a deployment's instances into one cache report, with recommendations.

    `reported` is {host: cache_report result}, with only {reason} for unreachable hosts.
    """
    scanned = cache_shards.select_scanned_hosts(reported)
    if not scanned:
        raise NothingScanned("; ".join(with_context(host, each["reason"]) for host, each in reported.items()))
    databases = cache_shards.merge_databases([reported[host]["keyspace"] for host in scanned])
    data = {
        "schema": SCHEMA,
        "deployment": deployment,
        "time": (now or datetime.datetime.now(datetime.timezone.utc)).strftime("%Y-%m-%dT%H:%M:%SZ"),
        "scan": cache_shards.summarize_scans(reported, scanned),
        "total": {name: sum(database[name] for database in databases) for name in ("keys", "bytes", "without_ttl")},
        "descriptions": {name: family["description"] for name, family in policy["families"].items()},
        "databases": databases,
        "instances": {host: {"reason": each["reason"], **each.get("facts", {})} for host, each in reported.items()},
    }
    return {**data, "advice": advise(data)}


def format_sparkline(tenths):
    """Return a histogram as one block character per bucket."""
    largest = max(tenths)
    return "".join(BARS[round((len(BARS) - 1) * each / largest)] if each else "·" for each in tenths) if largest else ""


def format_table(head, rows, left=(0,)):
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


def format_report(data):
    """Yield the lines of the report for a terminal."""
    yield ""
    yield f"Cache {data['deployment']}, {data['time'].replace('T', ' ').replace('Z', ' UTC')}"
    yield f"{count(data['total']['keys'])} keys, {size(data['total']['bytes'])}. {scan_text(data['scan'])}"
    for database in data["databases"]:
        yield ""
        if len(data["databases"]) > 1:
            yield f"Database {database['db']}"
        yield from _format_families(database)
        yield from _format_unknown_keys(database["unknown"])
    yield ""
    yield from _format_instances(data["instances"])
    yield ""
    yield from _format_advice(data["advice"])


def scan_text(scanned):
    """Return a one-line summary of the key scan: host, duration and keys per second."""
    rate = scanned["keys"] / scanned["seconds"] if scanned["seconds"] else 0
    each = f", {usec(scanned['page_seconds'] * 1e6)} of server time per page" if scanned["page_seconds"] else ""
    slower = " (a primary is scanned more slowly)" if scanned["role"] == "primary" else ""
    where = with_context(f"Scanned {scanned['host']}", scanned["reason"] + slower)
    return f"{where}; {scanned['seconds']:.1f} s, {count(round(rate))} keys/s{each}."


def _format_families(database):
    rows = []
    for name, family in sorted(database["families"].items(), key=lambda item: -item[1]["bytes"]):
        keys = family["keys"]
        rows.append(
            (
                name,
                count(keys),
                size(family["bytes"]) if keys else "-",
                share(family["bytes"], database["bytes"]) if keys else "-",
                seconds(family["ttl"]),
                format_sparkline(family["ttl_histogram"]),
                count(family["without_ttl"]),
                count(family["over_ttl"]),
                count(family["wrong_type"]),
                size(family["biggest"][0]["bytes"]) if keys else "-",
            )
        )
    unknown = database["unknown"]
    if unknown["keys"]:
        part = share(unknown["bytes"], database["bytes"])
        biggest = size(unknown["biggest"][0]["bytes"])
        totals, without = (count(unknown["keys"]), size(unknown["bytes"]), part), count(unknown["without_ttl"])
        rows.append(("(no family)", *totals, "", "", without, "", "", biggest))
    head = ("family", "keys", "memory", "share", "max ttl", "ttl left", "no ttl", "over ttl", "bad type", "largest")
    yield from format_table(head, rows, left=(0, 5))
    largest = [(each["bytes"], each["key"]) for family in database["families"].values() for each in family["biggest"]]
    largest = sorted(largest + [(each["bytes"], each["key"]) for each in unknown["biggest"]], reverse=True)[:5]
    if largest:
        yield ""
        yield "Largest keys: " + ", ".join(f"{key} ({size(number)})" for number, key in largest)


def _format_unknown_keys(unknown):
    if unknown["patterns"]:
        yield ""
        yield "Keys without a family"
        rows = [(each["pattern"], count(each["keys"]), size(each["bytes"])) for each in unknown["patterns"]]
        yield from format_table(("pattern", "keys", "memory"), rows)


def percent(value):
    return "-" if value is None else f"{100 * value:.1f} %"


def _format_instances(instances):
    rows = []
    for host, reported in instances.items():
        if not reported.get("version"):
            yield with_context(f"No data from {host}", reported["reason"])
            continue
        interval = reported["interval"]
        limit = f" of {size(reported['maxmemory'])}" if reported["maxmemory"] else ""
        rows.append(
            (
                host,
                reported["role"],
                reported["version"],
                size(reported["used_memory"]) + limit,
                f"{float(reported['fragmentation'] or 0):.2f}",
                percent(reported["hit_rate"]),
                percent(interval["hit_rate"]),
                count(reported["evicted"]),
                count(reported["expired"]),
                f"{count(reported['clients'])}/{count(reported['maxclients']) if reported['maxclients'] else '?'}",
                count(reported["rejected"]),
                count(reported["slow_log"]["entries"]),
                usec(reported["latency"]["ping_usec"]),
            )
        )
    head = ("instance", "role", "redis", "memory", "frag", "hits", "hits now", "evicted", "expired")
    yield from format_table((*head, "clients", "rejected", "slow", "ping"), rows, left=(0, 1, 2))
    for host, reported in instances.items():
        for each in reported.get("slow_log", {}).get("newest", [])[:3]:
            yield f"{host}, slow: {each['command']}, {usec(each['usec'])}"


def _format_advice(advice):
    if not advice:
        yield "No recommendations."
        return
    yield plural(len(advice), "finding") + ", most severe first"
    for number, each in enumerate(advice, 1):
        yield ""
        yield f"{number}. [{each['severity']}] {each['title']}"
        yield from (f"     {text}" for text in each["evidence"])
        yield from (f"   > {text}" for text in each["actions"])
