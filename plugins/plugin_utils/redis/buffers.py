"""Size the replication backlog and the replicas' output buffer. Restarts and synchronizations grow with the data."""

from __future__ import annotations

import contextlib

from .conf_syntax import Directives, Rule, convert_value_to_conf_lines, parse_size

BACKLOG = "repl-backlog-size"
OUTPUT_LIMIT = "client-output-buffer-limit"
# The server's own hard limit for a replica.
DEFAULT_OUTPUT_MB = 256


def derive_defaults(maxmemory: object) -> Directives:
    """Return both directives for an inventory value of maxmemory, or {} if that is unlimited or invalid."""
    if not (limit_mb := _parse_mb(maxmemory)):
        return {}
    # The backlog counts towards maxmemory, so a small server must keep most of it for keys.
    backlog_mb = max(limit_mb // 16, min(16, limit_mb // 4), 1)
    # A soft limit would end a slow synchronization that fits into the buffer.
    return {BACKLOG: f"{backlog_mb}mb", OUTPUT_LIMIT: f"replica {max(DEFAULT_OUTPUT_MB, limit_mb // 8)}mb 0 0"}


def estimate_extra_mb(directives: Directives) -> int:
    """Return the memory beyond maxmemory, which includes the backlog, that one full synchronization can use.

    Clients are assumed to write at most maxmemory in that time.
    """
    output_mb = DEFAULT_OUTPUT_MB
    with contextlib.suppress(ValueError):
        rule = Rule("output_limits", many=True)
        for kind, hard, *_soft in convert_value_to_conf_lines(directives.get(OUTPUT_LIMIT), rule):
            if kind.lower() in ("replica", "slave"):
                output_mb = _parse_mb(hard) or DEFAULT_OUTPUT_MB
    return min(output_mb, _parse_mb(directives.get("maxmemory")))


def _parse_mb(size: object) -> int:
    try:
        return parse_size(size) >> 20
    except ValueError:
        return 0
