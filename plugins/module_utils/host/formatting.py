"""Format sizes and counts for messages."""

UNITS = ("B", "KiB", "MiB", "GiB")
# Like pg_size_pretty(), switch to the next unit at ten times its size.
PG_UNITS, PG_FULL = ("bytes", "kB", "MB", "GB", "TB"), 10240


def format_size(number, narrow=False):
    """Format bytes in binary units. `narrow` omits the decimal for values of 100 or more."""
    value, unit = _scale_to_unit(number, UNITS, 1024)
    is_integer = unit == UNITS[0] or (narrow and value >= 100)
    return f"{value:.0f} {unit}" if is_integer else f"{value:.1f} {unit}"


def format_redis_size(number):
    """Format a byte count in redis.conf syntax. For example, 1048576 becomes "1mb"."""
    return f"{number / (1 << 20):.1f}".removesuffix(".0") + "mb"


def format_pg_size(number):
    """Format bytes like pg_size_pretty()."""
    value, unit = _scale_to_unit(number, PG_UNITS, PG_FULL)
    return f"{value:.0f} {unit}"


def _scale_to_unit(number, units, limit):
    """Return (value, unit) for the first unit in which the value is below `limit`, or for the last unit."""
    value = float(number)
    for unit in units[:-1]:
        if abs(value) < limit:
            return value, unit
        value /= 1024
    return value, units[-1]


def format_count(number, word):
    return f"{number} {word}{'' if number == 1 else 's'}"
