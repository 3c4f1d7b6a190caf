"""Format key names for display. Keys are arbitrary bytes that any client can choose."""

import re

MAX_LENGTH = 120
_NUMBERS = re.compile(
    rb"(?P<uuid>[0-9a-fA-F]{8}(?:-[0-9a-fA-F]{4}){3}-[0-9a-fA-F]{12})"
    rb"|(?P<hex>(?<![0-9a-zA-Z])(?=[0-9a-fA-F]*[0-9])[0-9a-fA-F]{16,}(?![0-9a-zA-Z]))|(?P<n>[0-9]+)"
)


def format_key(key: bytes) -> str:
    r"""Return a key as one truncated line, with unprintable characters escaped as \xNN or \uNNNN."""
    text = key[: MAX_LENGTH * 4].decode(errors="backslashreplace")
    text = "".join(each if each.isprintable() else _escape_character(each) for each in text)
    return f"{text[:MAX_LENGTH]}..." if len(text) > MAX_LENGTH or len(key) > MAX_LENGTH * 4 else text


def _escape_character(character: str) -> str:
    number = ord(character)
    return f"\\x{number:02x}" if number < 0x100 else f"\\u{number:04x}" if number < 0x10000 else f"\\U{number:08x}"


def replace_ids_with_placeholders(key: bytes) -> str:
    """Derive a pattern from a key by replacing numbers with <n>, UUIDs with <uuid> and long hex strings with <hex>."""
    return format_key(_NUMBERS.sub(lambda found: b"<%s>" % str(found.lastgroup).encode(), key[: MAX_LENGTH * 4]))
