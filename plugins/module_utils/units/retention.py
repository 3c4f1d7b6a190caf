"""Detect a new retention limit with which Prometheus would delete metrics when it restarts."""

from __future__ import annotations

import math
import re
from collections.abc import Iterator

from ..host import fs
from ..host.claims.spec import Claims
from ..host.findings import Finding
from ..host.safety import Risk

# See https://prometheus.io/docs/prometheus/latest/storage/#operational-aspects.
SECONDS = {"ms": 0.001, "s": 1, "m": 60, "h": 3600, "d": 86400, "w": 7 * 86400, "y": 365 * 86400}
BYTES = {"B": 1, "KB": 2**10, "MB": 2**20, "GB": 2**30, "TB": 2**40}


def find_reductions(claims: Claims) -> Iterator[Finding]:
    """Yield an error for each limit that is lower than the one in Cistern's installed drop-in."""
    for limit in claims.retention:
        if not (text := fs.read_text_or_empty(limit.drop_in)):
            continue
        found = re.search(rf"{re.escape(limit.option)}=(\w+)", text)
        installed = found[1] if found else ""
        if _parse_limit(limit.value) < _parse_limit(installed):
            yield Risk(
                "MONITORING_RETENTION_REDUCED",
                f"{limit.variable} is {limit.value}, but Prometheus on {claims.host} runs with "
                f"{installed or 'no limit'}. It would delete the metrics beyond the new limit.",
                f"To keep them, set {limit.variable}: '{installed}'.",
                target=claims.host,
            ).finding


def _parse_limit(text: str) -> float:
    """Return a duration in seconds or a size in bytes. "" and a size of zero are unlimited."""
    factors = {**SECONDS, **BYTES}
    total = sum(int(number) * factors.get(unit, 0) for number, unit in re.findall(r"(\d+)(\D+)", text))
    return total if total or text[-1:].islower() else math.inf
