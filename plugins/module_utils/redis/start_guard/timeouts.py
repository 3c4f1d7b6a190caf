"""How long the start guard waits. The server's own settings decide, because the inventory may not declare them."""

from __future__ import annotations

import re
from dataclasses import dataclass

from .. import data_files
from ..data_files import Settings

DEFAULT_SECONDS = 60
# The self-tests of physical machines differ by minutes.
STORE_SECONDS = 600


@dataclass(frozen=True)
class Timeouts:
    """Both are in seconds."""

    # For a failover, or for a primary that has run since the local replica started.
    failover: int
    # For an unreachable member that may have newer data, as after a power failure.
    member: int


def is_store(settings: Settings) -> bool:
    """Whether a server saves its data, and has keys that it never evicts."""
    has_limit = re.match("0*[1-9]", settings.get("maxmemory", "0"))
    is_cache = has_limit and settings.get("maxmemory-policy", "").lower().startswith("allkeys-")
    return data_files.is_persistent(settings) and not is_cache


def select(configured: int, settings: Settings) -> Timeouts:
    """`configured` is redis_start_guard_timeout, which is negative by default."""
    if configured >= 0:
        return Timeouts(failover=configured, member=configured)
    return Timeouts(failover=DEFAULT_SECONDS, member=STORE_SECONDS if is_store(settings) else DEFAULT_SECONDS)
