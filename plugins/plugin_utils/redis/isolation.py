"""Make an isolated primary reject writes before its Sentinels can begin a failover, which discards those writes."""

from __future__ import annotations

from ..common.validation import parse_integer_or_default
from .conf_syntax import Directives

SENTINEL_DEFAULT_MILLISECONDS = 30000
# The primary counts lag in whole seconds, and checks it once per second (refreshGoodSlavesCount in src/replication.c).
DETECTION_SECONDS = 2
# Replicas acknowledge once per second, so a healthy one can show a lag of 2.
MIN_LAG_SECONDS = 2
# The server's default. A higher value would only lose more writes.
MAX_LAG_SECONDS = 10


def derive_defaults(down_after: object) -> Directives:
    """Return min-replicas-max-lag for an inventory value of down-after-milliseconds, which may be null or invalid."""
    seconds = parse_integer_or_default(down_after, SENTINEL_DEFAULT_MILLISECONDS) // 1000 - DETECTION_SECONDS
    return {"min-replicas-max-lag": min(max(seconds, MIN_LAG_SECONDS), MAX_LAG_SECONDS)}
