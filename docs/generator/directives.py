"""Generate the reference of the redis.conf directives that the redis role supports."""

import re
import sys

from generator.markdown import HEADER, format_code, format_table
from generator.sources import load_yaml, read_constants, read_text

DATA = "plugins/plugin_utils/redis/data/directives.yml"
DIRECTIVES = """# redis.conf directives

These directives can be set in `redis_config`, `redis_group_config` and `redis_host_config`. Values use redis.conf
syntax. Use YAML booleans for yes and no, a list for a repeatable directive, `null` to remove a directive, and `''` for
an empty value. *Default* is the server's built-in value. *Applied* shows how a change takes effect: `live` on the
running server, or by a `restart`. The installed server validates
[directives that are not listed](../redis/configure.md#newer-and-hidden-directives).

"""
# The keys of a directives.yml entry that this page can render. An unknown key stops generation.
KEYS = {
    "type",
    "values",
    "min",
    "max",
    "count",
    "default",
    "live",
    "since",
    "until",
    "valkey",
    "alias",
    "many",
    "file_only",
    "secret",
    "package",
}
NOTES = {
    "secret": "redacted in output",
    "many": "repeatable",
    "file_only": "not in `CONFIG GET`",
    "package": "packages of packages.redis.io only",
}


def format_by_version(value, format_value):
    """Format a schema value, which may be a {version: value} mapping, with `format_value`."""
    if not isinstance(value, dict):
        return format_value(value)
    (_first, base_value), *later = value.items()
    parts = [f"{'Valkey' if version == 'valkey' else 'from ' + version}: {format_value(one)}" for version, one in later]
    return "; ".join([format_value(base_value), *parts])


def describe_value(entry):
    """Describe a directive's type, choices and range."""
    parts = [entry["type"]]
    if "values" in entry:
        choices = entry["values"]
        parts.append(
            format_by_version(
                choices, lambda one: format_code(one) if isinstance(one, str) else " ".join(map(format_code, one))
            )
        )
    for key, template in (("count", "{} values"), ("min", "at least {}"), ("max", "at most {}")):
        if key in entry:
            parts.append(
                format_by_version(
                    entry[key], lambda one, template=template: "no limit" if one is None else template.format(one)
                )
            )
    return ", ".join(parts)


def describe_change(live):
    if isinstance(live, str):
        return f"live since {live}; restart in earlier versions"
    return format_by_version(live, lambda one: "live" if one else "restart")


def describe_versions(entry):
    if entry.get("valkey") == "only":
        return "Valkey only"
    parts = [f"{word} {entry[key]}" for key, word in (("since", "from"), ("until", "up to")) if key in entry]
    return " ".join(parts) + (", and Valkey" if entry.get("valkey") else "")


def build_rows(schema):
    for name, entry in schema.items():
        if set(entry) - KEYS:
            sys.exit(f"{DATA}: {name} has unsupported keys: {', '.join(sorted(set(entry) - KEYS))}. Extend {__file__}.")
        if "alias" in entry:
            yield f"`{name}`", f"alias of `{entry['alias']}`", "", "", describe_versions(entry), ""
        else:
            default = format_by_version(entry["default"], format_code) if "default" in entry else "none"
            notes = ", ".join(note for key, note in NOTES.items() if entry.get(key))
            yield (
                f"`{name}`",
                describe_value(entry),
                default,
                describe_change(entry["live"]),
                describe_versions(entry),
                notes,
            )


def extract_types(text):
    """Extract the type descriptions from the schema's header comment, starting at "Types of one argument:"."""
    found = re.search(r"^# Types of one argument:.*?(?=^#?\n)", text, re.MULTILINE | re.DOTALL)
    return re.sub(r"^# ?", "", found[0], flags=re.MULTILINE).strip()


def render_directives():
    schema = load_yaml(DATA)["__redis_directives"]
    baseline = load_yaml("roles/redis/vars/main/baseline.yml")["__redis_baseline"]
    computed = read_constants("plugins/plugin_utils/redis/schema.py")["MANAGED_DIRECTIVES"]
    return (
        HEADER.format(DATA)
        + DIRECTIVES
        + "## Baseline\n\nThe role writes these values unless the inventory overrides them.\n\n"
        + format_table(("Directive", "Value"), *((f"`{name}`", format_code(value)) for name, value in baseline.items()))
        + "\n## Managed directives\n\nThe role or the server manages these directives. Setting one is an error.\n\n"
        + format_table(
            ("Directive", "What to do instead"), *((f"`{name}`", remedy) for name, remedy in sorted(computed.items()))
        )
        + f"\n## Types\n\n```text\n{extract_types(read_text(DATA))}\n```\n\n## All directives\n\n"
        + format_table(("Directive", "Value", "Default", "Applied", "Redis versions", "Notes"), *build_rows(schema))
    )
