"""Compute hash slots, and convert between slots and range strings such as "0-5460" or "7000". Does no I/O."""

from __future__ import annotations

import binascii
import typing

COUNT = 16384


def compute_key_slot(key: bytes) -> int:
    """Return the slot of a key. If the key has a non-empty hash tag in braces, only the tag is hashed.

    https://redis.io/docs/latest/operate/oss_and_stack/reference/cluster-spec/#hash-tags
    """
    begin = key.find(b"{")
    if begin >= 0:
        end = key.find(b"}", begin)
        if end > begin + 1:
            key = key[begin + 1 : end]
    # CRC-16/XMODEM
    return binascii.crc_hqx(key, 0) % COUNT


def expand_ranges(ranges: typing.Iterable[str]) -> list[int]:
    """Expand range strings such as "0-5460" into a list of slot numbers."""
    found: list[int] = []
    for text in ranges:
        first, _sep, last = str(text).partition("-")
        found.extend(range(int(first), int(last or first) + 1))
    return found


def convert_to_ranges(slots: typing.Iterable[int]) -> list[str]:
    """Convert slot numbers to sorted range strings such as "0-5460", merging consecutive slots."""
    found: list[list[int]] = []
    for slot in sorted(set(slots)):
        if found and found[-1][1] == slot - 1:
            found[-1][1] = slot
        else:
            found.append([slot, slot])
    return [str(first) if first == last else f"{first}-{last}" for first, last in found]


def list_range_bounds(texts: typing.Iterable[str]) -> list[str]:
    """Return the first and last slot of each range as a flat list of command arguments."""
    pairs = [text.partition("-")[::2] for text in texts]
    return [word for first, last in pairs for word in (first, last or first)]


def format_ranges(texts: list[str], most: int = 4) -> str:
    """Format ranges for a message, for example "3 slots (1-2, 7)". At most `most` ranges are listed."""
    count = len(expand_ranges(texts))
    more = f" and {len(texts) - most} more ranges" if len(texts) > most else ""
    return f"{count} slot{'s' if count != 1 else ''} ({', '.join(texts[:most])}{more})"
