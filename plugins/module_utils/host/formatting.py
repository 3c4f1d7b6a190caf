"""Format sizes, durations, counts and spelling hints for messages."""

from __future__ import annotations

import difflib
from collections.abc import Iterable, Sequence

UNITS = ("B", "KiB", "MiB", "GiB")
REDIS_UNITS = {"gb": 1 << 30, "g": 10**9, "mb": 1 << 20, "m": 10**6, "kb": 1 << 10, "k": 10**3}
# Like pg_size_pretty(), switch to the next unit at ten times its size.
PG_UNITS, PG_FULL = ("bytes", "kB", "MB", "GB", "TB"), 10240


def format_size(number: float, narrow: bool = False) -> str:
    """Format bytes in binary units. `narrow` omits the decimal for values of 100 or more."""
    value, unit = _scale_to_unit(number, UNITS, 1024)
    is_integer = unit == UNITS[0] or (narrow and value >= 100)
    return f"{value:.0f} {unit}" if is_integer else f"{value:.1f} {unit}"


def format_redis_size(number: float) -> str:
    """Format a byte count in redis.conf syntax. For example, 1048576 becomes "1mb", and 512 "512 bytes"."""
    if abs(number) < 1 << 17:
        return f"{number:.0f} bytes"
    return f"{number / (1 << 20):.1f}".removesuffix(".0") + "mb"


def format_exact_redis_size(number: int) -> str:
    """Format a byte count in the largest unit of redis.conf that divides it, without rounding."""
    units = (f"{number // size}{unit}" for unit, size in REDIS_UNITS.items() if number and number % size == 0)
    return next(units, str(number))


def format_pg_size(number: float) -> str:
    """Format bytes like pg_size_pretty()."""
    value, unit = _scale_to_unit(number, PG_UNITS, PG_FULL)
    return f"{value:.0f} {unit}"


def _scale_to_unit(number: float, units: tuple[str, ...], limit: int) -> tuple[float, str]:
    """Return (value, unit) for the first unit in which the value is below `limit`, or for the last unit."""
    value = float(number)
    for unit in units[:-1]:
        if abs(value) < limit:
            return value, unit
        value /= 1024
    return value, units[-1]


def format_duration(seconds: float, exact: bool = False) -> str:
    """Round to one unit, as in "45.0 s" or "3 days". With `exact`, use the two largest units, as in "1 h 30 min"."""
    if exact:
        whole = int(seconds)
        parts = [(whole // 86400, "d"), (whole % 86400 // 3600, "h"), (whole % 3600 // 60, "min"), (whole % 60, "s")]
        return " ".join([f"{value} {unit}" for value, unit in parts if value][:2]) or "0 s"
    for unit, size in (("days", 86400), ("h", 3600), ("min", 60)):
        if abs(seconds) >= 2 * size:
            return f"{seconds / size:.0f} {unit}"
    return f"{seconds:.1f} s"


def format_count(number: int, word: str) -> str:
    return f"{number} {word}{'' if number == 1 else 's'}"


# -- Suggest corrections for misspelled names.


def join_names(names: Sequence[str], limit: int = 30) -> str:
    """Return the first names, separated by commas, and the number of the others."""
    return ", ".join(names[:limit]) + (f" and {len(names) - limit} more" if len(names) > limit else "")


def find_closest_name(name: object, names: Iterable[str], alike: float = 0.6) -> str | None:
    """Return the most similar name, or None if none reaches the similarity `alike` (0 to 1)."""
    found = difflib.get_close_matches(str(name), list(names), 1, alike)
    return found[0] if found else None


def count_edits(first: str, second: str) -> int:
    """Return the number of characters that must be inserted, deleted, replaced or moved to turn one into the other."""
    opcodes = difflib.SequenceMatcher(None, first, second).get_opcodes()
    changes = [(first[a:b], second[c:d]) for kind, a, b, c, d in opcodes if kind != "equal"]
    moved = {old for old, new in changes if not new} & {new for old, new in changes if not old}
    return sum(max(len(old), len(new)) for old, new in changes) - sum(map(len, moved))


def is_misspelling(name: str, names: Iterable[str]) -> bool:
    """Whether an unknown name is one typing error away from a known one, and so is unlikely to be a new name."""
    found = find_closest_name(name, names, 0.7)
    return found is not None and count_edits(name, found) <= 1


def format_spelling_hint(name: object, names: Iterable[str], alike: float = 0.6) -> str:
    """Return "; did you mean X?", or "" if no name is similar."""
    found = find_closest_name(name, names, alike)
    return f"; did you mean {found}?" if found else ""
