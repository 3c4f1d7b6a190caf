"""The result of inspecting a Redis host, apart from its Sentinel."""

from __future__ import annotations

from dataclasses import dataclass, field

from ...units.drift import HostObservation
from ..instance.results import InstanceReport


@dataclass(frozen=True)
class InstanceObservation(HostObservation):
    """`instance` is None unless it was requested."""

    instance: InstanceReport | None = None
    # The name of the installed flavor, or "".
    installed_flavor: str = ""
    # {path that the instance writes to: that path with symbolic links resolved}
    resolved_paths: dict[str, str] = field(default_factory=dict)
