"""Format numbers for the cache report."""

from ...module_utils.host import formatting


def format_count(number: int) -> str:
    return f"{number:,}"


def format_size(number: float) -> str:
    """Format a number of bytes as a short string with a unit, for table columns."""
    return formatting.format_size(number, narrow=True)


def format_percentage(part: float, total: float) -> str:
    """Format part/total as a percentage. Rounding never turns a value into exactly 0% or 100%."""
    if not total:
        return "-"
    percent = 100 * part / total
    if part and percent < 0.1:
        return "<0.1 %"
    return f"{min(percent, 99.9) if part < total else percent:.{0 if percent in (0, 100) else 1}f} %"


def format_ttl(seconds: float) -> str:
    return formatting.format_duration(seconds, exact=True)


def format_microseconds(number: float) -> str:
    """Format microseconds as µs, ms or s."""
    if number < 1000:
        return f"{number:.0f} µs"
    return f"{number / 1000:.1f} ms" if number < 1_000_000 else f"{number / 1_000_000:.1f} s"


def format_quantity(number: int, noun: str) -> str:
    return f"{format_count(number)} {noun}{'' if number == 1 else 's'}"
