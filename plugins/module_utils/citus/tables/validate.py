"""Validate citus_tables, for both inventory validation and the citus_table module. Does no I/O."""

from ...host.codes import extract_error_code, strip_error_code
from ...host.formatting import format_spelling_hint

KEYS = ("type", "column", "colocate_with", "shard_count")
TYPES = ("distributed", "reference", "local")


def qualify_table_name(name):
    """Return a schema-qualified table name. The default schema is `public`."""
    return name if "." in str(name) else f"public.{name}"


def validate_tables(tables):
    """Yield a message for each error in citus_tables."""
    names = [qualify_table_name(name) for name in tables]
    for name, spec in tables.items():
        for text in _validate_table(spec, names):
            yield f"[{extract_error_code(text)}] {name} {strip_error_code(text)}"
    for name in tables:
        if name != qualify_table_name(name) and qualify_table_name(name) in tables:
            yield (
                f"[CITUS_TABLE_DUPLICATE] {qualify_table_name(name)} is declared both with and without its schema; "
                "remove one entry"
            )


def _validate_table(spec, names):
    if not isinstance(spec, dict):
        yield f"[VAR_WRONG_TYPE] must be a mapping with the key `type`, not {spec!r}"
        return
    yield from (
        f"[VAR_UNKNOWN_KEY] has an unknown key '{key}'{format_spelling_hint(key, KEYS)}"
        for key in spec
        if key not in KEYS
    )
    kind = spec.get("type", "distributed")
    if kind not in TYPES:
        yield f"[VAR_INVALID_CHOICE] has an invalid type {kind!r}; use {' or '.join(TYPES)}"
        return
    if kind != "distributed":
        for key in ("column", "colocate_with", "shard_count"):
            if spec.get(key) is not None:
                yield (
                    f"[CITUS_TABLE_OPTION_NOT_APPLICABLE] is a {kind} table, so {key} does not apply; remove that "
                    "key, or set `type: distributed`"
                )
        return
    if not isinstance(spec.get("column"), str):
        yield "[CITUS_DISTRIBUTION_COLUMN_REQUIRED] has no distribution column; set `column`"
    count = spec.get("shard_count")
    if count is not None and (isinstance(count, bool) or not isinstance(count, int) or not 1 <= count <= 64000):
        yield f"[CITUS_SHARD_COUNT_INVALID] has an invalid shard_count {count!r}; use an integer from 1 to 64000"
    group = spec.get("colocate_with")
    if group is not None and not isinstance(group, str):
        yield f"[VAR_WRONG_TYPE] has an invalid colocate_with {group!r}; use the name of a table or colocation group"
    if count is not None and isinstance(group, str) and qualify_table_name(group) in names:
        yield (
            f"[CITUS_SHARD_COUNT_INHERITED] inherits its shard_count from {group}; remove shard_count or colocate_with"
        )
