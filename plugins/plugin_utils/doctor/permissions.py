"""Derive from a user's ACL rules which probe it may run, so that the doctor causes no denials. Pure."""

from __future__ import annotations

import re

from ...module_utils.doctor.spec import Access
from ...module_utils.redis.permissions import parse_rules

# Only a pattern that ends with * matches a key that is certain not to exist.
PREFIX_PATTERN = re.compile(r"[^\[\\]*\*")


def derive_access(user: str, rules: str) -> Access:
    """Selectors are ignored. They only add permissions, so the probe may test less than the user is allowed."""
    root = parse_rules(rules.split()).root
    readable = [pattern for pattern in root.readable_keys if PREFIX_PATTERN.fullmatch(pattern)]
    pattern = max(readable, key=lambda each: each in root.writable_keys, default="")
    reads = root.allows("get") and bool(readable)
    writes = reads and root.allows("set") and pattern in root.writable_keys
    return Access(user=user, prefix=re.sub(r"[*?]", "x", pattern[:-1]), reads=reads, writes=writes)
