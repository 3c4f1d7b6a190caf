"""Human-readable byte sizes and durations."""

import pytest
from ansible_collections.cistern.core.plugins.module_utils.host.formatting import (
    format_duration,
    format_pg_size,
    format_size,
)

MIB = 1 << 20


@pytest.mark.parametrize(
    ("number", "text", "narrow"),
    [
        (512, "512 B", "512 B"),
        (1024, "1.0 KiB", "1.0 KiB"),
        (1536, "1.5 KiB", "1.5 KiB"),
        (300 * MIB, "300.0 MiB", "300 MiB"),
        (1 << 41, "2048.0 GiB", "2048 GiB"),
    ],
)
def test_formats_size_with_a_binary_unit(number, text, narrow):
    assert (format_size(number), format_size(number, narrow=True)) == (text, narrow)


@pytest.mark.parametrize(
    ("number", "text"), [(0, "0 bytes"), (9000, "9000 bytes"), (20480, "20 kB"), (80 * MIB, "80 MB"), (3e15, "2728 TB")]
)
def test_formats_size_like_postgresql(number, text):
    assert format_pg_size(number) == text


@pytest.mark.parametrize(
    ("seconds", "text"),
    [
        (0.5, "0.5 s"),
        (119.9, "119.9 s"),
        (120, "2 min"),
        (7199, "120 min"),
        (7200, "2 h"),
        (172799, "48 h"),
        (172800, "2 days"),
        (-172800, "-2 days"),
        (30 * 86400, "30 days"),
        (600 * 86400, "600 days"),
    ],
)
def test_formats_duration_with_a_suitable_unit(seconds, text):
    assert format_duration(seconds) == text
