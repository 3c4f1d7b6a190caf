"""Generate the tables of default key families, TTLs and invalidation rules for the cache role."""

from generator.markdown import format_code, format_table
from generator.sources import load_yaml

FAMILIES = """
# Default key families

Override these or add others with `cache_families`. A placeholder matches any characters except a colon. Cache warming
shortens each key's TTL by a random amount of up to *jitter*.

"""
EVENTS = """
# Default invalidation rules

Each event deletes the keys that match its patterns. `*` matches any characters.

"""


def render_default_policy():
    baseline = load_yaml("plugins/plugin_utils/cache/data/baseline.yml")
    ttls, events = baseline["cache_ttls"], baseline["cache_events"]
    key_families = baseline["cache_families"]
    rows = [
        (
            f"`{name}`",
            each["description"],
            format_code(each["key"]),
            format_ttl(each["ttl"], ttls),
            f"{each['jitter']} %",
            each["type"],
        )
        for name, each in key_families.items()
    ]
    return (
        FAMILIES
        + format_table(("Family", "Description", "Key", "TTL", "Jitter", "Type"), *rows)
        + "\n# Default TTLs\n\n"
        + format_table(("Name", "Seconds"), *((f"`{name}`", format_code(seconds)) for name, seconds in ttls.items()))
        + EVENTS
        + format_table(("Event", "Arguments", "Family", "Deleted keys"), *build_invalidation_rows(events, key_families))
    )


def format_ttl(ttl, ttls):
    return f"{ttls[ttl]} s, `{ttl}`" if ttl in ttls else f"{ttl} s"


def build_invalidation_rows(events, key_families):
    for event, arguments in events.items():
        for name, family in key_families.items():
            patterns = family["invalidated_by"].get(event)
            if patterns:
                yield f"`{event}`", " ".join(arguments), f"`{name}`", " ".join(map(format_code, patterns))
