"""Parse the versions of servers and Debian packages."""

import re

Version = tuple[int, ...]


def extract_upstream(text: str) -> str:
    """Return the leading numbers of a version without a Debian epoch: "7.0.15" for "5:7.0.15-1~deb12u1", or ""."""
    found = re.match(r"(?:\d+:)?v?(\d+(?:\.\d+)*)", text, re.ASCII)
    return found[1] if found else ""


def parse(text: str) -> Version:
    """Return a version for comparison: (7, 0, 15) for "5:7.0.15-1~deb12u1", or () if `text` is not a version."""
    return tuple(int(number) for number in extract_upstream(text).split(".") if number)


def parse_series(text: str) -> Version:
    """Return the major and minor version: (7, 0) for "7.0.15", or () if `text` is not a version."""
    return parse(text)[:2]


def to_text(version: Version) -> str:
    return ".".join(map(str, version))
