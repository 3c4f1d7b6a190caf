"""The cache policy of a deployment: its key families (keys that share a pattern), TTLs and invalidation events."""

from __future__ import annotations

import re
from dataclasses import dataclass, field
from typing import Literal

KeyType = Literal["string", "hash", "list", "set", "zset", "stream", "any"]
Trigger = Literal["restart", "failover"]
Existing = Literal["keep", "replace"]

# The units of systemd.time(7) from seconds to weeks.
UNIT_SECONDS = {
    **dict.fromkeys(("", "s", "sec", "second", "seconds"), 1),
    **dict.fromkeys(("m", "min", "minute", "minutes"), 60),
    **dict.fromkeys(("h", "hr", "hour", "hours"), 3600),
    **dict.fromkeys(("d", "day", "days"), 86400),
    **dict.fromkeys(("w", "week", "weeks"), 604800),
}
SPAN_PART = re.compile(r"(\d+(?:\.\d+)?)\s*([a-z]*)\s*")


def parse_time_span(text: object) -> float:
    """Return the seconds of a systemd time span, such as "1h 30min", or 0 if it is invalid."""
    parts = SPAN_PART.findall(str(text))
    if SPAN_PART.sub("", str(text)) or any(unit not in UNIT_SECONDS for _number, unit in parts):
        return 0
    return sum(float(number) * UNIT_SECONDS[unit] for number, unit in parts)


@dataclass(frozen=True)
class Warming:
    """The source of a family's keys, which is either `sql` or `file`, and when they are loaded."""

    sql: str = ""
    parameters: dict[str, object] = field(default_factory=dict)
    # A path on the controller.
    file: str = ""
    # A systemd time span.
    every: str = ""
    after: list[Trigger] = field(default_factory=list)
    existing: Existing = "keep"


@dataclass(frozen=True)
class Family:
    key: str
    # In seconds.
    ttl: int
    type: KeyType = "any"
    # The maximum percentage by which warming shortens the TTL.
    jitter: int = 0
    description: str = ""
    # {event: the key patterns that it deletes}
    invalidated_by: dict[str, list[str]] = field(default_factory=dict)
    warm: Warming | None = None

    @property
    def shortest_ttl(self) -> float:
        """The shortest TTL, in seconds, that jitter can give a key. It never endangers the next two renewals."""
        every = parse_time_span(self.warm.every) if self.warm else 0
        return max(self.ttl * (100 - self.jitter) / 100, min(self.ttl, 2.5 * every))

    @property
    def is_scheduled(self) -> bool:
        return self.warm is not None and bool(self.warm.every)

    @property
    def replaces_existing_keys(self) -> bool:
        return self.warm is not None and self.warm.existing == "replace"


@dataclass(frozen=True)
class Policy:
    deployment: str
    families: dict[str, Family] = field(default_factory=dict)
    # {name in the .env file: seconds}
    ttls: dict[str, int] = field(default_factory=dict)
    # {event: its arguments}
    events: dict[str, list[str]] = field(default_factory=dict)

    @property
    def warming(self) -> dict[str, Warming]:
        """The settings of the families that are warmed."""
        return {name: family.warm for name, family in self.families.items() if family.warm}

    @property
    def data_files(self) -> dict[str, str]:
        """The path on the controller for each family that is warmed from a file."""
        return {name: warm.file for name, warm in self.warming.items() if warm.file}
