"""Generate the tables of default key families, TTLs and invalidation rules for the cache role."""

from generator.markdown import code, table
from generator.sources import load

FAMILIES = """
# Default key families

Override these or add others with `cache_families`. A placeholder matches any characters except a colon. Cache warming
shortens each key's TTL by a random amount of up to *jitter*.

"""
EVENTS = """
# Default invalidation rules

Each event deletes the keys that match its patterns. `*` matches any characters.

"""


def families():
    baseline = load("plugins/plugin_utils/cache/data/baseline.yml")
    ttls, events = baseline["cache_ttls"], baseline["cache_events"]
    key_families = baseline["cache_families"]
    rows = [
        (
            f"`{name}`",
            each["description"],
            code(each["key"]),
            lives(each["ttl"], ttls),
            f"{each['jitter']} %",
            each["type"],
        )
        for name, each in key_families.items()
    ]
    return (
        FAMILIES
        + table(("Family", "Description", "Key", "TTL", "Jitter", "Type"), *rows)
        + "\n# Default TTLs\n\n"
        + table(("Name", "Seconds"), *((f"`{name}`", code(seconds)) for name, seconds in ttls.items()))
        + EVENTS
        + table(("Event", "Arguments", "Family", "Deleted keys"), *dropped(events, key_families))
    )


def lives(ttl, ttls):
    return f"{ttls[ttl]} s, `{ttl}`" if ttl in ttls else f"{ttl} s"


def dropped(events, found):
    for event, arguments in events.items():
        for name, family in found.items():
            patterns = family["invalidated_by"].get(event)
            if patterns:
                yield f"`{event}`", " ".join(arguments), f"`{name}`", " ".join(map(code, patterns))
